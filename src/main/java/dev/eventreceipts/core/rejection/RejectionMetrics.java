package dev.eventreceipts.core.rejection;

import dev.eventreceipts.support.database.DatabaseClock;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Counts the open rejections in the background, so that a scrape of the metrics needs no query. */
@Component
class RejectionMetrics {

    /** From this number on, open rejections are counted only once per {@link #SLOW_INTERVAL}. */
    private static final int MANY_OPEN = 10_000;

    private static final Duration SLOW_INTERVAL = Duration.ofMinutes(1);

    private final RejectionQueries rejectionQueries;
    private final DatabaseClock clock;

    private Instant countedAt = Instant.EPOCH;
    private volatile long open;
    private volatile long unhandled;

    RejectionMetrics(RejectionQueries rejectionQueries, DatabaseClock clock, MeterRegistry registry) {
        this.rejectionQueries = rejectionQueries;
        this.clock = clock;
        Gauge.builder("event_receipts.rejections.open", () -> open)
                .description("Rejections that are neither resolved nor dismissed, without unhandled types")
                .register(registry);
        Gauge.builder("event_receipts.rejections.unhandled", () -> unhandled)
                .description("Stored events of providers whose types were unhandled when they arrived")
                .register(registry);
    }

    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    synchronized void count() {
        if (open + unhandled < MANY_OPEN || clock.instant().isAfter(countedAt.plus(SLOW_INTERVAL))) {
            open = sum(rejectionQueries.countOpenByCause());
            unhandled = sum(rejectionQueries.countUnhandledByCause());
            countedAt = clock.instant();
        }
    }

    private static long sum(Map<RejectionCause, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
