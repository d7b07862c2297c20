package dev.eventreceipts.operations.replay;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a replay would process if it started now.
 *
 * @param total the number of events or rejections
 * @param complete false if counting has stopped after two seconds, so that the numbers are lower bounds
 * @param results the expected {@link ReplayJob#results}; empty for a selection of rejections
 * @param overtaken how many of the events would run in strict order after a later event of their key
 * @param oldest when the first of the events arrived; absent if there is none, and for a selection of rejections
 * @param warning why the replay may repeat effects, or deliver what an erasure is about to remove; absent if no such
 *     reason is known
 */
public record ReplayPreview(
        long total,
        boolean complete,
        Map<String, Long> results,
        long overtaken,
        @Nullable Instant oldest,
        @Nullable String warning) {}
