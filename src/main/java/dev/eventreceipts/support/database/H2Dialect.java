package dev.eventreceipts.support.database;

import dev.eventreceipts.support.host.InvalidSetupException;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * H2, the embedded database for evaluation and tests. Only one transaction writes at a time, because H2 2.4.240 can
 * keep a row without its index entries if inserts, row locks and deletes of one key overlap. That happened twice in
 * five million inserts.
 */
final class H2Dialect implements Dialect {

    private static final Logger log = LoggerFactory.getLogger(H2Dialect.class);

    private final boolean allowInMemory;
    private final Horizon horizon = new H2Horizon();

    H2Dialect(boolean allowInMemory) {
        this.allowInMemory = allowInMemory;
    }

    @Override
    public void ensureDurability(JdbcTemplate jdbc) {
        // Spring Boot creates a database in memory if an application has H2 and no URL.
        boolean isInMemory = jdbc.queryForObject("select database_path()", String.class) == null;
        if (isInMemory) {
            if (!allowInMemory) {
                throw new InvalidSetupException(
                        "The database is H2 in memory: it would lose events that were acknowledged.",
                        "Set spring.datasource.url to a PostgreSQL database. To try the receiver out, set"
                                + " event-receipts.database.allow-in-memory=true instead.");
            }
            log.warn("The database is in memory, so all events are lost when the application ends");
        }
        // Writes each commit to the file at once. With H2's default delay, killing the process lost 9,000 acknowledged
        // rows.
        jdbc.execute("set write_delay 0");
    }

    @Override
    public boolean writersTakeTurns() {
        return true;
    }

    /** Returns false, because H2 closes its file if a thread is interrupted while it reads or writes. */
    @Override
    public boolean allowsInterrupts() {
        return false;
    }

    @Override
    public String jsonPlaceholder() {
        return "? format json";
    }

    @Override
    public boolean sendsStatementsTogether() {
        return false;
    }

    @Override
    public String withSocketTimeout(String url) {
        return url;
    }

    @Override
    public JdbcTemplate createJdbcTemplate(DataSource dataSource, Duration maxIdleTime) {
        return new JdbcTemplate(dataSource);
    }

    @Override
    public PlatformTransactionManager createTransactionManager(JdbcTemplate jdbc) {
        return new JdbcTransactionManager(Objects.requireNonNull(jdbc.getDataSource()));
    }

    /** Does nothing, because H2 sets the isolation level only for a whole session. Its default is read committed. */
    @Override
    public void beginOwnTransaction(Pipeline pipeline, Duration maxIdleTime) {}

    @Override
    public void commitAndBeginReading(Pipeline pipeline) {
        pipeline.execute("commit");
    }

    @Override
    public Optional<String> findOldSnapshot(JdbcTemplate jdbc) {
        return Optional.empty();
    }

    /** Does nothing, because an embedded database has no other instance that could wait for a lock. */
    @Override
    public void limitIdleTime(Pipeline pipeline, Duration limit) {}

    /** Does nothing, because H2 has no such setting. */
    @Override
    public void useCustomPlans(Pipeline pipeline) {}

    /** Does nothing, because H2 has no such setting. */
    @Override
    public void avoidScans(Pipeline pipeline) {}

    /** H2 sets the isolation level only for a whole session, so the previous level is restored. */
    @Override
    public <T> T inSnapshot(JdbcTemplate jdbc, Supplier<T> queries) {
        return jdbc.execute((Connection connection) -> {
            int previous = connection.getTransactionIsolation();
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            try {
                return queries.get();
            } finally {
                connection.setTransactionIsolation(previous);
            }
        });
    }

    /** Waits until nobody else writes, and makes all others wait until this transaction ends. */
    @Override
    public void beginWriting(Pipeline pipeline, Duration lockTimeout) {
        pipeline.execute("select id from event_receipts_turn for update");
    }

    /** Needs to do nothing, because {@link #ensureDurability} covers all statements. */
    @Override
    public String durable() {
        return "true";
    }

    @Override
    public boolean writesGroupInOneStatement() {
        return false;
    }

    @Override
    public Horizon horizon() {
        return horizon;
    }

    @Override
    public String failSql(String message) {
        return "signal('HY000', '%s')".formatted(message);
    }

    @Override
    public Set<UUID> insertAndReturnKeys(JdbcTemplate jdbc, Rows<?> rows, @Nullable Instant heldAt) {
        if (heldAt != null) {
            horizon.hold(jdbc, heldAt);
        }
        String insert = "select %s from final table (%s)".formatted(rows.keyColumn(), insertMissingSql(rows));
        return Set.copyOf(
                jdbc.queryForList(insert, UUID.class, rows.insertParameters().toArray()));
    }

    /**
     * Builds an insert that skips existing keys with {@code where not exists}, because H2 has {@code on conflict} only
     * in its PostgreSQL mode. This check cannot race, because only one transaction writes at a time.
     */
    private static String insertMissingSql(Rows<?> rows) {
        return rows.insertSql("unnest(" + String.join(", ", rows.arrayPlaceholders()) + ")")
                + " where not exists (select 1 from %1$s t where t.%2$s = input.%2$s)"
                        .formatted(rows.table(), rows.keyColumn());
    }

    @Override
    public void insertMissing(JdbcTemplate jdbc, Rows<?> rows) {
        jdbc.update(insertMissingSql(rows), rows.insertParameters().toArray());
    }

    @Override
    public void insertMissing(JdbcTemplate jdbc, String insert, String key, List<@Nullable Object[]> rows) {
        for (Object[] row : rows) {
            try {
                jdbc.update(insert, row);
            } catch (DuplicateKeyException _) {
                // The row exists. On H2, the transaction can go on after a failed statement.
            }
        }
    }

    @Override
    public String insertKeySql(String table, String key) {
        return "merge into %1$s (%2$s) key (%2$s) values (:%2$s)".formatted(table, key);
    }

    @Override
    public <T> void update(SqlWriter writer, Rows<T> rows, String assignments) {
        int values = rows.times().size() + rows.valueColumns().size();
        String set = assignments.formatted(Collections.nCopies(values, "?").toArray());
        String sql = "update %s set %s where %s = ?".formatted(rows.table(), set, rows.keyColumn());
        rows.itemsByKey().forEach((key, item) -> {
            List<@Nullable Object> parameters = new ArrayList<>();
            rows.times().forEach(time -> parameters.add(SqlValues.timestamp(time)));
            rows.valueColumns().forEach(column -> parameters.add(column.value().apply(item)));
            parameters.add(key);
            writer.jdbc().update(sql, parameters.toArray());
        });
    }

    /**
     * Uses {@code merge}, because H2 repeats a subquery of {@code update} for each row. That took seven seconds for
     * 1,000 rows.
     */
    @Override
    public String updateSelectedSql(String table, String key, String assignments, String select) {
        return "merge into %1$s using (%4$s) selected on %1$s.%2$s = selected.%2$s when matched then update set %3$s"
                .formatted(table, key, assignments, select);
    }

    @Override
    public String tableForJoin(String table, String primaryKey, String key) {
        return table;
    }

    @Override
    public List<UUID> findKeys(JdbcTemplate jdbc, String table, String key, List<KeyRange> ranges) {
        String select = "select %2$s from %1$s where %2$s between ? and ?".formatted(table, key);
        return ranges.stream()
                .flatMap(range -> jdbc.queryForList(select, UUID.class, range.lowest(), range.highest()).stream())
                .toList();
    }
}
