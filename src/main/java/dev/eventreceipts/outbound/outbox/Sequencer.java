package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.outbound.outbox.KeyPosition.Turn;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Sends ordered messages one at a time. The messages of one consumer, source and key share an <em>ordering key</em>. At
 * most one of them is the <em>head</em> of that key, and only the head can be leased. The others are {@code waiting},
 * outside the range that workers poll, so a million of them cost nothing.
 *
 * <p>Deliveries, attempts and decisions lock no key. They only set {@code check_at} in the message that they write.
 * This class then checks the message's key, and only this class chooses heads. No key is forgotten, because it reads
 * what is committed, and works for each consumer on one instance at a time.
 */
@Component
public class Sequencer {

    private static final int BATCH = 500;

    private static final String FIND_DUE = """
            select receipt, ordering_key from event_receipts_outbox
            where consumer = ? and check_at between ? and current_timestamp
            order by consumer, check_at limit\s""" + BATCH;

    /**
     * Finds the messages that have just finished. After a pause, their keys would otherwise wait until every message of
     * the backlog has been checked.
     */
    private static final String FIND_LATEST_DUE = """
            select receipt, ordering_key from (
                select receipt, ordering_key, state from event_receipts_outbox
                where consumer = ? and check_at between ? and current_timestamp
                order by consumer desc, check_at desc limit %s) latest
            where state <> 'waiting'""".formatted(BATCH);

    /**
     * Finds for each key the first message that is due again, but not yet {@code waiting}. Its check may be anywhere in
     * a backlog, and the later messages of its key must not overtake it in the meantime.
     */
    private static final String FIND_DUE_RETRIES = """
            select k.id as ordering_key,
                (select receipt from event_receipts_outbox
                    where ordering_key = k.id and state = (select 'pending') and (check_at <= current_timestamp) is true
                    order by ordering_key, state, version, arrived_at, place limit 1) as receipt
            from unnest(cast(? as uuid array)) k (id)""";

    /**
     * For each key that has no message released for sending, finds its first waiting message and its newest confirmed
     * one. The index puts messages without a version (a count or an event time to sort by) before all others, so each
     * of the two is searched once with a version and once without. The states are written as subqueries to hide them
     * from PostgreSQL's planner: if no message was waiting when it last collected statistics, it would read all waiting
     * messages for each key.
     */
    private static final String FIND_CANDIDATES = """
            select k.id,
                (select receipt from event_receipts_outbox
                    where ordering_key = k.id and state = (select 'waiting') and version > :none
                    order by ordering_key, state, version, arrived_at, place limit 1),
                (select receipt from event_receipts_outbox
                    where ordering_key = k.id and state = (select 'waiting') and version <= :none
                    order by ordering_key, state, version, arrived_at, place limit 1),
                (select receipt from event_receipts_outbox
                    where ordering_key = k.id and state = (select 'confirmed') and version > :none
                    order by ordering_key desc, state desc, version desc, arrived_at desc, place desc limit 1),
                (select receipt from event_receipts_outbox
                    where ordering_key = k.id and state = (select 'confirmed') and version <= :none
                    order by ordering_key desc, state desc, version desc, arrived_at desc, place desc limit 1)
            from unnest(cast(? as uuid array)) k (id)
            where (select 1 from event_receipts_outbox where head_of = k.id) is null""".replace(":none", Long.toString(KeyPosition.NO_VERSION));

    /**
     * Finds a waiting message that has a count or an event time to sort by, and that arrived before a given message. It
     * examines only the first 1,000 such messages of the key.
     */
    private static final String FIND_EARLIER_ARRIVAL = """
            select 1 from (
                select arrived_at, place from event_receipts_outbox
                where ordering_key = ? and state = (select 'waiting') and version > ?
                order by ordering_key, state, version, arrived_at, place limit 1000) waiting
            where (arrived_at, place) < (?, ?) limit 1""";

    private static final String READ_POSITIONS = """
            select receipt, order_mode, is_counted, version, arrived_at, place from event_receipts_outbox
            where receipt = any(?)""";

    private final Database database;
    private final JdbcTemplate jdbc;
    private final MessageUpdater updates;

    private final Set<String> consumersWithOrderedMessages = ConcurrentHashMap.newKeySet();

    /**
     * What {@link #advance} has done.
     *
     * @param hasMore whether more keys need a check now
     * @param isBlocked whether keys still need a check because another transaction has a lock
     */
    public record Progress(boolean hasMore, boolean isBlocked, List<UUID> superseded) {

        public static final Progress NONE = new Progress(false, false, List.of());
        static final Progress BLOCKED = new Progress(false, true, List.of());
    }

    /**
     * An ordering key whose next message must be chosen, with the messages that the choice depends on.
     *
     * @param waiting one or two messages, of which one is the first that waits
     * @param confirmed up to two messages, of which one is the newest that is confirmed
     */
    private record Candidate(UUID key, List<UUID> waiting, List<UUID> confirmed) {}

    Sequencer(Database database, JdbcTemplate jdbc, MessageUpdater updates) {
        this.database = database;
        this.jdbc = jdbc;
        this.updates = updates;
    }

    /**
     * Records that the consumer has ordered messages. They can remain after the order was removed from its contract.
     */
    public void noteOrderedMessages(String consumer) {
        consumersWithOrderedMessages.add(consumer);
    }

    /** Whether the consumer has had ordered messages since startup, whatever its contract says now. */
    boolean hasOrderedMessages(String consumer) {
        return consumersWithOrderedMessages.contains(consumer);
    }

    /**
     * Releases the next message for sending, for each of the consumer's keys that needs one. Call it in a write
     * transaction.
     *
     * @param bound the earliest {@code check_at} to search for
     */
    Progress advance(String consumer, Instant bound) {
        Map<UUID, UUID> due = findChecks(FIND_DUE, consumer, SqlValues.timestamp(bound));
        if (due.isEmpty()) {
            return Progress.NONE;
        }
        noteOrderedMessages(consumer);
        if (!tryLock(consumer)) {
            return Progress.BLOCKED;
        }
        boolean hasBacklog = due.size() == BATCH;
        if (hasBacklog) {
            due.putAll(findChecks(FIND_LATEST_DUE, consumer, SqlValues.timestamp(bound)));
            due.putAll(findChecks(FIND_DUE_RETRIES, SqlValues.ids(Set.copyOf(due.values()))));
        }
        int checked = updates.lineUp(List.copyOf(due.keySet()));
        List<UUID> superseded = chooseHeads(Set.copyOf(due.values()));
        boolean hasAdvancedFullBatch = hasBacklog && checked > 0;
        boolean hasMore = hasAdvancedFullBatch || !superseded.isEmpty();
        boolean isBlocked = checked < due.size();
        return new Progress(hasMore, isBlocked, superseded);
    }

    /** Returns the ordering key of each message that the query finds. */
    private Map<UUID, UUID> findChecks(String query, Object... parameters) {
        Map<UUID, UUID> keys = new HashMap<>();
        jdbc.query(
                query,
                row -> {
                    UUID message = row.getObject("receipt", UUID.class);
                    if (message != null) {
                        keys.put(message, row.getObject("ordering_key", UUID.class));
                    }
                },
                parameters);
        return keys;
    }

    /**
     * Tries to lock the consumer's row in the sequencer table. Returns false while another instance holds the lock, and
     * at the very first call, which only inserts the row.
     */
    private boolean tryLock(String consumer) {
        String lock = "select consumer from event_receipts_sequencer where consumer = ? for update skip locked";
        if (!jdbc.queryForList(lock, consumer).isEmpty()) {
            return true;
        }
        String insert = "insert into event_receipts_sequencer (consumer) values (?)";
        database.shared().insertMissing(insert, "consumer", Collections.singletonList(new Object[] {consumer}));
        return false;
    }

    /**
     * Releases the first waiting message of each key that has no released message (no <em>head</em>). Returns the
     * messages that were superseded instead; the next call of {@link #advance} checks their keys again.
     */
    private List<UUID> chooseHeads(Set<UUID> keys) {
        List<Candidate> candidates = findCandidates(keys);
        Map<UUID, KeyPosition> positions = readPositions(candidates);
        List<UUID> heads = new ArrayList<>();
        List<UUID> overtaken = new ArrayList<>();
        List<UUID> superseded = new ArrayList<>();
        for (Candidate candidate : candidates) {
            UUID first = findFirst(candidate, positions);
            KeyPosition own = positions.get(first);
            Turn turn = candidate.confirmed.stream()
                    .map(positions::get)
                    .map(confirmed -> own == null || confirmed == null ? Turn.IN_ORDER : own.turnAfter(confirmed))
                    .max(Comparator.naturalOrder())
                    .orElse(Turn.IN_ORDER);
            switch (turn) {
                case IN_ORDER -> heads.add(first);
                case OVERTAKEN -> {
                    heads.add(first);
                    overtaken.add(first);
                }
                case SUPERSEDED -> superseded.add(first);
            }
        }
        if (!heads.isEmpty()) {
            updates.promote(heads, overtaken);
        }
        if (!superseded.isEmpty()) {
            updates.supersede(superseded);
        }
        return superseded;
    }

    /**
     * Chooses the key's next message: either the first one with a version (a count or an event time to sort by), or the
     * first one without. The message without a version is chosen only if no waiting message with a version arrived
     * before it. For example, if an update of 10:30, a deletion without a time and a delayed update of 10:15 arrive in
     * this order, they are sent as 10:15, 10:30, deletion.
     */
    private UUID findFirst(Candidate candidate, Map<UUID, KeyPosition> positions) {
        UUID first = candidate.waiting.get(0);
        UUID last = candidate.waiting.get(candidate.waiting.size() - 1);
        KeyPosition ofFirst = positions.get(first);
        KeyPosition ofLast = positions.get(last);
        if (ofFirst == null || ofLast == null || !ofLast.isOlderThan(ofFirst)) {
            return first;
        }
        return hasEarlierArrival(candidate.key, ofLast) ? first : last;
    }

    private boolean hasEarlierArrival(UUID key, KeyPosition position) {
        OffsetDateTime arrival = SqlValues.timestamp(position.arrivedAt());
        return !jdbc.queryForList(FIND_EARLIER_ARRIVAL, key, KeyPosition.NO_VERSION, arrival, position.place())
                .isEmpty();
    }

    private List<Candidate> findCandidates(Set<UUID> keys) {
        List<Candidate> found = new ArrayList<>();
        jdbc.query(
                FIND_CANDIDATES,
                row -> {
                    List<UUID> waiting = readTwoIds(row, 2);
                    if (!waiting.isEmpty()) {
                        found.add(new Candidate(row.getObject(1, UUID.class), waiting, readTwoIds(row, 4)));
                    }
                },
                SqlValues.ids(keys));
        return found;
    }

    private static List<UUID> readTwoIds(ResultSet row, int firstColumn) throws SQLException {
        return Stream.of(row.getObject(firstColumn, UUID.class), row.getObject(firstColumn + 1, UUID.class))
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Reads the values by which the candidates' messages are sorted. It skips keys with only one message, because there
     * is nothing to compare.
     */
    private Map<UUID, KeyPosition> readPositions(List<Candidate> candidates) {
        List<UUID> ids = new ArrayList<>();
        for (Candidate candidate : candidates) {
            if (candidate.waiting.size() + candidate.confirmed.size() > 1) {
                ids.addAll(candidate.waiting);
                ids.addAll(candidate.confirmed);
            }
        }
        Map<UUID, KeyPosition> positions = new HashMap<>();
        if (!ids.isEmpty()) {
            jdbc.query(
                    READ_POSITIONS,
                    row -> {
                        positions.put(row.getObject("receipt", UUID.class), toPosition(row));
                    },
                    SqlValues.ids(ids));
        }
        return positions;
    }

    private static KeyPosition toPosition(ResultSet row) throws SQLException {
        return new KeyPosition(
                KeyPosition.parseMode(row.getString("order_mode")),
                row.getBoolean("is_counted"),
                row.getLong("version"),
                SqlValues.readInstant(row, "arrived_at"),
                row.getInt("place"));
    }
}
