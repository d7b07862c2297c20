package dev.eventreceipts.outbound.outbox;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.eventreceipts.support.web.CappedCount;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A group of unfinished messages of one consumer and target that are undelivered for the same reason: their last
 * attempts had the same result, or their target is missing.
 *
 * @param since the earliest {@code changedAt} of these messages
 * @param missingTarget absent if the cause is the result of an attempt
 * @param postponed whether the consumer has asked to get these messages later, so that they wait and have not failed
 */
@Schema(name = "FailureCause")
public record Cause(
        String target,
        String consumer,
        String result,
        @JsonUnwrapped OutcomeCounts counts,
        Instant since,
        @Nullable MissingTarget missingTarget,
        boolean postponed) {

    static final Comparator<Cause> LARGEST_FIRST =
            Comparator.comparingLong(cause -> -cause.events().value());

    /** Merges the causes that have the same target, consumer and result. */
    static List<Cause> merge(Collection<Cause> parts) {
        Map<List<String>, Cause> causes = new LinkedHashMap<>();
        parts.forEach(part -> causes.merge(List.of(part.target, part.consumer, part.result), part, Cause::plus));
        return List.copyOf(causes.values());
    }

    /** The causes of one consumer, the largest first. */
    static List<Cause> ofConsumer(String consumer, Collection<Cause> all) {
        return all.stream()
                .filter(cause -> cause.consumer.equals(consumer))
                .sorted(LARGEST_FIRST)
                .toList();
    }

    static OutcomeCounts sum(Collection<Cause> causes) {
        return causes.stream().map(Cause::counts).reduce(OutcomeCounts.NONE, OutcomeCounts::plus);
    }

    private Cause plus(Cause other) {
        Instant earlier = since.isBefore(other.since) ? since : other.since;
        return new Cause(target, consumer, result, counts.plus(other.counts), earlier, missingTarget, postponed);
    }

    /** How many messages there are in all. */
    @JsonProperty
    public CappedCount events() {
        return counts.total();
    }

    boolean isDecisionNeeded() {
        return counts.failed().plus(counts.uncertain()).value() > 0;
    }
}
