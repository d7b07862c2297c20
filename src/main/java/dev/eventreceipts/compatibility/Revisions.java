package dev.eventreceipts.compatibility;

import dev.eventreceipts.contract.Declaration;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.DatabaseClock;
import dev.eventreceipts.database.SqlValues;
import dev.eventreceipts.database.SqlWriter;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** The table of revisions. Rows are only added, and only when a listener's contract changes, so it stays small. */
@Component
class Revisions {

    private static final String INSERT = """
            insert into event_receipts_revision (consumer, number, created_at, contract, declaration, origin, operator, reason)
            values (?, ?, ?, ?, ?, ?, ?, ?)""";

    /**
     * One version of a consumer's contract.
     *
     * @param contract as YAML
     * @param declaration the {@link Declaration#revision} of the declaration that this is, or that it changes
     * @param operator who has changed the declaration; null for the declaration itself
     */
    record Revision(
            Instant createdAt,
            String contract,
            String declaration,
            @Nullable String operator) {}

    private final SqlWriter writer;
    private final JdbcClient jdbc;
    private final DatabaseClock clock;

    Revisions(Database database, DatabaseClock clock) {
        this.writer = database.shared();
        this.jdbc = JdbcClient.create(writer.jdbc());
        this.clock = clock;
    }

    /** The revisions of a consumer, newest first. */
    List<Revision> find(String consumer) {
        return jdbc.sql("select * from event_receipts_revision where consumer = ? order by number desc")
                .param(consumer)
                .query((row, index) -> new Revision(
                        SqlValues.readInstant(row, "created_at"),
                        row.getString("contract"),
                        row.getString("declaration"),
                        row.getString("operator")))
                .list();
    }

    /** Changes whenever any receiver adds a revision. */
    long count() {
        return jdbc.sql("select count(*) from event_receipts_revision")
                .query(Long.class)
                .single();
    }

    /** Makes other callers wait until this transaction ends, on all receivers. */
    void lock() {
        jdbc.sql("select consumer from event_receipts_revision where number = 1 order by consumer for update")
                .query(String.class)
                .list();
    }

    /**
     * Adds a revision in the caller's transaction. Call {@link #lock} first. Two receivers that start with the same new
     * listener may both add its first revision; one of them is skipped.
     */
    void add(Declaration declared, String contract, @Nullable String operator, @Nullable String reason) {
        String consumer = declared.contract().id();
        @Nullable
        Object[] row = {
            consumer,
            find(consumer).size() + 1L,
            SqlValues.timestamp(clock.instant()),
            contract,
            declared.revision(),
            declared.origin(),
            operator,
            reason
        };
        writer.insertMissing(INSERT, Collections.singletonList(row));
    }
}
