package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.outbound.outbox.Attempt.Availability;
import dev.eventreceipts.outbound.outbox.Attempt.Outcome;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/** Makes the attempts for one target, each with its own span and log lines. Several threads use it at once. */
final class AttemptRunner {

    private static final Duration STACK_TRACE_INTERVAL = Duration.ofSeconds(10);

    private static final Attempt DATA_REMOVED = Attempt.of(
            "not sent: retention or an erasure has removed the event's data",
            Outcome.PERMANENT_FAILURE,
            Availability.AVAILABLE);

    private static final Logger log = LoggerFactory.getLogger(AttemptRunner.class);

    private final Target target;
    private final Sender sender;
    private final ObservationRegistry observations;
    private final BiConsumer<MessageBatch, List<FinishedAttempt>> whenEnded;

    private volatile Instant nextStackTraceAt = Instant.MIN;

    /** @param whenEnded gets each batch with its results, even if reading an exception's message throws */
    AttemptRunner(
            Target target,
            Sender sender,
            ObservationRegistry observations,
            BiConsumer<MessageBatch, List<FinishedAttempt>> whenEnded) {
        this.target = target;
        this.sender = sender;
        this.observations = observations;
        this.whenEnded = whenEnded;
    }

    /** Sends leased messages as one batch, on the caller's thread. */
    void run(List<OutboxMessage> messages) {
        MessageBatch batch = new MessageBatch(messages.stream()
                .map(message -> new MessageBatch.Item(message, startSpan(message)))
                .toList());
        batch.run(() -> send(batch));
    }

    private EventSpan startSpan(OutboxMessage message) {
        TraceContext parent = message.receipt().event().trace();
        return new EventSpan(observations, "attempt", message.event(), message.consumer(), parent)
                .with("target", target.name())
                .with("attempt", String.valueOf(message.attempts()));
    }

    private void send(MessageBatch batch) {
        Instant start = Instant.now();
        Attempt attempt = sender.resultOfException();
        Throwable failure = null;
        try {
            attempt = lacksData(batch) ? DATA_REMOVED : sender.send(batch);
            logResult(batch, attempt, null);
        } catch (Throwable e) {
            failure = e;
            attempt = sender.resultOfException(e);
            logResult(batch, attempt, e);
        } finally {
            whenEnded.accept(batch, batch.finish(attempt, start, failure));
            endSpans(batch, attempt);
        }
    }

    /**
     * Whether retention or an erasure has removed the data of an event. That can happen while a message is dismissed,
     * so a later retry has nothing to send.
     */
    private static boolean lacksData(MessageBatch batch) {
        return batch.items().stream().anyMatch(item -> item.message().receipt().lacksData());
    }

    private static void endSpans(MessageBatch batch, Attempt attempt) {
        String result = batch.isRolledBackBy(attempt) ? MessageBatch.ROLLED_BACK : attempt.result();
        batch.items().forEach(item -> item.span().end(result, attempt.isConfirmed()));
    }

    private void logResult(MessageBatch batch, Attempt attempt, @Nullable Throwable failure) {
        LoggingEventBuilder line = log.atLevel(attempt.isConfirmed() ? Level.DEBUG : Level.INFO);
        if (batch.isRolledBackBy(attempt)) {
            line.log(
                    "A batch of {} events for {} has failed, so they are sent one by one: {} ({})",
                    batch.items().size(),
                    target.name(),
                    attempt.result(),
                    Attempt.toOneLine(attempt.answer().lines().findFirst().orElse("")));
        } else if (batch.isShared()) {
            line.log("A batch of {} events for {} is committed", batch.items().size(), target.name());
        } else if (failure == null) {
            int attempts = batch.single().message().attempts();
            line.log(
                    "Attempt {} to deliver to {}: {}. The event is {}",
                    attempts,
                    target.name(),
                    attempt.result(),
                    attempt.outcomeAt(target, attempts));
        } else {
            logFailure(batch.single().message(), attempt, failure);
        }
    }

    /**
     * Logs an attempt that threw an exception. A handler may throw for every event, so warnings include a stack trace
     * at most every ten seconds. Errors always include it.
     */
    private void logFailure(OutboxMessage message, Attempt attempt, Throwable failure) {
        LoggingEventBuilder line = log.atLevel(message.failureLevel());
        Instant now = Instant.now();
        if (message.failureLevel() == Level.ERROR || now.isAfter(nextStackTraceAt)) {
            nextStackTraceAt = now.plus(STACK_TRACE_INTERVAL);
            line = line.setCause(Attempt.unwrap(failure));
        }
        line.log(
                "Attempt {} to deliver {} to {} has failed: {}",
                message.attempts(),
                message.describeEvent(),
                target.name(),
                Attempt.toOneLine(Attempt.findRootCause(failure).toString()));
    }
}
