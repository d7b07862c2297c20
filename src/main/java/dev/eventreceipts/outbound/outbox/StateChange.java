package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.outbound.outbox.Attempt.Outcome;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an attempt changes in its message. Attempts that are stored together mostly cause equal changes, so one
 * statement can store them.
 *
 * @param delay the time until the next attempt; null unless the message is pending
 * @param releaseKeyAfter the time until the next message of the same ordering key may go; null if the message has no
 *     key, or goes on blocking it
 */
record StateChange(
        MessageState state,
        @Nullable Duration delay,
        @Nullable Duration releaseKeyAfter,
        String result,
        Outcome outcome,
        @Nullable Integer status,
        Attempt.Availability availability) {

    static StateChange after(FinishedAttempt finished, Target target) {
        Attempt attempt = finished.attempt();
        int attempts = finished.message().attempts();
        MessageState state = attempt.nextState(attempts, target.isIdempotent());
        Duration quietTime = findQuietTime(finished, state, target);
        Duration delay = state == MessageState.PENDING
                ? Collections.max(List.of(quietTime, attempt.delay(stepOfBackoff(finished))))
                : null;
        return new StateChange(
                state,
                delay,
                releasesKey(finished) ? quietTime : null,
                attempt.result(),
                attempt.outcome(),
                attempt.status(),
                attempt.availability());
    }

    /**
     * Starts the backoff again after a postponement, so that one error behind a rate limit does not wait for an hour.
     */
    private static int stepOfBackoff(FinishedAttempt finished) {
        int attempts = finished.message().attempts();
        int sinceBusy = finished.message().history().stream()
                .map(past -> Attempt.meansBusy(past.result()))
                .toList()
                .indexOf(true);
        return sinceBusy < 0 || Attempt.meansBusy(finished.attempt().result())
                ? attempts
                : Math.min(attempts, sinceBusy + 1);
    }

    /**
     * How long the key's next attempt must wait. It is the target's timeout if the target may still be working on this
     * message, because two attempts for one key must not overlap.
     */
    private static Duration findQuietTime(FinishedAttempt finished, MessageState nextState, Target target) {
        if (finished.message().orderMode() == null) {
            return Duration.ZERO;
        }
        if (finished.isLost()) { // The attempt's lease has expired, so its timeout has passed too.
            return Duration.ZERO;
        }
        boolean mayStillRun = finished.attempt().mayStillRun() || nextState == MessageState.UNCERTAIN;
        return mayStillRun ? target.timeout() : Duration.ZERO;
    }

    /**
     * Whether the attempt lets another message of the key be sent. In strict order, only a confirmed attempt does. In
     * the other modes, every attempt does.
     */
    private static boolean releasesKey(FinishedAttempt finished) {
        EventOrder order = finished.message().orderMode();
        if (order == EventOrder.STRICT) {
            return finished.attempt().isConfirmed();
        }
        return order != null;
    }
}
