package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.outbound.outbox.Attempt.Availability;
import dev.eventreceipts.outbound.outbox.Attempt.Outcome;
import io.micrometer.observation.ObservationRegistry;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Makes the attempts for one target, each with its own span and log lines. Several threads use it at once. */
final class AttemptRunner {

    private static final Attempt DATA_REMOVED = Attempt.of(
            "not sent: retention or an erasure has removed the event's data",
            Outcome.PERMANENT_FAILURE,
            Availability.AVAILABLE);

    private final Target target;
    private final Sender sender;
    private final ObservationRegistry observations;
    private final BiConsumer<MessageBatch, List<FinishedAttempt>> whenEnded;

    private final AttemptLog log;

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
        this.log = new AttemptLog(target);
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

    /** @param failure what the sender has thrown; null if it has returned */
    private record Result(Attempt attempt, @Nullable Throwable failure) {}

    private void send(MessageBatch batch) {
        Instant start = Instant.now();
        Result result = callSender(batch);
        try {
            log.logResult(batch, result.attempt, result.failure);
        } finally {
            whenEnded.accept(batch, batch.finish(result.attempt, start, result.failure));
            endSpans(batch, result.attempt);
        }
    }

    private Result callSender(MessageBatch batch) {
        try {
            return new Result(lacksData(batch) ? DATA_REMOVED : sender.send(batch), null);
        } catch (Throwable e) {
            return new Result(describe(batch, e), e);
        }
    }

    /**
     * Converts the sender's exception to the result of the attempt. The exception comes from the application, so even
     * reading its message may throw; the result then has no details.
     */
    private Attempt describe(MessageBatch batch, Throwable failure) {
        try {
            return sender.resultOfException(batch, failure);
        } catch (RuntimeException | Error unreadable) {
            return sender.resultOfException();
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
}
