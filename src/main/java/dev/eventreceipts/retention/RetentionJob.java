package dev.eventreceipts.retention;

import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.DatabaseClock;
import dev.eventreceipts.ledger.Ledger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/**
 * Removes old data in small batches, each in a transaction of its own. Deliveries may wait for a batch, so the job
 * rests after each for as long as it took.
 */
@Component
class RetentionJob implements SchedulingConfigurer {

    private static final int BATCH = 200;
    private static final OffsetDateTime BEGINNING = Instant.EPOCH.atOffset(ZoneOffset.UTC);

    /** Messages that still need their event and receipt. */
    private static final String UNFINISHED = "state not in ('confirmed', 'dismissed')";

    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Logger log = LoggerFactory.getLogger(RetentionJob.class);

    private final Limits limits;
    private final Ledger ledger;
    private final Database database;
    private final JdbcTemplate jdbc;
    private final DatabaseClock clock;

    private Duration rest = INTERVAL;

    /** Where the search for expired receipts goes on. A million may have to stay for their messages. */
    private OffsetDateTime searchFrom = BEGINNING;

    /**
     * How long to keep data, at least an hour each. What is absent is kept for ever. A plain number counts days.
     *
     * @param data of events after they were received, and rejections after they were closed
     * @param receipts after the last delivery of their event, which then counts as new
     * @param audit entries of the audit log, and replays after they ended
     */
    @ConfigurationProperties("event-receipts.retention")
    record Limits(
            @DurationUnit(ChronoUnit.DAYS) @Nullable Duration data,
            @DurationUnit(ChronoUnit.DAYS) @Nullable Duration receipts,
            @DurationUnit(ChronoUnit.DAYS) @Nullable Duration audit) {

        Limits {
            if (Stream.of(data, receipts, audit).anyMatch(age -> age != null && age.toHours() < 1)) {
                throw new IllegalArgumentException(
                        "event-receipts.retention must name at least an hour each; leave out what to keep for ever");
            }
        }
    }

    RetentionJob(Limits limits, Ledger ledger, Database database, JdbcTemplate jdbc, DatabaseClock clock) {
        this.limits = limits;
        this.ledger = ledger;
        this.database = database;
        this.jdbc = jdbc;
        this.clock = clock;
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
        registrar.addTriggerTask(
                this::run, context -> context.getClock().instant().plus(rest));
    }

    void run() {
        long start = System.nanoTime();
        rest = INTERVAL;
        try {
            if (removeBatch(clock.instant())) {
                rest = Duration.ofNanos(System.nanoTime() - start);
            }
        } catch (DataAccessException | TransactionException e) {
            log.warn("Old data is removed later: {}", e.getClass().getSimpleName());
        }
    }

    /**
     * Removes the oldest data of each kind, unless another receiver does. A running replay may need what is there.
     *
     * @param now the database's time
     * @return whether there is more
     */
    boolean removeBatch(Instant now) {
        return database.inWriteTransaction(() -> {
            List<Row> last = jdbc.query("""
                    select recorded_at, receipt, receipt from event_receipts_retention
                    where not exists (select 1 from event_receipts_replay where state = 'RUNNING') for update skip locked""", Row::new);
            if (last.isEmpty()) {
                return false;
            }
            OffsetDateTime data = before(now, limits.data());
            OffsetDateTime audit = before(now, limits.audit());
            if (last.get(0).recordedAt.toInstant().isAfter(now)) { // the database's clock was ahead
                jdbc.update("update event_receipts_retention set recorded_at = ?", data);
                return true;
            }
            return Stream.of(
                            removeData(last.get(0), data),
                            removeDataOfFinishedMessages(),
                            removeReceipts(before(now, limits.receipts())),
                            remove("event_receipts_rejection", "closed_at", data),
                            remove("event_receipts_replay", "ended_at", audit),
                            remove("event_receipts_audit_entry", "at", audit))
                    .anyMatch(removed -> removed.size() == BATCH);
        });
    }

    private record Row(OffsetDateTime recordedAt, UUID receipt, UUID event) {

        Row(ResultSet row, int number) throws SQLException {
            this(row.getObject(1, OffsetDateTime.class), row.getObject(2, UUID.class), row.getObject(3, UUID.class));
        }
    }

    /**
     * Finds events by their receipts, whose time is indexed: such an index on events would slow down deliveries.
     *
     * @param last the last receipt whose event has lost its data
     */
    private List<Row> removeData(Row last, OffsetDateTime before) {
        List<Row> rows = jdbc.query("""
                select recorded_at, id, event from event_receipts_receipt
                where recorded_at >= ? and recorded_at < ? and (recorded_at > ? or id > ?)
                order by recorded_at, id limit ?""", Row::new, last.recordedAt, before, last.recordedAt, last.receipt, BATCH);
        if (!rows.isEmpty()) {
            Row end = rows.get(rows.size() - 1);
            jdbc.update(
                    "update event_receipts_retention set recorded_at = ?, receipt = ?", end.recordedAt, end.receipt);
            SqlArrayValue all = findReceiptsOfSameEvents(rows);
            jdbc.update(
                    "update event_receipts_outbox set keeps_data = true where receipt = any(?) and " + UNFINISHED, all);
            emptyEvents(rows, all);
        }
        return rows;
    }

    /** Comes back to expired events that kept their data for a message. */
    private List<Row> removeDataOfFinishedMessages() {
        List<Row> rows = jdbc.query("""
                select recorded_at, id, event from event_receipts_receipt where id = any(array(
                    select receipt from event_receipts_outbox where keeps_data = true and state in ('confirmed', 'dismissed')
                    order by keeps_data, state limit ?))""", Row::new, BATCH);
        jdbc.update(
                "update event_receipts_outbox set keeps_data = false where receipt = any(?) and not " + UNFINISHED,
                array(rows.stream().map(Row::receipt).toList()));
        emptyEvents(rows, findReceiptsOfSameEvents(rows));
        return rows;
    }

    /** With these ids, one statement does for a batch. PostgreSQL would plan one for each range anew, for 0.1 ms. */
    private SqlArrayValue findReceiptsOfSameEvents(List<Row> rows) {
        return array(ledger.findReceiptIds(
                rows.stream().map(row -> Ids.lowest(row.receipt)).distinct().toList()));
    }

    /** @param all the receipts of all consumers for these events */
    private void emptyEvents(List<Row> rows, SqlArrayValue all) {
        // a target's answer may quote the data
        jdbc.update(
                "update event_receipts_outbox set history = null where receipt = any(?) and keeps_data is not true",
                array(rows.stream().map(Row::receipt).toList()));
        // coalesce keeps PostgreSQL from reading the index of all kept data
        Set<UUID> kept = Set.copyOf(jdbc.query(
                "select receipt from event_receipts_outbox where receipt = any(?) and coalesce(keeps_data, false)",
                (row, number) -> Ids.lowest(row.getObject(1, UUID.class)),
                all));
        var events = rows.stream()
                .filter(row -> !kept.contains(Ids.lowest(row.receipt)))
                .map(Row::event);
        jdbc.update(
                "update event_receipts_event set data = null, data_removed = true where id = any(?) and not data_removed",
                array(events.toList()));
    }

    /** Removes receipts, and events that no receipt refers to. */
    private List<Row> removeReceipts(OffsetDateTime before) {
        OffsetDateTime end = jdbc.queryForList("""
                select recorded_at from event_receipts_receipt where recorded_at > ? and recorded_at < ?
                order by recorded_at limit 1 offset 10000""", OffsetDateTime.class, searchFrom, before).stream()
                .findFirst()
                .orElse(before);
        List<Row> rows = jdbc.query("""
                select recorded_at, id, event from event_receipts_receipt
                where recorded_at >= ? and recorded_at < ? and coalesce(last_repeated_at, recorded_at) < ?
                    and (select %s from event_receipts_outbox m where m.receipt = event_receipts_receipt.id) is not true
                order by recorded_at limit ? for update skip locked""".formatted(UNFINISHED), Row::new, searchFrom, end, before, BATCH);
        List<UUID> ids = rows.stream().map(Row::receipt).toList();
        jdbc.update("delete from event_receipts_receipt where id = any(?)", array(ids));
        jdbc.update("delete from event_receipts_outbox where receipt = any(?)", array(ids));
        jdbc.update(
                "delete from event_receipts_event where id = any(?) and id not in (select event from event_receipts_receipt where id = any(?))",
                array(rows.stream().map(Row::event).toList()),
                findReceiptsOfSameEvents(rows));
        if (rows.size() < BATCH) {
            searchFrom = end.equals(before) ? BEGINNING : end;
            jdbc.update("""
                    delete from event_receipts_traffic t where period < ?
                        and (select kind from event_receipts_receipt where kind >= t.id order by kind limit 1) is distinct from t.id""", before.toLocalDate().withDayOfMonth(1));
        }
        return rows;
    }

    /** Removes the oldest rows that nobody else has locked. */
    private List<UUID> remove(String table, String time, OffsetDateTime before) {
        String oldest = "select id from %1$s where %2$s < ? order by %2$s limit %3$s for update skip locked";
        List<UUID> old = jdbc.queryForList(oldest.formatted(table, time, BATCH), UUID.class, before);
        jdbc.update("delete from %s where id = any(?)".formatted(table), array(old));
        return old;
    }

    private static OffsetDateTime before(Instant now, @Nullable Duration age) {
        return (age == null ? Instant.EPOCH : now.minus(age)).atOffset(ZoneOffset.UTC);
    }

    private static SqlArrayValue array(List<UUID> ids) {
        return new SqlArrayValue("uuid", ids.toArray());
    }
}
