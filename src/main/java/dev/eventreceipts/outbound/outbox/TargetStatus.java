package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.support.web.CappedCount;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How a target is doing.
 *
 * @param circuitBreakerOpen whether this instance sends only single messages as probes, because the target is
 *     unavailable. False if no message is on its way: the circuit breaker closes only after an attempt of its own
 *     instance, so it stays open after another instance has delivered the backlog, or an operator has dismissed it.
 * @param onTheWay how many messages are {@code waiting}, {@code pending} or {@code sending}
 * @param since when the oldest pending message began to wait; null if there is none
 * @param needsDecision how many messages are {@code failed} or {@code uncertain}
 * @param delivered how many messages were confirmed in the last hour
 * @param superseded how many messages were superseded in the last hour
 */
public record TargetStatus(
        String name,
        boolean circuitBreakerOpen,
        CappedCount onTheWay,
        @Nullable Instant since,
        CappedCount needsDecision,
        CappedCount delivered,
        CappedCount superseded) {

    public CappedCount unfinished() {
        return onTheWay.plus(needsDecision);
    }
}
