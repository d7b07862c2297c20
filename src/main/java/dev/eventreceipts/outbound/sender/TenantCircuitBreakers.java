package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.outbox.AttemptResult;
import dev.eventreceipts.outbound.outbox.AttemptResult.Availability;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A circuit breaker for each tenant of a target whose URL contains {@code {tenant}}. They replace the target's own
 * circuit breaker, with which one tenant would hold up all others.
 *
 * <p>The outbox does not lease by tenant. So while a tenant's breaker is open, its messages are still leased, but their
 * attempts end at once and without a request. They then wait for their retry, and leave the slots to other tenants.
 */
final class TenantCircuitBreakers {

    private static final int FAILURES_UNTIL_OPEN = 5;
    private static final Duration PROBE_DELAY = Duration.ofSeconds(5);

    private static final AttemptResult UNAVAILABLE =
            AttemptResult.notProcessed("not sent: the tenant's URL is unavailable");
    private static final AttemptResult RATE_LIMITED = AttemptResult.postponed(
            "not sent: the tenant's URL has a rate limit", Duration.ZERO, Availability.AVAILABLE);

    /** @param heldBack the result of the attempts that end without a request */
    private record Outage(int failures, Instant nextProbeAt, AttemptResult heldBack) {}

    /** The consecutive failures by tenant. It has only the tenants whose URL was unavailable at the last request. */
    private final Map<String, Outage> outages = new HashMap<>();

    private final Duration timeout;
    private final InstantSource clock;

    /** @param timeout how long a request may take */
    TenantCircuitBreakers(Duration timeout, InstantSource clock) {
        this.timeout = timeout;
        this.clock = clock;
    }

    AttemptResult send(String tenant, Supplier<AttemptResult> request) {
        Optional<AttemptResult> heldBack = holdBack(tenant);
        if (heldBack.isPresent()) {
            return heldBack.get();
        }
        AttemptResult result = request.get();
        requestEnded(tenant, result);
        return result.withTargetAvailable();
    }

    /** Returns the result of an attempt that the open breaker blocks; empty if a request may be sent now. */
    private synchronized Optional<AttemptResult> holdBack(String tenant) {
        Outage outage = outages.get(tenant);
        if (outage == null || outage.failures < FAILURES_UNTIL_OPEN) {
            return Optional.empty();
        }
        if (clock.instant().isBefore(outage.nextProbeAt)) {
            return Optional.of(outage.heldBack);
        }
        // Postpone the next probe by the timeout, so that it cannot overlap with this one.
        outages.put(tenant, new Outage(outage.failures, clock.instant().plus(timeout), outage.heldBack));
        return Optional.empty();
    }

    private synchronized void requestEnded(String tenant, AttemptResult result) {
        Outage before = outages.remove(tenant);
        if (result.availability() == Availability.UNAVAILABLE) {
            outages.put(
                    tenant,
                    new Outage(
                            before == null ? 1 : before.failures + 1,
                            clock.instant().plus(PROBE_DELAY),
                            result.isPostponed() ? RATE_LIMITED : UNAVAILABLE));
        }
    }
}
