package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Locks and changes the messages that an operator has decided about. */
@Component
public class DecisionStore {

    /**
     * Locks messages by their ids, and returns null for each that the decision must leave alone. The conditions are in
     * the select list, because in the {@code where} clause they could make the database choose an index in which
     * millions of rows match.
     */
    private static final String LOCK = """
            select case when state = any(:states) and changed_at <= :seenAt
                    and (state <> 'sending' or due_at < (select current_timestamp))
                    and (:newState <> 'pending' or consumer = any(:consumersWithTarget))
                    and (:newState <> 'confirmed' or state in ('uncertain', 'failed')
                        or consumer in (select consumer from event_receipts_pause where paused))
                then receipt end
            from event_receipts_outbox where receipt = any(:ids) order by receipt for update""";

    private final Database database;
    private final JdbcClient jdbc;
    private final MessageUpdater updates;
    private final KeyRenewer keyRenewer;
    private final LedgerQueries ledgerQueries;
    private final ContractRegistry contracts;

    DecisionStore(
            Database database,
            JdbcTemplate jdbc,
            MessageUpdater updates,
            KeyRenewer keyRenewer,
            LedgerQueries ledgerQueries,
            ContractRegistry contracts) {
        this.database = database;
        this.jdbc = JdbcClient.create(jdbc);
        this.updates = updates;
        this.keyRenewer = keyRenewer;
        this.ledgerQueries = ledgerQueries;
        this.contracts = contracts;
    }

    /**
     * Locks messages in the caller's write transaction, and returns those that the decision may change. It leaves out
     * messages that are being sent, for a retry or a resend those whose consumer has no target, and for a confirmation
     * those that wait for a consumer that is not paused.
     *
     * @param states in which the operator has seen the messages
     * @param seenAt a message that has changed since then is left out
     */
    public List<UUID> lock(List<UUID> ids, Decision decision, List<MessageState> states, Instant seenAt) {
        List<String> consumersWithTarget = contracts.freshIfAvailable().consumersWithTarget();
        List<UUID> idsOrNulls = jdbc.sql(LOCK)
                .param("states", SqlValues.array(String.class, MessageState.namesOf(states)))
                .param("seenAt", SqlValues.timestamp(seenAt))
                .param("newState", decision.state().toString())
                .param("consumersWithTarget", SqlValues.array(String.class, consumersWithTarget))
                .param("ids", SqlValues.ids(ids))
                .query(SqlValues.ID)
                .list();
        return idsOrNulls.stream().filter(Objects::nonNull).toList();
    }

    /** Applies the decision to the locked messages, and returns the ids of those that it has changed. */
    public List<UUID> change(List<UUID> locked, Decision decision) {
        List<UUID> ids = decision == Decision.RESEND ? findWithData(locked) : locked;
        switch (decision) {
            case RETRY -> updates.retry(ids);
            case RESEND -> updates.resend(ids);
            case CONFIRM -> updates.confirmByDecision(ids);
            case DISMISS -> updates.finish(ids, decision.state());
        }
        if (decision.needsTarget()) {
            keyRenewer.renewReturned(ids);
        }
        return ids;
    }

    private List<UUID> findWithData(List<UUID> ids) {
        Set<UUID> withoutData = ledgerQueries.findWithoutData(ids);
        return ids.stream().filter(id -> !withoutData.contains(id)).toList();
    }

    public List<String> findConsumers(List<UUID> ids) {
        return jdbc.sql("select distinct consumer from event_receipts_outbox where receipt = any(?)")
                .param(SqlValues.ids(ids))
                .query((row, _) -> row.getString(1))
                .list();
    }

    /**
     * Makes the messages due now, for the test kit. Unlike an operator's retry, it keeps their counts of attempts and
     * failures.
     */
    public void skipWait(List<OutboxMessage> waiting) {
        database.runInWriteTransaction(() -> waiting.forEach(updates::skipWait));
    }
}
