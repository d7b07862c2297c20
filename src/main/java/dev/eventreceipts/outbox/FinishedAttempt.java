package dev.eventreceipts.outbox;

import dev.eventreceipts.outbox.OutboxMessage.PastAttempt;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that has ended, and whose result is still to be stored.
 *
 * @param message as it was claimed
 * @param duration null if the attempt was lost
 */
record FinishedAttempt(
        OutboxMessage message,
        Attempt attempt,
        Instant startedAt,
        @Nullable Duration duration) {

    static FinishedAttempt endingNow(OutboxMessage message, Attempt attempt, Instant startedAt) {
        return new FinishedAttempt(message, attempt, startedAt, Duration.between(startedAt, Instant.now()));
    }

    /** The message's history with this attempt, as JSON. */
    String history() {
        Long millis = duration == null ? null : duration.toMillis();
        return message.historyWith(new PastAttempt(startedAt, millis, attempt.result(), attempt.answer()));
    }
}
