package dev.eventreceipts.query;

import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.ledger.Receipts;
import dev.eventreceipts.ledger.RecordedEvent;
import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.traffic.Kind;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.Position;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.util.function.ThrowingConsumer;

/** Finds receipts in a time that does not grow with their number. */
@Service
public class ReceiptSearch {

    /** Each kind takes a query of its own. */
    private static final int MAX_KINDS = 1_000;

    /** A subject with more events is no help for a search. */
    private static final int MAX_EVENTS_OF_SUBJECT = 1_000;

    private static final String HAS_SHORT_IDENTITY = "octet_length(source) + octet_length(event_id) <= 4000";

    /** Receipts that one statement reads where no index helps. */
    private static final int SLICE = 10_000;

    /** Receipts of each kind whose positions an export keeps in memory. */
    private static final int READ_AHEAD = 100;

    private final Receipts receipts;
    private final Traffic traffic;
    private final Ledger ledger;
    private final JdbcClient jdbc;

    ReceiptSearch(Receipts receipts, Traffic traffic, Ledger ledger, JdbcClient jdbc) {
        this.receipts = receipts;
        this.traffic = traffic;
        this.ledger = ledger;
        this.jdbc = jdbc;
    }

    /** Receipts with their events, newest first. Where no index helps, a short or empty page may have a next one. */
    public Page<StoredReceipt> find(ReceiptFilter filter, Paging paging) {
        if (filter.hasOnlyTimes()) {
            return paging.newestFirst(receipts, filter.conditions(), "recordedAt", "event");
        }
        List<UUID> candidates = findCandidates(filter, paging);
        if (candidates != null) {
            return paging.newestFirst(
                    receipts, filter.conditions().and(Conditions.idIn(candidates)), "recordedAt", "event");
        }
        var slices = new Paging.Slices(filter.from(), filter.to(), this::findEndOfSlice);
        return paging.search(receipts, filter.conditions(), slices, "recordedAt", "event");
    }

    /** A few receipts, among which are those of the page; null if no index tells them. */
    private @Nullable List<UUID> findCandidates(ReceiptFilter filter, Paging paging) {
        List<UUID> keys = filter.id() == null ? null : traffic.findEventKeys(filter.kinds(), filter.id());
        if (keys != null) {
            return ledger.findReceiptIds(keys);
        }
        if (filter.subject() != null) {
            // PostgreSQL has an index for the first condition, H2 for the second. Long identities are not loaded.
            List<Optional<UUID>> events = jdbc.sql("""
                            select case when %1$s then source end, case when %1$s then event_id end from event_receipts_event
                            where left(subject, 200) = left(?, 200) and subject = ? limit ?""".formatted(HAS_SHORT_IDENTITY))
                    .params(filter.subject(), filter.subject(), MAX_EVENTS_OF_SUBJECT)
                    .query(ReceiptSearch::readKey)
                    .list();
            if (events.size() < MAX_EVENTS_OF_SUBJECT && events.stream().allMatch(Optional::isPresent)) {
                return ledger.findReceiptIds(
                        events.stream().map(Optional::orElseThrow).toList());
            }
        }

        List<Traffic.Row> rows = traffic.find(filter.kinds());
        if (rows.stream().anyMatch(row -> row.kind().isOverflow())) {
            return null;
        }
        return filter.subject() == null || rows.isEmpty() ? findNewest(rows, filter, paging) : null;
    }

    private static Optional<UUID> readKey(ResultSet row, int number) throws SQLException {
        String source = row.getString(1);
        return source == null ? Optional.empty() : Optional.of(Ids.lowest(source, row.getString(2)));
    }

    private @Nullable List<UUID> findNewest(List<Traffic.Row> rows, ReceiptFilter filter, Paging paging) {
        Position start = paging.start().before(filter.to());
        TreeSet<Position> newest = new TreeSet<>();
        int queries = 0;
        for (Traffic.Row row : rows) {
            Instant from = newest.size() > paging.size() ? newest.first().time() : filter.from();
            if (from != null && row.kind().period().isBefore(Kind.periodOf(from))) {
                break;
            }
            if (++queries > MAX_KINDS) {
                return null;
            }
            newest.addAll(traffic.newest(row, from, start, paging.size() + 1));
            while (newest.size() > paging.size() + 1) {
                newest.pollFirst();
            }
        }
        return newest.stream().map(Position::id).toList();
    }

    private Optional<Instant> findEndOfSlice(Instant start) {
        return jdbc.sql(
                        "select recorded_at from event_receipts_receipt where recorded_at < ? order by recorded_at desc limit 1 offset ?")
                .params(start.atOffset(ZoneOffset.UTC), SLICE)
                .query(OffsetDateTime.class)
                .optional()
                .map(OffsetDateTime::toInstant);
    }

    /**
     * Passes recorded events with their data to an action, oldest first, in constant memory. Each is found by its first
     * receipt, which has the event's own time.
     */
    void forEachEvent(ReceiptFilter filter, ThrowingConsumer<RecordedEvent> action) {
        // The receipts of all kinds are merged. A position that has a kind is where more of that kind must be read.
        TreeMap<Position, Traffic.@Nullable Row> next = new TreeMap<>();
        for (Traffic.Row row : traffic.find(filter.kinds())) {
            Instant month = row.kind().period().atStartOfDay(ZoneOffset.UTC).toInstant();
            Instant start = filter.from() != null && filter.from().isAfter(month) ? filter.from() : month;
            next.put(new Position(start, new UUID(0, row.id())), row); // below the id of any receipt
        }
        AtomicLong previous = new AtomicLong(); // several consumers may have recorded an event at once
        while (!next.isEmpty()) {
            List<UUID> ids = new ArrayList<>();
            while (ids.size() < Paging.ROWS_IN_MEMORY && !next.isEmpty()) {
                var first = next.pollFirstEntry();
                ids.add(first.getKey().id());
                Traffic.Row row = first.getValue();
                if (row != null) {
                    List<Position> more = traffic.oldest(row, first.getKey(), filter.to(), READ_AHEAD);
                    more.forEach(position -> next.put(position, null));
                    if (more.size() == READ_AHEAD) {
                        next.put(more.get(READ_AHEAD - 1), row);
                    }
                }
            }
            Paging.all(receipts, filter.conditions().and(Conditions.idIn(ids)), "recordedAt", "event.content")
                    .filter(each -> each.recordedAt().equals(each.event().receivedAt()))
                    .map(StoredReceipt::event)
                    .filter(event ->
                            !event.dataRemoved() && previous.getAndSet(event.contentHash()) != event.contentHash())
                    .forEach(action);
        }
    }
}
