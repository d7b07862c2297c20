package dev.eventreceipts.core.revision;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.RecordMapper;
import dev.eventreceipts.support.database.SqlValues;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Stores how many events a consumer has missed, and which of those incidents a person has dismissed. */
@Component
public class GapCountTable {

    private final Database database;

    /**
     * How many events of a gap are missing.
     *
     * @param lastReplayAt the end of the last replay that the count takes into account
     */
    public record Count(
            long total, boolean complete, @Nullable String warning, Instant lastReplayAt) {

        public static final Count NOTHING_MISSING = new Count(0, true, null, Instant.EPOCH);

        public boolean isOpen() {
            return total > 0 || !complete;
        }
    }

    public record Key(String consumer, String cause) {}

    GapCountTable(Database database) {
        this.database = database;
    }

    public Optional<Count> find(String consumer, String cause) {
        return database.shared()
                .sql(
                        "select total, complete, warning, last_replay_at as lastReplayAt from event_receipts_gap_count where consumer = ? and cause = ?")
                .params(consumer, cause)
                .query(new RecordMapper<>(Count.class))
                .optional();
    }

    public Set<Key> findKeysWithPrefix(String prefix) {
        return Set.copyOf(database.reader()
                .query(
                        "select consumer, cause from event_receipts_gap_count where cause like ?",
                        new RecordMapper<>(Key.class),
                        prefix + "%"));
    }

    /** Stores a count. Returns false and changes nothing if the gap is closed. */
    public boolean store(String consumer, String cause, Count count) {
        String insert = "insert into event_receipts_gap_count (consumer, cause) values (?, ?)";
        String update = """
                update event_receipts_gap_count set total = ?, complete = ?, warning = ?, last_replay_at = ?
                where consumer = ? and cause = ? and (total > 0 or not complete)""";
        return database.inWriteTransaction(() -> {
            database.shared()
                    .insertMissing(
                            insert, "consumer, cause", List.<@Nullable Object[]>of(new Object[] {consumer, cause}));
            int updated = database.shared()
                    .jdbc()
                    .update(
                            update,
                            count.total,
                            count.complete,
                            count.warning,
                            SqlValues.timestamp(count.lastReplayAt),
                            consumer,
                            cause);
            return updated > 0;
        });
    }
}
