package dev.eventreceipts.console;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.job.Job;
import dev.eventreceipts.outbox.MessageDecisions;
import dev.eventreceipts.outbox.MessageDecisions.Command;
import dev.eventreceipts.outbox.MessageDecisions.Decision;
import dev.eventreceipts.outbox.MessageFilter;
import dev.eventreceipts.outbox.MessageSearch;
import dev.eventreceipts.outbox.MessageState;
import dev.eventreceipts.outbox.Outbox;
import dev.eventreceipts.outbox.OutboxMessages;
import dev.eventreceipts.outbox.TargetReports;
import dev.eventreceipts.outbox.TargetStatus;
import dev.eventreceipts.security.Operators;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Outages, the messages to targets, and what operators did. */
@Controller
class OutboxPages {

    /** The states that each tab of the page shows. */
    private static final Map<String, List<MessageState>> TABS = Map.of(
            "undecided", MessageState.UNDECIDED,
            "waiting", MessageState.ON_THE_WAY,
            "done", MessageState.FINISHED);

    private final Outbox outbox;
    private final OutboxMessages messages;
    private final MessageSearch search;
    private final MessageDecisions decisions;
    private final TargetReports reports;
    private final AuditLog audit;

    OutboxPages(
            Outbox outbox,
            OutboxMessages messages,
            MessageSearch search,
            MessageDecisions decisions,
            TargetReports reports,
            AuditLog audit) {
        this.outbox = outbox;
        this.messages = messages;
        this.search = search;
        this.decisions = decisions;
        this.reports = reports;
        this.audit = audit;
    }

    /** @param show {@code undecided}, {@code waiting} or {@code done} */
    @GetMapping("/console/outbox")
    String outbox(
            @RequestParam(defaultValue = "undecided") String show, MessageFilter filter, Paging paging, Model model) {
        model.addAttribute("seenAt", messages.now());
        List<MessageState> states = filter.stateOr(TABS.getOrDefault(show, List.of()));
        var listing = new Listing<>(
                "changedAt,event/source,event/id,event/type,event/subject,target,state,attempts,result,id",
                page -> search.find(filter, states, page, "receipt.event"));
        model.addAttribute("show", show)
                .addAttribute(
                        "causes", filter.target() == null && !"done".equals(show) ? reports.findFailures() : List.of())
                .addAttribute("messages", listing.show(paging, model));
        return "outbox";
    }

    /**
     * @param all instead of the selected messages: all {@code undecided} ones, or all that are {@code safe} to retry
     */
    record Form(@Nullable List<UUID> message, @Nullable String all, Decision decision, String reason, Instant seenAt) {}

    @PostMapping("/console/outbox")
    String decide(
            @RequestParam(defaultValue = "undecided") String show,
            Form form,
            MessageFilter filter,
            Paging paging,
            Model model,
            RedirectAttributes next) {
        ProblemType.INVALID_PARAMETER.throwIf(form.decision == null || form.seenAt == null, "Choose a decision.");
        String target = filter.target();
        List<MessageState> states =
                "safe".equals(form.all) ? outbox.statesSafeToRetry(target) : filter.stateOr(findStates(show));
        Command command = new Command(form.decision, states, form.seenAt, Operators.actingAs(null), form.reason);
        if (form.all != null && target != null) {
            Job job = decisions.decideAll(filter, command);
            next.addAttribute("target", target)
                    .addAttribute("decided", job.done())
                    .addAttribute("goesOn", !job.hasEnded());
            outbox.probe(form.decision == Decision.RETRY ? target : null);
            return "redirect:/console/outage";
        }
        if (form.message == null) {
            return outbox(show, filter, paging, model.addAttribute("mistake", "Select at least one event."));
        }
        decisions.decide(form.message, command);
        return "redirect:/console/outbox";
    }

    /** The states of a tab in which a person can decide about a message. */
    private static List<MessageState> findStates(String tab) {
        return tab.equals("waiting") ? List.of(MessageState.WAITING, MessageState.PENDING) : MessageState.UNDECIDED;
    }

    @GetMapping("/console/outage")
    String outage(
            @RequestParam String target,
            @RequestParam(required = false) @Nullable Integer decided,
            boolean goesOn,
            Model model) {
        model.addAttribute("seenAt", messages.now());
        TargetStatus status = reports.find(target);
        model.addAttribute("target", status)
                .addAttribute("outages", reports.findOutages(List.of(status)))
                .addAttribute("isIdempotent", outbox.isIdempotent(target))
                .addAttribute("decided", decided)
                .addAttribute("goesOn", goesOn);
        return "outage";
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
