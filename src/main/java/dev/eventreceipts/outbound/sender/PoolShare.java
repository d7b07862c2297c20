package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits how many connections of the application's pool all handlers may use together. Consumers get connections in the
 * order in which they have asked. The last free connection goes only to a consumer that has none, so that one slow
 * consumer cannot starve the others, even those of the same handler.
 */
final class PoolShare {

    private final int size;

    private final BooleanSupplier hasSeveralConsumers;

    private final Map<String, Integer> reserved = new HashMap<>();
    private final Set<String> waiting = new LinkedHashSet<>();
    private int free;

    /** @param hasSeveralConsumers whether more than one consumer uses the pool, which changes with the contracts */
    PoolShare(int poolSize, BooleanSupplier hasSeveralConsumers) {
        // Handlers get less than half of the pool, so that each can take a second connection with REQUIRES_NEW and some
        // connections are still left.
        this.size = Math.max(1, (poolSize - 1) / 2);
        this.hasSeveralConsumers = hasSeveralConsumers;
        this.free = size;
    }

    /** How many connections a consumer that already has one must leave free. */
    private int spare() {
        return hasSeveralConsumers.getAsBoolean() ? 1 : 0;
    }

    int size() {
        return size;
    }

    int maxPerConsumer() {
        return Math.max(1, size - spare());
    }

    /** The smallest pool in which a consumer gets so many connections, and does not block the others. */
    int poolSizeFor(int concurrency) {
        return 2 * (concurrency + spare()) + 1;
    }

    /**
     * Reserves connections for a consumer. It waits up to a second for the first one.
     *
     * @return how many are reserved, from 0 to {@code wanted}
     */
    synchronized int reserve(String consumer, int wanted) throws InterruptedException {
        if (wanted <= 0) {
            return 0;
        }
        Deadline deadline = Deadline.after(Duration.ofSeconds(1));
        waiting.add(consumer);
        try {
            while (!findNext().equals(Optional.of(consumer))) {
                if (deadline.hasPassed()) {
                    return 0;
                }
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
            }
            int granted = Math.max(1, Math.min(wanted, free - spare()));
            reserved.merge(consumer, granted, Integer::sum);
            free -= granted;
            return granted;
        } finally {
            waiting.remove(consumer);
            notifyAll();
        }
    }

    private Optional<String> findNext() {
        return waiting.stream().filter(this::mayTakeConnection).findFirst();
    }

    private boolean mayTakeConnection(String consumer) {
        boolean hasConnection = reserved.getOrDefault(consumer, 0) > 0;
        int mustStayFree = hasConnection ? spare() : 0;
        return free > mustStayFree;
    }

    synchronized void release(String consumer, int connections) {
        reserved.merge(consumer, -connections, Integer::sum);
        free += connections;
        notifyAll();
    }
}
