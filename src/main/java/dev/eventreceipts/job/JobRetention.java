package dev.eventreceipts.job;

import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.SqlWriter;
import java.time.Instant;
import org.springframework.stereotype.Component;

/** What retention needs from the table of jobs. */
@Component
public class JobRetention {

    private final SqlWriter writer;

    JobRetention(Database database) {
        this.writer = database.shared();
    }

    public boolean isAnyRunning() {
        return !writer.jdbc()
                .queryForList("select 1 from event_receipts_job where state = 'RUNNING' limit 1")
                .isEmpty();
    }

    /** Removes the oldest jobs that ended before a time in the caller's transaction, and returns how many. */
    public int removeEnded(Instant before, int limit) {
        return writer.deleteOldest("event_receipts_job", "ended_at", before, limit);
    }
}
