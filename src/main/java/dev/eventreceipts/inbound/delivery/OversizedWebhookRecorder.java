package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.traffic.Measure;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.support.host.Buckets;
import dev.eventreceipts.support.web.LogLimit;
import io.github.bucket4j.Bucket;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Stores a rejection for webhooks that are too large, because some providers never retry. Without the body, the
 * signature cannot be verified and anybody may be the sender. So nothing of the request is stored, and all such
 * webhooks of a provider are counted in one rejection, which each of them reopens.
 */
@Component
class OversizedWebhookRecorder {

    /** The most oversized webhooks that are recorded per provider and minute. The rest only count in the metric. */
    private static final int MAX_PER_MINUTE = 200;

    private static final Logger log = LoggerFactory.getLogger(OversizedWebhookRecorder.class);

    private final ReceiptRepository receipts;
    private final TrafficCounter trafficCounter;
    private final Counter oversized;
    private final Map<String, Bucket> rates = new ConcurrentHashMap<>();
    private final Map<String, LogLimit> logLimits = new ConcurrentHashMap<>();

    OversizedWebhookRecorder(ReceiptRepository receipts, TrafficCounter trafficCounter, MeterRegistry registry) {
        this.receipts = receipts;
        this.trafficCounter = trafficCounter;
        this.oversized = Counter.builder("event_receipts.webhooks.oversized")
                .description("Webhooks that were larger than event-receipts.max-event-size")
                .register(registry);
    }

    /**
     * Counts a webhook, and commits its rejection. If the database is unavailable, the exception becomes a 503.
     *
     * @param length as announced by the sender; negative if it is unknown
     */
    void store(Provider provider, long length) {
        oversized.increment();
        String name = provider.name();
        Bucket rate = rates.computeIfAbsent(name, _ -> Buckets.refilledGradually(MAX_PER_MINUTE, MAX_PER_MINUTE));
        if (!rate.tryConsume(1)) {
            return;
        }
        if (logLimits.computeIfAbsent(name, _ -> new LogLimit()).tryAcquire()) {
            log.warn(
                    "A webhook for {} is rejected as too large ({}). Raise event-receipts.max-event-size, and let the provider send it again.",
                    name,
                    length < 0 ? "size unknown" : length + " bytes");
        }
        EventSummary event = EventSummary.ofSource(provider.sourceOf(null));
        var rejection = new ReadResult.Invalid(List.of(CloudEventReader.TOO_LARGE), event);
        receipts.record(List.of(new Candidate.Invalid(Delivery.tooLarge(name), rejection)), ReceiptRepository.TIMEOUT);
        trafficCounter.add(Measure.REJECTED, name, 1);
    }
}
