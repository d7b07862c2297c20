package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.SubscriptionChanged;
import dev.eventreceipts.core.revision.SubscriptionGap;
import dev.eventreceipts.operations.replay.EventReplayer.Item;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.job.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Finds the events that a consumer has missed during a {@link SubscriptionGap}, so that a person can replay them. */
@Service
public class MissedEventService {

    /** How long a gap is reported. Nobody may want its events, and each report searches its period. */
    private static final Duration REPORTING_PERIOD = Duration.ofDays(30);

    private static final Duration COUNTING_TIME = Duration.ofMillis(500);

    /** Extends a gap, because a delivery that was validated just before its end is stored a little later. */
    private static final Duration RECORDING_TIME = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(MissedEventService.class);

    private final ContractRegistry contracts;
    private final ReplayJobKind steps;
    private final ReplayService replays;
    private final DatabaseClock clock;

    /** The consumers whose gap this instance has ended, and not logged yet. */
    private final Set<String> returned = ConcurrentHashMap.newKeySet();

    /** The period to replay, and how many events were missed in it. */
    public record Missed(EventFilter period, ReplayPreview preview) {

        /** Continues a sentence that begins with the consumer, such as "has missed 5 events". */
        public String summary() {
            long total = preview.total();
            if (total == 0) {
                return "may have missed events";
            }
            return "has missed %s%s event%s"
                    .formatted(preview.complete() ? "" : "at least ", total, total == 1 ? "" : "s");
        }
    }

    MissedEventService(ContractRegistry contracts, ReplayJobKind steps, ReplayService replays, DatabaseClock clock) {
        this.contracts = contracts;
        this.steps = steps;
        this.replays = replays;
        this.clock = clock;
    }

    /** The consumer's gaps of the last 30 days whose events have not been replayed, oldest first. */
    public List<Missed> find(String consumer) {
        if (contracts.current().find(consumer).isEmpty()) {
            return List.of();
        }
        Instant oldest = clock.instant().minus(REPORTING_PERIOD);
        return contracts.findGaps(consumer).stream()
                .filter(gap -> gap.to().isAfter(oldest))
                .sorted(Comparator.comparing(SubscriptionGap::from))
                .map(gap -> count(consumer, gap))
                .filter(missed ->
                        missed.preview.total() > 0 || (!missed.preview.complete() && !isReplayed(missed.period)))
                .toList();
    }

    private Missed count(String consumer, SubscriptionGap gap) {
        var period =
                new EventFilter(consumer, null, null, null, gap.from(), gap.to().plus(RECORDING_TIME));
        return new Missed(period, steps.preview(period, COUNTING_TIME, item -> isMissed(item, gap)));
    }

    private static boolean isMissed(Item item, SubscriptionGap gap) {
        return !item.hasOwnRejection()
                && gap.concerns(
                        item.event().event().type(), item.event().delivery().producer());
    }

    private boolean isReplayed(EventFilter period) {
        return replays.findLatest().stream()
                .anyMatch(replay -> replay.state() == Job.State.FINISHED
                        && period.equals(replay.selection().events()));
    }

    /** Only notes the consumer, because all instances wait for the transaction that publishes this event. */
    @EventListener
    void noteReturn(SubscriptionChanged change) {
        if (change.endsGap()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    returned.add(change.consumer());
                }
            });
        }
    }

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS)
    void warnAboutReturnedConsumers() {
        for (String consumer : List.copyOf(returned)) {
            find(consumer).forEach(MissedEventService::warn);
            returned.remove(consumer);
        }
    }

    private static void warn(Missed missed) {
        EventFilter period = missed.period;
        log.warn(
                "The consumer {} {} while its subscription was interrupted, for example by a rollback. To process them, choose Replay this period on the consumer's page in the console, or POST {} to /replays{}",
                period.consumer(),
                missed.summary(),
                "{\"events\": {\"consumer\": \"%s\", \"from\": \"%s\", \"to\": \"%s\"}}"
                        .formatted(period.consumer(), period.from(), period.to()),
                missed.preview.warning() == null ? "" : ". " + missed.preview.warning());
    }
}
