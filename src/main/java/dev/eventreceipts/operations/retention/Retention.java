package dev.eventreceipts.operations.retention;

import dev.eventreceipts.core.ledger.LedgerRetention;
import dev.eventreceipts.core.ledger.LedgerRetention.OldReceipt;
import dev.eventreceipts.core.rejection.RejectionRetention;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.outbound.outbox.MessageRetention;
import dev.eventreceipts.support.audit.AuditRetention;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.job.JobRetention;
import dev.eventreceipts.support.query.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Removes the data whose retention period has expired, one small batch in each transaction. An event's data is removed
 * first, and its row is deleted later, with its last receipt. Neither happens while the event has an unfinished outbox
 * message.
 */
@Component
class Retention {

    private static final int BATCH_SIZE = 200;

    /**
     * The most old receipts that one batch examines. Without this limit, a batch might have to read a million receipts
     * that cannot be deleted because their outbox messages are unfinished.
     */
    private static final int MAX_RECEIPTS_TO_SEARCH = 10_000;

    /** What is left to do after a batch. */
    enum Result {
        CAUGHT_UP,
        /** More has expired, or the search for expired receipts has not reached its end. */
        BEHIND,
        /** Nothing was removed, because a job such as a replay is running, or another instance is removing data. */
        BLOCKED
    }

    private final Database database;
    private final LedgerRetention ledgerRetention;
    private final RejectionRetention rejectionRetention;
    private final MessageRetention messageRetention;
    private final JobRetention jobRetention;
    private final AuditRetention auditRetention;
    private final Traffic traffic;

    /** Where the search for expired receipts continues; {@link Instant#EPOCH} if no search is in progress. */
    private Instant searchFrom = Instant.EPOCH;

    Retention(
            Database database,
            LedgerRetention ledgerRetention,
            RejectionRetention rejectionRetention,
            MessageRetention messageRetention,
            JobRetention jobRetention,
            AuditRetention auditRetention,
            Traffic traffic) {
        this.database = database;
        this.ledgerRetention = ledgerRetention;
        this.rejectionRetention = rejectionRetention;
        this.messageRetention = messageRetention;
        this.jobRetention = jobRetention;
        this.auditRetention = auditRetention;
        this.traffic = traffic;
    }

    /**
     * Removes one batch of the oldest expired rows from each table. Does nothing while another instance removes data,
     * or while a replay or another job runs, because a replay may need the data.
     *
     * @param now the database's time
     */
    Result removeBatch(RetentionLimits limits, Instant now) {
        Instant dataCutoff = cutoff(now, limits.data());
        Instant auditCutoff = cutoff(now, limits.audit());
        return database.inWriteTransaction(() -> {
            Optional<Position> progress = ledgerRetention.lockProgress();
            if (progress.isEmpty() || jobRetention.isAnyRunning()) {
                return Result.BLOCKED;
            }
            if (progress.get().time().isAfter(now)) { // The database's clock has been set back.
                ledgerRetention.saveProgress(new Position(dataCutoff));
                return Result.BEHIND;
            }
            boolean isAnyBatchFull = IntStream.of(
                            removeExpiredData(progress.get(), dataCutoff),
                            removeReleasedData(),
                            removeReceipts(cutoff(now, limits.receipts())),
                            ledgerRetention.removeTombstones(cutoff(now, limits.receipts()), BATCH_SIZE),
                            rejectionRetention.removeClosed(cutoff(now, limits.maxAgeOfClosedRejections()), BATCH_SIZE),
                            rejectionRetention.removeUnhandled(now.minus(limits.maxAgeOfUnhandled()), BATCH_SIZE),
                            jobRetention.removeEnded(auditCutoff, BATCH_SIZE),
                            auditRetention.removeEntries(auditCutoff, BATCH_SIZE))
                    .anyMatch(removed -> removed == BATCH_SIZE);
            if (isAnyBatchFull || searchFrom.isAfter(Instant.EPOCH)) {
                return Result.BEHIND;
            }
            ledgerRetention.saveCaughtUpAt(now);
            return Result.CAUGHT_UP;
        });
    }

    /**
     * Removes the expired event data of the next batch of receipts. The saved progress ensures that each receipt is
     * visited once, oldest first.
     */
    private int removeExpiredData(Position progress, Instant cutoff) {
        List<OldReceipt> batch = ledgerRetention.findBetween(progress, cutoff, BATCH_SIZE);
        if (!batch.isEmpty()) {
            OldReceipt last = batch.getLast();
            ledgerRetention.saveProgress(new Position(last.recordedAt(), last.id()));
            removeDataUnlessHeld(batch);
        }
        return batch.size();
    }

    /** Removes the expired data that was retained for an unfinished message, once that message has finished. */
    private int removeReleasedData() {
        List<OldReceipt> batch = ledgerRetention.findByIds(messageRetention.releaseFinished(BATCH_SIZE));
        removeDataUnlessHeld(batch);
        return batch.size();
    }

    /**
     * Removes the event data of these receipts, unless an unfinished message still needs (<em>holds</em>) it. The
     * message of any consumer can hold the data, even a message that a replay has added after the data expired. A
     * message holds only the event row that its receipt refers to, because only that row is revisited when the message
     * finishes. A correction with the same source and id is another row, which expires on its own.
     */
    private void removeDataUnlessHeld(List<OldReceipt> batch) {
        List<UUID> ofAllConsumers = ledgerRetention.findReceiptsOfSameRows(batch);
        messageRetention.holdDataIfUnfinished(ofAllConsumers);
        Set<UUID> heldEvents = ledgerRetention.findByIds(messageRetention.findHolding(ofAllConsumers)).stream()
                .map(OldReceipt::eventKey)
                .collect(Collectors.toSet());
        List<OldReceipt> expired = batch.stream()
                .filter(receipt -> !heldEvents.contains(receipt.eventKey()))
                .toList();
        messageRetention.expireAnswers(ledgerRetention.expireData(expired));
    }

    /**
     * Deletes the next batch of expired receipts. When the search reaches the cutoff, it starts again at the oldest
     * receipt, because a receipt that had to stay for a recent duplicate or an unfinished message can expire later.
     */
    private int removeReceipts(Instant cutoff) {
        Instant searchTo = ledgerRetention.findTimeAfter(searchFrom, MAX_RECEIPTS_TO_SEARCH, cutoff);
        List<OldReceipt> batch = ledgerRetention.lockExpired(searchFrom, searchTo, cutoff, BATCH_SIZE);
        ledgerRetention.remove(batch);
        messageRetention.remove(batch.stream().map(OldReceipt::id).toList());
        if (batch.size() < BATCH_SIZE) {
            searchFrom = searchTo.equals(cutoff) ? Instant.EPOCH : searchTo;
            traffic.removeUnusedKinds(cutoff);
        } else {
            searchFrom = batch.get(BATCH_SIZE - 1).recordedAt();
        }
        return batch.size();
    }

    /** What is older than the returned time has expired. Without a maximum age, nothing expires. */
    private static Instant cutoff(Instant now, @Nullable Duration age) {
        return age == null ? Instant.EPOCH : now.minus(age);
    }
}
