package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The messages of one consumer that this instance has in memory. {@link LeaseManager} adds them, {@link SenderPool}
 * takes them, and {@link AttemptRunner} hands their results back. This class is all that their threads share, apart
 * from the {@link LeasePlanner}.
 */
final class LeasedMessages {

    /**
     * How long a message may wait for a free thread of the {@link SenderPool}. Its lease is then cancelled, so that
     * another instance can send it.
     */
    private static final Duration MAX_WAIT_FOR_SLOT = Duration.ofSeconds(1);

    /**
     * The size of the loaded messages at which loading pauses. It limits memory use, because each sending thread parses
     * its event.
     */
    private static final long MAX_LOADED_BYTES = 2 * 1024 * 1024;

    private final InstantSource clock;

    /** The leased messages that no sending thread has taken yet, the oldest first. */
    private final Deque<Ready> ready = new ArrayDeque<>();

    private final List<Attempt> finished = new ArrayList<>();

    /** The messages of batches that have failed. */
    private final List<OutboxMessage> rolledBack = new ArrayList<>();

    /** The size of the messages that are ready or being sent. */
    private long loadedBytes;

    /** The messages of a lease that was planned before this time are not sent. */
    private Instant revokedAt = Instant.MIN;

    private boolean isClosed;

    /** @param until the end of its wait for a sending thread */
    private record Ready(OutboxMessage message, Instant plannedAt, Instant until) {}

    LeasedMessages(InstantSource clock) {
        this.clock = clock;
    }

    synchronized void addReady(List<OutboxMessage> leased, Instant plannedAt) {
        Instant until = clock.instant().plus(MAX_WAIT_FOR_SLOT);
        leased.forEach(message -> ready.add(new Ready(message, plannedAt, until)));
        loadedBytes += leased.stream().mapToLong(OutboxMessage::length).sum();
    }

    /**
     * Returns the next messages that may be sent together, if any. Call {@link #unload} for each of them afterwards.
     */
    synchronized List<OutboxMessage> takeBatch(int limit) {
        if (!mayTakeReady()) {
            return List.of();
        }
        long joinable = ready.stream()
                .limit(limit)
                .takeWhile(each -> each.message.mayJoinBatch())
                .count();
        long size = Math.max(1, joinable); // A first message that may not join a batch is sent alone.
        return Stream.generate(() -> ready.remove().message).limit(size).toList();
    }

    synchronized void unload(OutboxMessage message) {
        loadedBytes -= message.length();
    }

    synchronized void addFinished(List<Attempt> attempts) {
        finished.addAll(attempts);
    }

    synchronized List<Attempt> drainFinished() {
        return drain(finished);
    }

    synchronized void addRolledBack(List<OutboxMessage> batch) {
        rolledBack.addAll(batch);
    }

    synchronized List<OutboxMessage> drainRolledBack() {
        return drain(rolledBack);
    }

    /**
     * Removes and returns the messages that still wait for a sending thread, if they have waited too long or the worker
     * is stopping. The caller cancels their lease.
     */
    synchronized List<OutboxMessage> drainUnsent() {
        if (mayTakeReady()) {
            return List.of();
        }
        List<OutboxMessage> unsent = drain(ready).stream().map(Ready::message).toList();
        unsent.forEach(this::unload);
        return unsent;
    }

    /**
     * Leaves the messages that wait for a sending thread to {@link #drainUnsent}, and also those of a lease that is
     * under way.
     */
    synchronized void revokeReady() {
        revokedAt = clock.instant();
    }

    /** Whether {@link #revokeReady} applies to a lease that was planned at this time. */
    synchronized boolean isRevoked(Instant plannedAt) {
        return plannedAt.isBefore(revokedAt);
    }

    /** Stops handing out messages: from now on, {@link #takeBatch} returns nothing. */
    synchronized void close() {
        isClosed = true;
    }

    synchronized boolean wantsMore() {
        return !isClosed && freeBytes() > 0;
    }

    synchronized long freeBytes() {
        return MAX_LOADED_BYTES - loadedBytes;
    }

    synchronized int countReady() {
        return ready.size();
    }

    synchronized boolean isEmpty() {
        return ready.isEmpty() && finished.isEmpty() && rolledBack.isEmpty();
    }

    private boolean mayTakeReady() {
        Ready oldest = ready.peek();
        return oldest != null
                && !isClosed
                && !isRevoked(oldest.plannedAt)
                && clock.instant().isBefore(oldest.until);
    }

    private static <T> List<T> drain(Collection<T> items) {
        List<T> drained = List.copyOf(items);
        items.clear();
        return drained;
    }
}
