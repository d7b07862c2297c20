package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.rejection.ArrivalTable;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.query.CappedCount;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Tells what the messages of an ordering key wait for. The rules of {@link MessageQueries} apply. */
@Component
public class OrderQueries {

    private final JdbcClient jdbc;

    /** An ordering key, and a message of it that waits for a rejection. */
    public record HeldKey(UUID key, UUID message, UUID rejection) {}

    /** An ordering key, and a message of it whose last attempt has failed. */
    public record Blocking(UUID key, UUID message) {}

    OrderQueries(JdbcTemplate jdbc) {
        this.jdbc = JdbcClient.create(jdbc);
    }

    /** Counts the messages of an ordering key that wait for an earlier message of that key. */
    public CappedCount countWaiting(UUID orderingKey) {
        String sql = """
                select count(*) from (
                    select 1 as one from event_receipts_outbox where ordering_key = ? and state = (select 'waiting')
                    order by ordering_key, state, version, arrived_at limit ?) counted""";
        return new CappedCount(jdbc.sql(sql)
                .params(orderingKey, CappedCount.LIMIT)
                .query(Long.class)
                .single());
    }

    /** Finds the message that blocks this one's key in strict order, and that is neither due nor being sent. */
    public Optional<UUID> findBlocker(UUID id) {
        return jdbc.sql("""
                        select head.receipt
                        from event_receipts_outbox own join event_receipts_outbox head on head.head_of = own.ordering_key
                        where own.receipt = ? and own.state in ('waiting', 'pending') and own.head_of is null
                            and head.order_mode in ('STRICT', 'ONCE')
                            and (head.state in ('failed', 'uncertain')
                                or (head.state = 'pending' and head.due_at > current_timestamp))""").param(id).query(UUID.class).optional();
    }

    /** Finds the open rejection for which this message waits in strict order. */
    public Optional<UUID> findHolder(UUID id) {
        String sql = "select %s from event_receipts_outbox m where receipt = ? and (state = 'waiting') is true";
        return jdbc.sql(sql.formatted(ArrivalTable.HOLDER_SQL))
                .param(id)
                .query(UUID.class)
                .optional();
    }

    /**
     * Finds up to ten keys of a consumer whose messages wait for a rejection. The first message of each such key always
     * has a check, so only the last hundred checks are read.
     */
    public List<HeldKey> findHeldKeys(String consumer) {
        String sql = """
                select * from (select ordering_key, receipt, arrived_at, place, %s as holder
                    from (select receipt, ordering_key, state, arrived_at, place from event_receipts_outbox
                        where consumer = ? and check_at >= ? order by consumer desc, check_at desc limit 100) m
                    where state = 'waiting') checked
                where holder is not null order by arrived_at, place""".formatted(ArrivalTable.HOLDER_SQL);
        Set<UUID> keys = new HashSet<>();
        return jdbc
                .sql(sql)
                .params(consumer, SqlValues.timestamp(Instant.EPOCH))
                .query((row, _) -> new HeldKey(
                        row.getObject(1, UUID.class), row.getObject(2, UUID.class), row.getObject(5, UUID.class)))
                .list()
                .stream()
                .filter(held -> keys.add(held.key))
                .limit(10)
                .toList();
    }

    /**
     * Finds the message that was delivered instead of one that the mode {@code ONCE} has superseded. Empty in other
     * modes, and if that message is being resent or has been removed. A key has several confirmed messages only if an
     * operator has retried its copies.
     */
    public Optional<UUID> findDeliveredInstead(UUID id) {
        return jdbc.sql("""
                        select receipt from (
                            select receipt, arrived_at, place from event_receipts_outbox
                            where state = (select 'confirmed') and ordering_key =
                                (select ordering_key from event_receipts_outbox where receipt = ? and order_mode = 'ONCE')
                            order by ordering_key, state, version, arrived_at, place limit 100) delivered
                        order by arrived_at, place limit 1""").param(id).query(UUID.class).optional();
    }

    /**
     * The ten messages of a consumer that have blocked their keys most recently. After a change of key, a key has no
     * head until the consumer sends again.
     */
    public List<Blocking> findBlocking(String consumer) {
        String sql = """
                select ordering_key, receipt from event_receipts_outbox m
                where consumer = ? and failed_at is not null and order_mode in ('STRICT', 'ONCE') and (head_of is not null
                    or (state <> 'waiting' and (select 1 from event_receipts_outbox h where h.head_of = m.ordering_key) is null))
                order by failed_at desc limit 10""";
        return jdbc.sql(sql)
                .param(consumer)
                .query((row, _) -> new Blocking(row.getObject(1, UUID.class), row.getObject(2, UUID.class)))
                .list();
    }
}
