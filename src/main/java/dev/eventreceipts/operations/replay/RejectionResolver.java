package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.LedgerQueries.Recording;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.rejection.OpenRejectionTable;
import dev.eventreceipts.core.rejection.OpenRejectionTable.LastRejection;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.operations.order.HoldScanner;
import dev.eventreceipts.outbound.outbox.PauseService;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Closes rejections that have become {@linkplain DryRun#isResolvable resolvable} without a replay, because the producer
 * has sent their events again. It cycles through all open rejections in the background, so that deliveries do no extra
 * work.
 */
@Component
public class RejectionResolver {

    /**
     * A run ends after this many pages in which no rejection's event has a later receipt. Reading on would rarely help,
     * because most rejections stay open until an operator acts.
     */
    private static final int MAX_PAGES_WITHOUT_WORK = 4;

    private static final Duration MAX_RUN = Duration.ofSeconds(1);

    /**
     * How long a new rejection is checked in every run. A provider can send one event in two API versions, and the copy
     * that the consumer accepts may arrive just after the rejected one.
     */
    public static final Duration TIME_FOR_COPY = Duration.ofSeconds(30);

    private static final UUID START = new UUID(0, 0);

    private final OpenRejectionTable openRejections;
    private final RejectionRepository rejections;
    private final LedgerQueries ledgerQueries;
    private final DryRunService dryRuns;
    private final Database database;
    private final ProducerRegistry producers;
    private final DatabaseClock clock;

    private final PauseService pauses;
    private final HoldScanner holds;

    private UUID lastChecked = START;

    RejectionResolver(
            OpenRejectionTable openRejections,
            RejectionRepository rejections,
            LedgerQueries ledgerQueries,
            DryRunService dryRuns,
            Database database,
            ProducerRegistry producers,
            DatabaseClock clock,
            PauseService pauses,
            HoldScanner holds) {
        this.pauses = pauses;
        this.holds = holds;
        this.openRejections = openRejections;
        this.rejections = rejections;
        this.ledgerQueries = ledgerQueries;
        this.dryRuns = dryRuns;
        this.database = database;
        this.producers = producers;
        this.clock = clock;
    }

    /**
     * Checks the rejections that hold a key, because other events wait for them, and then the newest open ones. Then it
     * continues the scan of all open ones. Each of the two scans takes about a second at most.
     */
    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    public synchronized void run() {
        scan(holds::scanNextPage);
        check(openRejections.findIdsSince(clock.instant().minus(TIME_FOR_COPY)));
        scan(this::nextOpen);
    }

    private List<UUID> nextOpen() {
        List<UUID> page = openRejections.findIdsAfter(lastChecked);
        lastChecked = page.isEmpty() ? START : page.getLast();
        return page;
    }

    private void scan(Supplier<List<UUID>> pages) {
        Deadline deadline = Deadline.after(MAX_RUN);
        int pagesWithoutWork = 0;
        while (pagesWithoutWork < MAX_PAGES_WITHOUT_WORK && !deadline.hasPassed()) {
            List<UUID> page = pages.get();
            if (page.isEmpty()) {
                return;
            }
            pagesWithoutWork += check(page) ? 0 : 1;
        }
    }

    /**
     * Resolves the rejections of a page where possible. Returns whether the page had a candidate, which is a rejection
     * whose event has a later receipt.
     */
    private boolean check(List<UUID> page) {
        List<UUID> candidates = page.isEmpty() ? page : findWithLaterReceipt(page);
        for (int i = 0; i < candidates.size(); i += DryRunService.INPUTS_AT_ONCE) {
            List<UUID> some = candidates.subList(i, Math.min(i + DryRunService.INPUTS_AT_ONCE, candidates.size()));
            rejections.searchWithInputs(some).pages().forEach(this::resolveWherePossible);
        }
        return !candidates.isEmpty();
    }

    /**
     * Finds the rejections whose consumer has recorded an event with the same source and id since they were last seen.
     * A rejection's row is read only if its event has a receipt, which is rare. The rows are scattered over the table,
     * and reading them all would push the index that deliveries need out of the database's cache.
     */
    private List<UUID> findWithLaterReceipt(List<UUID> rejectionIds) {
        Map<UUID, List<Recording>> byEvent = ledgerQueries.findRecordings(rejectionIds);
        List<UUID> withReceipt = rejectionIds.stream()
                .filter(id -> byEvent.containsKey(Ids.lowest(id)))
                .toList();
        return openRejections.findLastRejections(withReceipt).stream()
                .filter(last -> byEvent.getOrDefault(Ids.lowest(last.rejectionId()), List.of()).stream()
                        .anyMatch(recording -> recording.follows(last.consumer(), earliestResolvingTime(last))))
                .map(LastRejection::rejectionId)
                .sorted()
                .toList();
    }

    /**
     * The time after which a receipt must have been recorded to resolve the rejection: normally, when the event was
     * last rejected. There is no limit if the provider sends copies of one event in two versions at the same moment,
     * because one copy can be rejected after the other's receipt got its timestamp, but before it was committed.
     */
    private Instant earliestResolvingTime(LastRejection last) {
        ProviderDefinition provider = producers.definitionOf(last.producer());
        boolean mayBeCopy = provider != null
                && provider.sameIdInAllVersions()
                && last.consumer() != null
                && !last.reason().equals(Reason.IDENTITY_CONFLICT.code());
        return mayBeCopy ? Instant.MIN : last.at();
    }

    /**
     * Closes those of the rejections that are {@linkplain DryRun#isResolvable resolvable}, and records no events.
     *
     * @param candidates the rejections, loaded with their inputs
     */
    void resolveWherePossible(List<Rejection> candidates) {
        Map<Rejection, List<UUID>> resolvable = new HashMap<>();
        dryRuns.forEachSlice(
                candidates,
                dryRuns::readForOwnConsumer,
                slice -> resolvable.putAll(DryRun.receiptsOfResolvable(dryRuns.run(slice))));
        if (!resolvable.isEmpty()) {
            // A rejection that has yet to get its hold could not pass its arrival on to the producer's correction.
            Set<String> renewing = pauses.findRenewing();
            resolvable.keySet().removeIf(rejection -> renewing.contains(rejection.consumer()));
            database.runInWriteTransaction(() -> openRejections.resolve(resolvable));
        }
    }
}
