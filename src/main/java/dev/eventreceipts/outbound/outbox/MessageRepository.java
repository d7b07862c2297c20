package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.support.web.Position;
import dev.eventreceipts.support.web.Search;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.data.domain.Limit;
import org.springframework.data.jpa.repository.EntityGraph;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.repository.Repository;

/** Reads messages. */
public interface MessageRepository extends Repository<OutboxMessage, UUID>, JpaSpecificationExecutor<OutboxMessage> {

    /**
     * Selects the messages of a lease that has not expired. The order makes PostgreSQL choose the index
     * {@code outbox_by_lease}, also when its statistics are old. The third parameter skips the entries of earlier
     * leases.
     */
    String OF_LEASE = """
            where m.target = ?1 and m.state = dev.eventreceipts.outbound.outbox.MessageState.SENDING and m.retry = false
                and m.dueAt > current_timestamp and m.lease = ?2 and m.dueAt >= ?3
            order by m.dueAt, m.changedAt, m.id""";

    /**
     * Finds the paging positions, in the list of receipts, of the messages in this state. The {@code order by} makes
     * PostgreSQL use the index {@code outbox_by_state}. With a join instead of the subquery, it would scan all
     * receipts.
     */
    @Query("""
            select new dev.eventreceipts.support.web.Position((select r.recordedAt from StoredReceipt r where r.id = m.id), m.id)
            from OutboxMessage m where m.state = ?1 order by m.state, m.target, m.changedAt""")
    List<Position> findReceiptPositions(MessageState state, Limit limit);

    @EntityGraph(attributePaths = "receipt.event")
    Optional<OutboxMessage> findById(UUID id);

    @EntityGraph(attributePaths = "receipt.event.content")
    Optional<OutboxMessage> findWithDataById(UUID id);

    /** All messages, by the time of their last change. */
    default Search<OutboxMessage> search() {
        return new Search<>(this, "changedAt", message -> new Position(message.changedAt(), message.id()));
    }

    @EntityGraph(attributePaths = "receipt.event")
    List<OutboxMessage> findByIdIn(List<UUID> ids);

    @EntityGraph(attributePaths = "receipt.event")
    List<OutboxMessage> findByIdInOrderByConsumer(List<UUID> ids);

    /** The five unfinished messages of a target that have failed most recently. */
    @EntityGraph(attributePaths = "receipt.event")
    List<OutboxMessage> findTop5ByTargetAndFailedAtNotNullOrderByFailedAtDesc(String target);

    /** The ten messages of a target that have blocked their keys most recently. */
    @Query("""
            select m from OutboxMessage m join fetch m.receipt r join fetch r.event e
            where m.target = ?1 and m.failedAt is not null and m.headOf is not null
                and m.orderMode = 'STRICT'
            order by m.failedAt desc limit 10""")
    List<OutboxMessage> findBlocking(String target);

    /**
     * A leased message, without its receipt and event.
     *
     * @param bytes of the event's data and of the values that the receipt stores for the consumer
     */
    record Measured(OutboxMessage message, long bytes) {}

    @Query("""
            select new dev.eventreceipts.outbound.outbox.MessageRepository$Measured(m, e.dataBytes + octet_length(r.projection))
            from OutboxMessage m join m.receipt r join r.event e
            """ + OF_LEASE)
    List<Measured> measureLeased(String target, UUID lease, Instant earliestEnd);

    /** The first messages of a lease, with everything that a sender needs. */
    @Query("select m from OutboxMessage m join fetch m.receipt r join fetch r.event e join fetch e.content " + OF_LEASE)
    List<OutboxMessage> findLeased(String target, UUID lease, Instant earliestEnd, Limit limit);

    /** The database's time. */
    @Query("select instant")
    Instant now();
}
