package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.support.audit.AuditItemTable;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.JobKind;
import dev.eventreceipts.support.job.JobRequest;
import dev.eventreceipts.support.job.JobService;
import dev.eventreceipts.support.job.Step;
import dev.eventreceipts.support.web.Page;
import dev.eventreceipts.support.web.Paging;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.StringUtils;
import org.springframework.web.util.UriUtils;

/** Applies the decisions of operators to messages, and writes them to the audit log. */
@Component
public class DecisionService implements JobKind<DecisionService.Selection> {

    /** What an operator must know before a {@link Decision#RESEND}. */
    public static final String RESEND_WARNING = """
            These events count as delivered. The consumer will process them once more. A URL gets a new \
            Idempotency-Key, and a listener or handler makes its changes again. The events' own ids stay the same.""";

    /**
     * What an operator must know before retrying an event that {@linkplain OutboxMessage#mayHaveArrived may have
     * arrived}.
     */
    public static final String RETRY_WARNING = """
            The consumer may have processed an uncertain event, and would then process it twice. Retry it only if \
            you know that it has not.""";

    /** The label under which a job counts the messages that it has changed. */
    public static final String CHANGED = "changed";

    static final String WITHOUT_DATA = "without-data";

    private static final int MAX_PAGES_OF_PREVIEW = 5;

    /**
     * Locks messages by their ids, and returns null for each that the decision must leave alone. The conditions are in
     * the select list, because in the {@code where} clause they could make the database choose an index in which
     * millions of rows match.
     */
    private static final String LOCK = """
            select case when state = any(:states) and changed_at <= :seenAt
                    and (state <> 'sending' or due_at < (select current_timestamp))
                    and (:newState <> 'pending' or consumer = any(:consumersWithTarget))
                then receipt end
            from event_receipts_outbox where receipt = any(:ids) order by receipt for update""";

    private final Database database;
    private final JdbcClient jdbc;
    private final MessageUpdater updates;
    private final AuditLog audit;
    private final AuditItemTable audited;
    private final MessageSearch search;
    private final MessageRepository stored;
    private final MessageRouter routes;
    private final JobService jobs;
    private final Outbox outbox;

    public enum Decision {
        /** Makes another attempt to deliver a message that has not been delivered. */
        RETRY(MessageState.PENDING),
        /** Repeats the effect of a delivered message, with a new idempotency key. */
        RESEND(MessageState.PENDING),
        /** Records that the target has processed an uncertain message. */
        CONFIRM(MessageState.CONFIRMED),
        /** Finishes a message without delivering it. */
        DISMISS(MessageState.DISMISSED);

        private final MessageState state;

        Decision(MessageState state) {
            this.state = state;
        }

        /** The word for this decision on buttons, in the API and in the audit log. */
        public String verb() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether the message is sent afterwards. */
        boolean needsTarget() {
            return state == MessageState.PENDING;
        }

        /**
         * Whether this decision is allowed for a message with the given outcome. A retry is also allowed for a
         * dismissed or superseded message, so that a mistake can be undone.
         */
        public boolean appliesTo(EventOutcome current) {
            return switch (this) {
                case RETRY -> current != EventOutcome.DELIVERED;
                case RESEND -> current == EventOutcome.DELIVERED;
                case CONFIRM -> current == EventOutcome.UNCERTAIN;
                case DISMISS -> OutcomeCounts.UNFINISHED.contains(current);
            };
        }

        /** @throws ProblemException with 409 and the verbs that apply to this outcome, unless this decision does */
        public void requireAppliesTo(EventOutcome current) {
            String verbs = Stream.of(values())
                    .filter(decision -> decision.appliesTo(current))
                    .map(Decision::verb)
                    .collect(Collectors.joining(" or "));
            ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                    !appliesTo(current),
                    "You cannot %s an event that is %s. Instead, use %s.".formatted(verb(), current, verbs));
        }
    }

    /**
     * A decision about messages as an operator has seen them. A message that has changed since then needs a decision of
     * its own: it may have become uncertain.
     *
     * @param outcomes with which the operator has seen the messages
     * @param seenAt when the operator saw them, by the database's clock
     */
    public record Command(
            Decision decision,
            List<EventOutcome> outcomes,
            Instant seenAt,
            String operator,
            @Nullable String reason) {

        public Command {
            outcomes = outcomes.stream().filter(decision::appliesTo).toList();
        }

        /**
         * The states in which a message may be changed. A retry excludes {@code SENDING}: an attempt whose lease has
         * expired may have had its effect, so only the target's worker may retry that message.
         */
        private List<MessageState> states() {
            return MessageState.having(outcomes).stream()
                    .filter(state -> decision != Decision.RETRY || state != MessageState.SENDING)
                    .toList();
        }

        /** Every decision needs a reason, except a retry that cannot repeat an effect. */
        private void requireReason(boolean mayRepeatEffect) {
            boolean isMissing = !StringUtils.hasText(reason);
            ProblemType.INVALID_PARAMETER.throwIf(isMissing && decision != Decision.RETRY, "reason is required.");
            ProblemType.INVALID_PARAMETER.throwIf(isMissing && mayRepeatEffect, "reason is required. " + RETRY_WARNING);
        }
    }

    /**
     * The messages that a decision would cover.
     *
     * @param isComplete false if there may be more
     */
    public record Preview(List<OutboxMessage> messages, boolean isComplete) {

        /** How many messages have each consumer, outcome and last result. */
        public Map<String, Long> counts() {
            return messages.stream()
                    .collect(Collectors.groupingBy(Preview::describe, TreeMap::new, Collectors.counting()));
        }

        private static String describe(OutboxMessage message) {
            String result = message.receipt().lacksData()
                    ? "cannot be sent, because the data has been removed"
                    : message.result();
            return message.consumer() + ", " + message.outcome() + (result == null ? "" : ": " + result);
        }
    }

    /** The parameters of a background job: which messages it changes, and how. They are stored as JSON. */
    public record Selection(MessageFilter filter, Command command) {}

    DecisionService(
            Database database,
            JdbcTemplate jdbc,
            MessageUpdater updates,
            AuditLog audit,
            AuditItemTable audited,
            MessageSearch search,
            MessageRepository stored,
            MessageRouter routes,
            JobService jobs,
            Outbox outbox) {
        this.database = database;
        this.jdbc = JdbcClient.create(jdbc);
        this.updates = updates;
        this.audit = audit;
        this.audited = audited;
        this.search = search;
        this.stored = stored;
        this.routes = routes;
        this.jobs = jobs;
        this.outbox = outbox;
    }

    /**
     * Like {@link #decide}, for all messages that match. It changes up to 1,000 now, and the rest in the background.
     *
     * @return the job, which tells how many were changed and whether that was all
     */
    public Job decideAll(MessageFilter filter, Command command) {
        command.requireReason(
                command.outcomes.contains(EventOutcome.UNCERTAIN) || command.outcomes.contains(EventOutcome.DISMISSED));
        return jobs.startNow(new JobRequest<>(this, new Selection(filter, command), command.operator, command.reason));
    }

    /** What {@link #decideAll} would cover, up to 1,000 messages. */
    public Preview preview(MessageFilter filter, Command command) {
        Page<OutboxMessage> page = findPage(filter, command, Paging.first(Paging.MAX_LIMIT));
        List<OutboxMessage> found = new ArrayList<>(page.items());
        for (int pages = 1; pages < MAX_PAGES_OF_PREVIEW && page.next() != null; pages++) {
            page = findPage(filter, command, new Paging(Paging.MAX_LIMIT, page.next()));
            found.addAll(page.items());
        }
        return new Preview(
                stored.findByIdIn(found.stream().map(OutboxMessage::id).toList()), page.next() == null);
    }

    /**
     * Finds a page of the matching messages, oldest first, so that an old event does not overwrite the effect of a
     * newer one at the target.
     */
    private Page<OutboxMessage> findPage(MessageFilter filter, Command command, Paging paging) {
        return search.search(filter.until(command.seenAt), command.outcomes)
                .oldestFirst()
                .read(paging);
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
        Page<OutboxMessage> page = findPage(selection.filter, selection.command, paging);
        return Step.fromPage(page, OutboxMessage::id, messages -> {
            List<UUID> ids = messages.stream().map(OutboxMessage::id).toList();
            List<String> results = new ArrayList<>(Collections.nCopies(decide(ids, selection.command), CHANGED));
            if (selection.command.decision == Decision.RESEND) {
                messages.stream()
                        .filter(message -> message.receipt().lacksData())
                        .forEach(message -> results.add(WITHOUT_DATA));
            }
            return results;
        });
    }

    /**
     * Applies a decision in one transaction. It leaves out messages that are being sent. A retry or a resend also
     * leaves out messages whose consumer has no target, and a resend leaves out messages whose event's data has been
     * removed.
     *
     * @return how many messages were changed
     * @throws ProblemException with 400 if the decision needs a reason, and has none
     */
    public int decide(List<UUID> messages, Command command) {
        return database.inWriteTransaction(() -> {
            List<UUID> locked = lockDecidable(messages, command);
            if (!StringUtils.hasText(command.reason)) {
                command.requireReason(stored.findByIdIn(locked).stream().anyMatch(OutboxMessage::mayHaveArrived));
            }
            List<UUID> changed = change(locked, command.decision);
            List<String> targets = findTargets(changed);
            if (command.decision.needsTarget()) {
                probeAfterCommit(targets);
            }
            List<String> paths = changed.stream().map(id -> "/messages/" + id).toList();
            String action = command.decision.verb() + "-message";
            String state = command.decision.state.toOutcome(false).toString();
            if (paths.size() == 1) {
                audit.add(command.operator, action, paths.get(0), command.reason, state);
            } else if (paths.size() > 1) {
                String outcome = paths.size() + " " + state;
                audited.add(audit.add(command.operator, action, toListPath(targets), command.reason, outcome), paths);
            }
            return changed.size();
        });
    }

    private List<String> findTargets(List<UUID> messages) {
        return jdbc.sql("select distinct target from event_receipts_outbox where receipt = any(?)")
                .param(SqlValues.ids(messages))
                .query((row, number) -> row.getString(1))
                .list();
    }

    /**
     * After the commit, lets the targets' workers try one message at once, because an operator who retries expects an
     * attempt now, even while the circuit breaker is open.
     */
    private void probeAfterCommit(List<String> targets) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                targets.forEach(outbox::probe);
            }
        });
    }

    /** The path of a list that includes the messages of these targets. */
    private static String toListPath(List<String> targets) {
        return targets.size() == 1
                ? "/messages?target=" + UriUtils.encode(targets.get(0), StandardCharsets.UTF_8)
                : "/messages";
    }

    /** Applies the decision to the locked messages, and returns the ids of those that it has changed. */
    private List<UUID> change(List<UUID> locked, Decision decision) {
        List<UUID> ids = decision == Decision.RESEND ? findWithData(locked) : locked;
        switch (decision) {
            case RETRY -> updates.retry(ids);
            case RESEND -> updates.resend(ids);
            case CONFIRM, DISMISS -> updates.finish(ids, decision.state);
        }
        return ids;
    }

    private List<UUID> findWithData(List<UUID> messages) {
        return stored.findByIdIn(messages).stream()
                .filter(message -> !message.receipt().lacksData())
                .map(OutboxMessage::id)
                .toList();
    }

    private List<UUID> lockDecidable(List<UUID> messages, Command command) {
        List<UUID> idsOrNulls = jdbc.sql(LOCK)
                .param("states", SqlValues.array(String.class, MessageState.namesOf(command.states())))
                .param("seenAt", SqlValues.timestamp(command.seenAt))
                .param("newState", command.decision.state.toString())
                .param("consumersWithTarget", SqlValues.array(String.class, routes.findConsumersWithTarget()))
                .param("ids", SqlValues.ids(messages))
                .query((row, number) -> row.getObject(1, UUID.class))
                .list();
        return idsOrNulls.stream().filter(Objects::nonNull).toList();
    }
}
