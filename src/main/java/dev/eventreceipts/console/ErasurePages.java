package dev.eventreceipts.console;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.operations.retention.ErasureService;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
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

    ErasurePages(ErasureService erasures) {
        this.erasures = erasures;
    }

    record Form(
            @Nullable String subject,
            @Nullable String source,
            @Nullable String id,
            @Nullable String text) {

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
    String preview(Form form, Model model) {
        try {
            model.addAttribute("preview", erasures.preview(form.toScope()));
        } catch (ProblemException e) {
            model.addAttribute("error", e.getBody().getDetail());
        }
        return list(model);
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
