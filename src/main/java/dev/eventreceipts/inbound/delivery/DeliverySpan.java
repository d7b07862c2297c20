package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.inbound.delivery.DeliveryService.Result;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The span of one event while it is recorded. Each event of a batch or of a topic has a trace of its own. */
final class DeliverySpan {

    private static final Logger log = LoggerFactory.getLogger(DeliverySpan.class);

    private final EventSpan span;
    private final Candidate candidate;

    /** The ledger's result; null until the commit is confirmed. */
    private @Nullable RecordingResult result;

    /** Starts the span. */
    DeliverySpan(ObservationRegistry registry, Candidate untraced) {
        this.span = start(registry, untraced);
        TraceContext trace = TraceContext.read(span.handOver("record", Kind.PRODUCER)::get);
        this.candidate = untraced.withTrace(trace);
    }

    private static EventSpan start(ObservationRegistry registry, Candidate candidate) {
        Delivery delivery = candidate.delivery();
        return switch (candidate) {
            case Candidate.Valid valid -> {
                TraceContext parent = TraceContext.of(valid.event(), delivery);
                String consumers = String.join(",", valid.consumers());
                yield new EventSpan(registry, "delivery", valid.event().summary(), consumers, parent);
            }
            case Candidate.Invalid invalid ->
                new EventSpan(registry, "delivery", invalid.result().event(), "", delivery.trace());
        };
    }

    /** Returns the {@link Candidate} with this span's trace context, so that the ledger stores that context. */
    Candidate candidate() {
        return candidate;
    }

    void setResult(RecordingResult result) {
        this.result = result;
    }

    void end() {
        if (result == null) {
            logResult("unavailable");
            span.end("unavailable", false);
            return;
        }
        Result delivery = Result.ofSingleEvent(result);
        String summary = delivery.summary();
        logResult(summary);
        span.end(summary, delivery.isAccepted());
    }

    private void logResult(String summary) {
        if (log.isDebugEnabled()) {
            if (candidate instanceof Candidate.Valid valid) {
                span.withSchemaVersion(
                        valid.versionFor(valid.consumers().stream().findFirst().orElse(null)));
            }
            span.run(() -> log.debug("Delivery: {}", summary));
        }
    }
}
