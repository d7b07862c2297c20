package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.outbound.outbox.OutboxMessage.PastAttempt;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that has ended, and whose result is still to be stored.
 *
 * @param message as it was leased
 * @param duration null if the attempt was lost, which means that its lease expired without a result
 * @param failure what the sender has thrown
 */
record FinishedAttempt(
        OutboxMessage message,
        Attempt attempt,
        Instant startedAt,
        @Nullable Duration duration,
        @Nullable Throwable failure) {

    boolean isLost() {
        return duration == null;
    }

    boolean isShorterThan(Duration limit) {
        return duration != null && duration.compareTo(limit) < 0;
    }

    AttemptEnded toEvent(Target target) {
        MessageState state = attempt.nextState(message.attempts(), target.isIdempotent());
        Throwable thrown = failure == null ? null : Attempt.unwrap(failure);
        return new AttemptEnded(message.id(), state, attempt.result(), attempt.answer(), thrown);
    }

    /** The message's history with this attempt, as JSON. */
    String history() {
        Long millis = duration == null ? null : duration.toMillis();
        return message.historyWith(
                new PastAttempt(startedAt, millis, attempt.isConfirmed(), attempt.result(), attempt.answer()));
    }
}
