package dev.eventreceipts.operations.message;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.outbound.outbox.Decision;
import dev.eventreceipts.outbound.outbox.OutcomeCounts;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects messages by the parameters of a request.
 *
 * @param outcome {@code pending}, {@code retrying}, {@code failed}, {@code uncertain}, {@code delivered},
 *     {@code dismissed} or {@code superseded}
 * @param result how the last attempt of an unfinished message failed, such as {@code status 500}
 * @param source the event's source
 * @param id the event's id
 * @param type the event's type, or a prefix such as {@code invoice.*}; write {@code \*} for a type that itself ends in
 *     an asterisk
 * @param from the earliest {@code changedAt}; {@code to} is exclusive
 */
public record MessageFilter(
        @Schema(
                allowableValues = {"pending", "retrying", "failed", "uncertain", "delivered", "dismissed", "superseded"
                })
        @Nullable
        String outcome,

        @Nullable String result,
        @Nullable String consumer,
        @Nullable String source,
        @Nullable String id,
        @Nullable String type,
        @Nullable Instant from,
        @Nullable Instant to) {

    /** This filter without the messages that have changed after a time. */
    MessageFilter until(Instant time) {
        Instant end = time.plus(1, ChronoUnit.MICROS);
        return to != null && to.isBefore(end)
                ? this
                : new MessageFilter(outcome, result, consumer, source, id, type, from, end);
    }

    /** The outcomes to list: the one that the filter names, or else all that are unfinished. */
    public List<EventOutcome> outcomes() {
        return outcome == null ? OutcomeCounts.UNFINISHED : List.of(parseOutcome(outcome));
    }

    /**
     * The outcomes that a decision covers. If the filter names none, a retry covers the retrying and the failed events,
     * but never the uncertain ones.
     *
     * @throws ProblemException with 400 if the decision needs an outcome, and with 409 if it does not apply to the
     *     filter's
     */
    public List<EventOutcome> outcomesFor(Decision decision) {
        if (outcome != null) {
            EventOutcome named = parseOutcome(outcome);
            decision.requireAppliesTo(named);
            return List.of(named);
        }
        return switch (decision) {
            case RETRY -> List.of(EventOutcome.RETRYING, EventOutcome.FAILED);
            case RESEND -> List.of(EventOutcome.DELIVERED);
            case CONFIRM, DISMISS -> throw new ProblemException(ProblemType.INVALID_PARAMETER, "outcome is required.");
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
