package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.FreeTexts;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Applies retention and erasures to messages. An unfinished message <em>retains</em> (or <em>holds</em>) its event's
 * data, which means that the data is kept after it has expired. Messages are identified by the ids of their receipts.
 * Call these methods in {@link Database#inWriteTransaction}.
 */
@Component
public class MessageRetention implements FreeTexts {

    private final SqlWriter writer;
    private final JdbcTemplate jdbc;
    private final MessageUpdater updates;
    private final OrderUpdater orderUpdates;

    MessageRetention(Database database, JdbcTemplate jdbc, MessageUpdater updates, OrderUpdater orderUpdates) {
        this.orderUpdates = orderUpdates;
        this.writer = database.shared();
        this.jdbc = jdbc;
        this.updates = updates;
    }

    public void holdDataIfUnfinished(List<UUID> receipts) {
        updates.retainDataIfUnfinished(receipts);
    }

    /**
     * Clears the flag with which finished messages still keep their events' expired data from being removed, and
     * returns the ids of those messages.
     */
    public List<UUID> releaseFinished(int limit) {
        String select = """
                select receipt from event_receipts_outbox where retains_data = true and %s
                order by retains_data, state limit ?""";
        List<UUID> finished = jdbc.query(select.formatted(MessageState.IS_FINISHED_SQL), SqlValues.ID, limit);
        updates.releaseDataIfFinished(finished);
        return finished;
    }

    /** Returns those of the messages that keep their events' expired data from being removed. */
    public List<UUID> findHolding(List<UUID> receipts) {
        // Without coalesce, PostgreSQL would read the index of all messages that retain data.
        return jdbc.query(
                "select receipt from event_receipts_outbox where receipt = any(?) and coalesce(retains_data, false)",
                SqlValues.ID,
                SqlValues.ids(receipts));
    }

    /** Removes each history of attempts that contains a target's answer, because it may quote the event's data. */
    public void expireAnswers(List<UUID> receipts) {
        updates.removeHistoryWithAnswer(receipts);
    }

    /** Removes the history of attempts for an erasure, whatever it contains. */
    public void removeAttempts(List<UUID> receipts) {
        updates.removeHistory(receipts);
    }

    /**
     * Finds up to {@code limit} unfinished messages. It uses one statement, because paging would miss a message that
     * changes its state between two pages.
     */
    public List<UUID> findUnfinished(int limit) {
        String states = String.join("', '", MessageState.namesOf(MessageState.UNFINISHED));
        String select = "select receipt from event_receipts_outbox where state in ('%s') order by state limit ?";
        return jdbc.query(select.formatted(states), SqlValues.ID, limit);
    }

    public int countUnfinished(List<UUID> receipts) {
        String select = "select receipt from event_receipts_outbox where receipt = any(?) and %s is not true";
        return jdbc.query(select.formatted(MessageState.IS_FINISHED_SQL), SqlValues.ID, SqlValues.ids(receipts))
                .size();
    }

    /**
     * Dismisses the messages of erased events, and returns how many. A message that is being sent loses its lease, so
     * the target's answer is not stored, and a handler's transaction is rolled back.
     */
    public int dismissUnfinished(List<UUID> receipts) {
        return updates.dismissErased(receipts);
    }

    @Override
    public List<Text> findTextsBefore(UUID key, int limit) {
        return writer.findTextsBefore("event_receipts_outbox", "receipt", "history", key, limit);
    }

    @Override
    public void redact(Text attempts, UnaryOperator<String> redaction) {
        removeAttempts(List.of(attempts.id()));
    }

    /**
     * Deletes messages. If the {@link Sequencer} has yet to check the key of one, that request passes to the key's next
     * message. Otherwise the key's waiting messages would never be sent.
     */
    public void remove(List<UUID> receipts) {
        List<UUID> uncheckedKeys = jdbc.query(
                "select ordering_key from event_receipts_outbox where receipt = any(?) and (check_at is not null) is true",
                SqlValues.ID,
                SqlValues.ids(receipts));
        jdbc.update("delete from event_receipts_outbox where receipt = any(?)", SqlValues.ids(receipts));
        orderUpdates.requestCheck(uncheckedKeys.stream());
    }
}
