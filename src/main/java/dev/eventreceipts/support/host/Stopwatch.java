package dev.eventreceipts.support.host;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** Measures a duration. Unlike the difference of two times of day, it is not affected if the system's clock is set. */
public record Stopwatch(Instant start) {

    /** A clock that never jumps. Only the differences between its values have a meaning. */
    public static final InstantSource STEADY_CLOCK = () -> Instant.EPOCH.plusNanos(System.nanoTime());

    public static Stopwatch started() {
        return new Stopwatch(STEADY_CLOCK.instant());
    }

    public Duration elapsed() {
        return Duration.between(start, STEADY_CLOCK.instant());
    }

    public boolean startedAfter(Stopwatch other) {
        return start.isAfter(other.start);
    }
}
