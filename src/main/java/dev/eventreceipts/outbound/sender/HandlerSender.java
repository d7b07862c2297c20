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
import dev.eventreceipts.outbound.sender.HandlerTransactions.Transaction;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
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

    private static final int MAX_HANGING_CALLS_PER_SLOT = 10;

    private static final Attempt HANDLED = AttemptResult.HANDLED.toAttempt();

    private static final Logger log = LoggerFactory.getLogger(HandlerSender.class);

    private final TargetSettings target;
    private final Handler handler;
    private final ContractRegistry contracts;
    private final HandlerTransactions transactions;
    private final TransactionDefinition definition;
    private final OutboxStore store;
    private final @Nullable EventInterceptor interceptor;

    /**
     * The calls that had not returned at their timeout, by the id of their message, or by a random id if that is
     * unknown.
     */
    private final Map<UUID, Transaction> hanging = new ConcurrentHashMap<>();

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
        return hasTooManyHangingCalls() ? 0 : transactions.share().reserve(target.name(), wanted);
    }

    /** The limit is lower for calls that hang in a transaction of their own, because each still has a connection. */
    private boolean hasTooManyHangingCalls() {
        hanging.values().removeIf(transaction -> !transaction.isRunning());
        int slots = Math.min(target.concurrency(), transactions.share().maxPerHandler());
        return hanging.size() >= slots * MAX_HANGING_CALLS_PER_SLOT
                || hanging.values().stream().filter(Transaction::isSuspended).count() >= slots;
    }

    @Override
    public void release(int slots) {
        transactions.share().release(target.name(), slots);
    }

    @Override
    public Attempt send(Batch batch) throws InterruptedException, ExecutionException {
        if (batch.items().stream()
                .anyMatch(item -> hanging.containsKey(item.message().id()))) {
            return AttemptResult.HANDLER_TIMED_OUT
                    .toAttempt(target.timeout())
                    .withAnswer("An earlier call has still not returned.");
        }
        Contracts active = contracts.current();
        try {
            return run(
                    batch,
                    batch.items().stream().map(item -> prepare(item, active)).toList());
        } catch (NonRetryableEventException e) {
            return fail(AttemptResult.NO_LONGER_FITS, batch, e);
        } catch (ExecutionException e) {
            // An aspect or a future of the application may have wrapped the exception.
            return Attempt.withCauses(e)
                    .filter(NonRetryableEventException.class::isInstance)
                    .map(NonRetryableEventException.class::cast)
                    .findFirst()
                    .map(cause -> fail(AttemptResult.NON_RETRYABLE, batch, cause))
                    .orElseThrow(() -> e);
        }
    }

    private PreparedCall prepare(Batch.Item item, Contracts active) {
        OutboxMessage message = item.message();
        // A listener adapts the fields itself, when it binds its record.
        ValidEvent event = handler instanceof EventHandlers.Bean
                ? target.eventOf(message, active)
                : message.receipt().event().toCloudEvent();
        return new PreparedCall(item, event, handler.prepare(toReceipt(message), event, active));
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

    private Attempt run(Batch batch, List<PreparedCall> calls) throws InterruptedException, ExecutionException {
        Transaction transaction = transactions.newTransaction(definition);
        Instant start = Instant.now();
        Runnable handling = () -> callHandler(batch, calls, transaction);
        Runnable work = () -> transaction.run(handling, () -> store.confirm(batch, HANDLED, start));
        // Beside an interceptor, a batch has only one call.
        Future<?> result = transaction.startThread(() -> batch.run(() -> intercept(calls.get(0), work)));
        try {
            result.get(target.timeout().plus(ABORT_DELAY).toMillis(), TimeUnit.MILLISECONDS);
            return HANDLED;
        } catch (ExecutionException e) {
            if (!transaction.isCommitted()) {
                throw e;
            }
            log.error(
                    "The handler {} has committed {}, but its work after the commit has failed, and is not retried",
                    target,
                    batch.describe(),
                    e.getCause());
            return HANDLED;
        } catch (TimeoutException e) {
            return abort(transaction, batch);
        }
    }

    private void callHandler(Batch batch, List<PreparedCall> calls, Transaction transaction) {
        store.limitIdleTime(target.timeout());
        for (PreparedCall each : calls) {
            batch.runPart(each.item, () -> transaction.call(each.item.message(), each.call));
        }
    }

    private Attempt abort(Transaction transaction, Batch batch) {
        Throwable location = new TimeoutException("The handler was here at its timeout");
        location.setStackTrace(transaction.stackTrace());
        transaction.abort();
        // If a batch hangs in a flush or a callback, any of its messages may be the cause, so none is held back.
        OutboxMessage cause =
                batch.isShared() ? transaction.currentMessage() : batch.single().message();
        hanging.put(cause == null ? UUID.randomUUID() : cause.id(), transaction);
        if (transaction.isCommitted()) {
            log.error(
                    "The handler {} has committed {}, but its work after the commit has timed out, and is not"
                            + " retried. Move that work to a separate listener, or raise the timeout in"
                            + " event-receipts.targets",
                    target,
                    batch.describe(),
                    location);
            return HANDLED;
        }
        log.atLevel(cause == null ? Level.WARN : cause.failureLevel())
                .log(
                        "The handler {} has timed out on {}. What it has not committed is rolled back. Give the"
                                + " handler's own calls a timeout, or raise the timeout in event-receipts.targets",
                        target,
                        cause == null ? batch.describe() : cause.describeEvent(),
                        location);
        return AttemptResult.HANDLER_TIMED_OUT
                .toAttempt(target.timeout())
                .withAnswer("The transaction was rolled back.");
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
