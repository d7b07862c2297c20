package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.RetryLaterException;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
import dev.eventreceipts.outbound.attempt.Backoff;
import dev.eventreceipts.outbound.attempt.Failures;
import dev.eventreceipts.outbound.attempt.ResultCode;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.UnexpectedRollbackException;

/**
 * Decides what a handler's exception or timeout means for its message: a retry, a postponement or a permanent failure.
 */
final class HandlerFailureClassifier {

    /**
     * Replaces the message of {@link UnexpectedRollbackException}, which does not explain the cause. It must not advise
     * {@code noRollbackFor}, with which a {@code @Retryable} service would commit the writes of its failed call too.
     */
    private static final String CAUGHT_ROLLBACK =
            "UnexpectedRollbackException: your code caught an exception of a @Transactional method, perhaps through @Retryable. That exception had marked the whole transaction rollback-only. Let the exception pass, without catching or retrying it. The event is then retried in a new transaction.";

    /** The classes of SQL states for a lost connection, a rollback, exhausted resources, a lock and a cancellation. */
    private static final Pattern TRANSIENT_SQL_STATE = Pattern.compile("08|40|53|55P03|57");

    private final TargetSettings target;
    private final HandlerMode mode;
    private final int maxAttempts;
    private final Backoff backoff;
    private final Set<Class<? extends Throwable>> noRetryFor;
    private final ExceptionFormatter exceptions;

    HandlerFailureClassifier(TargetSettings target, Handler handler, HandlerMode mode) {
        Handler.Limits limits = handler.limits();
        this.target = target;
        this.mode = mode;
        this.maxAttempts = limits == null ? Integer.MAX_VALUE : limits.maxAttempts();
        this.backoff = limits == null ? Backoff.DEFAULT : limits.backoff();
        this.noRetryFor = limits == null ? Set.of() : limits.noRetryFor();
        this.exceptions = new ExceptionFormatter(handler.methods());
    }

    /** The result for an event that was recorded, but that this instance's listener cannot read. */
    AttemptResult unfit(NonRetryableEventException reason) {
        return AttemptResult.permanentFailure("the event no longer fits the listener")
                .withCode(ResultCode.UNFIT)
                .withAnswer(Objects.toString(reason.getMessage(), ""));
    }

    /** @param cause from {@link #findNonRetryableCause} */
    AttemptResult permanent(Throwable cause) {
        return AttemptResult.permanentFailure(exceptions.summarize(cause)).withAnswer(exceptions.format(cause));
    }

    /** The result of an exception that does not forbid a retry. */
    AttemptResult classify(MessageBatch batch, Throwable failure) {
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
        boolean lackedConnection =
                mode == HandlerMode.EXACTLY_ONCE && thrown instanceof CannotCreateTransactionException;
        return lackedConnection ? result : failIfLast(batch, result.withBackoff(backoff));
    }

    private AttemptResult postpone(RetryLaterException request) {
        AttemptResult result = request instanceof RateLimitedException
                ? AttemptResult.postponed("postponed by a rate limit", request.delay(), Availability.UNAVAILABLE)
                : AttemptResult.postponed("postponed by the listener", request.delay(), Availability.AVAILABLE);
        return result.withAnswer(exceptions.format(request));
    }

    /** @param location has the stack trace of the handler at its timeout */
    AttemptResult timedOut(MessageBatch batch, Throwable location) {
        return failIfLast(batch, unanswered(mode.effectOfTimeout() + "\n" + exceptions.format(location)));
    }

    AttemptResult stillHanging() {
        return unanswered("An earlier call has still not returned.");
    }

    private AttemptResult unanswered(String answer) {
        AttemptResult result = AttemptResult.unavailable("No answer within " + target.timeoutAsText())
                .withAnswer(answer)
                .withBackoff(backoff);
        return mode == HandlerMode.EXACTLY_ONCE ? result : result.asAbandoned();
    }

    /** Makes a failure permanent if the message has had its {@code maxAttempts}. A failed batch is not an attempt. */
    private AttemptResult failIfLast(MessageBatch batch, AttemptResult failure) {
        boolean isLast = !batch.isShared() && batch.single().message().failures() + 1 >= maxAttempts;
        return isLast ? failure.withOutcome(AttemptResult.Outcome.PERMANENT_FAILURE) : failure;
    }

    /**
     * Finds an exception that forbids a retry. It searches all causes, because an aspect or a future of the application
     * may have wrapped the exception.
     */
    Optional<Throwable> findNonRetryableCause(ExecutionException failure) {
        if (findRetryLater(failure).isPresent()) {
            return Optional.empty();
        }
        List<Throwable> causes = Failures.withCauses(Failures.unwrap(failure)).toList();
        // A broad class in noRetryFor, such as RuntimeException, must not turn an outage into failed events.
        Set<Class<? extends Throwable>> listed =
                causes.stream().anyMatch(HandlerFailureClassifier::isFailureOfTransaction) ? Set.of() : noRetryFor;
        return causes.stream()
                .filter(cause -> cause instanceof NonRetryableEventException
                        || listed.stream().anyMatch(type -> type.isInstance(cause)))
                .findFirst();
    }

    /** Finds a request to postpone the event, unless a {@link NonRetryableEventException} wraps that request. */
    private static Optional<RetryLaterException> findRetryLater(Throwable failure) {
        return Failures.withCauses(failure)
                .takeWhile(cause -> !(cause instanceof NonRetryableEventException))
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
}
