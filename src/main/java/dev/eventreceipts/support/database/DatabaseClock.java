package dev.eventreceipts.support.database;

import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.host.Stopwatch;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * The database's time, without a query for each delivery. All stored times come from it, so that an instance whose own
 * clock is wrong cannot make retention remove data early.
 */
@Component
public final class DatabaseClock {

    private static final Duration TOLERANCE = Duration.ofSeconds(1);

    private final Clock local;
    private final JdbcTemplate jdbc;

    /** How far the database's time is ahead of the steady clock. Setting the local clock does not change it. */
    private volatile Duration offset;

    DatabaseClock(Clock local, JdbcTemplate jdbc) {
        this.local = local;
        this.jdbc = jdbc;
        this.offset = readOffset();
    }

    /**
     * Returns the current time in whole microseconds. This is the local time, which advances more evenly, while it is
     * within a second of the database's time. Otherwise it is the database's time.
     */
    public Instant instant() {
        Instant own = local.instant();
        Instant database = Stopwatch.STEADY_CLOCK.instant().plus(offset);
        boolean agree = Duration.between(own, database).abs().compareTo(TOLERANCE) < 0;
        return agree ? own : database.truncatedTo(ChronoUnit.MICROS);
    }

    @Scheduled(fixedDelay = 10, timeUnit = TimeUnit.SECONDS)
    void synchronize() {
        Deadline deadline = Deadline.after(TOLERANCE);
        Duration read = readOffset();
        if (!deadline.hasPassed()) { // A slow answer is out of date.
            offset = read;
        }
    }

    private Duration readOffset() {
        OffsetDateTime now = jdbc.queryForObject("select current_timestamp", OffsetDateTime.class);
        return Duration.between(
                Stopwatch.STEADY_CLOCK.instant(), Objects.requireNonNull(now).toInstant());
    }
}
