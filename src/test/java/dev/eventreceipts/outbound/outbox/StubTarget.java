package dev.eventreceipts.outbound.outbox;

import java.time.Duration;

/** A target for tests that lease messages without sending them. */
record StubTarget(String name, Duration timeout, int concurrency, boolean isIdempotent) implements Target {

    StubTarget() {
        this("stub", Duration.ZERO, 1, true);
    }
}
