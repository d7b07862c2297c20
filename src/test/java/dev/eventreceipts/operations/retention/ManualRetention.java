package dev.eventreceipts.operations.retention;

import dev.eventreceipts.fixtures.RunningReceiver;
import java.time.Duration;
import java.time.Instant;
import org.springframework.beans.factory.BeanFactory;

/** Runs retention as if everything had expired. */
public final class ManualRetention {

    private ManualRetention() {}

    /** Removes one batch by the receiver's own limits. */
    public static void removeBatch(RunningReceiver running, Instant now) {
        removeBatch(running, running.bean(RetentionLimits.class), now);
    }

    /** @param receiver the receiver's own context in an application */
    public static void removeBatch(BeanFactory receiver, Instant now) {
        receiver.getBean(Retention.class).removeBatch(receiver.getBean(RetentionLimits.class), now);
    }

    public static void removeBatch(RunningReceiver running, RetentionLimits limits, Instant now) {
        running.bean(Retention.class).removeBatch(limits, now);
    }

    /** Removes the data of all events, all closed rejections, all unhandled events and, if asked, all receipts. */
    public static void removeAll(RunningReceiver running, boolean receiptsToo) {
        Duration day = Duration.ofDays(1);
        RetentionLimits limits = new RetentionLimits(day, receiptsToo ? day : null, null, day);
        // The cutoff stays close to the present. In the next month, it would remove traffic rows that are still in use.
        Instant later = Instant.now().plus(day).plusSeconds(1);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = running.bean(Retention.class).removeBatch(limits, later) == Retention.Result.BEHIND;
        }
    }
}
