package dev.eventreceipts.operations.retention;

import dev.eventreceipts.core.ledger.LedgerRetention;
import dev.eventreceipts.support.database.DatabaseClock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Reports how long ago {@link Retention} last caught up. That time is stored in the database, so all instances report
 * the same, and a restart does not reset it.
 */
@Component
class RetentionMetrics {

    private final LedgerRetention ledgerRetention;
    private final DatabaseClock clock;

    private volatile double lagSeconds = Double.NaN;

    RetentionMetrics(LedgerRetention ledgerRetention, DatabaseClock clock, MeterRegistry registry) {
        this.ledgerRetention = ledgerRetention;
        this.clock = clock;
        TimeGauge.builder("event_receipts.retention.lag", () -> lagSeconds, TimeUnit.SECONDS)
                .description("How long ago retention last had nothing left to remove")
                .register(registry);
    }

    @Scheduled(fixedDelay = 15, timeUnit = TimeUnit.SECONDS)
    void refreshGauge() {
        Duration lag = Duration.between(ledgerRetention.findCaughtUpAt(), clock.instant());
        lagSeconds = Math.max(0, lag.toSeconds());
    }
}
