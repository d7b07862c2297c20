package dev.eventreceipts.support.database;

import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCallback;
import org.springframework.jdbc.core.PreparedStatementCreator;
import org.springframework.jdbc.core.PreparedStatementSetter;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Fails a commit that no standby has confirmed, and repeats an auto-committed statement that could not be serialized.
 * It also explains the failure of an insert into a table that lacks its key, and gives an auto-committed statement a
 * {@link NetworkTimeout}.
 */
final class PostgresTemplate extends JdbcTemplate {

    /**
     * The SQL state of the warning that no standby has confirmed a commit. The receiver's statements cause no other
     * warning, and a notice has a different state.
     */
    private static final String WARNING = "01000";

    private static final String SERIALIZATION_FAILURE = "40001";

    /** The SQL state of an {@code on conflict} that names a key which the table does not have. */
    private static final String NO_SUCH_KEY = "42P10";

    private final Dialect dialect;
    private final Duration maxIdleTime;

    PostgresTemplate(DataSource dataSource, Dialect dialect, Duration maxIdleTime) {
        super(dataSource);
        this.dialect = dialect;
        this.maxIdleTime = maxIdleTime;
        setIgnoreWarnings(false);
    }

    @Override
    protected void applyStatementSettings(Statement statement) throws SQLException {
        super.applyStatementSettings(statement);
        if (isAutoCommitted()) {
            NetworkTimeout.set(statement.getConnection());
        }
    }

    /** This is the template's last call before it releases the connection, also after an SQLException. */
    @Override
    protected void handleWarnings(Statement statement) throws SQLException {
        if (isAutoCommitted()) {
            NetworkTimeout.restore(statement.getConnection());
        }
        super.handleWarnings(statement);
    }

    private boolean isAutoCommitted() {
        return !TransactionSynchronizationManager.hasResource(obtainDataSource());
    }

    /**
     * If a commit waits for a standby and is cancelled, PostgreSQL reports success with a warning. A failover would
     * lose that commit: in a test, 243 of 2,130 acknowledged events. So this method turns the warning into a failure.
     */
    @Override
    protected void handleWarnings(@Nullable SQLWarning first) {
        for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
            if (WARNING.equals(warning.getSQLState())) {
                throw new DataAccessResourceFailureException("No standby has confirmed the commit", warning);
            }
        }
    }

    @Override
    protected DataAccessException translateException(String task, @Nullable String sql, SQLException failure) {
        if (!NO_SUCH_KEY.equals(failure.getSQLState())) {
            return super.translateException(task, sql, failure);
        }
        // The exception has no cause, because the log shows only the message of the innermost one.
        return new DataAccessResourceFailureException(
                "A table whose name begins with event_receipts_ lacks its primary key, so duplicates would not be"
                        + " recognized. A restore may be unfinished or may have failed; see the runbook database-restored");
    }

    @Override
    public <T extends @Nullable Object> T query(String sql, ResultSetExtractor<T> extractor) {
        return repeatIfNotSerializable(() -> super.query(sql, extractor));
    }

    @Override
    public <T extends @Nullable Object> T query(
            PreparedStatementCreator statement,
            @Nullable PreparedStatementSetter values,
            ResultSetExtractor<T> extractor) {
        return repeatIfNotSerializable(() -> super.query(statement, values, extractor));
    }

    @Override
    protected int update(PreparedStatementCreator statement, @Nullable PreparedStatementSetter values) {
        return repeatIfNotSerializable(() -> super.update(statement, values));
    }

    /** Batches run through this method. */
    @Override
    public <T extends @Nullable Object> T execute(String sql, PreparedStatementCallback<T> action) {
        return repeatIfNotSerializable(() -> super.execute(sql, action));
    }

    /**
     * An auto-committed statement has the default isolation level of the role or the pool, because a transaction would
     * cost two more round trips. It is repeated at read committed, where it cannot fail in the same way again.
     */
    private <T extends @Nullable Object> T repeatIfNotSerializable(Supplier<T> statement) {
        try {
            return statement.get();
        } catch (DataAccessException e) {
            boolean isConflict =
                    e.getCause() instanceof SQLException cause && SERIALIZATION_FAILURE.equals(cause.getSQLState());
            if (!isConflict || !isAutoCommitted()) {
                throw e;
            }
            return new TransactionTemplate(dialect.createTransactionManager(this)).execute(_ -> {
                dialect.beginOwnTransaction(this, maxIdleTime);
                return statement.get();
            });
        }
    }
}
