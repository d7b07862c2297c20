package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
import dev.eventreceipts.outbound.outbox.LeaseQuota.Queue;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether a consumer's target is available, and when an unavailable one may be tried again. It is thread-safe.
 *
 * <p>The circuit breaker opens when the target was unavailable for five different messages in a row. The target then
 * gets only single messages as probes, and the other messages wait without using up attempts. Each queue has its own
 * probes, because the fault may lie in the messages that have failed. The first attempt that finds the target available
 * closes the circuit breaker.
 *
 * <p>Apart from that, the target can {@linkplain #holdFor hold back} all messages, including probes. A success does not
 * end a hold, because its request was sent before the hold began.
 */
public final class CircuitBreaker {

    public static final int FAILURES_UNTIL_OPEN = 5;

    /**
     * While the circuit breaker is open, the delays between probes (single trial attempts) with new messages. The last
     * value repeats.
     */
    private static final List<Duration> NEW_PROBE_DELAYS =
            List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(30));

    private static final Duration RETRY_PROBE_DELAY = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(CircuitBreaker.class);

    private final String consumer;

    private final InstantSource clock;

    private final Set<UUID> failedInARow = new HashSet<>();

    private boolean isOpen;
    private int newProbes;
    private Instant nextNewProbeAt = Instant.MIN;
    private Instant nextRetryProbeAt = Instant.MIN;
    private Instant heldUntil = Instant.MIN;

    CircuitBreaker(String consumer, InstantSource clock) {
        this.consumer = consumer;
        this.clock = clock;
    }

    /** Lets no message through for this long, or for longer if an earlier hold says so. */
    synchronized void holdFor(Duration delay) {
        heldUntil = Collections.max(List.of(heldUntil, clock.instant().plus(delay)));
    }

    /** Zero if there is no hold. */
    synchronized Duration remainingHold() {
        Instant now = clock.instant();
        return now.isBefore(heldUntil) ? Duration.between(now, heldUntil) : Duration.ZERO;
    }

    synchronized void endHold() {
        heldUntil = Instant.MIN;
    }

    /** Whether the open circuit breaker lets a probe from this queue through now. */
    synchronized boolean isProbeDue(Queue queue) {
        return !clock.instant().isBefore(queue == Queue.NEW ? nextNewProbeAt : nextRetryProbeAt);
    }

    synchronized void attemptStarted(Queue queue) {
        if (isOpen) {
            scheduleProbe(queue);
        }
    }

    /** Returns whether this attempt has opened the circuit breaker. */
    synchronized boolean attemptEnded(UUID message, Availability availability) {
        if (availability == Availability.AVAILABLE) {
            close();
        } else if (!isOpen) {
            failedInARow.add(message);
            if (failedInARow.size() >= FAILURES_UNTIL_OPEN) {
                open();
                return true;
            }
        }
        return false;
    }

    synchronized boolean isOpen() {
        return isOpen;
    }

    /** Lets an open circuit breaker try one new message at once, because an operator has repaired the target. */
    synchronized void probeNow() {
        newProbes = 0;
        nextNewProbeAt = Instant.MIN;
    }

    /** Closes the circuit breaker and forgets its failures and its hold, although the target has not answered. */
    synchronized void reset() {
        failedInARow.clear();
        isOpen = false;
        endHold();
    }

    private void open() {
        isOpen = true;
        newProbes = 0;
        scheduleProbe(Queue.NEW);
        scheduleProbe(Queue.RETRIES);
        log.info(
                "The target of {} is unavailable or limits its rate, so its circuit breaker is open. The console shows the attempts",
                consumer);
    }

    private void close() {
        failedInARow.clear();
        if (isOpen) {
            isOpen = false;
            log.info("The target of {} answers again, so its circuit breaker is closed", consumer);
        }
    }

    private void scheduleProbe(Queue queue) {
        if (queue == Queue.RETRIES) {
            nextRetryProbeAt = clock.instant().plus(RETRY_PROBE_DELAY);
        } else {
            Duration delay = NEW_PROBE_DELAYS.get(Math.min(newProbes, NEW_PROBE_DELAYS.size() - 1));
            nextNewProbeAt = clock.instant().plus(delay);
            newProbes++;
        }
    }
}
