package dev.eventreceipts.replay;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.ledger.RecordedEvent;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.query.RejectionFilter;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Position;
import dev.eventreceipts.web.ProblemType;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * What a replay processes: open rejections, or recorded events for one more consumer. One of them is null.
 *
 * @param rejections as for {@code GET /rejections}
 * @param deliver whether recorded events go to the consumer's target, each once; by default they do not
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Selection(
        @Nullable RejectionFilter rejections,
        @Nullable EventFilter events,
        @Nullable Boolean deliver) {

    public Selection {
        ProblemType.INVALID_PARAMETER.throwIf(
                (rejections == null) == (events == null), "Name either rejections or events.");
    }

    public static Selection ofRejections(RejectionFilter filter) {
        return new Selection(filter, null, null);
    }

    /** @throws NullPointerException if this selects recorded events */
    Specification<Rejection> openRejections() {
        return Objects.requireNonNull(rejections).openRejections();
    }

    /**
     * Which recorded events to replay.
     *
     * @param consumer who is to record them
     * @param schemaVersion what the data name as their schema version
     * @param from received at this time or later
     * @param to received before this time
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record EventFilter(
            String consumer,
            @Nullable String source,
            @Nullable String type,
            @Nullable String schemaVersion,
            @Nullable Instant from,
            @Nullable Instant to) {

        /** The same events, but none that were received at this time or later. */
        EventFilter before(Instant end) {
            return new EventFilter(
                    consumer, source, type, schemaVersion, from, to == null || to.isAfter(end) ? end : to);
        }

        Traffic.Filter kinds() {
            return new Traffic.Filter(null, null, source, type, null, from, to);
        }

        UUID firstKey() {
            return Ids.eventKey(Objects.requireNonNullElse(from, Instant.EPOCH), 0);
        }

        UUID lastKey() {
            return Ids.eventKey(Position.END.before(to).time(), 0);
        }

        /** Leaves out types that the consumer does not take, and events whose data retention has removed. */
        Specification<RecordedEvent> conditions(ConsumerContract contract) {
            return Specification.allOf(
                    Conditions.equal("dataRemoved", false),
                    Conditions.equal("source", source),
                    Conditions.equal("type", type),
                    (event, query, criteria) -> criteria.between(event.get("id"), firstKey(), lastKey()),
                    (event, query, criteria) -> criteria.or(contract.types().stream()
                            .map(taken -> taken.replaceAll("[!%_]", "!$0").replace('*', '%'))
                            .map(pattern -> criteria.like(event.get("type"), pattern, '!'))
                            .toList()),
                    // The schema version is stored as JSON, so it is an integer or a quoted text.
                    (event, query, criteria) -> schemaVersion == null
                            ? null
                            : event.get("schemaVersion").in(schemaVersion, '"' + schemaVersion + '"'));
        }
    }
}
