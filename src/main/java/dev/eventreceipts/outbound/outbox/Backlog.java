package dev.eventreceipts.outbound.outbox;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished messages of one consumer, also those that have failed at a former target.
 *
 * @param failures the ten most frequent reasons for failure, the most frequent first
 * @param moreCauses how many other causes there are
 * @param nextAttemptAt null if no attempt is scheduled
 * @param missingTarget null if the messages can be sent
 */
public record Backlog(
        String consumer,
        OutcomeCounts counts,
        List<Failure> failures,
        int moreCauses,
        List<BlockedKey> blockedKeys,
        @Nullable Instant nextAttemptAt,
        @Nullable MissingTarget missingTarget,
        boolean paused) {

    /**
     * A group of messages that have failed for the same reason, with one of them as an example.
     *
     * @param destination see {@link Outbox#describeDestination}
     * @param newest the message that has failed last; null if it has been retried in the meantime
     */
    public record Failure(
            Cause cause, String destination, @Nullable OutboxMessage newest) {}

    public boolean isEmpty() {
        return counts.total().value() == 0;
    }
}
