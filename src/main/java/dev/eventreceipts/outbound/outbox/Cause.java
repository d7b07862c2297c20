package dev.eventreceipts.outbound.outbox;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.eventreceipts.support.web.CappedCount;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished messages of a target whose last attempt had the same result, or whose consumer has no target.
 *
 * @param events how many messages there are, including the {@code failed} and {@code uncertain} ones
 * @param since the earliest {@code changedAt} of these messages
 * @param missingTarget null if the cause is the result of an attempt
 */
public record Cause(
        String target,
        String result,
        CappedCount events,
        CappedCount failed,
        CappedCount uncertain,
        Instant since,
        @JsonInclude(Include.NON_NULL) @Nullable MissingTarget missingTarget) {

    static final Comparator<Cause> LARGEST_FIRST = Comparator.comparingLong(cause -> -cause.events.value());

    /** The part of a cause whose messages have the same state. */
    static Cause inState(
            String target,
            String result,
            MessageState state,
            CappedCount events,
            Instant since,
            @Nullable MissingTarget missingTarget) {
        CappedCount failed = state == MessageState.FAILED ? events : CappedCount.ZERO;
        CappedCount uncertain = state == MessageState.UNCERTAIN ? events : CappedCount.ZERO;
        return new Cause(target, result, events, failed, uncertain, since, missingTarget);
    }

    /** Adds up the parts that have the same target and result. */
    static List<Cause> merge(Collection<Cause> parts) {
        Map<List<String>, Cause> causes = new LinkedHashMap<>();
        parts.forEach(part -> causes.merge(List.of(part.target, part.result), part, Cause::plus));
        return List.copyOf(causes.values());
    }

    private Cause plus(Cause other) {
        return new Cause(
                target,
                result,
                events.plus(other.events),
                failed.plus(other.failed),
                uncertain.plus(other.uncertain),
                since.isBefore(other.since) ? since : other.since,
                missingTarget);
    }

    /** How many of the messages need an operator's decision. */
    public CappedCount needsDecision() {
        return failed.plus(uncertain);
    }

    boolean isDecisionNeeded() {
        return needsDecision().value() > 0;
    }
}
