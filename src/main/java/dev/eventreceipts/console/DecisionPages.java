package dev.eventreceipts.console;

import dev.eventreceipts.outbound.outbox.MessageDecisions;
import dev.eventreceipts.outbound.outbox.MessageDecisions.Command;
import dev.eventreceipts.outbound.outbox.MessageDecisions.Decision;
import dev.eventreceipts.outbound.outbox.MessageDecisions.Preview;
import dev.eventreceipts.outbound.outbox.MessageFilter;
import dev.eventreceipts.outbound.outbox.MessageState;
import dev.eventreceipts.outbound.outbox.Outbox;
import dev.eventreceipts.outbound.outbox.OutboxMessages;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.security.Operators;
import dev.eventreceipts.support.web.Paging;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.util.MultiValueMap;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Operators' decisions about messages, and the audit log. */
@Controller
class DecisionPages {

    private final Outbox outbox;
    private final OutboxMessages messages;
    private final MessageDecisions decisions;
    private final AuditLog audit;

    DecisionPages(Outbox outbox, OutboxMessages messages, MessageDecisions decisions, AuditLog audit) {
        this.outbox = outbox;
        this.messages = messages;
        this.decisions = decisions;
        this.audit = audit;
    }

    /**
     * @param all true for all messages that match the filter, instead of the selected ones
     * @param confirmed true once the operator has confirmed the decision on the page {@code decision}
     */
    record Form(
            @Nullable List<UUID> message,
            @Nullable Boolean all,
            Decision decision,
            @Nullable String reason,
            Instant seenAt,
            @Nullable Boolean confirmed) {}

    /** Returns to the page of the filter's consumer. Without a consumer, it returns to the event's page. */
    @PostMapping("/console/outbox")
    String decide(
            @RequestParam MultiValueMap<String, String> fields,
            Form form,
            MessageFilter filter,
            Model model,
            RedirectAttributes next) {
        ProblemType.INVALID_PARAMETER.throwIf(form.decision == null || form.seenAt == null, "Choose a decision.");
        boolean isForAll = Boolean.TRUE.equals(form.all) && filter.consumer() != null;
        List<UUID> selected = Objects.requireNonNullElse(form.message, List.of());
        ProblemType.INVALID_PARAMETER.throwIf(!isForAll && selected.isEmpty(), "Select at least one message.");
        List<MessageState> states = findStates(form.decision, filter);
        Command command = new Command(form.decision, states, form.seenAt, Operators.actingAs(null), form.reason);
        boolean isHarmless = form.decision == Decision.RETRY && !states.contains(MessageState.UNCERTAIN);
        if (!Boolean.TRUE.equals(form.confirmed) && !isHarmless) {
            Preview preview =
                    isForAll ? decisions.preview(filter, command) : new Preview(messages.findByIdIn(selected), true);
            if (needsConfirmation(form.decision, preview, filter.result())) {
                fields.keySet().removeAll(List.of("reason", "confirmed", "_csrf"));
                model.addAttribute("preview", preview)
                        .addAttribute("fields", fields)
                        .addAttribute("resendWarning", MessageDecisions.RESEND_WARNING);
                return "decision";
            }
        }
        if (isForAll) {
            Job job = decisions.decideAll(filter, command);
            next.addAttribute("decided", job.count(MessageDecisions.CHANGED))
                    .addAttribute("inBackground", !job.hasEnded());
        } else {
            int changed = decisions.decide(selected, command);
            if (filter.consumer() == null) {
                return "redirect:/console/receipts/" + selected.get(0);
            }
            next.addAttribute("decided", changed);
        }
        outbox.probe(form.decision == Decision.RETRY ? filter.target() : null);
        next.addAttribute("id", filter.consumer());
        return "redirect:/console/consumer";
    }

    /** @param cause the last result of all the messages; null if the operator has not chosen one */
    private boolean needsConfirmation(Decision decision, Preview preview, @Nullable String cause) {
        boolean areMany = preview.messages().size() > 1 || !preview.isComplete();
        boolean mayDuplicate = !preview.isComplete()
                || preview.messages().stream()
                        .anyMatch(message ->
                                message.state() == MessageState.UNCERTAIN && !outbox.isIdempotent(message.target()));
        return switch (decision) {
            case RESEND -> true;
            case DISMISS -> areMany;
            case CONFIRM -> areMany && cause == null;
            case RETRY -> areMany && mayDuplicate;
        };
    }

    /** The states in which the operator has seen the messages. A retry cannot help one that waits behind its key. */
    private static List<MessageState> findStates(Decision decision, MessageFilter filter) {
        MessageState state = filter.stateOr(List.of(MessageState.CONFIRMED)).get(0);
        decision.requireAppliesTo(state);
        boolean includesWaiting = state == MessageState.PENDING && decision == Decision.DISMISS;
        return includesWaiting ? List.of(MessageState.WAITING, state) : List.of(state);
    }

    @GetMapping("/console/activity")
    String activity(Paging paging, Model model) {
        var listing = new Listing<>(
                "at,operator,action,target,reason,outcome",
                page -> audit.search().read(page));
        model.addAttribute("entries", listing.show(paging, model));
        return "activity";
    }
}
