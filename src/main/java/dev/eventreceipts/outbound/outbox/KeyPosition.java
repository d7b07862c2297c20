package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.EventOrder;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Where a message stands among the messages of its ordering key. These are the {@link Sequencer}'s rules, without the
 * database.
 *
 * @param isCounted whether the version is a count from the event's data, and not a time
 * @param version see {@link #versionOf}
 */
record KeyPosition(EventOrder mode, boolean isCounted, long version, Instant arrivedAt) {

    /** The version of a message that is ordered only by its arrival. */
    private static final long NO_VERSION = Long.MIN_VALUE;

    /** What happens to a waiting message when it is the first of its key. */
    enum Turn {
        /** It is sent. */
        IN_ORDER,
        /** It is sent, and marked as overtaken, because the target has already confirmed a newer message. */
        OVERTAKEN,
        /** It is not sent. */
        SUPERSEDED
    }

    /**
     * The value by which the messages of a key are sorted: the count, or else the event's time in microseconds. Strict
     * order ignores the time, and sorts by arrival.
     *
     * @param arrivedAt replaces a later time, which cannot be true and would outrank all further events of the key
     */
    static long versionOf(EventOrder mode, @Nullable Long count, @Nullable OffsetDateTime time, Instant arrivedAt) {
        if (count != null) {
            return count;
        }
        if (time == null || mode == EventOrder.STRICT) {
            return NO_VERSION;
        }
        Instant trusted = time.toInstant().isAfter(arrivedAt) ? arrivedAt : time.toInstant();
        return TimeUnit.SECONDS.toMicros(trusted.getEpochSecond()) + TimeUnit.NANOSECONDS.toMicros(trusted.getNano());
    }

    /** Many providers send whole seconds, so a time without a fraction may mean any moment of its second. */
    Turn turnAfter(KeyPosition newestConfirmed) {
        if (!isOlderThan(newestConfirmed)) {
            return Turn.IN_ORDER;
        }
        boolean hasFraction = version != NO_VERSION && version % 1_000_000 != 0;
        boolean isCertainlyOlder = isCounted || hasFraction || second().isBefore(newestConfirmed.second());
        return mode == EventOrder.LATEST && isCertainlyOlder ? Turn.SUPERSEDED : Turn.OVERTAKEN;
    }

    private boolean isOlderThan(KeyPosition other) {
        return version == NO_VERSION ? arrivedAt.isBefore(other.arrivedAt) : version < other.version;
    }

    private Instant second() {
        Instant time = version == NO_VERSION ? arrivedAt : Instant.EPOCH.plus(version, ChronoUnit.MICROS);
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
