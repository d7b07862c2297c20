package dev.eventreceipts.outbound.outbox;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.eventreceipts.support.query.CappedCount;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A group of unfinished messages of one consumer whose last attempts had the same result.
 *
 * @param since the earliest {@code changedAt} of these messages
 * @param postponed whether the consumer has asked to get these messages later, so that they wait and have not failed
 */
@Schema(name = "FailureCause")
public record Cause(
        String consumer, String result, @JsonUnwrapped OutcomeCounts counts, Instant since, boolean postponed) {

    static final Comparator<Cause> LARGEST_FIRST =
            Comparator.comparingLong(cause -> -cause.events().value());

    /** Merges the causes that have the same consumer and result. */
    static List<Cause> merge(Collection<Cause> parts) {
        Map<List<String>, Cause> causes = new LinkedHashMap<>();
        parts.forEach(part -> causes.merge(List.of(part.consumer, part.result), part, Cause::plus));
        return List.copyOf(causes.values());
    }

    /** The causes of one consumer, the largest first. */
    public static List<Cause> ofConsumer(String consumer, Collection<Cause> all) {
        return all.stream()
                .filter(cause -> cause.consumer.equals(consumer))
                .sorted(LARGEST_FIRST)
                .toList();
    }

    public static OutcomeCounts sum(Collection<Cause> causes) {
        return causes.stream().map(Cause::counts).reduce(OutcomeCounts.NONE, OutcomeCounts::plus);
    }

    private Cause plus(Cause other) {
        Instant earlier = since.isBefore(other.since) ? since : other.since;
        return new Cause(consumer, result, counts.plus(other.counts), earlier, postponed);
    }

    /** How many messages there are in all. */
    @JsonProperty
    public CappedCount events() {
        return counts.total();
    }

    @JsonIgnore
    public boolean isDecisionNeeded() {
        return counts.failed().plus(counts.uncertain()).value() > 0;
    }
}
