package dev.eventreceipts.outbound.outbox;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.eventreceipts.support.web.CappedCount;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How a target is doing.
 *
 * @param circuitBreakerOpen whether this instance sends only single messages as probes, because the target is
 *     unavailable. False if no message is on its way: the circuit breaker closes only after an attempt of its own
 *     instance, so it stays open after another instance has delivered the backlog, or an operator has dismissed it.
 * @param unfinished how many messages have each outcome
 * @param since when the oldest pending message began to wait; absent if there is none
 * @param delivered how many messages were delivered in the last hour
 * @param superseded how many messages were superseded in the last hour
 */
public record TargetStatus(
        String name,
        boolean circuitBreakerOpen,
        @JsonUnwrapped OutcomeCounts unfinished,
        @Nullable Instant since,
        CappedCount delivered,
        CappedCount superseded) {}
