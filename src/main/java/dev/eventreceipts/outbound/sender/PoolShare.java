package dev.eventreceipts.outbound.sender;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many connections of the application's pool all handlers may use together. Handlers get connections in the
 * order in which they have asked. The last free connection goes only to a handler that has none, so that one slow
 * handler cannot starve the others.
 */
final class PoolShare {

    private final int size;

    /** How many connections a handler that already has one must leave free. */
    private final int spare;

    private final Map<String, Integer> reserved = new HashMap<>();
    private final Set<String> waiting = new LinkedHashSet<>();
    private int free;

    PoolShare(int poolSize, int handlers) {
        // Handlers get less than half of the pool, so that each can take a second connection with REQUIRES_NEW and some
        // connections are still left.
        this.size = Math.max(1, (poolSize - 1) / 2);
        this.spare = handlers > 1 ? 1 : 0;
        this.free = size;
    }

    int size() {
        return size;
    }

    int maxPerHandler() {
        return Math.max(1, size - spare);
    }

    /** The smallest pool in which a handler gets so many connections, and does not block the other handlers. */
    int poolSizeFor(int concurrency) {
        return 2 * (concurrency + spare) + 1;
    }

    /**
     * Reserves connections for a handler. It waits up to a second for the first one.
     *
     * @return how many are reserved, from 0 to {@code wanted}
     */
    synchronized int reserve(String handler, int wanted) throws InterruptedException {
        if (wanted <= 0) {
            return 0;
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        waiting.add(handler);
        try {
            while (!findNext().equals(Optional.of(handler))) {
                long remaining = deadline - System.nanoTime();
                if (remaining <= 0) {
                    return 0;
                }
                TimeUnit.NANOSECONDS.timedWait(this, remaining);
            }
            int granted = Math.max(1, Math.min(wanted, free - spare));
            reserved.merge(handler, granted, Integer::sum);
            free -= granted;
            return granted;
        } finally {
            waiting.remove(handler);
            notifyAll();
        }
    }

    private Optional<String> findNext() {
        return waiting.stream().filter(this::mayTakeConnection).findFirst();
    }

    private boolean mayTakeConnection(String handler) {
        boolean hasConnection = reserved.getOrDefault(handler, 0) > 0;
        int mustStayFree = hasConnection ? spare : 0;
        return free > mustStayFree;
    }

    synchronized void release(String handler, int connections) {
        reserved.merge(handler, -connections, Integer::sum);
        free += connections;
        notifyAll();
    }
}
