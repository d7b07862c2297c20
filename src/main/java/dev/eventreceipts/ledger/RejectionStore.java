package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.DatabaseClock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import org.springframework.util.unit.DataSize;

/**
 * Keeps refused inputs within the space that they may take, and changes what becomes of them. Methods that change a
 * rejection must be called in {@link Database#inWriteTransaction}.
 */
@Component
public class RejectionStore {

    private static final Logger log = LoggerFactory.getLogger(RejectionStore.class);

    /** Rejections in a transaction. */
    private static final int BATCH = 500;

    /** Batches of rejections that one run removes at most. */
    private static final int BATCHES_PER_RUN = 20;

    /** Stands for all producers, and deliveries without one. */
    private static final String ALL = "";

    /** The receipts of a rejection's event. All ids about one event begin with the same 18 characters. */
    private static final String RECEIPTS_OF_EVENT = """
            select c.id from event_receipts_receipt c
            where c.id between cast(left(cast(r.id as varchar), 19) || '8000-000000000000' as uuid)
                    and cast(left(cast(r.id as varchar), 19) || 'bfff-ffffffffffff' as uuid)
            """;

    /**
     * Receipts of a rejection's consumer that were recorded after it was last seen. The {@code case} leaves PostgreSQL
     * no index but the primary key: by time, 1,000 rejections took 26 s.
     */
    private static final String LATER_RECEIPTS = RECEIPTS_OF_EVENT + """
                and case when r.consumer is null or c.consumer = r.consumer then c.recorded_at > r.last_seen_at end
            order by c.id""";

    /**
     * The next open rejections, and whether each has a later receipt. Reads only indexes unless the event has a
     * receipt: the rows lie at random places, and would push the receipts' key out of the cache. After {@code then},
     * {@code r} is the whole row.
     */
    static final String NEXT_OPEN = """
            select r.id, case when (%s order by c.id limit 1) is not null then
                (select (%s limit 1) is not null from event_receipts_rejection r where r.id = candidate) end
            from (select id, id as candidate from event_receipts_rejection
                where resolution = 'open' and id > ? order by resolution, id limit %s) r
            order by r.id""".formatted(RECEIPTS_OF_EVENT, LATER_RECEIPTS, BATCH);

    private static final String RESOLVE = """
            update event_receipts_rejection set resolution = 'resolved', closed_at = current_timestamp, receipts = ?
            where id = ? and seen = ? and resolution = 'open'""";

    private static final String DISMISS = """
            update event_receipts_rejection set resolution = 'dismissed', closed_at = current_timestamp
            where id = ? and resolution = 'open'""";

    private static final String COUNT_TRY = """
            update event_receipts_rejection set tries = tries + 1, last_tried_at = current_timestamp, last_try_reason = ?
            where id = ?""";

    private final Limits limits;
    private final LedgerSql sql;
    private final DatabaseClock clock;
    private final Counter unkept;

    /** Bytes by producer, and of {@link #ALL}: as last measured, and what was kept since. */
    private final Map<String, Long> sizes = new ConcurrentHashMap<>(Map.of(ALL, 0L));

    private Instant measuredAt = Instant.EPOCH;
    private volatile long open;

    /**
     * How much space refused inputs may take. If it runs short, the oldest closed rejections are removed. Without
     * space, a refused input is answered and not kept.
     *
     * @param maxSize of all rejections
     * @param maxSizePerProducer of the rejections of one producer
     */
    @ConfigurationProperties("event-receipts.rejections")
    record Limits(
            @DefaultValue("1GB") DataSize maxSize,
            @DefaultValue("256MB") DataSize maxSizePerProducer) {}

    RejectionStore(Limits limits, Database database, DatabaseClock clock, MeterRegistry registry) {
        this.limits = limits;
        this.sql = new LedgerSql(database.dialect(), database.shared());
        this.clock = clock;
        this.unkept = Counter.builder("event_receipts.rejections.unkept")
                .description("Refused inputs for which there was no space")
                .register(registry);
        Gauge.builder("event_receipts.rejections.open", () -> open)
                .description("Rejections that are neither resolved nor dismissed")
                .register(registry);
    }

    /**
     * Keeps the refused inputs of deliveries. One that is kept already needs no space, and is only counted.
     *
     * @return the ids of the rejections that keep them; lacks those for which there is no space
     */
    Set<UUID> keep(LedgerSql writer, List<RefusedInput> inputs, Instant now) {
        return keep(writer, inputs, now, this::takeSpace);
    }

    /**
     * Keeps what a consumer refuses in a replay, unless an open or dismissed rejection has it. Replays leave half of
     * the space to deliveries, whose inputs are stored nowhere else.
     *
     * @return the ids of the rejections that keep them; lacks those for which there is no space
     */
    public Set<UUID> keepFromReplay(List<RefusedInput> inputs) {
        Set<UUID> kept = findUnresolved(inputs);
        List<RefusedInput> others =
                inputs.stream().filter(input -> !kept.contains(input.id())).toList();
        kept.addAll(keep(sql, others, clock.instant(), input -> takeSpace(input, 0.5)));
        return kept;
    }

    private Set<UUID> keep(LedgerSql writer, List<RefusedInput> inputs, Instant now, Predicate<Delivery> space) {
        Set<UUID> kept = findIds(writer, "select id from event_receipts_rejection where id = any(?)", inputs);
        List<RefusedInput> unknown = new ArrayList<>();
        for (RefusedInput input : inputs) {
            if (!kept.contains(input.id()) && space.test(input.delivery())) {
                kept.add(input.id());
                unknown.add(input);
            }
        }
        if (!kept.isEmpty()) {
            List<RefusedInput> withoutSpace =
                    inputs.stream().filter(input -> !kept.contains(input.id())).toList();
            List<RefusedInput> seen = inLockOrder(inputs, kept).stream()
                    .map(input -> input.withoutConsumersOf(withoutSpace))
                    .toList();
            writer.keep(inLockOrder(unknown, kept), seen, now);
        }
        return kept;
    }

    private static List<RefusedInput> inLockOrder(List<RefusedInput> inputs, Set<UUID> kept) {
        return inputs.stream()
                .filter(input -> kept.contains(input.id()))
                .sorted(Comparator.comparing(RefusedInput::id))
                .toList();
    }

    /** The ids of those inputs that an open or a dismissed rejection keeps. */
    public Set<UUID> findUnresolved(List<RefusedInput> inputs) {
        return findIds(
                sql, "select id from event_receipts_rejection where id = any(?) and resolution <> 'resolved'", inputs);
    }

    private static Set<UUID> findIds(LedgerSql sql, String select, List<RefusedInput> inputs) {
        return inputs.isEmpty()
                ? new HashSet<>()
                : new HashSet<>(sql.jdbc.queryForList(select, UUID.class, LedgerSql.ids(inputs, RefusedInput::id)));
    }

    /**
     * An open rejection.
     *
     * @param hasLaterReceipt whether its consumer has recorded an event with this source and id since
     */
    public record Open(UUID id, boolean hasLaterReceipt) {}

    /** Up to 500 open rejections after this id, in the order of their ids. */
    public List<Open> findOpenAfter(UUID id) {
        return sql.jdbc.query(
                NEXT_OPEN, (row, number) -> new Open(row.getObject(1, UUID.class), row.getBoolean(2)), id);
    }

    /** Locks those of the rejections that are still open, and returns them in the given order. */
    public List<Rejection> lockOpen(List<Rejection> rejections) {
        List<UUID> open = sql.jdbc.queryForList(
                "select id from event_receipts_rejection where id = any(?) and resolution = 'open' order by id for update",
                UUID.class,
                LedgerSql.ids(rejections, Rejection::id));
        return rejections.stream().filter(each -> open.contains(each.id())).toList();
    }

    /**
     * Closes rejections as resolved. One whose input was refused again since it was read stays open.
     *
     * @param receipts for each rejection, the receipts that resolve it
     */
    public void resolve(Map<Rejection, List<UUID>> receipts) {
        List<Object[]> rows = receipts.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparing(Rejection::id)))
                .map(each -> new Object[] {
                    LedgerSql.ids(each.getValue(), id -> id),
                    each.getKey().id(),
                    each.getKey().count()
                })
                .toList();
        sql.jdbc.batchUpdate(RESOLVE, rows);
    }

    /** @param reasons for each rejection, why its replay was refused */
    public void countTries(Map<Rejection, String> reasons) {
        List<Object[]> rows = reasons.entrySet().stream()
                .map(each -> new Object[] {each.getValue(), each.getKey().id()})
                .toList();
        sql.jdbc.batchUpdate(COUNT_TRY, rows);
    }

    /** Closes rejections as dismissed, and returns how many of them were open. */
    public int dismiss(List<UUID> ids) {
        List<Object[]> rows = ids.stream()
                .sorted() // all writers lock rows in this order
                .map(id -> new Object[] {id})
                .toList();
        return IntStream.of(sql.jdbc.batchUpdate(DISMISS, rows)).sum();
    }

    /** Whether there is space for one more input, which then counts. */
    boolean takeSpace(Delivery input) {
        boolean fits = takeSpace(input, 1);
        if (!fits) {
            unkept.increment();
        }
        return fits;
    }

    /** @param share the part of each limit that may be filled, from 0 to 1 */
    private boolean takeSpace(Delivery input, double share) {
        boolean fits = names(input).stream()
                .allMatch(name -> sizes.getOrDefault(name, 0L) + size(input) <= share * limit(name));
        if (fits) {
            names(input).forEach(name -> sizes.merge(name, size(input), Long::sum));
        }
        return fits;
    }

    private static List<String> names(Delivery input) {
        return input.producer() == null ? List.of(ALL) : List.of(ALL, input.producer());
    }

    private long limit(String name) {
        return (name.equals(ALL) ? limits.maxSize() : limits.maxSizePerProducer()).toBytes();
    }

    /** In percent: of all rejections, or of the producer that has least space left. */
    long spaceTaken() {
        return sizes.entrySet().stream()
                .mapToLong(each ->
                        each.getValue() < limit(each.getKey()) ? 100 * each.getValue() / limit(each.getKey()) : 100)
                .max()
                .orElse(0);
    }

    /** About how many bytes a row takes. */
    static long size(Delivery input) {
        return 2_048L + input.size();
    }

    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    void maintain() {
        try {
            boolean isDue = clock.instant().isAfter(measuredAt.plusSeconds(60));
            if (isDue || open < BATCH * BATCHES_PER_RUN) { // many are counted less often
                String select = "select count(*) from event_receipts_rejection where resolution = 'open'";
                open = Objects.requireNonNull(sql.jdbc.queryForObject(select, Long.class));
            }
            if (isDue) {
                makeSpace();
            }
        } catch (DataAccessException | TransactionException e) {
            log.debug("Measuring the rejections failed; retrying in 5 s", e);
        }
    }

    void makeSpace() {
        measure();
        sizes.keySet().stream().sorted(Comparator.reverseOrder()).forEach(this::removeClosed); // ALL comes last
    }

    private void measure() {
        String select = "select coalesce(producer, ''), sum(size) from event_receipts_rejection group by producer";
        Map<String, Long> measured = new HashMap<>();
        sql.jdbc.query(select, (row, number) -> measured.put(row.getString(1), row.getLong(2)));
        measured.put(ALL, measured.values().stream().mapToLong(Long::longValue).sum());
        sizes.keySet().retainAll(measured.keySet());
        sizes.putAll(measured);
        measuredAt = clock.instant();
    }

    /** Removes the oldest closed rejections, until a tenth of the limit is free. */
    private void removeClosed(String producer) {
        while (excess(producer) > 0 && hasClosed(producer) && removeSomeClosed(producer, excess(producer))) {
            measure(); // other receivers may remove some too
        }
    }

    private long excess(String producer) {
        return sizes.getOrDefault(producer, 0L) - limit(producer) / 10 * 9;
    }

    /** Asks a small index. Looking for the oldest in vain would read the closed rejections of all producers. */
    private boolean hasClosed(String producer) {
        String select =
                "select count(*) > 0 from event_receipts_rejection where resolution in ('resolved', 'dismissed') and ? in ('', producer)";
        return Objects.requireNonNull(sql.jdbc.queryForObject(select, Boolean.class, producer));
    }

    /** Removes about so many bytes, or a limited number of batches. Returns whether it has removed anything. */
    private boolean removeSomeClosed(String producer, long bytes) {
        long freed = 0;
        for (int i = 0; i < BATCHES_PER_RUN && freed < bytes; i++) {
            List<Map.Entry<UUID, Long>> oldest = sql.jdbc.query(
                    """
                    select id, size from event_receipts_rejection where closed_at is not null and ? in ('', producer)
                    order by closed_at limit ?""", (row, number) -> Map.entry(row.getObject(1, UUID.class), row.getLong(2)), producer, BATCH);
            if (oldest.isEmpty()) {
                break;
            }
            String delete = "delete from event_receipts_rejection where id = any(?) and resolution <> 'open'";
            sql.writer.inTransactionWithShortLockTimeout(
                    () -> sql.jdbc.update(delete, LedgerSql.ids(oldest, Map.Entry::getKey)));
            freed += oldest.stream().mapToLong(Map.Entry::getValue).sum();
        }
        return freed > 0;
    }
}
