package dev.eventreceipts.support.host;

import java.time.Duration;
import java.time.Instant;

/** The end of a time limit, by the {@linkplain Stopwatch#STEADY_CLOCK steady clock}. */
public record Deadline(Instant end) {

    public static final Deadline PASSED = after(Duration.ZERO);

    public static Deadline after(Duration limit) {
        return new Deadline(Stopwatch.STEADY_CLOCK.instant().plus(limit));
    }

    public boolean hasPassed() {
        return remainingNanos() <= 0;
    }

    /** The time that is left, for the JDK's methods that wait; negative once the deadline has passed. */
    public long remainingNanos() {
        return Duration.between(Stopwatch.STEADY_CLOCK.instant(), end).toNanos();
    }
}
