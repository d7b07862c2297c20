package dev.eventreceipts.outbox;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.SqlValues;
import dev.eventreceipts.job.Job;
import dev.eventreceipts.job.JobKind;
import dev.eventreceipts.job.JobRequest;
import dev.eventreceipts.job.Jobs;
import dev.eventreceipts.job.Step;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

/** Stores what people decide about messages, and writes it to the audit log. */
@Component
public class MessageDecisions implements JobKind<MessageDecisions.Selection> {

    /**
     * Locks messages by their ids, and returns null for each that the decision must leave alone. In the {@code where}
     * clause, these conditions could make the database choose an index in which millions of rows match.
     */
    private static final String LOCK = """
            select case when state = any(?) and changed_at <= ? and state <> 'confirmed'
                    and (state <> 'sending' or due_at < (select current_timestamp))
                    and (? <> 'pending' or %s)
                then receipt end
            from event_receipts_outbox where receipt = any(?) order by receipt for update""".formatted(MessageRoutes.IS_OF_CONSUMERS);

    /**
     * The message starts afresh in the queue of new messages. It stays a part of its outage until it is confirmed. One
     * that was superseded is wanted after all, so it is not superseded again.
     */
    private static final String RETRY = """
            update event_receipts_outbox
            set state = ?, due_at = current_timestamp, attempts = 0, retry = false, claim = null, %s,
                order_mode = case when state = 'superseded' then 'ONE_AT_A_TIME' else order_mode end,
                changed_at = case when state = ? then changed_at else (select current_timestamp) end
            where receipt = any(?)""".formatted(Sequencer.REJOIN_LANE);

    private static final String FINISH = """
            update event_receipts_outbox
            set state = ?, due_at = null, failed_at = null, retry = false, claim = null, %s,
                changed_at = case when state = ? then changed_at else (select current_timestamp) end
            where receipt = any(?)""".formatted(Sequencer.LEAVE_LANE);

    private final Database database;
    private final JdbcTemplate jdbc;
    private final AuditLog audit;
    private final MessageSearch search;
    private final MessageRoutes routes;
    private final Jobs jobs;

    public enum Decision {
        /** Send the message again. */
        RETRY(MessageState.PENDING),
        /** The target has processed the message. */
        CONFIRM(MessageState.CONFIRMED),
        /** Never send the message. */
        DISMISS(MessageState.DISMISSED);

        private final MessageState state;

        Decision(MessageState state) {
            this.state = state;
        }
    }

    /**
     * A decision about messages as a person has seen them. A message that has changed since then needs a decision of
     * its own: it may have become uncertain.
     *
     * @param states in which the person has seen the messages
     * @param seenAt when, by the database's clock
     */
    public record Command(
            Decision decision,
            List<MessageState> states,
            Instant seenAt,
            String operator,
            @Nullable String reason) {}

    /** What a job decides, and about which messages. It is stored as JSON. */
    public record Selection(MessageFilter filter, Command command) {}

    MessageDecisions(
            Database database,
            JdbcTemplate jdbc,
            AuditLog audit,
            MessageSearch search,
            MessageRoutes routes,
            Jobs jobs) {
        this.database = database;
        this.jdbc = jdbc;
        this.audit = audit;
        this.search = search;
        this.routes = routes;
        this.jobs = jobs;
    }

    /**
     * Like {@link #decide}, for all messages that match. It changes up to 1,000 now, and any others in the background.
     *
     * @return the job, which tells how many were changed and whether that was all
     */
    public Job decideAll(MessageFilter filter, Command command) {
        return jobs.startNow(new JobRequest<>(this, new Selection(filter, command), command.operator, command.reason));
    }

    @Override
    public String name() {
        return "decision";
    }

    @Override
    public Class<Selection> selectionType() {
        return Selection.class;
    }

    @Override
    public Step findNextStep(Job job, Selection selection, Paging paging) {
        Page<OutboxMessage> page = search.find(selection.filter, selection.command.states, paging);
        return Step.fromPage(page, OutboxMessage::id, messages -> {
            int changed = decide(messages.stream().map(OutboxMessage::id).toList(), selection.command);
            return Collections.nCopies(changed, "changed");
        });
    }

    /**
     * Applies a decision in one transaction. It leaves out messages that are being sent or are confirmed. A retry also
     * leaves out messages whose consumer has no target.
     *
     * @return how many messages were changed
     * @throws ProblemException with 400 if there is no reason
     */
    public int decide(List<UUID> messages, Command command) {
        ProblemType.INVALID_PARAMETER.throwIf(!StringUtils.hasText(command.reason), "reason is required.");
        String state = command.decision.state.toString();
        String update = command.decision == Decision.RETRY ? RETRY : FINISH;
        return database.inWriteTransaction(() -> {
            int changed = jdbc.update(update, state, state, SqlValues.ids(lockDecidable(messages, command)));
            if (changed > 0) {
                boolean isSingle = messages.size() == 1;
                String action = "outbox-" + command.decision.name().toLowerCase(Locale.ROOT);
                String path = isSingle ? "/outbox/" + messages.get(0) : "/outbox";
                audit.add(command.operator, action, path, command.reason, isSingle ? state : changed + " " + state);
            }
            return changed;
        });
    }

    private List<UUID> lockDecidable(List<UUID> messages, Command command) {
        List<UUID> idsOrNulls = jdbc.query(
                LOCK,
                (row, number) -> row.getObject(1, UUID.class),
                SqlValues.array(String.class, MessageState.toTexts(command.states)),
                SqlValues.timestamp(command.seenAt),
                command.decision.state.toString(),
                SqlValues.array(String.class, routes.findConsumersWithTarget()),
                SqlValues.ids(messages));
        return idsOrNulls.stream().filter(Objects::nonNull).toList();
    }
}
