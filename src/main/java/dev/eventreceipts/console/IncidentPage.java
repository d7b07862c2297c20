package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.compatibility.ContractDraft.MissingField;
import dev.eventreceipts.operations.incident.RejectionGroups;
import dev.eventreceipts.operations.incident.RejectionGroups.Group;
import dev.eventreceipts.operations.replay.ReplayJobs;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;

/** The page of an incident about rejected events: why they were rejected, who can fix it, and their replay. */
@Controller
class IncidentPage {

    private final RejectionGroups incidents;
    private final IncidentEvents events;
    private final RejectionDiagnosis diagnosis;
    private final ContractProposal proposal;
    private final ContractRegistry contracts;
    private final ReplayJobs replays;
    private final Texts texts;

    IncidentPage(
            RejectionGroups incidents,
            IncidentEvents events,
            RejectionDiagnosis diagnosis,
            ContractProposal proposal,
            ContractRegistry contracts,
            ReplayJobs replays,
            Texts texts) {
        this.incidents = incidents;
        this.events = events;
        this.diagnosis = diagnosis;
        this.proposal = proposal;
        this.contracts = contracts;
        this.replays = replays;
        this.texts = texts;
    }

    @GetMapping("/console/incident")
    String show(IncidentCause cause, Model model) {
        Group incident = incidents
                .find(cause.toRejectionCause(), Resolution.OPEN)
                .or(() -> incidents.find(cause.toRejectionCause(), Resolution.RESOLVED, Resolution.DISMISSED))
                .orElseThrow(() -> new ProblemException(
                        ProblemType.NOT_FOUND, "There is no such incident, or retention has removed it."));
        ConsumerContract contract = findContract(cause);
        List<Rejection> newest = events.newest(cause);
        boolean isFixed = newest.stream().anyMatch(diagnosis::isFixed);
        model.addAttribute("cause", cause)
                .addAttribute("incident", incident)
                .addAttribute("otherTypes", incidents.findOtherTypes(cause.toRejectionCause()))
                .addAttribute("byProducer", incident.fixedBy().equals("producer"))
                .addAttribute("contract", contract)
                .addAttribute("tried", incident.count() > IncidentEvents.MAX_PREVIEW ? "oldest " : "")
                .addAttribute("isOpen", !newest.isEmpty()) // A replay may just have closed the last one.
                .addAttribute("isFixed", isFixed);
        replays.findLatest().stream()
                .filter(replay -> cause.filter().equals(replay.selection().rejections()))
                .findFirst()
                .ifPresent(replay -> model.addAttribute("replay", replay));
        if (newest.isEmpty()) {
            return "incident";
        }
        model.addAttribute("newest", newest.get(0)).addAttribute("why", texts.firstViolation(newest.get(0)));
        boolean isConflict = cause.reason().equals(Reason.IDENTITY_CONFLICT.code());
        if (isFixed) {
            model.addAttribute("forecast", diagnosis.forecast(events.oldest(cause)));
            return "incident";
        }
        model.addAttribute("ids", events.findIds(cause))
                .addAttribute("hasAllIds", incident.count() <= IncidentEvents.MAX_IDS)
                .addAttribute("isBatch", events.isBatch(newest.get(0)));
        List<ValidEvent> samples = isConflict ? List.of() : events.readSamples(cause, incident, newest.get(0));
        if (!samples.isEmpty() && contract == null) {
            proposal.proposeConsumer(samples.get(0), incident.producer(), model);
        } else if (!samples.isEmpty() && contract != null) {
            explain(cause, contract, newest, samples, model);
        }
        return "incident";
    }

    /** The contract that rejects the events, or another one that subscribes to their type from their producer. */
    private @Nullable ConsumerContract findContract(IncidentCause cause) {
        return contracts.current().all().stream()
                .filter(each -> cause.consumer().isEmpty()
                        ? !cause.type().isEmpty() && each.subscribesTo(cause.type(), cause.producer())
                        : each.id().equals(cause.consumer()))
                .findFirst()
                .orElse(null);
    }

    /** Finds out why the active contract rejects the events, and who can change that. */
    private void explain(
            IncidentCause cause,
            ConsumerContract contract,
            List<Rejection> newest,
            List<ValidEvent> samples,
            Model model) {
        Violation obstacle = contract.findObstacle(samples.get(0));
        if (obstacle != null) { // The violation names the fix.
            model.addAttribute("why", obstacle);
            return;
        }
        List<MissingField> missingFields = proposal.proposeChange(contract, samples, model);
        Violation why = contract.verdict(samples.get(0)) instanceof Verdict.Rejected rejected
                ? rejected.violations().get(0)
                : texts.firstViolation(newest.get(0));
        boolean byProducer = List.of(Reason.MISSING_DATA_FIELD, Reason.INVALID_DATA_FIELD, Reason.MISSING_KEY)
                        .contains(why.kind())
                && !incidents.isProvider(cause.producer())
                && missingFields.stream()
                        .allMatch(missing -> missing.candidates().isEmpty());
        model.addAttribute("why", why).addAttribute("byProducer", byProducer);
    }
}
