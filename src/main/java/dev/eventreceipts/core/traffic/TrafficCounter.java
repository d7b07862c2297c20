package dev.eventreceipts.core.traffic;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.Dialect;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import dev.eventreceipts.support.host.Schedulers;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Counts traffic in memory, and flushes the counts to the tables every few seconds. If the process is killed, the
 * counts of those seconds are lost. No {@link ReceiptKind} is lost, because its row is written before its first
 * receipt.
 */
@Component
public class TrafficCounter implements AutoCloseable {

    /**
     * How long writing the counts may wait for a lock or a statement. Queries of the statistics write the counts first,
     * and must not hang if an unresponsive instance has locked the rows.
     */
    private static final int FLUSH_TIMEOUT_SECONDS = 2;

    private static final String INSERT_KIND = """
            insert into event_receipts_traffic (id, first_at, last_at, period, source, type, schema_version, version_name,
                producer, consumer, filtered, shape)
            values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""";

    private static final Logger log = LoggerFactory.getLogger(TrafficCounter.class);

    private final Dialect dialect;
    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;
    private final DatabaseClock clock;
    private final Lock flushing = new ReentrantLock();

    /** The totals per minute that are not flushed yet. Request threads add to them without this object's monitor. */
    private final Map<Minute, Long> minutes = new ConcurrentHashMap<>();

    // This object's monitor guards the fields below.

    private LocalDate month = LocalDate.MIN;
    private KindsOfMonth kindsOfMonth = new KindsOfMonth(List.of());

    /** The ids of the traffic table's rows that are known to be committed, so that {@link #register} can skip them. */
    private final Set<Long> committedKinds = new HashSet<>();

    /**
     * The receipt counts that are not flushed yet, by the id of their row in the traffic table. The map is sorted, so
     * that all instances lock the rows in the same order.
     */
    private final NavigableMap<Long, PendingCount> pendingCounts = new TreeMap<>();

    /** The key of a row in the table of minutes. */
    private record Minute(long id, Measure measure, String name) {

        /** All instances lock the rows in this order. */
        static final Comparator<Minute> ORDER = Comparator.comparingLong(Minute::id)
                .thenComparing(Minute::measure)
                .thenComparing(Minute::name);
    }

    TrafficCounter(Database database, DataSource dataSource, DatabaseClock clock) {
        this.clock = clock;
        this.dialect = database.dialect();
        this.jdbc = new JdbcTemplate(dataSource);
        this.transactions = new TransactionTemplate(new JdbcTransactionManager(dataSource));
        jdbc.setQueryTimeout(FLUSH_TIMEOUT_SECONDS);
        database.evictor().watch(jdbc);
    }

    /**
     * Makes sure that the traffic table has a row for the {@link ReceiptKind} of each receipt that is about to be
     * written. This needs the database only for a kind that is new to this instance.
     *
     * @param writer the writer that will insert the receipts
     * @param kinds by the id of the receipt
     * @return for each receipt, the kind under which it is counted; a less specific one beyond the month's limits
     */
    public Map<UUID, RegisteredKind> register(SqlWriter writer, Map<UUID, ReceiptKind> kinds, Instant now) {
        Map<UUID, RegisteredKind> registered = new HashMap<>();
        List<PendingCount> unconfirmed = new ArrayList<>();
        synchronized (this) {
            loadMonth(writer.jdbc(), ReceiptKind.periodOf(now));
            kinds.forEach((receipt, kind) -> registered.put(receipt, kindsOfMonth.admit(kind)));
            registered.values().stream()
                    .filter(kind -> !committedKinds.contains(kind.id()))
                    .forEach(kind -> unconfirmed.add(new PendingCount(kind, now)));
        }
        insertMissingKinds(writer.jdbc(), unconfirmed);
        return registered;
    }

    /**
     * Counts the committed receipts of deliveries or of a replay, in memory.
     *
     * @param receipts the kind of each new receipt by its id, as {@link #register} has returned it
     * @param timeOf each receipt's own time, so that an incident can tell whether it came after a rejection of its
     *     batch
     */
    public synchronized void count(Map<UUID, RegisteredKind> receipts, Function<UUID, Instant> timeOf) {
        receipts.forEach((receipt, kind) -> {
            Instant now = timeOf.apply(receipt);
            committedKinds.add(kind.id());
            pendingCounts
                    .computeIfAbsent(kind.id(), _ -> new PendingCount(kind, now))
                    .add(receipt, now);
            add(Measure.ACCEPTED_BY_CONSUMER, kind.kind().consumer(), 1);
            if (kind.kind().filtered()) {
                add(Measure.FILTERED, kind.kind().consumer(), 1);
            }
        });
    }

    /**
     * Adds an amount to a measure's total for the current minute, in memory.
     *
     * @param name a configured producer or consumer, and never text from a request, because each name adds rows
     */
    public void add(Measure measure, @Nullable String name, long amount) {
        long minute = clock.instant().getEpochSecond() / 60;
        minutes.merge(new Minute(minute, measure, Objects.toString(name, "")), amount, Long::sum);
    }

    /**
     * Subtracts receipts from the rows that have counted them. A replay does this when it changes receipts, which are
     * then counted in other rows. Works in the caller's transaction.
     *
     * @param kinds for each receipt, the id of the row that has counted it
     */
    public void uncount(SqlWriter writer, Collection<Long> kinds) {
        Map<Long, Integer> counts = new TreeMap<>();
        kinds.forEach(kind -> counts.merge(kind, 1, Integer::sum));
        counts.forEach((kind, count) -> writer.jdbc()
                .update("update event_receipts_traffic set events = events - ? where id = ?", count, kind));
    }

    /** Like {@link #writeCounts}, for callers that can do without the latest counts if the database fails. */
    void flush() {
        try {
            writeCounts();
        } catch (DataAccessException | TransactionException e) {
            log.debug("Writing the counts of traffic failed; retrying in 3 s", e);
        }
    }

    /**
     * Adds the counts to the tables. If that fails, they stay for the next time. Does nothing inside a transaction,
     * because it would commit that transaction.
     */
    @Scheduled(fixedDelay = 3, timeUnit = TimeUnit.SECONDS, scheduler = Schedulers.URGENT)
    void writeCounts() {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            return;
        }
        try {
            // Queries also flush the counts before they read. The wait is limited, so that they do not pile up while
            // the database is unavailable.
            if (flushing.tryLock(FLUSH_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                try {
                    flushCounts();
                } finally {
                    flushing.unlock();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        flush();
    }

    private void loadMonth(JdbcTemplate connection, LocalDate current) {
        if (!current.equals(month)) {
            String select = "select " + ReceiptKind.COLUMNS + " from event_receipts_traffic where period = ?";
            kindsOfMonth = new KindsOfMonth(connection.query(select, ReceiptKind::fromRow, current));
            committedKinds.clear();
            month = current;
        }
    }

    private void flushCounts() {
        List<PendingCount> takenCounts;
        synchronized (this) {
            takenCounts = List.copyOf(pendingCounts.values());
            pendingCounts.clear();
        }
        NavigableMap<Minute, Long> takenMinutes = new TreeMap<>(Minute.ORDER);
        List.copyOf(minutes.keySet()).forEach(minute -> takenMinutes.put(minute, minutes.remove(minute)));
        if (takenCounts.isEmpty() && takenMinutes.isEmpty()) {
            return;
        }
        try {
            transactions.executeWithoutResult(status -> {
                if (status.isNewTransaction()) {
                    dialect.beginOwnTransaction(jdbc, Database.MAX_IDLE_TIME);
                }
                insertMissingKinds(jdbc, takenCounts); // A database failover may have lost a row inserted earlier.
                takenCounts.forEach(this::addToKind);
                if (!takenMinutes.isEmpty()) {
                    addToMinutes(takenMinutes);
                }
            });
        } catch (DataAccessException | TransactionException e) {
            putBack(takenCounts, takenMinutes);
            throw e;
        }
    }

    private synchronized void putBack(List<PendingCount> takenCounts, Map<Minute, Long> takenMinutes) {
        takenCounts.forEach(count -> pendingCounts.merge(count.kind().id(), count, PendingCount::addEarlier));
        takenMinutes.forEach((minute, amount) -> minutes.merge(minute, amount, Long::sum));
    }

    /**
     * Inserts a row into the traffic table for each {@link ReceiptKind} that has none. It selects first, because
     * inserting an existing row would wait for an instance that is flushing its counts to that row.
     */
    private void insertMissingKinds(JdbcTemplate connection, Collection<PendingCount> wanted) {
        if (wanted.isEmpty()) {
            return;
        }
        NavigableMap<Long, PendingCount> missing = new TreeMap<>();
        wanted.forEach(count -> missing.put(count.kind().id(), count));
        String select = "select id from event_receipts_traffic where id = any(?)";
        connection
                .queryForList(select, Long.class, SqlValues.array(Long.class, missing.keySet()))
                .forEach(missing::remove);
        dialect.insertMissing(
                connection,
                INSERT_KIND,
                "id",
                missing.values().stream().map(TrafficCounter::toRow).toList());
    }

    private static @Nullable Object[] toRow(PendingCount count) {
        ReceiptKind kind = count.kind().kind();
        return new @Nullable Object[] {
            count.kind().id(),
            SqlValues.timestamp(count.last()),
            SqlValues.timestamp(count.last()),
            kind.period(),
            kind.source(),
            kind.type(),
            kind.schemaVersion(),
            kind.versionName(),
            kind.producer(),
            kind.consumer(),
            kind.filtered(),
            kind.shape()
        };
    }

    private void addToKind(PendingCount count) {
        long id = count.kind().id();
        jdbc.query("select sample from event_receipts_traffic where id = ? for update", Traffic::readSample, id)
                .forEach(stored -> stored.forEach(count::addToSample));
        jdbc.update(
                "update event_receipts_traffic set events = events + ?, last_at = greatest(last_at, ?), sample = ? where id = ?",
                count.receipts(),
                SqlValues.timestamp(count.last()),
                SqlValues.ids(count.sample()),
                id);
    }

    private void addToMinutes(NavigableMap<Minute, Long> amounts) {
        List<@Nullable Object[]> keys = new ArrayList<>();
        List<Object[]> additions = new ArrayList<>();
        amounts.forEach((minute, amount) -> {
            keys.add(new Object[] {minute.id, minute.measure.name(), minute.name});
            additions.add(new Object[] {amount, minute.id, minute.measure.name(), minute.name});
        });
        dialect.insertMissing(
                jdbc,
                "insert into event_receipts_traffic_minute (id, measure, name) values (?, ?, ?)",
                "id, measure, name",
                keys);
        jdbc.batchUpdate(
                "update event_receipts_traffic_minute set total = total + ? where id = ? and measure = ? and name = ?",
                additions);
        long dayBefore = amounts.firstKey().id - Duration.ofDays(1).toMinutes();
        jdbc.update("delete from event_receipts_traffic_minute where id < ?", dayBefore);
    }
}
