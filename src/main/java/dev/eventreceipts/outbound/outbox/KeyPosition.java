package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.EventOrder;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Where a message stands among the messages of its ordering key. These are the {@link Sequencer}'s rules, without the
 * database.
 *
 * @param isCounted whether the version is a count from the event's data, and not a time
 * @param version see {@link #versionOf}
 * @param place among the messages that arrived together
 */
record KeyPosition(EventOrder mode, boolean isCounted, long version, Instant arrivedAt, int place) {

    /** The version of a message that is ordered only by its arrival. */
    static final long NO_VERSION = Long.MIN_VALUE;

    /** What happens to a waiting message when it is the first of its key, from the best to the worst. */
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
        boolean isCertainlyOlder = isComparedByArrival(newestConfirmed)
                ? arrivedAt.getEpochSecond() < newestConfirmed.arrivedAt.getEpochSecond()
                : isCounted || version % 1_000_000 != 0 || second() < newestConfirmed.second();
        return mode == EventOrder.LATEST && isCertainlyOlder ? Turn.SUPERSEDED : Turn.OVERTAKEN;
    }

    boolean isOlderThan(KeyPosition other) {
        if (!isComparedByArrival(other)) {
            return version < other.version;
        }
        return arrivedAt.equals(other.arrivedAt) ? place < other.place : arrivedAt.isBefore(other.arrivedAt);
    }

    /**
     * If one of two events has no time, the arrivals of both count. One's arrival cannot be compared with the other's
     * time, because a delivery may take any time.
     */
    private boolean isComparedByArrival(KeyPosition other) {
        return !isCounted && (version == NO_VERSION || other.version == NO_VERSION);
    }

    private long second() {
        return Math.floorDiv(version, 1_000_000);
    }
}
