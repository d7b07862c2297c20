package dev.eventreceipts.outbound.target;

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
import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.outbox.Sender;
import dev.eventreceipts.outbound.target.HandlerTransactions.Transaction;
import dev.eventreceipts.outbound.target.TargetProperties.TargetSettings;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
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
import org.springframework.transaction.TransactionDefinition;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/**
 * Calls a {@link Handler} in the transaction that marks its message as confirmed.
 *
 * <p>Each call runs on a new thread, so that a call that has timed out can be aborted, and frees its slot. The call may
 * ignore the interrupt. Until it returns, the handler is not called again for the same message. A handler with too many
 * such calls gets no messages, so that it cannot use up the threads or the connections of the application.
 */
final class HandlerSender implements Sender {

    /**
     * Spring cancels a running statement up to a second after the timeout. That must come first: PostgreSQL lets a
     * statement go on, with its locks, when its connection is closed.
     */
    private static final Duration ABORT_DELAY = Duration.ofMillis(1500);

    private static final int MAX_HANGING_CALLS_PER_SLOT = 10;

    private static final Logger log = LoggerFactory.getLogger(HandlerSender.class);

    private final TargetSettings target;
    private final Handler handler;
    private final ContractRegistry contracts;
    private final HandlerTransactions transactions;
    private final TransactionDefinition definition;
    private final OutboxStore store;
    private final @Nullable EventInterceptor interceptor;

    /** The calls that had not returned at their timeout, by the id of their message. */
    private final Map<UUID, Transaction> hanging = new ConcurrentHashMap<>();

    HandlerSender(
            TargetSettings target,
            Handler handler,
            ContractRegistry contracts,
            HandlerTransactions transactions,
            OutboxStore store,
            @Nullable EventInterceptor interceptor) {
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
    public Attempt send(OutboxMessage message, EventSpan span) throws InterruptedException, ExecutionException {
        if (hanging.containsKey(message.id())) {
            return AttemptResult.HANDLER_TIMED_OUT
                    .toAttempt(target.timeout())
                    .withAnswer("An earlier call has still not returned.");
        }
        Contracts active = contracts.current();
        // A listener adapts the fields itself, when it binds its record.
        ValidEvent event = handler instanceof EventHandlers.Bean
                ? target.eventOf(message, active)
                : message.receipt().event().toCloudEvent();
        try {
            return run(handler.prepare(toReceipt(message), event, active), message, event, span);
        } catch (NonRetryableEventException e) {
            return fail(AttemptResult.NO_LONGER_FITS, message, e);
        } catch (ExecutionException e) {
            // An aspect or a future of the application may have wrapped the exception.
            return Attempt.withCauses(e)
                    .filter(NonRetryableEventException.class::isInstance)
                    .map(NonRetryableEventException.class::cast)
                    .findFirst()
                    .map(cause -> fail(AttemptResult.NON_RETRYABLE, message, cause))
                    .orElseThrow(() -> e);
        }
    }

    private Attempt fail(AttemptResult result, OutboxMessage message, NonRetryableEventException cause) {
        Attempt attempt = result.toAttempt().withAnswer(Objects.toString(cause.getMessage(), ""));
        log.error(
                "{} cannot process {}. The message has failed, and waits until you retry or dismiss it: {}",
                target,
                message.describeEvent(),
                attempt.answer().replaceAll("\\p{Cntrl}", " "),
                cause);
        return attempt;
    }

    private Attempt run(Handler.Call prepared, OutboxMessage message, ValidEvent event, EventSpan span)
            throws InterruptedException, ExecutionException {
        Transaction transaction = transactions.newTransaction(definition);
        Attempt handled = AttemptResult.HANDLED.toAttempt();
        Instant start = Instant.now();
        Runnable work =
                () -> transaction.run(() -> callHandler(prepared), () -> store.confirm(message, handled, start));
        Future<?> call = transaction.startThread(() -> span.run(() -> intercept(message, event, work)));
        try {
            call.get(target.timeout().plus(ABORT_DELAY).toMillis(), TimeUnit.MILLISECONDS);
            return handled;
        } catch (ExecutionException e) {
            if (!transaction.isCommitted()) {
                throw e;
            }
            log.error(
                    "The handler {} has committed {}, but its work after the commit has failed, and is not retried",
                    target,
                    message.describeEvent(),
                    e.getCause());
            return handled;
        } catch (TimeoutException e) {
            Throwable location = new TimeoutException("The handler was here at its timeout");
            location.setStackTrace(transaction.stackTrace());
            transaction.abort();
            hanging.put(message.id(), transaction);
            if (transaction.isCommitted()) {
                log.error(
                        "The handler {} has committed {}, but its work after the commit has timed out, and is not"
                                + " retried. Move that work to a separate listener, or raise the timeout in"
                                + " event-receipts.targets",
                        target,
                        message.describeEvent(),
                        location);
                return handled;
            }
            log.atLevel(message.failureLevel())
                    .log(
                            "The handler {} has timed out on {}. What it has not committed is rolled back. Give the"
                                    + " handler's own calls a timeout, or raise the timeout in event-receipts.targets",
                            target,
                            message.describeEvent(),
                            location);
            return AttemptResult.HANDLER_TIMED_OUT
                    .toAttempt(target.timeout())
                    .withAnswer("The transaction was rolled back.");
        }
    }

    /** Only the transaction decides about the result, whatever the interceptor does with its exception. */
    private void intercept(OutboxMessage message, ValidEvent event, Runnable transaction) {
        if (interceptor == null) {
            transaction.run();
            return;
        }
        FutureTask<Boolean> once = new FutureTask<>(transaction, true);
        try {
            interceptor.intercept(toReceipt(message), CloudEventWriter.toSdkEvent(event), () -> {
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

    private void callHandler(Handler.Call call) {
        store.limitIdleTime(target.timeout());
        try {
            call.run();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) { // A checked exception must roll the transaction back too.
            throw new UndeclaredThrowableException(e);
        }
    }
}
