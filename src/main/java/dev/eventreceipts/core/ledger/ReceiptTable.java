package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.ledger.Ledger.Recording;
import dev.eventreceipts.core.ledger.MessageTable.NewMessage;
import dev.eventreceipts.core.ledger.ResultResolver.DuplicateCount;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DependentRows;
import dev.eventreceipts.support.database.Dialect;
import dev.eventreceipts.support.database.Dialect.KeyRange;
import dev.eventreceipts.support.database.Rows;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** The SQL that writes and finds receipts and their events. Each statement handles a whole group of deliveries. */
@Component
class ReceiptTable {

    /**
     * The columns that {@link #readView} reads from a receipt {@code r} and its event {@code e}, except
     * {@code message_outcome}.
     */
    static final String VIEW_COLUMNS = """
            r.id, r.consumer, r.schema_version, r.result_version, r.projection, r.adaptations, r.filtered_by, r.recorded_at,
            r.duplicates, r.last_duplicate_at, r.input_differed, e.source, e.event_id, e.type, e.subject, e.producer, coalesce(e.arrived_at, e.received_at) as arrived_at, e.schema_version as named_version""";

    private static final String RECEIPTS = "event_receipts_receipt";
    private static final String EVENTS = "event_receipts_event";

    /**
     * The most receipts that one query loads. This limits memory use, because a receipt can be as large as an event.
     */
    private static final int RECEIPTS_PER_QUERY = 32;

    private final Dialect dialect;
    private final MessageTable messages;
    private final String selectByIds;

    ReceiptTable(Database database, MessageTable messages) {
        this.dialect = database.dialect();
        this.messages = messages;
        this.selectByIds =
                """
                select %s, r.event, r.fingerprint, r.projection_removed, e.data_removed, e.extensions, %s as message_outcome,
                       e.request is not null as has_request
                from event_receipts_receipt r join %s e on e.id = r.event
                where r.id = any(?)""".formatted(VIEW_COLUMNS, messages.outcomeSql("r.id"), dialect.tableForJoin(EVENTS, "r.event"));
    }

    /**
     * Inserts each receipt whose id does not exist yet, together with its event and its outbox message. Of several
     * concurrent deliveries of one event, the primary key lets only one insert, or <em>claim</em>, the receipt.
     *
     * @param kind returns the id of a receipt's row in the traffic table
     * @param tombstoneIds nothing is inserted if any of these tombstones exists
     * @return the ids of the inserted receipts
     */
    Set<UUID> claim(
            SqlWriter writer,
            Collection<NewReceipt> receipts,
            ToLongFunction<NewReceipt> kind,
            List<UUID> tombstoneIds,
            Function<NewReceipt, Instant> recordedAt) {
        Function<NewReceipt, @Nullable OffsetDateTime> time = row -> SqlValues.timestamp(recordedAt.apply(row));
        Rows<NewReceipt> receiptRows = withVerdicts(receipts, kind)
                .unlessAnyIn("event_receipts_tombstone", tombstoneIds)
                .column("recorded_at", OffsetDateTime.class, time)
                .column("event", UUID.class, NewReceipt::eventKey)
                .column("consumer", String.class, receipt -> receipt.verdict().consumer());

        Rows<NewReceipt> eventRows = new Rows<>(EVENTS, receipts, "id", NewReceipt::eventKey)
                .column("received_at", OffsetDateTime.class, time)
                .column(
                        "data_is_json",
                        Boolean.class,
                        row -> !row.event().json().isMissingNode())
                .column("source", String.class, row -> row.event().source())
                .column("event_id", String.class, row -> row.event().id())
                .column("type", String.class, row -> row.event().type())
                .column("subject", String.class, row -> row.event().subject())
                .column("event_time", String.class, row -> row.event().time())
                .column("dataschema", String.class, row -> row.event().dataschema())
                .column("datacontenttype", String.class, row -> row.event().datacontenttype())
                .column("extensions", String.class, NewReceipt::extensionsAsJson)
                .column(
                        "schema_version",
                        String.class,
                        row -> Objects.toString(row.event().schemaVersion(), null))
                .column("producer", String.class, NewReceipt::producer)
                .column(
                        "traceparent",
                        String.class,
                        row -> row.trace() == null ? null : row.trace().traceparent())
                .column(
                        "tracestate",
                        String.class,
                        row -> row.trace() == null ? null : row.trace().tracestate())
                .column(
                        "request",
                        String.class,
                        row -> row.candidate().delivery().request())
                .column("data", byte[].class, row -> row.event().data());
        if (receipts.stream().anyMatch(row -> row.event().recordKey() != null)) {
            eventRows.column("record_key", byte[].class, row -> row.event().recordKey());
        }
        if (receipts.stream().anyMatch(row -> row.candidate().arrivedAt() != null)) {
            eventRows.column(
                    "arrived_at",
                    OffsetDateTime.class,
                    row -> SqlValues.timestamp(
                            Objects.requireNonNullElse(row.candidate().arrivedAt(), recordedAt.apply(row))));
        }
        List<NewMessage> newMessages = receipts.stream()
                .map(NewReceipt::message)
                .filter(Objects::nonNull)
                .toList();
        return writer.claim(
                receiptRows,
                List.of(new DependentRows(eventRows, "event"), new DependentRows(messages.toRows(newMessages), "id")));
    }

    /** The columns that depend on the contract. {@link #replaceFiltered} relies on their order. */
    private static Rows<NewReceipt> withVerdicts(Collection<NewReceipt> receipts, ToLongFunction<NewReceipt> kind) {
        return new Rows<>(RECEIPTS, receipts, "id", NewReceipt::id)
                .column("kind", Long.class, kind::applyAsLong)
                .column("schema_version", Long.class, row -> row.verdict().schemaVersion())
                .column("result_version", Integer.class, row -> row.verdict().resultVersion())
                .column("projection", String.class, row -> row.verdict().projection())
                .column("adaptations", String.class, row -> row.verdict().adaptations())
                .column("filtered_by", String.class, row -> row.verdict().filteredBy())
                .column("fingerprint", Long.class, NewReceipt::fingerprint);
    }

    /** A receipt whose event the contract's {@code when} condition has skipped, locked by the caller's transaction. */
    record Filtered(UUID id, long kind) {}

    /**
     * Locks those of the receipts that are still marked as skipped by the contract's {@code when} condition. If replays
     * run concurrently, only one gets each receipt.
     */
    List<Filtered> lockFiltered(SqlWriter writer, Collection<UUID> ids) {
        String select = """
                select id, kind from event_receipts_receipt where id = any(?) and filtered_by is not null
                order by id for update""";
        return writer.jdbc().query(select, DataClassRowMapper.newInstance(Filtered.class), SqlValues.ids(ids));
    }

    /** Overwrites the receipts that {@link #lockFiltered} has locked with the result of the current contract. */
    void replaceFiltered(SqlWriter writer, Collection<NewReceipt> receipts, ToLongFunction<NewReceipt> kind) {
        writer.update(
                withVerdicts(receipts, kind),
                "kind = %s, schema_version = %s, result_version = %s, projection = %s, adaptations = %s, filtered_by = %s,"
                        + " fingerprint = %s, projection_removed = false");
    }

    /** Restores data that retention has removed. The receipt gets a new time, so that the data expire again. */
    void restoreData(SqlWriter writer, NewReceipt receipt, Instant now) {

        JdbcTemplate jdbc = writer.jdbc();
        jdbc.update(
                "update event_receipts_receipt set recorded_at = ? where id = ?",
                SqlValues.timestamp(now),
                receipt.id());
        jdbc.update(
                "update event_receipts_event set data = ?, subject = ?, extensions = ?, request = ?, record_key = ?, data_removed = false where id = ?",
                receipt.event().data(),
                receipt.event().subject(),
                receipt.extensionsAsJson(),
                receipt.candidate().delivery().request(),
                receipt.event().recordKey(),
                receipt.eventKey());
    }

    /** Returns those of the tombstones that exist. */
    Set<UUID> findTombstones(SqlWriter writer, List<UUID> tombstoneIds) {
        if (tombstoneIds.isEmpty()) {
            return Set.of();
        }
        String select = "select id from event_receipts_tombstone where id = any(?)";
        return Set.copyOf(writer.jdbc().queryForList(select, UUID.class, SqlValues.ids(tombstoneIds)));
    }

    /**
     * Waits for a running batch of retention, and keeps the next one from starting until this transaction has ended.
     * Retention could otherwise remove an event whose new receipt or message it cannot see yet. The lock is shared, so
     * replays do not wait for one another.
     *
     * @see LedgerRetention#lockProgress
     */
    void pauseRetention(SqlWriter writer) {
        if (!dialect.writersTakeTurns()) {
            writer.jdbc().queryForList("select receipt from event_receipts_retention for share");
        }
    }

    /**
     * Locks the rows of these events, so that either a replay sees a concurrent erasure, or the erasure sees the
     * replay's receipts.
     *
     * @param events see {@link Ledger#findReceiptIds}
     */
    void lockEventRows(SqlWriter writer, Collection<UUID> events) {
        if (events.isEmpty()) {
            return;
        }
        String select = "select event from event_receipts_receipt where id = any(?)";
        List<UUID> eventKeys =
                writer.jdbc().queryForList(select, UUID.class, SqlValues.ids(findReceiptIdsOfEvents(writer, events)));
        String lock = "select id from event_receipts_event where id = any(?) order by id for update";
        writer.jdbc().queryForList(lock, UUID.class, SqlValues.ids(eventKeys));
    }

    void countDuplicates(SqlWriter writer, Collection<DuplicateCount> counts, Instant now) {
        Rows<DuplicateCount> rows = new Rows<>(RECEIPTS, counts, "id", DuplicateCount::receiptId)
                .time("last_duplicate_at", now)
                .column("duplicates", Long.class, DuplicateCount::times)
                .column("input_differed", Boolean.class, DuplicateCount::differed);
        writer.update(
                rows, "last_duplicate_at = %s, duplicates = duplicates + %s, input_differed = input_differed or %s");
    }

    /** Reads the receipts that have these ids. Only a few of them are in memory at a time. */
    void forEach(SqlWriter writer, Collection<UUID> receiptIds, Consumer<KnownReceipt> action) {
        List<UUID> ids = List.copyOf(receiptIds);
        for (int start = 0; start < ids.size(); start += RECEIPTS_PER_QUERY) {
            List<UUID> some = ids.subList(start, Math.min(ids.size(), start + RECEIPTS_PER_QUERY));
            writer.jdbc()
                    .query(selectByIds, (row, number) -> read(row), SqlValues.ids(some))
                    .forEach(action);
        }
    }

    /** See {@link Ledger#findReceiptIds}. The receipts of one event are adjacent in the primary key. */
    List<UUID> findReceiptIdsOfEvents(SqlWriter writer, Collection<UUID> events) {
        return findIdsAbout(writer, RECEIPTS, events);
    }

    /** Like {@link #findReceiptIdsOfEvents}, for tombstones. */
    List<UUID> findTombstonesOfEvents(SqlWriter writer, Collection<UUID> events) {
        return findIdsAbout(writer, "event_receipts_tombstone", events);
    }

    private List<UUID> findIdsAbout(SqlWriter writer, String table, Collection<UUID> events) {
        List<KeyRange> ranges = events.stream()
                .map(Ids::lowest)
                .distinct()
                .map(lowest -> new KeyRange(lowest, Ids.highest(lowest)))
                .toList();
        return ranges.isEmpty() ? List.of() : dialect.findKeys(writer.jdbc(), table, ranges);
    }

    /** See {@link Ledger#findRecordings}. */
    List<Recording> findRecordingsAbout(SqlWriter writer, Collection<UUID> events) {
        List<UUID> ids = findReceiptIdsOfEvents(writer, events);
        if (ids.isEmpty()) {
            return List.of();
        }
        String select = """
                select r.id, r.consumer, e.type, r.recorded_at
                from event_receipts_receipt r join %s e on e.id = r.event
                where r.id = any(?)""".formatted(dialect.tableForJoin(EVENTS, "r.event"));
        return writer.jdbc()
                .query(
                        select,
                        (row, number) -> new Recording(
                                row.getObject("id", UUID.class),
                                row.getString("consumer"),
                                row.getString("type"),
                                SqlValues.readInstant(row, "recorded_at")),
                        SqlValues.ids(ids));
    }

    static ReceiptView readView(ResultSet row) throws SQLException {
        OffsetDateTime lastDuplicateAt = row.getObject("last_duplicate_at", OffsetDateTime.class);
        EventSummary event = new EventSummary(
                row.getString("source"), row.getString("event_id"), row.getString("type"), row.getString("subject"));
        return new ReceiptView(
                row.getObject("id", UUID.class),
                row.getString("consumer"),
                row.getLong("schema_version"),
                ValidEvent.versionName(RecordedEvent.parseVersion(row.getString("named_version"))),
                row.getInt("result_version"),
                row.getString("projection"),
                row.getString("adaptations"),
                row.getString("filtered_by"),
                row.getString("producer"),
                event,
                EventOutcome.ofReceipt(row.getString("message_outcome"), row.getString("filtered_by")),
                SqlValues.readInstant(row, "arrived_at"),
                SqlValues.readInstant(row, "recorded_at"),
                row.getLong("duplicates"),
                lastDuplicateAt == null ? null : lastDuplicateAt.toInstant(),
                row.getBoolean("input_differed"));
    }

    private static KnownReceipt read(ResultSet row) throws SQLException {
        return new KnownReceipt(
                readView(row),
                row.getObject("event", UUID.class),
                row.getString("extensions"),
                row.getBoolean("has_request"),
                row.getBoolean("data_removed"),
                row.getBoolean("projection_removed"),
                row.getObject("fingerprint", Long.class));
    }
}
