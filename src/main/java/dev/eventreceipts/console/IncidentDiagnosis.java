package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.operations.incident.RejectionGroupService;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import dev.eventreceipts.support.host.Host;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.ui.Model;

/** Adds to an incident's page why its events were rejected, and where to repair that. */
@Component
class IncidentDiagnosis {

    private final RejectionGroupService rejectionGroups;
    private final IncidentEventSampler sampler;
    private final RejectionDiagnosis diagnosis;
    private final PayloadComparison comparison;
    private final ContractRegistry contracts;
    private final Host host;

    IncidentDiagnosis(
            RejectionGroupService rejectionGroups,
            IncidentEventSampler sampler,
            RejectionDiagnosis diagnosis,
            PayloadComparison comparison,
            ContractRegistry contracts,
            Host host) {
        this.rejectionGroups = rejectionGroups;
        this.sampler = sampler;
        this.diagnosis = diagnosis;
        this.comparison = comparison;
        this.contracts = contracts;
        this.host = host;
    }

    /**
     * Where a developer makes the rejected events acceptable. The page does not say which change is right, because only
     * a person knows what a new field means.
     *
     * @param origin the file or the method to change; null if a new consumer is needed
     * @param warning what the receiver cannot check; null if the contract covers everything
     */
    record Fix(
            @Nullable String origin,
            boolean isListener,
            @Nullable String warning) {

        static Fix of(Declaration declared, ValidEvent event) {
            var part = declared.contract().partFor(event);
            return new Fix(
                    declared.originOf(part), declared.isListener(), part.readsBody() ? Declaration.BODY_WARNING : null);
        }
    }

    void describe(Group group, Model model) {
        IncidentCause cause = IncidentCause.of(group);
        ConsumerContract contract = contractOf(cause);
        List<Rejection> newest = sampler.newest(cause);
        boolean isFixed = newest.stream().anyMatch(diagnosis::isFixed);
        model.addAttribute("cause", cause)
                .addAttribute("group", group)
                .addAttribute("filter", cause.wholeIncident())
                .addAttribute("byProducer", group.fixedBy().isProducer())
                .addAttribute("contract", contract)
                .addAttribute("isFixed", isFixed);
        if (newest.isEmpty()) { // A replay has just closed the last open rejection.
            return;
        }
        model.addAttribute("newest", newest.get(0))
                .addAttribute("why", newest.get(0).firstViolation());
        boolean isConflict = group.reasonType().isConflict();
        if (isFixed) {
            model.addAttribute("forecast", diagnosis.forecast(sampler.oldest(cause)));
            return;
        }
        model.addAttribute("ids", sampler.findIds(cause))
                .addAttribute("maxIds", IncidentEventSampler.MAX_IDS)
                .addAttribute("isBatch", sampler.isBatch(newest.get(0)));
        ValidEvent event =
                isConflict ? null : sampler.readEvent(cause, newest.get(0)).orElse(null);
        if (event != null && contract == null) {
            model.addAttribute("fix", new Fix(null, !host.isStandalone(), null));
        } else if (event != null && contract != null) {
            explain(cause, contract, newest.get(0), event, model);
        }
    }

    /**
     * Finds the active contract of the consumer that rejected the events. If the cause names no consumer, finds any
     * contract that subscribes to the events' type from their producer. Returns null if there is none.
     */
    @Nullable
    ConsumerContract contractOf(IncidentCause cause) {
        return contracts.freshIfAvailable().all().stream()
                .filter(contract -> cause.consumer().isEmpty()
                        ? !cause.type().isEmpty() && contract.subscribesTo(cause.type(), cause.producer())
                        : contract.id().equals(cause.consumer()))
                .findFirst()
                .orElse(null);
    }

    /** Finds out why the active contract rejects the events, and who can change that. */
    private void explain(
            IncidentCause cause, ConsumerContract contract, Rejection newest, ValidEvent event, Model model) {
        Violation violation = contract.incompatibilityWith(event);
        if (violation != null) { // Its message already says how to fix the problem.
            model.addAttribute("why", violation);
            return;
        }
        List<Violation> violations = contract.verdict(event) instanceof Verdict.Rejected rejected
                ? rejected.violations()
                : List.of(newest.firstViolation());
        Violation why = violations.get(0);
        boolean byCondition = contract.isCausedByCondition(why, event);
        boolean byProducer = List.of(Reason.MISSING_DATA_FIELD, Reason.INVALID_DATA_FIELD, Reason.MISSING_KEY)
                        .contains(why.reason())
                && !byCondition
                && !rejectionGroups.isProvider(cause.producer());
        model.addAttribute("why", why).addAttribute("byProducer", byProducer).addAttribute("byCondition", byCondition);
        comparison.describe(contract, event, violations, model);
        if (why.reason() == Reason.DATA_VIOLATES_SCHEMA && !why.name().isEmpty()) {
            model.addAttribute("schemaFile", why.name());
        }
        model.addAttribute("conditions", contract.partFor(event).when())
                .addAttribute("newVersion", new NewVersionAdvice(contract, event));
        contracts
                .findDeclaration(contract.id())
                .ifPresent(declared -> model.addAttribute("fix", Fix.of(declared, event)));
    }
}
