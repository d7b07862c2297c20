package dev.eventreceipts.support.database;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * Throttles a periodic query while it is expensive. As long as any transaction stays open, such as that of
 * {@code pg_dump}, PostgreSQL keeps the index entries of all messages that were sent since, and a query from the
 * beginning of an index range reads them all. This class is not thread-safe.
 */
public final class Pacer {

    /** The interval between searches as a multiple of their duration, so that they take 0.5% of the time. */
    private static final int PAUSE_FACTOR = 200;

    /** The longest interval. It is well below the minute after which a message is overdue. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

    private final InstantSource clock;

    /**
     * The durations of the last three searches. The shortest is used, because a single search may be slow only because
     * the machine is busy.
     */
    private final Duration[] lastDurations = {Duration.ZERO, Duration.ZERO, Duration.ZERO};

    private int oldest;
    private Instant dueAt;

    public Pacer(InstantSource clock) {
        this.clock = clock;
        this.dueAt = clock.instant();
    }

    public boolean isDue() {
        return !clock.instant().isBefore(dueAt);
    }

    public <T> T run(Supplier<T> search) {
        Instant start = clock.instant();
        T result = search.get();
        lastDurations[oldest] = Duration.between(start, clock.instant());
        oldest = (oldest + 1) % lastDurations.length;
        Duration cost = Collections.min(List.of(lastDurations));
        dueAt = start.plus(Collections.min(List.of(cost.multipliedBy(PAUSE_FACTOR), MAX_PAUSE)));
        return result;
    }
}
