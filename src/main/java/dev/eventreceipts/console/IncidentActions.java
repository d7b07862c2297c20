package dev.eventreceipts.console;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.revision.Revision;
import dev.eventreceipts.operations.compatibility.CompatibilityCheck;
import dev.eventreceipts.operations.compatibility.ContractEditor;
import dev.eventreceipts.operations.compatibility.LosingChangeException;
import dev.eventreceipts.operations.replay.Dismissals;
import dev.eventreceipts.operations.replay.ReplayJobs;
import dev.eventreceipts.operations.replay.Selection;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.security.Operators;
import dev.eventreceipts.support.web.ProblemException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.UUID;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The buttons on the page of an incident about rejected events. */
@Controller
@RequestMapping("/console/incident")
class IncidentActions {

    private final IncidentPage page;
    private final IncidentEvents events;
    private final ContractEditor editor;
    private final CompatibilityCheck check;
    private final ReplayJobs replays;
    private final Dismissals dismissals;

    IncidentActions(
            IncidentPage page,
            IncidentEvents events,
            ContractEditor editor,
            CompatibilityCheck check,
            ReplayJobs replays,
            Dismissals dismissals) {
        this.page = page;
        this.events = events;
        this.editor = editor;
        this.check = check;
        this.replays = replays;
        this.dismissals = dismissals;
    }

    /** The page, with the result of trying a contract on the stored events. */
    @PostMapping("/check")
    String check(IncidentCause cause, @RequestParam String yaml, Model model) {
        try {
            ConsumerContract candidate = editor.parse(yaml);
            var report = check.check(candidate, CompatibilityCheck.Filter.ALL);
            model.addAttribute("preview", check.check(candidate, events.oldest(cause)))
                    .addAttribute("report", report)
                    .addAttribute("candidate", candidate);
        } catch (ProblemException e) {
            model.addAttribute("error", e.getBody().getDetail());
        }
        return show(cause, yaml, model);
    }

    /** @param anyway whether to apply a contract that accepts none of the rejected events */
    @PostMapping("/apply")
    String apply(
            IncidentCause cause,
            @RequestParam String yaml,
            @RequestParam String why,
            @RequestParam String basedOn,
            boolean anyway,
            boolean force,
            Model model) {
        try {
            Revision applied = editor.findApplied(yaml).orElse(null);
            if (applied == null && (anyway || acceptsAny(editor.parse(yaml), cause))) {
                editor.apply(yaml, ContractEditor.unchangedSince(basedOn), force, Operators.actingAs(null), why);
                return "redirect:" + cause.address("");
            }
            model.addAttribute("applied", applied).addAttribute("unconfirmedYaml", applied == null ? yaml : null);
        } catch (LosingChangeException e) {
            throw e; // ConsoleModel asks the operator.
        } catch (ProblemException e) {
            model.addAttribute("notApplied", e.getBody().getDetail());
        }
        return show(cause, yaml, model.addAttribute("typedReason", why));
    }

    private boolean acceptsAny(ConsumerContract contract, IncidentCause cause) {
        return check.check(contract, events.oldest(cause)).newlyAccepted().count() > 0;
    }

    @PostMapping("/replay")
    String replay(IncidentCause cause) {
        replays.start(Selection.ofRejections(cause.filter()), ReplayJobs.DEFAULT_RATE, Operators.actingAs(null), null);
        return "redirect:" + cause.address("");
    }

    /** Pauses, resumes or cancels the replay. */
    @PostMapping("/replay/state")
    String changeReplay(IncidentCause cause, @RequestParam Job.State state, @RequestParam UUID replay) {
        replays.changeState(replay, state, Operators.actingAs(null), null);
        return "redirect:" + cause.address("");
    }

    /** @param newest when the newest event on the page was rejected; the operator has not seen later ones */
    @PostMapping("/dismiss")
    String dismiss(IncidentCause cause, @RequestParam String why, @RequestParam Instant newest) {
        RejectionFilter shown = cause.filter().withTo(newest.plus(1, ChronoUnit.MICROS));
        Job job = dismissals.dismissAll(shown, Operators.actingAs(null), why);
        return "redirect:" + cause.address("") + (job.hasEnded() ? "" : "&dismissing=true");
    }

    /** Leads to the consumer's page if that page offers to deliver skipped events. */
    @PostMapping("/undo")
    String undo(
            IncidentCause cause,
            @RequestParam String id,
            @RequestParam long revision,
            boolean force,
            RedirectAttributes next) {
        editor.undo(id, revision, force, Operators.actingAs(null), "undo revision " + revision);
        if (id.isEmpty()) {
            return "redirect:" + cause.address("");
        }
        next.addAttribute("id", id);
        return "redirect:/console/consumer";
    }

    /** Shows the operator's own text in place of the proposal, if the page still has one. */
    private String show(IncidentCause cause, String yaml, Model model) {
        String view = page.show(cause, Map.of(), model);
        model.asMap().replace("yaml", yaml);
        return view;
    }
}
