package dev.eventreceipts.replay;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.Contracts;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.DatabaseClock;
import dev.eventreceipts.delivery.DeliveryService.Result;
import dev.eventreceipts.ledger.Events;
import dev.eventreceipts.ledger.RecordedEvent;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.replay.Replay.State;
import dev.eventreceipts.replay.Selection.EventFilter;
import dev.eventreceipts.traffic.Kind;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.Position;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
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
public class BulkReplays implements SchedulingConfigurer {

    /** Inputs are in memory several times until their page is committed. */
    private static final int MAX_BYTES = 256 * 1024;

    /** Recorded events that one statement reads at most. */
    private static final int WINDOW = 20_000;

    private static final String NO_SPACE = """
            The consumer refuses so many events that half of the space for rejections is taken. Change its contract, \
            select events by type or schemaVersion, or raise event-receipts.rejections.max-size. Then start a new replay.""";

    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private static final Logger log = LoggerFactory.getLogger(BulkReplays.class);

    private final Replays replays;
    private final RejectionReplays rejectionReplays;
    private final EventReplays eventReplays;
    private final Rejections rejections;
    private final Events events;
    private final Traffic traffic;
    private final ContractRegistry contracts;
    private final Database database;
    private final AuditLog audit;
    private final TransactionTemplate transactions;
    private final DatabaseClock clock;

    BulkReplays(
            Replays replays,
            RejectionReplays rejectionReplays,
            EventReplays eventReplays,
            Rejections rejections,
            Events events,
            Traffic traffic,
            ContractRegistry contracts,
            Database database,
            AuditLog audit,
            TransactionTemplate transactions,
            DatabaseClock clock) {
        this.replays = replays;
        this.rejectionReplays = rejectionReplays;
        this.eventReplays = eventReplays;
        this.rejections = rejections;
        this.events = events;
        this.traffic = traffic;
        this.contracts = contracts;
        this.database = database;
        this.audit = audit;
        this.transactions = transactions;
        this.clock = clock;
    }

    /**
     * How many inputs a replay would process. Of many events, it is an upper estimate from the traffic of whole months
     * and all schema versions.
     *
     * @throws ProblemException with 400 if no contract declares the consumer
     */
    public long count(Selection selection) {
        EventFilter filter = selection.events();
        if (filter == null) {
            return rejectionReplays.count(selection.openRejections());
        }
        ConsumerContract consumer = contracts.current().find(filter.consumer()).orElse(null);
        if (consumer == null) {
            throw new ProblemException(ProblemType.INVALID_PARAMETER, "consumer must have a contract.");
        }
        if (findEndOfWindow(filter, filter.firstKey()) == null) {
            return events.count(filter.conditions(consumer));
        }
        Set<Kind> counted = new HashSet<>();
        return takenBy(consumer, traffic.flushAndFind(filter.kinds())).stream()
                .filter(row -> counted.add(row.kind().withoutConsumer()))
                .mapToLong(Traffic.Row::events)
                .sum();
    }

    private static List<Traffic.Row> takenBy(ConsumerContract consumer, List<Traffic.Row> kinds) {
        return kinds.stream()
                .filter(row ->
                        row.kind().isOverflow() || consumer.takes(row.kind().type()))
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
        database.runInWriteTransaction(() -> replays.findLockedById(id)
                .filter(replay -> replay.isDue(clock.instant()))
                .ifPresent(change));
    }

    private void processPage(Replay replay) {
        EventFilter filter = replay.selection().events();
        if (filter == null) {
            replayRejections(replay);
        } else {
            replayEvents(replay, filter.before(replay.createdAt()));
        }
    }

    /** Oldest first, so that an old state does not overwrite a newer one. */
    private void replayRejections(Replay replay) {
        Specification<Rejection> open =
                replay.selection().openRejections().and(Conditions.between("firstSeenAt", null, replay.createdAt()));
        Paging paging = new Paging(replay.pageSize(), Objects.toString(replay.position(), null));
        List<Rejection> page = limitBytes(
                paging.oldestFirst(rejections, open, "firstSeenAt").items(),
                rejection -> rejection.delivery().body());
        List<Position> positions = page.stream()
                .map(rejection -> new Position(rejection.firstSeenAt(), rejection.id()))
                .toList();
        if (!skip(replay, positions)) {
            Instant start = clock.instant();
            replay.advance(positions, summaries(rejectionReplays.replay(page)), start);
        }
    }

    private void replayEvents(Replay replay, EventFilter filter) {
        Contracts snapshot = contracts.current();
        ConsumerContract consumer = snapshot.find(filter.consumer()).orElse(null);
        Instant start = clock.instant();
        if (consumer == null) {
            replay.failWithoutContract(start);
            return;
        }
        Position position = replay.position();
        UUID after = position == null ? filter.firstKey() : position.id();
        UUID end = findEndOfWindow(filter, after);
        List<RecordedEvent> page = findEvents(filter.conditions(consumer), after, end, replay.pageSize());
        if (page.isEmpty() && end != null) {
            List<Traffic.Row> kinds = takenBy(consumer, traffic.find(filter.kinds()));
            replay.advance(positionsOf(skipOtherKinds(end, kinds)), List.of(), start);
            return;
        }
        List<Position> positions =
                positionsOf(page.stream().map(RecordedEvent::id).toList());
        if (!skip(replay, positions)) {
            boolean deliver = Boolean.TRUE.equals(replay.selection().deliver());
            EventReplays.Replayed replayed = eventReplays.replay(page, consumer, snapshot, deliver);
            replay.advance(positions, summaries(replayed.results()), start);
            if (!replayed.isEachRefusalKept()) {
                log.warn("Replay {} has failed. {}", replay.id(), NO_SPACE);
                replay.fail(NO_SPACE, start);
            }
        }
    }

    /** @param end null if the window reaches to the end of the selected time */
    private List<RecordedEvent> findEvents(
            Specification<RecordedEvent> selected, UUID after, @Nullable UUID end, int limit) {
        Specification<RecordedEvent> inWindow = Specification.allOf(
                (event, query, criteria) -> criteria.greaterThan(event.get("id"), after),
                (event, query, criteria) -> end == null ? null : criteria.lessThanOrEqualTo(event.get("id"), end));
        List<RecordedEvent> found = events.findBy(
                selected.and(inWindow),
                query -> query.sortBy(Sort.by("id")).limit(limit).all());
        return limitBytes(found, RecordedEvent::data);
    }

    /**
     * The position before the next event of these kinds; empty if there is none. An event's first receipt has the same
     * time as the event.
     */
    private List<UUID> skipOtherKinds(UUID position, List<Traffic.Row> kinds) {
        return traffic.findNextTime(kinds, Ids.timeOf(position)).stream()
                .map(time -> Ids.eventKey(time.minusNanos(1_000), -1))
                .map(key -> Collections.max(List.of(position, key)))
                .toList();
    }

    private static List<Position> positionsOf(List<UUID> eventKeys) {
        return eventKeys.stream().map(key -> new Position(Ids.timeOf(key), key)).toList();
    }

    /** Skips the page if it is down to one input that keeps failing. Returns whether it has. */
    private boolean skip(Replay replay, List<Position> page) {
        if (!replay.skipsNextInput()) {
            return false;
        }
        log.warn(
                "Replay {} skips {}",
                replay.id(),
                page.stream().map(Position::id).toList());
        replay.advance(page, List.of(Replay.SKIPPED), clock.instant());
        return true;
    }

    private static List<String> summaries(List<Result> results) {
        return results.stream().map(Result::summary).toList();
    }

    /** The first rows, up to {@link #MAX_BYTES}. The bytes of a row are loaded only when they are asked for. */
    private static <T> List<T> limitBytes(List<T> rows, Function<T, byte @Nullable []> bytesOf) {
        int count = 0;
        for (int bytes = 0; count < rows.size() && bytes < MAX_BYTES; count++) {
            byte[] loaded = bytesOf.apply(rows.get(count));
            bytes += loaded == null ? 0 : loaded.length;
        }
        return rows.subList(0, count);
    }
}
