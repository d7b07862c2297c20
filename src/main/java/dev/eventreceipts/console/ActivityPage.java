package dev.eventreceipts.console;

import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.operations.replay.ReplayJob;
import dev.eventreceipts.operations.replay.ReplayService;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.outbound.outbox.MessageRepository;
import dev.eventreceipts.support.audit.AuditEntry;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.web.Links;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.util.UriUtils;

/** The audit log: what operators did, and why. */
@Controller
class ActivityPage {

    private final AuditLog audit;
    private final ReplayService replays;
    private final MessageRepository messages;
    private final RejectionRepository rejections;

    ActivityPage(AuditLog audit, ReplayService replays, MessageRepository messages, RejectionRepository rejections) {
        this.audit = audit;
        this.replays = replays;
        this.messages = messages;
        this.rejections = rejections;
    }

    /**
     * One audited action.
     *
     * @param target the consumer or event that the action was about; null if there is none
     * @param replay the replay that the action was about; null if there is none
     */
    record Row(
            UUID id,
            AuditEntry.View entry,
            @Nullable String target,
            @Nullable ReplayJob replay) {

        /** The {@link #target}, or else the consumer of the replay. */
        public @Nullable String subject() {
            if (target != null || replay == null) {
                return target;
            }
            EventFilter events = replay.selection().events();
            RejectionFilter rejected = replay.selection().rejections();
            if (events != null) {
                return events.consumer();
            }
            return rejected == null ? null : rejected.consumer();
        }

        /** The filter of a replay of rejections; null for other actions, and if it is too long for a link. */
        private @Nullable RejectionFilter linkedFilter() {
            RejectionFilter filter = replay == null ? null : replay.selection().rejections();
            boolean fits = filter != null
                    && TextFormatter.fitInLink(
                            filter.reason(),
                            filter.consumer(),
                            filter.type(),
                            filter.schemaVersion(),
                            filter.producer(),
                            filter.source(),
                            filter.id(),
                            filter.subject());
            return fits ? filter : null;
        }

        /** What a dismissal or a decision has changed, such as "an event" or "12 rejected events". */
        public String decided() {
            boolean isOfRejections = entry.action().equals("dismiss");
            if (!isBulk() || entry.outcome().startsWith("1 ")) {
                return isOfRejections ? "a rejected event" : "an event";
            }
            return entry.outcome().replaceFirst("(?s) .*", "") + (isOfRejections ? " rejected events" : " events");
        }

        /** Whether the action is a dismissal or a decision for which the audit log lists the events. */
        private boolean isBulk() {
            return !entry.action().equals("export") && path().matches("(?s)/rejections|/messages(\\?.*)?");
        }

        private String path() {
            return entry.target().substring(Links.to("").length());
        }

        /** Returns the URL of the console page that shows what the action has changed. */
        public String url() {
            if (isBulk()) {
                return Links.to("/console/events") + "?activity=" + id;
            }
            RejectionFilter filter = linkedFilter();
            if (filter != null) {
                return Links.to("") + EventPages.pathOf(filter, null);
            }
            String path = path();
            String name = UriUtils.encode(path.replaceFirst("/[^/]*/", ""), StandardCharsets.UTF_8);
            return Links.to("/console")
                    + path.replaceFirst("^/consumers/.*", "/consumer?id=" + name)
                            .replaceFirst("^/messages/.*", "/receipts/" + name)
                            .replaceFirst("^/console(/consumer$)?|(?<=^/events)\\.jsonl$", "")
                            .replaceFirst("^/erasures/.*", "/erasures")
                            .replaceFirst("^/replays/.*", "/replay/" + name);
        }
    }

    @GetMapping("/console/activity")
    String activity(Paging paging, Model model) {
        var listing = new Listing<>(
                "at,operator,action,target,reason,outcome",
                page -> audit.search().read(page));
        List<Row> rows = listing.show(paging, model).stream()
                .map(entry -> new Row(entry.id(), entry.view(), subjectOf(entry.view()), replayOf(entry.view())))
                .toList();
        model.addAttribute("rows", rows);
        return "activity";
    }

    /** The replay that an audited action was about; null if there is none, or retention has removed it. */
    private @Nullable ReplayJob replayOf(AuditEntry.View action) {
        String id = action.target().replaceFirst(".*/", "");
        boolean isReplay = action.target().startsWith(Links.to("/replays/"));
        return isReplay ? replays.find(UUID.fromString(id)).orElse(null) : null;
    }

    /**
     * The consumer or event that an audited action was about; null if there is none, or it has been removed. Event ids
     * are looked up here, so that an erasure need not find them in the audit log.
     */
    private @Nullable String subjectOf(AuditEntry.View action) {
        String[] path = action.target().substring(Links.to("").length() + 1).split("/|\\?consumer=", 2);
        if (path.length < 2) {
            return null;
        }
        return switch (path[0]) {
            case "consumers" -> path[1];
            case "rejections" ->
                rejections
                        .findById(UUID.fromString(path[1]))
                        .map(rejection -> rejection.event().abbreviated().id())
                        .orElse(null);
            case "messages" ->
                action.target().contains("?consumer=")
                        ? "for " + UriUtils.decode(path[1].replace("&", ", "), StandardCharsets.UTF_8)
                        : messages.findById(UUID.fromString(path[1]))
                                .map(message -> message.event().abbreviated().id() + " for " + message.consumer())
                                .orElse(null);
            default -> null;
        };
    }
}
