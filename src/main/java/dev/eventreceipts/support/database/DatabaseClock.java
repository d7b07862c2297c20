package dev.eventreceipts.support.database;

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

    /** The database's time when {@link System#nanoTime} was 0. Setting the local clock does not change it. */
    private volatile Instant origin;

    DatabaseClock(Clock local, JdbcTemplate jdbc) {
        this.local = local;
        this.jdbc = jdbc;
        this.origin = readOrigin();
    }

    /**
     * Returns the current time in whole microseconds. This is the local time, which advances more evenly, while it is
     * within a second of the database's time. Otherwise it is the database's time.
     */
    public Instant instant() {
        Instant own = local.instant();
        Instant database = origin.plusNanos(System.nanoTime());
        boolean agree = Duration.between(own, database).abs().compareTo(TOLERANCE) < 0;
        return agree ? own : database.truncatedTo(ChronoUnit.MICROS);
    }

    @Scheduled(fixedDelay = 10, timeUnit = TimeUnit.SECONDS)
    void synchronize() {
        long start = System.nanoTime();
        Instant read = readOrigin();
        if (System.nanoTime() - start < TOLERANCE.toNanos()) { // A slow answer is out of date.
            origin = read;
        }
    }

    private Instant readOrigin() {
        OffsetDateTime now = jdbc.queryForObject("select current_timestamp", OffsetDateTime.class);
        return Objects.requireNonNull(now).toInstant().minusNanos(System.nanoTime());
    }
}
