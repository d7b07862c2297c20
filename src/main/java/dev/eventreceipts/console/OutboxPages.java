package dev.eventreceipts.console;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.outbox.OutboxMessage;
import dev.eventreceipts.outbox.OutboxMessages;
import dev.eventreceipts.outbox.OutboxStore;
import dev.eventreceipts.outbox.OutboxStore.Decision;
import dev.eventreceipts.security.Operators;
import dev.eventreceipts.web.Paging;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The messages to targets, with those first that need a decision; and what operators did. */
@Controller
class OutboxPages {

    private static final Map<String, List<String>> STATES = Map.of(
            "open", List.of("refused", "uncertain"),
            "waiting", List.of("pending", "sending"),
            "done", List.of("confirmed", "dismissed"));

    private final OutboxMessages messages;
    private final OutboxStore store;
    private final AuditLog audit;

    OutboxPages(OutboxMessages messages, OutboxStore store, AuditLog audit) {
        this.messages = messages;
        this.store = store;
        this.audit = audit;
    }

    /** @param show {@code open}, {@code waiting} or {@code done} */
    @GetMapping("/console/outbox")
    String outbox(@RequestParam(defaultValue = "open") String show, Paging paging, Model model) {
        List<String> states = STATES.getOrDefault(show, List.of());
        Specification<OutboxMessage> inStates =
                (message, query, criteria) -> message.get("state").in(states);
        var listing = new Listing<>(
                "changedAt,event/source,event/id,event/type,event/subject,target,state,attempts,result,id",
                page -> page.merge(
                        messages,
                        messages.findRanges(states, null),
                        page.size() + 1,
                        inStates,
                        "changedAt",
                        "receipt.event"));
        model.addAttribute("show", show).addAttribute("messages", listing.show(paging, model));
        return "outbox";
    }

    @PostMapping("/console/outbox")
    String decide(@RequestParam List<UUID> message, @RequestParam Decision decision, @RequestParam String reason) {
        store.decide(message, decision, Operators.actingAs(null), reason);
        return "redirect:/console/outbox";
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
