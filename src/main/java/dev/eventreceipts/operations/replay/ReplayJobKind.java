package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.SubscriptionGap;
import dev.eventreceipts.inbound.delivery.DeliveryService.Result;
import dev.eventreceipts.operations.replay.EventReplayer.Item;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.operations.replay.StoredEventReader.MergedPage;
import dev.eventreceipts.support.audit.AuditItemTable;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.JobKind;
import dev.eventreceipts.support.job.Step;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Performs the steps of a replay job. The job processes the inputs that arrived before it was started, oldest first, so
 * that an old event does not overwrite the effect of a newer one.
 */
@Component
class ReplayJobKind implements JobKind<Selection> {

    private static final Duration COUNTING_TIME = Duration.ofSeconds(2);

    /**
     * How long a job waits for an unknown consumer before it fails. This instance may load a new contract later than
     * the instance that has started the replay.
     */
    private static final Duration CONTRACT_DELAY = Duration.ofSeconds(10);

    private final RejectionRepository rejections;
    private final StoredEventReader eventReader;
    private final Replayer replayer;
    private final EventReplayer eventReplayer;
    private final ContractRegistry contracts;
    private final DatabaseClock clock;
    private final AuditItemTable auditItems;

    ReplayJobKind(
            RejectionRepository rejections,
            StoredEventReader eventReader,
            Replayer replayer,
            EventReplayer eventReplayer,
            ContractRegistry contracts,
            DatabaseClock clock,
            AuditItemTable auditItems) {
        this.rejections = rejections;
        this.eventReader = eventReader;
        this.replayer = replayer;
        this.eventReplayer = eventReplayer;
        this.contracts = contracts;
        this.clock = clock;
        this.auditItems = auditItems;
    }

    @Override
    public String name() {
        return "replay";
    }

    @Override
    public Class<Selection> selectionType() {
        return Selection.class;
    }

    @Override
    public Step findNextStep(Job job, Selection selection, Paging paging) {
        EventFilter filter = selection.events();
        if (filter == null) {
            return findRejections(job, selection, paging);
        }
        return findEvents(job, filter.before(job.createdAt()), paging);
    }

    private Step findRejections(Job job, Selection selection, Paging paging) {
        Search<Rejection> search =
                rejections.search().where(selection.openRejections()).between(null, job.createdAt());
        Page<Rejection> page = search.oldestFirst().withPayloads("input").read(paging);
        return Step.fromPage(page, Rejection::id, inputs -> {
            auditItems.add(
                    job.id(), Replayer.paths(inputs.stream().map(Rejection::id).toList()));
            return summaries(replayer.replay(inputs));
        });
    }

    private Step findEvents(Job job, EventFilter filter, Paging paging) {
        Contracts snapshot = contracts.fresh();
        ConsumerContract consumer = snapshot.find(filter.consumer()).orElse(null);
        if (consumer == null) {
            return waitForContract(job, filter, paging);
        }
        MergedPage page = eventReader.readAndLock(filter, consumer, paging);
        return new Step(page.ids(), page.next(), () -> {
            List<Item> replayed = eventReplayer.replay(page, consumer, snapshot);
            auditItems.add(
                    job.id(),
                    replayed.stream()
                            .map(item -> "/receipts/" + item.receiptId())
                            .toList());
            Set<UUID> counted = new HashSet<>();
            return replayed.stream()
                    .filter(item -> counted.add(item.countingKey()))
                    .map(Item::label)
                    .toList();
        });
    }

    /**
     * Predicts the results of a replay without writing anything.
     *
     * @throws ProblemException with 400 if no contract declares the consumer
     */
    ReplayPreview preview(EventFilter filter) {
        return preview(filter.before(clock.instant()), COUNTING_TIME);
    }

    ReplayPreview preview(EventFilter filter, Duration timeLimit) {
        return preview(filter, timeLimit, item -> true);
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
        Instant oldest = null;
        String cursor = null;
        do {
            MergedPage page = eventReader.read(filter, consumer, new Paging(Paging.MAX_LIMIT, cursor));
            List<Item> items = eventReplayer.findUnprocessed(page, consumer, snapshot).stream()
                    .filter(isCounted)
                    .toList();
            handlers.addAll(eventReplayer.findHandlers(items, gaps));
            for (Item item : items) {
                if (counted.isEmpty()) {
                    oldest = item.event().arrivedAt();
                }
                if (counted.add(item.countingKey())) {
                    results.merge(item.label(), 1L, Long::sum);
                }
            }
            cursor = page.next();
        } while (cursor != null && !deadline.hasPassed());
        String warning = Stream.of(
                        describeHandlers(consumer.id(), handlers, cursor == null || gaps.isEmpty()),
                        warningFor(consumer.id()))
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
        return new ReplayPreview(counted.size(), cursor == null, results, oldest, warning.isEmpty() ? null : warning);
    }

    private static @Nullable String describeHandlers(String consumer, Set<String> handlers, boolean areAllKnown) {
        if (handlers.isEmpty()) {
            return areAllKnown
                    ? null
                    : "Not all events were examined. If another consumer did the work of %s while it was away, a replay would repeat those effects."
                            .formatted(consumer);
        }
        return "Events that %1$s has missed went to %2$s. If the work of %1$s was done there, a replay would repeat its effects."
                .formatted(consumer, String.join(" and ", handlers));
    }

    /**
     * Returns a warning if the consumer may be an earlier consumer under a new id. A replay ignores the earlier
     * consumer's receipts, so it would process those events again.
     *
     * @return null if no consumer of the same events disappeared when this one began
     */
    @Nullable
    String warningFor(String consumer) {
        List<String> predecessors = contracts.findPredecessors(consumer, clock.instant());
        if (predecessors.isEmpty()) {
            return null;
        }
        return ("%2$s used to get the same type of events, and no longer does. If %1$s has taken over its work, do not replay"
                        + " the events that %2$s has handled, because %1$s would handle them again.")
                .formatted(consumer, String.join(" or ", predecessors));
    }

    /**
     * Returns a step that does nothing and leaves the cursor unchanged. Fails the job if the consumer's contract is
     * still missing after {@link #CONTRACT_DELAY}.
     */
    private Step waitForContract(Job job, EventFilter filter, Paging paging) {
        if (job.createdAt().plus(CONTRACT_DELAY).isBefore(clock.instant())) {
            job.fail("No contract declares the consumer any more.", clock.instant());
        }
        String here = Objects.requireNonNullElse(paging.cursor(), filter.start().toString());
        return new Step(List.of(), here, List::of);
    }

    private static List<String> summaries(List<Result> results) {
        return results.stream()
                .map(result -> result.isFiltered() ? EventReplayer.FILTERED : result.summary())
                .toList();
    }
}
