package dev.eventreceipts.console;

import dev.eventreceipts.console.Diagnosis.Analysis;
import dev.eventreceipts.console.Diagnosis.Fix;
import dev.eventreceipts.console.Diagnosis.Steps;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.incident.RejectionGroupService;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import dev.eventreceipts.support.host.Host;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Finds out why the events of an incident were rejected, and where to repair that. */
@Component
class IncidentDiagnosis {

    private static final String CONFLICT_WARNING = """
            Another consumer may have recorded the first content. A correction gets 409 if it changes what that \
            consumer reads or filters by, and does not reach that consumer. %s records the correction nevertheless, \
            so it needs no new id.""";

    private static final String TAKEN_ID_WARNING = """
            %s has recorded or filtered the newest event earlier, so its correction gets 409. A new id may repeat the \
            effect of another consumer, so the receiving team must apply the correction by hand.""";

    private final ReceiptRepository receipts;
    private final RejectionGroupService rejectionGroups;
    private final IncidentEventSampler sampler;
    private final RejectionDiagnosis diagnosis;
    private final PayloadComparison comparison;
    private final ContractRegistry contracts;
    private final Host host;

    IncidentDiagnosis(
            ReceiptRepository receipts,
            RejectionGroupService rejectionGroups,
            IncidentEventSampler sampler,
            RejectionDiagnosis diagnosis,
            PayloadComparison comparison,
            ContractRegistry contracts,
            Host host) {
        this.receipts = receipts;
        this.rejectionGroups = rejectionGroups;
        this.sampler = sampler;
        this.diagnosis = diagnosis;
        this.comparison = comparison;
        this.contracts = contracts;
        this.host = host;
    }

    /**
     * @param count how many events the whole incident concerns
     * @param causes those of the open incident, one for each event type; empty if there is no such incident
     */
    Diagnosis describe(Group group, long count, List<RejectionCause> causes) {
        IncidentCause cause = IncidentCause.of(group);
        ConsumerContract contract = contractOf(cause);
        List<Rejection> newest = sampler.newest(cause);
        if (newest.stream().anyMatch(diagnosis::isFixed)) {
            return new Diagnosis(group, contract, diagnosis.forecast(sampler.oldest(cause)), null);
        }
        Steps steps = newest.isEmpty() ? null : findSteps(group, count, causes, contract, newest.get(0));
        return new Diagnosis(group, contract, null, steps);
    }

    private Steps findSteps(
            Group group,
            long count,
            List<RejectionCause> causes,
            @Nullable ConsumerContract contract,
            Rejection newest) {
        Analysis analysis = analyze(group, contract, newest);
        String value = diagnosis.value(newest, analysis.why());
        String warning = analysis.isConflict() ? null : warnOfConflict(group, causes, newest);
        String message = null;
        if (analysis.byProducer()) {
            // If only a replay has made this event a conflict, the incident's other events must keep their ids.
            boolean isException = analysis.isConflict() && !group.reasonType().isConflict();
            message = count == 1 || isException
                    ? writeAboutOne(newest, analysis.why(), value, warning)
                    : writeAboutMany(group, count, newest, analysis.why(), value, warning);
        }
        return new Steps(
                newest,
                analysis,
                value,
                message,
                warning,
                rejectionGroups.isProvider(group.producer()),
                contracts.isSample());
    }

    /**
     * Explains why a correction with the same id may get 409, because a producer that then chose a new id would repeat
     * the other consumer's effect. Returns null if no other consumer can have recorded the rejected content, and for a
     * provider, which sends no corrections.
     */
    private @Nullable String warnOfConflict(Group group, List<RejectionCause> causes, Rejection newest) {
        if (group.consumer() == null || rejectionGroups.isProvider(group.producer())) {
            return null;
        }
        List<String> types = Stream.concat(
                        Stream.of(group.type()), causes.stream().map(RejectionCause::type))
                .filter(Objects::nonNull)
                .toList();
        boolean hasOtherSubscriber = contracts.freshIfAvailable().all().stream()
                .filter(other -> !other.id().equals(group.consumer()))
                .anyMatch(other -> types.stream().anyMatch(type -> other.subscribesTo(type, group.producer())));
        if (!hasOtherSubscriber) {
            return null;
        }
        UUID receiptId = Ids.receiptId(
                Objects.toString(newest.event().source(), ""),
                Objects.toString(newest.event().id(), ""),
                group.consumer());
        return (receipts.findById(receiptId).isPresent() ? TAKEN_ID_WARNING : CONFLICT_WARNING)
                .formatted(group.consumer());
    }

    /** Writes the message that asks a producer to correct one rejected event. */
    private String writeAboutOne(Rejection rejection, Violation why, @Nullable String value, @Nullable String warning) {
        String id = Objects.toString(rejection.event().abbreviated().id(), "");
        return "Your event %s was rejected: %s".formatted(id, why.detail())
                + (value == null ? "" : " Its " + value + ".")
                + "\nPlease correct it, and send it again"
                + (why.reason().isConflict() ? "." : " with the same id.")
                + (sampler.isBatch(rejection)
                        ? " The other events of its batch were rejected with it, so send them again too."
                        : "")
                + (warning == null ? "" : "\n" + warning);
    }

    private String writeAboutMany(
            Group group,
            long count,
            Rejection newest,
            Violation why,
            @Nullable String value,
            @Nullable String warning) {
        List<String> ids = sampler.findIds(IncidentCause.of(group));
        String label = count <= IncidentEventSampler.MAX_IDS ? "Their ids" : "The first " + ids.size() + " ids";
        return "%s of your events were rejected: %s".formatted(TextFormatter.number(count), why.detail())
                + (value == null ? "" : " In the newest, " + value + ".")
                + "\nPlease correct them, and send them again"
                + (why.reason().isConflict() ? "." : " with the same ids.")
                + (sampler.isBatch(newest)
                        ? " The other events of their batches were rejected with them, so send those again too."
                        : "")
                + (warning == null ? "" : "\n" + warning)
                + (ids.isEmpty() ? "" : "\n\n" + label + ": " + String.join(", ", ids));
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

    private Analysis analyze(Group group, @Nullable ConsumerContract contract, Rejection newest) {
        Optional<ValidEvent> event = sampler.readEvent(IncidentCause.of(group), newest);
        if (event.isEmpty()) {
            return Analysis.withoutVerdict(newest.firstViolation(), group, null);
        }
        String consumer = newest.consumer();
        Optional<Violation> conflict = diagnosis.findConflict(newest);
        if (consumer != null && conflict.isPresent()) {
            return Analysis.ofConflict(
                    conflict.get(),
                    !rejectionGroups.isProvider(group.producer()),
                    comparison.compareWithRecorded(event.get(), group.producer(), List.of(consumer)));
        }
        if (contract == null) {
            return Analysis.withoutVerdict(newest.firstViolation(), group, new Fix(null, !host.isStandalone(), null));
        }
        Violation incompatibility = contract.incompatibilityWith(event.get());
        if (incompatibility != null) { // Its message already says how to fix the problem.
            return Analysis.withoutVerdict(incompatibility, group, null);
        }
        return analyzeVerdict(group, contract, newest, event.get());
    }

    /** Finds out why the active contract rejects the event, and who can change that. */
    private Analysis analyzeVerdict(Group group, ConsumerContract contract, Rejection newest, ValidEvent event) {
        List<Violation> violations = contract.verdict(event) instanceof Verdict.Rejected rejected
                ? rejected.violations()
                : List.of(newest.firstViolation());
        Violation why = violations.get(0);
        boolean byCondition = contract.isCausedByCondition(why, event);
        boolean byProducer = List.of(Reason.MISSING_DATA_FIELD, Reason.INVALID_DATA_FIELD, Reason.MISSING_KEY)
                        .contains(why.reason())
                && !byCondition
                && !rejectionGroups.isProvider(group.producer());
        Fix fix = contracts
                .findDeclaration(contract.id())
                .map(declared -> Fix.of(declared, event))
                .orElse(null);
        PayloadComparison.Result compared = comparison.compare(contract, event, group.producer(), violations);
        return new Analysis(
                why,
                byProducer,
                !comparison.hasAcceptedVersionOf(contract, event),
                byCondition,
                compared,
                List.of(),
                new NewVersionAdvice(contract, event, compared == null ? List.of() : compared.missingFields()),
                fix);
    }
}
