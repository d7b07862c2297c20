package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.MessageTable.NewMessage;
import dev.eventreceipts.core.rejection.RejectionStore;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.database.SqlWriter;
import dev.eventreceipts.support.host.VitalThreadMonitor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records deliveries and replays. The package documentation follows a delivery through the classes behind this one. */
@Component
public class Ledger implements AutoCloseable {

    /** How long a delivery may wait for its commit. Only a verified webhook waits longer. */
    public static final Duration TIMEOUT = Duration.ofSeconds(4);

    /**
     * The interval between the timestamps of events that arrive together. It leaves one microsecond free between two
     * events, so that a replay can date a rejection just before its event.
     */
    public static final Duration EVENT_SPACING = Duration.ofNanos(2_000);

    private final Database database;
    private final DatabaseClock clock;
    private final ReceiptTable receipts;
    private final RejectionStore rejections;
    private final MessageTable messages;
    private final TrafficCounter traffic;
    private final GroupCommit groupCommit;

    /** Published after the commit when new outbox messages of these consumers wait for their targets. */
    public record MessagesRecorded(Set<String> consumers) {}

    /** Which consumer has recorded a receipt, for which type of event, and when. */
    public record Recording(UUID receipt, String consumer, String type, Instant at) {

        /**
         * Whether the receipt was recorded after a rejection of the same source and id, and so may correct it.
         *
         * @param rejectedBy the consumer that rejected the event; if null, any consumer's receipt counts
         */
        public boolean follows(@Nullable String rejectedBy, Instant rejectedAt) {
            return (rejectedBy == null || rejectedBy.equals(consumer)) && at.isAfter(rejectedAt);
        }
    }

    Ledger(
            Database database,
            DatabaseClock clock,
            ReceiptTable receipts,
            RejectionStore rejections,
            MessageTable messages,
            TrafficCounter traffic,
            ApplicationEventPublisher publisher,
            VitalThreadMonitor threads) {
        this.database = database;
        this.clock = clock;
        this.receipts = receipts;
        this.rejections = rejections;
        this.messages = messages;
        this.traffic = traffic;
        SqlWriter deliveries = database.deliveries();
        GroupWriter writer = new GroupWriter(
                deliveries,
                () -> new GroupRecorder(deliveries, clock.instant(), receipts, rejections, traffic),
                consumers -> publisher.publishEvent(new MessagesRecorded(consumers)));
        this.groupCommit = new GroupCommit(database.dialect().maxWriters(), writer::write, threads::watch);
    }

    /**
     * Records valid events and stores rejected inputs. Returns after the commit.
     *
     * @param timeout how long to wait
     * @return the outcome of each candidate, in their order
     * @throws DatabaseUnavailableException if nothing is known to be committed
     */
    public List<RecordingResult> record(List<? extends Candidate> candidates, Duration timeout) {
        return groupCommit.record(candidates, timeout);
    }

    /**
     * Records the events of stored inputs. Call it in {@link Database#inWriteTransaction}. Unlike a delivery, a replay
     * counts no duplicates and stores no rejections.
     *
     * <p>Events that a contract's {@code when} condition skipped earlier are evaluated again, and may now be accepted
     * or rejected. Missing outbox messages are added in the order of the events.
     *
     * @return the outcome of each event, in their order. It is final once the caller's transaction is committed
     */
    public List<RecordingResult> replay(List<Candidate.Valid> events) {
        ReplayRecorder recorder = newReplayRecorder();
        List<RecordingResult> outcomes = recorder.recordReplay(events);
        List<NewMessage> wanted = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            RecordingResult outcome = outcomes.get(i);
            messagesOf(events.get(i)).stream()
                    .filter(message -> !outcome.erased() && outcome.hasUnfilteredReceipt(message.receipt()))
                    .forEach(wanted::add);
        }
        messages.addInOrder(onlySendable(wanted));
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                recorder.countReceipts(outcomes);
            }
        });
        return outcomes;
    }

    /**
     * Predicts the result of {@link #replay}, and writes nothing. An event counts as a duplicate only if its receipt is
     * already in the database.
     */
    public List<RecordingResult> dryRun(List<Candidate.Valid> events) {
        return newReplayRecorder().dryRun(events);
    }

    /**
     * Finds the receipts that any consumer has for these events, in any order.
     *
     * @param events for each event, any id whose first half comes from its source and id: a content id, a receipt id, a
     *     rejection id or {@link Ids#lowest(String, String)}
     */
    public List<UUID> findReceiptIds(Collection<UUID> events) {
        return receipts.findReceiptIdsOfEvents(database.shared(), events);
    }

    /**
     * Finds out which of these events have a receipt, a rejection or a tombstone. In the result,
     * {@link Ids#lowest(UUID)} identifies each such event.
     */
    public Set<UUID> findKnown(Collection<UUID> events) {
        // A replay adds a receipt for a rejection, and an erasure adds a tombstone. The tables are read in that order,
        // so that an event is found even if one of these runs concurrently.
        return Stream.of(
                        rejections.findIdsOfEvents(events),
                        findReceiptIds(events),
                        receipts.findTombstonesOfEvents(database.shared(), events))
                .flatMap(List::stream)
                .map(Ids::lowest)
                .collect(Collectors.toSet());
    }

    /** Like {@link #findReceiptIds}, with the consumer and the time of each receipt. */
    public List<Recording> findRecordings(Collection<UUID> events) {
        return receipts.findRecordingsAbout(database.shared(), events);
    }

    /** Returns those of the receipts whose data retention or an erasure has removed. */
    public Set<UUID> findWithoutData(List<UUID> receiptIds) {
        Set<UUID> withoutData = new HashSet<>();
        receipts.forEach(database.shared(), receiptIds, receipt -> {
            if (receipt.lacksData()) {
                withoutData.add(receipt.id());
            }
        });
        return withoutData;
    }

    /** Records the deliveries that are still waiting. By now, the web server has stopped. */
    @Override
    public void close() {
        groupCommit.close();
    }

    private ReplayRecorder newReplayRecorder() {
        return new ReplayRecorder(database.shared(), clock.instant(), receipts, traffic);
    }

    /** Omits messages whose data has been removed, because they would fail and block their ordering keys. */
    private List<NewMessage> onlySendable(List<NewMessage> wanted) {
        Set<UUID> withoutData =
                findWithoutData(wanted.stream().map(NewMessage::receipt).toList());
        return wanted.stream()
                .filter(message -> !withoutData.contains(message.receipt()))
                .toList();
    }

    private List<NewMessage> messagesOf(Candidate.Valid event) {
        Instant arrivedAt = Objects.requireNonNullElseGet(event.arrivedAt(), clock::instant);
        List<NewMessage> messages = new ArrayList<>();
        for (Verdict.Accepted verdict : event.acceptances()) {
            if (verdict.deliverTo() != null) {
                messages.add(new NewMessage(event.receiptId(verdict), verdict, event.event(), arrivedAt));
            }
        }
        return messages;
    }
}
