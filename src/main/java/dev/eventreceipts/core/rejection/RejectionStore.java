package dev.eventreceipts.core.rejection;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.Dialect.KeyRange;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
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
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores rejected inputs. If an input is already stored, its rejection is counted again, and reopened if it was closed.
 */
@Component
public class RejectionStore {

    private static final String INSERT = """
            insert into event_receipts_rejection (id, first_seen_at, last_seen_at, size, state, reason, consumer, violations,
                source, event_id, type, subject, schema_version, producer, headers, webhook_context, body, cause, source_hash,
                offered_to, unhandled)
            values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""";

    /** A retry never makes an open rejection unhandled, because that rejection waits for a person's decision. */
    private static final String COUNT_SIGHTING = """
            update event_receipts_rejection set seen = seen + 1, last_seen_at = ?, offered_to = ?,
                unhandled = (? and (unhandled or resolution <> 'open')),
                resolution = 'open', closed_at = null, receipts = null
            where id = ?""";

    private static final String SELECT_IDS = "select id from event_receipts_rejection where id = any(?)";

    /** An index entry is limited to 2,700 bytes. The stored input still has the whole text. */
    private static final int MAX_INDEXED_LENGTH = 250;

    private final UnhandledTypes unhandled;
    private final Database database;
    private final DatabaseClock clock;

    RejectionStore(UnhandledTypes unhandled, Database database, DatabaseClock clock) {
        this.unhandled = unhandled;
        this.database = database;
        this.clock = clock;
    }

    /**
     * Stores what consumers reject in a replay, unless the rejection exists already and is open or dismissed. Call it
     * in {@link Database#inWriteTransaction}.
     */
    public void storeFromReplay(List<NewRejection> rejections) {
        Set<UUID> stored = findUnresolved(rejections);
        List<NewRejection> others =
                rejections.stream().filter(each -> !stored.contains(each.id())).toList();
        store(database.shared(), others, clock.instant());
    }

    /** Returns the ids of those rejections that exist, and are open or dismissed. */
    public Set<UUID> findUnresolved(List<NewRejection> rejections) {
        return findIds(database.shared(), SELECT_IDS + " and resolution <> 'resolved'", rejections);
    }

    /** Finds the ids of all rejections of these events. Each event is given by any id about it; see {@link Ids}. */
    public List<UUID> findIdsOfEvents(Collection<UUID> events) {
        List<KeyRange> ranges = events.stream()
                .map(id -> new KeyRange(Ids.lowest(id), Ids.highest(id)))
                .toList();
        return database.dialect().findKeys(database.shared().jdbc(), "event_receipts_rejection", ranges);
    }

    /** Stores rejected inputs, such as those of a group of deliveries. */
    public void store(SqlWriter writer, List<NewRejection> rejections, Instant now) {
        if (rejections.isEmpty()) {
            return;
        }
        Set<UUID> known = findIds(writer, SELECT_IDS, rejections);
        List<NewRejection> toInsert = new ArrayList<>();
        for (NewRejection rejection : rejections) {
            if (known.add(rejection.id())) {
                toInsert.add(rejection);
            }
        }
        writer.runAtomically(() -> {
            writer.insertMissing(
                    INSERT, inLockOrder(toInsert).map(each -> toRow(each, now)).toList());
            countSightings(writer, rejections, now);
        });
    }

    private void countSightings(SqlWriter writer, List<NewRejection> rejections, Instant now) {
        List<Object[]> rows = inLockOrder(rejections)
                .map(each -> new Object[] {
                    SqlValues.timestamp(each.lastSeenAt(now)),
                    SqlValues.array(String.class, each.offeredTo()),
                    isUnhandled(each),
                    each.id()
                })
                .toList();
        if (IntStream.of(writer.jdbc().batchUpdate(COUNT_SIGHTING, rows)).anyMatch(updated -> updated == 0)) {
            throw new ConcurrencyFailureException("Retention has removed a rejection that was about to be counted");
        }
    }

    private boolean isUnhandled(NewRejection rejection) {
        return unhandled.contains(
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

    private @Nullable Object[] toRow(NewRejection rejection, Instant now) {
        RejectionDetails details = rejection.details();
        EventSummary event = rejection.event();
        Delivery delivery = rejection.delivery();
        String reason = indexable(details.reason());
        String type = indexable(event.type());
        String version = indexable(rejection.schemaVersion());
        return new @Nullable Object[] {
            rejection.id(),
            SqlValues.timestamp(rejection.firstSeenAt()),
            SqlValues.timestamp(rejection.lastSeenAt(now)), // Already final, so that COUNT_SIGHTING changes no index.
            delivery.size(),
            details.state().text(),
            reason,
            details.consumer(),
            json(details.violations()),
            storable(event.source()),
            storable(event.id()),
            type,
            storable(event.subject()),
            version,
            delivery.producer(),
            json(delivery.headers()),
            storable(delivery.webhook().toJson()),
            delivery.body(),
            Rejection.hash(reason, details.consumer(), delivery.producer(), version, type),
            Rejection.hash(storable(event.source())),
            SqlValues.array(String.class, rejection.offeredTo()),
            isUnhandled(rejection)
        };
    }

    private static @Nullable String indexable(@Nullable String text) {
        return storable(
                text == null || text.length() <= MAX_INDEXED_LENGTH ? text : text.substring(0, MAX_INDEXED_LENGTH));
    }

    private static @Nullable String json(Object value) {
        return storable(JsonMapper.shared().writeValueAsString(value));
    }

    /** An invalid event may contain characters that PostgreSQL cannot store as text: NUL and lone surrogates. */
    private static @Nullable String storable(@Nullable String text) {
        return text == null
                ? null
                : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8).replace('\0', '?');
    }
}
