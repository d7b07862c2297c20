package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.support.web.CappedCount;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** The number of unfinished messages, by target and state. */
@Component
class OutboxMetrics {

    private final MessageCounts counts;
    private final MessageRoutes routes;
    private final MultiGauge unfinished;

    OutboxMetrics(MessageCounts counts, MessageRoutes routes, MeterRegistry registry) {
        this.routes = routes;
        this.counts = counts;
        this.unfinished = MultiGauge.builder("event_receipts.outbox.messages")
                .description("Messages that are not finished")
                .register(registry);
    }

    @Scheduled(initialDelay = 5, fixedDelay = 15, timeUnit = TimeUnit.SECONDS)
    void refreshGauges() {
        Map<Tags, CappedCount> sizes = new HashMap<>();
        for (Route route : routes.findRoutes(MessageState.UNFINISHED)) {
            Tags tags = Tags.of("target", route.target(), "state", route.state().toString());
            sizes.merge(tags, counts.count(route), CappedCount::plus);
        }
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        sizes.forEach((tags, size) -> rows.add(MultiGauge.Row.of(tags, size.value())));
        unfinished.register(rows, true);
    }
}
