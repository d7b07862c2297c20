package dev.eventreceipts.operations.compatibility;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Violation;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What candidate contracts would change for the stored events and rejections. For a directory, the counts are the sums
 * over the changed consumers.
 *
 * @param summary the counts, as text
 * @param newlyAccepted rejected now, and accepted by the candidate
 * @param stillRejected rejected now, and by the candidate too
 * @param newlyRejected accepted now, and rejected by the candidate
 * @param readDifferently accepted now, but the candidate would read a different value or omit one, or only one of the
 *     two contracts filters the event or skips it as a copy
 * @param stillAccepted how many are accepted now, and by the candidate too
 * @param known how many accepted events there are; approximate if only a sample was tried
 * @param tried how many of them were tried
 * @param complete whether every event and rejection was tried; the other counts are only of those that were tried
 */
public record CompatibilityReport(
        Result verdict,
        String summary,
        Events newlyAccepted,
        Events stillRejected,
        Events newlyRejected,
        Events readDifferently,
        long stillAccepted,
        long known,
        long tried,
        boolean complete) {

    /** A report on a change that needs no events to be judged. Its summary is empty. */
    static CompatibilityReport withoutEvents(Result verdict) {
        return new CompatibilityReport(
                verdict, "", new Events(), new Events(), new Events(), new Events(), 0, 0, 0, true);
    }

    /** Adds the counts of another consumer's report, and takes the verdict that has precedence. Keeps this summary. */
    CompatibilityReport plus(CompatibilityReport other) {
        Result first = verdict.compareTo(other.verdict) < 0 ? verdict : other.verdict;
        boolean hasAll = complete && other.complete;
        return new CompatibilityReport(
                first == Result.COMPATIBLE && !hasAll ? Result.NO_DIFFERENCE_IN_SAMPLE : first,
                summary,
                newlyAccepted.plus(other.newlyAccepted),
                stillRejected.plus(other.stillRejected),
                newlyRejected.plus(other.newlyRejected),
                readDifferently.plus(other.readDifferently),
                stillAccepted + other.stillAccepted,
                known + other.known,
                tried + other.tried,
                hasAll);
    }

    CompatibilityReport withSummary(String text) {
        return new CompatibilityReport(
                verdict,
                text,
                newlyAccepted,
                stillRejected,
                newlyRejected,
                readDifferently,
                stillAccepted,
                known,
                tried,
                complete);
    }

    /** The overall result of a check. If several results apply, the one that is declared first is reported. */
    public enum Result {
        /**
         * Accepted events would be rejected; they would be read differently, or a business key would change, without a
         * higher {@code result-version}; or a consumer or its target would be removed without {@code allowRemoval}.
         */
        @JsonProperty("breaking")
        BREAKING,
        /** Accepted events stay as they are, but some rejected ones stay rejected. */
        @JsonProperty("still-rejects")
        STILL_REJECTS,
        /** No difference was found, but only a sample was tried. */
        @JsonProperty("no-difference-in-sample")
        NO_DIFFERENCE_IN_SAMPLE,
        @JsonProperty("compatible")
        COMPATIBLE,
        /** There is no event that the contract could be tried on. */
        @JsonProperty("untested")
        UNTESTED
    }

    /**
     * An example event. Long attributes are truncated, and projections of more than 10,000 characters are left out.
     *
     * @param href the link to the event or rejection
     * @param now what the active contract reads, as a JSON object; absent if the event is rejected, filtered, or
     *     accepted only by other consumers
     * @param then what the candidate would read; absent if it rejects the event
     * @param violations why the candidate rejects the event
     */
    @Schema(name = "CheckedEventSample")
    public record Sample(
            EventSummary event,
            String href,
            @JsonRawValue @Nullable String now,
            @JsonRawValue @Nullable String then,
            @Nullable List<Violation> violations) {

        private static final int MAX_PROJECTION = 10_000;

        private Sample abbreviated() {
            return new Sample(event.abbreviated(), href, unlessLong(now), unlessLong(then), violations);
        }

        private static @Nullable String unlessLong(@Nullable String projection) {
            return projection == null || projection.length() > MAX_PROJECTION ? null : projection;
        }
    }

    /** A group of events: their count, the candidate's reasons for rejecting them, and up to ten examples. */
    @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
    @Schema(name = "CheckedEvents")
    public static final class Events {

        private static final int MAX_SAMPLES = 10;

        private long count;
        private final Map<String, Long> reasons = new TreeMap<>();
        private final List<Sample> samples = new ArrayList<>();

        void add(Sample sample) {
            count++;
            if (sample.violations != null) {
                reasons.merge(sample.violations.getFirst().code(), 1L, Long::sum);
            }
            if (samples.size() < MAX_SAMPLES) {
                samples.add(sample.abbreviated());
            }
        }

        private Events plus(Events other) {
            Events sum = new Events();
            for (Events part : List.of(this, other)) {
                sum.count += part.count;
                part.reasons.forEach((reason, events) -> sum.reasons.merge(reason, events, Long::sum));
                part.samples.stream().limit(MAX_SAMPLES - sum.samples.size()).forEach(sum.samples::add);
            }
            return sum;
        }

        public long count() {
            return count;
        }

        public Map<String, Long> reasons() {
            return reasons;
        }

        /** For example {@code 7 would be rejected (missing-data-amount 6, invalid-data-currency 1)}. */
        String describe(String change) {
            String why = reasons.entrySet().stream()
                    .map(reason -> reason.getKey() + " " + reason.getValue())
                    .collect(Collectors.joining(", "));
            return String.format(Locale.US, "%,d %s%s", count, change, why.isEmpty() ? "" : " (" + why + ")");
        }
    }
}
