package dev.eventreceipts.operations.retention;

import dev.eventreceipts.core.ledger.LedgerRetention;
import dev.eventreceipts.core.ledger.LedgerRetention.OldReceipt;
import dev.eventreceipts.core.rejection.RejectionRetention;
import dev.eventreceipts.outbound.outbox.MessageRetention;
import dev.eventreceipts.support.audit.AuditRetention;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.job.JobRetention;
import dev.eventreceipts.support.web.Position;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Sort.Direction;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Measures the retention lag: how long the oldest expired item has been waiting for {@link Retention} to remove it.
 * Each instance reads the tables itself and takes no locks, so the gauge is correct even while retention is blocked or
 * fails.
 */
@Component
class RetentionMetrics {

    private static final int PAGE_SIZE = 1_000;
    private static final int MAX_PAGES = 10;

    private final RetentionLimits limits;
    private final LedgerRetention ledger;
    private final RejectionRetention rejections;
    private final MessageRetention messages;
    private final JobRetention jobs;
    private final AuditRetention audit;
    private final DatabaseClock clock;

    private final ReceiptSearch dataSearch = new ReceiptSearch();
    private final ReceiptSearch receiptSearch = new ReceiptSearch();

    private volatile long lagSeconds;

    RetentionMetrics(
            RetentionLimits limits,
            LedgerRetention ledger,
            RejectionRetention rejections,
            MessageRetention messages,
            JobRetention jobs,
            AuditRetention audit,
            DatabaseClock clock,
            MeterRegistry registry) {
        this.limits = limits;
        this.ledger = ledger;
        this.rejections = rejections;
        this.messages = messages;
        this.jobs = jobs;
        this.audit = audit;
        this.clock = clock;
        TimeGauge.builder("event_receipts.retention.lag", () -> lagSeconds, TimeUnit.SECONDS)
                .description("How long ago the oldest item expired that retention has yet to remove")
                .register(registry);
    }

    @Scheduled(initialDelay = 15, fixedDelay = 15, timeUnit = TimeUnit.SECONDS)
    void refreshGauge() {
        lagSeconds = LongStream.of(
                        measureLag(
                                limits.data(),
                                cutoff -> dataSearch.findOldest(ledger.findProgress(), cutoff, this::findOldestData)),
                        measureLag(
                                limits.data(),
                                cutoff -> findOldestData(
                                        ledger.findByIds(messages.findFinishedHolding(PAGE_SIZE)), cutoff)),
                        measureLag(limits.data(), rejections::findOldestClosed),
                        measureLag(
                                limits.receipts(),
                                cutoff -> receiptSearch.findOldest(
                                        Position.BEGINNING, cutoff, ledger::findOldestExpired)),
                        measureLag(limits.receipts(), ledger::findOldestTombstone),
                        measureLag(limits.maxAgeOfUnhandled(), rejections::findOldestUnhandled),
                        measureLag(limits.audit(), jobs::findOldestEnded),
                        measureLag(limits.audit(), audit::findOldest))
                .reduce(0, Math::max);
    }

    /** Returns how many seconds ago the oldest item that the function finds has expired; 0 if nothing has expired. */
    private long measureLag(@Nullable Duration period, Function<Instant, Optional<Instant>> findOldestBefore) {
        if (period == null) {
            return 0;
        }
        Instant cutoff = clock.instant().minus(period);
        return findOldestBefore
                .apply(cutoff)
                .map(oldest -> Duration.between(oldest, cutoff).toSeconds())
                .orElse(0L);
    }

    /**
     * Returns the time of the oldest receipt whose event data has expired and can be removed, because no consumer's
     * unfinished message still needs it.
     */
    private Optional<Instant> findOldestData(List<OldReceipt> receipts, Instant cutoff) {
        Set<UUID> heldEvents =
                ledger.findByIds(messages.findUnfinished(ledger.findReceiptsOfSameRows(receipts))).stream()
                        .map(OldReceipt::eventKey)
                        .collect(Collectors.toSet());
        return receipts.stream()
                .filter(receipt -> !heldEvents.contains(receipt.eventKey()))
                .map(OldReceipt::recordedAt)
                .filter(cutoff::isAfter)
                .min(Instant::compareTo);
    }

    /**
     * Searches the old receipts page by page for the oldest one that retention should have processed. It may have to
     * pass a million receipts that must stay, so one search can span several refreshes of the gauge. Until it ends, the
     * gauge shows the result of the previous search.
     */
    private final class ReceiptSearch {

        private Position position = Position.BEGINNING;
        private Optional<Duration> lag = Optional.empty();

        Optional<Instant> findOldest(
                Position after, Instant cutoff, BiFunction<List<OldReceipt>, Instant, Optional<Instant>> findInPage) {
            if (Position.order(Direction.ASC).compare(position, after) < 0) {
                position = after;
            }
            for (int i = 0; i < MAX_PAGES; i++) {
                List<OldReceipt> page = ledger.findBetween(position, cutoff, PAGE_SIZE);
                Optional<Instant> oldest = findInPage.apply(page, cutoff);
                if (oldest.isPresent() || page.size() < PAGE_SIZE) {
                    lag = oldest.map(time -> Duration.between(time, cutoff));
                    position = oldest.isPresent() ? position : Position.BEGINNING;
                    break;
                }
                OldReceipt last = page.get(PAGE_SIZE - 1);
                position = new Position(last.recordedAt(), last.id());
            }
            return lag.map(cutoff::minus);
        }
    }
}
