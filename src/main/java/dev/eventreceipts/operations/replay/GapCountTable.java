package dev.eventreceipts.operations.replay;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.RecordMapper;
import dev.eventreceipts.support.database.SqlValues;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Stores what {@link MissedEventCounter} has counted, and which of its incidents a person has dismissed. */
@Component
class GapCountTable {

    private final Database database;

    /**
     * How many events of a gap are missing; see {@link ReplayPreview}.
     *
     * @param lastReplayAt the end of the last replay that the count takes into account
     */
    record Count(long total, boolean complete, @Nullable String warning, Instant lastReplayAt) {

        static final Count NOTHING_MISSING = new Count(0, true, null, Instant.EPOCH);

        boolean isOpen() {
            return total > 0 || !complete;
        }
    }

    GapCountTable(Database database) {
        this.database = database;
    }

    Optional<Count> find(String consumer, String cause) {
        return database.shared()
                .sql(
                        "select total, complete, warning, last_replay_at as lastReplayAt from event_receipts_gap_count where consumer = ? and cause = ?")
                .params(consumer, cause)
                .query(new RecordMapper<>(Count.class))
                .optional();
    }

    /** Stores a count. Returns false and changes nothing if the gap is closed. */
    boolean store(String consumer, String cause, Count count) {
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
