package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.support.database.SqlValues;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Tells when a consumer's messages have succeeded and failed, on any instance. */
@Component
public class ConsumerResultQueries {

    private final JdbcClient jdbc;

    ConsumerResultQueries(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    /** When the target itself, and not an operator, last confirmed a message. */
    public Optional<Instant> findLastSuccess(String consumer) {
        return jdbc.sql("""
                        select changed_at from event_receipts_outbox
                        where outcome = 'CONFIRMED' and state = 'confirmed' and consumer = ?
                        order by outcome desc, consumer desc, changed_at desc limit 1""")
                .param(consumer)
                .query((row, number) -> SqlValues.readInstant(row, "changed_at"))
                .optional();
    }

    /**
     * Finds the messages that, after the given time, began to fail or began to wait behind a failing message of their
     * key.
     *
     * @param limit applies to the failing messages, of which the first ones are returned
     * @return when that began, by the id of the message
     */
    public Map<UUID, Instant> findFailuresAfter(String consumer, String target, Instant after, int limit) {
        Map<UUID, Instant> failures = new HashMap<>();
        jdbc.sql("""
                        (select receipt, first_failed_at as since from event_receipts_outbox
                        where consumer = :consumer and failed_at is not null and first_failed_at > :after
                        order by consumer, first_failed_at limit :limit)
                        union all
                        (select receipt, since from (
                            select receipt, (select greatest(h.first_failed_at, w.changed_at) from event_receipts_outbox h
                                where h.head_of = w.ordering_key and (h.failed_at is null) is false) as since
                            from (select receipt, consumer, ordering_key, changed_at from event_receipts_outbox
                                where state = 'waiting' and target = :target
                                order by state desc, target desc, changed_at desc limit 1000) w
                            where consumer = :consumer) blocked
                        where since > :after)""")
                .param("consumer", consumer)
                .param("target", target)
                .param("after", SqlValues.timestamp(after))
                .param("limit", limit)
                .query(row -> {
                    failures.put(row.getObject("receipt", UUID.class), SqlValues.readInstant(row, "since"));
                });
        return failures;
    }
}
