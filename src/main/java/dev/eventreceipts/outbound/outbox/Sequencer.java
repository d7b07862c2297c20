package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.outbound.outbox.KeyPosition.Turn;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Lets ordered messages go one at a time. The messages of one consumer, source and key share an <em>ordering key</em>.
 * At most one of them is the <em>head</em> of that key, and only the head can be leased. The others are
 * {@code waiting}, outside the range that workers poll, so a million of them cost nothing.
 *
 * <p>Deliveries, attempts and decisions lock no key. They only set {@code check_at} in the message that they write.
 * This class then checks the message's key, and only this class chooses heads. No key is forgotten, because it reads
 * what is committed, and works for each consumer on one instance at a time.
 */
@Component
class Sequencer {

    private static final int BATCH = 500;

    private static final String FIND_DUE = """
            select receipt, ordering_key from event_receipts_outbox
            where consumer = ? and check_at between ? and current_timestamp
            order by consumer, check_at limit\s""" + BATCH;

    /**
     * For each key without a head, its first waiting message and its newest confirmed one. The subqueries hide the
     * states from PostgreSQL: if nothing waited when it last took statistics, it would read all waiting messages for
     * each key.
     */
    private static final String FIND_CANDIDATES = """
            select
                (select receipt from event_receipts_outbox where ordering_key = k.id and state = (select 'waiting')
                    order by ordering_key, state, version, arrived_at, place limit 1),
                (select receipt from event_receipts_outbox where ordering_key = k.id and state = (select 'confirmed')
                    order by ordering_key desc, state desc, version desc, arrived_at desc, place desc limit 1)
            from unnest(cast(? as uuid array)) k (id)
            where (select 1 from event_receipts_outbox where head_of = k.id) is null""";

    private static final String READ_POSITIONS = """
            select receipt, order_mode, is_counted, version, arrived_at from event_receipts_outbox
            where receipt = any(?)""";

    private final Database database;
    private final JdbcTemplate jdbc;
    private final MessageUpdates updates;

    private final Set<String> consumersWithOrderedMessages = ConcurrentHashMap.newKeySet();

    /**
     * What {@link #advance} has done.
     *
     * @param hasMore whether more keys need a check now
     * @param isBlocked whether keys still need a check because another transaction has a lock
     */
    record Progress(boolean hasMore, boolean isBlocked, List<UUID> superseded) {

        static final Progress NONE = new Progress(false, false, List.of());
        static final Progress BLOCKED = new Progress(false, true, List.of());

        Progress plus(Progress other) {
            List<UUID> both = new ArrayList<>(superseded);
            both.addAll(other.superseded);
            return new Progress(hasMore || other.hasMore, isBlocked || other.isBlocked, both);
        }
    }

    /** The first waiting message of a key that has no head. */
    private record Candidate(UUID id, @Nullable UUID newestConfirmed) {}

    Sequencer(Database database, JdbcTemplate jdbc, MessageUpdates updates) {
        this.database = database;
        this.jdbc = jdbc;
        this.updates = updates;
    }

    /** A consumer whose contract has no order any more may still have ordered messages. */
    void noteOrderedMessages(String consumer) {
        consumersWithOrderedMessages.add(consumer);
    }

    /** Whether the consumer has had ordered messages since startup, whatever its contract says now. */
    boolean hasOrderedMessages(String consumer) {
        return consumersWithOrderedMessages.contains(consumer);
    }

    /**
     * Gives a head to each key of the consumer that needs one. Call it in a write transaction.
     *
     * @param bound the earliest {@code check_at} to search for
     */
    Progress advance(String consumer, Instant bound) {
        List<UUID> due = new ArrayList<>();
        Set<UUID> keys = new HashSet<>();
        jdbc.query(
                FIND_DUE,
                row -> {
                    due.add(row.getObject("receipt", UUID.class));
                    keys.add(row.getObject("ordering_key", UUID.class));
                },
                consumer,
                SqlValues.timestamp(bound));
        if (due.isEmpty()) {
            return Progress.NONE;
        }
        noteOrderedMessages(consumer);
        if (!tryLock(consumer)) {
            return Progress.BLOCKED;
        }
        int checked = updates.lineUp(due);
        List<UUID> superseded = chooseHeads(keys);
        boolean hasAdvancedFullBatch = due.size() == BATCH && checked > 0;
        boolean hasMore = hasAdvancedFullBatch || !superseded.isEmpty();
        boolean isBlocked = checked < due.size();
        return new Progress(hasMore, isBlocked, superseded);
    }

    /** Fails while another instance has the lock, and at the very first call, which inserts the row. */
    private boolean tryLock(String consumer) {
        String lock = "select consumer from event_receipts_sequencer where consumer = ? for update skip locked";
        if (!jdbc.queryForList(lock, consumer).isEmpty()) {
            return true;
        }
        String insert = "insert into event_receipts_sequencer (consumer) values (?)";
        database.shared().insertMissing(insert, Collections.singletonList(new Object[] {consumer}));
        return false;
    }

    /** Returns the messages that were superseded instead of becoming heads. The next call checks their keys again. */
    private List<UUID> chooseHeads(Set<UUID> keys) {
        List<Candidate> candidates = findCandidates(keys);
        Map<UUID, KeyPosition> positions = readPositions(candidates);
        List<UUID> heads = new ArrayList<>();
        List<UUID> overtaken = new ArrayList<>();
        List<UUID> superseded = new ArrayList<>();
        for (Candidate candidate : candidates) {
            KeyPosition own = positions.get(candidate.id);
            KeyPosition confirmed = positions.get(candidate.newestConfirmed);
            Turn turn = own == null || confirmed == null ? Turn.IN_ORDER : own.turnAfter(confirmed);
            switch (turn) {
                case IN_ORDER -> heads.add(candidate.id);
                case OVERTAKEN -> {
                    heads.add(candidate.id);
                    overtaken.add(candidate.id);
                }
                case SUPERSEDED -> superseded.add(candidate.id);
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

    private List<Candidate> findCandidates(Set<UUID> keys) {
        List<Candidate> found = new ArrayList<>();
        jdbc.query(
                FIND_CANDIDATES,
                row -> {
                    UUID first = row.getObject(1, UUID.class);
                    if (first != null) {
                        found.add(new Candidate(first, row.getObject(2, UUID.class)));
                    }
                },
                SqlValues.ids(keys));
        return found;
    }

    /** Leaves out the keys without a confirmed message, because there is nothing to compare. */
    private Map<UUID, KeyPosition> readPositions(List<Candidate> candidates) {
        List<UUID> ids = new ArrayList<>();
        for (Candidate candidate : candidates) {
            if (candidate.newestConfirmed != null) {
                Collections.addAll(ids, candidate.id, candidate.newestConfirmed);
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
                EventOrder.valueOf(row.getString("order_mode")),
                row.getBoolean("is_counted"),
                row.getLong("version"),
                SqlValues.readInstant(row, "arrived_at"));
    }
}
