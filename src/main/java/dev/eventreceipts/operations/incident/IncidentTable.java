package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.operations.incident.Incident.Notified;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.SqlValues;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Stores incidents. Only the {@link IncidentWatcher} opens and closes them. */
@Component
class IncidentTable {

    private static final Duration RETENTION = Duration.ofDays(30);
    private static final int BATCH_SIZE = 1_000;

    private final Database database;
    private final JdbcTemplate jdbc;
    private final DatabaseClock clock;

    IncidentTable(Database database, DatabaseClock clock) {
        this.database = database;
        this.jdbc = database.shared().jdbc();
        this.clock = clock;
    }

    Optional<Incident> find(UUID id) {
        return select("id = ?", id).stream().findFirst();
    }

    List<Incident> findOpen() {
        return select("closed_at is null");
    }

    /** The latest first. */
    List<Incident> findClosedSince(Instant time, int limit) {
        return select("closed_at > ? order by closed_at desc limit ?", SqlValues.timestamp(time), limit);
    }

    private List<Incident> select(String condition, Object... values) {
        String select = """
                select id, kind, subject, cause, title, detail, event_count, max_count, started_at, closed_at, escalated_at,
                    notified, unsent_event
                from event_receipts_incident where\s""";
        return jdbc.query(select + condition, IncidentTable::read, values);
    }

    private static Incident read(ResultSet row, int number) throws SQLException {
        return new Incident(
                row.getObject("id", UUID.class),
                IncidentKind.fromCode(row.getString("kind")),
                row.getString("subject"),
                row.getString("cause"),
                row.getString("title"),
                row.getString("detail"),
                row.getLong("event_count"),
                row.getLong("max_count"),
                SqlValues.readInstant(row, "started_at"),
                row.getObject("closed_at") == null ? null : SqlValues.readInstant(row, "closed_at"),
                row.getObject("escalated_at") == null ? null : SqlValues.readInstant(row, "escalated_at"),
                Notified.valueOf(row.getString("notified")),
                row.getString("unsent_event"));
    }

    /** How often incidents have been stored. */
    long readVersion() {
        return Objects.requireNonNull(jdbc.queryForObject("select version from event_receipts_watcher", Long.class));
    }

    /** Inserts or replaces incidents. Returns false and stores nothing if the version has changed since it was read. */
    boolean store(long version, List<Incident> incidents) {
        String insert = """
                insert into event_receipts_incident (kind, subject, cause, title, detail, event_count, max_count,
                    started_at, closed_at, escalated_at, notified, unsent_event, id)
                values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""";
        String update = """
                update event_receipts_incident set kind = ?, subject = ?, cause = ?, title = ?, detail = ?, event_count = ?,
                    max_count = ?, started_at = ?, closed_at = ?, escalated_at = ?, notified = ?, unsent_event = ?
                where id = ?""";
        JdbcClient client = JdbcClient.create(jdbc);
        return database.inWriteTransaction(() -> {
            if (jdbc.update("update event_receipts_watcher set version = version + 1 where version = ?", version)
                    == 0) {
                return false;
            }
            for (Incident incident : incidents) {
                if (client.sql(update).params(toRow(incident)).update() == 0) {
                    client.sql(insert).params(toRow(incident)).update();
                }
            }
            return true;
        });
    }

    private static List<?> toRow(Incident each) {
        return Arrays.<@Nullable Object>asList(
                each.kind().toString(),
                each.subject(),
                each.cause(),
                each.title(),
                each.detail(),
                each.count(),
                each.maxCount(),
                SqlValues.timestamp(each.startedAt()),
                each.closedAt() == null ? null : SqlValues.timestamp(each.closedAt()),
                each.escalatedAt() == null ? null : SqlValues.timestamp(each.escalatedAt()),
                each.notified().name(),
                each.unsentEvent(),
                each.id());
    }

    void markSent(UUID id, String event) {
        String update = "update event_receipts_incident set unsent_event = null where id = ? and unsent_event = ?";
        database.runInWriteTransaction(() -> jdbc.update(update, id, event));
    }

    @Scheduled(initialDelay = 10, fixedDelay = 10, timeUnit = TimeUnit.MINUTES)
    void removeExpired() {
        Instant cutoff = clock.instant().minus(RETENTION);
        database.runInWriteTransaction(
                () -> database.shared().deleteOldest("event_receipts_incident", "closed_at", cutoff, BATCH_SIZE));
    }
}
