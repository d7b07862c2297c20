package dev.eventreceipts.core.revision;

import java.time.Instant;

/**
 * The state of a consumer that no running instance declares. It sends nothing, but collects events for a while, in case
 * the removal is a mistake, and then ends.
 *
 * @param endsAt when the consumer will end, or has ended
 * @param origin the file, method or setting that has declared it last
 */
public record Removal(Instant endsAt, boolean hasEnded, String origin) {}
