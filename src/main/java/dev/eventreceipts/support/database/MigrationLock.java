package dev.eventreceipts.support.database;

import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Finds out who holds Flyway's advisory lock on PostgreSQL. The lock belongs to a session, so behind a pooler in
 * transaction mode, it can remain on a server connection that nobody will ever unlock.
 */
final class MigrationLock {

    /** Flyway's key is this number, "Flyway" in ASCII, plus the hash code of its history table's quoted name. */
    private static final long FIRST_KEY = 0x466C79776179L;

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
     * Whether a running migration holds the lock. Call it after Flyway has failed to acquire or to release its lock.
     *
     * @throws InvalidSetupException if a session holds the lock and does not migrate
     */
    static boolean isHeldByMigration(JdbcTemplate jdbc, String schema) {
        List<Holder> holders =
                jdbc.query(FIND_HOLDER, (row, number) -> new Holder(row.getInt(1), row.getBoolean(2)), key(schema));
        for (Holder holder : holders) {
            if (!holder.isMigrating()) {
                throw new InvalidSetupException(
                        "Flyway's lock is held by a database session that is not migrating. This happens if migrations"
                                + " run through a pooler in transaction mode, such as PgBouncer.",
                        "Set spring.flyway.url, spring.flyway.user and spring.flyway.password for a direct connection"
                                + " to PostgreSQL. Then release the lock with: select pg_terminate_backend(%s)"
                                        .formatted(holder.pid()));
            }
        }
        return !holders.isEmpty();
    }
}
