package dev.eventreceipts.support.database;

import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A hold is a shared advisory lock, whose key has the id of one of the receiver's tables in its upper half and the time
 * in seconds in its lower half. Nobody waits for these locks; they are only read from {@code pg_locks}.
 *
 * <p>Unlike {@code pg_stat_activity}, that view shows every role's rows to every role. The lock belongs to the
 * transaction, so it works behind pgbouncer. It is released only after the commit has become visible, which includes
 * the wait for a synchronous standby.
 */
public final class PostgresHorizon implements Horizon {

    /** Tells receivers apart that have their own schemas in one database. */
    static final String TABLE_ID = "'event_receipts_turn'::regclass::oid";

    /**
     * The {@code case} makes the check follow the lock. Plain SQL cannot raise an error, so the condition then reads a
     * setting that does not exist, and whose name is the error message.
     */
    private static final String HOLD = """
            (select current_setting(case
                when held is null then 'fsync'
                when not pg_try_advisory_xact_lock_shared((%1$s::bigint << 32) | floor(extract(epoch from held))::bigint)
                    then 'another application has an advisory lock of the receiver'
                when held < clock_timestamp() - interval '%2$d seconds'
                    then 'the receipts took over %2$d seconds to reach the database, or its clock has jumped'
                else 'fsync' end) <> ''
            from (select %3$s::timestamptz) as hold (held))""";

    private static final String READ = """
            select case when not pg_is_in_recovery()
                then least(statement_timestamp() - interval '%d seconds', to_timestamp(min(objid::bigint))) end
            from pg_locks
            where locktype = 'advisory' and classid = %s and objsubid = 1 and mode = 'ShareLock'
                and database = (select oid from pg_database where datname = current_database())""".formatted(LAG.toSeconds(), TABLE_ID);

    PostgresHorizon() {}

    /**
     * Returns an SQL condition that does what {@link #hold} does, and so saves its round trip. It is always true, or
     * else it fails.
     *
     * @param placeholder the parameter for the time. If the time is null, the condition does nothing
     */
    public static String holdSql(String placeholder) {
        return HOLD.formatted(TABLE_ID, LAG.toSeconds(), placeholder);
    }

    @Override
    public void hold(JdbcTemplate jdbc, Instant time) {
        jdbc.queryForObject("select " + holdSql("?"), Boolean.class, SqlValues.timestamp(time));
    }

    @Override
    public @Nullable Instant read(JdbcTemplate jdbc) {
        OffsetDateTime horizon = jdbc.queryForObject(READ, OffsetDateTime.class);
        return horizon == null ? null : horizon.toInstant();
    }
}
