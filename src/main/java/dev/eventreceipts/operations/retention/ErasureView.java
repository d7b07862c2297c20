package dev.eventreceipts.operations.retention;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.support.job.Job;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A background job that erases personal data, and its progress. It does not reveal the value that was searched for.
 *
 * @param state whether the erasure is running, or how it has ended. An erasure is never paused
 * @param failure why the erasure has failed
 * @param detail present if the erasure has finished without finding anything
 * @param counts what has been erased so far
 * @param operator who started the erasure; {@code application} if the application's own code did
 * @param reason the reason that was given, with {@code [erased]} in place of the value that was searched for
 */
@Schema(name = "Erasure")
public record ErasureView(
        UUID id,
        Job.State state,
        @Nullable String failure,
        @Nullable String detail,
        Counts counts,
        String operator,
        String reason,
        Instant createdAt,
        @Nullable Instant endedAt,
        String href) {

    /**
     * What an erasure removes. The numbers count stored copies, and one event can have several.
     *
     * @param events copies of recorded events whose data is erased
     * @param undeliveredMessages outbox messages of these events that are dismissed, and therefore never delivered
     * @param rejections rejected inputs that are deleted
     * @param openRejections how many of these rejections were open, and could still have been replayed
     * @param quotes other occurrences of the string that are redacted: in targets' responses to other events, in
     *     reasons in the audit log, and in jobs. An erasure within one source does not search these
     */
    @Schema(name = "ErasureCounts")
    public record Counts(long events, long undeliveredMessages, long rejections, long openRejections, long quotes) {}

    /**
     * What an erasure would remove now.
     *
     * @param counts what the search has found
     * @param complete false if the search reached its time limit of about a second, so that the counts of events,
     *     rejections and quotes are lower bounds
     * @param undeliveredComplete whether the counts of undelivered messages and open rejections are totals. Their
     *     search stops after ten seconds or 100,000 rows of either kind
     * @param examples up to ten of the recorded events. Each attribute is truncated to 1,000 characters
     */
    @Schema(name = "ErasurePreview")
    public record Preview(Counts counts, boolean complete, boolean undeliveredComplete, List<EventSummary> examples) {}
}
