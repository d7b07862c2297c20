package dev.eventreceipts.operations.replay;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractPart;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.TextFilter;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * What a replay processes: the events that a consumer has not processed, or the open rejections of an incident. Exactly
 * one of the two is set.
 *
 * @param rejections the same filter as for {@code GET /rejections}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Selection(
        @Nullable RejectionFilter rejections, @Nullable EventFilter events) {

    public Selection {
        ProblemType.INVALID_PARAMETER.throwIf(
                (rejections == null) == (events == null), "Specify either rejections or events.");
    }

    public static Selection ofRejections(RejectionFilter filter) {
        return new Selection(filter, null);
    }

    /** Whether the replay may give events to this consumer, because it is not limited to another one. */
    boolean mayReach(String consumer) {
        String only = events != null
                ? events.consumer()
                : Objects.requireNonNull(rejections).consumer();
        return only == null || only.isEmpty() || only.equals(consumer);
    }

    /** @throws NullPointerException if this selects a consumer's events */
    Specification<Rejection> openRejections() {
        return Objects.requireNonNull(rejections).openRejections();
    }

    /**
     * The stored events that a consumer subscribes to now and has not processed: filtered, unhandled, rejected, or
     * recorded only for other consumers.
     *
     * @param consumer the id of an active contract
     * @param type the event's type, or a prefix such as {@code invoice.*}; write {@code \*} for a type that itself ends
     *     in an asterisk
     * @param schemaVersion the schema version that the event names
     * @param from first delivered at this time or later
     * @param to first delivered before this time
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record EventFilter(
            String consumer,
            @Nullable String source,
            @Nullable String type,
            @Nullable String schemaVersion,
            @Nullable Instant from,
            @Nullable Instant to) {

        /** The same events, but none that arrived at this time or later. */
        EventFilter before(Instant limit) {
            return new EventFilter(
                    consumer,
                    source,
                    type,
                    schemaVersion,
                    from,
                    end().before(limit).time());
        }

        /** @param ofType as in {@link #type}; null for all types */
        boolean selectsAllBetween(Instant first, Instant last, @Nullable String ofType) {
            boolean selectsWholeType = source == null && schemaVersion == null && (type == null || type.equals(ofType));
            return selectsWholeType
                    && !start().time().isAfter(first)
                    && !end().time().isBefore(last);
        }

        Position start() {
            return Position.BEGINNING.notBefore(from).before(end().time());
        }

        Position end() {
            return Position.END.before(to).notBefore(Instant.EPOCH);
        }

        /** All conditions except the period, for rejections. */
        Specification<Rejection> rejections(ConsumerContract contract) {
            return this.<Rejection>hasSourceAndType(contract).and(Conditions.equal("schemaVersion", schemaVersion));
        }

        /** All conditions except the period, for recorded events. */
        Specification<RecordedEvent> recordedEvents(ConsumerContract contract) {
            return this.<RecordedEvent>hasSourceAndType(contract).and(hasVersion(contract));
        }

        private <T> Specification<T> hasSourceAndType(ConsumerContract contract) {
            return Specification.allOf(
                    isSubscribedBy(contract),
                    Conditions.equal("source", source),
                    TextFilter.parse(type).toCondition("type"));
        }

        /**
         * Matches the recorded events with the filter's schema version. An event stores its version as JSON, so a name
         * is in quotes. An event that names no version has the version for which the contract declares its
         * {@code dataschema}, and otherwise version 1.
         */
        private Specification<RecordedEvent> hasVersion(ConsumerContract contract) {
            if (schemaVersion == null) {
                return Specification.unrestricted();
            }
            return (row, query, criteria) -> {
                var version = criteria.<String>selectCase()
                        .when(row.get("schemaVersion").isNotNull(), row.<String>get("schemaVersion"));
                for (ContractPart part : contract.parts()) {
                    for (AcceptedVersion accepted : part.accepts()) {
                        if (accepted.dataschema() != null) {
                            Specification<RecordedEvent> isDeclared = Specification.allOf(
                                    hasAnyType(part.types()), Conditions.equal("dataschema", accepted.dataschema()));
                            version.when(isDeclared.toPredicate(row, query, criteria), accepted.nameOrNumber());
                        }
                    }
                }
                return version.otherwise(ValidEvent.FIRST_VERSION.asString())
                        .in(schemaVersion, '"' + schemaVersion + '"');
            };
        }

        private static <T> Specification<T> isSubscribedBy(ConsumerContract contract) {
            Specification<T> hasType = hasAnyType(contract.types());
            if (contract.from().isEmpty()) {
                return hasType;
            }
            return hasType.and((row, _, _) -> row.get("producer").in(contract.from()));
        }

        private static <T> Specification<T> hasAnyType(List<String> patterns) {
            return Specification.anyOf(
                    patterns.stream().map(EventFilter::<T>hasType).toList());
        }

        private static <T> Specification<T> hasType(String pattern) {
            return pattern.endsWith("*")
                    ? Conditions.startsWith("type", pattern.substring(0, pattern.length() - 1))
                    : Conditions.equal("type", pattern);
        }
    }
}
