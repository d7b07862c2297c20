package dev.eventreceipts.outbox;

import dev.eventreceipts.web.Conditions;
import java.time.Instant;
import java.util.List;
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

    @EntityGraph(attributePaths = "receipt.event")
    Optional<OutboxMessage> findById(UUID id);

    List<OutboxMessage> findByIdInOrderByTarget(List<UUID> ids);

    /** The unfinished messages of a target whose last attempt had the same result. */
    record Cause(String target, String result, long events, long refused, long uncertain, Instant since) {}

    /** Counts in the index {@code outbox_by_result}. The largest come first. */
    @Query("""
            select new dev.eventreceipts.outbox.OutboxMessages$Cause(m.target, m.result, count(*),
                count(*) filter (where m.state = 'refused'), count(*) filter (where m.state = 'uncertain'), min(m.changedAt))
            from OutboxMessage m where m.failedAt is not null and m.state in ('pending', 'sending', 'refused', 'uncertain')
            group by m.target, m.result order by count(*) desc, m.result""")
    List<Cause> findCauses();

    @EntityGraph(attributePaths = "receipt.event")
    List<OutboxMessage> findTop5ByTargetAndFailedAtAfterOrderByFailedAtDesc(String target, Instant after);

    @Query("select min(m.dueAt) from OutboxMessage m where m.target = ?1 and m.state = 'pending' and m.retry = ?2")
    Optional<Instant> findFirstDue(String target, boolean retry);

    @NativeQuery("""
            select count(*) from event_receipts_outbox where state in ('pending', 'sending', 'refused', 'uncertain')
                and target = ?1 and changed_at >= ?2 and changed_at < ?3""")
    long countUnfinished(String target, Instant from, Instant to);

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

    /**
     * The first condition leads to the smallest index. Two statements would miss messages that change their state
     * between them.
     */
    @NativeQuery(
            "select count(*) from event_receipts_outbox where keeps_data in (false, true) and state in (?2) and target = ?1")
    long countMessages(String target, List<String> states);

    /** How many messages were confirmed at this time or later; at most 100,000. */
    @NativeQuery("""
            select count(*) from (select 1 as one from event_receipts_outbox where state = 'confirmed' and target = ?1 and changed_at >= ?2
                order by state, target, changed_at limit 100000) recent""")
    long countConfirmed(String target, Instant since);

    /**
     * The messages of a claim with all that is sent. Hibernate would translate a query with an entity graph or a list
     * of ids each time. The order makes PostgreSQL choose the right index, also with old statistics.
     */
    @Query("""
            select m from OutboxMessage m join fetch m.receipt r join fetch r.event e join fetch e.content
            where m.target = ?1 and m.state = ?2 and m.retry = false and m.dueAt > current_timestamp
                and m.claim = ?3 order by m.dueAt""")
    List<OutboxMessage> findClaimed(String target, String state, UUID claim);
}
