package dev.eventreceipts.support.query;

import org.jspecify.annotations.Nullable;

/**
 * Which rows a {@link Search} reads next: the page of a {@link Paging}, or the larger step of a job.
 *
 * @param size the most rows
 * @param maxPayloadBytes the total size of payloads at which the portion ends
 * @param cursor where the previous portion has ended; null for the first one
 */
public record Portion(
        int size, long maxPayloadBytes, @Nullable String cursor) {

    public Portion startingAt(Position start) {
        return new Portion(size, maxPayloadBytes, start.toString());
    }
}
