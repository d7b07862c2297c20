package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.support.host.Buckets;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Enforces each producer's {@code rate}, on each instance separately. Checks have a limit of their own, of the same
 * size, so that a producer's build cannot cause a 429 for its deliveries.
 */
@Component
class RateLimiter {

    private final Map<String, Limit> ofDeliveries = new HashMap<>();
    private final Map<String, Limit> ofChecks = new HashMap<>();
    private final MeterRegistry metrics;

    RateLimiter(ProducerRegistry producers, MeterRegistry metrics) {
        this.metrics = metrics;
        for (Producer producer : producers.all()) {
            Integer rate = producer.access().eventsPerMinute();
            if (rate != null) {
                ofDeliveries.put(producer.name(), new Limit(producer.name(), rate));
                ofChecks.put(producer.name(), new Limit(producer.name(), rate));
            }
        }
    }

    /**
     * Counts events against the producer's rate. A batch is accepted as a whole; if it exceeds the rate, the next
     * delivery has to wait longer.
     *
     * @param producer null if no producers are configured
     * @throws ProblemException with 429 and {@code Retry-After} if the producer sends too fast
     */
    void consume(@Nullable String producer, int events) {
        Limit limit = ofDeliveries.get(producer);
        if (limit == null) {
            return;
        }
        try {
            limit.consume(events, "send");
        } catch (ProblemException e) {
            Counter.builder("event_receipts.deliveries.throttled")
                    .description("Requests that exceeded the producer's rate")
                    .tag("producer", limit.producer)
                    .register(metrics)
                    .increment();
            throw e;
        }
    }

    /** Like {@link #consume}, for the events of a check. No metric counts a check that is too fast. */
    void consumeForCheck(@Nullable String producer, int events) {
        Limit limit = ofChecks.get(producer);
        if (limit != null) {
            limit.consume(events, "check");
        }
    }

    private record Limit(String producer, int eventsPerMinute, Bucket bucket) {

        Limit(String producer, int eventsPerMinute) {
            this(
                    producer,
                    eventsPerMinute,
                    Buckets.refilledGradually(Math.max(1, eventsPerMinute / 10), eventsPerMinute));
        }

        void consume(int events, String verb) {
            ConsumptionProbe probe = bucket.tryConsumeAndReturnRemaining(1);
            if (!probe.isConsumed()) {
                String detail = "%s may %s %s events a minute.".formatted(producer, verb, eventsPerMinute);
                throw new ProblemException(ProblemType.TOO_MANY_REQUESTS, detail)
                        .retryAfter(Duration.ofNanos(probe.getNanosToWaitForRefill()));
            }
            if (events > 1) {
                bucket.consumeIgnoringRateLimits(events - 1L);
            }
        }
    }
}
