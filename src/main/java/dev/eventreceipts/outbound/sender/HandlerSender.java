package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.EventInterceptor;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.RetryLaterException;
import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.JsonValues;
import dev.eventreceipts.core.ledger.ImmutableReceipt;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.outbound.outbox.AttemptResult;
import dev.eventreceipts.outbound.outbox.AttemptResult.Availability;
import dev.eventreceipts.outbound.outbox.Failures;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.outbox.ResultCode;
import dev.eventreceipts.outbound.outbox.Sender;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.node.MissingNode;

/**
 * Calls a {@link Handler} once for a batch, in the transaction that marks these messages as confirmed. A handler with
 * {@code NOT_SUPPORTED} runs without a transaction, and the worker confirms its message afterwards, as for a URL. A
 * handler's message is never uncertain: its call is either rolled back, or may be repeated.
 *
 * <p>Each transaction runs on a new thread, so that a call that has timed out can be aborted and its slot reused. If
 * the call ignores the interrupt, it is a {@linkplain HangingCalls hanging call}. Until it returns, the handler is not
 * called again for the same message. The exception is a batch of several messages: they are retried one by one, so that
 * only the message that hangs is delayed. A handler with too many hanging calls gets no messages, so that it cannot use
 * up the application's threads or connections.
 */
final class HandlerSender implements Sender {

    /**
     * How long after its timeout a handler is aborted. Spring cancels a running statement up to a second after the
     * timeout. That must happen first, because PostgreSQL lets a statement go on, with its locks, when its connection
     * is closed.
     */
    private static final Duration ABORT_DELAY = Duration.ofMillis(1500);

    private static final String MAY_FINISH = "The call has no transaction, and may still finish.";

    /** Replaces the message of {@link UnexpectedRollbackException}, which does not explain the cause. */
    private static final String CAUGHT_ROLLBACK =
            "UnexpectedRollbackException: your code caught an exception of a @Transactional method, which had marked the whole transaction rollback-only. Give that method noRollbackFor, or do not catch it.";

    /** The classes of SQL states for a lost connection, a rollback, exhausted resources, a lock and a cancellation. */
    private static final Pattern TRANSIENT_SQL_STATE = Pattern.compile("08|40|53|55P03|57");

    private static final Logger log = LoggerFactory.getLogger(HandlerSender.class);

    private final TargetSettings target;
    private final Handler handler;
    private final ContractRegistry contracts;
    private final HandlerTransactionFactory transactions;
    private final TransactionDefinition definition;
    private final OutboxStore store;
    private final @Nullable EventInterceptor interceptor;
    private final int batchSize;
    private final int maxAttempts;
    private final Set<Class<? extends Throwable>> noRetryFor;
    private final ExceptionFormatter exceptions;
    private final HangingCalls hanging = new HangingCalls();

    HandlerSender(
            TargetSettings target,
            Handler handler,
            ContractRegistry contracts,
            HandlerTransactionFactory transactions,
            OutboxStore store,
            @Nullable EventInterceptor interceptor) {
        Handler.Limits limits = handler.limits();
        this.batchSize = limits == null ? 1 : Objects.requireNonNullElse(limits.batchSize(), 1);
        this.maxAttempts = limits == null ? Integer.MAX_VALUE : limits.maxAttempts();
        this.noRetryFor = limits == null ? Set.of() : limits.noRetryFor();
        if (interceptor != null && batchSize > 1) {
            throw new InvalidSetupException(
                    "The listener " + target.name()
                            + " has a batchSize, but the EventInterceptor needs a transaction for each event.",
                    "Remove batchSize and the lists from the listener, or remove the EventInterceptor bean.");
        }
        this.target = target;
        this.handler = handler;
        this.exceptions = new ExceptionFormatter(handler.methods());
        this.contracts = contracts;
        this.transactions = transactions;
        this.store = store;
        this.interceptor = interceptor;
        this.definition = transactions.define(handler, target.timeout());
        if (!confirmsInOwnTransaction()) {
            log.info("{} runs without a transaction (NOT_SUPPORTED), so it handles each event at least once", target);
        }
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
    public int reserve(int wanted) throws InterruptedException {
        hanging.removeReturned();
        if (!usesPoolShare()) {
            return hanging.areTooManyFor(target.concurrency()) ? 0 : wanted;
        }
        int slots = Math.min(target.concurrency(), transactions.share().maxPerHandler());
        return hanging.areTooManyFor(slots) ? 0 : transactions.share().reserve(target.name(), wanted);
    }

    @Override
    public void release(int slots) {
        if (usesPoolShare()) {
            transactions.share().release(target.name(), slots);
        }
    }

    @Override
    public AttemptResult send(MessageBatch batch) throws InterruptedException, ExecutionException {
        if (hanging.holdsBack(batch)) {
            return timedOut("An earlier call has still not returned.");
        }
        Contracts active = contracts.current();
        try {
            List<Handler.Input> inputs = batch.items().stream()
                    .map(item -> toInput(item.message(), active))
                    .toList();
            return runWithTimeout(batch, inputs.get(0), handler.prepare(inputs));
        } catch (NonRetryableEventException e) {
            // Only prepare throws this directly. The handler's own exceptions arrive in an ExecutionException.
            return logPermanentFailure(
                    AttemptResult.permanentFailure("the event no longer fits the listener")
                            .withCode(ResultCode.UNFIT)
                            .withAnswer(Objects.toString(e.getMessage(), "")),
                    batch,
                    e);
        } catch (ExecutionException e) {
            Throwable rejection = findNonRetryableCause(e).orElseThrow(() -> e);
            AttemptResult result = AttemptResult.permanentFailure(exceptions.summarize(rejection));
            return logPermanentFailure(result.withAnswer(exceptions.format(rejection)), batch, rejection);
        }
    }

    /**
     * Finds an exception that forbids a retry. It searches all causes, because an aspect or a future of the application
     * may have wrapped the exception.
     */
    private Optional<Throwable> findNonRetryableCause(ExecutionException failure) {
        if (findRetryLater(failure).isPresent()) {
            return Optional.empty();
        }
        List<Throwable> causes = Failures.withCauses(Failures.unwrap(failure)).toList();
        // A broad class in noRetryFor, such as RuntimeException, must not turn an outage into failed events.
        Set<Class<? extends Throwable>> listed =
                causes.stream().anyMatch(HandlerSender::isFailureOfTransaction) ? Set.of() : noRetryFor;
        return causes.stream()
                .filter(cause -> cause instanceof NonRetryableEventException
                        || listed.stream().anyMatch(type -> type.isInstance(cause)))
                .findFirst();
    }

    private static Optional<RetryLaterException> findRetryLater(Throwable failure) {
        return Failures.withCauses(failure)
                .filter(RetryLaterException.class::isInstance)
                .map(RetryLaterException.class::cast)
                .findFirst();
    }

    /** Whether the transaction has timed out, deadlocked or lost its database, which says nothing about the event. */
    private static boolean isFailureOfTransaction(Throwable cause) {
        if (cause instanceof SQLException sql) {
            return TRANSIENT_SQL_STATE
                            .matcher(String.valueOf(sql.getSQLState()))
                            .lookingAt()
                    || cause instanceof SQLTransientException;
        }
        // Hibernate's TransactionException counts too: if the connection is lost, its failure to roll back replaces the
        // listener's exception.
        return cause instanceof org.hibernate.TransactionException
                || cause instanceof TransactionException
                || cause instanceof TransientDataAccessException;
    }

    private Handler.Input toInput(OutboxMessage message, Contracts active) {
        // Only an EventHandler gets the event with moved fields, defaults and mapped values written where its contract
        // reads them. A listener gets the original, because it locates the fields itself when it binds its record.
        ValidEvent event = handler instanceof EventHandlerRegistry.Bean
                ? target.eventOf(message, active)
                : message.receipt().event().toValidEvent();
        return new Handler.Input(toReceipt(message), event);
    }

    private AttemptResult success() {
        return AttemptResult.confirmed(confirmsInOwnTransaction() ? "committed" : "returned");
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

    /** @param first the event for the interceptor. If there is an interceptor, a batch has no other */
    private AttemptResult runWithTimeout(MessageBatch batch, Handler.Input first, Handler.Call call)
            throws InterruptedException, ExecutionException {
        HandlerTransaction transaction = transactions.newTransaction(definition);
        Future<?> result = start(transaction, batch, first, call);
        try {
            result.get(target.timeout().plus(ABORT_DELAY).toMillis(), TimeUnit.MILLISECONDS);
            return success();
        } catch (ExecutionException e) {
            if (!transaction.isCommitted()) {
                throw e;
            }
            logFailureAfterCommit(batch, e);
            return success();
        } catch (TimeoutException e) {
            return abort(transaction, batch);
        }
    }

    /** Starts the handler's thread. From the outside in, it runs the span, the interceptor and the transaction. */
    private Future<?> start(
            HandlerTransaction transaction, MessageBatch batch, Handler.Input first, Handler.Call call) {
        Instant startedAt = Instant.now();
        Runnable work = () -> callAndConfirm(transaction, call, batch, startedAt);
        return transaction.startThread(() -> batch.run(() -> intercept(batch, first, work)));
    }

    private void callAndConfirm(
            HandlerTransaction transaction, Handler.Call call, MessageBatch batch, Instant startedAt) {
        if (!confirmsInOwnTransaction()) {
            transaction.runWithoutTransaction(call);
            return;
        }
        transaction.run(
                () -> {
                    store.limitIdleTime(target.timeout());
                    transaction.call(call);
                },
                () -> store.confirm(batch, success(), startedAt));
    }

    private AttemptResult abort(HandlerTransaction transaction, MessageBatch batch) {
        Throwable location = new TimeoutException("The handler was here at its timeout");
        location.setStackTrace(transaction.stackTrace());
        transaction.abort();
        // If the batch has several messages, it is unknown which one has caused the timeout.
        OutboxMessage cause = batch.isShared() ? null : batch.single().message();
        hanging.add(transaction, cause);
        if (transaction.isCommitted()) {
            logTimeoutAfterCommit(batch, location);
            return success();
        }
        logTimeout(batch, cause, location);
        String effect = confirmsInOwnTransaction() ? "The transaction was rolled back." : MAY_FINISH;
        return failIfLast(batch, timedOut(effect + "\n" + exceptions.format(location)));
    }

    private AttemptResult timedOut(String answer) {
        AttemptResult result = AttemptResult.unavailable("No answer within " + target.timeoutAsText())
                .withAnswer(answer);
        return confirmsInOwnTransaction() ? result : result.asAbandoned();
    }

    /** Makes a failure permanent if the message has had its {@code maxAttempts}. A failed batch is not an attempt. */
    private AttemptResult failIfLast(MessageBatch batch, AttemptResult failure) {
        boolean isLast = !batch.isShared() && batch.single().message().failures() + 1 >= maxAttempts;
        return isLast ? failure.withOutcome(AttemptResult.Outcome.PERMANENT_FAILURE) : failure;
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
        return !HandlerAnnotationCheck.isNotSupported(definition);
    }

    @Override
    public AttemptResult resultOfException() {
        return AttemptResult.notProcessed("an exception that cannot be read");
    }

    @Override
    public AttemptResult resultOfException(MessageBatch batch, Throwable failure) {
        Optional<RetryLaterException> request = findRetryLater(failure);
        if (request.isPresent()) {
            return postpone(request.get());
        }
        Throwable thrown = Failures.unwrap(failure);
        AttemptResult result =
                AttemptResult.notProcessed(exceptions.summarize(thrown)).withAnswer(exceptions.format(thrown));
        if (Failures.findRootCause(failure) instanceof UnexpectedRollbackException) {
            result = result.withAnswer(CAUGHT_ROLLBACK);
        }
        boolean lackedConnection = confirmsInOwnTransaction() && thrown instanceof CannotCreateTransactionException;
        return lackedConnection ? result : failIfLast(batch, result);
    }

    private AttemptResult postpone(RetryLaterException request) {
        AttemptResult result = request instanceof RateLimitedException
                ? AttemptResult.postponed("postponed by a rate limit", request.delay(), Availability.UNAVAILABLE)
                : AttemptResult.postponed("postponed by the listener", request.delay(), Availability.AVAILABLE);
        return result.withAnswer(exceptions.format(request));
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
                        confirmsInOwnTransaction() ? "What it has not committed is rolled back." : MAY_FINISH,
                        HandlerTransactionFactory.describeTimeout(handler),
                        location);
    }

    private Receipt toReceipt(OutboxMessage message) {
        // A listener gets the projection of its current record instead of the stored one.
        boolean needsProjection = interceptor != null || handler instanceof EventHandlerRegistry.Bean;
        StoredReceipt stored = message.receipt();
        RecordedEvent event = stored.event();
        return new ImmutableReceipt(
                stored.id(),
                stored.consumer(),
                event.source(),
                event.eventId(),
                event.type(),
                event.subject(),
                event.producer(),
                stored.schemaVersion(),
                event.versionName(),
                stored.resultVersion(),
                needsProjection ? JsonValues.parse(stored.projection()) : MissingNode.getInstance(),
                stored.recordedAt(),
                message.overtaken(),
                message.attempts());
    }
}
