package dev.eventreceipts.core.rejection;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.Pipeline;
import dev.eventreceipts.support.database.Rows;
import dev.eventreceipts.support.database.SqlValues;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * The arrivals of rejected events in strict order. An <em>arrival</em> is a time, and a <em>batch index</em> (the
 * column {@code place}) among the events that arrived together, exactly as an outbox message has them. If the event's
 * ordering key can be read, its open rejection also <em>holds</em> that key: the key's later messages wait until the
 * rejection is closed.
 */
@Component
public class ArrivalTable {

    /**
     * A subquery for the id of the first rejection for which the message with the alias {@code m} must wait; null if
     * there is none. A stored rejection may be closed although its hold remains, so the resolution is checked too.
     */
    public static final String HOLDER_SQL = """
            (select h.id from event_receipts_rejection h
                where h.holds = m.ordering_key and (h.resolution = 'open') is true
                    and (h.arrived_at, h.place) < (m.arrived_at, m.place)
                order by h.holds, h.arrived_at, h.place limit 1)""";

    /**
     * A subquery for the first rejection of the event of the message {@code m} that has an earlier arrival and holds no
     * key, for example because it was dismissed before the producer sent the event again. The ids of both begin alike.
     */
    public static final String EARLIER_REJECTION_SQL = """
            (select r.id from event_receipts_rejection r
                where r.id between cast(left(cast(m.receipt as varchar), 19) || '0000-000000000000' as uuid)
                        and cast(left(cast(m.receipt as varchar), 19) || 'ffff-ffffffffffff' as uuid)
                    and (r.consumer = m.consumer and r.holds is null and r.place is not null
                        and (r.arrived_at, r.place) < (m.arrived_at, m.place)) is true
                order by r.arrived_at, r.place limit 1)""";

    /** The end of a subquery for a column of the rejection with the id {@code :rejection}. */
    public static final String OF_REJECTION_SQL = "from event_receipts_rejection where id = :rejection";

    /** The assignments that end a rejection's hold. They keep its key for {@link #findReleasedSince}. */
    static final String RELEASE = "released = coalesce(holds, released), holds = null";

    /** Gives new arrivals the time of their transaction. A retry changes nothing, because it creates no row. */
    private static final String DATE_NEW_ARRIVALS = """
            update event_receipts_rejection set arrived_at = current_timestamp
            where id = any(:ids) and (place is not null and arrived_at is null) is true""";

    private static final String SELECT =
            "select id, consumer, type, holds, arrived_at, place from event_receipts_rejection ";

    private final Database database;
    private final JdbcTemplate jdbc;

    /**
     * The arrival that a new rejection gets.
     *
     * @param key the id of the ordering key to hold; null if the key cannot be read
     * @param arrivedAt null for the time of the transaction, which is also the arrival of its messages
     */
    public record NewArrival(@Nullable UUID key, @Nullable Instant arrivedAt, int batchIndex) {}

    /** @param key null unless the rejection holds it */
    public record Arrival(
            UUID rejection,
            @Nullable String consumer,
            @Nullable String type,
            @Nullable UUID key,
            Instant arrivedAt,
            int batchIndex) {

        public Arrival withKey(@Nullable UUID other) {
            return new Arrival(rejection, consumer, type, other, arrivedAt, batchIndex);
        }
    }

    /** Is called before open rejections are closed or deleted, or stop holding their keys, in the same transaction. */
    public interface Listener {

        void beforeClosing(List<UUID> rejections);
    }

    ArrivalTable(Database database) {
        this.database = database;
        this.jdbc = database.shared().jdbc();
    }

    /** Adds the columns of their arrivals to new rejections. Call {@link #dateNewArrivals} after their insert. */
    static Rows<NewRejection> withArrivals(Rows<NewRejection> rows) {
        return rows.column("holds", UUID.class, ifKept(NewArrival::key))
                .column("place", Integer.class, ifKept(NewArrival::batchIndex))
                .timeColumn("arrived_at", ifKept(NewArrival::arrivedAt));
    }

    private static <V> Function<NewRejection, @Nullable V> ifKept(Function<NewArrival, @Nullable V> value) {
        return rejection -> rejection.arrival() == null ? null : value.apply(rejection.arrival());
    }

    /**
     * Queues the statement that completes the arrivals of the rejections that this transaction has inserted, if any.
     */
    static void dateNewArrivals(Pipeline pipeline, List<NewRejection> rejections) {
        List<UUID> kept = rejections.stream()
                .filter(rejection -> rejection.arrival() != null)
                .map(NewRejection::id)
                .toList();
        if (!kept.isEmpty()) {
            pipeline.update(DATE_NEW_ARRIVALS, Map.of("ids", SqlValues.ids(kept)));
        }
    }

    /**
     * Locks those of the rejections that hold a key, and returns their arrivals. All writers lock a rejection before
     * its key's messages.
     */
    public List<Arrival> lockHolding(List<UUID> rejections) {
        String condition = "where id = any(?) and (resolution = 'open' and holds is not null) is true";
        return rejections.isEmpty()
                ? List.of()
                : jdbc.query(
                        SELECT + condition + " order by id for update",
                        ArrivalTable::toArrival,
                        SqlValues.ids(rejections));
    }

    /** The arrivals of those of the rejections that are open and have one, the earliest first. */
    public List<Arrival> findOpen(List<UUID> rejections) {
        String condition = "where id = any(?) and (resolution = 'open' and place is not null) is true";
        return jdbc.query(
                SELECT + condition + " order by arrived_at, place", ArrivalTable::toArrival, SqlValues.ids(rejections));
    }

    /** Like {@link #findOpen}, for all rejections of these events; see {@link RejectionStore#findIdsOfEvents}. */
    public List<Arrival> findOfEvents(List<UUID> events) {
        return events.isEmpty() ? List.of() : findOpen(RejectionStore.findIdsOfEvents(database, events));
    }

    /** Pages through the rejections that hold a key. If {@code last} is null, it returns the first page. */
    public List<Arrival> findHoldingAfter(@Nullable Arrival last, int limit) {
        UUID key = last == null ? new UUID(0, 0) : Objects.requireNonNull(last.key);
        return jdbc.query(
                SELECT
                        + "where holds >= ? and (holds, arrived_at, place) > (?, ?, ?) order by holds, arrived_at, place limit ?",
                ArrivalTable::toArrival,
                key,
                key,
                SqlValues.timestamp(last == null ? Instant.EPOCH : last.arrivedAt),
                last == null ? 0 : last.batchIndex,
                limit);
    }

    /**
     * Pages through the open rejections that may hold a key of this consumer. Those that a retry has reopened may not,
     * nor those whose arrival a message has taken.
     *
     * @param maxBytes the page ends when the inputs have this size
     */
    public List<UUID> findPossibleHolders(String consumer, UUID after, int limit, long maxBytes) {
        return jdbc.query("""
                select id from (select id, sum(size) over (order by id) - size as preceding_bytes
                    from (select id, size from event_receipts_rejection
                        where resolution = 'open' and unhandled = false and state = 'contract-update-required'
                            and consumer = ? and id > ? and reopened is null and (place is not null or arrived_at is null)
                        order by id limit ?) page) measured
                where preceding_bytes < ? order by id""", SqlValues.ID, consumer, after, limit, maxBytes);
    }

    /** Stores new arrivals and holds. The caller must have locked the rejections. */
    public void move(List<Arrival> arrivals) {
        database.shared().update(toRows(arrivals), "holds = %s, arrived_at = %s, place = %s");
    }

    public static Rows<Arrival> toRows(List<Arrival> arrivals) {
        return new Rows<>("event_receipts_rejection", arrivals, "id", Arrival::rejection)
                .column("holds", UUID.class, Arrival::key)
                .timeColumn("arrived_at", Arrival::arrivedAt)
                .column("place", Integer.class, Arrival::batchIndex);
    }

    /** Leaves rejections as if their consumer had never had the order {@code STRICT}. */
    public void forget(List<Arrival> arrivals) {
        jdbc.update(
                "update event_receipts_rejection set holds = null, place = null, arrived_at = null where id = any(?)",
                SqlValues.ids(arrivals.stream().map(Arrival::rejection).toList()));
    }

    /**
     * Removes the arrivals and the holds of rejections, because a message of their event has taken the first of them.
     */
    public void giveUp(List<Arrival> arrivals) {
        jdbc.update(
                "update event_receipts_rejection set " + RELEASE + ", place = null where id = any(?)",
                SqlValues.ids(arrivals.stream().map(Arrival::rejection).toList()));
    }

    /**
     * Finds those of the ordering keys that one of the last 100,000 rejections that were closed since then has held.
     */
    public Set<UUID> findReleasedSince(Instant time, Set<UUID> keys) {
        String select = """
                select distinct released from (select released from event_receipts_rejection
                    where closed_at > ? order by closed_at desc limit 100000) closed
                where released = any(?)""";
        return keys.isEmpty()
                ? Set.of()
                : Set.copyOf(jdbc.query(select, SqlValues.ID, SqlValues.timestamp(time), SqlValues.ids(keys)));
    }

    private static Arrival toArrival(ResultSet row, int number) throws SQLException {
        return new Arrival(
                row.getObject("id", UUID.class),
                row.getString("consumer"),
                row.getString("type"),
                row.getObject("holds", UUID.class),
                SqlValues.readInstant(row, "arrived_at"),
                row.getInt("place"));
    }
}
