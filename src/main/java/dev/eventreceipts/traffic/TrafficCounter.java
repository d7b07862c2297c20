package dev.eventreceipts.traffic;

import java.sql.DatabaseMetaData;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Counts in memory, and adds the counts to the tables every few seconds. A kill loses the counts of those seconds. It
 * loses no kind, because a kind's row is written before its first receipt.
 */
@Component
public class TrafficCounter implements AutoCloseable {

    /** Ids come from SHA-256, so the smallest ones are a fair sample. */
    static final int SAMPLE = 100;

    /** Shapes in a month of events that are equal otherwise. Producers can invent field names without end. */
    static final int MAX_SHAPES = 100;

    /** Rows in a month. Beyond half of them, there are no new shapes. */
    static final int MAX_KINDS = 4_000;

    private static final Logger log = LoggerFactory.getLogger(TrafficCounter.class);

    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;
    private final Lock merging = new ReentrantLock();

    private final Map<Kind, Tally> known = new HashMap<>();
    private final Map<Kind, Integer> shapes = new HashMap<>();
    private LocalDate period = LocalDate.MIN;

    /** What is not in the tables yet, in the order in which all receivers lock the rows. */
    private final NavigableMap<Long, Tally> changed = new TreeMap<>();

    private final NavigableMap<Long, Minute> minutes = new TreeMap<>();

    /** Empty on H2, which has one writer. */
    private final String onConflict;

    TrafficCounter(DataSource dataSource) throws MetaDataAccessException {
        String product = JdbcUtils.extractDatabaseMetaData(dataSource, DatabaseMetaData::getDatabaseProductName);
        this.onConflict = product.equals("H2") ? "" : " on conflict do nothing";
        this.jdbc = new JdbcTemplate(dataSource);
        this.transactions = new TransactionTemplate(new JdbcTransactionManager(dataSource));
        jdbc.setQueryTimeout(2); // another receiver may hang while it merges
    }

    /** The receipts of one kind since the last merge. */
    public static final class Tally {
        private final Kind kind;
        private final long id;
        private final TreeSet<UUID> sample = new TreeSet<>();
        private long events;
        private Instant last;

        /** Whether its row is committed. */
        private volatile boolean stored;

        private Tally(Kind kind, Instant now) {
            this.kind = kind;
            this.id = kind.id();
            this.last = now;
        }

        public long id() {
            return id;
        }

        private void addToSample(UUID receipt) {
            if ((sample.size() < SAMPLE || receipt.compareTo(sample.last()) < 0)
                    && sample.add(receipt)
                    && sample.size() > SAMPLE) {
                sample.pollLast();
            }
        }
    }

    /** Events that were delivered, however many consumers take each. */
    public record Minute(long accepted, long repeats, long refused) {
        Minute plus(Minute more) {
            return new Minute(accepted + more.accepted, repeats + more.repeats, refused + more.refused);
        }
    }

    /**
     * Makes sure that there are rows for receipts that are about to be written.
     *
     * @param writer the connection that will write them
     * @return where each is counted
     */
    public List<Tally> register(JdbcTemplate writer, List<Kind> kinds, Instant now) {
        List<Tally> tallies = findTallies(writer, kinds, now);
        insert(writer, tallies.stream().filter(tally -> !tally.stored));
        return tallies;
    }

    private synchronized List<Tally> findTallies(JdbcTemplate writer, List<Kind> kinds, Instant now) {
        LocalDate current = Kind.periodOf(now);
        if (!current.equals(period)) {
            String select = "select " + Kind.SELECT + " from event_receipts_traffic where period = ?";
            List<Kind> stored = writer.query(select, Kind::fromRow, current);
            known.clear();
            shapes.clear();
            period = current;
            stored.forEach(kind -> tally(kind, now));
        }
        return kinds.stream()
                .map(kind -> tally(known.containsKey(kind) ? kind : withinLimits(kind), now))
                .toList();
    }

    private Kind withinLimits(Kind kind) {
        int others = shapes.getOrDefault(kind.withoutShape(), 0);
        if (kind.hasLongNames() || (others == 0 && known.size() >= MAX_KINDS)) {
            return kind.toOverflow();
        }
        return others < MAX_SHAPES && known.size() < MAX_KINDS / 2 ? kind : kind.withoutShape();
    }

    private Tally tally(Kind kind, Instant now) {
        return known.computeIfAbsent(kind, first -> {
            shapes.merge(kind.withoutShape(), 1, Integer::sum);
            return new Tally(kind, now);
        });
    }

    /** Looks for the rows first: an insert would wait for a receiver that is merging them. */
    private void insert(JdbcTemplate writer, Stream<Tally> tallies) {
        NavigableMap<Long, Tally> missing = new TreeMap<>();
        tallies.forEach(tally -> missing.put(tally.id, tally));
        if (missing.isEmpty()) {
            return;
        }
        var ids = new SqlArrayValue("bigint", missing.keySet().toArray());
        writer.queryForList("select id from event_receipts_traffic where id = any(?)", Long.class, ids)
                .forEach(missing::remove);
        writer.batchUpdate(
                """
                insert into event_receipts_traffic (id, first_at, last_at, period, source, type, schema_version, producer, consumer, shape)
                values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""" + onConflict,
                missing.values().stream().map(TrafficCounter::columns).toList());
    }

    private static @Nullable Object[] columns(Tally tally) {
        Kind kind = tally.kind;
        OffsetDateTime time = tally.last.atOffset(ZoneOffset.UTC);
        return new @Nullable Object[] {
            tally.id,
            time,
            time,
            kind.period(),
            kind.source(),
            kind.type(),
            kind.schemaVersion(),
            kind.producer(),
            kind.consumer(),
            kind.shape()
        };
    }

    /**
     * Counts what has been committed.
     *
     * @param receipts the new ones, by id
     */
    public synchronized void count(Map<UUID, Tally> receipts, Minute events, Instant now) {
        receipts.forEach((receipt, registered) -> {
            registered.stored = true;
            Tally tally = changed.computeIfAbsent(registered.id, id -> new Tally(registered.kind, now));
            tally.events++;
            tally.last = now;
            tally.addToSample(receipt);
        });
        minutes.merge(now.getEpochSecond() / 60, events, Minute::plus);
    }

    /**
     * Adds the counts to the tables. If that fails, they stay for the next time. Does nothing inside a transaction,
     * which it would commit.
     */
    @Scheduled(fixedDelay = 3, timeUnit = TimeUnit.SECONDS)
    void merge() {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            return;
        }
        try {
            if (merging.tryLock(2, TimeUnit.SECONDS)) { // readers merge too, and must not queue up during an outage
                try {
                    mergeCounts();
                } finally {
                    merging.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void mergeCounts() {
        List<Tally> tallies;
        NavigableMap<Long, Minute> times;
        synchronized (this) {
            tallies = List.copyOf(changed.values());
            times = new TreeMap<>(minutes);
            changed.clear();
            minutes.clear();
        }
        try {
            if (!times.isEmpty()) {
                transactions.executeWithoutResult(status -> write(tallies, times));
            }
        } catch (DataAccessException | TransactionException e) {
            log.debug("Traffic is counted later", e);
            putBack(tallies, times);
        }
    }

    private synchronized void putBack(List<Tally> tallies, Map<Long, Minute> times) {
        times.forEach((id, minute) -> minutes.merge(id, minute, Minute::plus));
        for (Tally earlier : tallies) {
            Tally later = changed.putIfAbsent(earlier.id, earlier);
            if (later != null) {
                later.events += earlier.events;
                earlier.sample.forEach(later::addToSample);
            }
        }
    }

    private void write(List<Tally> tallies, NavigableMap<Long, Minute> times) {
        insert(jdbc, tallies.stream()); // a failover may have lost a row
        for (Tally tally : tallies) {
            String lock = "select sample from event_receipts_traffic where id = ? for update";
            jdbc.query(lock, Traffic::readSample, tally.id).forEach(sample -> sample.forEach(tally::addToSample));
            String add = """
                    update event_receipts_traffic set events = events + ?, last_at = greatest(last_at, ?), sample = ?
                    where id = ?""";
            var ids = new SqlArrayValue("uuid", tally.sample.toArray());
            jdbc.update(add, tally.events, tally.last.atOffset(ZoneOffset.UTC), ids, tally.id);
        }
        times.forEach((id, minute) -> {
            String verb = onConflict.isEmpty() ? "merge" : "insert";
            jdbc.update(verb + " into event_receipts_traffic_minute (id) values (?)" + onConflict, id);
            jdbc.update("""
                    update event_receipts_traffic_minute set accepted = accepted + ?, repeats = repeats + ?,
                        refused = refused + ? where id = ?""", minute.accepted, minute.repeats, minute.refused, id);
        });
        long dayBefore = times.firstKey() - Duration.ofDays(1).toMinutes();
        jdbc.update("delete from event_receipts_traffic_minute where id < ?", dayBefore);
    }

    @Override
    public void close() {
        merge();
    }
}
