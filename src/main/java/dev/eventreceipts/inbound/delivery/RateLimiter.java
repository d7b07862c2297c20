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

/** Enforces each producer's {@code rate}, on each instance separately. */
@Component
class RateLimiter {

    private record Limit(int eventsPerMinute, Bucket bucket) {}

    private final Map<String, Limit> byProducer = new HashMap<>();
    private final MeterRegistry metrics;

    RateLimiter(ProducerRegistry producers, MeterRegistry metrics) {
        this.metrics = metrics;
        for (Producer producer : producers.all()) {
            Integer rate = producer.access().eventsPerMinute();
            if (rate != null) {
                byProducer.put(producer.name(), new Limit(rate, newBucket(rate)));
            }
        }
    }

    private static Bucket newBucket(int eventsPerMinute) {
        return Buckets.refilledGradually(Math.max(1, eventsPerMinute / 10), eventsPerMinute);
    }

    /**
     * Counts events against the producer's rate. A batch is accepted as a whole; if it exceeds the rate, the next
     * delivery has to wait longer.
     *
     * @param producer null if no producers are configured
     * @throws ProblemException with 429 and {@code Retry-After} if the producer sends too fast
     */
    void consume(@Nullable String producer, int events) {
        Limit limit = byProducer.get(producer);
        if (producer == null || limit == null) {
            return;
        }
        ConsumptionProbe probe = limit.bucket().tryConsumeAndReturnRemaining(1);
        if (!probe.isConsumed()) {
            Counter.builder("event_receipts.deliveries.throttled")
                    .description("Requests that exceeded the producer's rate")
                    .tag("producer", producer)
                    .register(metrics)
                    .increment();
            String detail = "%s may send %s events a minute.".formatted(producer, limit.eventsPerMinute());
            throw new ProblemException(ProblemType.TOO_MANY_REQUESTS, detail)
                    .retryAfter(Duration.ofNanos(probe.getNanosToWaitForRefill()));
        }
        if (events > 1) {
            limit.bucket().consumeIgnoringRateLimits(events - 1L);
        }
    }
}
