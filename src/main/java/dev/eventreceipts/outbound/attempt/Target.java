package dev.eventreceipts.outbound.attempt;

import java.time.Duration;

/** What the outbox needs to know about a target. The target's {@code Sender} knows how to reach it. */
public interface Target {

    /** The name that contracts use in {@code deliver-to}. */
    String name();

    /** How long an attempt may take. */
    Duration timeout();

    /** How many attempts each instance makes at the same time for each consumer. */
    int concurrency();

    /** Whether the target may get a message again after an unknown outcome. */
    boolean isIdempotent();

    /** The timeout for operators, such as "10 s" or "1500 ms". */
    default String timeoutAsText() {
        return timeout().toMillisPart() == 0
                ? timeout().toSeconds() + " s"
                : timeout().toMillis() + " ms";
    }
}
