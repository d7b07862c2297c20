package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Delivery;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.unit.DataSize;

/**
 * Looks after rejections in the background: resolves those whose event was recorded after all, and keeps their size
 * within its limits. First deliveries pay nothing for it.
 */
@Component
class RejectionStore {

    private static final Logger log = LoggerFactory.getLogger(RejectionStore.class);

    /** Rejections in a transaction. */
    private static final int BATCH = 500;

    /** Batches of rejections that one run checks or removes at most. */
    private static final int BATCHES_PER_RUN = 20;

    /** A run ends after so many batches that resolve nothing. */
    private static final int BATCHES_IN_VAIN = 4;

    private static final UUID START = new UUID(0, 0);

    /** Stands for all producers, and deliveries without one. */
    private static final String ALL = "";

    /** The receipts of a rejection's event. All ids about one event begin with the same 18 characters. */
    private static final String RECEIPTS_OF_EVENT = """
            select c.id from event_receipts_receipt c
            where c.id between cast(left(cast(r.id as varchar), 19) || '8000-000000000000' as uuid)
                    and cast(left(cast(r.id as varchar), 19) || 'bfff-ffffffffffff' as uuid)
            """;

    /**
     * The receipts that resolve a rejection: those of its consumer, recorded after it was last seen. The {@code case}
     * leaves PostgreSQL no index but the primary key: by time, 1,000 rejections took 26 s.
     */
    private static final String RECEIPTS = RECEIPTS_OF_EVENT + """
                and case when r.consumer is null or c.consumer = r.consumer then c.recorded_at > r.last_seen_at end
            order by c.id""";

    /**
     * The next open rejections, and whether a receipt resolves each. Reads only indexes unless the event has a receipt:
     * the rows lie at random places, and would push the receipts' key out of the cache. After {@code then}, {@code r}
     * is the whole row.
     */
    static final String NEXT_OPEN = """
            select r.id, case when (%s order by c.id limit 1) is not null then
                (select r.reason <> 'identity-conflict' and (%s limit 1) is not null from event_receipts_rejection r where r.id = candidate) end
            from (select id, id as candidate from event_receipts_rejection
                where resolution = 'open' and id > ? order by resolution, id limit %s) r
            order by r.id""".formatted(RECEIPTS_OF_EVENT, RECEIPTS, BATCH);

    private static final String RESOLVE = """
            update event_receipts_rejection r set resolution = 'resolved', closed_at = current_timestamp, receipts = array(%s limit 100)
            where r.id = ? and r.resolution = 'open'""".formatted(RECEIPTS);

    private final Limits limits;
    private final LedgerSql sql;
    private final TransactionTemplate transactions;
    private final DatabaseClock clock;
    private final Counter unkept;

    /** Bytes by producer, and of {@link #ALL}: as last measured, and what was kept since. */
    private final Map<String, Long> sizes = new ConcurrentHashMap<>(Map.of(ALL, 0L));

    private UUID lastChecked = START;
    private Instant measuredAt = Instant.EPOCH;
    private volatile long open;

    /**
     * How much space refused inputs may take. If it runs short, the oldest closed rejections are removed. Without
     * space, a refused input is answered and not kept.
     *
     * @param maxSize of all rejections
     * @param maxSizePerProducer of the rejections of one producer
     */
    @ConfigurationProperties("receiver.rejections")
    record Limits(
            @DefaultValue("1GB") DataSize maxSize,
            @DefaultValue("256MB") DataSize maxSizePerProducer) {}

    RejectionStore(
            Limits limits,
            LedgerDatabase database,
            TransactionTemplate transactions,
            DatabaseClock clock,
            MeterRegistry registry) {
        this.limits = limits;
        this.sql = database.background;
        this.transactions = transactions;
        this.clock = clock;
        this.unkept = Counter.builder("receiver.rejections.unkept")
                .description("Refused inputs for which there was no space")
                .register(registry);
        Gauge.builder("receiver.rejections.open", () -> open)
                .description("Rejections that are neither resolved nor dismissed")
                .register(registry);
    }

    /** Whether there is space for one more input, which then counts. */
    boolean takeSpace(Delivery input) {
        boolean fits =
                names(input).stream().allMatch(name -> sizes.getOrDefault(name, 0L) + size(input) <= limit(name));
        if (fits) {
            names(input).forEach(name -> sizes.merge(name, size(input), Long::sum));
        } else {
            unkept.increment();
        }
        return fits;
    }

    /** For an input that was kept before. */
    void returnSpace(Delivery input) {
        names(input).forEach(name -> sizes.merge(name, -size(input), Long::sum));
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
        return 2_048L + input.body().length;
    }

    /** See {@link Ledger#preferIndexes}. */
    <T> T preferIndexes(Supplier<T> query) {
        return transactions.execute(status -> {
            sql.preferIndexes();
            return query.get();
        });
    }

    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    void maintain() {
        try {
            resolve();
            boolean isDue = clock.instant().isAfter(measuredAt.plusSeconds(60));
            if (isDue || open < BATCH * BATCHES_PER_RUN) { // many are counted less often
                String select = "select count(*) from event_receipts_rejection where resolution = 'open'";
                open = preferIndexes(() -> Objects.requireNonNull(sql.jdbc.queryForObject(select, Long.class)));
            }
            if (isDue) {
                makeSpace();
            }
        } catch (DataAccessException | TransactionException e) {
            log.debug("Rejections are looked after later", e);
        }
    }

    private synchronized void resolve() {
        int inVain = 0;
        for (int i = 0; i < BATCHES_PER_RUN && inVain < BATCHES_IN_VAIN; i++) {
            List<Map.Entry<UUID, Boolean>> checked = sql.jdbc.query(
                    NEXT_OPEN,
                    (row, number) -> Map.entry(row.getObject(1, UUID.class), row.getBoolean(2)),
                    lastChecked);
            List<Object[]> resolved = checked.stream()
                    .filter(Map.Entry::getValue)
                    .map(each -> new Object[] {each.getKey()})
                    .toList();
            if (resolved.isEmpty()) {
                inVain++;
            } else {
                sql.writeWithoutWaiting(() -> sql.jdbc.batchUpdate(RESOLVE, resolved));
            }
            if (checked.size() < BATCH) {
                lastChecked = START;
                break;
            }
            lastChecked = checked.get(BATCH - 1).getKey();
        }
    }

    void makeSpace() {
        measure();
        sizes.keySet().stream().sorted(Comparator.reverseOrder()).forEach(this::removeClosed); // ALL comes last
    }

    private void measure() {
        String select = "select coalesce(producer, ''), sum(size) from event_receipts_rejection group by producer";
        Map<String, Long> measured = new HashMap<>();
        preferIndexes(() -> sql.jdbc.query(select, (row, number) -> measured.put(row.getString(1), row.getLong(2))));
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
        return preferIndexes(() -> Objects.requireNonNull(sql.jdbc.queryForObject(select, Boolean.class, producer)));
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
            sql.writeWithoutWaiting(() -> sql.jdbc.update(delete, LedgerSql.ids(oldest, Map.Entry::getKey)));
            freed += oldest.stream().mapToLong(Map.Entry::getValue).sum();
        }
        return freed > 0;
    }
}
