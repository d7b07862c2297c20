package dev.eventreceipts.console;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.replay.ReplayJob;
import dev.eventreceipts.operations.replay.ReplayService;
import dev.eventreceipts.operations.replay.Selection;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.ProblemException;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Counts the events of a period that a consumer has not processed, replays them, and shows the progress. */
@Controller
@RequestMapping("/console/replay")
class ReplayPage {

    private final ReplayService replays;
    private final ContractRegistry contracts;

    ReplayPage(ReplayService replays, ContractRegistry contracts) {
        this.replays = replays;
        this.contracts = contracts;
    }

    @GetMapping
    String count(
            @RequestParam String consumer,
            @RequestParam(required = false) @Nullable String type,
            @RequestParam(required = false) @Nullable Instant from,
            @RequestParam(required = false) @Nullable Instant to,
            Model model) {
        Selection selection = select(consumer, type, from, to);
        model.addAttribute("preview", replays.preview(selection))
                .addAttribute("filter", selection.events())
                .addAttribute("contract", contractOf(selection));
        return "replay";
    }

    @PostMapping
    String start(
            @RequestParam String consumer,
            @RequestParam(required = false) @Nullable String type,
            @RequestParam(required = false) @Nullable Instant from,
            @RequestParam(required = false) @Nullable Instant to) {
        ReplayJob replay = replays.start(
                select(consumer, type, from, to), ReplayService.DEFAULT_RATE, CurrentOperator.auditName(), null);
        return "redirect:/console/replay/" + replay.id();
    }

    @GetMapping("/{id}")
    String progress(@PathVariable UUID id, Model model) {
        ReplayJob replay = replays.find(id).orElseThrow(() -> ProblemException.notFound("replay"));
        model.addAttribute("progress", new ReplayProgress(replay, contractOf(replay.selection()), null))
                .addAttribute("filter", replay.selection().events());
        return "replay";
    }

    /** Pauses, resumes or cancels the replay, and returns to the incident whose page had the button. */
    @PostMapping("/{id}")
    String changeState(
            @PathVariable UUID id,
            @RequestParam Job.State state,
            @RequestParam(required = false) @Nullable UUID incident) {
        replays.changeState(id, state, CurrentOperator.auditName(), null);
        return "redirect:" + (incident == null ? "/console/replay/" + id : IncidentPages.pathOf(incident));
    }

    private static Selection select(
            String consumer, @Nullable String type, @Nullable Instant from, @Nullable Instant to) {
        return new Selection(null, new EventFilter(consumer, null, type, null, from, to));
    }

    private @Nullable ConsumerContract contractOf(Selection selection) {
        EventFilter filter = selection.events();
        return filter == null
                ? null
                : contracts.freshIfAvailable().find(filter.consumer()).orElse(null);
    }
}
