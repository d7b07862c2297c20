package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.compatibility.ContractDraft.MissingField;
import dev.eventreceipts.operations.incident.RejectionGroupService;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.ui.Model;

/** Adds to an incident's page why its events were rejected, and how to repair that. */
@Component
class IncidentDiagnosis {

    private final RejectionGroupService incidents;
    private final IncidentEventSampler events;
    private final RejectionDiagnosis diagnosis;
    private final ContractProposal proposal;
    private final ContractRegistry contracts;

    IncidentDiagnosis(
            RejectionGroupService incidents,
            IncidentEventSampler events,
            RejectionDiagnosis diagnosis,
            ContractProposal proposal,
            ContractRegistry contracts) {
        this.incidents = incidents;
        this.events = events;
        this.diagnosis = diagnosis;
        this.proposal = proposal;
        this.contracts = contracts;
    }

    void describe(Group group, Model model) {
        IncidentCause cause = IncidentCause.of(group);
        ConsumerContract contract = findContract(cause);
        List<Rejection> newest = events.newest(cause);
        boolean isFixed = newest.stream().anyMatch(diagnosis::isFixed);
        model.addAttribute("cause", cause)
                .addAttribute("group", group)
                .addAttribute("filter", cause.wholeIncident())
                .addAttribute("byProducer", group.fixedBy().equals("producer"))
                .addAttribute("contract", contract)
                .addAttribute("isFixed", isFixed);
        if (newest.isEmpty()) { // A replay has just closed the last open rejection.
            return;
        }
        model.addAttribute("newest", newest.get(0))
                .addAttribute("why", newest.get(0).firstViolation());
        boolean isConflict = cause.reason().equals(Reason.IDENTITY_CONFLICT.code());
        if (isFixed) {
            model.addAttribute("forecast", diagnosis.forecast(events.oldest(cause)));
            return;
        }
        model.addAttribute("ids", events.findIds(cause))
                .addAttribute("hasAllIds", group.count() <= IncidentEventSampler.MAX_IDS)
                .addAttribute("isBatch", events.isBatch(newest.get(0)));
        List<ValidEvent> samples = isConflict ? List.of() : events.readSamples(cause, group, newest.get(0));
        if (!samples.isEmpty() && contract == null) {
            proposal.proposeConsumer(samples.get(0), group.producer(), model);
        } else if (!samples.isEmpty() && contract != null) {
            explain(cause, contract, newest, samples, model);
        }
    }

    /**
     * Finds the active contract of the consumer that rejected the events. If the cause names no consumer, finds any
     * contract that subscribes to the events' type from their producer. Returns null if there is none.
     */
    @Nullable
    ConsumerContract findContract(IncidentCause cause) {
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
        Violation violation = contract.findIncompatibility(samples.get(0));
        if (violation != null) { // Its message already says how to fix the problem.
            model.addAttribute("why", violation);
            return;
        }
        List<MissingField> missingFields = proposal.proposeChange(contract, samples, model);
        Violation why = contract.verdict(samples.get(0)) instanceof Verdict.Rejected rejected
                ? rejected.violations().get(0)
                : newest.get(0).firstViolation();
        boolean byProducer = List.of(Reason.MISSING_DATA_FIELD, Reason.INVALID_DATA_FIELD, Reason.MISSING_KEY)
                        .contains(why.reason())
                && !incidents.isProvider(cause.producer())
                && missingFields.stream()
                        .allMatch(missing -> missing.candidates().isEmpty());
        model.addAttribute("why", why).addAttribute("byProducer", byProducer);
    }
}
