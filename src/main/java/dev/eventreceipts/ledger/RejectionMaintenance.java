package dev.eventreceipts.ledger;

import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.DatabaseClock;
import dev.eventreceipts.database.SqlValues;
import dev.eventreceipts.database.SqlWriter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/** Measures the rejections in the background. Where the {@link RejectionQuota} runs short, it removes closed ones. */
@Component
class RejectionMaintenance {

    private static final Duration MEASURING_INTERVAL = Duration.ofMinutes(1);

    /** From this number on, open rejections are counted only when the space is measured. */
    private static final int MANY_OPEN = 10_000;

    private static final int BATCH_SIZE = 500;

    /** Other receivers may remove rejections too, so the space is measured again after this many batches. */
    private static final int MAX_BATCHES_PER_MEASUREMENT = 20;

    private static final Logger log = LoggerFactory.getLogger(RejectionMaintenance.class);

    private final RejectionQuota quota;
    private final SqlWriter writer;
    private final JdbcClient jdbc;
    private final DatabaseClock clock;

    private Instant measuredAt = Instant.EPOCH;
    private volatile long open;

    private record Closed(UUID id, long size) {}

    RejectionMaintenance(RejectionQuota quota, Database database, DatabaseClock clock, MeterRegistry registry) {
        this.quota = quota;
        this.writer = database.shared();
        this.jdbc = JdbcClient.create(writer.jdbc());
        this.clock = clock;
        Gauge.builder("event_receipts.rejections.open", () -> open)
                .description("Rejections that are neither resolved nor dismissed")
                .register(registry);
    }

    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    void run() {
        try {
            boolean isMeasurementDue = clock.instant().isAfter(measuredAt.plus(MEASURING_INTERVAL));
            if (isMeasurementDue || open < MANY_OPEN) {
                open = jdbc.sql("select count(*) from event_receipts_rejection where resolution = 'open'")
                        .query(Long.class)
                        .single();
            }
            if (isMeasurementDue) {
                makeSpace();
            }
        } catch (DataAccessException | TransactionException e) {
            log.debug("Rejection maintenance failed; retrying in 5 s", e);
        }
    }

    /** Removes the oldest closed rejections, until a tenth of each limit is free. */
    void makeSpace() {
        measure();
        for (String account : quota.accounts()) {
            while (quota.excess(account) > 0 && hasClosed(account) && removeOldestClosed(account)) {
                measure();
            }
        }
    }

    private void measure() {
        Map<String, Long> bytesByProducer = new HashMap<>();
        jdbc.sql("select coalesce(producer, ''), sum(size) from event_receipts_rejection group by producer")
                .query(row -> {
                    bytesByProducer.put(row.getString(1), row.getLong(2));
                });
        quota.reset(bytesByProducer);
        measuredAt = clock.instant();
    }

    /** Asks a small index. If the producer has none, the search for its oldest would read those of all others. */
    private boolean hasClosed(String account) {
        return jdbc.sql("""
                        select count(*) > 0 from event_receipts_rejection
                        where resolution in ('resolved', 'dismissed') and ? in ('', producer)""").param(account).query(Boolean.class).single();
    }

    /** Returns whether it has removed any. */
    private boolean removeOldestClosed(String account) {
        long excess = quota.excess(account);
        long freed = 0;
        for (int batch = 0; batch < MAX_BATCHES_PER_MEASUREMENT && freed < excess; batch++) {
            List<Closed> oldest = jdbc.sql("""
                            select id, size from event_receipts_rejection where closed_at is not null and ? in ('', producer)
                            order by closed_at limit ?""")
                    .params(account, BATCH_SIZE)
                    .query((row, number) -> new Closed(row.getObject("id", UUID.class), row.getLong("size")))
                    .list();
            if (oldest.isEmpty()) {
                break;
            }
            writer.inTransactionWithShortLockTimeout(
                    () -> jdbc.sql("delete from event_receipts_rejection where id = any(?) and resolution <> 'open'")
                            .param(SqlValues.ids(oldest.stream().map(Closed::id).toList()))
                            .update());
            freed += oldest.stream().mapToLong(Closed::size).sum();
        }
        return freed > 0;
    }
}
