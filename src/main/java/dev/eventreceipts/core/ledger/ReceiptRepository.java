package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.query.SearchRepository;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.data.jpa.repository.EntityGraph;
import org.springframework.data.repository.Repository;

/**
 * The JPA repository of receipts. It records one receipt for each event and consumer, and answers operators' queries.
 */
public interface ReceiptRepository
        extends Repository<StoredReceipt, UUID>, SearchRepository<StoredReceipt>, ReceiptRecorder {

    /** How long a delivery may wait for its commit. Only a verified webhook waits longer. */
    Duration TIMEOUT = Duration.ofSeconds(4);

    /**
     * Records a receipt for each consumer that accepts an event, and stores each rejected input with its reason.
     *
     * <p>A receipt's primary key is a hash of the source, the event's id and the consumer, so only one delivery can
     * insert it, on any number of instances. That delivery is {@code effect-recorded}. A repeat gets the same receipt
     * as {@code duplicate-or-replay-suppressed}, and has no second effect.
     *
     * <p>This method returns after the commit. {@link ReceiptRecorderImpl} writes concurrent deliveries together in
     * plain SQL, so it neither begins nor joins a JPA transaction.
     *
     * @param candidates the valid events with their consumers' verdicts, and the invalid deliveries
     * @return the result of each candidate, in the same order
     * @throws DatabaseUnavailableException if nothing is known to be committed within the timeout
     */
    @Override
    List<RecordingResult> record(List<? extends Candidate> candidates, Duration timeout);

    /** A receipt with its event and that event's data. */
    @EntityGraph(attributePaths = {"event", "event.content"})
    Optional<StoredReceipt> findById(UUID id);

    /**
     * The first receipts with the hash of this source and id. The caller compares both, because PostgreSQL would read
     * all events for such a condition. The subqueries hide the range of ids, so that it reuses its plan.
     */
    default List<ReceiptRow> findBySourceAndId(String source, String id) {
        return select(
                ReceiptRow.class,
                ReceiptRow.SELECT + """
                where r.id between (select cast(?1 as java.util.UUID)) and (select cast(?2 as java.util.UUID))
                order by r.id""" + ReceiptRow.LIMIT,
                Ids.lowest(source, id),
                Ids.highest(source, id));
    }

    /** The first receipts of one subject. PostgreSQL has an index for the first condition, and H2 for the second. */
    default List<ReceiptRow> findBySubject(String subject) {
        return select(ReceiptRow.class, ReceiptRow.SELECT + """
                where left(e.subject, 200) = left(?1, 200) and e.subject = ?1
                order by e.subject""" + ReceiptRow.LIMIT, subject);
    }

    /** The newest receipts. */
    default List<ReceiptRow> findNewest() {
        return select(ReceiptRow.class, ReceiptRow.SELECT + "order by r.recordedAt desc, r.id desc" + ReceiptRow.LIMIT);
    }

    /** All receipts, by the time of their recording. */
    default Search<StoredReceipt> search() {
        return new Search<>(this, "recordedAt", StoredReceipt::id);
    }
}
