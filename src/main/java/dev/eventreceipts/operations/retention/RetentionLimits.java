package dev.eventreceipts.operations.retention;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * Retention periods, each at least an hour. Without a period, the data is stored forever. A plain number means days.
 *
 * @param data how long an event's data, projections, subject and extensions are stored after it was received, and a
 *     rejection after it was closed, such as {@code 30d}. The default is forever
 * @param receipts how long a receipt is stored after the last delivery of its event. A later delivery counts as new. A
 *     closed rejection is stored no longer than this either. The default is forever
 * @param audit how long an entry of the audit log is stored, and a replay or an erasure after it has ended. The default
 *     is forever
 * @param unhandled how long a provider's event of an unhandled type is stored after it was received. If the period for
 *     data is shorter, that period applies
 */
@ConfigurationProperties("event-receipts.retention")
public record RetentionLimits(
        @DurationUnit(ChronoUnit.DAYS) @Nullable Duration data,
        @DurationUnit(ChronoUnit.DAYS) @Nullable Duration receipts,
        @DurationUnit(ChronoUnit.DAYS) @Nullable Duration audit,
        @DurationUnit(ChronoUnit.DAYS) @DefaultValue("7d") Duration unhandled) {

    public RetentionLimits {
        if (Stream.of(data, receipts, audit, unhandled).anyMatch(age -> age != null && age.toHours() < 1)) {
            throw new IllegalArgumentException(
                    "Each period below event-receipts.retention must be at least an hour; omit it to use the default");
        }
    }

    /** The shorter of the periods for data and for receipts; null if neither is set. */
    @Nullable
    Duration maxAgeOfClosedRejections() {
        if (data == null || receipts == null) {
            return data == null ? receipts : data;
        }
        return shorter(data, receipts);
    }

    Duration maxAgeOfUnhandled() {
        return data == null ? unhandled : shorter(data, unhandled);
    }

    private static Duration shorter(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }
}
