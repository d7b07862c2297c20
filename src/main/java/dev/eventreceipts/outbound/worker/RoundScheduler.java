package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.Failures;
import dev.eventreceipts.outbound.outbox.Sequencer;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.transaction.CannotCreateTransactionException;

/**
 * Tracks the results of a {@link ConsumerWorker}'s rounds (the iterations of its loop). From them it derives when the
 * next round is due, and whether the worker is healthy. It is thread-safe.
 */
final class RoundScheduler {

    static final Duration STUCK_AFTER = Duration.ofSeconds(10);

    /** The longest pause of a worker that has unfinished work, or whose last iteration has failed. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** The worker's pause while the {@link Sequencer} has more ordering keys to check. */
    private static final Duration SEQUENCER_INTERVAL = Duration.ofMillis(2);

    private final InstantSource clock;
    private Duration pause = MAX_PAUSE;

    /** Since when a lock has kept the sequencer from checking some keys; null if the worker's last pass met no lock. */
    private @Nullable Instant blockedSince;

    /** Since when the worker has been trying to complete an iteration of its loop; null after a successful one. */
    private @Nullable Instant tryingSince;

    private boolean isFailing;

    RoundScheduler(InstantSource clock) {
        this.clock = clock;
    }

    synchronized void begin() {
        tryingSince = Objects.requireNonNullElse(tryingSince, clock.instant());
    }

    synchronized void succeed(Sequencer.Progress keys) {
        tryingSince = null;
        isFailing = false;
        pause = choosePause(keys);
    }

    synchronized void fail(Throwable failure) {
        isFailing = isStuck() && Failures.withCauses(failure).noneMatch(RoundScheduler::isLackOfConnection);
        pause = MAX_PAUSE;
    }

    /**
     * Whether the worker must run again without being woken up: its last iteration has failed, or has left ordering
     * keys that should be checked before the next poll.
     */
    synchronized boolean needsRepetition() {
        boolean hasFailed = tryingSince != null;
        boolean hasUncheckedKeys = !pause.equals(MAX_PAUSE);
        return hasFailed || hasUncheckedKeys;
    }

    /** How long the worker waits before the next iteration of its loop, if one is needed. */
    synchronized Duration pause() {
        return pause;
    }

    /** Whether the database has kept the worker from its work for ten seconds. */
    synchronized boolean isStuck() {
        return tryingSince != null && tryingSince.plus(STUCK_AFTER).isBefore(clock.instant());
    }

    /** Whether the worker is stuck because it gets errors, and not because it waits for a connection or an answer. */
    synchronized boolean isFailing() {
        return isFailing;
    }

    private Duration choosePause(Sequencer.Progress keys) {
        if (keys.hasMore()) {
            blockedSince = null;
            return SEQUENCER_INTERVAL;
        }
        if (keys.isBlocked()) {
            return choosePauseWhileBlocked();
        }
        blockedSince = null;
        return MAX_PAUSE;
    }

    /**
     * Chooses the pause while another transaction holds a lock that the sequencer needs. An instance usually releases
     * its lock within milliseconds, but a frozen one does not. So the worker pauses for as long as it has been blocked,
     * which doubles each pause.
     */
    private Duration choosePauseWhileBlocked() {
        Instant now = clock.instant();
        blockedSince = Objects.requireNonNullElse(blockedSince, now);
        return Collections.min(List.of(Duration.between(blockedSince, now).plus(SEQUENCER_INTERVAL), MAX_PAUSE));
    }

    private static boolean isLackOfConnection(Throwable failure) {
        return failure instanceof SQLTransientConnectionException
                || failure instanceof CannotGetJdbcConnectionException
                || failure instanceof CannotCreateTransactionException;
    }
}
