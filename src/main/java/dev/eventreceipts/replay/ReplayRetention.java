package dev.eventreceipts.replay;

import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.SqlWriter;
import java.time.Instant;
import org.springframework.stereotype.Component;

/** What retention needs from the table of replays. */
@Component
public class ReplayRetention {

    private final SqlWriter writer;

    ReplayRetention(Database database) {
        this.writer = database.shared();
    }

    public boolean isAnyRunning() {
        return !writer.jdbc()
                .queryForList("select 1 from event_receipts_replay where state = 'RUNNING' limit 1")
                .isEmpty();
    }

    /** Removes the oldest replays that ended before a time in the caller's transaction, and returns how many. */
    public int removeEnded(Instant before, int limit) {
        return writer.deleteOldest("event_receipts_replay", "ended_at", before, limit);
    }
}
