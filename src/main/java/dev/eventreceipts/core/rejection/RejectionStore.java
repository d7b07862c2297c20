package dev.eventreceipts.core.rejection;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.Dialect.KeyRange;
import dev.eventreceipts.support.database.Pipeline;
import dev.eventreceipts.support.database.Rows;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores rejected inputs. If an input is already stored, its rejection is counted again, and reopened if it was closed,
 * unless the input was {@linkplain Rejection#isRecordedAsNew recorded as a new event}.
 *
 * <p>No erased input is stored again: each transaction looks for tombstones <em>after</em> it has written its
 * rejections, and takes the erased ones back. A write waits for an erasure that is deleting the same row, so only a
 * later statement is sure to see that erasure's tombstones. An erasure that comes later waits for the write, and
 * deletes the row.
 */
@Component
public class RejectionStore {

    private static final String TABLE = "event_receipts_rejection";

    /**
     * The SQL form of {@link Rejection#isRecordedAsNew}. The first 18 characters of an id are its first half. The
     * {@code case} keeps H2 from reading an element of an empty array, which is an error there.
     */
    private static final String IS_RECORDED_AS_NEW = """
            (case when stored.consumer is not null and cardinality(stored.receipts) > 0
                then left(cast(stored.receipts[1] as varchar), 18) <> left(cast(stored.id as varchar), 18)
                else false end)""";

    /**
     * The assignments that count more deliveries of a rejected input, and reopen the rejection. The flag
     * {@code unhandled} (see {@link UnhandledTypePolicy}) lets a rejection expire without an incident. It is never
     * newly set on an open rejection, because that is waiting for a person's decision. A reopened rejection holds no
     * key, so that a retry does not undo a dismissal.
     */
    private static final String COUNT_AND_REOPEN = """
            seen = stored.seen + %s, last_seen_at = greatest(stored.last_seen_at, %s), offered_to = %s,
            unhandled = (%s and (stored.unhandled or stored.resolution <> 'open')),
            resolution = case when {staysClosed} then stored.resolution else 'open' end,
            closed_at = case when {staysClosed} then stored.closed_at end,
            holds = case when stored.resolution = 'open' then stored.holds end,
            reopened = case when stored.resolution = 'open' then stored.reopened else true end,
            receipts = case when {staysClosed} then stored.receipts end""".replace("{staysClosed}", IS_RECORDED_AS_NEW);

    private static final String COUNT_DELIVERY = "update event_receipts_rejection stored set "
            + COUNT_AND_REOPEN.formatted("1", "?", "?", "?") + " where id = ?";

    /**
     * Inserts or counts rejections on PostgreSQL. Each parameter is an array with one element for each row, and
     * {@code %s} is the condition that makes the commit durable. An element cannot be an array itself, so
     * {@code offered_to} is joined with commas, which a consumer's id never contains.
     */
    private static final String UPSERT = """
            insert into event_receipts_rejection as stored (
                id, first_seen_at, last_seen_at, seen, state, reason, consumer, violations, cause, offered_to, unhandled,
                source, source_hash, event_id, type, subject, schema_version, producer, headers, webhook_context, body, size,
                holds, place, arrived_at)
            select
                unnest(:id::uuid[]), unnest(:first_seen_at::timestamptz[]), unnest(:last_seen_at::timestamptz[]),
                unnest(:seen::integer[]), unnest(:state::varchar[]), unnest(:reason::varchar[]),
                unnest(:consumer::varchar[]), unnest(:violations::varchar[]), unnest(:cause::bigint[]),
                string_to_array(unnest(:offered_to::varchar[]), ','), unnest(:unhandled::boolean[]),
                unnest(:source::varchar[]), unnest(:source_hash::bigint[]), unnest(:event_id::varchar[]),
                unnest(:type::varchar[]), unnest(:subject::varchar[]), unnest(:schema_version::varchar[]),
                unnest(:producer::varchar[]), unnest(:headers::varchar[]), unnest(:webhook_context::varchar[]),
                unnest(:body::bytea[]), unnest(:size::integer[]),
                unnest(:holds::uuid[]), unnest(:place::integer[]), unnest(:arrived_at::timestamptz[])
            where %s
            on conflict (id) do update set
            """
            + COUNT_AND_REOPEN.formatted(
                    "excluded.seen", "excluded.last_seen_at", "excluded.offered_to", "excluded.unhandled");

    /**
     * The size of inputs after which another {@link #UPSERT} begins. The driver copies all inputs of a statement into
     * memory, so a webhook of 25 MB that ten consumers reject would need 250 MB.
     */
    private static final int MAX_BYTES_OF_UPSERT = 4 << 20;

    /**
     * Deletes those of the written rows that have a tombstone; {@code %s} is the query for the tombstones. An older row
     * has a higher count, and stays: the erasure has either yet to reach it, or has spared it as another person's event
     * with the same id.
     */
    private static final String TAKE_BACK = """
            delete from event_receipts_rejection where id = any(:ids) and (id, seen) in (
                select id, seen
                from unnest(cast(:ids as uuid array), cast(:seen as integer array), cast(:tombstones as uuid array))
                    as written (id, seen, tombstone)
                where tombstone in (%s))""";

    /** {@link #TAKE_BACK} for one row. H2 would repeat that statement's subquery for each written row. */
    private static final String TAKE_BACK_ROW = "delete from event_receipts_rejection where id = :id and seen = :seen";

    private static final String SELECT_IDS = "select id from event_receipts_rejection stored where id = any(?)";

    private static final String SELECT_UNRESOLVED =
            SELECT_IDS + " and (resolution <> 'resolved' or " + IS_RECORDED_AS_NEW + ")";

    /**
     * Indexed values are cut to this length, because an index entry is limited to 2,700 bytes. The stored input still
     * has the whole value.
     */
    private static final int MAX_INDEXED_LENGTH = 250;

    private final UnhandledTypePolicy unhandledTypes;
    private final TombstoneFinder tombstoneFinder;
    private final Database database;
    private final DatabaseClock clock;

    RejectionStore(
            UnhandledTypePolicy unhandledTypes,
            TombstoneFinder tombstoneFinder,
            Database database,
            DatabaseClock clock) {
        this.unhandledTypes = unhandledTypes;
        this.tombstoneFinder = tombstoneFinder;
        this.database = database;
        this.clock = clock;
    }

    /**
     * Stores what consumers reject in a replay, unless {@link #findUnresolved} finds the rejection. Call it in
     * {@link Database#inWriteTransaction}.
     *
     * @return the rejections that it has written
     */
    public List<NewRejection> storeFromReplay(List<NewRejection> rejections) {
        List<NewRejection> missing = without(findUnresolved(rejections), rejections);
        return without(store(database.shared(), missing, clock.instant()), missing);
    }

    /**
     * Takes back those results of {@link #storeFromReplay} whose events have been erased since. Call it in the same
     * transaction, after that has locked the events.
     */
    public void takeBackErased(List<NewRejection> written) {
        if (!written.isEmpty()) {
            database.shared().atomicallyInPipeline(pipeline -> takeBackErased(pipeline, written));
        }
    }

    /** Returns the ids of those rejections that exist, and are open, dismissed or recorded as a new event. */
    public Set<UUID> findUnresolved(List<NewRejection> rejections) {
        return findIds(database.shared(), SELECT_UNRESOLVED, rejections);
    }

    /**
     * Finds the ids of all rejections of these events. An event is given by any id that is derived from its source and
     * id, such as a receipt id; see {@link Ids}.
     */
    public List<UUID> findIdsOfEvents(Collection<UUID> events) {
        return findIdsOfEvents(database, events);
    }

    static List<UUID> findIdsOfEvents(Database database, Collection<UUID> events) {
        return database.dialect().findKeys(database.shared().jdbc(), TABLE, "id", toKeyRanges(events));
    }

    /** The ranges that contain the ids of these events' rejections, receipts, messages and tombstones. */
    public static List<KeyRange> toKeyRanges(Collection<UUID> events) {
        return events.stream()
                .map(Ids::lowest)
                .distinct()
                .map(lowest -> new KeyRange(lowest, Ids.highest(lowest)))
                .toList();
    }

    /**
     * Stores rejected inputs, such as those of a group of deliveries.
     *
     * @return the ids of the rejections that are not stored, because their inputs are erased
     */
    public Set<UUID> store(SqlWriter writer, List<NewRejection> rejections, Instant now) {
        if (rejections.isEmpty()) {
            return Set.of();
        }
        Supplier<Set<UUID>> erased = writer.atomicallyInPipeline(pipeline -> {
            if (database.dialect().writesGroupInOneStatement()) {
                List<List<NewRejection>> parts =
                        splitBySize(inLockOrder(rejections).toList());
                for (List<NewRejection> part : parts) {
                    upsert(pipeline, part, now);
                    if (parts.size() > 1) {
                        pipeline.send();
                    }
                }
            } else {
                pipeline.send();
                storeRowByRow(writer, rejections, now);
            }
            ArrivalTable.dateNewArrivals(pipeline, rejections);
            return takeBackErased(pipeline, rejections);
        });
        return erased.get();
    }

    /**
     * Queues the deletion of the rows that this transaction has created for erased inputs, and supplies the ids of the
     * written rejections that have a tombstone. The query comes first, so that each of those is sure to be taken back.
     */
    private Supplier<Set<UUID>> takeBackErased(Pipeline pipeline, List<NewRejection> written) {
        Map<UUID, Long> counts =
                written.stream().collect(Collectors.groupingBy(NewRejection::id, Collectors.counting()));
        List<UUID> ids = new ArrayList<>();
        List<UUID> tombstoneIds = new ArrayList<>();
        for (NewRejection rejection : written) {
            rejection.allTombstoneIds().forEach(tombstoneId -> {
                ids.add(rejection.id());
                tombstoneIds.add(tombstoneId);
            });
        }
        List<Integer> seen =
                ids.stream().map(id -> counts.getOrDefault(id, 0L).intValue()).toList();
        Map<String, SqlArrayValue> arrays = Map.of(
                "ids", SqlValues.ids(ids),
                "seen", SqlValues.array(Integer.class, seen),
                "tombstones", SqlValues.ids(tombstoneIds));
        String select = tombstoneFinder.selectTombstones();
        Pipeline.Result<List<UUID>> found = pipeline.query(select, arrays, SqlValues.ID);
        Supplier<Set<UUID>> erased = () -> {
            Set<UUID> tombstones = Set.copyOf(found.get());
            return IntStream.range(0, ids.size())
                    .filter(i -> tombstones.contains(tombstoneIds.get(i)))
                    .mapToObj(ids::get)
                    .collect(Collectors.toSet());
        };
        if (database.dialect().sendsStatementsTogether()) {
            pipeline.update(TAKE_BACK.formatted(select), arrays);
        } else {
            for (UUID id : erased.get()) {
                pipeline.update(TAKE_BACK_ROW, Map.<String, Object>of("id", id, "seen", counts.getOrDefault(id, 0L)));
            }
        }
        return erased;
    }

    /** Returns a single part, unless the inputs exceed {@link #MAX_BYTES_OF_UPSERT}. */
    private static List<List<NewRejection>> splitBySize(List<NewRejection> rejections) {
        List<List<NewRejection>> parts = new ArrayList<>();
        int start = 0;
        long bytes = 0;
        for (int end = 1; end <= rejections.size(); end++) {
            bytes += rejections.get(end - 1).delivery().size();
            if (bytes >= MAX_BYTES_OF_UPSERT || end == rejections.size()) {
                parts.add(rejections.subList(start, end));
                start = end;
                bytes = 0;
            }
        }
        return parts;
    }

    /** If an input came several times, its first delivery is stored, with the consumers of its last one. */
    private void upsert(Pipeline pipeline, List<NewRejection> rejections, Instant now) {
        Map<UUID, Integer> counts = new HashMap<>();
        Map<UUID, String> lastOfferedTo = new HashMap<>();
        for (NewRejection rejection : rejections) {
            counts.merge(rejection.id(), 1, Integer::sum);
            lastOfferedTo.put(rejection.id(), String.join(",", rejection.offeredTo()));
        }
        Rows<NewRejection> rows = toRows(rejections, now)
                .column("seen", Integer.class, rejection -> counts.get(rejection.id()))
                .column("offered_to", String.class, rejection -> lastOfferedTo.get(rejection.id()));
        pipeline.update(UPSERT.formatted(database.dialect().durable()), rows.asArrays(""));
    }

    private void storeRowByRow(SqlWriter writer, List<NewRejection> rejections, Instant now) {
        Set<UUID> stored = findIds(writer, SELECT_IDS, rejections);
        Rows<NewRejection> missing = toRows(without(stored, rejections), now)
                .column(
                        "offered_to",
                        SqlArrayValue.class,
                        rejection -> SqlValues.array(String.class, rejection.offeredTo()));
        writer.insertMissingRowByRow(missing);
        countDeliveries(writer, rejections, now);
    }

    private static List<NewRejection> without(Set<UUID> ids, List<NewRejection> rejections) {
        return rejections.stream().filter(each -> !ids.contains(each.id())).toList();
    }

    private void countDeliveries(SqlWriter writer, List<NewRejection> rejections, Instant now) {
        List<Object[]> rows = inLockOrder(rejections)
                .map(each -> new Object[] {
                    SqlValues.timestamp(each.lastSeenAt(now)),
                    SqlValues.array(String.class, each.offeredTo()),
                    isUnhandled(each),
                    each.id()
                })
                .toList();
        if (IntStream.of(writer.jdbc().batchUpdate(COUNT_DELIVERY, rows)).anyMatch(updated -> updated == 0)) {
            throw new ConcurrencyFailureException(
                    "Retention or an erasure has removed a rejection that was about to be counted");
        }
    }

    private boolean isUnhandled(NewRejection rejection) {
        return unhandledTypes.contains(
                rejection.details(),
                rejection.event().type(),
                rejection.delivery().producer());
    }

    private static Stream<NewRejection> inLockOrder(List<NewRejection> rejections) {
        return rejections.stream().sorted(Comparator.comparing(NewRejection::id));
    }

    private static Set<UUID> findIds(SqlWriter writer, String select, List<NewRejection> rejections) {
        List<UUID> ids = rejections.stream().map(NewRejection::id).toList();
        return new HashSet<>(ids.isEmpty() ? ids : writer.jdbc().queryForList(select, UUID.class, SqlValues.ids(ids)));
    }

    private Rows<NewRejection> toRows(List<NewRejection> rejections, Instant now) {
        return ArrivalTable.withArrivals(new Rows<>(TABLE, rejections, "id", NewRejection::id))
                .timeColumn("first_seen_at", NewRejection::firstSeenAt)
                // Inserted with its final value, so that a following COUNT_DELIVERY changes no index.
                .timeColumn("last_seen_at", each -> each.lastSeenAt(now))
                // Why it was rejected
                .column("state", String.class, each -> each.details().state().text())
                .column("reason", String.class, each -> indexable(each.details().reason()))
                .column("consumer", String.class, each -> each.details().consumer())
                .column("violations", String.class, each -> json(each.details().violations()))
                .column("cause", Long.class, RejectionStore::hashOfCause)
                .column("unhandled", Boolean.class, this::isUnhandled)
                // What could be read of the event
                .column("source", String.class, each -> storable(each.event().source()))
                .column(
                        "source_hash",
                        Long.class,
                        each -> Rejection.hash(storable(each.event().source())))
                .column("event_id", String.class, each -> storable(each.event().id()))
                .column("type", String.class, each -> indexable(each.event().type()))
                .column("subject", String.class, each -> storable(each.event().subject()))
                .column("schema_version", String.class, each -> indexable(each.schemaVersion()))
                // The input
                .column("producer", String.class, each -> each.delivery().producer())
                .column("headers", String.class, each -> json(each.delivery().headers()))
                .column(
                        "webhook_context",
                        String.class,
                        each -> storable(each.delivery().webhook().toJson()))
                .column("body", byte[].class, each -> each.delivery().body())
                .column("size", Integer.class, each -> each.delivery().size());
    }

    /** Hashes the values as they are stored, so that the cause that is read from a row has the same hash. */
    private static long hashOfCause(NewRejection rejection) {
        return Rejection.hash(
                indexable(rejection.details().reason()),
                rejection.details().consumer(),
                rejection.delivery().producer(),
                indexable(rejection.schemaVersion()),
                indexable(rejection.event().type()));
    }

    static @Nullable String indexable(@Nullable String text) {
        return storable(
                text == null || text.length() <= MAX_INDEXED_LENGTH ? text : text.substring(0, MAX_INDEXED_LENGTH));
    }

    private static @Nullable String json(Object value) {
        return storable(JsonMapper.shared().writeValueAsString(value));
    }

    /** Replaces NUL and lone surrogates, which an invalid event may contain and PostgreSQL cannot store as text. */
    private static @Nullable String storable(@Nullable String text) {
        return text == null
                ? null
                : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8).replace('\0', '?');
    }
}
