package dev.eventreceipts.console;

import dev.eventreceipts.console.Diagnosis.Analysis;
import dev.eventreceipts.console.Diagnosis.Fix;
import dev.eventreceipts.console.Diagnosis.Scope;
import dev.eventreceipts.console.Diagnosis.Steps;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.incident.FixedBy;
import dev.eventreceipts.operations.incident.Forecast;
import dev.eventreceipts.operations.incident.Forecast.Prediction;
import dev.eventreceipts.operations.incident.ForecastService;
import dev.eventreceipts.operations.incident.RejectionGroupService;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import dev.eventreceipts.support.host.Host;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Finds out why the events of an incident are rejected now, and where to repair that. */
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
    private final ForecastService forecasts;
    private final IncidentEventSampler sampler;
    private final RejectionDiagnosis diagnosis;
    private final PayloadComparison comparison;
    private final ContractRegistry contracts;
    private final Host host;

    IncidentDiagnosis(
            ReceiptRepository receipts,
            RejectionGroupService rejectionGroups,
            ForecastService forecasts,
            IncidentEventSampler sampler,
            RejectionDiagnosis diagnosis,
            PayloadComparison comparison,
            ContractRegistry contracts,
            Host host) {
        this.receipts = receipts;
        this.rejectionGroups = rejectionGroups;
        this.forecasts = forecasts;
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
        Forecast forecast = forecasts.forecast(
                causes.isEmpty() ? List.of(cause.toRejectionCause()) : causes,
                count,
                sampler.findNewest(cause).orElse(null));
        Steps steps = findExample(group, forecast)
                .flatMap(example -> sampler.load(example.rejectionId())
                        .map(newest ->
                                findSteps(group, causes, forecast, scopeOf(example, group, count, forecast), newest)))
                .orElse(null);
        return new Diagnosis(group, contract, forecast, steps);
    }

    /**
     * Chooses the event to explain: the newest one with the most frequent reason, if possible of the group's type. A
     * rejected version says nothing about the data, so its example must also lack the fields that most events lack.
     */
    private static Optional<Prediction> findExample(Group group, Forecast forecast) {
        Map<String, Long> frequencies = forecast.reasons();
        Map<List<String>, Long> shapes = forecast.unfixed().stream()
                .filter(IncidentDiagnosis::hasRejectedVersion)
                .collect(Collectors.groupingBy(Prediction::missingFields, Collectors.counting()));
        return forecast.unfixed().stream()
                .max(Comparator.comparing(
                                (Prediction each) -> Objects.equals(each.event().type(), group.type()))
                        .thenComparingLong(each -> frequencies.getOrDefault(each.reason(), 0L))
                        .thenComparingLong(
                                each -> hasRejectedVersion(each) ? shapes.getOrDefault(each.missingFields(), 0L) : 0L)
                        .thenComparing(Prediction::firstSeenAt));
    }

    private static boolean hasRejectedVersion(Prediction prediction) {
        return Reason.SCHEMA_VERSION_NOT_ACCEPTED.code().equals(prediction.reason());
    }

    private Scope scopeOf(Prediction example, Group group, long count, Forecast forecast) {
        String reason = Objects.requireNonNullElse(example.reason(), group.reason());
        List<EventSummary> events = forecast.unfixed().stream()
                .filter(each -> Objects.equals(each.reason(), example.reason()))
                .map(Prediction::event)
                .toList();
        boolean isWholeIncident = events.size() == forecast.size();
        if (forecast.isSample() && isWholeIncident && reason.equals(group.reason())) {
            // Nothing has changed, so the stored reason also speaks for the events outside the sample.
            return new Scope(reason, count, true, /* isSample= */ false, sampler.findOldest(IncidentCause.of(group)));
        }
        List<EventSummary> oldest =
                events.stream().limit(IncidentEventSampler.MAX_IDS).toList();
        return new Scope(reason, events.size(), isWholeIncident, forecast.isSample(), oldest);
    }

    private Steps findSteps(
            Group group, List<RejectionCause> causes, Forecast forecast, Scope scope, Rejection newest) {
        Violation present = diagnosis.findViolation(newest).orElse(newest.firstViolation());
        FixedBy fixedBy = rejectionGroups.fixedBy(present.code(), group.producer());
        Analysis analysis = analyze(group, forecast, newest, present, fixedBy);
        String value = diagnosis.value(newest, analysis.why());
        String warning = analysis.isConflict() ? null : warnOfConflict(group, causes, newest);
        String message = null;
        if (analysis.byProducer()) {
            message = scope.isOneEvent()
                    ? writeAboutOne(newest, analysis.why(), value, warning)
                    : writeAboutMany(scope, newest, analysis.why(), value, warning);
        }
        boolean skipsNewerEvent = forecast.unfixed().stream()
                .filter(each -> scope.reason().equals(each.reason()))
                .filter(each ->
                        Objects.equals(each.event().type(), newest.event().type()))
                .anyMatch(each -> each.firstSeenAt().isAfter(newest.firstSeenAt()));
        return new Steps(
                scope,
                newest,
                skipsNewerEvent,
                fixedBy,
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
        EventSummary event = rejection.event().abbreviated();
        String name = event.id() == null ? "of " + Finding.format(rejection.firstSeenAt()) : event.id();
        return "Your event %s was rejected: %s".formatted(name, why.detail())
                + (value == null ? "" : " Its " + value + ".")
                + "\nPlease correct it, and send it again"
                + adviseOnIds(why, List.of(event), "id")
                + (sampler.isBatch(rejection)
                        ? " The other events of its batch were rejected with it, so send them again too."
                        : "")
                + (warning == null ? "" : "\n" + warning);
    }

    private String writeAboutMany(
            Scope scope, Rejection newest, Violation why, @Nullable String value, @Nullable String warning) {
        List<String> ids = scope.oldest().stream()
                .flatMap(event -> Stream.ofNullable(event.id()))
                .distinct()
                .toList();
        String label = scope.count() <= IncidentEventSampler.MAX_IDS ? "Their ids" : "The first " + ids.size() + " ids";
        return "%s%s of your events were rejected: %s"
                        .formatted(scope.atLeast(), TextFormatter.number(scope.count()), why.detail())
                + (value == null ? "" : " In the newest, " + value + ".")
                + "\nPlease correct them, and send them again"
                + adviseOnIds(why, scope.oldest(), "ids")
                + (sampler.isBatch(newest)
                        ? " The other events of their batches were rejected with them, so send those again too."
                        : "")
                + (warning == null ? "" : "\n" + warning)
                + (ids.isEmpty()
                        ? ""
                        : "\n\n" + (scope.isSample() ? "Some of their ids" : label) + ": " + String.join(", ", ids));
    }

    /** Ends the request to send events again. An event cannot keep an id that it lacks, or that another event has. */
    private static String adviseOnIds(Violation why, List<EventSummary> events, String noun) {
        long withId = events.stream().filter(event -> event.id() != null).count();
        if (withId == 0 || why.reason().isConflict()) {
            return ".";
        }
        return " with the same " + noun + (withId < events.size() ? ", where they have one." : ".");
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

    /** @param present why the event is rejected now */
    private Analysis analyze(Group group, Forecast forecast, Rejection newest, Violation present, FixedBy fixedBy) {
        Optional<ValidEvent> event = sampler.readEvent(newest);
        if (event.isEmpty()) {
            return Analysis.withoutVerdict(present, fixedBy.isProducer(), List.of(), null);
        }
        String consumer = newest.consumer();
        if (consumer != null && present.reason().isConflict()) {
            return Analysis.withoutVerdict(
                    present,
                    !rejectionGroups.isProvider(group.producer()),
                    comparison.compareWithRecorded(event.get(), group.producer(), List.of(consumer)),
                    null);
        }
        ConsumerContract contract = contractOf(IncidentCause.of(group));
        if (contract == null) {
            return Analysis.withoutVerdict(
                    present, fixedBy.isProducer(), List.of(), new Fix(null, !host.isStandalone(), null));
        }
        Violation incompatibility = contract.incompatibilityWith(event.get());
        if (incompatibility != null) { // Its message already says how to fix the problem.
            return Analysis.withoutVerdict(incompatibility, fixedBy.isProducer(), List.of(), null);
        }
        return analyzeVerdict(group, forecast, contract, present, event.get());
    }

    /** Finds out why the active contract rejects the event, and who can change that. */
    private Analysis analyzeVerdict(
            Group group, Forecast forecast, ConsumerContract contract, Violation present, ValidEvent event) {
        List<Violation> violations =
                contract.verdict(event) instanceof Verdict.Rejected rejected ? rejected.violations() : List.of(present);
        Violation why = violations.getFirst();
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
                !forecast.hasFixed() && !comparison.hasAcceptedVersionOf(contract, event),
                byCondition,
                compared,
                List.of(),
                new NewVersionAdvice(
                        contract, event, compared == null ? List.of() : compared.missingFields(), forecast),
                fix);
    }
}
