package dev.eventreceipts.operations.replay;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.web.Links;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A replay of many inputs in the background, and its progress.
 *
 * @param failure why the replay has failed
 * @param total how many inputs there were at the start. Some may have been closed since
 * @param done how many inputs were processed
 * @param results the number of inputs per result: a state such as {@code effect-recorded}, {@code filtered},
 *     {@code recorded-but-not-forwarded} if {@code forward-to} lacks the original request, or the reason for a
 *     rejection
 * @param overtaken how many of the recorded inputs run in strict order after a later event of their key
 * @param rate the maximum number of inputs per second
 */
@Schema(name = "Replay")
public record ReplayJob(
        UUID id,
        Job.State state,
        @Nullable String failure,
        long total,
        long done,
        Map<String, Long> results,
        long overtaken,
        @JsonUnwrapped Selection selection,
        int rate,
        String operator,
        @Nullable String reason,
        Instant createdAt,
        @Nullable Instant endedAt) {

    static final String NOT_FORWARDED = "recorded-but-not-forwarded";

    /** A job counts one result for each input, so it stores this one instead of {@code effect-recorded}. */
    static final String OVERTAKEN = "overtaken";

    private static final Set<String> ACCEPTED = Set.of(
            DeliveryState.EFFECT_RECORDED.text(), DeliveryState.DUPLICATE_OR_REPLAY_SUPPRESSED.text(), NOT_FORWARDED);

    static ReplayJob from(Job job, Selection selection) {
        Map<String, Long> results = new TreeMap<>(job.results());
        if (results.remove(OVERTAKEN) != null) {
            results.merge(DeliveryState.EFFECT_RECORDED.text(), job.count(OVERTAKEN), Long::sum);
        }
        return new ReplayJob(
                job.id(),
                job.state(),
                job.failure(),
                job.total(),
                job.done(),
                results,
                job.count(OVERTAKEN),
                selection,
                job.rate(),
                job.operator(),
                job.reason(),
                job.createdAt(),
                job.endedAt());
    }

    public long accepted() {
        return ACCEPTED.stream()
                .mapToLong(result -> results.getOrDefault(result, 0L))
                .sum();
    }

    public long filtered() {
        return results.getOrDefault(EventReplayer.FILTERED, 0L);
    }

    /**
     * The number of inputs that were rejected, by reason. Events that a {@code when} condition skipped are not
     * included.
     */
    public Map<String, Long> rejected() {
        Map<String, Long> reasons = new TreeMap<>(results);
        reasons.keySet().removeAll(ACCEPTED);
        reasons.remove(EventReplayer.FILTERED);
        return reasons;
    }

    /** An estimate of the remaining time; null if the replay has ended. */
    @JsonProperty
    public @Nullable Long secondsLeft() {
        return endedAt == null ? Math.max(0, total - done) / rate + 1 : null;
    }

    @JsonProperty
    public String href() {
        return Links.to(path());
    }

    String path() {
        return "/replays/" + id;
    }
}
