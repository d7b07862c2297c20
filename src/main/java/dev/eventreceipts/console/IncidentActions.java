package dev.eventreceipts.console;

import dev.eventreceipts.operations.replay.Dismissals;
import dev.eventreceipts.operations.replay.ReplayJobs;
import dev.eventreceipts.operations.replay.Selection;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.security.Operators;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The buttons on the page of an incident about rejected events. */
@Controller
@RequestMapping("/console/incident")
class IncidentActions {

    private final ReplayJobs replays;
    private final Dismissals dismissals;

    IncidentActions(ReplayJobs replays, Dismissals dismissals) {
        this.replays = replays;
        this.dismissals = dismissals;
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
}
