package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.EventSummary;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.database.DependentRows;
import dev.eventreceipts.database.Dialect;
import dev.eventreceipts.database.Rows;
import dev.eventreceipts.database.SqlValues;
import dev.eventreceipts.database.SqlWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SqlArrayValue;
import tools.jackson.databind.json.JsonMapper;

/**
 * The statements that write, each for a whole group, as H2 needs them. Not Hibernate's: a persistence context cannot
 * tell which rows {@code insert … on conflict do nothing} has inserted.
 */
class LedgerSql {

    /** What the constructors of {@link StoredReceipt} and {@link RecordedEvent} read. */
    static final String RECEIPTS_BY_ID = """
            select r.*, e.source, e.event_id, e.type, e.subject, e.datacontenttype, e.producer, e.data_removed, %s
            from event_receipts_receipt r join %s e on e.id = r.event
            where r.id = any(?)""";

    /** Receipts that one statement loads. Each may be as large as an event. */
    private static final int RECEIPTS_AT_ONCE = 32;

    private static final String MESSAGE_STATE =
            "(select m.state from event_receipts_outbox m where m.receipt = r.id) as message_state";

    private static final String INSERT_REJECTION = """
            insert into event_receipts_rejection (id, first_seen_at, size, state, reason, consumer, violations, source, event_id,
                type, subject, schema_version, producer, headers, body, cause, source_hash, last_seen_at)
            values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""";

    private static final String COUNT_SIGHTING = """
            update event_receipts_rejection set seen = seen + 1, last_seen_at = ?, offered_to = ?,
                resolution = 'open', closed_at = null, receipts = null
            where id = ?""";

    final JdbcTemplate jdbc;
    final SqlWriter writer;
    private final Dialect dialect;
    private final String findSql;
    private final String findWithDataSql;

    LedgerSql(Dialect dialect, SqlWriter writer) {
        this.dialect = dialect;
        this.writer = writer;
        this.jdbc = writer.jdbc();
        String events = dialect.tableForJoin("event_receipts_event", "r.event");
        this.findSql = RECEIPTS_BY_ID.formatted(MESSAGE_STATE, events);
        this.findWithDataSql =
                RECEIPTS_BY_ID.formatted(RecordedEvent.OTHER_COLUMNS + ", null as message_state", events);
    }

    /** Duplicates of one receipt in a group. */
    record Duplicates(UUID receipt, long times, boolean differed) {

        Duplicates plus(Duplicates more) {
            return new Duplicates(receipt, times + more.times, differed || more.differed);
        }
    }

    /**
     * Inserts first deliveries, their events and their outbox messages.
     *
     * @param receipts in the order of their ids
     * @return the ids of those that were free
     */
    Collection<UUID> claim(Collection<StoredReceipt> receipts) {
        Instant now = receipts.iterator().next().recordedAt();
        var rows = new Rows<>("event_receipts_receipt", receipts, "id", StoredReceipt::id)
                .time("recorded_at", now)
                .column("event", UUID.class, receipt -> receipt.event().id())
                .column("kind", Long.class, StoredReceipt::kind)
                .column("schema_version", Long.class, StoredReceipt::schemaVersion)
                .column("result_version", Integer.class, StoredReceipt::resultVersion)
                .column("consumer", String.class, StoredReceipt::consumer)
                .column("projection", String.class, StoredReceipt::projection)
                .column("adaptations", String.class, StoredReceipt::adaptations);
        var events = new Rows<>(
                        "event_receipts_event",
                        receipts.stream().map(StoredReceipt::event).toList(),
                        "id",
                        RecordedEvent::id)
                .time("received_at", now)
                .column("data_is_json", Boolean.class, RecordedEvent::dataIsJson)
                .column("source", String.class, RecordedEvent::source)
                .column("event_id", String.class, RecordedEvent::eventId)
                .column("type", String.class, RecordedEvent::type)
                .column("subject", String.class, RecordedEvent::subject)
                .column("event_time", String.class, RecordedEvent::time)
                .column("dataschema", String.class, RecordedEvent::dataschema)
                .column("datacontenttype", String.class, RecordedEvent::datacontenttype)
                .column("extensions", String.class, RecordedEvent::extensionsOrNull)
                .column("schema_version", String.class, RecordedEvent::schemaVersion)
                .column("producer", String.class, RecordedEvent::producer)
                .column("data", byte[].class, RecordedEvent::data);
        return writer.claim(
                rows, List.of(new DependentRows(events, "event"), new DependentRows(messages(receipts), "id")));
    }

    private static Rows<?> messages(Collection<StoredReceipt> receipts) {
        var withTarget = receipts.stream().filter(each -> each.target() != null).toList();
        return new Rows<>("event_receipts_outbox", withTarget, "receipt", StoredReceipt::id)
                .column("consumer", String.class, StoredReceipt::consumer)
                .column("target", String.class, StoredReceipt::target);
    }

    /** See {@link Ledger#resendToPresentTargets}. */
    void resendMessages(String target, List<UUID> receipts, Set<String> targets) {
        SqlArrayValue existing = SqlValues.array(String.class, targets);
        jdbc.update("""
                update event_receipts_outbox set target = ?, state = 'pending', due_at = current_timestamp, attempts = 0,
                    retry = false, claim = null, result = null, failed_at = null, changed_at = current_timestamp,
                    consumer = (select r.consumer from event_receipts_receipt r where r.id = receipt)
                where receipt = any(?) and target <> ? and state <> 'sending'
                    and (state in ('pending', 'refused') or target = any(?))""", target, ids(receipts, id -> id), target, existing);
    }

    /** Inserts outbox messages for receipts that have a target and no message. */
    void addMessages(Collection<StoredReceipt> receipts) {
        writer.insertMissing(messages(receipts));
    }

    /** Messages of one transaction are due at the same time. This makes the new ones due in the given order. */
    void orderMessages(List<UUID> receipts) {
        List<Object[]> delays = IntStream.range(1, receipts.size())
                .mapToObj(place -> new Object[] {place, receipts.get(place)})
                .toList();
        jdbc.batchUpdate("""
                update event_receipts_outbox set due_at = due_at + cast(? as integer) * interval '0.000001' second
                where receipt = ? and due_at = current_timestamp""", delays);
    }

    List<StoredReceipt> find(Collection<UUID> receipts) {
        return jdbc.query(findSql, (row, number) -> new StoredReceipt(row), ids(receipts, id -> id));
    }

    /** Like {@link #find}, with only a few receipts in memory at a time. */
    void forEachReceipt(Collection<UUID> receipts, Consumer<StoredReceipt> action) {
        List<UUID> ids = List.copyOf(receipts);
        for (int i = 0; i < ids.size(); i += RECEIPTS_AT_ONCE) {
            find(ids.subList(i, Math.min(ids.size(), i + RECEIPTS_AT_ONCE))).forEach(action);
        }
    }

    List<Ledger.Recording> findRecordings(Collection<UUID> receipts) {
        return jdbc.query(
                "select id, consumer, recorded_at from event_receipts_receipt where id = any(?)",
                (row, number) -> new Ledger.Recording(
                        row.getObject(1, UUID.class),
                        row.getString(2),
                        row.getObject(3, OffsetDateTime.class).toInstant()),
                ids(receipts, id -> id));
    }

    /** Like {@link #find}, with the whole events, and without the states of messages. */
    List<StoredReceipt> findWithData(Collection<UUID> receipts) {
        return jdbc.query(
                findWithDataSql,
                (row, number) -> {
                    StoredReceipt receipt = new StoredReceipt(row);
                    receipt.event().readOtherColumns(row);
                    return receipt;
                },
                ids(receipts, id -> id));
    }

    /**
     * The ids of the receipts of events, whatever their consumers and contents.
     *
     * @param events for each, any id about it
     */
    List<UUID> findIdsAbout(Collection<UUID> events) {
        return dialect.findKeys(
                jdbc,
                "event_receipts_receipt",
                events.stream()
                        .map(id -> new Dialect.KeyRange(Ids.lowest(id), Ids.highest(id)))
                        .toList());
    }

    /** @param duplicates in the order of their receipts' ids, which is the same in Java and SQL (see {@link Ids}) */
    void count(Collection<Duplicates> duplicates, Instant now) {
        var rows = new Rows<>("event_receipts_receipt", duplicates, "id", Duplicates::receipt)
                .time("last_repeated_at", now)
                .column("repeats", Long.class, Duplicates::times)
                .column("input_differed", Boolean.class, Duplicates::differed);
        writer.update(rows, "last_repeated_at = %s, repeats = repeats + %s, input_differed = input_differed or %s");
    }

    /**
     * Inserts rejections, and counts a sighting of each. A closed rejection is opened again.
     *
     * @param unknown the inputs that have no row yet, in the order of their ids
     * @param seen all inputs, the unknown ones too, in the order of their ids
     */
    void keep(List<RefusedInput> unknown, List<RefusedInput> seen, Instant now) {
        writer.atomically(() -> {
            writer.insertMissing(
                    INSERT_REJECTION,
                    unknown.stream().map(input -> columns(input, now)).toList());
            List<Object[]> sightings = seen.stream()
                    .map(input -> new Object[] {
                        timestamp(lastSeenAt(input, now)), SqlValues.array(String.class, input.offeredTo()), input.id()
                    })
                    .toList();
            int[] updated = jdbc.batchUpdate(COUNT_SIGHTING, sightings);
            if (IntStream.of(updated).anyMatch(rows -> rows == 0)) {
                throw new ConcurrencyFailureException("Retention has removed a rejection between both statements");
            }
            return updated;
        });
    }

    private static Instant lastSeenAt(RefusedInput input, Instant now) {
        return input.firstSeenAt().isAfter(now) ? input.firstSeenAt() : now;
    }

    private static @Nullable Object[] columns(RefusedInput input, Instant now) {
        Outcome.Refusal refusal = input.refusal();
        EventSummary event = input.event();
        Delivery delivery = input.delivery();
        String reason = indexable(refusal.violations().get(0).reason());
        String type = indexable(event.type());
        String version = indexable(input.schemaVersion());
        return new @Nullable Object[] {
            input.id(),
            timestamp(input.firstSeenAt()),
            RejectionStore.size(delivery),
            refusal.state().text(),
            reason,
            refusal.consumer(),
            json(refusal.violations()),
            storable(event.source()),
            storable(event.id()),
            type,
            storable(event.subject()),
            version,
            delivery.producer(),
            json(delivery.headers()),
            delivery.body(),
            Rejection.hash(reason, refusal.consumer(), delivery.producer(), version, type),
            Rejection.hash(storable(event.source())),
            timestamp(lastSeenAt(input, now)) // so that the update that follows changes no index
        };
    }

    /** An index entry has at most 2,700 bytes. The input keeps the whole text. */
    private static @Nullable String indexable(@Nullable String text) {
        return storable(text == null || text.length() <= 250 ? text : text.substring(0, 250));
    }

    private static @Nullable String json(Object value) {
        return storable(JsonMapper.shared().writeValueAsString(value));
    }

    /** An invalid event may contain what PostgreSQL does not take in a text: NUL and lone surrogates. */
    private static @Nullable String storable(@Nullable String text) {
        return text == null
                ? null
                : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8).replace('\0', '?');
    }

    static OffsetDateTime timestamp(Instant instant) {
        return instant.atOffset(ZoneOffset.UTC);
    }

    static <T> SqlArrayValue ids(Collection<T> rows, Function<T, UUID> id) {
        return SqlValues.ids(rows.stream().map(id).toList());
    }
}
