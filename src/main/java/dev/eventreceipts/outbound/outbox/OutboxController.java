package dev.eventreceipts.outbound.outbox;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.eventreceipts.outbound.outbox.MessageDecisions.Command;
import dev.eventreceipts.outbound.outbox.MessageDecisions.Decision;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.security.Operators;
import dev.eventreceipts.support.web.Page;
import dev.eventreceipts.support.web.Paging;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Operation;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Lists messages and failures of targets, and takes the decisions of operators. */
@RestController
class OutboxController {

    private static final String DECISION = "{decision:retry|resend|confirm|dismiss}";

    private final OutboxMessages messages;
    private final MessageSearch search;
    private final MessageDecisions decisions;
    private final MessageRoutes routes;
    private final TargetReports reports;
    private final Outbox outbox;

    OutboxController(
            OutboxMessages messages,
            MessageSearch search,
            MessageDecisions decisions,
            MessageRoutes routes,
            TargetReports reports,
            Outbox outbox) {
        this.messages = messages;
        this.search = search;
        this.decisions = decisions;
        this.routes = routes;
        this.reports = reports;
        this.outbox = outbox;
    }

    /**
     * Who decides, and why.
     *
     * @param operator the name for the audit log; not needed after a login
     * @param processAgain must be true for a resend: the target will process the events once more
     */
    record DecisionRequest(
            @Nullable String operator,
            @Nullable String reason,
            @Nullable Boolean processAgain) {}

    @GetMapping("/target-failures")
    @Operation(summary = "Targets whose messages fail, need a decision or cannot be sent")
    Page<TargetFailures> listFailures() {
        return new Page<>(reports.findFailuresOf(reports.findAll()), null);
    }

    @GetMapping("/outbox")
    @Operation(summary = "Messages to targets, the latest change first")
    Page<OutboxMessage> list(MessageFilter filter, Paging paging) {
        return search.find(filter, filter.stateOr(MessageState.UNFINISHED), paging, "receipt.event");
    }

    @GetMapping("/outbox/{id}")
    @Operation(summary = "A message, its attempts and their last result")
    OutboxMessage get(@PathVariable UUID id) {
        return messages.findById(id).orElseThrow(() -> ProblemException.notFound("message"));
    }

    @PostMapping("/outbox/{id}/" + DECISION)
    @Operation(summary = "Retries, confirms or dismisses a message, or resends a confirmed one; needs a reason")
    OutboxMessage decide(@PathVariable UUID id, @PathVariable String decision, @RequestBody DecisionRequest request) {
        OutboxMessage message = get(id);
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                needsTarget(decision) && routes.findTargetOf(message.consumer()) == null,
                "The consumer %s has no target. Add deliver-to to a contract with this id, or dismiss the message."
                        .formatted(message.consumer()));
        boolean isResend = decision.equals("resend");
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                isResend && message.receipt().lacksData(), "Retention or an erasure has removed the event's data.");
        int changed = decisions.decide(List.of(id), toCommand(decision, message.state(), request));
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                changed == 0, "The message is being sent, or has just changed. Check its state.");
        return get(id);
    }

    /**
     * @param changed how many messages the request itself has changed
     * @param withoutData how many it could not resend, because retention or an erasure has removed their data
     */
    record Changed(
            long changed, @JsonInclude(Include.NON_DEFAULT) long withoutData) {}

    /**
     * Changes up to 1,000 messages. If more may match, the status is 202, and a job changes the rest in the background.
     */
    @PostMapping("/outbox/" + DECISION)
    @Operation(
            summary =
                    "Applies a decision to all messages that match; needs a reason and a state (to resend: a target instead)")
    ResponseEntity<Changed> decideAll(
            @PathVariable String decision, MessageFilter filter, @RequestBody DecisionRequest request) {

        boolean isResend = decision.equals("resend");
        ProblemType.INVALID_PARAMETER.throwIf(!isResend && filter.state() == null, "state is required.");
        ProblemType.INVALID_PARAMETER.throwIf(isResend && filter.target() == null, "target is required.");
        MessageState state = filter.stateOr(List.of(MessageState.CONFIRMED)).get(0);
        Command command = toCommand(decision, state, request);
        Job job = decisions.decideAll(filter, command);
        outbox.probe(needsTarget(decision) ? filter.target() : null);
        return ResponseEntity.status(job.hasEnded() ? HttpStatus.OK : HttpStatus.ACCEPTED)
                .body(new Changed(job.count(MessageDecisions.CHANGED), job.count(MessageDecisions.WITHOUT_DATA)));
    }

    private static boolean needsTarget(String decision) {
        return decision.equals("retry") || decision.equals("resend");
    }

    private Command toCommand(String decision, MessageState state, DecisionRequest request) {
        var chosen = Decision.valueOf(decision.toUpperCase(Locale.ROOT));
        chosen.requireAppliesTo(state);
        ProblemType.INVALID_PARAMETER.throwIf(
                chosen == Decision.RESEND && !Boolean.TRUE.equals(request.processAgain),
                MessageDecisions.RESEND_WARNING + " If you want that, add \"processAgain\": true.");
        String operator = Operators.actingAs(request.operator);
        return new Command(chosen, List.of(state), messages.now(), operator, request.reason);
    }
}
