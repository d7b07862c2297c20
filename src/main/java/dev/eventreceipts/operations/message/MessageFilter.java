package dev.eventreceipts.operations.message;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.outbound.outbox.Decision;
import dev.eventreceipts.outbound.outbox.OutcomeCounts;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects messages by the parameters of a request.
 *
 * @param outcome {@code pending}, {@code retrying}, {@code failed}, {@code uncertain}, {@code delivered},
 *     {@code dismissed} or {@code superseded}
 * @param result how the last attempt of an unfinished message failed, such as {@code status 500}
 * @param resultVersion of the listener or contract that has handled the event; implies the outcome {@code delivered}
 * @param source the event's source
 * @param id the event's id
 * @param type the event's type, or a prefix such as {@code invoice.*}; write {@code \*} for a type that itself ends in
 *     an asterisk
 * @param subject the event's subject
 * @param hasData whether the event's data is still stored, so that it can be sent again
 * @param from the earliest {@code changedAt}; {@code to} is exclusive
 */
public record MessageFilter(
        @Schema(
                allowableValues = {"pending", "retrying", "failed", "uncertain", "delivered", "dismissed", "superseded"
                })
        @Nullable
        String outcome,

        @Nullable String result,
        @Nullable Integer resultVersion,
        @Nullable String consumer,
        @Nullable String source,
        @Nullable String id,
        @Nullable String type,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String subject,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean hasData,
        @Nullable Instant from,
        @Nullable Instant to) {

    /** Selects a consumer's messages by their outcome and their last result. */
    public static MessageFilter ofConsumer(String consumer, @Nullable String outcome, @Nullable String result) {
        return new MessageFilter(outcome, result, null, consumer, null, null, null, null, null, null, null);
    }

    public MessageFilter between(@Nullable Instant from, @Nullable Instant to) {
        return new MessageFilter(
                outcome, result, resultVersion, consumer, source, id, type, subject, hasData, from, to);
    }

    /** This filter without the messages that have changed after a time. */
    MessageFilter until(Instant time) {
        Instant end = time.plus(1, ChronoUnit.MICROS);
        return to != null && to.isBefore(end)
                ? this
                : new MessageFilter(
                        outcome, result, resultVersion, consumer, source, id, type, subject, hasData, from, end);
    }

    /** Whether the selection stops growing: it has a last time, one event, or the version of a former release. */
    public boolean hasEnd() {
        return to != null || id != null || resultVersion != null;
    }

    boolean namesOneMessage() {
        return consumer != null && source != null && id != null;
    }

    /**
     * The filter as a query string, in which the consumer comes first. It leaves out the subject, because an erasure
     * would not reach it in the audit log.
     */
    String toQuery() {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        values.put("consumer", consumer);
        values.put("resultVersion", resultVersion);
        values.put("from", from);
        values.put("to", to);
        values.put("outcome", outcome);
        values.put("result", result);
        values.put("type", type);
        values.put("hasData", hasData);
        values.put("id", id);
        values.put("source", source);
        return Links.toQuery(values);
    }

    /**
     * The outcomes to list: the one that the filter names or implies, or else all that are unfinished.
     *
     * @throws ProblemException with 400 if the outcome or the result version is invalid
     */
    public List<EventOutcome> outcomes() {
        if (resultVersion == null) {
            return outcome == null ? OutcomeCounts.UNFINISHED : List.of(parseOutcome(outcome));
        }
        ProblemType.INVALID_PARAMETER.throwIf(resultVersion < 1, "resultVersion must be a number from 1.");
        ProblemType.INVALID_PARAMETER.throwIf(
                outcome != null && parseOutcome(outcome) != EventOutcome.DELIVERED,
                "resultVersion selects only delivered events. Remove resultVersion or outcome.");
        return List.of(EventOutcome.DELIVERED);
    }

    /**
     * The outcomes that a decision covers. If the filter names none, a retry covers the retrying and the failed events,
     * but never the uncertain ones.
     *
     * @param isSingle whether the decision is about one message that the operator has named
     * @throws ProblemException with 400 if the decision needs an outcome or allows no result version, and with 409 if
     *     it does not apply to the filter's outcome
     */
    public List<EventOutcome> outcomesFor(Decision decision, boolean isSingle) {
        ProblemType.INVALID_PARAMETER.throwIf(
                resultVersion != null && decision != Decision.RESEND,
                "You cannot %s by resultVersion, which selects delivered events. Remove it, or use resend."
                        .formatted(decision.verb()));
        if (outcome != null || resultVersion != null) {
            List<EventOutcome> named = outcomes();
            named.forEach(each -> decision.requireAppliesTo(each, isSingle));
            return named;
        }
        return switch (decision) {
            case RETRY -> List.of(EventOutcome.RETRYING, EventOutcome.FAILED);
            case RESEND -> List.of(EventOutcome.DELIVERED);
            case CONFIRM, DISMISS -> {
                ProblemType.INVALID_PARAMETER.throwIf(
                        !namesOneMessage(), "outcome is required, unless consumer, source and id name one event.");
                yield OutcomeCounts.UNFINISHED;
            }
        };
    }

    private static EventOutcome parseOutcome(String name) {
        List<String> names = Stream.of(EventOutcome.values())
                .filter(EventOutcome::hasMessage)
                .map(EventOutcome::toString)
                .toList();
        ProblemType.INVALID_PARAMETER.throwIf(
                !names.contains(name), "outcome must be one of " + String.join(", ", names) + ".");
        return EventOutcome.parse(name);
    }
}
