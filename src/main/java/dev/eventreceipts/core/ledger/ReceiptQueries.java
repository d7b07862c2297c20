package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.support.web.Position;
import dev.eventreceipts.support.web.Slice;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Narrows a search of receipts by reading only indexes. {@link ReceiptRepository} then loads the rows. */
@Component
public class ReceiptQueries {

    /** How many receipts one statement scans if no index supports the search's filter. */
    private static final int SLICE = 10_000;

    /**
     * If a subject has this many events, {@link #findLowestIdsOfSubject} gives up, because their ids would hardly
     * narrow a search.
     */
    private static final int MAX_EVENTS_OF_SUBJECT = 1_000;

    private final JdbcClient jdbc;

    ReceiptQueries(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    /** Divides a search that no index supports into {@linkplain Slice time ranges} of 10,000 receipts each. */
    public Slice.Finder slices() {
        return slices(SLICE);
    }

    public Slice.Finder slices(int receipts) {
        return Slice.byTime(jdbc, "event_receipts_receipt", "recorded_at", receipts);
    }

    /**
     * Returns the time and id of the newest receipts before a position, newest first. It reads only the receipts of one
     * {@code ReceiptKind}: a combination of month, source, type, consumer and so on that the traffic statistics count.
     *
     * @param kind the id of a row of the traffic table
     * @param from the earliest time; null for any
     */
    public List<Position> findNewestOfKind(long kind, @Nullable Instant from, Position before, int limit) {
        String range = """
                recorded_at between :from and :time and (recorded_at < :time or id < :id)
                order by kind desc, recorded_at desc, id desc""";
        return selectOfKind(kind, range, before, limit)
                .param("from", Objects.requireNonNullElse(from, Instant.EPOCH).atOffset(ZoneOffset.UTC))
                .query(ReceiptQueries::readPosition)
                .list();
    }

    /** Like {@link #findNewestOfKind}, but returns the oldest receipts after a position, oldest first. */
    public List<Position> findOldestOfKind(long kind, Position after, int limit) {
        String range = "recorded_at >= :time and (recorded_at > :time or id > :id) order by kind, recorded_at, id";
        return selectOfKind(kind, range, after, limit)
                .query(ReceiptQueries::readPosition)
                .list();
    }

    /**
     * Builds the query for the receipts that refer to one row of the traffic table. That row's id, {@code kind}, is
     * passed in an array so that PostgreSQL must sort by it too, and therefore uses the index on that column instead of
     * the index on the time.
     */
    private JdbcClient.StatementSpec selectOfKind(long kind, String range, Position start, int limit) {
        String select = """
                select recorded_at, id from event_receipts_receipt
                where kind = any(array[cast(:kind as bigint)]) and %s limit :limit""";
        return jdbc.sql(select.formatted(range))
                .param("kind", kind)
                .param("time", start.time().atOffset(ZoneOffset.UTC))
                .param("id", start.id())
                .param("limit", limit);
    }

    private static Position readPosition(ResultSet row, int number) throws SQLException {
        return new Position(row.getTimestamp(1).toInstant(), row.getObject(2, UUID.class));
    }

    /**
     * Finds the events with this subject, and returns for each the {@linkplain Ids#lowest(String, String) start of the
     * id range} that contains its receipts.
     *
     * @return empty if there are too many, or if the source and id of one are too long to load
     */
    public Optional<List<UUID>> findLowestIdsOfSubject(String subject) {
        String isShort = "octet_length(source) + octet_length(event_id) <= 4000";
        // PostgreSQL has an index for the first condition, H2 for the second.
        String select = """
                select case when %1$s then source end, case when %1$s then event_id end from event_receipts_event
                where left(subject, 200) = left(?, 200) and subject = ? limit ?""".formatted(isShort);
        List<Optional<UUID>> ids = jdbc.sql(select)
                .params(subject, subject, MAX_EVENTS_OF_SUBJECT)
                .query(ReceiptQueries::readLowestId)
                .list();
        if (ids.size() == MAX_EVENTS_OF_SUBJECT || ids.stream().anyMatch(Optional::isEmpty)) {
            return Optional.empty();
        }
        return Optional.of(ids.stream().map(Optional::orElseThrow).toList());
    }

    private static Optional<UUID> readLowestId(ResultSet row, int number) throws SQLException {
        String source = row.getString(1);
        return source == null ? Optional.empty() : Optional.of(Ids.lowest(source, row.getString(2)));
    }
}
