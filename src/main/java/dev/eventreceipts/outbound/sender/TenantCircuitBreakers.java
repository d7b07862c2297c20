package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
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
 * attempts end at once and without a request. They then wait for their retry, and leave the slots to other tenants. The
 * same happens after a single 429 with {@code Retry-After}, until that time and without probes.
 */
final class TenantCircuitBreakers {

    private static final int FAILURES_UNTIL_OPEN = 5;
    private static final Duration PROBE_DELAY = Duration.ofSeconds(5);

    private static final AttemptResult UNAVAILABLE =
            AttemptResult.notProcessed("not sent: the tenant's URL is unavailable");

    /** @param heldBack the result of the attempts that end without a request */
    private record Outage(int failures, Instant nextProbeAt, AttemptResult heldBack) {}

    /** The consecutive failures by tenant. It has only the tenants whose URL was unavailable at the last request. */
    private final Map<String, Outage> outages = new HashMap<>();

    /** @param admitsRetried whether an operator has retried a message, of any tenant, since the hold began */
    private record Hold(Instant until, boolean admitsRetried) {}

    /** The {@code Retry-After} of each tenant that has sent one. A success of an earlier request does not end it. */
    private final Map<String, Hold> holds = new HashMap<>();

    private final Duration timeout;
    private final InstantSource clock;

    /** @param timeout how long a request may take */
    TenantCircuitBreakers(Duration timeout, InstantSource clock) {
        this.timeout = timeout;
        this.clock = clock;
    }

    /** @param isRestarted whether an operator has retried the message since its last attempt */
    AttemptResult send(String tenant, boolean isRestarted, Supplier<AttemptResult> request) {
        Optional<AttemptResult> heldBack = observeHold(tenant, isRestarted).or(() -> holdBack(tenant));
        if (heldBack.isPresent()) {
            return heldBack.get();
        }
        AttemptResult result = request.get();
        requestEnded(tenant, result);
        return result.withTargetAvailable();
    }

    /** Lets a retried message end the hold of its own tenant. */
    synchronized void admitRetriedMessages() {
        holds.replaceAll((_, hold) -> new Hold(hold.until, true));
    }

    synchronized void reset() {
        holds.clear();
        outages.clear();
    }

    /** Returns the result of an attempt that {@code Retry-After} forbids; empty if it does not. */
    private synchronized Optional<AttemptResult> observeHold(String tenant, boolean isRestarted) {
        Hold hold = holds.get(tenant);
        if (hold == null) {
            return Optional.empty();
        }
        Instant now = clock.instant();
        if (now.isBefore(hold.until) && !(isRestarted && hold.admitsRetried)) {
            return Optional.of(rateLimited(Duration.between(now, hold.until)));
        }
        holds.remove(tenant);
        outages.computeIfPresent(tenant, (_, outage) -> new Outage(outage.failures, now, outage.heldBack));
        return Optional.empty();
    }

    private static AttemptResult rateLimited(Duration delay) {
        return AttemptResult.postponed("not sent: the tenant's URL has a rate limit", delay, Availability.AVAILABLE);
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
        if (result.forbidsRequests()) {
            holds.merge(
                    tenant,
                    new Hold(clock.instant().plus(result.retryAfter()), false),
                    (earlier, hold) -> earlier.until.isAfter(hold.until) ? new Hold(earlier.until, false) : hold);
        }
        Outage before = outages.remove(tenant);
        if (result.availability() == Availability.UNAVAILABLE) {
            outages.put(
                    tenant,
                    new Outage(
                            before == null ? 1 : before.failures + 1,
                            clock.instant().plus(PROBE_DELAY),
                            result.isPostponed() ? rateLimited(Duration.ZERO) : UNAVAILABLE));
        }
    }
}
