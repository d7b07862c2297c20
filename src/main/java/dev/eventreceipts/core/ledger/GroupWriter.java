package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.ledger.GroupCommit.Pending;
import dev.eventreceipts.support.database.SqlWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedRuntimeException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.transaction.TransactionException;

/**
 * Commits a group of deliveries and completes their outcomes. If the database is unavailable, all deliveries fail.
 * After any other failure, each event is written again separately, so that one bad event never fails the others,
 * whatever it throws.
 */
final class GroupWriter {

    private static final Violation UNSTORABLE =
            new Violation(Reason.MALFORMED_EVENT, "The database cannot store a value of this event.");

    private static final Violation UNPROCESSABLE =
            new Violation(Reason.MALFORMED_EVENT, "The receiver cannot process a value of this event.");

    private static final Logger log = LoggerFactory.getLogger(Ledger.class);

    private final SqlWriter writer;
    private final Supplier<GroupRecorder> recorders;
    private final Consumer<Set<String>> announceMessages;

    private volatile boolean isDatabaseAvailable = true;

    /**
     * @param recorders creates a recorder for each group
     * @param announceMessages runs after a commit of new outbox messages, and gets their consumers
     */
    GroupWriter(SqlWriter writer, Supplier<GroupRecorder> recorders, Consumer<Set<String>> announceMessages) {
        this.writer = writer;
        this.recorders = recorders;
        this.announceMessages = announceMessages;
    }

    void write(List<Pending> group) {
        GroupRecorder recorder = recorders.get();
        try {
            writeTogether(group, recorder);
            logRecovery();
        } catch (DataAccessResourceFailureException | TransactionException e) {
            group.forEach(delivery -> delivery.outcomes.completeExceptionally(e));
            logUnavailable(e);
        } catch (DataAccessException e) {
            group.forEach(delivery -> writeOneByOne(delivery, recorder));
            if (group.stream().allMatch(delivery -> delivery.outcomes.isCompletedExceptionally())) {
                logUnavailable(e);
            } else {
                logRecovery();
            }
        } catch (RuntimeException | Error e) { // Not logged here, because writeAlone logs it if it recurs.
            group.forEach(delivery -> writeOneByOne(delivery, recorder));
        }
    }

    private void writeTogether(List<Pending> group, GroupRecorder recorder) {
        List<Candidate> candidates = new ArrayList<>();
        group.forEach(delivery -> candidates.addAll(delivery.candidates));
        List<RecordingResult> outcomes = writer.inSteps(() -> recorder.recordDeliveries(candidates));
        afterCommit(outcomes, recorder);
        int start = 0;
        for (Pending delivery : group) {
            int end = start + delivery.candidates.size();
            delivery.outcomes.complete(outcomes.subList(start, end));
            start = end;
        }
    }

    private void writeOneByOne(Pending delivery, GroupRecorder recorder) {
        try {
            List<RecordingResult> outcomes = new ArrayList<>();
            for (Candidate candidate : delivery.candidates) {
                if (delivery.outcomes.isDone()) { // Its request has timed out.
                    return;
                }
                outcomes.add(writeAlone(candidate, recorder));
            }
            delivery.outcomes.complete(outcomes);
        } catch (DataAccessException | TransactionException e) {
            delivery.outcomes.completeExceptionally(e);
        } catch (RuntimeException | Error e) {
            log.error("A delivery could be neither recorded nor stored as a rejection, so it must be retried", e);
            delivery.outcomes.completeExceptionally(e);
        }
    }

    /**
     * Records one candidate in its own transaction. If the event itself causes a failure, the event is stored as a
     * rejection, because the producer's retry would fail in the same way.
     */
    private RecordingResult writeAlone(Candidate candidate, GroupRecorder recorder) {
        try {
            // The rest of the group waits for this event, so it must not wait long for a locked row.
            List<RecordingResult> outcomes =
                    writer.inTransactionWithShortLockTimeout(() -> recorder.recordDeliveries(List.of(candidate)));
            afterCommit(outcomes, recorder);
            return outcomes.get(0);
        } catch (DataIntegrityViolationException e) {
            if (!(candidate instanceof Candidate.Valid event)) {
                // Not even the rejection can be stored, so the delivery must not be acknowledged.
                throw e;
            }
            return reject(event, UNSTORABLE, recorder);
        } catch (DataAccessException | TransactionException e) { // The database failed, not the event.
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            if (!(candidate instanceof Candidate.Valid event)) {
                throw e;
            }
            // The exception's message may quote the event, so it is logged only at DEBUG level.
            log.error(
                    "An event is stored as a rejection because recording it threw {}. Please report this as a bug, with"
                            + " the stack trace that is logged at DEBUG level",
                    e.getClass().getName());
            log.debug("Recording the event failed", e);
            return reject(event, UNPROCESSABLE, recorder);
        }
    }

    private RecordingResult reject(Candidate.Valid event, Violation violation, GroupRecorder recorder) {
        var invalid = new ReadResult.Invalid(List.of(violation), event.event().summary());
        return writeAlone(new Candidate.Invalid(event.delivery(), invalid), recorder);
    }

    private void afterCommit(List<RecordingResult> outcomes, GroupRecorder recorder) {
        recorder.countReceipts(outcomes);
        Set<String> consumers = outcomes.stream()
                .flatMap(RecordingResult::consumersWithNewMessage)
                .collect(Collectors.toSet());
        if (!consumers.isEmpty()) {
            announceMessages.accept(consumers);
        }
    }

    private void logUnavailable(NestedRuntimeException failure) {
        if (isDatabaseAvailable) {
            isDatabaseAvailable = false;
            String reason = failure.getMostSpecificCause().getMessage();
            log.warn("The database does not record deliveries, which are answered 503: {}", reason);
        }
    }

    private void logRecovery() {
        if (!isDatabaseAvailable) {
            isDatabaseAvailable = true;
            log.info("The database records deliveries again");
        }
    }
}
