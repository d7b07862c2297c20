package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.TextFilter;
import dev.eventreceipts.support.web.Times;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.persistence.criteria.Expression;
import jakarta.persistence.criteria.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.domain.Specification;
import tools.jackson.databind.node.StringNode;

/**
 * Which receipts to list.
 *
 * @param q an event's id, its subject, the id of a receipt, or a whole value in the payload
 * @param outcome {@code delivered}, {@code pending}, {@code retrying}, {@code failed}, {@code uncertain},
 *     {@code dismissed}, {@code superseded}, {@code recorded} or {@code filtered}
 * @param id the event's id
 * @param type the event's type, or a prefix such as {@code invoice.*}; write {@code \*} for a type that itself ends in
 *     an asterisk
 * @param schemaVersion the number that the contract gives to the schema version
 * @param schemaVersionName the producer's name for the schema version
 * @param filtered whether the consumer has filtered the event
 * @param from recorded at this time or later
 * @param to recorded before this time
 * @param receivedFrom first delivered at this time or later; a replay may have recorded it much later
 * @param receivedTo first delivered before this time
 * @param duplicatedFrom the last duplicate came at this time or later, however old the receipt is
 */
public record ReceiptFilter(
        @Nullable String q,

        @Schema(
                allowableValues = {
                    "pending",
                    "retrying",
                    "failed",
                    "uncertain",
                    "delivered",
                    "dismissed",
                    "superseded",
                    "recorded",
                    "filtered"
                })
        @Nullable
        String outcome,

        @Nullable String consumer,
        @Nullable String producer,
        @Nullable String source,
        @Nullable String id,
        @Nullable String type,
        @Nullable String subject,
        @Nullable Long schemaVersion,
        @Nullable String schemaVersionName,
        @Nullable Boolean filtered,
        @Nullable Instant from,
        @Nullable Instant to,
        @Nullable Instant receivedFrom,
        @Nullable Instant receivedTo,
        @Nullable Instant duplicatedFrom) {

    static final ReceiptFilter ALL = forExport(null, null, null);

    /** The few filters that the export of events offers. */
    static ReceiptFilter forExport(@Nullable String source, @Nullable String type, @Nullable Long schemaVersion) {
        return new ReceiptFilter(
                null,
                null,
                null,
                null,
                source,
                null,
                type,
                null,
                schemaVersion,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    ReceiptFilter withId(String id) {
        return copy(id, subject, from, to);
    }

    ReceiptFilter withSubject(String subject) {
        return copy(id, subject, from, to);
    }

    public ReceiptFilter between(@Nullable Instant from, @Nullable Instant to) {
        return copy(id, subject, from, to);
    }

    /** @param period such as {@code 24h}; null for no further limit */
    public ReceiptFilter withinLast(@Nullable String period, Instant now) {
        return between(Times.limitToLast(period, from, now), to);
    }

    /** One filter for each of the outcomes, which are separated by commas. */
    List<ReceiptFilter> splitByOutcome() {
        return outcome == null
                ? List.of(this)
                : Stream.of(outcome.split(",", -1))
                        .distinct()
                        .map(each -> copy(each, producer, source, id, subject, from, to, text -> text))
                        .toList();
    }

    static ReceiptFilter ofProducer(String producer) {
        return ALL.withSender(producer, null);
    }

    ReceiptFilter withSender(@Nullable String producer, @Nullable String source) {
        return copy(outcome, producer, source, id, subject, from, to, text -> text);
    }

    /** This filter without the spaces around its texts. A text that has only spaces no longer filters. */
    ReceiptFilter strip() {
        return copy(
                outcome,
                producer,
                source,
                id,
                subject,
                from,
                to,
                text -> text == null || text.isBlank() ? null : text.strip());
    }

    private ReceiptFilter copy(
            @Nullable String id, @Nullable String subject, @Nullable Instant from, @Nullable Instant to) {
        return copy(outcome, producer, source, id, subject, from, to, text -> text);
    }

    private ReceiptFilter copy(
            @Nullable String outcome,
            @Nullable String producer,
            @Nullable String source,
            @Nullable String id,
            @Nullable String subject,
            @Nullable Instant from,
            @Nullable Instant to,
            Function<@Nullable String, @Nullable String> change) {
        return new ReceiptFilter(
                q,
                outcome,
                change.apply(consumer),
                change.apply(producer),
                change.apply(source),
                change.apply(id),
                change.apply(type),
                change.apply(subject),
                schemaVersion,
                change.apply(schemaVersionName),
                filtered,
                from,
                to,
                receivedFrom,
                receivedTo,
                duplicatedFrom);
    }

    /** Whether no filter is set apart from {@code from} and {@code to}. */
    boolean hasOnlyTimes() {
        return equals(ALL.between(from, to));
    }

    /** The part of this filter that the traffic statistics can answer. It selects {@link ReceiptKind}s. */
    Traffic.Filter kinds() {
        String version = Objects.toString(schemaVersion, schemaVersionName);
        return new Traffic.Filter(consumer, producer, source, type, version, from, to);
    }

    /**
     * The conditions of all filters but {@code from} and {@code to}, which the search applies itself.
     *
     * <p>To add a filter, add a component and its condition here. The console's list of events has the same filters and
     * also shows rejections, so add a condition for rejections to {@link EventSearch} as well. {@link ReceiptSearch}
     * looks up {@code id} and {@code subject} exactly before it applies these conditions. If you let one of them match
     * more, such as a prefix, change that lookup too, or the pages will be empty.
     */
    Specification<StoredReceipt> conditionsWithoutTimes() {
        return Specification.allOf(
                RecordedEvent.isAbout("event.", source, id),
                TextFilter.parse(type).toCondition("event.type"),
                Conditions.equal("event.subject", subject),
                Conditions.equal("event.producer", producer),
                Conditions.equal("consumer", consumer),
                Conditions.equal("schemaVersion", schemaVersion),
                Conditions.equal("event.schemaVersion", nameAsJson()),
                hasFilterResult(),
                hasArrivedInPeriod(),
                Conditions.between("lastDuplicateAt", duplicatedFrom, null),
                findOutcome().map(EventOutcome::receipts).orElseGet(Specification::unrestricted),
                findTerm().map(SearchTerm::receipts).orElseGet(Specification::unrestricted));
    }

    Optional<EventOutcome> findOutcome() {
        return Optional.ofNullable(outcome).map(EventOutcome::parse);
    }

    Optional<SearchTerm> findTerm() {
        return Optional.ofNullable(q).map(SearchTerm::new);
    }

    /** The same filter for rejections, as far as a {@link RejectionFilter} can express it. */
    RejectionFilter toRejectionFilter(ConsoleFilter details) {
        return new RejectionFilter(
                null,
                details.resolution(),
                details.reason(),
                details.valueOf("consumer", consumer),
                details.valueOf("producer", producer),
                source,
                id,
                details.valueOf("type", type),
                subject,
                details.valueOf("version", Objects.toString(schemaVersion, schemaVersionName)),
                from,
                to,
                details.seenFrom());
    }

    /**
     * The lower bound for the time of recording. Without {@code from}, it is {@code receivedFrom}, because an event is
     * recorded after it has arrived.
     */
    @Nullable
    Instant earliestRecording() {
        return from != null ? from : receivedFrom;
    }

    private Specification<StoredReceipt> hasArrivedInPeriod() {
        if (receivedFrom == null && receivedTo == null) {
            return Specification.unrestricted();
        }
        return (row, _, criteria) -> {
            Path<RecordedEvent> event = row.get("event");
            Expression<Instant> arrival = criteria.coalesce(event.get("arrivedAt"), event.<Instant>get("receivedAt"));
            return criteria.and(
                    receivedFrom == null ? criteria.and() : criteria.greaterThanOrEqualTo(arrival, receivedFrom),
                    receivedTo == null ? criteria.and() : criteria.lessThan(arrival, receivedTo));
        };
    }

    /**
     * Whether receipts of this {@link ReceiptKind} can match the conditions that {@link #kinds} cannot express:
     * {@code filtered} and the outcome.
     */
    boolean allows(ReceiptKind kind) {
        return (filtered == null || filtered == kind.filtered())
                && findOutcome().stream().allMatch(wanted -> (wanted == EventOutcome.FILTERED) == kind.filtered());
    }

    /** The table {@code event} stores the version's name as a JSON string. */
    private @Nullable String nameAsJson() {
        return schemaVersionName == null
                ? null
                : StringNode.valueOf(schemaVersionName).toString();
    }

    private Specification<StoredReceipt> hasFilterResult() {
        if (filtered == null) {
            return Specification.unrestricted();
        }
        Specification<StoredReceipt> isUnfiltered = Conditions.equal("filteredBy", "");
        return filtered ? Specification.not(isUnfiltered) : isUnfiltered;
    }
}
