package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.MessageTable.NewMessage;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records the missing receipts and messages of stored events, in the transaction of a replay. */
@Component
public class LedgerReplay {

    private final Database database;
    private final DatabaseClock clock;
    private final ReceiptTable receiptTable;
    private final LedgerQueries ledgerQueries;
    private final MessageTable messageTable;
    private final TrafficCounter trafficCounter;

    LedgerReplay(
            Database database,
            DatabaseClock clock,
            ReceiptTable receiptTable,
            LedgerQueries ledgerQueries,
            MessageTable messageTable,
            TrafficCounter trafficCounter) {
        this.database = database;
        this.clock = clock;
        this.receiptTable = receiptTable;
        this.ledgerQueries = ledgerQueries;
        this.messageTable = messageTable;
        this.trafficCounter = trafficCounter;
    }

    /**
     * Records the events of stored inputs. Call it in {@link Database#inWriteTransaction}. Unlike a delivery, a replay
     * counts no duplicates and stores no rejections.
     *
     * <p>Events that a contract's {@code when} condition skipped earlier are evaluated again, and may now be accepted
     * or rejected. Missing outbox messages are added in the order of the events.
     *
     * @return the result of each event, in their order. It is final once the caller's transaction is committed
     */
    public List<RecordingResult> replay(List<Candidate.Valid> events) {
        ReplayRecorder recorder = newReplayRecorder();
        List<RecordingResult> results = recorder.recordReplay(events);
        List<NewMessage> wanted = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            RecordingResult result = results.get(i);
            messagesOf(events.get(i), i).stream()
                    .filter(message -> !result.erased() && result.hasUnfilteredReceipt(message.receipt()))
                    .forEach(wanted::add);
        }
        messageTable.addInOrder(onlySendable(wanted));
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                recorder.countReceipts(results);
            }
        });
        return results;
    }

    /**
     * Predicts the result of {@link #replay}, and writes nothing. An event counts as a duplicate only if its receipt is
     * already in the database.
     */
    public List<RecordingResult> dryRun(List<Candidate.Valid> events) {
        return newReplayRecorder().dryRun(events);
    }

    private ReplayRecorder newReplayRecorder() {
        return new ReplayRecorder(database.shared(), clock.instant(), receiptTable, trafficCounter);
    }

    /** Omits messages whose data has been removed, because they would fail and block their ordering keys. */
    private List<NewMessage> onlySendable(List<NewMessage> wanted) {
        Set<UUID> withoutData = ledgerQueries.findWithoutData(
                wanted.stream().map(NewMessage::receipt).toList());
        return wanted.stream()
                .filter(message -> !withoutData.contains(message.receipt()))
                .toList();
    }

    private List<NewMessage> messagesOf(Candidate.Valid candidate, int batchIndex) {
        Instant arrivedAt = Objects.requireNonNullElseGet(candidate.arrivedAt(), clock::instant);
        List<NewMessage> messages = new ArrayList<>();
        for (Verdict.Accepted verdict : candidate.acceptances()) {
            if (verdict.deliverTo() != null) {
                messages.add(new NewMessage(
                        candidate.receiptId(verdict), verdict, candidate.event(), arrivedAt, batchIndex));
            }
        }
        return messages;
    }
}
