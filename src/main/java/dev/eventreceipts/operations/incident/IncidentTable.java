package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.RecordMapper;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.namedparam.MapSqlParameterSource;
import org.springframework.jdbc.core.namedparam.SqlParameterSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Stores incidents. The {@link IncidentWatcher} closes them, and opens all but that of a hanging pool. */
@Component
class IncidentTable {

    private static final Duration RETENTION = Duration.ofDays(30);
    private static final int BATCH_SIZE = 1_000;

    /**
     * Selects the kinds that this release knows, and leaves the others to a later one. The aliases are the names of
     * {@link Incident}'s components.
     */
    private static final String SELECT = """
            select id, kind, subject, cause, title, detail, event_count as count, max_count as maxCount,
                started_at as startedAt, closed_at as closedAt, escalated_at as escalatedAt, notified,
                unsent_event as unsentEvent
            from event_receipts_incident where kind in (%s)
            """.formatted(
                    Stream.of(IncidentKind.values()).map("'%s'"::formatted).collect(Collectors.joining(", ")));

    private static final String INSERT = """
            insert into event_receipts_incident (id, kind, subject, cause, title, detail, event_count, max_count,
                started_at, closed_at, escalated_at, notified, unsent_event)
            values (:id, :kind, :subject, :cause, :title, :detail, :count, :maxCount,
                :startedAt, :closedAt, :escalatedAt, :notified, :unsentEvent)""";

    private static final String UPDATE = """
            update event_receipts_incident set kind = :kind, subject = :subject, cause = :cause, title = :title,
                detail = :detail, event_count = :count, max_count = :maxCount, started_at = :startedAt,
                closed_at = :closedAt, escalated_at = :escalatedAt, notified = :notified, unsent_event = :unsentEvent
            where id = :id""";

    private final Database database;
    private final JdbcClient jdbc;
    private final DatabaseClock clock;
    private final RowMapper<Incident> mapper = new IncidentMapper();

    IncidentTable(Database database, DatabaseClock clock) {
        this.database = database;
        this.jdbc = JdbcClient.create(database.shared().jdbc());
        this.clock = clock;
        database.shared().insertIfEmpty("event_receipts_watcher", "id", "id, version", 1, 0);
    }

    Optional<Incident> find(UUID id) {
        return jdbc.sql(SELECT + "and id = :id").param("id", id).query(mapper).optional();
    }

    List<Incident> findOpen() {
        return jdbc.sql(SELECT + "and closed_at is null").query(mapper).list();
    }

    /** Finds the incidents that have closed since the given time, the latest first. */
    List<Incident> findClosedSince(Instant time, int limit) {
        return jdbc.sql(SELECT + "and closed_at > :time order by closed_at desc limit :limit")
                .param("time", SqlValues.timestamp(time))
                .param("limit", limit)
                .query(mapper)
                .list();
    }

    /** Reads the optimistic-locking version, which each successful {@link #store} increments. */
    long readVersion() {
        return jdbc.sql("select version from event_receipts_watcher")
                .query(Long.class)
                .single();
    }

    /** Inserts or replaces incidents. Returns false and stores nothing if the version has changed since it was read. */
    boolean store(long version, List<Incident> incidents) {
        return database.inWriteTransaction(() -> {
            if (!incrementVersion(version)) {
                return false;
            }
            incidents.forEach(this::updateOrInsert);
            return true;
        });
    }

    /**
     * Inserts an incident without the application's pool. Returns false if it is open already. It needs no version,
     * because only one instance opens it.
     */
    boolean openWithPoolForDeliveries(Incident incident) {
        SqlWriter writer = database.deliveries();
        SqlParameterSource parameters = toParameters(incident);
        return writer.atomically(() -> {
            List<Incident> open = writer.sql(SELECT + "and closed_at is null and kind = :kind and subject = :subject")
                    .paramSource(parameters)
                    .query(mapper)
                    .list();
            return open.isEmpty() && writer.sql(INSERT).paramSource(parameters).update() > 0;
        });
    }

    private boolean incrementVersion(long expected) {
        String update = "update event_receipts_watcher set version = version + 1 where version = :expected";
        return jdbc.sql(update).param("expected", expected).update() > 0;
    }

    private void updateOrInsert(Incident incident) {
        SqlParameterSource parameters = toParameters(incident);
        if (jdbc.sql(UPDATE).paramSource(parameters).update() == 0) {
            jdbc.sql(INSERT).paramSource(parameters).update();
        }
    }

    private static SqlParameterSource toParameters(Incident incident) {
        return new MapSqlParameterSource()
                .addValue("id", incident.id())
                .addValue("kind", incident.kind().toString())
                .addValue("subject", incident.subject())
                .addValue("cause", incident.cause())
                .addValue("title", incident.title())
                .addValue("detail", incident.detail())
                .addValue("count", incident.count())
                .addValue("maxCount", incident.maxCount())
                .addValue("startedAt", SqlValues.timestamp(incident.startedAt()))
                .addValue("closedAt", SqlValues.timestampOrNull(incident.closedAt()))
                .addValue("escalatedAt", SqlValues.timestampOrNull(incident.escalatedAt()))
                .addValue("notified", incident.notified().name())
                .addValue("unsentEvent", incident.unsentEvent());
    }

    void markSent(UUID id, String event) {
        String update =
                "update event_receipts_incident set unsent_event = null where id = :id and unsent_event = :event";
        database.runInWriteTransaction(
                () -> jdbc.sql(update).param("id", id).param("event", event).update());
    }

    @Scheduled(initialDelay = 10, fixedDelay = 10, timeUnit = TimeUnit.MINUTES)
    void removeExpired() {
        Instant cutoff = clock.instant().minus(RETENTION);
        database.runInWriteTransaction(
                () -> database.shared().deleteOldest("event_receipts_incident", "closed_at", cutoff, BATCH_SIZE));
    }

    /** Maps columns to the record's components by name, with custom conversions for enums and for timestamps. */
    private static final class IncidentMapper extends RecordMapper<Incident> {

        IncidentMapper() {
            super(Incident.class);
        }

        @Override
        protected @Nullable Object getColumnValue(ResultSet row, int index, Class<?> type) throws SQLException {
            if (type == IncidentKind.class) {
                return IncidentKind.fromCode(row.getString(index));
            }
            if (type == Incident.Notified.class) {
                return SqlValues.findConstant(Incident.Notified.class, row.getString(index))
                        .orElse(Incident.Notified.OPENED);
            }
            return super.getColumnValue(row, index, type);
        }
    }
}
