package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.operations.incident.FixedBy;
import dev.eventreceipts.operations.incident.Forecast;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import dev.eventreceipts.operations.search.RejectionFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replay of an incident would do now, and how to repair the events that it would reject again.
 *
 * @param contract the active contract that concerns the events; null if there is none
 * @param steps null if a replay would reject no event, or if no rejection is open
 */
record Diagnosis(
        Group group,
        @Nullable ConsumerContract contract,
        Forecast forecast,
        @Nullable Steps steps) {

    public IncidentCause cause() {
        return IncidentCause.of(group);
    }

    public RejectionFilter filter() {
        return cause().wholeIncident();
    }

    /** Whether a replay would resolve at least some of the rejections. */
    public boolean isFixed() {
        return forecast.hasFixed();
    }

    /**
     * Whether other settings would make the stored events acceptable. An event that was too large is not stored whole.
     */
    public boolean needsConfiguration() {
        return steps != null
                && steps.fixedBy.isConfiguration()
                && !steps.analysis.why.reason().isTooLarge();
    }

    public boolean needsOtherContract() {
        return contract != null && steps != null && !steps.fixedBy.isConfiguration();
    }

    /**
     * The events of an incident that have one and the same reason now.
     *
     * @param isWholeIncident whether the incident has no other events, as far as is known
     * @param isSample whether events that were not examined may have the reason too
     * @param oldest the first of the events, abbreviated
     */
    record Scope(String reason, long count, boolean isWholeIncident, boolean isSample, List<EventSummary> oldest) {

        /** The count with its noun, such as "12 events" or "At least 87 events". */
        public String quantity() {
            return atLeast() + TextFormatter.quantity(count, "event");
        }

        String atLeast() {
            return isSample ? "At least " : "";
        }

        public boolean isOneEvent() {
            return count == 1 && !isSample;
        }
    }

    /**
     * The steps that lead to the repair of the events in a scope.
     *
     * @param newest the newest of those events that were examined, and are typical
     * @param skipsNewerEvent whether a newer event was passed over, because it is not typical
     * @param value the value at fault in the newest event, such as "time was 2026-12-24 18:36"; null if there is none
     * @param messageForProducer null unless the producer must correct the events
     * @param conflictWarning null unless a correction with the same id may be an identity conflict for another consumer
     * @param isProvider whether the events are a provider's webhooks
     * @param isSample whether the contract is the built-in one, which has no file
     */
    record Steps(
            Scope scope,
            Rejection newest,
            boolean skipsNewerEvent,
            FixedBy fixedBy,
            Analysis analysis,
            @Nullable String value,
            @Nullable String messageForProducer,
            @Nullable String conflictWarning,
            boolean isProvider,
            boolean isSample) {

        /** Whether the steps are about another reason than the stored one, or about only some of the events. */
        public boolean differsFromIncident() {
            return !scope.isWholeIncident || !scope.reason.equals(newest.reason());
        }

        /** Whether a corrected event can resolve the rejection, for which both need the same source and id. */
        public boolean isIdentifiable() {
            return newest.event().source() != null && newest.event().id() != null;
        }
    }

    /**
     * What is wrong with the newest event, and who can change that.
     *
     * @param byProducer whether the producer could correct the event
     * @param isUntriedVersion whether the consumer has never accepted this version, so that the contract is more likely
     *     wrong than the event
     * @param byCondition whether a condition in {@code when} lacks its value
     * @param comparison null unless a contract has rejected JSON data
     * @param conflicts empty unless the consumer has recorded other content under the event's id
     * @param newVersion null unless a contract has rejected the event
     * @param fix null if no change of a consumer would help
     */
    record Analysis(
            Violation why,
            boolean byProducer,
            boolean isUntriedVersion,
            boolean byCondition,
            PayloadComparison.@Nullable Result comparison,
            List<PayloadComparison.Conflict> conflicts,
            @Nullable NewVersionAdvice newVersion,
            @Nullable Fix fix) {

        /** The analysis of an event whose data no contract has read. */
        static Analysis withoutVerdict(
                Violation why, boolean byProducer, List<PayloadComparison.Conflict> conflicts, @Nullable Fix fix) {
            return new Analysis(
                    why,
                    byProducer,
                    /* isUntriedVersion= */ false,
                    /* byCondition= */ false,
                    null,
                    conflicts,
                    null,
                    fix);
        }

        public boolean isConflict() {
            return why.reason().isConflict();
        }

        /** Whether the page advises contacting the producer before it advises changing the consumer. */
        public boolean asksProducerFirst() {
            return byProducer && !asksProducerLast();
        }

        public boolean asksProducerLast() {
            return byProducer && isUntriedVersion && fix != null;
        }

        /** The JSON Schema that the event violates; null for other reasons. */
        public @Nullable String schemaFile() {
            boolean violatesSchema = newVersion != null && why.reason() == Reason.DATA_VIOLATES_SCHEMA;
            return violatesSchema && !why.name().isEmpty() ? why.name() : null;
        }

        public boolean needsNewConsumer() {
            return fix != null && fix.origin() == null;
        }

        public boolean needsChangedConsumer() {
            return fix != null && fix.origin() != null && schemaFile() == null;
        }

        public boolean needsReplayAfterFix() {
            return fix != null && !asksProducerFirst();
        }

        public boolean mayLackValueOfCondition() {
            return why.reason().isMissingField() || byCondition;
        }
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
}
