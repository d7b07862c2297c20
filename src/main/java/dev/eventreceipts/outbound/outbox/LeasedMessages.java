package dev.eventreceipts.outbound.outbox;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one target that this instance has in memory. {@link Leases} adds them, {@link Slots} takes them and
 * hands their results back. This class is all that their threads share, apart from the {@link CircuitBreaker}.
 */
final class LeasedMessages {

    /**
     * After this time, the lease of a message that no slot has taken is cancelled, so that another instance can send
     * it.
     */
    private static final Duration MAX_WAIT_FOR_SLOT = Duration.ofSeconds(1);

    /** No further message is loaded while the loaded ones have this size, because each slot parses its event. */
    private static final long MAX_LOADED_BYTES = 2 * 1024 * 1024;

    private final InstantSource clock;

    /** The messages of the last lease that no slot has taken yet. */
    private final Deque<OutboxMessage> ready = new ArrayDeque<>();

    private final List<FinishedAttempt> finished = new ArrayList<>();

    /** The size of the messages that are ready or being sent. */
    private long loadedBytes;

    private Instant readyUntil = Instant.MIN;
    private boolean isClosed;

    LeasedMessages(InstantSource clock) {
        this.clock = clock;
    }

    synchronized void addReady(OutboxMessage message) {
        ready.add(message);
        loadedBytes += message.length();
        readyUntil = clock.instant().plus(MAX_WAIT_FOR_SLOT);
    }

    /** Returns the next message to send, or null. Call {@link #unload} after its attempt. */
    synchronized @Nullable OutboxMessage take() {
        return mayTakeReady() ? ready.poll() : null;
    }

    synchronized void unload(OutboxMessage message) {
        loadedBytes -= message.length();
    }

    synchronized void addFinished(FinishedAttempt attempt) {
        finished.add(attempt);
    }

    synchronized List<FinishedAttempt> drainFinished() {
        return drain(finished);
    }

    /** Removes the ready messages if no slot may take them any more. */
    synchronized List<OutboxMessage> drainUnsent() {
        if (mayTakeReady()) {
            return List.of();
        }
        ready.forEach(this::unload);
        return drain(ready);
    }

    /** From now on, no slot gets a message. */
    synchronized void close() {
        isClosed = true;
    }

    synchronized boolean wantsMore() {
        return !isClosed && ready.isEmpty() && freeBytes() > 0;
    }

    synchronized long freeBytes() {
        return MAX_LOADED_BYTES - loadedBytes;
    }

    synchronized int countReady() {
        return ready.size();
    }

    synchronized boolean isEmpty() {
        return ready.isEmpty() && finished.isEmpty();
    }

    private boolean mayTakeReady() {
        return !isClosed && clock.instant().isBefore(readyUntil);
    }

    private static <T> List<T> drain(Collection<T> items) {
        List<T> drained = List.copyOf(items);
        items.clear();
        return drained;
    }
}
