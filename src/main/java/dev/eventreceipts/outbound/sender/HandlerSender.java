package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.EventInterceptor;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.JsonValues;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.Batch;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.outbox.Sender;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/**
 * Calls a {@link Handler} for each message of a batch, in the transaction that marks these messages as confirmed.
 *
 * <p>Each transaction runs on a new thread, so that a call that has timed out can be aborted, and frees its slot. The
 * call may ignore the interrupt. Until it returns, the handler is not called again for the same message. A handler with
 * too many such calls gets no messages, so that it cannot use up the threads or the connections of the application.
 */
final class HandlerSender implements Sender {

    /**
     * Spring cancels a running statement up to a second after the timeout. That must come first: PostgreSQL lets a
     * statement go on, with its locks, when its connection is closed.
     */
    private static final Duration ABORT_DELAY = Duration.ofMillis(1500);

    private static final Attempt HANDLED = AttemptResult.HANDLED.toAttempt();

    private static final Logger log = LoggerFactory.getLogger(HandlerSender.class);

    private final TargetSettings target;
    private final Handler handler;
    private final ContractRegistry contracts;
    private final HandlerTransactions transactions;
    private final TransactionDefinition definition;
    private final OutboxStore store;
    private final @Nullable EventInterceptor interceptor;
    private final HangingCalls hanging = new HangingCalls();

    /** A call of the handler, whose arguments were created before the transaction. */
    private record PreparedCall(Batch.Item item, ValidEvent event, Handler.Call call) {}

    HandlerSender(
            TargetSettings target,
            Handler handler,
            ContractRegistry contracts,
            HandlerTransactions transactions,
            OutboxStore store,
            @Nullable EventInterceptor interceptor) {
        if (interceptor != null && target.batchSize() > 1) {
            throw new InvalidSetupException(
                    "The target " + target.name()
                            + " has a batch-size, but the EventInterceptor needs a transaction for each event.",
                    "Remove event-receipts.targets." + target.name() + ".batch-size, or the EventInterceptor bean.");
        }
        this.target = target;
        this.handler = handler;
        this.contracts = contracts;
        this.transactions = transactions;
        this.store = store;
        this.interceptor = interceptor;
        this.definition = transactions.define(handler, target.timeout());
    }

    @Override
    public int reserve(int wanted) throws InterruptedException {
        hanging.removeReturned();
        int slots = Math.min(target.concurrency(), transactions.share().maxPerHandler());
        if (hanging.areTooManyFor(slots)) {
            return 0;
        }
        return transactions.share().reserve(target.name(), wanted);
    }

    @Override
    public void release(int slots) {
        transactions.share().release(target.name(), slots);
    }

    @Override
    public Attempt send(Batch batch) throws InterruptedException, ExecutionException {
        if (hanging.holdsBack(batch)) {
            return AttemptResult.HANDLER_TIMED_OUT
                    .toAttempt(target.timeout())
                    .withAnswer("An earlier call has still not returned.");
        }
        Contracts active = contracts.current();
        try {
            List<PreparedCall> calls =
                    batch.items().stream().map(item -> prepare(item, active)).toList();
            return runWithTimeout(batch, calls);
        } catch (NonRetryableEventException e) { // From prepare: the handler's own exceptions arrive wrapped.
            return fail(AttemptResult.NO_LONGER_FITS, batch, e);
        } catch (ExecutionException e) {
            NonRetryableEventException rejection = findNonRetryableCause(e).orElseThrow(() -> e);
            return fail(AttemptResult.NON_RETRYABLE, batch, rejection);
        }
    }

    /** An aspect or a future of the application may have wrapped the exception. */
    private static Optional<NonRetryableEventException> findNonRetryableCause(Throwable failure) {
        return Attempt.withCauses(failure)
                .filter(NonRetryableEventException.class::isInstance)
                .map(NonRetryableEventException.class::cast)
                .findFirst();
    }

    private PreparedCall prepare(Batch.Item item, Contracts active) {
        OutboxMessage message = item.message();
        // A listener adapts the fields itself, when it binds its record.
        ValidEvent event = handler instanceof EventHandlers.Bean
                ? target.eventOf(message, active)
                : message.receipt().event().toCloudEvent();
        return new PreparedCall(item, event, handler.prepare(toReceipt(message), event));
    }

    private Attempt fail(AttemptResult result, Batch batch, NonRetryableEventException cause) {
        Attempt attempt = result.toAttempt().withAnswer(Objects.toString(cause.getMessage(), ""));
        if (!batch.isShared()) {
            log.error(
                    "{} cannot process {}. The message has failed, and waits until you retry or dismiss it: {}",
                    target,
                    batch.describe(),
                    attempt.answerInOneLine(),
                    cause);
        }
        return attempt;
    }

    private Attempt runWithTimeout(Batch batch, List<PreparedCall> calls)
            throws InterruptedException, ExecutionException {
        HandlerTransaction transaction = transactions.newTransaction(definition);
        Future<?> result = start(transaction, batch, calls);
        try {
            result.get(target.timeout().plus(ABORT_DELAY).toMillis(), TimeUnit.MILLISECONDS);
            return HANDLED;
        } catch (ExecutionException e) {
            if (!transaction.isCommitted()) {
                throw e;
            }
            logFailureAfterCommit(batch, e);
            return HANDLED;
        } catch (TimeoutException e) {
            return abort(transaction, batch);
        }
    }

    /** Starts the handler's thread. From the outside in, it runs the span, the interceptor and the transaction. */
    private Future<?> start(HandlerTransaction transaction, Batch batch, List<PreparedCall> calls) {
        Instant startedAt = Instant.now();
        Runnable handling = () -> callHandler(batch, calls, transaction);
        Runnable confirmation = () -> store.confirm(batch, HANDLED, startedAt);
        Runnable inTransaction = () -> transaction.run(handling, confirmation);
        // If there is an interceptor, a batch has only one call.
        Runnable intercepted = () -> intercept(calls.get(0), inTransaction);
        return transaction.startThread(() -> batch.run(intercepted));
    }

    private void callHandler(Batch batch, List<PreparedCall> calls, HandlerTransaction transaction) {
        store.limitIdleTime(target.timeout());
        for (PreparedCall each : calls) {
            batch.runPart(each.item, () -> transaction.call(each.item.message(), each.call));
        }
    }

    private Attempt abort(HandlerTransaction transaction, Batch batch) {
        Throwable location = new TimeoutException("The handler was here at its timeout");
        location.setStackTrace(transaction.stackTrace());
        transaction.abort();
        OutboxMessage cause = findHangingMessage(transaction, batch);
        hanging.add(transaction, cause);
        if (transaction.isCommitted()) {
            logTimeoutAfterCommit(batch, location);
            return HANDLED;
        }
        logTimeout(batch, cause, location);
        return AttemptResult.HANDLER_TIMED_OUT
                .toAttempt(target.timeout())
                .withAnswer("The transaction was rolled back.");
    }

    /** Null if a shared batch hangs in a flush or a callback, because any of its messages may be the cause. */
    private static @Nullable OutboxMessage findHangingMessage(HandlerTransaction transaction, Batch batch) {
        return batch.isShared() ? transaction.currentMessage() : batch.single().message();
    }

    /** Only the transaction decides about the result, whatever the interceptor does with its exception. */
    private void intercept(PreparedCall call, Runnable transaction) {
        if (interceptor == null) {
            transaction.run();
            return;
        }
        OutboxMessage message = call.item.message();
        FutureTask<Boolean> once = new FutureTask<>(transaction, true);
        try {
            interceptor.intercept(toReceipt(message), CloudEventWriter.toSdkEvent(call.event), () -> {
                once.run();
                rethrowFailure(once);
            });
        } catch (Exception e) {
            if (!once.isDone()) {
                ReflectionUtils.rethrowRuntimeException(e);
            }
            rethrowFailure(once);
            log.error("The EventInterceptor has failed after {} was handled", message.describeEvent(), e);
        }
        Assert.state(once.isDone(), "The EventInterceptor has returned without running the transaction");
        rethrowFailure(once);
    }

    private static void rethrowFailure(Future<?> transaction) {
        try {
            transaction.get();
        } catch (ExecutionException | InterruptedException e) {
            ReflectionUtils.rethrowRuntimeException(Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    @Override
    public boolean confirmsInOwnTransaction() {
        return true;
    }

    @Override
    public Attempt resultOfException() {
        return AttemptResult.HANDLER_FAILED.toAttempt();
    }

    /** Includes the exception's class, because the team that reads the answer has written the handler. */
    @Override
    public String describe(Throwable rootCause) {
        return rootCause.toString();
    }

    @Override
    public Attempt resultOfLostAttempt() {
        return AttemptResult.HANDLER_LOST.toAttempt();
    }

    private void logFailureAfterCommit(Batch batch, ExecutionException failure) {
        log.error(
                "The handler {} has committed {}, but its work after the commit has failed, and is not retried",
                target,
                batch.describe(),
                failure.getCause());
    }

    private void logTimeoutAfterCommit(Batch batch, Throwable location) {
        log.error(
                "The handler {} has committed {}, but its work after the commit has timed out, and is not"
                        + " retried. Move that work to a separate listener, or raise the timeout in"
                        + " event-receipts.targets",
                target,
                batch.describe(),
                location);
    }

    private void logTimeout(Batch batch, @Nullable OutboxMessage cause, Throwable location) {
        Level level = cause == null ? Level.WARN : cause.failureLevel();
        String events = cause == null ? batch.describe() : cause.describeEvent();
        log.atLevel(level)
                .log(
                        "The handler {} has timed out on {}. What it has not committed is rolled back. Give the"
                                + " handler's own calls a timeout, or raise the timeout in event-receipts.targets",
                        target,
                        events,
                        location);
    }

    private static Receipt toReceipt(OutboxMessage message) {
        StoredReceipt stored = message.receipt();
        RecordedEvent event = stored.event();
        return new Receipt(
                stored.id(),
                stored.consumer(),
                event.source(),
                event.eventId(),
                event.producer(),
                stored.schemaVersion(),
                event.versionName(),
                stored.resultVersion(),
                JsonValues.parse(stored.projection()),
                stored.recordedAt(),
                message.overtaken());
    }
}
