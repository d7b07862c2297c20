package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.outbound.outbox.MessageUpdater.FINISH;
import static dev.eventreceipts.outbound.outbox.MessageUpdater.RELEASE_KEY;
import static dev.eventreceipts.outbound.outbox.MessageUpdater.updateIfSql;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.rejection.ArrivalTable;
import dev.eventreceipts.core.rejection.ArrivalTable.Arrival;
import dev.eventreceipts.core.rejection.RejectionStore;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.outbox.KeyRenewer.Move;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.Dialect;
import dev.eventreceipts.support.database.Pipeline;
import dev.eventreceipts.support.database.Pipeline.Result;
import dev.eventreceipts.support.database.Rows;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * The updates by which the {@link Sequencer} and its helpers order messages. See {@link MessageUpdater} for the rules.
 */
@Component
class OrderUpdater {

    /** The SQL condition for the messages that the {@link KeyRenewer} may give another key. */
    static final String IS_MOVABLE =
            "state in ('waiting', 'pending', 'failed', 'uncertain') and order_mode is distinct from 'ONCE'";

    /**
     * A message stops being the head. If it is pending, it waits if it is due, and is otherwise checked after its
     * backoff.
     */
    private static final String END_TURN = """
            head_of = null, lease = null,
            state = case when state = 'pending' and due_at <= (select current_timestamp) then 'waiting' else state end,
            due_at = case when state = 'pending' and due_at > (select current_timestamp) then due_at end,
            check_at = case when state = 'pending' and due_at > (select current_timestamp) then due_at end""";

    private final MessageUpdater updates;
    private final SqlWriter writer;
    private final JdbcClient jdbc;
    private final Dialect dialect;

    OrderUpdater(MessageUpdater updates, Database database, JdbcTemplate jdbc) {
        this.updates = updates;
        this.writer = database.shared();
        this.jdbc = JdbcClient.create(jdbc);
        this.dialect = database.dialect();
    }

    /**
     * Prepares keys so that the {@link Sequencer} can choose the message that each sends next (its <em>head</em>).
     * Applies {@link #END_TURN} to each given message whose {@code check_at} is due. Returns how many messages were
     * updated.
     */
    Result<Integer> lineUp(Pipeline pipeline, List<UUID> ids) {
        String select = """
                select receipt from event_receipts_outbox
                where receipt = any(:ids) and (check_at <= current_timestamp) is true for update skip locked""";
        return pipeline.update(updates.updateSelectedSql(select, END_TURN), Map.of("ids", SqlValues.ids(ids)));
    }

    /** Makes waiting messages pending, each as the one message of its ordering key that may be leased. */
    void promote(Pipeline pipeline, List<UUID> ids, List<UUID> overtaken) {
        String assignments = """
                state = 'pending', head_of = ordering_key, check_at = null, due_at = current_timestamp,
                retry = attempts > 0, overtaken = receipt = any(:overtaken)""";
        pipeline.update(
                updateIfSql("state = 'waiting'", assignments),
                Map.of("ids", SqlValues.ids(ids), "overtaken", SqlValues.ids(overtaken)));
    }

    /**
     * Makes failed, uncertain or retrying messages the heads of their keys, which they then block. One that is due gets
     * a check instead, which lines it up.
     */
    void block(Pipeline pipeline, List<UUID> ids) {
        String assignments = """
                head_of = case when (%1$s) is not true then ordering_key end,
                check_at = case when %1$s then (select current_timestamp) end""".formatted("state = 'pending' and due_at <= (select current_timestamp)");
        pipeline.update(
                updateIfSql("state in ('failed', 'uncertain', 'pending')", assignments),
                Map.of("ids", SqlValues.ids(ids)));
    }

    void supersede(Pipeline pipeline, List<UUID> ids) {
        pipeline.update(
                updateIfSql("state = 'waiting'", FINISH, RELEASE_KEY),
                Map.of("ids", SqlValues.ids(ids), "state", MessageState.SUPERSEDED.toString()));
    }

    /**
     * Leaves the keys of these waiting messages to another instance's {@link Sequencer}, which finds them by a check.
     */
    void keepCheck(Pipeline pipeline, List<UUID> ids) {
        pipeline.update(
                updateIfSql(
                        "state = 'waiting' and (check_at <= current_timestamp) is not true",
                        "check_at = current_timestamp"),
                Map.of("ids", SqlValues.ids(ids)));
    }

    /**
     * Marks the first messages of held keys with a check that never becomes due, by which the {@link HeldKeyWatcher}
     * finds them. Nothing writes to such a message again until its hold has ended.
     */
    void markAsHeld(Pipeline pipeline, List<UUID> ids) {
        String never = "check_at = (select current_timestamp + interval '1000' year)";
        pipeline.update(
                updateIfSql("state = 'waiting' and check_at is null", never), Map.of("ids", SqlValues.ids(ids)));
    }

    /** Gives a waiting message the arrival of a rejection of its event, and asks for another check of its key. */
    void takeArrival(Pipeline pipeline, UUID message, UUID rejection) {
        String assignments = """
                arrived_at = coalesce((select arrived_at %1$s), arrived_at), place = coalesce((select place %1$s), place),
                check_at = (select current_timestamp)""".formatted(ArrivalTable.OF_REJECTION_SQL);
        pipeline.update(
                updateIfSql("state = 'waiting'", assignments),
                Map.of("ids", SqlValues.ids(List.of(message)), "rejection", rejection));
    }

    /** A message that may take the arrival of a rejection of its event. */
    record Waiting(UUID id, String consumer, UUID orderingKey, boolean isRenewing) {

        /** While keys are renewed, the message or the rejection may still have its former key. */
        boolean belongsTo(Arrival arrival) {
            return orderingKey.equals(arrival.key()) || (isRenewing && consumer.equals(arrival.consumer()));
        }
    }

    /** Locks the waiting messages of events, each of which is given by any id that {@link Ids} derives from it. */
    List<Waiting> lockWaitingOf(List<UUID> events) {
        List<UUID> ids =
                dialect.findKeys(writer.jdbc(), "event_receipts_outbox", "receipt", RejectionStore.toKeyRanges(events));
        return jdbc.sql("""
                select receipt, consumer, ordering_key,
                    consumer in (select consumer from event_receipts_pause where renewals > 0) as is_renewing
                from event_receipts_outbox where receipt = any(:ids) and (state = 'waiting') is true
                order by receipt for update""")
                .param("ids", SqlValues.ids(ids))
                .query((row, _) -> new Waiting(
                        row.getObject("receipt", UUID.class),
                        row.getString("consumer"),
                        row.getObject("ordering_key", UUID.class),
                        row.getBoolean("is_renewing")))
                .list();
    }

    /** Gives each of these locked messages an arrival, and asks for another check of its key. */
    void moveTo(Map<UUID, Arrival> arrivals) {
        writer.update(
                new Rows<>("event_receipts_outbox", arrivals.entrySet(), "receipt", Map.Entry::getKey)
                        .timeColumn("arrived_at", each -> each.getValue().arrivedAt())
                        .column("place", Integer.class, each -> each.getValue().batchIndex()),
                "arrived_at = %s, place = %s, check_at = current_timestamp");
    }

    /** Asks the {@link Sequencer} to check keys, by marking the first waiting message of each. */
    void requestCheck(Stream<? extends @Nullable UUID> orderingKeys) {
        List<UUID> keys =
                orderingKeys.<UUID>flatMap(Stream::ofNullable).distinct().toList();
        if (keys.isEmpty()) {
            return;
        }
        List<UUID> first = jdbc.sql("""
                select (select receipt from event_receipts_outbox where ordering_key = k.id and state = (select 'waiting')
                    order by ordering_key, state, version, arrived_at, place limit 1)
                from unnest(cast(:keys as uuid array)) k (id)""")
                .param("keys", SqlValues.ids(keys))
                .query(SqlValues.ID)
                .list();
        checkNow(first);
    }

    /** Asks the {@link Sequencer} to check the keys of those of the messages that are waiting. */
    void checkNow(List<UUID> ids) {
        updates.updateIf("state = 'waiting'", ids, "check_at = current_timestamp")
                .update();
    }

    /**
     * Moves messages to other keys. A message stays if a newer one of its old key is confirmed, so that it is still
     * superseded or marked as overtaken. A resend in strict order repeats older events on purpose.
     */
    void changeKeys(List<Move> moves) {
        String lock = """
                select receipt from event_receipts_outbox m
                where receipt = any(:ids) and (%s) is true and ((resends is not null and order_mode = 'STRICT') is true
                    or (select case when m.version = %2$s or c.version = %2$s
                            then (c.arrived_at, c.place) > (m.arrived_at, m.place) else c.version > m.version end
                        from event_receipts_outbox c where c.ordering_key = m.ordering_key and c.state = (select 'confirmed')
                        order by c.ordering_key desc, c.state desc, c.version desc, c.arrived_at desc, c.place desc
                        limit 1) is not true)
                order by receipt for update""".formatted(IS_MOVABLE, KeyPosition.NO_SORT_VALUE);
        List<UUID> ids = jdbc.sql(lock)
                .param("ids", SqlValues.ids(moves.stream().map(Move::message).toList()))
                .query(SqlValues.ID)
                .list();
        if (ids.isEmpty()) {
            return;
        }
        writer.update(
                new Rows<>("event_receipts_outbox", moves, "receipt", Move::message)
                        .column("ordering_key", UUID.class, Move::to)
                        .column(
                                "order_mode",
                                String.class,
                                move -> move.key().order().mode().name())
                        .column("version", Long.class, Move::sortValue)
                        .column("is_counted", Boolean.class, move -> move.key().count() != null)
                        .timeColumn("arrived_at", Move::arrivedAt)
                        .withKeys(Set.copyOf(ids)),
                "ordering_key = %s, order_mode = %s, version = %s, is_counted = %s, arrived_at = coalesce(%s, arrived_at), place = coalesce(place, 0), "
                        + END_TURN);
        updates.returnHeadsToLine(ids);
        requestCheck(moves.stream().flatMap(move -> Stream.<@Nullable UUID>of(move.from(), move.to())));
    }

    /**
     * Gives a delivered message a key of its own, and up to 1,000 others of its key that were delivered before a time.
     */
    boolean removeFromKey(UUID orderingKey, UUID delivered, Instant before) {
        String select = """
                select receipt from event_receipts_outbox
                where ordering_key = :key and state = (select 'confirmed') and (receipt = :id or changed_at < :before) is true
                order by ordering_key desc, state desc, version desc, arrived_at desc, place desc limit 1000""";
        List<UUID> ids = jdbc.sql(select)
                .param("key", orderingKey)
                .param("id", delivered)
                .param("before", SqlValues.timestamp(before))
                .query(SqlValues.ID)
                .list();
        return updates.updateIf("state = 'confirmed'", ids, "ordering_key = receipt")
                        .update()
                > 0;
    }
}
