package dev.eventreceipts.outbound.outbox;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A target with unfinished messages that have failed, or whose consumer has no target any more.
 *
 * @param causes first the consumers without a target, then the causes that are still retried, then those that need a
 *     decision; the largest first
 * @param blockedKeys the ten keys in strict order that a failed message has blocked most recently
 * @param nextAttemptAt absent if nothing is sent until an operator decides
 * @param lastFailed the five messages that have failed last
 */
public record TargetFailures(
        TargetStatus target,
        List<Cause> causes,
        List<BlockedKey> blockedKeys,
        @Nullable Instant nextAttemptAt,
        List<MessageView> lastFailed) {}
