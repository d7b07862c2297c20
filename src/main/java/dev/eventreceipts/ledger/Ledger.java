package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.cloudevent.ReadResult;
import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.cloudevent.Violation;
import dev.eventreceipts.contract.Verdict;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.DatabaseClock;
import dev.eventreceipts.database.DatabaseUnavailableException;
import dev.eventreceipts.host.VitalThreads;
import dev.eventreceipts.ledger.GroupCommit.Pending;
import dev.eventreceipts.traffic.TrafficCounter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.NestedRuntimeException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records deliveries. Everything that these methods return is committed. */
@Component
public class Ledger implements AutoCloseable {

    /** How long a delivery may take until it is answered that nothing is known to be committed. */
    public static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Violation UNSTORABLE =
            new Violation(Reason.MALFORMED_EVENT, "The database cannot store a value of this event.");

    private static final Violation UNPROCESSABLE =
            new Violation(Reason.MALFORMED_EVENT, "The receiver cannot process a value of this event.");

    private static final Logger log = LoggerFactory.getLogger(Ledger.class);

    private final LedgerSql deliveries;
    private final LedgerSql background;
    private final RejectionStore rejections;
    private final TrafficCounter traffic;
    private final DatabaseClock clock;
    private final ApplicationEventPublisher events;
    private final GroupCommit groups;

    private volatile boolean available = true;

    /** Published after the commit when new outbox messages wait for their targets. */
    public record MessagesRecorded() {}

    Ledger(
            Database database,
            RejectionStore rejections,
            TrafficCounter traffic,
            DatabaseClock clock,
            ApplicationEventPublisher events,
            VitalThreads threads) {
        this.deliveries = new LedgerSql(database.dialect(), database.deliveries());
        this.background = new LedgerSql(database.dialect(), database.shared());
        this.rejections = rejections;
        this.traffic = traffic;
        this.clock = clock;
        this.events = events;
        this.groups = new GroupCommit(database.dialect().maxWriters(), this::write, threads::watch);
    }

    /**
     * Records valid events and keeps invalid deliveries, together with whatever else waits at the same moment.
     *
     * @param timeout how long to wait, up to {@link #TIMEOUT}
     * @return the outcome of each, in their order
     * @throws DatabaseUnavailableException if nothing is known to be committed
     */
    public List<Outcome> record(List<? extends Candidate> candidates, Duration timeout) {
        return groups.record(candidates, timeout);
    }

    /**
     * Completes each delivery of a group. If that fails for any other reason than an unavailable database, each event
     * is written again by itself: one bad event never fails its neighbours.
     */
    private void write(List<Pending> group) {
        var transaction = new GroupTransaction(deliveries, traffic, rejections, clock.instant(), true);
        List<Candidate> candidates = new ArrayList<>();
        group.forEach(delivery -> candidates.addAll(delivery.candidates));
        try {
            List<Outcome> outcomes = transaction.count(deliveries.writer.inSteps(() -> transaction.record(candidates)));
            int next = 0;
            for (Pending delivery : group) {
                int end = next + delivery.candidates.size();
                delivery.complete(outcomes.subList(next, end));
                next = end;
            }
            report(null);
            if (outcomes.stream().anyMatch(Outcome::hasMessage)) {
                events.publishEvent(new MessagesRecorded());
            }
        } catch (DataAccessResourceFailureException | TransactionException e) {
            group.forEach(delivery -> delivery.completeExceptionally(e));
            report(e);
        } catch (DataAccessException e) {
            group.forEach(delivery -> writeAlone(delivery, transaction));
            report(group.stream().allMatch(Pending::isCompletedExceptionally) ? e : null);
        } catch (RuntimeException | Error e) { // is logged below if it happens again
            group.forEach(delivery -> writeAlone(delivery, transaction));
        }
    }

    private void writeAlone(Pending delivery, GroupTransaction transaction) {
        try {
            List<Outcome> outcomes = new ArrayList<>();
            for (Candidate candidate : delivery.candidates) {
                if (delivery.isDone()) { // nobody waits any longer
                    return;
                }
                outcomes.add(writeAlone(candidate, transaction));
            }
            delivery.complete(outcomes);
        } catch (DataAccessException | TransactionException e) {
            delivery.completeExceptionally(e);
        } catch (RuntimeException | Error e) {
            log.error("A delivery could not be recorded or kept, and is answered 503", e);
            delivery.completeExceptionally(e);
        }
    }

    private Outcome writeAlone(Candidate candidate, GroupTransaction transaction) {
        try {
            return transaction
                    .count(deliveries.writer.inTransactionWithShortLockTimeout(
                            () -> transaction.record(List.of(candidate))))
                    .get(0);
        } catch (DataIntegrityViolationException e) { // would fail again if it were sent again
            return candidate instanceof Candidate.Invalid invalid
                    ? new Outcome(invalid.result())
                    : reject((Candidate.Valid) candidate, UNSTORABLE, transaction);
        } catch (DataAccessException | TransactionException e) { // not the event's fault
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            if (!(candidate instanceof Candidate.Valid event)) {
                throw e;
            }
            // the exception's message may quote the event
            log.error(
                    "An event is kept as a rejection because recording it threw {}. Please report this as a bug, with"
                            + " the stack trace that the level DEBUG logs",
                    e.getClass().getName());
            log.debug("Recording the event has failed", e);
            return reject(event, UNPROCESSABLE, transaction);
        }
    }

    private Outcome reject(Candidate.Valid event, Violation why, GroupTransaction transaction) {
        var invalid = new ReadResult.Invalid(List.of(why), event.event().summary());
        return writeAlone(new Candidate.Invalid(event.delivery(), invalid), transaction);
    }

    /** Logs when the database stops recording, and when it records again. */
    private void report(@Nullable NestedRuntimeException failure) {
        if (failure == null && !available) {
            log.info("The database records deliveries again");
        } else if (failure != null && available) {
            String reason = failure.getMostSpecificCause().getMessage();
            log.warn("The database does not record deliveries, which are answered 503: {}", reason);
        }
        available = failure == null;
    }

    /**
     * Records the events of stored inputs in the caller's transaction (on Spring's own {@code DataSource}). A replay is
     * no delivery: duplicates are not counted, and refused inputs are not kept once more. Call it in
     * {@link Database#inWriteTransaction}.
     *
     * @param deliver whether targets get messages about receipts that have none yet, in the order of the events
     * @return the outcome of each event, in their order; true once the caller's transaction is committed
     */
    public List<Outcome> replay(List<Candidate.Valid> events, boolean deliver) {
        var transaction = new GroupTransaction(background, traffic, null, clock.instant(), deliver);
        List<Outcome> outcomes = transaction.record(events);
        background.orderMessages(outcomes.stream()
                .flatMap(outcome -> outcome.receipts().stream())
                .map(Outcome.Entry::receipt)
                .filter(receipt -> receipt.target() != null)
                .map(StoredReceipt::id)
                .distinct()
                .toList());
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                transaction.count(outcomes);
            }
        });
        return outcomes;
    }

    /** Tells what {@link #replay} would return, and writes nothing. Only stored receipts count as duplicates. */
    public List<Outcome> dryRun(List<Candidate.Valid> events) {
        return new GroupTransaction(background, traffic, null, clock.instant(), false).dryRun(events);
    }

    /** Who has recorded a receipt, and when. */
    public record Recording(UUID receipt, String consumer, Instant at) {}

    /**
     * Who has recorded events, in any order.
     *
     * @param events for each, {@link Ids#lowest(String, String)}
     */
    public List<Recording> findRecordings(Collection<UUID> events) {
        List<UUID> receipts = events.isEmpty() ? List.of() : findReceiptIds(events);
        return receipts.isEmpty() ? List.of() : background.findRecordings(receipts);
    }

    /**
     * The ids of the receipts of events.
     *
     * @param events for each, {@link Ids#lowest(String, String)}
     */
    public List<UUID> findReceiptIds(Collection<UUID> events) {
        return background.findIdsAbout(events);
    }

    /**
     * Receipts with their events and data, in any order. Their {@code messageState} is null. Bypasses Hibernate, which
     * is up to a second slower for thousands of rows after startup.
     */
    public List<StoredReceipt> findWithData(Collection<UUID> receipts) {
        return background.findWithData(receipts);
    }

    /**
     * Makes the messages of these events pending again if they went to another target than their consumer has now.
     * Works in the caller's transaction, before {@link #replay}.
     *
     * @param targets all that exist. One that does not may only have been renamed, so what it has confirmed or may have
     *     processed is not sent again
     */
    public void resendToPresentTargets(List<Candidate.Valid> events, Set<String> targets) {
        Map<String, List<UUID>> receiptsByTarget = new TreeMap<>();
        for (Candidate.Valid event : events) {
            for (int i = 0; i < event.verdicts().size(); i++) {
                if (event.verdicts().get(i) instanceof Verdict.Accepted accepted && accepted.deliverTo() != null) {
                    receiptsByTarget
                            .computeIfAbsent(accepted.deliverTo(), target -> new ArrayList<>())
                            .add(event.receiptIds().get(i));
                }
            }
        }
        receiptsByTarget.forEach((target, receipts) -> background.resendMessages(target, receipts, targets));
    }

    /** How much of the space for rejections is taken, in percent: of all, or of the producer that has least left. */
    public long rejectionSpaceTaken() {
        return rejections.spaceTaken();
    }

    /** Records what waits. The web server has stopped before. */
    @Override
    public void close() {
        groups.close();
    }
}
