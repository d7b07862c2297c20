package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.web.CappedCount;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Counts messages for pages and metrics. No statement reads more than {@link CappedCount#LIMIT} entries of an index,
 * however large a backlog is. The {@code order by} of each statement makes the database choose that index. A value that
 * is written as a subquery is hidden from the planner, whose statistics may be older than the backlog.
 */
@Component
class MessageQueries {

    private static final int MAX_OVERDUE = 1_000;
    private static final int MAX_LAST_FAILURES = 200;

    /** A lower bound for due times. With it, H2 skips the finished messages, which its index of the queues contains. */
    private static final OffsetDateTime EPOCH = SqlValues.timestamp(Instant.EPOCH);

    private final JdbcClient jdbc;

    /**
     * The messages that have the same target and state.
     *
     * @param since the earliest {@code changedAt} of these messages
     */
    record Group(String target, MessageState state, Instant since) {}

    /** The messages whose last attempt has failed, and that have the same target, consumer, result and state. */
    private record Failures(
            String target,
            String consumer,
            String result,
            String state,
            long count,
            Instant since,
            boolean isPostponed) {

        static final Failures BEFORE_FIRST = new Failures("", "", "", "", 0, Instant.EPOCH, false);

        Cause toCause() {
            var counts = OutcomeCounts.of(MessageState.parse(state).toOutcome(true), new CappedCount(count));
            return new Cause(target, consumer, result, counts, since, null, isPostponed);
        }
    }

    /** The last attempt of a message. */
    record Failure(
            String result,
            boolean isUnavailable,
            MessageState state,
            Instant failedAt,
            Instant changedAt,
            Instant firstFailedAt,
            String consumer) {}

    /** @param hasFailedHead whether it waits behind a message whose last attempt has failed */
    record Overdue(String consumer, Instant since, boolean hasFailedHead) {}

    MessageQueries(JdbcTemplate jdbc) {
        this.jdbc = JdbcClient.create(jdbc);
    }

    /**
     * Finds each combination of a target and one of these states that has messages. It jumps from each combination to
     * the next in the index, and counts nothing.
     *
     * <p>Periodic tasks use {@link MessageRouter#findRoutes} instead. Until the next vacuum, both methods pass a dead
     * index entry for each message that has left a state. After 60,000 messages, those filled 750 pages of this
     * method's index, but only 30 of the index {@code outbox_by_route}, whose equal keys PostgreSQL deduplicates.
     */
    List<Group> findGroups(List<MessageState> states) {
        List<Group> beforeFirst = states.stream()
                .map(state -> new Group("", state, Instant.EPOCH))
                .toList();
        List<Group> groups = new ArrayList<>();
        for (List<Group> next = findNext(beforeFirst); !next.isEmpty(); next = findNext(next)) {
            groups.addAll(next);
        }
        groups.sort(Comparator.comparing(group -> states.indexOf(group.state)));
        return groups;
    }

    /** For each given group, finds the next target that has messages in the same state, if there is one. */
    private List<Group> findNext(List<Group> groups) {
        if (groups.isEmpty()) {
            return List.of();
        }
        String next = """
                (select target, state, changed_at from event_receipts_outbox where state = ? and target > ?
                order by state, target, changed_at limit 1)""";
        return jdbc.sql(String.join(" union all ", Collections.nCopies(groups.size(), next)))
                .params(groups.stream()
                        .flatMap(last -> Stream.of(last.state.toString(), last.target))
                        .toList())
                .query((row, number) ->
                        new Group(row.getString(1), MessageState.parse(row.getString(2)), getInstant(row, 3)))
                .list();
    }

    CappedCount count(String target, List<MessageState> states) {
        return countChangedSince(target, states, Instant.EPOCH);
    }

    CappedCount countOnTheWay(String consumer, List<Route> unfinished) {
        return unfinished.stream()
                .filter(route -> route.consumer().equals(consumer) && MessageState.ON_THE_WAY.contains(route.state()))
                .map(this::count)
                .reduce(CappedCount.ZERO, CappedCount::plus);
    }

    CappedCount count(Route route) {
        return new CappedCount(
                jdbc.sql("select count(*) from (select 1 as one %s) counted".formatted(Route.FROM_COUNTED))
                        .params(route.parameters())
                        .query(Long.class)
                        .single());
    }

    /** Whether the target itself, and not an operator, has confirmed a message since this time. */
    boolean hasSucceededSince(String target, Instant since) {
        return findFirstSuccess(target, since).isPresent();
    }

    Optional<Instant> findFirstSuccess(String target, Instant since) {
        return jdbc.sql("""
                        select changed_at from (
                            select outcome, changed_at from event_receipts_outbox
                            where state = 'confirmed' and target = ? and changed_at > ?
                            order by state, target, changed_at limit 1000) confirmed
                        where outcome = 'CONFIRMED' order by changed_at limit 1""")
                .params(target, SqlValues.timestamp(since))
                .query((row, number) -> getInstant(row, 1))
                .optional();
    }

    /** Counts the messages of an ordering key that wait for an earlier message of that key. */
    CappedCount countWaiting(UUID orderingKey) {
        String sql = """
                select count(*) from (
                    select 1 as one from event_receipts_outbox where ordering_key = ? and state = (select 'waiting')
                    order by ordering_key, state, version, arrived_at limit ?) counted""";
        return new CappedCount(jdbc.sql(sql)
                .params(orderingKey, CappedCount.LIMIT)
                .query(Long.class)
                .single());
    }

    /**
     * Counts the target's messages in these states that have changed since the given time. It uses one statement,
     * because separate statements would miss messages that change their state in between.
     */
    CappedCount countChangedSince(String target, List<MessageState> states, Instant since) {
        return new CappedCount(jdbc.sql("""
                        select count(*) from (
                            select 1 as one from event_receipts_outbox
                            where state in (:states) and target = :target and changed_at >= :since
                            order by state, target, changed_at limit (select cast(:limit as integer))) counted""")
                .param("states", MessageState.namesOf(states))
                .param("target", target)
                .param("since", SqlValues.timestamp(since))
                .param("limit", CappedCount.LIMIT)
                .query(Long.class)
                .single());
    }

    /**
     * Counts the messages whose last attempt has failed or was postponed, by target, consumer and result. Each
     * statement reads one <em>slice</em>: up to {@link CappedCount#LIMIT} consecutive index entries. If one group fills
     * a whole slice, its count is capped and the rest of it is skipped, so that the following groups are still found.
     */
    List<Cause> countFailures() {
        List<Failures> groups = new ArrayList<>();
        List<Failures> slice = countFailuresAfter(Failures.BEFORE_FIRST);
        while (slice.stream().mapToLong(Failures::count).sum() == CappedCount.LIMIT) {
            // The query's limit may have cut off the last group. Unless it is the only group, it is dropped here, and
            // the next query counts it from its beginning.
            groups.addAll(slice.subList(0, Math.max(1, slice.size() - 1)));
            slice = countFailuresAfter(groups.get(groups.size() - 1));
        }
        groups.addAll(slice);
        return Cause.merge(groups.stream().map(Failures::toCause).toList());
    }

    private List<Failures> countFailuresAfter(Failures last) {
        return jdbc.sql("""
                        select target, consumer, result, state, count(*), min(changed_at), min(result_code) from (
                            select target, consumer, result, state, changed_at, result_code from event_receipts_outbox
                            where failed_at is not null and (target, consumer, result, state) > (?, ?, ?, ?)
                            order by target, consumer, result, state, changed_at limit ?) slice
                        group by target, consumer, result, state order by target, consumer, result, state""")
                .params(last.target, last.consumer, last.result, last.state, CappedCount.LIMIT)
                .query((row, number) -> new Failures(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        row.getString(4),
                        row.getLong(5),
                        getInstant(row, 6),
                        ResultCode.POSTPONED.matches(row.getString(7))))
                .list();
    }

    /**
     * Finds the message of a cause that has failed last. The index is sorted by the last change of state, so this
     * compares only the hundred latest messages of each state.
     */
    Optional<UUID> findNewestFailure(Cause cause) {
        String latest = """
                select * from (select receipt, failed_at from event_receipts_outbox
                    where failed_at is not null and target = :target and consumer = :consumer and result = :result and state = '%1$s'
                    order by target desc, consumer desc, result desc, state desc, changed_at desc limit 100) of_%1$s""";
        String candidates =
                MessageState.UNFINISHED.stream().map(latest::formatted).collect(Collectors.joining(" union all "));
        return jdbc.sql("select receipt from (" + candidates + ") candidates order by failed_at desc limit 1")
                .param("target", cause.target())
                .param("consumer", cause.consumer())
                .param("result", cause.result())
                .query((row, number) -> row.getObject(1, UUID.class))
                .optional();
    }

    /** The unfinished messages of a target that have failed last, the latest first. Postponed ones are left out. */
    List<Failure> findLastFailures(String target) {
        return jdbc.sql("""
                        select result, unavailable, state, failed_at, changed_at, coalesce(first_failed_at, failed_at), consumer
                        from event_receipts_outbox
                        where target = ? and failed_at is not null and result_code is distinct from 'postponed'
                        order by target desc, failed_at desc limit ?""")
                .params(target, MAX_LAST_FAILURES)
                .query((row, number) -> new Failure(
                        row.getString(1),
                        row.getBoolean(2),
                        MessageState.parse(row.getString(3)),
                        getInstant(row, 4),
                        getInstant(row, 5),
                        getInstant(row, 6),
                        row.getString(7)))
                .list();
    }

    /**
     * Finds the oldest messages of a target that were due before the given time. A message that is being sent is due
     * when its lease ends. A message that waits behind its key is due from its {@code changed_at}. For a waiting retry,
     * that column also includes the backoff, so a retry is returned only if its key is stuck: none of the key's
     * messages has been released for sending, or the {@link Sequencer} is late in checking the released one.
     *
     * @param consumers those that have pending messages for the target
     */
    List<Overdue> findOverdue(String target, List<String> consumers, Instant before) {
        String pending = """
                select consumer, due_at, false from event_receipts_outbox
                where target = :target and consumer = :consumer and (state = 'pending') is true and retry = %s
                    and due_at >= :epoch and due_at < :before
                order by target, consumer, retry, due_at limit :limit""";
        String sending = """
                select consumer, due_at, false from event_receipts_outbox
                where target = :target and state = 'sending' and retry = false and due_at < :before
                order by target, state, retry, due_at limit :limit""";
        String waiting = """
                select consumer, changed_at,
                    (select h.failed_at from event_receipts_outbox h where h.head_of = w.ordering_key) is not null
                from (select consumer, changed_at, ordering_key, failed_at from event_receipts_outbox
                    where state = 'waiting' and target = :target and changed_at < :before
                    order by state, target, changed_at limit :limit) w
                where failed_at is null or (select 1 from event_receipts_outbox h
                    where h.head_of = w.ordering_key and (h.check_at < :before) is not true) is null""";
        List<JdbcClient.StatementSpec> queries = new ArrayList<>(List.of(jdbc.sql(sending), jdbc.sql(waiting)));
        for (String consumer : consumers) {
            queries.add(jdbc.sql(pending.formatted(false)).param("consumer", consumer));
            queries.add(jdbc.sql(pending.formatted(true)).param("consumer", consumer));
        }
        return queries.stream()
                .flatMap(query -> query
                        .param("target", target)
                        .param("before", SqlValues.timestamp(before))
                        .param("epoch", EPOCH)
                        .param("limit", MAX_OVERDUE)
                        .query((row, number) -> new Overdue(row.getString(1), getInstant(row, 2), row.getBoolean(3)))
                        .list()
                        .stream())
                .toList();
    }

    /**
     * When the next pending message of these consumers is due; empty if there is none. It covers new messages and
     * retries.
     */
    Optional<Instant> findFirstDue(String target, List<String> consumers) {
        return consumers.stream()
                .flatMap(consumer ->
                        Stream.of(false, true).flatMap(isRetry -> findFirstDue(target, consumer, isRetry).stream()))
                .min(Instant::compareTo);
    }

    private Optional<Instant> findFirstDue(String target, String consumer, boolean isRetry) {
        return jdbc.sql("""
                        select due_at from event_receipts_outbox
                        where target = ? and consumer = ? and (state = 'pending') is true and retry = ? and due_at >= ?
                        order by target, consumer, retry, due_at limit 1""")
                .params(target, consumer, isRetry, EPOCH)
                .query((row, number) -> getInstant(row, 1))
                .optional();
    }

    private static Instant getInstant(ResultSet row, int column) throws SQLException {
        return row.getObject(column, OffsetDateTime.class).toInstant();
    }
}
