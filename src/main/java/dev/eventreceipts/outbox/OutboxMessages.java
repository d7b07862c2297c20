package dev.eventreceipts.outbox;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Position;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.data.jpa.repository.EntityGraph;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.repository.Repository;

/** Finds messages. Changes go through {@link OutboxStore}. */
public interface OutboxMessages extends Repository<OutboxMessage, UUID>, JpaSpecificationExecutor<OutboxMessage> {

    List<String> UNFINISHED = List.of("pending", "sending", "refused", "uncertain");

    /** Counts of a target's messages stop here. A million take a second while they change. */
    int MAX_COUNT = 100_000;

    /** Counts by cause, and by time, stop here. */
    int MAX_DETAIL = 10_000;

    @EntityGraph(attributePaths = "receipt.event")
    Optional<OutboxMessage> findById(UUID id);

    List<OutboxMessage> findByIdInOrderByTarget(List<UUID> ids);

    @EntityGraph(attributePaths = "receipt.event")
    List<OutboxMessage> findByIdIn(List<UUID> ids);

    /**
     * The unfinished messages of a target whose last attempt had the same result, or whose consumer has no target; at
     * most 10,000 in each state.
     *
     * @param consumerWithoutTarget null if the cause is the result of an attempt
     */
    record Cause(
            String target,
            String result,
            long events,
            long refused,
            long uncertain,
            Instant since,
            @JsonInclude(Include.NON_NULL) @Nullable String consumerWithoutTarget) {

        Cause plus(Cause more) {
            return new Cause(
                    target,
                    result,
                    events + more.events,
                    refused + more.refused,
                    uncertain + more.uncertain,
                    Collections.min(List.of(since, more.since)),
                    consumerWithoutTarget);
        }
    }

    /** Those of a cause that have the same state. */
    record Failed(String target, String result, String state, long events, Instant since) {

        private Cause toCause() {
            return new Cause(
                    target,
                    result,
                    events,
                    state.equals("refused") ? events : 0,
                    state.equals("uncertain") ? events : 0,
                    since,
                    null);
        }
    }

    /**
     * The largest come first. Reads the index {@code outbox_by_result} in slices. A group that is larger than a slice
     * counts as 10,000.
     */
    default List<Cause> findCauses() {
        Map<List<String>, Cause> causes = new LinkedHashMap<>();
        Failed last = new Failed("", "", "", 0, Instant.EPOCH);
        boolean isFull = true;
        while (isFull) {
            List<Failed> slice = countFailedAfter(last.target, last.result, last.state, MAX_DETAIL);
            isFull = slice.stream().mapToLong(Failed::events).sum() == MAX_DETAIL;
            // what the slice has cut off begins the next one
            for (Failed each : isFull && slice.size() > 1 ? slice.subList(0, slice.size() - 1) : slice) {
                causes.merge(List.of(each.target, each.result), each.toCause(), Cause::plus);
                last = each;
            }
        }
        return causes.values().stream()
                .sorted(Comparator.comparing(cause -> -cause.events))
                .toList();
    }

    @Query("""
            select new dev.eventreceipts.outbox.OutboxMessages$Failed(s.target, s.result, s.state, count(*), min(s.since))
            from (select m.target as target, m.result as result, m.state as state, m.changedAt as since from OutboxMessage m
                where m.failedAt is not null and (m.target, m.result, m.state) > (?1, ?2, ?3)
                order by m.target, m.result, m.state, m.changedAt limit ?4) s
            group by s.target, s.result, s.state order by s.target, s.result, s.state""")
    List<Failed> countFailedAfter(String target, String result, String state, int most);

    @EntityGraph(attributePaths = "receipt.event")
    List<OutboxMessage> findTop5ByTargetAndFailedAtAfterOrderByFailedAtDesc(String target, Instant after);

    @Query("select min(m.dueAt) from OutboxMessage m where m.target = ?1 and m.state = 'pending' and m.retry = ?2")
    Optional<Instant> findFirstDue(String target, boolean retry);

    /** The database's time. */
    @Query("select instant")
    Instant now();

    /**
     * Messages with the same target and state.
     *
     * @param since when the first of them came
     */
    record Group(String target, String state, Instant since) {}

    /** Jumps from each target to the next in the index {@code outbox_by_state}. */
    default List<Group> findGroups(List<String> states) {
        return states.stream()
                .flatMap(state -> Stream.iterate(
                        findGroupAfter(state, ""), Objects::nonNull, last -> findGroupAfter(state, last.target)))
                .toList();
    }

    @Query("""
            select new dev.eventreceipts.outbox.OutboxMessages$Group(m.target, m.state, m.changedAt) from OutboxMessage m
            where m.state = ?1 and m.target > ?2 order by m.state, m.target, m.changedAt limit 1""")
    @Nullable
    Group findGroupAfter(String state, String target);

    /** The ranges of that index that a listing merges, of one target or of all. */
    default List<Specification<OutboxMessage>> findRanges(List<String> states, @Nullable String target) {
        return findGroups(states).stream()
                .filter(group -> target == null || target.equals(group.target))
                .map(group -> Specification.<OutboxMessage>allOf(
                        Conditions.equal("state", group.state), Conditions.equal("target", group.target)))
                .toList();
    }

    /** One statement counts all the states: two would miss messages that change their state between them. */
    @NativeQuery("""
            select count(*) from (select 1 as one from event_receipts_outbox
                where state in (?2) and target = ?1 and changed_at >= ?3 and changed_at < ?4
                order by state, target, changed_at limit ?5) counted""")
    long countMessages(String target, List<String> states, Instant from, Instant to, int most);

    default long countMessages(String target, List<String> states, Instant from, int most) {
        return countMessages(target, states, from, Position.END.time(), most);
    }

    /** For large numbers: the index {@code outbox_by_route} is a tenth of the size. */
    @NativeQuery("""
            select count(*) from (select 1 as one from event_receipts_outbox
                where keeps_data = ?3 and state = ?2 and target = ?1
                order by keeps_data, state, target limit ?4) counted""")
    long countInState(String target, String state, boolean keepsData, long most);

    /** With both values in one condition, H2 would read the whole index. */
    default long countInState(String target, String state, long most) {
        long keeping = countInState(target, state, true, most);
        return keeping + countInState(target, state, false, most - keeping);
    }

    /**
     * The messages of a claim with all that is sent. Hibernate would translate a query with an entity graph or a list
     * of ids each time. The order makes PostgreSQL choose the right index, also with old statistics.
     */
    @Query("""
            select m from OutboxMessage m join fetch m.receipt r join fetch r.event e join fetch e.content
            where m.target = ?1 and m.state = 'sending' and m.retry = false and m.dueAt > current_timestamp
                and m.claim = ?2 order by m.dueAt""")
    List<OutboxMessage> findClaimed(String target, UUID claim);
}
