package dev.eventreceipts.console;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.message.DecisionService;
import dev.eventreceipts.operations.retention.ErasureService;
import dev.eventreceipts.operations.retention.ErasureView;
import dev.eventreceipts.operations.search.EventSearch;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.OperatorTextValidator;
import dev.eventreceipts.support.web.ProblemType;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Erases personal data. The preview is a POST too, so that the search text appears in no URL. */
@Controller
class ErasurePages {

    private final ErasureService erasures;
    private final ContractRegistry contracts;
    private final EventSearch eventSearch;

    ErasurePages(ErasureService erasures, ContractRegistry contracts, EventSearch eventSearch) {
        this.eventSearch = eventSearch;
        this.erasures = erasures;
        this.contracts = contracts;
    }

    record Form(
            @Nullable String subject,
            @Nullable String source,
            @Nullable String id,
            @Nullable String text) {

        public String describe() {
            String what = text != null
                    ? "the text “" + toScope().text() + "”"
                    : subject != null ? "the subject “" + subject + "”" : "the event “" + id + "”";
            return source == null ? what : what + " in " + source;
        }

        Erasure.Scope toScope() {
            return ErasureService.toScope(subject, source, id, text);
        }
    }

    @GetMapping("/console/erasures")
    String list(Model model) {
        model.addAttribute("erasures", erasures.findLatest());
        return "erasures";
    }

    @PostMapping("/console/erasures/preview")
    String preview(Form entered, Model model) {
        Form form = trimSubject(entered);
        ErasureView.Preview preview = erasures.preview(form.toScope());
        model.addAttribute("form", form)
                .addAttribute("preview", preview)
                .addAttribute("dismissWarning", dismissWarning(preview));
        return list(model);
    }

    /** Spaces around a subject usually come from pasting. They stay if an event has them, as in the list of events. */
    private Form trimSubject(Form form) {
        String trimmed = form.subject == null ? null : OperatorTextValidator.trim(form.subject);
        boolean stays = form.subject == null || form.subject.equals(trimmed) || eventSearch.hasSubject(form.subject);
        return stays ? form : new Form(trimmed, form.source, form.id, form.text);
    }

    /**
     * Warns that the erasure may release a copy, if it dismisses messages and a consumer has the order {@code once}.
     */
    private @Nullable String dismissWarning(ErasureView.Preview preview) {
        List<String> skipping = contracts.freshIfAvailable().consumersThatSkipCopies();
        boolean mayDismiss = preview.counts().undeliveredMessages() > 0 || !preview.undeliveredComplete();
        return mayDismiss && !skipping.isEmpty()
                ? "The erasure dismisses undelivered messages, including those of %s. %s"
                        .formatted(String.join(", ", skipping), DecisionService.DISMISS_WARNING)
                : null;
    }

    @PostMapping("/console/erasures")
    String start(Form form, @RequestParam String reason) {
        ProblemType.INVALID_PARAMETER.throwIf(!StringUtils.hasText(reason), "reason is required.");
        erasures.start(form.toScope(), CurrentOperator.auditName(), reason);
        return "redirect:/console/erasures";
    }

    @PostMapping("/console/erasures/{erasure}/cancel")
    String cancel(@PathVariable UUID erasure) {
        erasures.cancel(erasure, CurrentOperator.auditName());
        return "redirect:/console/erasures";
    }
}
