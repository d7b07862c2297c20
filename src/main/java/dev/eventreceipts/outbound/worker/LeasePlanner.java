package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
import dev.eventreceipts.outbound.outbox.LeaseQuota;
import dev.eventreceipts.outbound.outbox.LeaseQuota.Queue;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides how many messages of a consumer its target gets, and from which queue. It uses no database, starts no thread,
 * and is thread-safe. A <em>slot</em> is the capacity for one concurrent attempt; see {@link SenderPool}.
 *
 * <p><b>New messages go first</b>, so that events that keep failing do not hold up the others. Retries go first in
 * every fourth lease, and at first take no more than half of the slots. Each confirmed retry allows one more, until one
 * slot is left for new messages, so that the backlog of an outage drains quickly. Any failed attempt resets that.
 *
 * <p><b>Messages are prefetched for a quick handler</b>, so that it can take the next one at once. Each quick success
 * adds one message per slot, up to sixteen. One slow or failed attempt resets that to one. The queue of prefetched
 * messages is refilled when it is half empty, so that no slot waits for the database.
 *
 * <p><b>An unavailable target gets only probes</b>, when its {@link CircuitBreaker} allows them.
 */
final class LeasePlanner {

    private static final int LEASES_PER_RETRY_TURN = 4;
    private static final int MAX_MESSAGES_PER_SLOT = 16;

    private final int concurrency;

    private final int batchSize;
    private final CircuitBreaker breaker;

    /** The messages that are leased, and the queue that each has come from. */
    private final Map<UUID, Queue> sending = new HashMap<>();

    /** The batch size, or less while the handler is slow. */
    private int batchLimit;

    private long leases;
    private int messagesPerSlot = 1;
    private long confirmedRetries;

    /**
     * @param concurrency the number of slots: how many attempts the consumer may make at the same time
     * @param batchSize the most messages of one attempt
     */
    LeasePlanner(int concurrency, int batchSize, CircuitBreaker breaker) {
        this.concurrency = concurrency;
        this.batchSize = batchSize;
        this.breaker = breaker;
        this.batchLimit = batchSize;
    }

    /**
     * Plans the next lease.
     *
     * @param messages how many messages the lease may cover in all
     * @return the quotas, which are filled in this order; empty if nothing may be leased
     */
    synchronized List<LeaseQuota> planLease(int messages) {
        if (messages == 0 || !breaker.remainingHold().isZero()) {
            return List.of();
        }
        leases++;
        int retryLimit = Math.min(messages, maxRetries() - Collections.frequency(sending.values(), Queue.RETRIES));
        Stream<LeaseQuota> quotas = breaker.isOpen() ? planProbes(retryLimit) : planQueues(messages, retryLimit);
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
        return Stream.of(new LeaseQuota(Queue.NEW, 1), new LeaseQuota(Queue.RETRIES, Math.min(1, retryLimit)))
                .filter(probe -> breaker.isProbeDue(probe.queue()));
    }

    private int maxRetries() {
        long earned = Math.min(concurrency / 2 + confirmedRetries, (concurrency - 1L) * messagesPerSlot);
        return (int) Math.max(1, earned);
    }

    synchronized void countResult(Queue queue, boolean isConfirmed) {
        if (!isConfirmed) {
            confirmedRetries = 0;
        } else if (queue == Queue.RETRIES) {
            confirmedRetries++;
        }
    }

    /** Plans no lease for this long. */
    void holdFor(Duration delay) {
        breaker.holdFor(delay);
    }

    /** Limits later batches to the number of messages that the handler can process in time. */
    synchronized void limitBatches(long fitting) {
        batchLimit = Math.clamp(fitting, 1, batchSize);
    }

    synchronized int batchLimit() {
        return batchLimit;
    }

    /**
     * Returns how many messages the next lease should cover. When they are leased ahead, they and those that wait or
     * run never exceed sixteen for each slot, which bounds the calls that can still follow a pause. A listener that
     * takes lists gets no lease while messages wait, because the messages of a batch must have the same lease.
     *
     * @param freeSlots the attempts that could start now
     * @param ready the leased messages that wait for a slot
     */
    synchronized int countWanted(int freeSlots, int busySlots, int ready) {
        if (!isHandlerQuick() || batchSize > 1) {
            return ready > 0 ? 0 : freeSlots * Math.max(messagesPerSlot, batchLimit);
        }
        int capacity = (freeSlots + busySlots) * messagesPerSlot - busySlots;
        return ready > capacity / 2 ? 0 : capacity - ready;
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
        breaker.attemptStarted(queue);
    }

    /** Forgets a message that has had no attempt of its own, and stops prefetching. */
    synchronized void attemptCancelled(UUID message) {
        sending.remove(message);
        messagesPerSlot = 1;
    }

    /** Frees the message's slot, and returns whether its result has opened the circuit breaker. */
    synchronized boolean attemptEnded(UUID message, Availability availability) {
        sending.remove(message);
        return breaker.attemptEnded(message, availability);
    }
}
