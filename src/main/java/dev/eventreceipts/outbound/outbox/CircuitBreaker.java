package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.outbound.outbox.Attempt.Availability;
import dev.eventreceipts.outbound.outbox.LeaseQuota.Queue;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how many messages a target gets, and from which queue. It uses no database, starts no thread, and is
 * thread-safe. A <em>slot</em> is the capacity for one concurrent attempt; see {@link SenderPool}.
 *
 * <p><b>New messages go first</b>, so that events that keep failing do not hold up the others. Retries go first in
 * every fourth lease, and at first take no more than half of the slots. Each confirmed retry allows one more, until one
 * slot is left for new messages, so that the backlog of an outage drains quickly. Any failed attempt resets that.
 *
 * <p><b>Messages are prefetched for a quick handler</b>, so that it can take the next one at once. Each quick success
 * adds one message per slot, up to sixteen. One slow or failed attempt resets that to one.
 *
 * <p><b>The circuit breaker opens</b> when the target was unavailable for five different messages in a row. The target
 * then gets only single messages as probes, and the other messages wait without using up attempts. Each queue has its
 * own probes, because the fault may lie in the messages that have failed. The first attempt that finds the target
 * available closes the circuit breaker.
 */
final class CircuitBreaker {

    static final int FAILURES_UNTIL_OPEN = 5;
    private static final int LEASES_PER_RETRY_TURN = 4;
    private static final int MAX_MESSAGES_PER_SLOT = 16;

    /**
     * While the circuit breaker is open, the delays between probes (single trial attempts) with new messages. The last
     * value repeats.
     */
    private static final List<Duration> NEW_PROBE_DELAYS =
            List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(30));

    private static final Duration RETRY_PROBE_DELAY = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(CircuitBreaker.class);

    private final String target;
    private final int concurrency;

    private final InstantSource clock;

    /** The messages that are leased, and the queue that each has come from. */
    private final Map<UUID, Queue> sending = new HashMap<>();

    private final Set<UUID> failedInARow = new HashSet<>();
    private int batchSize;
    private long leases;
    private int messagesPerSlot = 1;
    private long confirmedRetries;

    private boolean isOpen;
    private int newProbes;
    private Instant nextNewProbeAt = Instant.MIN;
    private Instant nextRetryProbeAt = Instant.MIN;

    /**
     * @param concurrency the number of slots: how many attempts the target may get at the same time
     * @param batchSize the most messages of one attempt. Retries and probes are leased in batches too, because
     *     postponed messages stay together
     */
    CircuitBreaker(String target, int concurrency, int batchSize, InstantSource clock) {
        this.batchSize = batchSize;
        this.target = target;
        this.concurrency = concurrency;
        this.clock = clock;
    }

    /**
     * Plans the next lease.
     *
     * @param messages how many messages the lease may cover in all
     * @return the quotas, which are filled in this order; empty if nothing may be leased
     */
    synchronized List<LeaseQuota> planLease(int messages) {
        if (messages == 0) {
            return List.of();
        }
        leases++;
        int retryLimit = Math.min(messages, maxRetries() - Collections.frequency(sending.values(), Queue.RETRIES));
        Stream<LeaseQuota> quotas = isOpen ? planProbes(retryLimit) : planQueues(messages, retryLimit);
        return quotas.filter(quota -> quota.limit() > 0).toList();
    }

    private Stream<LeaseQuota> planQueues(int newLimit, int retryLimit) {
        LeaseQuota newMessages = new LeaseQuota(Queue.NEW, newLimit);
        LeaseQuota retries = new LeaseQuota(Queue.RETRIES, retryLimit);
        boolean isRetryTurn = leases % LEASES_PER_RETRY_TURN == 0;
        return isRetryTurn ? Stream.of(retries, newMessages) : Stream.of(newMessages, retries);
    }

    /**
     * Plans a lease while the circuit breaker is open: at most one trial message (a probe) from each queue, if that
     * queue's probe delay has passed.
     */
    private Stream<LeaseQuota> planProbes(int retryLimit) {
        Instant now = clock.instant();
        LeaseQuota newProbe = new LeaseQuota(Queue.NEW, now.isBefore(nextNewProbeAt) ? 0 : batchSize);
        LeaseQuota retryProbe =
                new LeaseQuota(Queue.RETRIES, now.isBefore(nextRetryProbeAt) ? 0 : Math.min(batchSize, retryLimit));
        return Stream.of(newProbe, retryProbe);
    }

    private int maxRetries() {
        long earned = Math.min(concurrency / 2 + confirmedRetries, (concurrency - 1L) * messagesPerSlot);
        return (int) Math.max(1, earned) * batchSize;
    }

    synchronized void countResult(Queue queue, boolean isConfirmed) {
        if (!isConfirmed) {
            confirmedRetries = 0;
        } else if (queue == Queue.RETRIES) {
            confirmedRetries++;
        }
    }

    synchronized void leaseRetriesInBatchesOf(int size) {
        batchSize = size;
    }

    synchronized int messagesPerSlot() {
        return messagesPerSlot;
    }

    /** Whether the target is a handler whose last attempt succeeded quickly, so that messages are prefetched for it. */
    synchronized boolean isHandlerQuick() {
        return messagesPerSlot > 1;
    }

    /**
     * Adjusts how many messages are prefetched for each sending thread after a handler's attempt. Nothing is prefetched
     * if the concurrency is 1, because users then expect the handler to get messages in order, and the messages of one
     * lease are unordered.
     */
    synchronized void handlerEnded(boolean isQuickSuccess) {
        boolean mayGrow = isQuickSuccess && concurrency > 1;
        messagesPerSlot = mayGrow ? Math.min(messagesPerSlot + 1, MAX_MESSAGES_PER_SLOT) : 1;
    }

    synchronized boolean isSending(UUID message) {
        return sending.containsKey(message);
    }

    synchronized void attemptStarted(UUID message, Queue queue) {
        sending.put(message, queue);
        boolean isRestOfProbe =
                queue == Queue.NEW && batchSize > 1 && clock.instant().isBefore(nextNewProbeAt);
        if (isOpen && !isRestOfProbe) {
            scheduleProbe(queue);
        }
    }

    /** Forgets a message that has had no attempt of its own, and stops prefetching. */
    synchronized void attemptCancelled(UUID message) {
        sending.remove(message);
        messagesPerSlot = 1;
    }

    synchronized void attemptEnded(UUID message, Availability availability) {
        sending.remove(message);
        if (availability == Availability.AVAILABLE) {
            close();
        } else if (!isOpen) {
            failedInARow.add(message);
            if (failedInARow.size() >= FAILURES_UNTIL_OPEN) {
                open();
            }
        }
    }

    synchronized boolean isOpen() {
        return isOpen;
    }

    /** Lets an open circuit breaker try one new message at once, because an operator has repaired the target. */
    synchronized void probeNow() {
        newProbes = 0;
        nextNewProbeAt = Instant.MIN;
    }

    private void open() {
        isOpen = true;
        newProbes = 0;
        scheduleProbe(Queue.NEW);
        scheduleProbe(Queue.RETRIES);
        log.info(
                "The target {} is unavailable, so its circuit breaker is open. The console shows the failed attempts",
                target);
    }

    private void close() {
        failedInARow.clear();
        if (isOpen) {
            isOpen = false;
            log.info("The target {} answers again, so its circuit breaker is closed", target);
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
