package dev.eventreceipts.outbox;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.outbox.OutboxMessage.PastAttempt;
import dev.eventreceipts.outbox.TargetProperties.Target;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.Changed;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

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

    /**
     * Whether the message's consumer is in a list. A message that version 1.0.0 has inserted may not name its consumer.
     * The {@code case} keeps this condition from influencing the choice of an index.
     */
    private static final String OF_CONSUMERS = "case when consumer is null then true else consumer = any(?) end";

    private static final Logger log = LoggerFactory.getLogger(OutboxStore.class);

    private final Ledger ledger;
    private final Database database;
    private final JdbcTemplate jdbc;
    private final AuditLog audit;
    private final OutboxMessages messages;
    private final MessageRoutes routes;
    private final Traffic traffic;

    OutboxStore(
            Ledger ledger,
            Database database,
            JdbcTemplate jdbc,
            AuditLog audit,
            OutboxMessages messages,
            MessageRoutes routes,
            Traffic traffic) {
        this.ledger = ledger;
        this.database = database;
        this.jdbc = jdbc;
        this.audit = audit;
        this.messages = messages;
        this.routes = routes;
        this.traffic = traffic;
    }

    /** An attempt to deliver a message that this receiver has claimed. */
    record Result(OutboxMessage message, Attempt attempt, String history) {}

    /** Due messages in the order in which they are claimed. Each is one range of the index {@code outbox_by_due}. */
    enum Queue {
        NEW("retry = false order by due_at"),
        NEWEST("retry = false order by due_at desc"),
        RETRIES("retry = true order by due_at");

        final String claimSql;

        Queue(String range) {
            this.claimSql = """
                    update event_receipts_outbox set state = 'sending', due_at = %s, attempts = attempts + 1, retry = false, claim = ?
                    where receipt = any(array(select receipt from event_receipts_outbox
                        where target = ? and state = 'pending' and due_at <= current_timestamp and %s and %s
                        limit ? for update skip locked))""".formatted(LATER, OF_CONSUMERS, range);
        }
    }

    /** How many messages may be claimed from a queue. */
    record Share(Queue queue, int limit) {}

    /**
     * Stores results and claims due messages, in one transaction. Only messages whose consumer still has this target
     * are claimed.
     *
     * @param shares fill the slots in this order
     * @param claim by which {@link OutboxMessages#findClaimed} finds the messages
     */
    void exchange(Target target, Collection<Result> results, int slots, List<Share> shares, UUID claim) {
        database.runInWriteTransaction(() -> {
            store(target, results);
            double lease = seconds(target.timeout().plus(GRACE));
            SqlArrayValue consumers = texts(routes.findConsumersOf(target.name()));
            int free = slots;
            for (Share share : shares) {
                int limit = Math.min(free, share.limit());
                if (limit > 0) {
                    free -= jdbc.update(share.queue.claimSql, lease, claim, target.name(), consumers, limit);
                }
            }
        });
    }

    /** What results say about their messages. Most say the same, so that one statement stores them. */
    private record Change(String state, @Nullable Double delay, String result) {

        static Change of(Target target, Result result) {
            Attempt attempt = result.attempt();
            int attempts = result.message().attempts();
            String state = attempt.state(attempts, target.isIdempotent());
            return new Change(state, state.equals("pending") ? seconds(attempt.delay(attempts)) : null, attempt.text());
        }
    }

    /**
     * Returns how many messages still carried their claims. The statement names the schema, because it also runs after
     * a handler, which may have changed the search path.
     */
    private int store(Target target, Collection<Result> results) {
        int stored = 0;
        var groups = results.stream().collect(Collectors.groupingBy(result -> Change.of(target, result)));
        for (var group : groups.entrySet()) {
            Change change = group.getKey();
            List<Result> same = group.getValue();
            List<UUID> ids = same.stream().map(each -> each.message.id()).toList();
            Object[] histories = same.stream().map(Result::history).toArray();
            var claims = same.stream().map(each -> Objects.requireNonNull(each.message.claim()));
            stored += jdbc.update(
                    """
                    update %s.event_receipts_outbox set state = ?, due_at = %s, result = ?, retry = true, claim = null,
                        changed_at = case when ? = 'pending' then changed_at else (select current_timestamp) end,
                        failed_at = case when ? <> 'confirmed' then (select current_timestamp) end,
                        history = (select h.entries from unnest(cast(? as uuid array), cast(? as varchar array)) h (id, entries)
                            where h.id = receipt limit 1)
                    where receipt = any(?) and claim = any(?)""".formatted(database.schema(), LATER),
                    change.state(),
                    change.delay(),
                    change.result(),
                    change.state(),
                    change.state(),
                    ids(ids),
                    new SqlArrayValue("varchar", histories),
                    ids(ids.stream().sorted().toList()),
                    ids(claims.distinct().toList()));
        }
        return stored;
    }

    /**
     * Ends the attempts whose sender has stored no result in time, because it was killed or cut off. They count as
     * failed attempts, so an event that ends the JVM waits longer each time. The messages keep their claims, so a late
     * result still counts.
     */
    void expire(Target target) {
        Attempt lost = target.handler() == null ? Attempt.LOST : Attempt.HANDLER_LOST;
        List<OutboxMessage> expired = database.inWriteTransaction(() -> {
            List<UUID> ids = jdbc.query("""
                    select receipt from event_receipts_outbox
                    where target = ? and state = 'sending' and retry = false and due_at < current_timestamp
                    order by due_at limit 200 for update skip locked""", (row, number) -> row.getObject(1, UUID.class), target.name());
            List<OutboxMessage> found = ids.isEmpty() ? List.of() : messages.findByIdIn(ids);
            found.forEach(message -> storeLost(target, message, lost));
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

    private void storeLost(Target target, OutboxMessage message, Attempt lost) {
        Instant start =
                Objects.requireNonNull(message.dueAt()).minus(target.timeout().plus(GRACE));
        String history = message.historyWith(new PastAttempt(start, null, lost.text(), ""));
        Change change = Change.of(target, new Result(message, lost, history));
        jdbc.update(
                """
                update event_receipts_outbox set state = ?, due_at = %s, result = ?, history = ?, retry = true,
                    changed_at = case when ? = 'pending' then changed_at else (select current_timestamp) end,
                    failed_at = current_timestamp
                where receipt = ?""".formatted(LATER),
                change.state(),
                change.delay(),
                change.result(),
                history,
                change.state(),
                message.id());
    }

    /**
     * Confirms a message in the caller's transaction.
     *
     * @throws IllegalStateException if somebody else has the message or has decided about it
     */
    void confirm(Target target, OutboxMessage message, Instant start) {
        Result handled = new Result(message, Attempt.HANDLED, message.historyWith(Attempt.HANDLED, start));
        database.joinAsWriter();
        if (store(target, List.of(handled)) == 0) {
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
     * A decision about messages as a person has seen them: in one of these states, at that time. A message that has
     * become uncertain since then needs a decision of its own.
     */
    public record Command(
            Decision decision,
            List<String> states,
            Instant seenAt,
            String operator,
            @Nullable String reason) {}

    /** A page of the messages that match, the latest change first. */
    public Page<OutboxMessage> find(MessageFilter filter, List<String> states, Paging paging, String... fetch) {
        var kinds = new Traffic.Filter(filter.consumer(), null, filter.source(), filter.type(), null, null, null);
        List<UUID> events = filter.id() == null ? null : traffic.findEventKeys(kinds, filter.id());
        return filter.find(messages, events == null ? null : ledger.findReceiptIds(events), states, paging, fetch);
    }

    /**
     * Like {@link #decide}, for up to 1,000 messages that match.
     *
     * @param cursor null for those with the latest change
     */
    public Changed decideMany(MessageFilter filter, @Nullable String cursor, Command command) {
        return Paging.change(
                cursor,
                paging -> find(filter, command.states, paging),
                page -> decide(page.stream().map(OutboxMessage::id).toList(), command));
    }

    /**
     * Stores what a person has decided about messages that were refused, or whose outcome is unknown.
     *
     * @return how many were changed; those that are being sent, or are confirmed, stay as they are, and so do those
     *     that are to be retried while their consumer has no target
     * @throws ProblemException with 400 if there is no reason
     */
    public int decide(List<UUID> messages, Command command) {
        ProblemType.INVALID_PARAMETER.throwIf(!StringUtils.hasText(command.reason), "reason is required.");
        String state = command.decision.state;
        return database.inWriteTransaction(() -> {
            // In "where", these conditions could lead to an index in which millions match. Other messages become null.
            var states = texts(command.states);
            var consumers = texts(routes.findConsumersWithTarget());
            var seenAt = command.seenAt.atOffset(ZoneOffset.UTC);
            List<UUID> unchanged = jdbc.query(
                    """
                    select case when state = any(?) and changed_at <= ? and state <> 'confirmed'
                        and (state <> 'sending' or due_at < (select current_timestamp)) and (? <> 'pending' or %s)
                        then receipt end
                    from event_receipts_outbox where receipt = any(?) order by receipt for update""".formatted(OF_CONSUMERS),
                    (row, number) -> row.getObject(1, UUID.class),
                    states,
                    seenAt,
                    state,
                    consumers,
                    ids(messages));
            int decided = jdbc.update("""
                    update event_receipts_outbox set state = ?, due_at = case when ? = 'pending' then (select current_timestamp) end,
                        attempts = case when ? = 'pending' then 0 else attempts end, retry = false, claim = null,
                        failed_at = case when ? = 'pending' then failed_at end,
                        changed_at = case when ? = state then changed_at else (select current_timestamp) end
                    where receipt = any(?)""", state, state, state, state, state, ids(unchanged));
            if (decided > 0) {
                boolean isSingle = messages.size() == 1;
                String action = "outbox-" + command.decision.name().toLowerCase(Locale.ROOT);
                String path = isSingle ? "/outbox/" + messages.get(0) : "/outbox";
                audit.add(command.operator, action, path, command.reason, isSingle ? state : decided + " " + state);
            }
            return decided;
        });
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }

    private static SqlArrayValue texts(Collection<String> texts) {
        return new SqlArrayValue("varchar", texts.toArray());
    }

    private static SqlArrayValue ids(Collection<UUID> ids) {
        return new SqlArrayValue("uuid", ids.toArray());
    }
}
