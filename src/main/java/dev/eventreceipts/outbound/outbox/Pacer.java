package dev.eventreceipts.outbound.outbox;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Throttles a periodic query while it is expensive. As long as any transaction stays open, such as that of
 * {@code pg_dump}, PostgreSQL keeps the index entries of all messages that were sent since, and a query from the
 * beginning of an index range reads them all. This class is not thread-safe.
 */
final class Pacer {

    /** The interval between searches as a multiple of their duration, so that they take 0.5% of the time. */
    private static final int PAUSE_FACTOR = 200;

    /** The longest interval. It is well below the minute after which a message is overdue. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

    private final LongSupplier nanoTime;

    /**
     * The durations of the last three searches. The shortest is used, because a single search may be slow only because
     * the machine is busy.
     */
    private final long[] lastDurations = new long[3];

    private int oldest;
    private long dueAt;

    Pacer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.dueAt = nanoTime.getAsLong();
    }

    boolean isDue() {
        return nanoTime.getAsLong() - dueAt >= 0;
    }

    <T> T run(Supplier<T> search) {
        long start = nanoTime.getAsLong();
        T result = search.get();
        lastDurations[oldest] = nanoTime.getAsLong() - start;
        oldest = (oldest + 1) % lastDurations.length;
        long cost = Arrays.stream(lastDurations).min().orElseThrow();
        dueAt = start + Math.min(PAUSE_FACTOR * cost, MAX_PAUSE.toNanos());
        return result;
    }
}
