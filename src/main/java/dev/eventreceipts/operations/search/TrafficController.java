package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.traffic.Measure;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.query.Page;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Gives the counts of the console's charts. */
@RestController
class TrafficController {

    private static final int HOURS = 24;

    private final Traffic traffic;
    private final DatabaseClock clock;

    TrafficController(Traffic traffic, DatabaseClock clock) {
        this.traffic = traffic;
        this.clock = clock;
    }

    /**
     * What a producer has sent, or what a consumer has got, in one hour. Apart from {@code accepted} and
     * {@code rejected}, a count of 0 is absent.
     *
     * @param hour the start of the hour
     * @param producer absent in a consumer's item, and for senders that have no configured name
     * @param accepted a producer's new events, or a consumer's new receipts including filtered and replayed ones
     * @param duplicate counted only for producers
     * @param rejected each retry counts again
     * @param unhandled a provider's events to whose type no consumer subscribes
     * @param unauthorized requests with a wrong signature or token
     * @param unavailable events that were answered with 503
     * @param delivered events that the consumer has processed for the first time
     */
    record TrafficHour(
            Instant hour,
            @Nullable String producer,
            @Nullable String consumer,
            long accepted,
            @Nullable Long duplicate,
            long rejected,
            @Nullable Long unhandled,
            @Nullable Long unauthorized,
            @Nullable Long unavailable,
            @Nullable Long filtered,
            @Nullable Long delivered,
            @Nullable Long failedAttempts,
            @Nullable Long postponedAttempts) {}

    private record Key(Instant hour, boolean isConsumer, String name) {}

    /**
     * The counts of each producer and each consumer in this hour and the 23 before it, the newest first. An hour
     * without traffic has no item.
     */
    @GetMapping("/traffic")
    Page<TrafficHour> listTraffic() {
        Instant start = clock.instant().truncatedTo(ChronoUnit.HOURS).minus(Duration.ofHours(HOURS - 1));
        var hours = new TreeMap<Key, Map<Measure, Long>>(Comparator.comparing(Key::hour)
                .reversed()
                .thenComparing(Key::isConsumer)
                .thenComparing(Key::name));
        for (Traffic.Sum sum : traffic.sumUp(null, start, 60, HOURS)) {
            // Notifications about incidents come from no producer, and would make an outage look like traffic.
            if (sum.total() > 0 && !sum.name().equals(OwnEvents.PRODUCER)) {
                var key = new Key(
                        start.plus(Duration.ofHours(sum.part())), sum.measure().isOfConsumer(), sum.name());
                hours.computeIfAbsent(key, _ -> new EnumMap<>(Measure.class)).put(sum.measure(), sum.total());
            }
        }
        return new Page<>(
                hours.entrySet().stream()
                        .map(hour -> toItem(hour.getKey(), hour.getValue()))
                        .toList(),
                null);
    }

    private static TrafficHour toItem(Key key, Map<Measure, Long> counts) {
        return new TrafficHour(
                key.hour,
                key.isConsumer || key.name.isEmpty() ? null : key.name,
                key.isConsumer ? key.name : null,
                counts.getOrDefault(key.isConsumer ? Measure.ACCEPTED_BY_CONSUMER : Measure.ACCEPTED, 0L),
                counts.get(Measure.DUPLICATE),
                counts.getOrDefault(key.isConsumer ? Measure.REJECTED_BY_CONSUMER : Measure.REJECTED, 0L),
                counts.get(Measure.UNHANDLED),
                counts.get(Measure.UNAUTHORIZED),
                counts.get(Measure.UNAVAILABLE),
                counts.get(Measure.FILTERED),
                counts.get(Measure.DELIVERED),
                counts.get(Measure.FAILED_ATTEMPT),
                counts.get(Measure.POSTPONED_ATTEMPT));
    }
}
