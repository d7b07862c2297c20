package dev.eventreceipts.replay;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.Contracts;
import dev.eventreceipts.delivery.DeliveryService.Result;
import dev.eventreceipts.ledger.DatabaseClock;
import dev.eventreceipts.ledger.Events;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.ledger.RecordedEvent;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.replay.RejectionReplays.Input;
import dev.eventreceipts.replay.Replay.State;
import dev.eventreceipts.replay.Selection.EventFilter;
import dev.eventreceipts.traffic.Kind;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.data.jpa.repository.JpaSpecificationExecutor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.stereotype.Service;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Replays many inputs in the background, page by page. A page and its progress are committed together, and any receiver
 * can process the next one. So a replay continues if a receiver dies, and no input is lost or counted twice.
 */
@Service
public record BulkReplays(
        Replays replays,
        RejectionReplays inputReplays,
        Rejections rejections,
        Events events,
        Traffic traffic,
        ContractFiles contracts,
        Ledger ledger,
        AuditLog audit,
        TransactionTemplate transactions,
        DatabaseClock clock)
        implements SchedulingConfigurer {

    /** Inputs are in memory several times until their page is committed. */
    private static final int MAX_BYTES = 256 * 1024;

    /** Recorded events that one statement reads at most. */
    private static final int WINDOW = 20_000;

    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private static final Logger log = LoggerFactory.getLogger(BulkReplays.class);

    /**
     * How many inputs a replay would process. Of many events, it is an upper estimate from the traffic of whole months
     * and all schema versions.
     *
     * @throws ProblemException with 400 if no contract declares the consumer
     */
    public long count(Selection selection) {
        EventFilter filter = selection.events();
        if (filter == null) {
            return inputReplays.count(selection.openRejections());
        }
        ConsumerContract consumer = contracts.current().find(filter.consumer()).orElse(null);
        if (consumer == null) {
            throw new ProblemException(ProblemType.INVALID_PARAMETER, "consumer must have a contract.");
        }
        if (findEndOfWindow(filter, filter.firstKey()) == null) {
            return events.count(filter.conditions(consumer));
        }
        Set<Kind> counted = new HashSet<>();
        return takenBy(consumer, traffic.count(filter.kinds())).stream()
                .filter(row -> counted.add(row.kind().withoutConsumer()))
                .mapToLong(Traffic.Row::events)
                .sum();
    }

    private static List<Traffic.Row> takenBy(ConsumerContract consumer, List<Traffic.Row> kinds) {
        return kinds.stream()
                .filter(row -> row.kind().isRest() || consumer.takes(row.kind().type()))
                .toList();
    }

    /** Null if the selected time ends before. */
    private @Nullable UUID findEndOfWindow(EventFilter filter, UUID start) {
        return events.findKeyAfter(start, WINDOW)
                .filter(end -> end.compareTo(filter.lastKey()) < 0)
                .orElse(null);
    }

    /**
     * Starts a replay.
     *
     * @param rate how many inputs a second it processes at most
     */
    public Replay start(Selection selection, int rate, String operator, @Nullable String reason) {
        Replay replay = new Replay(selection, count(selection), rate, operator, reason, clock.instant());
        return transactions.execute(status -> {
            audit.add(operator, "replay-start", replay.path(), reason, "running");
            return replays.save(replay);
        });
    }

    /**
     * Pauses, resumes or cancels a replay after its current page.
     *
     * @throws ProblemException with 409 if the replay has ended
     */
    public Replay change(UUID id, State to, String operator, @Nullable String reason) {
        return transactions.execute(status -> {
            Replay replay = replays.findLockedById(id).orElseThrow(() -> ProblemException.notFound("replay"));
            replay.change(to, clock.instant());
            audit.add(operator, "replay-change", replay.path(), reason, to.text());
            return replay;
        });
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
        var rest = new AtomicReference<>(IDLE);
        registrar.addTriggerTask(() -> run(rest), context -> Instant.now().plus(rest.get()));
    }

    /** Processes a page of each replay, so that they share the time, and rests for as long as that took. */
    private void run(AtomicReference<Duration> rest) {
        Instant start = clock.instant();
        rest.set(IDLE);
        try {
            for (Replay replay : replays.findByState(State.RUNNING)) {
                runPage(replay.id());
                rest.set(Duration.between(start, clock.instant()).plus(PAUSE));
            }
        } catch (DataAccessException | TransactionException e) {
            log.debug("Replays continue when the database does", e);
        }
    }

    private void runPage(UUID id) {
        try {
            changeIfDue(id, this::processPage);
        } catch (RuntimeException e) { // the others continue; the message may quote the input
            log.warn("A page of replay {} has failed: {}", id, e.getClass().getSimpleName());
            log.debug("The page has failed", e);
            changeIfDue(id, replay -> replay.countFailedPage(clock.instant())); // fails too while the database is away
        }
    }

    private void changeIfDue(UUID id, Consumer<Replay> change) {
        transactions.executeWithoutResult(status -> {
            ledger.takeTurn();
            replays.findLockedById(id)
                    .filter(replay -> replay.isDue(clock.instant()))
                    .ifPresent(change);
        });
    }

    private void processPage(Replay replay) {
        Contracts snapshot = contracts.current();
        Selection selection = replay.selection();
        EventFilter filter = selection.events();
        if (filter == null) {
            List<Input> inputs = next(replay, rejections, selection.openRejections(), Input::of);
            advance(replay, inputs, page -> inputReplays.replayRejections(page, snapshot));
            return;
        }
        ConsumerContract consumer = snapshot.find(filter.consumer()).orElse(null);
        if (consumer == null) {
            replay.failWithoutContract(clock.instant());
            return;
        }
        UUID end = findEndOfWindow(filter, Objects.requireNonNullElse(replay.position(), filter.firstKey()));
        Specification<RecordedEvent> inWindow =
                (event, query, criteria) -> end == null ? null : criteria.lessThanOrEqualTo(event.get("id"), end);
        List<Input> inputs = next(
                replay, events, filter.conditions(consumer).and(inWindow), event -> Input.of(event, consumer.id()));
        if (inputs.isEmpty() && end != null) {
            List<Traffic.Row> kinds = takenBy(consumer, traffic.find(filter.kinds()));
            replay.advance(skipOtherKinds(end, kinds), List.of(), clock.instant());
            return;
        }
        advance(replay, inputs, page -> inputReplays.replay(page, snapshot, Boolean.TRUE.equals(selection.deliver())));
    }

    /**
     * The position before the next event of these kinds; empty if there is none. An event's first receipt has the same
     * time as the event.
     */
    private List<UUID> skipOtherKinds(UUID position, List<Traffic.Row> kinds) {
        return traffic.findNextTime(kinds, RecordedEvent.timeOf(position)).stream()
                .map(time -> RecordedEvent.key(time.minusNanos(1_000), -1))
                .map(key -> Collections.max(List.of(position, key)))
                .toList();
    }

    private void advance(Replay replay, List<Input> page, Function<List<Input>, List<Result>> process) {
        Instant start = clock.instant();
        List<UUID> ids = page.stream().map(Input::id).toList();
        if (replay.skipsNextInput()) {
            log.warn("Replay {} skips {}", replay.id(), ids);
            replay.advance(ids, List.of(Replay.SKIPPED), start);
        } else {
            List<Result> results = process.apply(page);
            replay.advance(ids, results.stream().map(RejectionReplays::outcome).toList(), start);
        }
    }

    /** Reads the next inputs in the order of their ids. */
    private static <T> List<Input> next(
            Replay replay, JpaSpecificationExecutor<T> rows, Specification<T> filter, Function<T, Input> toInput) {
        List<Input> page = new ArrayList<>();
        int bytes = 0;
        UUID last = replay.position();
        for (T row : rows.findBy(
                filter.and(
                        (input, query, criteria) -> last == null ? null : criteria.greaterThan(input.get("id"), last)),
                query -> query.sortBy(Sort.by("id")).limit(replay.pageSize()).all())) {
            if (bytes < MAX_BYTES) {
                Input input = toInput.apply(row);
                bytes += input.delivery().body().length;
                page.add(input);
            }
        }
        return page;
    }
}
