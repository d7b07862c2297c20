package dev.eventreceipts.operations.replay;

import dev.eventreceipts.operations.replay.Selection.EventFilter;
import org.jspecify.annotations.Nullable;

/**
 * The period to replay, and how many events were missed in it.
 *
 * @param cause identifies the gap's incident among those of its consumer
 * @param warning see {@link ReplayPreview#warning}
 */
record MissedEvents(
        String cause,
        EventFilter period,
        long total,
        boolean complete,
        @Nullable String warning) {

    /** Continues a sentence that begins with the consumer, such as "has missed 5 events". */
    String summary() {
        if (total == 0) {
            return "may have missed events";
        }
        return "has missed %s%s event%s".formatted(complete ? "" : "at least ", total, total == 1 ? "" : "s");
    }
}
