package dev.eventreceipts.operations.message;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.eventreceipts.core.revision.Removal;
import dev.eventreceipts.outbound.outbox.Cause;
import dev.eventreceipts.outbound.outbox.KeyRenewer.Renewal;
import dev.eventreceipts.outbound.outbox.MessageView;
import dev.eventreceipts.outbound.outbox.OutcomeCounts;
import dev.eventreceipts.support.query.CappedCount;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished messages of one consumer, and why they wait.
 *
 * @param target the name in its contract's {@code deliver-to}; absent if there is none
 * @param destination where its messages go: a method, a URL or a topic, without secrets
 * @param failures the ten most frequent reasons for failure, the most frequent first
 * @param moreCauses how many other causes there are
 * @param blockedKeys the ten keys in the order {@code strict} or {@code once} that a failed message has blocked most
 *     recently, and up to ten that a rejection holds
 * @param nextAttemptAt absent if no attempt is scheduled
 * @param circuitBreakerOpen whether this instance sends only single messages as probes, because the target is
 *     unavailable. False if no message is on its way, for example because another instance has delivered the backlog
 * @param superseded how many messages were superseded in the last hour
 * @param missingTarget absent if the messages can be sent
 * @param renewal absent unless the consumer waits for the ordering keys of a changed contract
 * @param skipsCopies whether the consumer's active contract has the order {@code once}
 * @param removal null while a running instance declares the consumer
 */
@Schema(name = "ConsumerBacklog")
public record Backlog(
        String consumer,
        @Nullable String target,
        String destination,
        OutcomeCounts counts,
        List<FailureGroup> failures,
        int moreCauses,
        List<BlockedKey> blockedKeys,
        @Nullable Instant nextAttemptAt,
        boolean circuitBreakerOpen,
        CappedCount superseded,
        @Nullable MissingTarget missingTarget,
        boolean paused,
        @Nullable Renewal renewal,
        @JsonIgnore boolean skipsCopies,
        @JsonIgnore @Nullable Removal removal) {

    /**
     * A group of messages that have failed for the same reason, with one of them as an example.
     *
     * @param newest the message that has failed last; absent if it has been retried in the meantime
     */
    @Schema(name = "BacklogFailure")
    public record FailureGroup(Cause cause, @Nullable MessageView newest) {}

    /** When the next probe is due; null unless the circuit breaker is open and that time is still ahead. */
    public @Nullable Instant nextProbeAt() {
        return circuitBreakerOpen && nextAttemptAt != null && nextAttemptAt.isAfter(Instant.now())
                ? nextAttemptAt
                : null;
    }

    @JsonIgnore
    public boolean isEmpty() {
        return counts.total().value() == 0;
    }
}
