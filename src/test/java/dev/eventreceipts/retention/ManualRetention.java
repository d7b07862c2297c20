package dev.eventreceipts.retention;

import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.DatabaseClock;
import dev.eventreceipts.ledger.Ledger;
import java.time.Duration;
import java.time.Instant;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs retention as if everything had expired. */
public final class ManualRetention {

    private ManualRetention() {}

    /** Removes the data of all events, all closed rejections and, if asked, all receipts. */
    public static void removeAll(RunningReceiver running, boolean receiptsToo) {
        Duration day = Duration.ofDays(1);
        RetentionJob job = new RetentionJob(
                new RetentionJob.Limits(day, receiptsToo ? day : null, null),
                running.bean(Ledger.class),
                running.bean(Database.class),
                running.bean(JdbcTemplate.class),
                running.bean(DatabaseClock.class));
        Instant later = Instant.now().plus(day.multipliedBy(2));
        boolean hasMore = true;
        while (hasMore) {
            hasMore = job.removeBatch(later);
        }
    }
}
