package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.Failures;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.MessageBatch;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/** Writes one log line for each attempt of a consumer. Several threads use it at once. */
final class AttemptLog {

    private static final Duration STACK_TRACE_INTERVAL = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(AttemptLog.class);

    private final Target target;
    private volatile Instant nextStackTraceAt = Instant.MIN;

    AttemptLog(Target target) {
        this.target = target;
    }

    /** @param first the attempt of the batch's first message */
    void logResult(MessageBatch batch, Attempt first) {
        AttemptResult result = first.result();
        Throwable failure = first.failure();
        LoggingEventBuilder line = log.atLevel(result.isConfirmed() ? Level.DEBUG : Level.INFO);
        if (batch.isRolledBackBy(result)) {
            line.log(
                    "A batch of {} events for {} {}, so they are sent one by one: {} ({})",
                    batch.items().size(),
                    target.name(),
                    result.isPostponed() ? "was postponed" : "has failed",
                    result.summary(),
                    Failures.toOneLine(result.answer().lines().findFirst().orElse("")));
        } else if (result.isPostponed()) {
            String events = batch.isShared() ? batch.items().size() + " events" : batch.describe();
            line.log(
                    "{} has postponed {} by about {} s",
                    target.name(),
                    events,
                    Math.max(1, Objects.requireNonNull(first.delay(target)).toSeconds()));
        } else if (batch.isShared()) {
            line.log("A batch of {} events for {} is committed", batch.items().size(), target.name());
        } else if (failure == null) {
            int attempts = batch.single().message().attempts();
            line.log(
                    "Attempt {} to deliver to {}: {}. The event is {}",
                    attempts,
                    target.name(),
                    result.summary(),
                    first.nextState().toOutcome(true));
        } else if (result.outcome() == AttemptResult.Outcome.PERMANENT_FAILURE) {
            log.error(
                    "{} has used up its maxAttempts for {}. It has failed, and stays so until you retry or dismiss it",
                    target.name(),
                    batch.describe(),
                    Failures.unwrap(failure));
        } else {
            logFailure(batch.single().message(), failure);
        }
    }

    /**
     * Logs an attempt that threw an exception. A handler may throw for every event, so warnings include a stack trace
     * at most every ten seconds. Errors always include it.
     */
    private void logFailure(OutboxMessage message, Throwable failure) {
        LoggingEventBuilder line = log.atLevel(message.failureLevel());
        Instant now = Instant.now();
        if (message.failureLevel() == Level.ERROR || now.isAfter(nextStackTraceAt)) {
            nextStackTraceAt = now.plus(STACK_TRACE_INTERVAL);
            line = line.setCause(Failures.unwrap(failure));
        }
        line.log(
                "Attempt {} to deliver {} to {} has failed: {}",
                message.attempts(),
                message.describeEvent(),
                target.name(),
                Failures.toOneLine(Failures.findRootCause(failure).toString()));
    }
}
