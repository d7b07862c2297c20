package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.rejection.NewRejection;
import dev.eventreceipts.core.rejection.RejectionDetails;
import dev.eventreceipts.core.rejection.RejectionStore;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.support.database.SqlWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Records the deliveries that waited at the same moment, in three steps:
 *
 * <ol>
 *   <li>Insert the receipts. {@link ReceiptTable#insertWithEventsAndMessages} has the SQL, which skips those that
 *       exist.
 *   <li>Compare the duplicates. {@link ResultResolver#decide} gives each event its result.
 *   <li>Store the rejections.
 * </ol>
 *
 * <p>On PostgreSQL, each step commits by itself, unless the caller has begun a transaction.
 *
 * <p>Receipts are always written before rejections, and rows in the order of their ids. Groups can therefore wait for
 * one another, but never deadlock.
 */
final class GroupRecorder {

    /**
     * A new receipt reuses another consumer's event row only up to this age, because retention may remove the row after
     * an hour.
     */
    private static final Duration MAX_AGE_TO_SHARE = Duration.ofMinutes(30);

    private final SqlWriter writer;
    private final Instant now;
    private final ReceiptTable receiptTable;
    private final RejectionStore rejectionStore;
    private final ReceiptInserter inserter;

    GroupRecorder(
            SqlWriter writer,
            Instant now,
            ReceiptTable receiptTable,
            RejectionStore rejectionStore,
            TrafficCounter trafficCounter) {
        this.writer = writer;
        this.now = now;
        this.receiptTable = receiptTable;
        this.rejectionStore = rejectionStore;
        this.inserter = new ReceiptInserter(writer, now, receiptTable, trafficCounter);
    }

    /** Records what producers have sent, and returns the result of each candidate, in the same order. */
    List<RecordingResult> recordDeliveries(List<? extends Candidate> group) {
        KnownReceipts known = insertReceipts(group);
        List<RecordingResult> results = compareDuplicates(group, known);
        return storeRejections(group, results);
    }

    /**
     * Inserts a receipt for each consumer that accepts an event, unless it exists. Returns the new and the existing
     * receipts of the events.
     */
    private KnownReceipts insertReceipts(List<? extends Candidate> group) {
        group.forEach(inserter::timeOf); // Assigns the times in the order of arrival.
        List<Candidate.Valid> events = group.stream()
                .filter(Candidate.Valid.class::isInstance)
                .map(Candidate.Valid.class::cast)
                .toList();
        boolean isFastPath =
                events.size() == group.size() && events.stream().allMatch(Candidate.Valid::isAcceptedByOnlyConsumer);
        KnownReceipts known = isFastPath ? insertWithoutSearch(events) : findExisting(group, events);
        // Inserts the receipts that are still missing. After the fast path, there are usually none.
        return inserter.insertOrFind(proposeWithMessages(events, known), known);
    }

    /**
     * Inserts the receipts without first looking for existing receipts or tombstones. This is the fast path: if each
     * event is a first delivery to a single consumer, the insert is normally the only statement. If any of the events
     * has a tombstone, nothing is inserted here, and the caller inserts the receipts of the other events.
     */
    private KnownReceipts insertWithoutSearch(List<Candidate.Valid> events) {
        KnownReceipts none = new KnownReceipts(events);
        Map<UUID, NewReceipt> proposed = proposeWithMessages(events, none);
        List<KnownReceipt> inserted = inserter.tryInsert(
                proposed.values(),
                events.stream()
                        .flatMap(candidate -> candidate.tombstoneIds().stream())
                        .toList());
        KnownReceipts known = inserted.size() == proposed.size() ? none : findExisting(events, events);
        // A receipt that has just been loaded is newer, because an erasure may have changed it since the insert.
        inserted.stream().filter(receipt -> !known.exists(receipt.id())).forEach(known::add);
        receiptTable.forEach(writer, known.missingAmong(proposed.keySet()), known::add);
        return known;
    }

    /**
     * Loads tombstones and existing receipts. If the only consumer of an event accepts it, its receipt is loaded later,
     * and only if inserting a new one fails.
     */
    private KnownReceipts findExisting(List<? extends Candidate> group, List<Candidate.Valid> events) {
        KnownReceipts known = new KnownReceipts(events);
        receiptTable.findErased(writer, group, Candidate::tombstoneIds).forEach(known::addErased);
        List<Candidate.Valid> searched = events.stream()
                .filter(candidate -> !candidate.isAcceptedByOnlyConsumer() || known.isErased(candidate))
                .toList();
        receiptTable.forEachOfEvents(writer, searched, known::add);
        return known;
    }

    private Map<UUID, NewReceipt> proposeWithMessages(List<Candidate.Valid> events, KnownReceipts known) {
        Map<UUID, NewReceipt> proposed = inserter.propose(events, known, now.minus(MAX_AGE_TO_SHARE));
        proposed.replaceAll((receiptId, receipt) -> receipt.withMessage());
        return proposed;
    }

    /** Tells first deliveries, duplicates and rejections apart, and counts each duplicate in its receipt. */
    private List<RecordingResult> compareDuplicates(List<? extends Candidate> group, KnownReceipts known) {
        ResultResolver resolver = ResultResolver.forDeliveries(known, inserter::firstDeliveryOf, now);
        List<RecordingResult> results = group.stream().map(resolver::decide).toList();
        receiptTable.countDuplicates(writer, resolver.duplicates(), now);
        return results;
    }

    /** Stores the rejected inputs. Returns the same results, with the id of each rejection. */
    private List<RecordingResult> storeRejections(List<? extends Candidate> group, List<RecordingResult> results) {
        List<List<NewRejection>> byCandidate = new ArrayList<>();
        for (int i = 0; i < group.size(); i++) {
            byCandidate.add(toRejections(group.get(i), results.get(i), inserter.timeOf(group.get(i))));
        }
        List<NewRejection> all = byCandidate.stream().flatMap(List::stream).toList();
        rejectionStore.store(writer, all, now);
        List<RecordingResult> withIds = new ArrayList<>();
        for (int i = 0; i < group.size(); i++) {
            RecordingResult result = results.get(i);
            List<RejectionDetails> details =
                    byCandidate.get(i).stream().map(NewRejection::asStored).toList();
            withIds.add(result.erased() ? result : new RecordingResult(result.event(), result.receipts(), details));
        }
        return withIds;
    }

    private List<NewRejection> toRejections(Candidate candidate, RecordingResult result, Instant seenAt) {
        if (result.erased()) {
            return List.of();
        }
        return result.rejections().stream()
                .map(details -> candidate.toRejection(details, seenAt))
                .toList();
    }

    /** Counts the new receipts as traffic. Call it after the commit. */
    void countReceipts(List<RecordingResult> results) {
        inserter.countTraffic(results);
    }
}
