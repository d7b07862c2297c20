package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.EventInterceptor;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.ImmutableReceipt;
import dev.eventreceipts.core.ledger.ReceiptView;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.Failures;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.outbound.worker.Sender;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Calls a {@link Handler} once for a batch, in the transaction that marks these messages as confirmed; see
 * {@link HandlerTransaction#run}. A handler with {@code NOT_SUPPORTED} runs without a transaction, and the worker
 * confirms its message afterwards, as for a URL. A handler's message is never uncertain: its call is either rolled
 * back, or may be repeated.
 *
 * <p>Each transaction runs on a new thread, so that a call that has timed out can be aborted and its slot reused. If
 * the call ignores the interrupt, it is a {@linkplain HangingCalls hanging call}. Until it returns, the handler is not
 * called again for the same message. The exception is a batch of several messages: they are retried one by one, so that
 * only the message that hangs is delayed. A consumer with too many hanging calls gets no messages, so that it cannot
 * use up the application's threads or connections.
 */
final class HandlerSender implements Sender {

    /**
     * How long after its timeout a handler is aborted. Spring cancels a running statement up to a second after the
     * timeout. That must happen first, because PostgreSQL lets a statement go on, with its locks, when its connection
     * is closed.
     */
    private static final Duration ABORT_DELAY = Duration.ofMillis(1500);

    private static final Logger log = LoggerFactory.getLogger(HandlerSender.class);

    private final TargetSettings target;
    private final Handler handler;
    private final ContractRegistry contracts;
    private final CloudEventReader reader;
    private final HandlerTransactionFactory transactions;
    private final HandlerMode mode;
    private final Supplier<HandlerExecution> executions;
    private final @Nullable EventInterceptor interceptor;
    private final int batchSize;
    private final HandlerFailureClassifier failures;
    private final HangingCalls hanging = new HangingCalls();

    HandlerSender(
            TargetSettings target,
            Handler handler,
            ContractRegistry contracts,
            CloudEventReader reader,
            HandlerTransactionFactory transactions,
            OutboxStore outboxStore,
            @Nullable EventInterceptor interceptor) {
        Handler.Limits limits = handler.limits();
        this.batchSize = limits == null ? 1 : Objects.requireNonNullElse(limits.batchSize(), 1);
        if (interceptor != null && batchSize > 1) {
            throw new InvalidSetupException(
                    "The listener " + target.name()
                            + " has a batchSize, but the EventInterceptor needs a transaction for each event.",
                    "Remove batchSize and the lists from the listener, or remove the EventInterceptor bean.");
        }
        this.target = target;
        this.handler = handler;
        this.contracts = contracts;
        this.reader = reader;
        this.transactions = transactions;
        this.interceptor = interceptor;
        TransactionDefinition definition = transactions.define(handler, target.timeout());
        if (HandlerAnnotationCheck.isNotSupported(definition)) {
            this.mode = HandlerMode.AT_LEAST_ONCE;
            this.executions = transactions::newNonTransactionalExecution;
            log.info("{} runs without a transaction (NOT_SUPPORTED), so it handles each event at least once", target);
        } else {
            this.mode = HandlerMode.EXACTLY_ONCE;
            this.executions = () -> transactions.newTransaction(definition, outboxStore, target.timeout());
        }
        this.failures = new HandlerFailureClassifier(target, handler, mode);
    }

    @Override
    public int batchSize() {
        return batchSize;
    }

    /**
     * Whether the pool limits this handler. Even without our transaction it may use connections, so only an explicit
     * concurrency lifts the limit.
     */
    boolean usesPoolShare() {
        return confirmsInOwnTransaction() || target.slots() == null;
    }

    @Override
    public int reserve(String consumer, int wanted) throws InterruptedException {
        hanging.removeReturned();
        if (!usesPoolShare()) {
            return hanging.areTooManyFor(consumer, target.concurrency()) ? 0 : wanted;
        }
        int slots = Math.min(target.concurrency(), transactions.share().maxPerConsumer());
        return hanging.areTooManyFor(consumer, slots) ? 0 : transactions.share().reserve(consumer, wanted);
    }

    @Override
    public void release(String consumer, int slots) {
        if (usesPoolShare()) {
            transactions.share().release(consumer, slots);
        }
    }

    @Override
    public AttemptResult send(MessageBatch batch) throws InterruptedException, ExecutionException {
        if (hanging.holdsBack(batch)) {
            return failures.stillHanging();
        }
        Contracts active = contracts.freshIfAvailable();
        try {
            List<Handler.Input> inputs = batch.items().stream()
                    .map(item -> toInput(item.message(), active))
                    .toList();
            AttemptResult success = handler.readsValuesItself()
                    ? mode.success()
                    : EventAdapter.noteFormerValues(target, batch.single().message(), active)
                            .apply(mode.success());
            return runWithTimeout(batch, inputs.getFirst(), handler.prepare(inputs), success);
        } catch (NonRetryableEventException e) {
            // Only prepare throws this directly. The handler's own exceptions arrive in an ExecutionException.
            return logPermanentFailure(failures.unfit(e), batch, e);
        } catch (ExecutionException e) {
            Throwable rejection = failures.findNonRetryableCause(e).orElseThrow(() -> e);
            return logPermanentFailure(failures.permanent(rejection), batch, rejection);
        }
    }

    private Handler.Input toInput(OutboxMessage message, Contracts active) {
        StoredReceipt stored = message.receipt();
        if (handler.readsValuesItself()) {
            return new Handler.Input(
                    toReceipt(message, stored.view()),
                    reader.withStrayVersion(stored.event().toValidEvent(), stored.producer()));
        }
        return new Handler.Input(
                toReceipt(message, EventAdapter.receiptFor(message, active)),
                EventAdapter.eventFor(target, message, active));
    }

    private AttemptResult logPermanentFailure(AttemptResult result, MessageBatch batch, Throwable cause) {
        if (!batch.isShared()) {
            log.error(
                    "{} cannot process {}. It has failed, and stays so until you retry or dismiss it: {}",
                    target,
                    batch.describe(),
                    Failures.toOneLine(
                            cause instanceof NonRetryableEventException
                                    ? Objects.toString(cause.getMessage(), "")
                                    : cause.toString()),
                    cause);
        }
        return result;
    }

    /**
     * Runs the handler on a new thread, inside the attempt's span and the interceptor, and waits for it. That thread
     * calls {@link HandlerTransaction#run}, unless the handler has {@code NOT_SUPPORTED}.
     *
     * @param first the event for the interceptor. If there is an interceptor, a batch has no other
     */
    private AttemptResult runWithTimeout(
            MessageBatch batch, Handler.Input first, Handler.Call call, AttemptResult success)
            throws InterruptedException, ExecutionException {
        HandlerExecution execution = executions.get();
        Instant startedAt = Instant.now();
        Runnable work = () -> execution.run(call, batch, success, startedAt);
        Runnable intercepted = () -> intercept(batch, first, work);
        Future<?> result = execution.startThread(() -> batch.run(intercepted));
        try {
            result.get(target.timeout().plus(ABORT_DELAY).toMillis(), TimeUnit.MILLISECONDS);
            return success;
        } catch (ExecutionException e) {
            if (!execution.hasSucceeded()) {
                throw e;
            }
            logFailureAfterCommit(batch, e);
            return success;
        } catch (TimeoutException _) {
            return abort(execution, batch, success);
        }
    }

    private AttemptResult abort(HandlerExecution execution, MessageBatch batch, AttemptResult success) {
        Throwable location = new TimeoutException("The handler was here at its timeout");
        location.setStackTrace(execution.stackTrace());
        execution.abort();
        // If the batch has several messages, it is unknown which one has caused the timeout.
        OutboxMessage cause = batch.isShared() ? null : batch.single().message();
        hanging.add(execution, batch.items().getFirst().message().consumer(), cause);
        if (execution.hasSucceeded()) {
            logTimeoutAfterCommit(batch, location);
            return success;
        }
        logTimeout(batch, cause, location);
        return failures.timedOut(batch, location);
    }

    /**
     * Runs the transaction inside the application's interceptor, if there is one. Once the transaction has run, it
     * alone determines the result, even if the interceptor swallows its exception or throws another one.
     */
    private void intercept(MessageBatch batch, Handler.Input input, Runnable transaction) {
        if (interceptor == null) {
            transaction.run();
            return;
        }
        FutureTask<Boolean> once = new FutureTask<>(transaction, true);
        try {
            interceptor.intercept(input.receipt(), CloudEventWriter.toSdkEvent(input.event()), () -> {
                once.run();
                rethrowFailure(once);
            });
        } catch (Exception e) {
            if (!once.isDone()) {
                ReflectionUtils.rethrowRuntimeException(e);
            }
            rethrowFailure(once);
            log.error("The EventInterceptor has failed after {} was handled", batch.describe(), e);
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
    public boolean isHandler() {
        return true;
    }

    @Override
    public boolean confirmsInOwnTransaction() {
        return mode == HandlerMode.EXACTLY_ONCE;
    }

    @Override
    public AttemptResult resultOfException() {
        return AttemptResult.notProcessed("an exception that cannot be read");
    }

    @Override
    public AttemptResult resultOfException(MessageBatch batch, Throwable failure) {
        return failures.classify(batch, failure);
    }

    @Override
    public String destination() {
        return handler.methods().stream()
                .map(Handler.BeanMethod::name)
                .distinct()
                .collect(Collectors.joining(" or "));
    }

    @Override
    public AttemptResult resultOfLostAttempt() {
        return AttemptResult.notProcessed("called, no result: the receiver was stopped");
    }

    private void logFailureAfterCommit(MessageBatch batch, ExecutionException failure) {
        log.error(
                "The handler {} has committed {}, but its work after the commit has failed, and is not retried",
                target,
                batch.describe(),
                failure.getCause());
    }

    private void logTimeoutAfterCommit(MessageBatch batch, Throwable location) {
        log.error(
                "The handler {} has committed {}, but its work after the commit has timed out, and is not"
                        + " retried. Move that work to a separate listener, or raise {}",
                target,
                batch.describe(),
                HandlerTransactionFactory.describeTimeout(handler),
                location);
    }

    private void logTimeout(MessageBatch batch, @Nullable OutboxMessage cause, Throwable location) {
        Level level = cause == null ? Level.WARN : cause.failureLevel();
        String events = cause == null ? batch.describe() : cause.describeEvent();
        log.atLevel(level)
                .log(
                        "The handler {} has timed out on {}. {} Give the"
                                + " handler's own calls a timeout, or raise {}",
                        target,
                        events,
                        mode.loggedEffectOfTimeout(),
                        HandlerTransactionFactory.describeTimeout(handler),
                        location);
    }

    private Receipt toReceipt(OutboxMessage message, ReceiptView values) {
        // A listener gets the projection of its current record instead of the stored one.
        boolean needsProjection = interceptor != null || !handler.readsValuesItself();
        JsonNode projection = needsProjection ? JsonValues.parse(values.projection()) : MissingNode.getInstance();
        return ImmutableReceipt.of(values, projection, message.overtaken(), message.attempts());
    }
}
