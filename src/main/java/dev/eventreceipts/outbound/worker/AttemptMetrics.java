package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.core.traffic.Measure;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.support.database.DatabaseClock;
import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.LongStream;
import org.springframework.stereotype.Component;

/** Measures this instance's attempts, and the time from an event's arrival to its effect. */
@Component
class AttemptMetrics {

    private final DatabaseClock clock;
    private final TrafficCounter trafficCounter;
    private final MeterProvider<Timer> attempts;
    private final MeterProvider<Timer> latency;

    AttemptMetrics(DatabaseClock clock, TrafficCounter trafficCounter, MeterRegistry registry) {
        this.clock = clock;
        this.trafficCounter = trafficCounter;
        this.attempts = Timer.builder("event_receipts.outbox.attempts")
                .description("Attempts to send a message to a listener, a URL or a topic")
                .serviceLevelObjectives(millis(10, 50, 250, 1_000, 3_000, 10_000, 30_000))
                .withRegistry(registry);
        this.latency = Timer.builder("event_receipts.outbox.latency")
                .description("Time from the arrival of an event until it was delivered")
                .serviceLevelObjectives(millis(100, 500, 2_000, 10_000, 60_000, 600_000, 3_600_000))
                .withRegistry(registry);
    }

    private static Duration[] millis(long... bounds) {
        return LongStream.of(bounds).mapToObj(Duration::ofMillis).toArray(Duration[]::new);
    }

    void record(Attempt ended) {
        boolean isPostponed = ended.result().isPostponed();
        String outcome =
                isPostponed ? "postponed" : ended.nextState().toOutcome(true).toString();
        OutboxMessage message = ended.message();
        attempts.withTags("consumer", message.consumer(), "outcome", outcome)
                .record(Objects.requireNonNull(ended.duration()));
        if (!ended.result().isConfirmed()) {
            trafficCounter.add(isPostponed ? Measure.POSTPONED_ATTEMPT : Measure.FAILED_ATTEMPT, message.consumer(), 1);
        } else if (!message.isResent()) {
            // The latency can be negative, because the instance that recorded the event may have a clock that is
            // slightly ahead. It then counts as zero.
            Duration time = Duration.between(message.receipt().event().arrivedAt(), clock.instant());
            latency.withTag("consumer", message.consumer()).record(time.isNegative() ? Duration.ZERO : time);
            trafficCounter.add(Measure.DELIVERED, message.consumer(), 1);
            trafficCounter.add(Measure.DELAY, message.consumer(), Math.max(0, time.toMillis()));
        }
    }
}
