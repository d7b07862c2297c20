package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.RevisionPeriod;
import dev.eventreceipts.core.revision.SubscriptionGap;
import dev.eventreceipts.operations.replay.EventReplayer.Item;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.operations.replay.StoredEventReader.MergedPage;
import dev.eventreceipts.operations.retention.ErasureService;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

/** Predicts what a replay of stored events would do. */
@Service
class ReplayPreviewService {

    private static final Duration COUNTING_TIME = Duration.ofSeconds(2);

    private final StoredEventReader eventReader;
    private final EventReplayer eventReplayer;
    private final ContractRegistry contracts;
    private final DatabaseClock clock;
    private final RejectionRepository rejections;
    private final DryRunService dryRuns;
    private final ErasureService erasures;

    ReplayPreviewService(
            StoredEventReader eventReader,
            EventReplayer eventReplayer,
            ContractRegistry contracts,
            DatabaseClock clock,
            RejectionRepository rejections,
            DryRunService dryRuns,
            ErasureService erasures) {
        this.erasures = erasures;
        this.dryRuns = dryRuns;
        this.rejections = rejections;
        this.eventReader = eventReader;
        this.eventReplayer = eventReplayer;
        this.contracts = contracts;
        this.clock = clock;
    }

    /**
     * Predicts the results of a replay without writing anything.
     *
     * @throws ProblemException with 400 if no contract declares the consumer
     */
    ReplayPreview preview(EventFilter filter) {
        return preview(filter.before(clock.instant()), COUNTING_TIME, _ -> true);
    }

    ReplayPreview preview(EventFilter filter, Duration timeLimit, Predicate<Item> isCounted) {
        Contracts snapshot = contracts.fresh();
        ConsumerContract consumer = snapshot.find(filter.consumer())
                .orElseThrow(() -> new ProblemException(
                        ProblemType.INVALID_PARAMETER, "consumer must be the id of an active contract."));
        Deadline deadline = Deadline.after(timeLimit);
        Set<UUID> counted = new HashSet<>();
        Map<String, Long> results = new TreeMap<>();
        List<SubscriptionGap> gaps = contracts.findGaps(consumer.id());
        Set<String> handlers = new TreeSet<>();
        List<RevisionPeriod> history = contracts.periods().stream()
                .filter(period -> period.consumer().equals(consumer.id()))
                .toList();
        Set<String> otherVersions = new TreeSet<>();
        long overtaken = 0;
        Instant oldest = null;
        String cursor = null;
        do {
            MergedPage page = eventReader.read(filter, consumer, new Paging(Paging.MAX_LIMIT, cursor).toPortion());
            List<Item> items = eventReplayer.findUnprocessed(page, consumer, snapshot).stream()
                    .filter(isCounted)
                    .toList();
            handlers.addAll(eventReplayer.findHandlers(items, gaps));
            for (Item item : items) {
                item.findOtherVersion(history).ifPresent(otherVersions::add);
                if (counted.isEmpty()) {
                    oldest = item.candidate().arrivedAt();
                }
                if (counted.add(item.countingKey())) {
                    results.merge(item.label(), 1L, Long::sum);
                    overtaken += item.isOvertaken() ? 1 : 0;
                }
            }
            cursor = page.next();
        } while (cursor != null && !deadline.hasPassed());
        String warning = Stream.of(
                        ReplayWarnings.ofHandlers(consumer.id(), handlers, cursor == null || gaps.isEmpty()),
                        ReplayWarnings.ofOtherVersions(consumer.id(), otherVersions),
                        warningFor(consumer.id()),
                        erasures.warnOfReplay())
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
        return new ReplayPreview(
                counted.size(), cursor == null, results, overtaken, oldest, warning.isEmpty() ? null : warning);
    }

    /** Reads the rejections' inputs only if they may reach a consumer in strict order. */
    ReplayPreview previewRejections(Selection selection, long total) {
        AtomicLong overtaken = new AtomicLong();
        boolean isComplete = true;
        if (contracts.fresh().all().stream()
                .anyMatch(contract -> contract.isStrict() && selection.mayReach(contract.id()))) {
            Deadline deadline = Deadline.after(COUNTING_TIME);
            Iterator<List<Rejection>> pages = rejections
                    .search()
                    .where(selection.openRejections())
                    .oldestFirst()
                    .withPayloads("input")
                    .pages()
                    .iterator();
            while (pages.hasNext() && !deadline.hasPassed()) {
                dryRuns.tryReplay(pages.next(), run -> overtaken.addAndGet(run.isOvertaken() ? 1 : 0));
            }
            isComplete = !pages.hasNext();
        }
        return new ReplayPreview(total, isComplete, Map.of(), overtaken.get(), null, erasures.warnOfReplay());
    }

    /** See {@link ReplayWarnings#ofPredecessors}. */
    @Nullable
    String warningFor(String consumer) {
        return ReplayWarnings.ofPredecessors(consumer, contracts.findPredecessors(consumer, clock.instant()));
    }
}
