package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.Rows;
import dev.eventreceipts.support.database.SqlWriter;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Search;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.SimplePropertyRowMapper;
import org.springframework.stereotype.Component;

/**
 * Finds the events that an erasure may concern, and adds tombstones. Searches page backwards from an event key, so the
 * newest events come first. {@link LedgerRetention#eraseData} removes the data.
 */
@Component
public class LedgerErasure {

    private static final String COLUMNS =
            "id as event_key, source, event_id, type, subject, extensions, datacontenttype, tracestate, request, record_key";

    private final SqlWriter writer;
    private final int rowsMeasured;

    public record StoredEvent(
            UUID eventKey,
            String source,
            String eventId,
            String type,
            @Nullable String subject,
            @Nullable String extensions,
            @Nullable String datacontenttype,
            @Nullable String tracestate,
            @Nullable String request,
            byte @Nullable [] recordKey,
            byte @Nullable [] data) {

        public EventSummary summary() {
            return new EventSummary(source, eventId, type, subject);
        }

        /** See {@link Ids#contentId}. */
        public UUID contentId() {
            return new UUID(Ids.lowest(source, eventId).getMostSignificantBits(), Ids.contentHash(eventKey));
        }
    }

    LedgerErasure(Database database) {
        this.writer = database.shared();
        this.rowsMeasured = database.dialect().readsToMeasure() ? Search.PAYLOADS_MEASURED : Paging.MAX_LIMIT;
    }

    /**
     * Returns the next events before a key, newest first. It returns fewer if their data reaches the
     * {@linkplain Search#MAX_PAYLOAD_BYTES limit for payloads}.
     */
    public List<StoredEvent> findEventsBefore(UUID eventKey) {
        String select = """
                select %s, data from (
                    select e.*, sum(coalesce(octet_length(data), 0) + coalesce(octet_length(request), 0))
                        over (order by id desc rows between unbounded preceding and 1 preceding) as bytes_before
                    from (select * from event_receipts_event where id < ? order by id desc limit ?) e) measured
                where coalesce(bytes_before, 0) < ? order by id desc""";
        return writer.sql(select.formatted(COLUMNS))
                .params(eventKey, rowsMeasured, Search.MAX_PAYLOAD_BYTES)
                .query(new SimplePropertyRowMapper<>(StoredEvent.class))
                .list();
    }

    /**
     * Returns the events of a subject before a key, without their data. The query compares the subject twice, because
     * PostgreSQL indexes its first 200 characters and H2 indexes all of it.
     */
    public List<StoredEvent> findEventsOfSubjectBefore(String subject, UUID eventKey, int limit) {
        String condition = "subject = ? and left(subject, 200) = left(?, 200) and id < ? order by id desc limit ?";
        return findEvents("cast(null as bytea)", condition, subject, subject, eventKey, limit);
    }

    public List<StoredEvent> findEvent(UUID eventKey) {
        return findEvents("data", "id = ?", eventKey);
    }

    /**
     * Prevents retries of erased events from being stored again. Call it in a transaction.
     *
     * @param tombstoneIds each an {@link Ids#identity}, a {@link Ids#contentId}, or the id of an invalid input's
     *     rejection
     */
    public void addTombstones(Collection<UUID> tombstoneIds, Instant now) {
        writer.insertMissing(
                new Rows<>("event_receipts_tombstone", tombstoneIds, "id", id -> id).time("erased_at", now));
    }

    private List<StoredEvent> findEvents(String data, String condition, Object... parameters) {
        return writer.sql(
                        "select %s, %s as data from event_receipts_event where %s".formatted(COLUMNS, data, condition))
                .params(parameters)
                .query(new SimplePropertyRowMapper<>(StoredEvent.class))
                .list();
    }
}
