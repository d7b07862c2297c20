package dev.eventreceipts.outbox;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.outbox.TargetProperties.Target;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Changes messages. All times are the database's, so that any number of receivers can share the work. A sender claims a
 * message for a while, and its result counts only as long as the message carries its claim: stored results and
 * decisions of people remove the claim, the end of that while does not.
 *
 * <p>Inside a {@code case}, Citus accepts {@code current_timestamp} only as a subquery.
 */
@Component
public class OutboxStore {

    /** How much longer than the timeout a claim lasts. */
    static final Duration GRACE = Duration.ofSeconds(30);

    private static final String LATER = "current_timestamp + cast(? as double precision) * interval '1' second";

    private final Ledger ledger;
    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;
    private final AuditLog audit;

    OutboxStore(Ledger ledger, JdbcTemplate jdbc, TransactionTemplate transactions, AuditLog audit) {
        this.ledger = ledger;
        this.jdbc = jdbc;
        this.transactions = transactions;
        this.audit = audit;
    }

    /** An attempt to deliver a message that this receiver has claimed. */
    record Result(OutboxMessage message, Attempt attempt) {}

    /** Due messages in the order in which they are claimed. Each is one range of the index {@code outbox_by_due}. */
    enum Queue {
        NEW("retry = false order by due_at"),
        NEWEST("retry = false order by due_at desc"),
        RETRIES("retry = true order by due_at");

        final String claimSql;

        Queue(String range) {
            this.claimSql = """
                    update event_receipts_outbox set state = ?, due_at = %s, attempts = attempts + 1, retry = false, claim = ?
                    where receipt = any(array(select receipt from event_receipts_outbox
                        where target = ? and state = 'pending' and due_at <= current_timestamp and %s
                        limit ? for update skip locked))""".formatted(LATER, range);
        }
    }

    /** How many messages may be claimed from a queue. */
    record Share(Queue queue, int limit) {}

    /**
     * Stores results and claims due messages, in one transaction.
     *
     * @param shares fill the slots in this order
     * @param claim by which {@link OutboxMessages#findClaimed} finds the messages
     */
    void exchange(Target target, Collection<Result> results, int slots, List<Share> shares, UUID claim) {
        transactions.executeWithoutResult(status -> {
            ledger.takeTurn();
            store(target, results);
            int free = slots;
            for (Share share : shares) {
                int limit = Math.min(free, share.limit());
                if (limit > 0) {
                    free -= jdbc.update(
                            share.queue().claimSql,
                            claimedState(target),
                            seconds(target.timeout().plus(GRACE)),
                            claim,
                            target.name(),
                            limit);
                }
            }
        });
    }

    /** A handler's message stays pending: if the receiver is killed, nothing has happened. */
    static String claimedState(Target target) {
        return target.handler() == null ? "sending" : "pending";
    }

    /** What results say about their messages. Most say the same, so that one statement stores them. */
    private record Change(String state, @Nullable Double delay, String result) {

        static Change of(Target target, Result result) {
            Attempt attempt = result.attempt();
            int attempts = result.message().attempts();
            String state = attempt.state(attempts, target.isIdempotent());
            // PostgreSQL stores no NUL, and targets that do not speak HTTP may send some.
            String text = attempt.text().replace('\0', '?');
            return new Change(
                    state,
                    state.equals("pending") ? seconds(attempt.delay(attempts)) : null,
                    text.substring(0, Math.min(500, text.length())));
        }
    }

    /** Returns how many messages still carried their claims. */
    private int store(Target target, Collection<Result> results) {
        int stored = 0;
        for (var group : results.stream()
                .collect(Collectors.groupingBy(result -> Change.of(target, result)))
                .entrySet()) {
            Change change = group.getKey();
            List<OutboxMessage> messages =
                    group.getValue().stream().map(Result::message).toList();
            stored += jdbc.update(
                    """
                    update event_receipts_outbox set state = ?, due_at = %s, result = ?, retry = true, claim = null,
                        changed_at = case when ? = 'pending' then changed_at else (select current_timestamp) end
                    where receipt = any(?) and claim = any(?)""".formatted(LATER),
                    change.state(),
                    change.delay(),
                    change.result(),
                    change.state(),
                    ids(messages.stream().map(OutboxMessage::id).sorted().toList()),
                    ids(messages.stream()
                            .map(message -> Objects.requireNonNull(message.claim()))
                            .distinct()
                            .toList()));
        }
        return stored;
    }

    /** Gives up messages whose sender has not stored a result in time, since it was killed or cut off. */
    void expire(Target target) {
        transactions.executeWithoutResult(status -> {
            ledger.takeTurn();
            int maxAttempts = target.isIdempotent() ? Attempt.MAX_ATTEMPTS : 0;
            jdbc.update("""
                    update event_receipts_outbox set result = 'sent, no result: the receiver was stopped', retry = true,
                        state = case when attempts < ? then 'pending' else 'uncertain' end,
                        due_at = case when attempts < ? then (select current_timestamp) end,
                        changed_at = case when attempts < ? then changed_at else (select current_timestamp) end
                    where receipt in (select receipt from event_receipts_outbox
                        where target = ? and state = 'sending' and retry = false and due_at < current_timestamp
                        order by receipt for update skip locked)""", maxAttempts, maxAttempts, maxAttempts, target.name());
        });
    }

    /**
     * Confirms a message in the caller's transaction.
     *
     * @throws IllegalStateException if somebody else has the message or has decided about it
     */
    void confirm(Target target, OutboxMessage message) {
        ledger.takeTurn();
        if (store(target, List.of(new Result(message, Attempt.HANDLED))) == 0) {
            throw new IllegalStateException("The handler took too long, or somebody has decided about the message");
        }
    }

    /** What people do with messages: send them again, take them as delivered, or never send them. */
    public enum Decision {
        RETRY("pending"),
        CONFIRM("confirmed"),
        DISMISS("dismissed");

        private final String state;

        Decision(String state) {
            this.state = state;
        }
    }

    /**
     * Stores what a person has decided about messages that were refused, or whose outcome is unknown.
     *
     * @return how many were changed; those that are being sent, or are confirmed, stay as they are
     * @throws ProblemException with 400 if there is no reason
     */
    public int decide(List<UUID> messages, Decision decision, String operator, @Nullable String reason) {
        if (reason == null || reason.isBlank()) {
            throw new ProblemException(ProblemType.INVALID_PARAMETER, "reason is required.");
        }
        String state = decision.state;
        return transactions.execute(status -> {
            ledger.takeTurn();
            int decided = jdbc.update("""
                    update event_receipts_outbox set state = ?, due_at = case when ? = 'pending' then (select current_timestamp) end,
                        attempts = case when ? = 'pending' then 0 else attempts end, retry = false, claim = null,
                        changed_at = current_timestamp
                    where receipt in (select receipt from event_receipts_outbox where receipt = any(?) order by receipt for update)
                        and state <> 'confirmed' and (state <> 'sending' or due_at < current_timestamp)""", state, state, state, ids(messages));
            if (decided > 0) {
                boolean isSingle = messages.size() == 1;
                audit.add(
                        operator,
                        "outbox-" + decision.name().toLowerCase(Locale.ROOT),
                        isSingle ? "/outbox/" + messages.get(0) : "/outbox",
                        reason,
                        isSingle ? state : decided + " " + state);
            }
            return decided;
        });
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }

    private static SqlArrayValue ids(Collection<UUID> ids) {
        return new SqlArrayValue("uuid", ids.toArray());
    }
}
