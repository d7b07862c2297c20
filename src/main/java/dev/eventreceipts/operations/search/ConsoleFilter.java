package dev.eventreceipts.operations.search;

import dev.eventreceipts.support.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The filters that the console's list of events has besides those of a {@link ReceiptFilter}. With them, the link of a
 * number selects the events that the number counts.
 *
 * @param reason as in {@link RejectionFilter}, like {@code resolution}
 * @param lacks the attributes that a rejection must not have, separated by commas: {@code consumer}, {@code producer},
 *     {@code type} or {@code version}. An empty parameter cannot say that, because a form sends its empty fields
 * @param accepted {@code by-consumer} for all receipts, or {@code on-arrival} for those of {@link AcceptedOnArrival}
 * @param activity the id of the audit entry of a bulk action
 * @param closedFrom with {@code closedTo}, when a rejection was resolved or dismissed
 */
public record ConsoleFilter(
        @Nullable String reason,
        @Nullable String resolution,
        @Nullable String lacks,
        @Nullable String accepted,
        @Nullable UUID activity,
        @Nullable Instant closedFrom,
        @Nullable Instant closedTo) {

    public static final ConsoleFilter NONE = new ConsoleFilter(null, null, null, null, null, null, null);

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
                reason, resolution, remaining.isEmpty() ? null : remaining, accepted, activity, closedFrom, closedTo);
    }

    boolean selectsOnlyRejections() {
        return reason != null || resolution != null || lacks != null || closedFrom != null || closedTo != null;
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
