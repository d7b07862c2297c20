package dev.eventreceipts.outbox;

import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.SqlValues;
import dev.eventreceipts.outbox.ClaimQuota.Queue;
import dev.eventreceipts.outbox.TargetProperties.Target;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.stereotype.Component;

/**
 * The statements by which workers claim messages and store results. Any number of receivers can share this work,
 * because a claim skips locked rows, and all times are the database's.
 *
 * <p>A claim is a random id in the message's row, and lasts for the target's timeout plus {@link #CLAIM_GRACE}. A
 * result is stored only if the row still has that id. So a late result is stored, unless the message was claimed again
 * or an operator has decided about it.
 *
 * <p>Inside a {@code case}, Citus accepts {@code current_timestamp} only as a subquery.
 */
@Component
class OutboxStore {

    static final Duration CLAIM_GRACE = Duration.ofSeconds(30);

    /** The time after a number of seconds, which is a parameter. */
    private static final String IN_SECONDS = "current_timestamp + cast(? as double precision) * interval '1' second";

    /** Each queue of a target is one range of the index {@code outbox_by_due}. */
    private static final String CLAIM = """
            update event_receipts_outbox
            set state = 'sending', claim = ?, due_at = %s, attempts = attempts + 1, retry = false
            where receipt = any(array(
                select receipt from event_receipts_outbox
                where target = ? and state = 'pending' and retry = %s and due_at <= current_timestamp and %s
                order by due_at limit ? for update skip locked))""";

    /** Names the schema, because it also runs after a handler, which may have changed the search path. */
    private static final String STORE_RESULTS = """
            update %s.event_receipts_outbox
            set state = ?, due_at = %s, result = ?, retry = true, claim = null,
                changed_at = case when ? = 'pending' then changed_at else (select current_timestamp) end,
                failed_at = case when ? <> 'confirmed' then (select current_timestamp) end,
                history = (select h.entries from unnest(cast(? as uuid array), cast(? as varchar array)) h (id, entries)
                    where h.id = receipt limit 1)
            where receipt = any(?) and claim = any(?)""";

    private static final String LOCK_EXPIRED = """
            select receipt from event_receipts_outbox
            where target = ? and state = 'sending' and retry = false and due_at < current_timestamp
            order by due_at limit 200 for update skip locked""";

    /** Leaves the claim in the row, so that a result that comes after all is still stored. */
    private static final String STORE_LOST = """
            update event_receipts_outbox
            set state = ?, due_at = %s, result = ?, retry = true, history = ?, failed_at = current_timestamp,
                changed_at = case when ? = 'pending' then changed_at else (select current_timestamp) end
            where receipt = ?""";

    private static final Logger log = LoggerFactory.getLogger(OutboxStore.class);

    private final Database database;
    private final JdbcTemplate jdbc;
    private final OutboxMessages messages;
    private final MessageRoutes routes;

    /**
     * What an attempt changes in its message. Most attempts change the same, and one statement stores all of those.
     *
     * @param delaySeconds null unless the message is pending
     */
    private record Change(MessageState state, @Nullable Double delaySeconds, String result) {

        static Change after(FinishedAttempt finished, Target target) {
            Attempt attempt = finished.attempt();
            int attempts = finished.message().attempts();
            MessageState state = attempt.nextState(attempts, target.isIdempotent());
            Double delay = state == MessageState.PENDING ? toSeconds(attempt.delay(attempts)) : null;
            return new Change(state, delay, attempt.result());
        }
    }

    OutboxStore(Database database, JdbcTemplate jdbc, OutboxMessages messages, MessageRoutes routes) {
        this.database = database;
        this.jdbc = jdbc;
        this.messages = messages;
        this.routes = routes;
    }

    /**
     * Stores results and claims due messages, in one transaction. It claims only messages whose consumer still has this
     * target.
     *
     * @param claim by which {@link #findClaimed} finds the messages
     * @param slots how many messages it may claim in all
     * @param quotas fill the slots in this order
     */
    void storeResultsAndClaim(
            Target target, List<FinishedAttempt> results, UUID claim, int slots, List<ClaimQuota> quotas) {
        double claimSeconds = toSeconds(claimDuration(target));
        SqlArrayValue consumers = SqlValues.array(String.class, routes.findConsumersOf(target.name()));
        database.runInWriteTransaction(() -> {
            storeResults(target, results);
            int freeSlots = slots;
            for (ClaimQuota quota : quotas) {
                int limit = Math.min(freeSlots, quota.limit());
                if (limit > 0) {
                    String sql = claimSql(quota.queue());
                    freeSlots -= jdbc.update(sql, claim, claimSeconds, target.name(), consumers, limit);
                }
            }
        });
    }

    static String claimSql(Queue queue) {
        return CLAIM.formatted(IN_SECONDS, queue == Queue.RETRIES, MessageRoutes.IS_OF_CONSUMERS);
    }

    /** The messages of a claim, with their receipts, events and data. */
    List<OutboxMessage> findClaimed(Target target, UUID claim) {
        return messages.findClaimed(target.name(), claim);
    }

    /**
     * Confirms a message in the transaction of its handler.
     *
     * @throws IllegalStateException if the message was claimed again, or an operator has decided about it
     */
    void confirm(Target target, OutboxMessage message, Instant startedAt) {
        var handled = FinishedAttempt.endingNow(message, AttemptResult.HANDLED.toAttempt(), startedAt, null);
        database.joinAsWriter();
        if (storeResults(target, List.of(handled)) == 0) {
            throw new IllegalStateException("The handler took too long, or somebody has decided about the message");
        }
    }

    /** Returns how many of the messages still had their claims. */
    private int storeResults(Target target, List<FinishedAttempt> results) {
        Map<Change, List<FinishedAttempt>> byChange =
                results.stream().collect(Collectors.groupingBy(each -> Change.after(each, target)));
        int stored = 0;
        for (var group : byChange.entrySet()) {
            stored += store(group.getKey(), group.getValue());
        }
        return stored;
    }

    private int store(Change change, List<FinishedAttempt> results) {
        List<UUID> ids = results.stream().map(each -> each.message().id()).toList();
        List<String> histories = results.stream().map(FinishedAttempt::history).toList();
        List<UUID> claims = results.stream()
                .map(each -> Objects.requireNonNull(each.message().claim()))
                .distinct()
                .toList();
        String state = change.state.toString();
        return jdbc.update(
                STORE_RESULTS.formatted(database.schema(), IN_SECONDS),
                state,
                change.delaySeconds,
                change.result,
                state,
                state,
                SqlValues.ids(ids),
                SqlValues.array(String.class, histories),
                SqlValues.ids(ids.stream().sorted().toList()), // Rows are locked in the order of their keys.
                SqlValues.ids(claims));
    }

    /**
     * Ends the attempts whose receiver has stored no result in time, because it was killed or cut off. They count as
     * failed attempts, so an event that crashes the JVM waits longer each time.
     */
    void expireClaims(Target target, AttemptResult result) {
        List<OutboxMessage> expired = database.inWriteTransaction(() -> {
            List<UUID> ids = jdbc.query(LOCK_EXPIRED, (row, number) -> row.getObject(1, UUID.class), target.name());
            List<OutboxMessage> found = ids.isEmpty() ? List.of() : messages.findByIdIn(ids);
            found.forEach(message -> storeLost(target, message, result));
            return found;
        });
        for (OutboxMessage message : expired) {
            log.warn(
                    "Attempt {} to deliver {} to {} has no result: its receiver was stopped, or lost the database",
                    message.attempts(),
                    message.describeEvent(),
                    target);
        }
    }

    private void storeLost(Target target, OutboxMessage message, AttemptResult result) {
        Instant claimedAt = Objects.requireNonNull(message.dueAt()).minus(claimDuration(target));
        FinishedAttempt lost = new FinishedAttempt(message, result.toAttempt(), claimedAt, null, null);
        Change change = Change.after(lost, target);
        String state = change.state.toString();
        jdbc.update(
                STORE_LOST.formatted(IN_SECONDS),
                state,
                change.delaySeconds,
                change.result,
                lost.history(),
                state,
                message.id());
    }

    private static Duration claimDuration(Target target) {
        return target.timeout().plus(CLAIM_GRACE);
    }

    private static double toSeconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }
}
