package dev.eventreceipts.inbound.redelivery;

import static dev.eventreceipts.support.database.SqlValues.timestamp;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.inbound.redelivery.GitHubHook.Item;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.SqlValues;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.SimplePropertyRowMapper;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Stores the progress of the periodic checks for webhooks that GitHub has failed to deliver, and the missed deliveries
 * that they find. Also reports the checks that keep failing. The package documentation defines <em>check</em>,
 * <em>step</em> and <em>missed</em>.
 */
@Component
class RedeliveryTables implements IncidentDetector {

    private static final Duration LEASE = Duration.ofMinutes(2);
    private static final int FAILURES_UNTIL_INCIDENT = 3;

    /**
     * The progress of one producer's check for missed webhooks: a row of {@code event_receipts_redelivery}, whose
     * columns are described in the schema. While an instance takes a step, {@code nextStepAt} is the end of its lease.
     *
     * @param nextPage the URL of the page to list next; empty for the first page, and null once all are listed
     */
    record Check(
            String producer,
            Instant firstUsedAt,
            Instant beganAt,
            Instant listedUntil,
            Instant reliableFrom,
            @Nullable String nextPage,
            Instant nextStepAt) {}

    record Missed(String guid, long deliveryId, Instant deliveredAt, int checks) {}

    private final Database database;
    private final DatabaseClock clock;
    private final JdbcClient jdbc;

    RedeliveryTables(Database database, DatabaseClock clock) {
        this.database = database;
        this.clock = clock;
        this.jdbc = JdbcClient.create(database.shared().jdbc());
    }

    /**
     * Takes the lease on a producer's check for missed webhooks, so that only this instance makes the next request to
     * GitHub. Returns empty if that request is not due, or if another instance holds the lease.
     */
    Optional<Check> leaseStep(String producer) {
        Instant now = clock.instant();
        Optional<Check> found = find(producer);
        if (found.isEmpty()) {
            Object start = timestamp(now.truncatedTo(ChronoUnit.SECONDS)); // GitHub's times are whole seconds.
            insertMissing("""
                    insert into event_receipts_redelivery
                        (producer, first_used_at, began_at, listed_until, reliable_from, next_step_at)
                    values (?, ?, ?, ?, ?, ?)""", "producer", Stream.of(List.of(producer, start, start, start, start, start)));
        }
        Instant lease = now.plus(LEASE);
        return found.filter(check -> !check.nextStepAt.isAfter(now) && update(check, "next_step_at = ?", lease))
                .flatMap(_ -> find(producer))
                .filter(check -> check.nextStepAt.equals(lease));
    }

    private Optional<Check> find(String producer) {
        return jdbc.sql("""
                        select producer, first_used_at, began_at, listed_until, reliable_from, next_page, next_step_at
                        from event_receipts_redelivery where producer = ?""").param(producer).query(Check.class).optional();
    }

    /** @param nextPage null if the listing is complete */
    void storeListing(Check check, Instant beganAt, @Nullable String nextPage, Instant reliableFrom) {
        String assignments = "began_at = ?, listed_until = ?, next_page = ?, reliable_from = ?";
        update(check, assignments, beganAt, nextPage == null ? beganAt : check.listedUntil, nextPage, reliableFrom);
    }

    void storeSuccess(Check check) {
        update(check, "next_page = '', failures = 0");
    }

    /**
     * Records a failed request to GitHub.
     *
     * @param startsOver true to list the deliveries again from the first page, false to continue where the check was
     */
    void storeFailure(Check check, String message, boolean startsOver) {
        String assignments = """
                next_page = ?, failure = ?, failing_since = case when failures = 0 then ? else failing_since end,
                failures = failures + 1""";
        update(check, assignments, startsOver ? "" : check.nextPage, message, clock.instant());
    }

    void release(Check check, Duration pause) {
        update(check, "next_step_at = ?", clock.instant().plus(pause));
    }

    /**
     * Applies SQL assignments to the check's row. Changes nothing and returns false if another instance has leased the
     * check since it was read.
     */
    private boolean update(Check check, String assignments, @Nullable Object... values) {
        String update = "update event_receipts_redelivery set %s where producer = ? and next_step_at = ?";
        Object[] parameters = Stream.concat(Arrays.stream(values), Stream.of(check.producer, check.nextStepAt))
                .map(value -> value instanceof Instant time ? timestamp(time) : value)
                .toArray();
        return write(update.formatted(assignments), parameters) == 1;
    }

    void addMissed(Check check, List<Item> items) {
        insertMissing(
                "insert into event_receipts_missed_delivery (producer, guid, delivery_id, delivered_at) values (?, ?, ?, ?)",
                "producer, guid",
                items.stream()
                        .map(item -> List.of(check.producer, item.guid(), item.id(), timestamp(item.deliveredAt()))));
    }

    /** Finds up to 100 missed deliveries that this check has not examined yet, least recently examined first. */
    List<Missed> findUnchecked(Check check) {
        return jdbc.sql("""
                        select guid, delivery_id, delivered_at, checks from event_receipts_missed_delivery
                        where producer = ? and checked_at < ?
                        order by producer, checked_at, delivered_at, delivery_id limit 100""")
                .params(check.producer, timestamp(check.beganAt))
                .query(new SimplePropertyRowMapper<>(Missed.class))
                .list();
    }

    void markChecked(Check check, Missed missed, int checks) {
        String update =
                "update event_receipts_missed_delivery set checked_at = ?, checks = ? where producer = ? and guid = ?";
        write(update, timestamp(check.beganAt), checks, check.producer, missed.guid);
    }

    void remove(Check check, Missed missed) {
        write(
                "delete from event_receipts_missed_delivery where producer = ? and guid = ?",
                check.producer,
                missed.guid);
    }

    boolean hasMissedSince(Check check, Instant time) {
        return !jdbc.sql(
                        "select guid from event_receipts_missed_delivery where producer = ? and delivered_at >= ? limit 1")
                .params(check.producer, timestamp(time))
                .query(String.class)
                .list()
                .isEmpty();
    }

    /**
     * Reports the checks for missed webhooks that keep failing. If a check is long overdue, no instance is configured
     * to run it any more, so it is omitted and its incident closes.
     */
    @Override
    public List<Finding> detect() {
        return jdbc.sql("""
                        select producer, failure, failing_since from event_receipts_redelivery
                        where failures >= ? and next_step_at > ?""")
                .params(FAILURES_UNTIL_INCIDENT, timestamp(clock.instant().minus(Redeliverer.INTERVAL)))
                .query((row, _) -> new Finding(
                        IncidentKind.REDELIVERY_FAILING,
                        row.getString("producer"),
                        "The check for missed events of " + row.getString("producer") + " keeps failing",
                        row.getString("failure") + " GitHub can redeliver events for only three days.",
                        0,
                        SqlValues.readInstant(row, "failing_since")))
                .list();
    }

    private int write(String sql, Object... values) {
        return database.inWriteTransaction(() -> database.shared().jdbc().update(sql, values));
    }

    private void insertMissing(String insert, String key, Stream<List<Object>> rows) {
        List<@Nullable Object[]> values =
                rows.<@Nullable Object[]>map(List::toArray).toList();
        database.runInWriteTransaction(() -> database.shared().insertMissing(insert, key, values));
    }
}
