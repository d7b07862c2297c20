package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.rejection.RejectionDetails;
import dev.eventreceipts.core.rejection.UnhandledTypePolicy;
import dev.eventreceipts.core.traffic.GapCause;
import dev.eventreceipts.core.traffic.Measure;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.web.LogLimit;
import io.micrometer.observation.ObservationRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.log.LogFormatUtils;
import org.springframework.stereotype.Component;

/**
 * Reports what happens to deliveries: in metrics, traces and the log, in the traffic that the console shows, and in the
 * producers' activity from which incidents are detected. It decides nothing about a delivery.
 */
@Component
class DeliveryMonitor {

    private static final Logger log = LoggerFactory.getLogger(DeliveryMonitor.class);

    private final Map<String, LogLimit> logLimits = new ConcurrentHashMap<>();

    private final DeliveryMetrics metrics;
    private final TrafficCounter trafficCounter;
    private final ProducerActivity activity;
    private final DatabaseClock clock;
    private final UnhandledTypePolicy unhandledTypes;
    private final ApplicationEventPublisher publisher;
    private final ObservationRegistry observations;

    DeliveryMonitor(
            DeliveryMetrics metrics,
            TrafficCounter trafficCounter,
            ProducerActivity activity,
            DatabaseClock clock,
            UnhandledTypePolicy unhandledTypes,
            ApplicationEventPublisher publisher,
            Host host) {
        this.metrics = metrics;
        this.trafficCounter = trafficCounter;
        this.activity = activity;
        this.clock = clock;
        this.unhandledTypes = unhandledTypes;
        this.publisher = publisher;
        this.observations = host.observations();
    }

    /** Returns the current time, which callers use as the arrival time of a request. */
    Instant now() {
        return clock.instant();
    }

    /** Records that the producer has sent something, so that it does not count as silent even if the delivery fails. */
    void onReceived(Delivery delivery) {
        activity.recordEvent(delivery.producer());
    }

    /** Counts a delivery that has failed before any contract could give a verdict. */
    void onUnavailable(Delivery delivery, DatabaseUnavailableException failure) {
        countUnavailable(delivery.producer(), List.of(), failure);
    }

    /** Reports an event that is rejected, and not stored, because its producer may not use its source. */
    void onForeignSource(@Nullable String producer, RecordingResult result, Instant arrivedAt) {
        metrics.count(producer, result);
        String source = LogFormatUtils.formatValue(result.event().source(), 200, true);
        onNotStored(
                producer,
                GapCause.FOREIGN_SOURCE,
                arrivedAt,
                "403. The source %s is not in event-receipts.producers.%s.sources.".formatted(source, producer));
    }

    /**
     * Opens the incident "Events may be missing" for a delivery that was not stored, and that its sender may never
     * retry.
     *
     * @param producer null if the sender is not authenticated, which opens no incident
     * @param response the status and its explanation, for the log
     */
    void onNotStored(@Nullable String producer, GapCause cause, Instant arrivedAt, String response) {
        if (producer == null) {
            return;
        }
        if (cause == GapCause.TOO_LARGE) { // Its body was not read, so it has not been reported as received.
            activity.recordEvent(producer);
        }
        activity.recordGap(producer, cause, arrivedAt, clock.instant());
        if (logLimits.computeIfAbsent(producer, _ -> new LogLimit()).tryAcquire()) {
            log.warn("A delivery from {} was not stored, and was answered {}", producer, response);
        }
    }

    /**
     * Starts a tracing span for each {@link Candidate} that is about to be recorded. The caller must
     * {@linkplain LedgerCall#end end} the call.
     */
    LedgerCall startLedgerCall(CandidateSlicer.Slice slice) {
        List<DeliverySpan> spans = slice.candidates().stream()
                .map(candidate -> new DeliverySpan(observations, candidate))
                .toList();
        return new LedgerCall(spans, slice.continuesEvent());
    }

    /** Traces and counts the events and invalid deliveries that are passed to the ledger in one call. */
    final class LedgerCall {

        private final List<DeliverySpan> spans;
        private final boolean continuesEvent;

        private LedgerCall(List<DeliverySpan> spans, boolean continuesEvent) {
            this.spans = spans;
            this.continuesEvent = continuesEvent;
        }

        /**
         * Returns each {@link Candidate} with the trace context of its span, so that the ledger stores that context.
         */
        List<Candidate> tracedCandidates() {
            return spans.stream().map(DeliverySpan::candidate).toList();
        }

        /** @param results one for each candidate, in the same order */
        void onCommitted(List<RecordingResult> results) {
            for (int i = 0; i < spans.size(); i++) {
                spans.get(i).setResult(results.get(i));
            }
            for (int i = 0; i < spans.size(); i++) {
                report(spans.get(i).candidate(), results.get(i), i == 0 && continuesEvent);
            }
        }

        void onUnavailable(DatabaseUnavailableException failure) {
            for (DeliverySpan span : spans) {
                Candidate candidate = span.candidate();
                countUnavailable(candidate.delivery().producer(), candidate.verdicts(), failure);
            }
        }

        void end() {
            spans.forEach(DeliverySpan::end);
        }
    }

    /** @param isCounted whether an earlier slice has counted the event in its producer's traffic */
    private void report(Candidate candidate, RecordingResult result, boolean isCounted) {
        String producer = candidate.delivery().producer();
        metrics.count(producer, result);
        result.storedRejections(candidate).forEach(publisher::publishEvent);
        if (!isCounted) {
            trafficCounter.add(measureOf(producer, result), producer, 1);
        }
        countRejectionsByConsumer(result);
    }

    /**
     * Chooses the traffic counter of the producer to which an event is added. The event counts once, however many
     * consumers it has.
     */
    private Measure measureOf(@Nullable String producer, RecordingResult result) {
        List<RejectionDetails> rejections = result.rejections();
        if (rejections.isEmpty()) {
            return result.hasEffect() ? Measure.ACCEPTED : Measure.DUPLICATE;
        }
        RejectionDetails last = rejections.getLast();
        return unhandledTypes.contains(last, result.event().type(), producer) ? Measure.UNHANDLED : Measure.REJECTED;
    }

    private void countRejectionsByConsumer(RecordingResult result) {
        for (RejectionDetails rejection : result.rejections()) {
            if (rejection.consumer() != null) {
                trafficCounter.add(Measure.REJECTED_BY_CONSUMER, rejection.consumer(), 1);
            }
        }
    }

    private void countUnavailable(
            @Nullable String producer, List<Verdict> verdicts, DatabaseUnavailableException failure) {
        metrics.countUnavailable(producer, verdicts, failure);
        trafficCounter.add(Measure.UNAVAILABLE, producer, 1);
    }
}
