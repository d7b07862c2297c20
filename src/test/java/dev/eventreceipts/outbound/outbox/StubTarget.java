package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.outbound.attempt.Target;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** A target for tests that lease messages without sending them. */
record StubTarget(String name, Duration timeout, int concurrency, boolean isIdempotent) implements Target {

    StubTarget() {
        this("stub", Duration.ZERO, 1, true);
    }

    /** A lease of new messages for this target. */
    OutboxStore.Lease leaseOf(String consumer, int limit) {
        var quota = new LeaseQuota(LeaseQuota.Queue.NEW, limit);
        return new OutboxStore.Lease(UUID.randomUUID(), consumer, this, limit, List.of(quota), 1, null);
    }
}
