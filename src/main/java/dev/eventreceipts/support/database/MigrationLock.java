package dev.eventreceipts.support.database;

import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Duration;
import java.util.Optional;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Finds out who holds Flyway's advisory lock on PostgreSQL. The lock belongs to a session, so behind a pooler in
 * transaction mode, it can remain on a server connection that nobody will ever unlock.
 */
final class MigrationLock {

    /** Flyway's key is this number, "Flyway" in ASCII, plus the hash code of its history table's quoted name. */
    private static final long FIRST_KEY = 0x466C79776179L;

    private static final Duration MAX_IDLE_TIME = Duration.ofSeconds(20);

    /**
     * Finds the session that holds the lock. It counts as migrating if it holds or awaits a lock for DDL, or runs a
     * long statement.
     */
    private static final String FIND_HOLDER = """
            select pid,
                exists (select from pg_locks ddl where ddl.pid = held.pid and ddl.locktype = 'relation'
                    and ddl.mode not in ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock'))
                or exists (select from pg_stat_activity work where work.pid = held.pid and work.state = 'active'
                    and work.query_start < now() - interval '1 second')
            from pg_locks held
            where locktype = 'advisory' and granted and (classid::bigint << 32 | objid::bigint) = ?
                and database = (select oid from pg_database where datname = current_database())""";

    private record Holder(int pid, boolean isMigrating) {}

    private MigrationLock() {}

    static long key(String schema) {
        return FIRST_KEY + (Database.quote(schema) + "." + Database.quote(SchemaMigrator.HISTORY)).hashCode();
    }

    /**
     * Whether another instance's migration holds the lock, or held it when this method was called. A healthy migration
     * looks idle between two statements, so an idle holder is watched until it continues or releases the lock.
     *
     * @throws InvalidSetupException if one session holds the lock for 20 seconds without migrating
     */
    static boolean isHeldByMigration(JdbcTemplate jdbc, String schema) {
        Optional<Holder> holder = findHolder(jdbc, schema);
        if (holder.isEmpty()) {
            return false;
        }
        Deadline deadline = Deadline.after(MAX_IDLE_TIME);
        while (!holder.get().isMigrating() && holder.equals(findHolder(jdbc, schema))) {
            if (deadline.hasPassed()) {
                throw new InvalidSetupException(
                        "Flyway's lock is held by a database session that is not migrating. This happens if migrations"
                                + " run through a pooler in transaction mode, such as PgBouncer.",
                        "Set spring.flyway.url, spring.flyway.user and spring.flyway.password for a direct connection"
                                + " to PostgreSQL. Then release the lock with: select pg_terminate_backend(%s)"
                                        .formatted(holder.get().pid()));
            }
            jdbc.execute("select pg_sleep(0.2)");
        }
        return true;
    }

    private static Optional<Holder> findHolder(JdbcTemplate jdbc, String schema) {
        return DataAccessUtils.optionalResult(
                jdbc.query(FIND_HOLDER, (row, _) -> new Holder(row.getInt(1), row.getBoolean(2)), key(schema)));
    }
}
