package dev.eventreceipts.support.database;

import java.time.Duration;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * PostgreSQL with Citus and schema-based sharding. The receiver's schema may be on another node, which has settings of
 * its own. Citus runs a statement on that node if it reads one of the schema's tables. That is why these statements
 * read {@code event_receipts_turn}, which has one row.
 */
final class CitusDialect extends PostgresDialect {

    /**
     * Enables debug messages. If the Citus node that holds the receiver's schema warns that its standby has not
     * confirmed a commit, Citus forwards the warning only as a debug message, with the same SQL state.
     */
    private static final String REPORT_WARNINGS_OF_NODE = "set local client_min_messages = debug1";

    private final String schema;

    /** @param schema quoted for SQL */
    CitusDialect(String schema, boolean allowFsyncOff, boolean isOnLinux) {
        super(allowFsyncOff, isOnLinux);
        this.schema = schema;
    }

    /** Makes the commit durable also on the Citus node that holds the receiver's schema. */
    @Override
    String commitSql() {
        return "select " + durable() + " from event_receipts_turn; " + REPORT_WARNINGS_OF_NODE + "; commit";
    }

    @Override
    public void prepareCommit(Pipeline pipeline) {
        pipeline.execute(REPORT_WARNINGS_OF_NODE);
    }

    /**
     * Applies the transaction's settings also on the Citus node that holds the receiver's schema. The table name is
     * qualified, because this method also runs after an application's handler, which may have changed the search path.
     */
    @Override
    public void beginWriting(Pipeline pipeline, Duration lockTimeout) {
        super.beginWriting(pipeline, lockTimeout);
        pipeline.execute(settingsSql(lockTimeout) + " from " + schema + ".event_receipts_turn");
    }

    /**
     * Returns false. Several inserts in one statement would involve all nodes, so an outage of any node would stop
     * deliveries.
     */
    @Override
    public boolean writesGroupInOneStatement() {
        return false;
    }

    /**
     * Inserts the rows one by one, because Citus 13 fails on {@code insert … select} if a column's default is
     * {@code current_timestamp}.
     */
    @Override
    public void insertMissing(JdbcTemplate jdbc, Rows<?> rows) {
        insertMissing(jdbc, rows.insertOneSql(), rows.keyColumn(), rows.parametersOfEachRow());
    }

    /**
     * Runs the update in a transaction, whose commit is durable, because Citus allows no {@code set_config} in an
     * update.
     */
    @Override
    public <T> void update(SqlWriter writer, Rows<T> rows, String assignments) {
        writer.runAtomically(() -> updateInOneStatement(writer.jdbc(), rows, assignments, "true"));
    }
}
