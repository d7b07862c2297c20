package dev.eventreceipts.operations.search;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.TextFilter;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.query.criteria.HibernateCriteriaBuilder;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;

/**
 * Which rejections to list.
 *
 * @param state {@code rejected} or {@code contract-update-required}
 * @param resolution {@code open}, {@code resolved} or {@code dismissed}
 * @param id the event's id
 * @param type the event's type, or a prefix such as {@code invoice.*}; write {@code \*} for a type that itself ends in
 *     an asterisk
 * @param schemaVersion the schema version that the event names
 * @param from first seen at this time or later
 * @param to first seen before this time
 * @param seenFrom last seen at this time or later, however old the rejection is
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RejectionFilter(
        @Schema(allowableValues = {"rejected", "contract-update-required"}) @Nullable
        String state,

        @Schema(allowableValues = {"open", "resolved", "dismissed"}) @Nullable
        String resolution,

        @Nullable String reason,
        @Nullable String consumer,
        @Nullable String producer,
        @Nullable String source,
        @Nullable String id,
        @Nullable String type,
        @Nullable String subject,
        @Nullable String schemaVersion,
        @Nullable Instant from,
        @Nullable Instant to,
        @Nullable Instant seenFrom) {

    /**
     * The rejections of one incident. An empty string matches the rejections that lack the attribute. The type is never
     * a prefix.
     */
    public static RejectionFilter ofCause(
            String reason,
            String consumer,
            String producer,
            @Nullable String type,
            String schemaVersion,
            @Nullable Instant to) {
        String onlyType = TextFilter.escape(type);
        return new RejectionFilter(
                null, null, reason, consumer, producer, null, null, onlyType, null, schemaVersion, null, to, null);
    }

    public static RejectionFilter ofCause(RejectionCause cause) {
        return ofCause(
                cause.reason(),
                Objects.toString(cause.consumer(), ""),
                Objects.toString(cause.producer(), ""),
                Objects.toString(cause.type(), ""),
                Objects.toString(cause.schemaVersion(), ""),
                null);
    }

    RejectionFilter since(@Nullable Instant start) {
        return new RejectionFilter(
                state,
                resolution,
                reason,
                consumer,
                producer,
                source,
                id,
                type,
                subject,
                schemaVersion,
                start,
                to,
                seenFrom);
    }

    /** The only type that this filter matches; null if it has no type, or a prefix. */
    public @Nullable String exactType() {
        return TextFilter.parse(type).exact();
    }

    /** The matching rejections that are neither resolved nor dismissed. */
    public Specification<Rejection> openRejections() {
        return conditionsWithoutTimes()
                .and(Conditions.between("firstSeenAt", from, to))
                .and(isSeenAgain())
                .and(Conditions.equal("resolution", Resolution.OPEN));
    }

    /** No index serves this condition. */
    Specification<Rejection> isSeenAgain() {
        return Conditions.between("lastSeenAt", seenFrom, null);
    }

    boolean isAboutFewEvents() {
        return id != null || subject != null;
    }

    boolean isAboutOneCause() {
        return reason != null && consumer != null && producer != null && schemaVersion != null && exactType() != null;
    }

    boolean hasOnlyTimes() {
        return Stream.of(state, resolution, reason, consumer, producer, source, id, type, subject, schemaVersion)
                .allMatch(Objects::isNull);
    }

    Specification<Rejection> conditionsWithoutTimes() {
        ProblemType.INVALID_PARAMETER.throwIf(
                state != null && !state.matches("rejected|contract-update-required"),
                "state must be rejected or contract-update-required. For open rejections, use resolution.");
        Resolution wanted = resolution == null
                ? null
                : Resolution.fromText(resolution)
                        .orElseThrow(() -> new ProblemException(
                                ProblemType.INVALID_PARAMETER, "resolution must be open, resolved or dismissed."));
        return Specification.allOf(
                source != null && id != null ? RecordedEvent.isAbout("", source, id) : Conditions.equal("eventId", id),
                Rejection.hasSource(source),
                Conditions.equal("state", state),
                Conditions.equal("resolution", wanted),
                subject == null ? Specification.unrestricted() : hasSubject(subject),
                cause());
    }

    /**
     * Matches the subject. There are two conditions so that each database can use its index: PostgreSQL indexes the
     * first 200 characters of the subject, and H2 all of it.
     */
    private static Specification<Rejection> hasSubject(String subject) {
        return Conditions.<Rejection>equal("subject", subject)
                .and((row, _, criteria) -> criteria.equal(
                        criteria.left(row.get("subject"), criteria.literal(200)),
                        criteria.left(((HibernateCriteriaBuilder) criteria).value(subject), criteria.literal(200))));
    }

    /** A configured name is never stored empty, so one range of the index holds all rejections without it. */
    private static Specification<Rejection> hasName(String attribute, @Nullable String name) {
        return "".equals(name) ? (row, _, _) -> row.get(attribute).isNull() : Conditions.equal(attribute, name);
    }

    private Specification<Rejection> cause() {
        if (isAboutOneCause()) {
            return Conditions.equal("cause", Rejection.hash(reason, consumer, producer, schemaVersion, exactType()));
        }
        return Specification.allOf(
                Conditions.equal("reason", reason),
                hasName("consumer", consumer),
                hasName("producer", producer),
                Conditions.equal("schemaVersion", schemaVersion),
                TextFilter.parse(type).toCondition("type"));
    }
}
