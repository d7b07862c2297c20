package dev.eventreceipts.core.rejection;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.RecordMapper;
import dev.eventreceipts.support.database.Rows;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Finds open rejections and closes them. Call the methods that lock or change them in
 * {@link Database#inWriteTransaction}.
 */
@Component
public class OpenRejectionTable {

    public static final int PAGE_SIZE = 500;

    private static final String TABLE = "event_receipts_rejection";

    /** With {@code is true}, outdated statistics cannot make the database choose an index of all open rejections. */
    private static final String LOCK_OPEN = """
            select id, seen from event_receipts_rejection where id = any(?) and (resolution = 'open') is true
            order by id for update""";

    private static final String CLOSE = "closed_at = current_timestamp, " + ArrivalTable.RELEASE;

    /**
     * The time is a subquery, because Citus restricts how an update combines {@code current_timestamp} with columns.
     */
    private static final String COUNT_TRY = """
            tries = tries + 1, last_try_reason = %s,
            last_tried_at = greatest(coalesce(last_tried_at, first_seen_at), (select current_timestamp))""";

    private final SqlWriter writer;
    private final JdbcTemplate jdbc;
    private final ArrivalTable.Listener arrivalListener;

    /**
     * When an input was last rejected.
     *
     * @param consumer null if the event is invalid or no consumer subscribes to its type
     */
    public record LastRejection(
            UUID rejectionId,
            @Nullable String consumer,
            @Nullable String producer,
            String reason,
            Instant at) {}

    OpenRejectionTable(Database database, ArrivalTable.Listener arrivalListener) {
        this.arrivalListener = arrivalListener;
        this.writer = database.shared();
        this.jdbc = writer.jdbc();
    }

    /** Returns the ids of up to 500 open rejections after this id, in ascending order. Reads only an index. */
    public List<UUID> findIdsAfter(UUID id) {
        return jdbc.query("""
                select id from event_receipts_rejection where resolution = 'open' and id > ?
                order by resolution, id limit ?""", SqlValues.ID, id, PAGE_SIZE);
    }

    /** Returns the ids of the open rejections among the latest 500 that were first seen since this time. */
    public List<UUID> findIdsSince(Instant time) {
        return jdbc.query("""
                select id from (
                    select id, resolution from event_receipts_rejection where first_seen_at > ?
                    order by first_seen_at desc, id desc limit ?) latest
                where resolution = 'open'""", SqlValues.ID, SqlValues.timestamp(time), PAGE_SIZE);
    }

    public List<LastRejection> findLastRejections(List<UUID> ids) {
        String select = """
                select id as rejectionId, consumer, producer, reason, last_seen_at as at
                from event_receipts_rejection where id = any(?)""";
        return jdbc.query(select, new RecordMapper<>(LastRejection.class), SqlValues.ids(ids));
    }

    /** Locks those of the rejections that are still open, and returns them in the given order. */
    public List<Rejection> lockOpen(List<Rejection> rejections) {
        Set<UUID> open =
                Set.copyOf(lockOpenByIds(rejections.stream().map(Rejection::id).toList()));
        return rejections.stream().filter(each -> open.contains(each.id())).toList();
    }

    /** Locks those of the rejections that are open, and returns their ids. */
    public List<UUID> lockOpenByIds(List<UUID> ids) {
        return jdbc.query(LOCK_OPEN, SqlValues.ID, SqlValues.ids(ids));
    }

    /**
     * Closes rejections as resolved. A rejection stays open if its input was rejected again after it was read.
     *
     * @param receipts for each rejection, the receipts that resolve it
     */
    public void resolve(Map<Rejection, List<UUID>> receipts) {
        if (receipts.isEmpty()) {
            return;
        }
        List<UUID> ids = receipts.keySet().stream().map(Rejection::id).toList();
        Set<Map.Entry<UUID, Long>> counts = Set.copyOf(jdbc.query(
                LOCK_OPEN,
                (row, _) -> Map.entry(row.getObject("id", UUID.class), row.getLong("seen")),
                SqlValues.ids(ids)));
        List<Rejection> unchanged = receipts.keySet().stream()
                .filter(each -> counts.contains(Map.entry(each.id(), each.count())))
                .toList();
        arrivalListener.beforeClosing(ids);
        writer.update(
                new Rows<>(TABLE, unchanged, "id", Rejection::id)
                        .column(
                                "receipts",
                                UUID[].class,
                                each -> Objects.requireNonNull(receipts.get(each))
                                        .toArray(UUID[]::new)),
                "resolution = 'resolved', receipts = %s, " + CLOSE);
    }

    /**
     * Counts a failed replay for each of these rejections, and stores its time and reason. The caller must have locked
     * the rows.
     *
     * @param reasons for each rejection, why its replay was rejected
     */
    public void countTries(Map<Rejection, String> reasons) {
        writer.update(
                new Rows<>(TABLE, reasons.keySet(), "id", Rejection::id)
                        .column("last_try_reason", String.class, reasons::get),
                COUNT_TRY);
    }

    /** Closes rejections as dismissed, and returns the ids of those that were open. */
    public List<UUID> dismiss(List<UUID> ids) {
        List<UUID> open = lockOpenByIds(ids);
        arrivalListener.beforeClosing(open);
        jdbc.update(
                "update event_receipts_rejection set resolution = 'dismissed', " + CLOSE + " where id = any(?)",
                SqlValues.ids(open));
        return open;
    }
}
