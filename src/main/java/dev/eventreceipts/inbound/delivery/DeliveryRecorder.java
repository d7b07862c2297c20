package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.inbound.delivery.CandidateSlicer.Slice;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.web.ProblemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/**
 * Passes {@link Verdicts} to the {@link ReceiptRepository} within the limits of memory and time. It commits one slice
 * after the other, each with its own timeout. An ordinary delivery has one slice.
 *
 * <p>Each method returns a result for each event, within the {@link ResponseLimit}. It throws a
 * {@link ProblemException} with 503 if the {@link ReceiptBudget} stays in use, and a
 * {@link DatabaseUnavailableException} if a slice is not known to be recorded. Earlier slices then stay recorded.
 */
@Component
class DeliveryRecorder {

    private final ContractRegistry contracts;
    private final ReceiptRepository receipts;
    private final DeliveryMonitor monitor;
    private final ReceiptBudget budget;

    DeliveryRecorder(
            ContractRegistry contracts, ReceiptRepository receipts, DeliveryMonitor monitor, ReceiptBudget budget) {
        this.contracts = contracts;
        this.receipts = receipts;
        this.monitor = monitor;
        this.budget = budget;
    }

    /** Records the events of the current HTTP request, whose sender retries after a 503. */
    List<RecordingResult> record(Verdicts verdicts) {
        return recordAll(
                Stream.of(verdicts),
                () -> new DatabaseWait.Once(ReceiptRepository.TIMEOUT),
                budget.openForRequest(ReceiptBudget.SHORT_WAIT));
    }

    /** Records the events of the current HTTP request, whose sender may never retry. */
    List<RecordingResult> recordWebhook(Stream<Verdicts> chunks, Duration timeout) {
        return recordAll(
                chunks, () -> new DatabaseWait.Retrying(timeout), budget.openForRequest(ReceiptBudget.LONG_WAIT));
    }

    /** Records events that have not come over HTTP. */
    List<RecordingResult> recordMessages(Stream<Verdicts> chunks, Duration timeout) {
        try (ReceiptBudget.Account account = budget.open(ReceiptBudget.LONG_WAIT)) {
            return recordAll(chunks, () -> new DatabaseWait.Once(timeout), account);
        }
    }

    private List<RecordingResult> recordAll(
            Stream<Verdicts> chunks, Supplier<DatabaseWait> waits, ReceiptBudget.Account account) {
        List<RecordingResult> results = new ArrayList<>(1);
        ResponseLimit limit = new ResponseLimit();
        chunks.forEachOrdered(verdicts -> {
            var slices = new CandidateSlicer(verdicts);
            // The contracts that were loaded last are good enough to estimate the memory.
            account.expect(verdicts.events().size(), slices.estimateWeight(contracts.lastLoaded()));
            while (slices.hasNext()) {
                DatabaseWait wait = waits.get();
                // The contracts may have changed during the wait for memory, or during earlier slices.
                Slice slice = slices.next(confirmContracts(verdicts, wait), account::add);
                boolean continuesEvent = slice.continuesEvent();
                for (RecordingResult result : commit(slice, wait)) {
                    RecordingResult listed = limit.shorten(result);
                    results.add(continuesEvent ? results.removeLast().plus(listed) : listed);
                    continuesEvent = false;
                }
            }
        });
        account.keepOnlyResults();
        return results;
    }

    private Contracts confirmContracts(Verdicts verdicts, DatabaseWait wait) {
        try {
            return wait.run(_ -> contracts.fresh());
        } catch (DatabaseUnavailableException e) {
            verdicts.deliveries().forEach(delivery -> monitor.onUnavailable(delivery, e));
            throw e;
        }
    }

    /** Calls {@link ReceiptRepository#record}, and reports its results to metrics and traces. */
    private List<RecordingResult> commit(Slice slice, DatabaseWait wait) {
        DeliveryMonitor.LedgerCall call = monitor.startLedgerCall(slice);
        try {
            List<RecordingResult> results = wait.run(timeout -> receipts.record(call.tracedCandidates(), timeout));
            call.onCommitted(results);
            return results;
        } catch (DatabaseUnavailableException e) {
            call.onUnavailable(e);
            throw e;
        } finally {
            call.end();
        }
    }
}
