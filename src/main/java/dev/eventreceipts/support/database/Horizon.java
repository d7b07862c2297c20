package dev.eventreceipts.support.database;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The time before which no further receipt can appear. A receipt gets its time before its commit, so receipts do not
 * become visible in the order of their times. Two rules make the horizon exact:
 *
 * <ol>
 *   <li>Before a transaction writes receipts, it {@linkplain #hold holds} the horizon at their time until it ends.
 *   <li>It then checks that this time is at most {@link #LAG} old, and fails otherwise.
 * </ol>
 *
 * <p>A reader takes the database's time, and then looks for holds. A writer that it does not see has either ended, or
 * has yet to pass the check. So the horizon is the earlier of the oldest hold and the reader's time minus the lag. Only
 * the database's clock is involved, and transactions that write no receipts do not matter.
 */
public sealed interface Horizon permits H2Horizon, PostgresHorizon {

    /**
     * How far the horizon is at least behind the database's time. A delivery times out after four seconds, and the
     * {@link DatabaseClock} may be a second late, so the check fails no delivery that could still be acknowledged.
     */
    Duration LAG = Duration.ofSeconds(5);

    /**
     * Keeps the horizon from passing a time until the current transaction has ended.
     *
     * @throws org.springframework.dao.DataAccessException if the horizon may have passed that time already
     */
    void hold(JdbcTemplate jdbc, Instant time);

    /**
     * Returns the horizon. Only a snapshot that is taken afterwards has all earlier receipts. A standby has none,
     * because it sees no holds and may lag.
     */
    @Nullable
    Instant read(JdbcTemplate jdbc);
}
