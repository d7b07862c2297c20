package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.EventSummary;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.ledger.BulkInsert.Column;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/**
 * The statements that write, each for a whole group, as H2 needs them. Not Hibernate's: a persistence context cannot
 * tell which rows {@code insert … on conflict do nothing} has inserted.
 */
class LedgerSql {

    /** What the constructors of {@link Receipt} and {@link RecordedEvent} read. */
    static final String RECEIPTS_BY_ID = """
            select r.*, e.source, e.event_id, e.type, e.subject, e.datacontenttype, e.producer, e.data_removed, %s
            from event_receipts_receipt r join %s e on e.id = r.event
            where r.id = any(?)""";

    /** Receipts that one statement loads. Each may be as large as an event. */
    private static final int RECEIPTS_AT_ONCE = 32;

    private static final String MESSAGE_STATE =
            "(select m.state from event_receipts_outbox m where m.receipt = r.id) as message_state";

    static final BulkInsert<Receipt> RECEIPTS = new BulkInsert<>(
            "event_receipts_receipt",
            List.of(
                    new Column<>("id", UUID.class, Receipt::id),
                    new Column<>("event", UUID.class, receipt -> receipt.event().id()),
                    new Column<>("recorded_at", OffsetDateTime.class, receipt -> timestamp(receipt.recordedAt())),
                    new Column<>("kind", Long.class, Receipt::kind),
                    new Column<>("schema_version", Long.class, Receipt::schemaVersion),
                    new Column<>("result_version", Integer.class, Receipt::resultVersion),
                    new Column<>("consumer", String.class, Receipt::consumer),
                    new Column<>("projection", String.class, Receipt::projection),
                    new Column<>("adaptations", String.class, Receipt::adaptations)));

    static final BulkInsert<RecordedEvent> EVENTS = new BulkInsert<>(
            "event_receipts_event",
            List.of(
                    new Column<>("id", UUID.class, RecordedEvent::id),
                    new Column<>("received_at", OffsetDateTime.class, event -> timestamp(event.receivedAt())),
                    new Column<>("data_is_json", Boolean.class, RecordedEvent::dataIsJson),
                    new Column<>("source", String.class, RecordedEvent::source),
                    new Column<>("event_id", String.class, RecordedEvent::eventId),
                    new Column<>("type", String.class, RecordedEvent::type),
                    new Column<>("subject", String.class, RecordedEvent::subject),
                    new Column<>("event_time", String.class, RecordedEvent::time),
                    new Column<>("dataschema", String.class, RecordedEvent::dataschema),
                    new Column<>("datacontenttype", String.class, RecordedEvent::datacontenttype),
                    new Column<>("extensions", String.class, RecordedEvent::extensionsOrNull),
                    new Column<>("schema_version", String.class, RecordedEvent::schemaVersion),
                    new Column<>("producer", String.class, RecordedEvent::producer),
                    new Column<>("data", byte[].class, RecordedEvent::data)));

    /** The outbox messages of receipts that have a target. */
    static final BulkInsert<Receipt> MESSAGES = new BulkInsert<>(
            "event_receipts_outbox",
            List.of(
                    new Column<>("receipt", UUID.class, Receipt::id),
                    new Column<>("consumer", String.class, Receipt::consumer),
                    new Column<>("target", String.class, Receipt::target)));

    private static final String INSERT_REJECTION = """
            insert into event_receipts_rejection (id, first_seen_at, size, state, reason, consumer, violations, source, event_id,
                type, subject, schema_version, producer, headers, body, cause, source_hash, last_seen_at)
            values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""";

    private static final String COUNT_SIGHTING = """
            update event_receipts_rejection set seen = seen + 1, last_seen_at = ?, offered_to = ?,
                resolution = 'open', closed_at = null, receipts = null
            where id = ?""";

    final JdbcTemplate jdbc;
    final TransactionTemplate transactions;
    private final String findSql;
    private final String findWithDataSql;

    LedgerSql(DataSource dataSource) {
        this(new JdbcTemplate(dataSource), new JdbcTransactionManager(dataSource), "event_receipts_event");
    }

    /** @param events the table or subquery in which the event of a receipt {@code r} is found */
    LedgerSql(JdbcTemplate jdbc, PlatformTransactionManager transactionManager, String events) {
        this.jdbc = jdbc;
        this.transactions = new TransactionTemplate(transactionManager);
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
     * Waits until nobody else writes, and keeps others from it until the transaction ends. H2 2.4.240 can keep a row
     * without its index entries if inserts, row locks and deletes of one key overlap: twice in five million inserts.
     */
    void takeTurn() {
        jdbc.queryForList("select id from event_receipts_turn for update");
    }

    /** Writes a group of deliveries. */
    <T> T write(Supplier<T> work) {
        return transactions.execute(status -> {
            takeTurn();
            return work.get();
        });
    }

    /** Writes in one transaction that does not wait long for rows that somebody else has locked. */
    <T> T writeWithoutWaiting(Supplier<T> work) {
        return write(work);
    }

    /** A replay has a transaction of JPA, which {@code transactions} would commit instead of joining it. */
    <T> T inTransaction(Supplier<T> work) {
        return TransactionSynchronizationManager.hasResource(Objects.requireNonNull(jdbc.getDataSource()))
                ? work.get()
                : transactions.execute(status -> work.get());
    }

    /** Commits a change that changes nothing. */
    void tryToWrite() {
        transactions.executeWithoutResult(status -> jdbc.update("update event_receipts_turn set id = id"));
    }

    /**
     * Inserts first deliveries, their events and their outbox messages.
     *
     * @param receipts in the order of their ids
     * @return the ids of those that were free
     */
    Collection<UUID> claim(Collection<Receipt> receipts) {
        Set<UUID> taken = new HashSet<>(jdbc.queryForList(
                "select id from event_receipts_receipt where id = any(?)", UUID.class, ids(receipts, Receipt::id)));
        List<Receipt> free = receipts.stream()
                .filter(receipt -> !taken.contains(receipt.id()))
                .toList();
        insert(RECEIPTS, free);
        insert(EVENTS, events(free));
        addMessages(free);
        return free.stream().map(Receipt::id).toList();
    }

    /** Each event once. */
    static List<RecordedEvent> events(Collection<Receipt> receipts) {
        Set<UUID> seen = new HashSet<>();
        var all = receipts.stream().map(Receipt::event);
        return all.filter(event -> seen.add(event.id())).toList();
    }

    /** See {@link Ledger#resendToPresentTargets}. */
    void resendMessages(String target, List<UUID> receipts, Set<String> targets) {
        SqlArrayValue existing = BulkInsert.array(String.class, targets, name -> name);
        jdbc.update("""
                update event_receipts_outbox set target = ?, state = 'pending', due_at = current_timestamp, attempts = 0,
                    retry = false, claim = null, result = null, failed_at = null, changed_at = current_timestamp,
                    consumer = (select r.consumer from event_receipts_receipt r where r.id = receipt)
                where receipt = any(?) and target <> ? and state <> 'sending'
                    and (state in ('pending', 'refused') or target = any(?))""", target, ids(receipts, id -> id), target, existing);
    }

    /** Inserts outbox messages for receipts that have a target and no message. */
    void addMessages(Collection<Receipt> receipts) {
        var withTarget = receipts.stream().filter(each -> each.target() != null).distinct();
        insert(MESSAGES, withTarget.sorted(Comparator.comparing(Receipt::id)).toList());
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

    private <T> void insert(BulkInsert<T> table, Collection<T> rows) {
        if (!rows.isEmpty()) {
            jdbc.update(sql(table), table.parameters(rows).toArray());
        }
    }

    String sql(BulkInsert<?> table) {
        return table.h2Sql();
    }

    /** Inserts rows one by one, and leaves those alone that exist. */
    void insertNew(String insert, List<@Nullable Object[]> rows) {
        for (Object[] row : rows) {
            try {
                jdbc.update(insert, row);
            } catch (DuplicateKeyException e) {
                // leaves H2's transaction intact
            }
        }
    }

    List<Receipt> find(Collection<UUID> receipts) {
        return jdbc.query(findSql, (row, number) -> new Receipt(row), ids(receipts, id -> id));
    }

    /** Like {@link #find}, with only a few receipts in memory at a time. */
    void forEachReceipt(Collection<UUID> receipts, Consumer<Receipt> action) {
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
    List<Receipt> findWithData(Collection<UUID> receipts) {
        return jdbc.query(
                findWithDataSql,
                (row, number) -> {
                    Receipt receipt = new Receipt(row);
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
        String select = "select id from event_receipts_receipt where id between ? and ?";
        return events.stream()
                .flatMap(id -> jdbc.queryForList(select, UUID.class, Ids.lowest(id), Ids.highest(id)).stream())
                .toList();
    }

    /** @param duplicates in the order of their receipts' ids, which is the same in Java and SQL (see {@link Ids}) */
    void count(Collection<Duplicates> duplicates, Instant now) {
        jdbc.batchUpdate("""
                update event_receipts_receipt set repeats = repeats + ?, last_repeated_at = ?, input_differed = input_differed or ?
                where id = ?""", duplicates, duplicates.size(), (row, each) -> {
            row.setLong(1, each.times());
            row.setObject(2, timestamp(now));
            row.setBoolean(3, each.differed());
            row.setObject(4, each.receipt());
        });
    }

    /**
     * Inserts rejections, and counts a sighting of each. A closed rejection is opened again.
     *
     * @param unknown the inputs that have no row yet, in the order of their ids
     * @param seen all inputs, the unknown ones too, in the order of their ids
     */
    void keep(List<RefusedInput> unknown, List<RefusedInput> seen, Instant now) {
        inTransaction(() -> {
            insertNew(
                    INSERT_REJECTION,
                    unknown.stream().map(input -> columns(input, now)).toList());
            List<Object[]> sightings = seen.stream()
                    .map(input -> new Object[] {
                        timestamp(lastSeenAt(input, now)),
                        BulkInsert.array(String.class, input.offeredTo(), consumer -> consumer),
                        input.id()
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

    static <T> SqlArrayValue ids(Collection<T> rows, Function<T, @Nullable UUID> id) {
        return BulkInsert.array(UUID.class, rows, id);
    }
}
