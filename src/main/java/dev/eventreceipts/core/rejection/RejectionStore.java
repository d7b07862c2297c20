package dev.eventreceipts.core.rejection;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.Dialect.KeyRange;
import dev.eventreceipts.support.database.Rows;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.support.SqlArrayValue;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores rejected inputs. If an input is already stored, its rejection is counted again, and reopened if it was closed.
 */
@Component
public class RejectionStore {

    private static final String TABLE = "event_receipts_rejection";

    /**
     * Counts one more delivery of a rejected input, and reopens the rejection. The flag {@code unhandled} (see
     * {@link UnhandledTypePolicy}) lets a rejection expire without an incident. It is never newly set on an open
     * rejection, because that is waiting for a person's decision.
     */
    private static final String COUNT_DELIVERY = """
            update event_receipts_rejection set seen = seen + 1, last_seen_at = ?, offered_to = ?,
                unhandled = (? and (unhandled or resolution <> 'open')),
                resolution = 'open', closed_at = null, receipts = null
            where id = ?""";

    private static final String SELECT_IDS = "select id from event_receipts_rejection where id = any(?)";

    /**
     * Indexed values are cut to this length, because an index entry is limited to 2,700 bytes. The stored input still
     * has the whole value.
     */
    private static final int MAX_INDEXED_LENGTH = 250;

    private final UnhandledTypePolicy unhandledTypes;
    private final Database database;
    private final DatabaseClock clock;

    RejectionStore(UnhandledTypePolicy unhandledTypes, Database database, DatabaseClock clock) {
        this.unhandledTypes = unhandledTypes;
        this.database = database;
        this.clock = clock;
    }

    /**
     * Stores what consumers reject in a replay, unless the rejection exists already and is open or dismissed. Call it
     * in {@link Database#inWriteTransaction}.
     */
    public void storeFromReplay(List<NewRejection> rejections) {
        store(database.shared(), without(findUnresolved(rejections), rejections), clock.instant());
    }

    /** Returns the ids of those rejections that exist, and are open or dismissed. */
    public Set<UUID> findUnresolved(List<NewRejection> rejections) {
        return findIds(database.shared(), SELECT_IDS + " and resolution <> 'resolved'", rejections);
    }

    /**
     * Finds the ids of all rejections of these events. An event is given by any id that is derived from its source and
     * id, such as a receipt id; see {@link Ids}.
     */
    public List<UUID> findIdsOfEvents(Collection<UUID> events) {
        List<KeyRange> ranges = events.stream()
                .map(id -> new KeyRange(Ids.lowest(id), Ids.highest(id)))
                .toList();
        return database.dialect().findKeys(database.shared().jdbc(), TABLE, ranges);
    }

    /** Stores rejected inputs, such as those of a group of deliveries. */
    public void store(SqlWriter writer, List<NewRejection> rejections, Instant now) {
        if (rejections.isEmpty()) {
            return;
        }
        Set<UUID> stored = findIds(writer, SELECT_IDS, rejections);
        writer.runAtomically(() -> {
            writer.insertMissingRowByRow(toRows(without(stored, rejections), now));
            countDeliveries(writer, rejections, now);
        });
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
            throw new ConcurrencyFailureException("Retention has removed a rejection that was about to be counted");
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
        return new Rows<>(TABLE, rejections, "id", NewRejection::id)
                .column("first_seen_at", OffsetDateTime.class, each -> SqlValues.timestamp(each.firstSeenAt()))
                // Inserted with its final value, so that the following COUNT_DELIVERY changes no index.
                .column("last_seen_at", OffsetDateTime.class, each -> SqlValues.timestamp(each.lastSeenAt(now)))
                // Why it was rejected
                .column("state", String.class, each -> each.details().state().text())
                .column("reason", String.class, each -> indexable(each.details().reason()))
                .column("consumer", String.class, each -> each.details().consumer())
                .column("violations", String.class, each -> json(each.details().violations()))
                .column("cause", Long.class, RejectionStore::hashOfCause)
                .column("offered_to", SqlArrayValue.class, each -> SqlValues.array(String.class, each.offeredTo()))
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
