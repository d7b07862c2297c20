package dev.eventreceipts.outbox;

import dev.eventreceipts.job.Job;
import dev.eventreceipts.outbox.MessageDecisions.Command;
import dev.eventreceipts.outbox.MessageDecisions.Decision;
import dev.eventreceipts.security.Operators;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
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

/** Shows messages, and lets people decide about those whose outcome is unknown. */
@RestController
class OutboxController {

    private static final String DECISION = "{decision:retry|confirm|dismiss}";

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
     * @param operator not needed by operators who are logged in
     */
    record DecisionRequest(
            @Nullable String operator, @Nullable String reason) {}

    @GetMapping("/outages")
    @Operation(summary = "Targets with messages that have failed and are not finished")
    Page<Outage> outages() {
        return new Page<>(reports.findOutages(reports.findAll()), null);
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
    @Operation(summary = "Retries, confirms or dismisses a message; needs a reason")
    OutboxMessage decide(@PathVariable UUID id, @PathVariable String decision, @RequestBody DecisionRequest request) {
        OutboxMessage message = get(id);
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(
                decision.equals("retry") && routes.findTargetOf(message.consumer()) == null,
                "The consumer %s has no target. Add deliver-to to a contract with this id, or dismiss the message."
                        .formatted(message.consumer()));
        int changed = decisions.decide(List.of(id), toCommand(decision, message.state(), request));
        ProblemType.MESSAGE_NOT_IN_STATE.throwIf(changed == 0, "The message is being sent, or is confirmed already.");
        return get(id);
    }

    /** @param changed how many messages the request itself has changed */
    record Changed(long changed) {}

    /** Changes up to 1,000 messages. If more may match, the status is 202, and they follow in the background. */
    @PostMapping("/outbox/" + DECISION)
    @Operation(summary = "Retries, confirms or dismisses all messages that match; needs a state and a reason")
    ResponseEntity<Changed> decideAll(
            @PathVariable String decision, MessageFilter filter, @RequestBody DecisionRequest request) {

        if (filter.state() == null) {
            throw new ProblemException(ProblemType.INVALID_PARAMETER, "state is required.");
        }
        Command command = toCommand(decision, MessageState.parse(filter.state()), request);
        Job job = decisions.decideAll(filter, command);
        outbox.probe(decision.equals("retry") ? filter.target() : null);
        return ResponseEntity.status(job.hasEnded() ? HttpStatus.OK : HttpStatus.ACCEPTED)
                .body(new Changed(job.done()));
    }

    private Command toCommand(String decision, MessageState state, DecisionRequest request) {
        var chosen = Decision.valueOf(decision.toUpperCase(Locale.ROOT));
        String operator = Operators.actingAs(request.operator);
        return new Command(chosen, List.of(state), messages.now(), operator, request.reason);
    }
}
