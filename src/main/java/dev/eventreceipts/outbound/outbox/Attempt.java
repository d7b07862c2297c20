package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.OutboxMessage.PastAttempt;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to send a message, after it has ended, and what follows from its result for the message.
 *
 * @param message as it was leased
 * @param duration null if the attempt was lost, which means that its lease expired without a result
 * @param failure what the sender has thrown
 */
public record Attempt(
        OutboxMessage message,
        AttemptResult result,
        Instant startedAt,
        @Nullable Duration duration,
        @Nullable Throwable failure) {

    public MessageState nextState() {
        return result.nextState(failures(), message.wentToIdempotentTarget());
    }

    /** The time until the next attempt; null unless the message is pending. */
    public @Nullable Duration delay(Target target) {
        return nextState() == MessageState.PENDING
                ? Collections.max(List.of(findQuietTime(target), result.delay(stepOfBackoff())))
                : null;
    }

    /**
     * The time until the next message of the same ordering key may go; null if the message has no key, or goes on
     * blocking it.
     */
    @Nullable
    Duration releaseKeyAfter(Target target) {
        return releasesKey() ? findQuietTime(target) : null;
    }

    /** How many attempts of the message have failed, including this one. */
    int failures() {
        return message.failures() + (result.isFailure() ? 1 : 0);
    }

    /**
     * Counts postponements and failures separately, so that one error behind a rate limit does not wait for an hour.
     */
    private int stepOfBackoff() {
        return Math.max(1, result.isPostponed() ? message.attempts() - failures() : failures());
    }

    /**
     * How long the key's next attempt must wait. It is the target's timeout if the target may still be working on this
     * message, because two attempts for one key must not overlap.
     */
    private Duration findQuietTime(Target target) {
        if (message.orderMode() == null) {
            return Duration.ZERO;
        }
        if (isLost()) { // The attempt's lease has expired, so its timeout has passed too.
            return Duration.ZERO;
        }
        boolean mayStillRun = result.mayStillRun() || nextState() == MessageState.UNCERTAIN;
        return mayStillRun ? target.timeout() : Duration.ZERO;
    }

    /**
     * Whether the attempt lets another message of the key be sent. In the modes {@code STRICT} and {@code ONCE}, only a
     * confirmed attempt does. In the other modes, every attempt does.
     */
    private boolean releasesKey() {
        EventOrder order = message.orderMode();
        return order != null && (result.isConfirmed() || !Ordering.isStrict(order));
    }

    private boolean isLost() {
        return duration == null;
    }

    public boolean isShorterThan(Duration limit) {
        return duration != null && duration.compareTo(limit) < 0;
    }

    /** The message's history with this attempt, as JSON. */
    String history() {
        Long millis = duration == null ? null : duration.toMillis();
        String code = result.code() == null ? null : result.code().value();
        String target = result.isConfirmed() ? null : message.target();
        return message.historyWith(new PastAttempt(
                startedAt, millis, result.isConfirmed(), code, target, result.summary(), result.answer()));
    }
}
