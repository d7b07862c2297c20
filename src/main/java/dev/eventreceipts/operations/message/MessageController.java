package dev.eventreceipts.operations.message;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.message.DecisionService.Command;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.outbox.Decision;
import dev.eventreceipts.outbound.outbox.MessageQueries;
import dev.eventreceipts.outbound.outbox.MessageQueries.Explanation;
import dev.eventreceipts.outbound.outbox.MessageRepository;
import dev.eventreceipts.outbound.outbox.MessageView;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.PauseService;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Lists messages and backlogs, and takes the decisions of operators. */
@RestController
class MessageController {

    private final MessageRepository messages;
    private final MessageSearch messageSearch;
    private final MessageQueries messageQueries;
    private final DecisionService decisions;
    private final ContractRegistry contracts;
    private final BacklogService backlogs;
    private final PauseService pauses;
    private final LedgerQueries ledgerQueries;

    MessageController(
            MessageRepository messages,
            MessageSearch messageSearch,
            MessageQueries messageQueries,
            DecisionService decisions,
            ContractRegistry contracts,
            BacklogService backlogs,
            PauseService pauses,
            LedgerQueries ledgerQueries) {
        this.ledgerQueries = ledgerQueries;
        this.messages = messages;
        this.messageSearch = messageSearch;
        this.messageQueries = messageQueries;
        this.decisions = decisions;
        this.contracts = contracts;
        this.backlogs = backlogs;
        this.pauses = pauses;
    }

    /**
     * Who decides, and why.
     *
     * @param operator the name for the audit log; not needed after a login
     * @param reason not needed for a retry, unless the event is uncertain
     * @param processAgain must be true for a resend: the target will process the events once more
     */
    record DecisionRequest(
            @Nullable String operator,
            @Nullable String reason,
            @Nullable Boolean processAgain) {

        static final DecisionRequest EMPTY = new DecisionRequest(null, null, null);
    }

    /**
     * Who pauses or resumes, and why.
     *
     * @param operator the name for the audit log; not needed after a login
     */
    record PauseRequest(@Nullable String operator, @Nullable String reason) {

        static final PauseRequest EMPTY = new PauseRequest(null, null);
    }

    record PauseState(String consumer, boolean paused) {}

    @PostMapping("/consumers/{id}/pause")
    @Operation(summary = "Pauses a consumer. Its events are still accepted, and wait until it is resumed")
    PauseState pauseConsumer(@PathVariable String id, @RequestBody(required = false) @Nullable PauseRequest body) {
        PauseRequest request = Objects.requireNonNullElse(body, PauseRequest.EMPTY);
        pauses.pause(id, CurrentOperator.actingAs(request.operator), request.reason);
        return new PauseState(id, true);
    }

    @PostMapping("/consumers/{id}/resume")
    @Operation(summary = "Resumes a paused consumer")
    PauseState resumeConsumer(@PathVariable String id, @RequestBody(required = false) @Nullable PauseRequest body) {
        PauseRequest request = Objects.requireNonNullElse(body, PauseRequest.EMPTY);
        pauses.resume(id, CurrentOperator.actingAs(request.operator), request.reason);
        return new PauseState(id, false);
    }

    @GetMapping("/backlogs")
    @Operation(summary = "The consumers that have unfinished messages, and why these fail")
    Page<Backlog> listBacklogs() {
        return new Page<>(backlogs.findUnfinished(), null);
    }

    @GetMapping("/messages")
    @Operation(summary = "Messages to targets, the latest change first; by default, the unfinished ones")
    Page<MessageView> listMessages(MessageFilter filter, Paging paging) {
        return explain(messageSearch.find(filter, paging));
    }

    @GetMapping("/messages/{id}")
    @Operation(summary = "A message, its attempts, and the error of the newest one")
    MessageView getMessage(@PathVariable UUID id) {
        return explain(new Page<>(List.of(find(id)), null)).items().getFirst();
    }

    private Page<MessageView> explain(Page<OutboxMessage> page) {
        Map<UUID, Explanation> waiting = messageQueries.explain(page.items().stream()
                .filter(message -> MessageState.ON_THE_WAY.contains(message.state()))
                .map(OutboxMessage::id)
                .toList());
        Contracts active = contracts.freshIfAvailable();
        Map<UUID, String> keysOfProviders = ledgerQueries.findIdempotencyKeys(page.items().stream()
                .filter(message -> !message.isResent()
                        && active.find(message.consumer())
                                .filter(ConsumerContract::forwards)
                                .isPresent())
                .map(OutboxMessage::id)
                .toList());
        return page.map(message -> message.view(
                waiting.getOrDefault(message.id(), Explanation.NONE).waitsFor(),
                keysOfProviders.getOrDefault(
                        message.id(), message.idempotencyKey().toString())));
    }

    private OutboxMessage find(UUID id) {
        return messages.findById(id).orElseThrow(() -> ProblemException.notFound("message"));
    }

    /**
     * Retries, confirms or dismisses a message, or resends a delivered one. With the order {@code once}, a dismissal
     * lets the next event with the same key run, so confirm an event that has had its effect. A waiting event can be
     * confirmed only while its consumer is paused.
     */
    @PostMapping("/messages/{id}/{decision:retry|resend|confirm|dismiss}")
    MessageView decideMessage(
            @PathVariable UUID id,
            @Schema(allowableValues = {"retry", "resend", "confirm", "dismiss"}) @PathVariable("decision") String verb,
            @RequestBody(required = false) @Nullable DecisionRequest request) {
        Decision decision = Decision.valueOf(verb.toUpperCase(Locale.ROOT));
        OutboxMessage message = find(id);
        if (decision.needsTarget()
                && contracts.freshIfAvailable().findTarget(message.consumer()).isEmpty()) {
            throw new ProblemException(
                    ProblemType.MESSAGE_NOT_IN_STATE,
                    "The consumer %s has no target. Add deliver-to to a contract with this id, or dismiss the message."
                            .formatted(message.consumer()));
        }
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                decision.isResend() && message.receipt().lacksData(),
                "Retention or an erasure has removed the event's data.");
        decision.requireAppliesTo(message.outcome(), /* isSingle= */ true);
        decisions.requirePause(decision, List.of(message.outcome()), message.consumer());
        int changed = decisions.decide(List.of(id), toCommand(decision, List.of(message.outcome()), request));
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                changed == 0, "The message is being sent, or has just changed. Check its outcome.");
        return getMessage(id);
    }

    /**
     * @param changed how many messages the request itself has changed
     * @param withoutData how many it could not resend, because retention or an erasure has removed their data
     * @param rejected how many of the resent ones the active result version rejects. Their targets get the stored
     *     values, and a listener fails
     */
    @Schema(name = "BulkDecisionResult")
    record Changed(long changed, long withoutData, long rejected) {}

    @Retention(RetentionPolicy.RUNTIME)
    @ApiResponse(responseCode = "200", description = "All matching messages are changed")
    @ApiResponse(
            responseCode = "202",
            description = "Up to 1,000 messages are changed, and the rest follow in the background")
    private @interface BulkResponses {}

    /** Retries all messages that match; by default, the retrying and the failed ones. */
    @BulkResponses
    @PostMapping("/messages/retry")
    ResponseEntity<Changed> retryMessages(
            MessageFilter filter, @RequestBody(required = false) @Nullable DecisionRequest request) {
        return decideAll(Decision.RETRY, filter, request);
    }

    /**
     * Sends all delivered messages that match again; requires a consumer, and either a {@code to} that has passed, an
     * {@code id} or a {@code resultVersion} that is no longer active.
     */
    @BulkResponses
    @PostMapping("/messages/resend")
    ResponseEntity<Changed> resendMessages(
            MessageFilter filter, @RequestBody(required = false) @Nullable DecisionRequest request) {
        ProblemType.INVALID_PARAMETER.throwIf(filter.consumer() == null, "consumer is required.");
        return decideAll(Decision.RESEND, filter, request);
    }

    /**
     * Records that all messages that match have had their effect; requires either the outcome uncertain, or the
     * {@code consumer}, {@code source} and {@code id} of one event.
     */
    @BulkResponses
    @PostMapping("/messages/confirm")
    ResponseEntity<Changed> confirmMessages(
            MessageFilter filter, @RequestBody(required = false) @Nullable DecisionRequest request) {
        return decideAll(Decision.CONFIRM, filter, request);
    }

    /**
     * Gives up on all messages that match; requires an outcome. With the order {@code once}, the next event with the
     * same key then runs.
     */
    @BulkResponses
    @PostMapping("/messages/dismiss")
    ResponseEntity<Changed> dismissMessages(
            MessageFilter filter, @RequestBody(required = false) @Nullable DecisionRequest request) {
        return decideAll(Decision.DISMISS, filter, request);
    }

    private ResponseEntity<Changed> decideAll(
            Decision decision, MessageFilter filter, @Nullable DecisionRequest request) {
        String consumer = filter.consumer();
        ProblemType.INVALID_PARAMETER.throwIf(
                consumer != null && !isKnown(consumer), "There is no consumer with this id.");
        List<EventOutcome> outcomes = filter.outcomesFor(decision, filter.namesOneMessage());
        if (decision == Decision.CONFIRM && filter.namesOneMessage() && !messageSearch.hasAny(filter)) {
            throw ProblemException.notFound("message"); // A script with a wrong source must not seem to succeed.
        }
        Job job = decisions.decideAll(filter, toCommand(decision, outcomes, request));
        return ResponseEntity.status(job.hasEnded() ? HttpStatus.OK : HttpStatus.ACCEPTED)
                .body(new Changed(
                        job.count(DecisionService.CHANGED),
                        job.count(DecisionService.WITHOUT_DATA),
                        job.count(DecisionService.REJECTED)));
    }

    /** A mistyped id would silently match nothing. A former consumer is known as long as it has messages. */
    private boolean isKnown(String consumer) {
        return !contracts.history(consumer).revisions().isEmpty() || messageSearch.hasMessagesOf(consumer);
    }

    private Command toCommand(Decision decision, List<EventOutcome> outcomes, @Nullable DecisionRequest body) {
        DecisionRequest request = Objects.requireNonNullElse(body, DecisionRequest.EMPTY);
        ProblemType.INVALID_PARAMETER.throwIf(
                decision.isResend() && !Boolean.TRUE.equals(request.processAgain),
                DecisionService.RESEND_WARNING + " If you want that, add \"processAgain\": true.");
        return new Command(
                decision, outcomes, messages.now(), CurrentOperator.actingAs(request.operator), request.reason);
    }
}
