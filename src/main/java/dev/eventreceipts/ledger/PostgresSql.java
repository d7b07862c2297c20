package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Ids;
import java.sql.SQLWarning;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * On PostgreSQL a group of first deliveries is one statement over arrays, a column each, and needs no transaction
 * around it. Measured with groups of 32: 8,600 events a second, with a batch of inserts 5,100.
 */
sealed class PostgresSql extends LedgerSql {

    /**
     * Makes this transaction's commit wait for the disk and report warnings, whatever the defaults are. Stronger
     * settings stay in force. Fails if {@code fsync} is off, by asking for a setting whose name says so. Every
     * transaction does this: settings change while a connection is open, and behind pgbouncer each transaction has
     * another connection.
     */
    private static final String DURABLE = """
            (select (current_setting('synchronous_commit') <> 'off' or set_config('synchronous_commit', 'on', true) <> '')
                and (current_setting('client_min_messages') <> 'error' or set_config('client_min_messages', 'warning', true) <> '')
                and current_setting(case current_setting('fsync') when 'on' then 'fsync' else 'fsync is off' end) <> '')""";

    /** With {@code is true}, PostgreSQL always hashes what was claimed, whatever size of group it has planned for. */
    private static final String IF_CLAIMED = "where (id in (select event from claimed)) is true order by id";

    private static final String INSERT_CLAIMED = "with claimed as (%s returning id, event), recorded as (%s)"
            .formatted(RECEIPTS.sql(""), EVENTS.sql(IF_CLAIMED));

    private static final String INSERT_MESSAGES = ", messages as (%s)"
            .formatted(MESSAGES.sql("where target is not null and (receipt in (select id from claimed)) is true"));

    private static final String SELECT_CLAIMED = " select id from claimed where " + DURABLE;

    /** Inserts the receipts that are free, and their events. Returns the ids of those receipts. */
    private static final String CLAIM = INSERT_CLAIMED + SELECT_CLAIMED;

    private static final String CLAIM_WITH_MESSAGES = INSERT_CLAIMED + INSERT_MESSAGES + SELECT_CLAIMED;

    /**
     * Locks the rows in the order of their ids: an UPDATE alone would lock them in the order of its plan. Has no join:
     * in a table that was analyzed while empty, PostgreSQL compared every row with every other, 13 s for 3,000 rows.
     * Instead, {@code width_bucket} finds a row's place among the sorted ids by binary search.
     */
    private static final String COUNT = """
            update event_receipts_receipt set last_repeated_at = ?,
                repeats = repeats + (?::bigint array)[width_bucket(id, ?::uuid array)],
                input_differed = input_differed or (?::boolean array)[width_bucket(id, ?::uuid array)]
            where id = any(array(select id from event_receipts_receipt where id = any(?) order by id for update)) and\s""";

    /**
     * Order and limit make PostgreSQL use the key. In a plain join, it read all events for each receipt if the table
     * was analyzed while empty.
     */
    private static final String EVENT_OF_RECEIPT =
            "lateral (select * from event_receipts_event where id >= r.event order by id limit 1)";

    private final String countSql;

    PostgresSql(DataSource dataSource) {
        this(new Statements(dataSource), COUNT + DURABLE, "commit");
    }

    private PostgresSql(Statements jdbc, String countSql, String commitSql) {
        super(jdbc, new Transactions(jdbc, commitSql), EVENT_OF_RECEIPT);
        this.countSql = countSql;
    }

    /**
     * If a commit waits for a standby and its statement is cancelled, PostgreSQL reports success with a warning. A
     * failover would lose what was committed, so that is a failure here. In a trial 243 of 2,130 acknowledged events
     * were lost.
     */
    private static final class Statements extends JdbcTemplate {

        /** These statements cause no other warning, and a notice has another code. */
        private static final String WARNING = "01000";

        Statements(DataSource dataSource) {
            super(dataSource);
            setIgnoreWarnings(false);
        }

        @Override
        protected void handleWarnings(@Nullable SQLWarning first) {
            for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
                if (WARNING.equals(warning.getSQLState())) {
                    throw new DataAccessResourceFailureException("No standby has confirmed the commit", warning);
                }
            }
        }
    }

    /** Commits by a statement, which has a timeout and reports warnings. */
    private static final class Transactions extends JdbcTransactionManager {

        private static final long serialVersionUID = 1;

        private final transient Statements jdbc;
        private final String commitSql;

        Transactions(Statements jdbc, String commitSql) {
            super(Objects.requireNonNull(jdbc.getDataSource()));
            this.jdbc = jdbc;
            this.commitSql = commitSql;
        }

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            jdbc.execute("select " + DURABLE + "; " + commitSql);
        }
    }

    /** Any number may write at the same time. They wait for a locked row as long as on H2. */
    @Override
    void takeTurn() {
        jdbc.execute(lockTimeoutSql(2000) + "; select " + DURABLE);
    }

    @Override
    String sql(BulkInsert<?> table) {
        return table.sql("");
    }

    @Override
    void insertNew(String insert, List<@Nullable Object[]> rows) {
        jdbc.batchUpdate(insert + " on conflict do nothing", rows);
    }

    String lockTimeoutSql(int milliseconds) {
        return "set local lock_timeout = " + milliseconds;
    }

    @Override
    <T> T write(Supplier<T> work) {
        return work.get();
    }

    /** The limit is in milliseconds and for this transaction alone: behind pgbouncer others use the same connection. */
    @Override
    <T> T writeWithoutWaiting(Supplier<T> work) {
        return transactions.execute(status -> {
            jdbc.execute(lockTimeoutSql(100));
            return work.get();
        });
    }

    @Override
    Collection<UUID> claim(Collection<Receipt> receipts) {
        List<@Nullable Object> parameters = RECEIPTS.parameters(receipts);
        parameters.addAll(EVENTS.parameters(events(receipts)));
        boolean hasMessages = receipts.stream().anyMatch(receipt -> receipt.target() != null);
        if (hasMessages) {
            parameters.addAll(MESSAGES.parameters(receipts));
        }
        return jdbc.queryForList(hasMessages ? CLAIM_WITH_MESSAGES : CLAIM, UUID.class, parameters.toArray());
    }

    /** The subqueries hide the number of events, and the limit that of receipts: both would start the JIT compiler. */
    @Override
    List<UUID> findIdsAbout(Collection<UUID> events) {
        return jdbc.queryForList("""
                select id from unnest((select ?::uuid array), (select ?::uuid array)) as event (lowest, highest),
                    lateral (select id from event_receipts_receipt where id between lowest and highest order by id limit 1000) as found""", UUID.class, ids(events, Ids::lowest), ids(events, Ids::highest));
    }

    @Override
    void count(Collection<Duplicates> duplicates, Instant now) {
        var receipts = ids(duplicates, Duplicates::receipt);
        jdbc.update(
                countSql,
                timestamp(now),
                BulkInsert.array(Long.class, duplicates, Duplicates::times),
                receipts,
                BulkInsert.array(Boolean.class, duplicates, Duplicates::differed),
                receipts,
                receipts);
    }

    /**
     * The schema may be on another node, which has settings of its own. Citus runs a statement there if it reads one of
     * the schema's tables. These statements read {@code turn}, which has one row.
     */
    static final class Citus extends PostgresSql {

        private static final String ON_ITS_NODE = ", (select from event_receipts_turn) as one_row";

        /** Citus passes on another node's warning about its standby only as a debug message, with the same code. */
        private static final String COMMIT =
                "select " + DURABLE + " from event_receipts_turn; set local client_min_messages = debug1; commit";

        private final String schema;

        Citus(DataSource dataSource, String schema) {
            super(new Statements(dataSource), COUNT + "true", COMMIT);
            this.schema = schema;
        }

        /** Names the schema, because it also runs after a handler, which may have changed the search path. */
        @Override
        String lockTimeoutSql(int milliseconds) {
            return super.lockTimeoutSql(milliseconds) + "; select set_config('lock_timeout', '" + milliseconds
                    + "', true), " + DURABLE + " from " + schema + ".event_receipts_turn";
        }

        /** Three inserts in one statement would involve all nodes, so that any node's outage would stop deliveries. */
        @Override
        Collection<UUID> claim(Collection<Receipt> receipts) {
            return inTransaction(() -> {
                Set<UUID> claimed = Set.copyOf(jdbc.queryForList(
                        RECEIPTS.sql(ON_ITS_NODE) + " returning id",
                        UUID.class,
                        RECEIPTS.parameters(receipts).toArray()));
                List<Receipt> first = receipts.stream()
                        .filter(receipt -> claimed.contains(receipt.id()))
                        .toList();
                if (!first.isEmpty()) {
                    jdbc.update(
                            EVENTS.sql(ON_ITS_NODE + " order by id"),
                            EVENTS.parameters(events(first)).toArray());
                    addMessages(first);
                }
                return claimed;
            });
        }

        /** Citus allows no {@code set_config} in an update, so the commit makes it durable. */
        @Override
        void count(Collection<Duplicates> duplicates, Instant now) {
            transactions.executeWithoutResult(status -> super.count(duplicates, now));
        }
    }
}
