package dev.eventreceipts.console;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.outbox.MessageFilter;
import dev.eventreceipts.outbox.Outbox;
import dev.eventreceipts.outbox.OutboxMessages;
import dev.eventreceipts.outbox.OutboxStore;
import dev.eventreceipts.outbox.OutboxStore.Command;
import dev.eventreceipts.outbox.OutboxStore.Decision;
import dev.eventreceipts.security.Operators;
import dev.eventreceipts.web.BulkActions;
import dev.eventreceipts.web.Changed;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Outages, the messages to targets, and what operators did. */
@Controller
class OutboxPages {

    private static final List<String> UNDECIDED = List.of("refused", "uncertain");
    private static final Map<String, List<String>> STATES = Map.of(
            "undecided", UNDECIDED,
            "waiting", List.of("pending", "sending"),
            "done", List.of("confirmed", "dismissed"));

    private final Outbox outbox;
    private final OutboxMessages messages;
    private final OutboxStore store;
    private final AuditLog audit;
    private final BulkActions actions;

    OutboxPages(Outbox outbox, OutboxMessages messages, OutboxStore store, AuditLog audit, BulkActions actions) {
        this.outbox = outbox;
        this.messages = messages;
        this.store = store;
        this.audit = audit;
        this.actions = actions;
    }

    /** @param show {@code undecided}, {@code waiting} or {@code done} */
    @GetMapping("/console/outbox")
    String outbox(
            @RequestParam(defaultValue = "undecided") String show, MessageFilter filter, Paging paging, Model model) {
        model.addAttribute("seenAt", messages.now());
        List<String> states = filter.stateOr(STATES.getOrDefault(show, List.of()));
        var listing = new Listing<>(
                "changedAt,event/source,event/id,event/type,event/subject,target,state,attempts,result,id",
                page -> store.find(filter, states, page, "receipt.event"));
        model.addAttribute("show", show)
                .addAttribute(
                        "causes", filter.target() == null && !"done".equals(show) ? messages.findCauses() : List.of())
                .addAttribute("messages", listing.show(paging, model));
        return "outbox";
    }

    /**
     * @param all instead of the selected messages: all {@code undecided} ones, or all that are {@code safe} to retry
     */
    record Form(@Nullable List<UUID> message, @Nullable String all, Decision decision, String reason, Instant seenAt) {}

    @PostMapping("/console/outbox")
    String decide(Form form, MessageFilter filter, Paging paging, Model model, RedirectAttributes next) {
        ProblemType.INVALID_PARAMETER.throwIf(form.decision == null || form.seenAt == null, "Choose a decision.");
        String target = filter.target();
        List<String> states = "safe".equals(form.all) ? outbox.statesSafeToRetry(target) : filter.stateOr(UNDECIDED);
        Command command = new Command(form.decision, states, form.seenAt, Operators.actingAs(null), form.reason);
        if (form.all != null && target != null) {
            Changed first = actions.start(cursor -> store.decideMany(filter, cursor, command));
            next.addAttribute("target", target)
                    .addAttribute("decided", first.changed())
                    .addAttribute("goesOn", first.next() != null);
            outbox.probe(form.decision == Decision.RETRY ? target : null);
            return "redirect:/console/outage";
        }
        if (form.message == null) {
            return outbox(
                    "pending".equals(filter.state()) ? "waiting" : "undecided",
                    filter,
                    paging,
                    model.addAttribute("mistake", "Select at least one event."));
        }
        store.decide(form.message, command);
        return "redirect:/console/outbox";
    }

    @GetMapping("/console/outage")
    String outage(
            @RequestParam String target,
            @RequestParam(required = false) @Nullable Integer decided,
            boolean goesOn,
            Model model) {
        model.addAttribute("seenAt", messages.now());
        Outbox.Status status = outbox.status().stream()
                .filter(each -> each.name().equals(target))
                .findFirst()
                .orElse(new Outbox.Status(target, false, 0, null, 0, 0));
        model.addAttribute("target", status)
                .addAttribute("outages", outbox.findOutages(List.of(status)))
                .addAttribute("isIdempotent", outbox.statesSafeToRetry(target).contains("uncertain"))
                .addAttribute("decided", decided)
                .addAttribute("goesOn", goesOn);
        return "outage";
    }

    @GetMapping("/console/activity")
    String activity(Paging paging, Model model) {
        var listing = new Listing<>(
                "at,operator,action,target,reason,outcome",
                page -> page.newestFirst(audit, Specification.unrestricted(), "at"));
        model.addAttribute("entries", listing.show(paging, model));
        return "activity";
    }
}
