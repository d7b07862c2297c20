package dev.eventreceipts.operations.search;

import dev.eventreceipts.support.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The filters that the list of events has besides those of a {@link ReceiptFilter}. With them, the link of a number in
 * the console selects the events that the number counts.
 *
 * @param reason only the rejections with this reason
 * @param resolution only the rejections that are {@code open}, {@code resolved} or {@code dismissed}
 * @param lacks only the rejections without these attributes, separated by commas: {@code consumer}, {@code producer},
 *     {@code type} or {@code version}
 * @param accepted {@code by-consumer} for all receipts, or {@code on-arrival} for one receipt of each event that was
 *     accepted when it arrived
 * @param activity the id of the audit entry of a bulk action, whose events are listed
 * @param closedFrom resolved or dismissed at this time or later
 * @param closedTo resolved or dismissed before this time
 * @param seenFrom only the rejections that were last seen at this time or later
 */
public record ConsoleFilter(
        @Nullable String reason,
        @Nullable String resolution,
        @Nullable String lacks,
        @Nullable String accepted,
        @Nullable UUID activity,
        @Nullable Instant closedFrom,
        @Nullable Instant closedTo,
        @Nullable Instant seenFrom) {

    public static final ConsoleFilter NONE = new ConsoleFilter(null, null, null, null, null, null, null, null);

    void validate() {
        ProblemType.INVALID_PARAMETER.throwIf(
                lacks != null
                        && !List.of("consumer", "producer", "type", "version").containsAll(List.of(lacks.split(","))),
                "lacks must list consumer, producer, type or version, separated by commas.");
        ProblemType.INVALID_PARAMETER.throwIf(
                accepted != null && !accepted.matches("by-consumer|on-arrival"),
                "accepted must be by-consumer or on-arrival.");
    }

    /** Removes from {@link #lacks} the attributes for which the filter has a value, because the value replaces that. */
    public ConsoleFilter overriddenBy(ReceiptFilter filter) {
        if (lacks == null) {
            return this;
        }
        validate();
        RejectionFilter values = filter.toRejectionFilter(NONE);
        String remaining = Stream.of(lacks.split(","))
                .filter(attribute -> switch (attribute) {
                    case "consumer" -> values.consumer() == null;
                    case "producer" -> values.producer() == null;
                    case "type" -> values.type() == null;
                    default -> values.schemaVersion() == null;
                })
                .collect(Collectors.joining(","));
        return new ConsoleFilter(
                reason,
                resolution,
                remaining.isEmpty() ? null : remaining,
                accepted,
                activity,
                closedFrom,
                closedTo,
                seenFrom);
    }

    boolean selectsOnlyRejections() {
        return Stream.of(reason, resolution, lacks, closedFrom, closedTo, seenFrom)
                .anyMatch(Objects::nonNull);
    }

    boolean selectsAcceptedOnArrival() {
        return "on-arrival".equals(accepted);
    }

    /** An attribute's value for a {@link RejectionFilter}, in which an empty string means that it is absent. */
    @Nullable
    String valueOf(String attribute, @Nullable String wanted) {
        return wanted == null && lacks != null && lacks.contains(attribute) ? "" : wanted;
    }
}
