package dev.eventreceipts.support.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/** The counter of requests that producers or operators could not authenticate. */
public final class AuthenticationMetrics {

    private AuthenticationMetrics() {}

    /**
     * Counts one request.
     *
     * @param producer a configured name, or {@code none} if the request identifies no producer
     * @param reason a code such as {@code wrong-token}
     */
    public static void countFailure(MeterRegistry registry, String producer, String reason) {
        Counter.builder("event_receipts.authentication.failures")
                .description(
                        "Requests that could not be authenticated, with a reason such as wrong-token or expired-signature")
                .tags("producer", producer, "reason", reason)
                .register(registry)
                .increment();
    }
}
