package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.Events;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.Rejections;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.inbound.delivery.DeliveryService.Result;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.operations.search.ReceiptSearch;
import dev.eventreceipts.support.audit.AuditedItems;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.JobKind;
import dev.eventreceipts.support.job.Step;
import dev.eventreceipts.support.web.Page;
import dev.eventreceipts.support.web.Paging;
import dev.eventreceipts.support.web.Position;
import dev.eventreceipts.support.web.Search;
import dev.eventreceipts.support.web.Slice;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Component;

/**
 * The steps of a replay job. The job processes the inputs that arrived before it was started, oldest first, so that an
 * old state does not overwrite a newer one.
 */
@Component
class ReplaySteps implements JobKind<Selection> {

    /** How many recorded events one statement reads at most. */
    private static final int SLICE = 20_000;

    /** This instance may load a new contract later than the instance that has started the replay. */
    private static final Duration CONTRACT_DELAY = Duration.ofSeconds(10);

    private final Rejections rejections;
    private final Events events;
    private final ReceiptSearch receipts;
    private final Replayer replayer;
    private final EventReplayer eventReplayer;
    private final ContractRegistry contracts;
    private final DatabaseClock clock;
    private final AuditedItems audited;

    ReplaySteps(
            Rejections rejections,
            Events events,
            ReceiptSearch receipts,
            Replayer replayer,
            EventReplayer eventReplayer,
            ContractRegistry contracts,
            DatabaseClock clock,
            AuditedItems audited) {
        this.rejections = rejections;
        this.events = events;
        this.receipts = receipts;
        this.replayer = replayer;
        this.eventReplayer = eventReplayer;
        this.contracts = contracts;
        this.clock = clock;
        this.audited = audited;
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
        return findEvents(job, filter.before(job.createdAt()), Boolean.TRUE.equals(selection.deliver()), paging);
    }

    private Step findRejections(Job job, Selection selection, Paging paging) {
        Search<Rejection> search =
                rejections.search().where(selection.openRejections()).between(null, job.createdAt());
        Page<Rejection> page = search.oldestFirst().withPayloads("input").read(paging);
        return Step.fromPage(page, Rejection::id, inputs -> {
            audited.add(
                    job.id(), Replayer.paths(inputs.stream().map(Rejection::id).toList()));
            return summaries(replayer.replay(inputs));
        });
    }

    private Step findEvents(Job job, EventFilter filter, boolean deliver, Paging paging) {
        Contracts snapshot = contracts.confirmed();
        ConsumerContract consumer = snapshot.find(filter.consumer()).orElse(null);
        if (consumer == null) {
            return waitForContract(job, paging);
        }
        Page<RecordedEvent> page = filter.isOnlyFiltered()
                ? readFilteredEvents(filter, consumer, paging)
                : readEvents(filter, filter.conditions(consumer), paging);
        return Step.fromPage(page, RecordedEvent::eventKey, recorded -> {
            audited.add(
                    job.id(),
                    recorded.stream()
                            .map(event -> "/receipts/" + Ids.receiptId(event.source(), event.eventId(), consumer.id()))
                            .toList());
            return summaries(eventReplayer.replay(recorded, consumer, snapshot, deliver));
        });
    }

    Page<RecordedEvent> readEvents(EventFilter filter, Specification<RecordedEvent> conditions, Paging paging) {
        Search<RecordedEvent> search = events.search()
                .where(conditions)
                .inSlices((start, direction) ->
                        new Slice(null, findEndOfSlice(filter, start.id()).orElse(null)));
        return search.oldestFirst().withPayloads("content").read(paging);
    }

    private Page<RecordedEvent> readFilteredEvents(EventFilter filter, ConsumerContract consumer, Paging paging) {
        Search<StoredReceipt> search = receipts.search(filter.filteredReceipts())
                .where(filter.conditionsOfReceipts(consumer))
                .withPayloads("event.content");
        Page<StoredReceipt> page = search.oldestFirst().read(paging);
        return new Page<>(page.items().stream().map(StoredReceipt::event).toList(), page.next());
    }

    /** A step that does nothing and leaves the cursor unchanged. */
    private Step waitForContract(Job job, Paging paging) {
        if (job.createdAt().plus(CONTRACT_DELAY).isBefore(clock.instant())) {
            job.fail("No contract declares the consumer any more.", clock.instant());
        }
        String here = Objects.requireNonNullElse(paging.cursor(), Position.BEGINNING.toString());
        return new Step(List.of(), here, List::of);
    }

    /** Where the slice of recorded events after this key ends; empty if the selected period ends first. */
    Optional<Position> findEndOfSlice(EventFilter filter, UUID after) {
        UUID start = Collections.max(List.of(after, filter.firstKey()));
        return events.findKeyAfter(start, SLICE)
                .filter(last -> last.compareTo(filter.lastKey()) < 0)
                .map(last -> {
                    Instant end = Ids.timeOf(last).plus(1, ChronoUnit.MICROS);
                    return new Position(end, Ids.eventKey(end, 0));
                });
    }

    private static List<String> summaries(List<Result> results) {
        return results.stream().map(Result::summary).toList();
    }
}
