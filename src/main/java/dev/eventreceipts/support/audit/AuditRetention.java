package dev.eventreceipts.support.audit;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.FreeTexts;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Removes old entries of the audit log for retention, and personal data from them for erasures. */
@Component
public class AuditRetention implements FreeTexts {

    /** An export has no reason. Its free text is its filter, which is stored as the outcome. */
    private static final String FREE_TEXT = "case when action = 'export' then outcome else reason end";

    private final Database database;

    AuditRetention(Database database) {
        this.database = database;
    }

    /**
     * Removes the oldest entries and items from before a time in the caller's transaction. Returns the larger count.
     */
    public int removeEntries(Instant before, int limit) {
        return Math.max(
                database.shared().deleteOldest("event_receipts_audit_entry", "at", before, limit),
                database.shared().deleteOldest("event_receipts_audit_item", "at", before, limit));
    }

    /** Returns the time of the oldest entry or item from before a time. */
    public Optional<Instant> findOldest(Instant before) {
        return Stream.of("event_receipts_audit_entry", "event_receipts_audit_item")
                .flatMap(table -> database.shared().findOldest(table, "at", before).stream())
                .min(Instant::compareTo);
    }

    @Override
    public List<Text> findTextsBefore(UUID key, int limit) {
        return database.shared().findTextsBefore("event_receipts_audit_entry", "id", FREE_TEXT, key, limit);
    }

    @Override
    public void redact(Text found, UnaryOperator<String> redaction) {
        JdbcTemplate jdbc = database.shared().jdbc();
        // Another erasure may have changed the text since it was found.
        String lock = "select " + FREE_TEXT + " from event_receipts_audit_entry where id = ? for update";
        for (String text : jdbc.queryForList(lock, String.class, found.id())) {
            String redacted = redaction.apply(Objects.requireNonNull(text));
            jdbc.update("""
                    update event_receipts_audit_entry
                    set outcome = case when action = 'export' then ? else outcome end,
                        reason = case when action = 'export' then reason else ? end
                    where id = ?""", redacted, redacted, found.id());
        }
    }
}
