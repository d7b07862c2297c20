package dev.eventreceipts.operations.message;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** The number of unfinished messages, by consumer and outcome. */
@Component
class BacklogMetrics {

    private final BacklogService backlogs;
    private final MultiGauge unfinished;

    BacklogMetrics(BacklogService backlogs, MeterRegistry registry) {
        this.backlogs = backlogs;
        this.unfinished = MultiGauge.builder("event_receipts.outbox.messages")
                .description("Events that are pending, retrying, failed or uncertain, up to 100,000")
                .register(registry);
    }

    @Scheduled(initialDelay = 5, fixedDelay = 15, timeUnit = TimeUnit.SECONDS)
    void refreshGauges() {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        backlogs.countByConsumer()
                .forEach((consumer, counts) -> counts.byOutcome()
                        .forEach((outcome, count) -> rows.add(MultiGauge.Row.of(
                                Tags.of("consumer", consumer, "outcome", outcome.toString()), count.value()))));
        unfinished.register(rows, true);
    }
}
