package dev.eventreceipts.audit;

import dev.eventreceipts.database.Database;
import java.time.Instant;
import org.springframework.stereotype.Component;

/** Removes old entries of the audit log for retention. */
@Component
public class AuditRetention {

    private final Database database;

    AuditRetention(Database database) {
        this.database = database;
    }

    /** Removes the oldest entries from before a time in the caller's transaction, and returns how many. */
    public int removeEntries(Instant before, int limit) {
        return database.shared().deleteOldest("event_receipts_audit_entry", "at", before, limit);
    }
}
