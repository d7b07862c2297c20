package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.SubscriptionGap;
import dev.eventreceipts.operations.replay.EventReplayer.Item;
import dev.eventreceipts.operations.replay.GapCountTable.Count;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.job.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

/**
 * Reports the events that a consumer has missed during a {@link SubscriptionGap}, until a person replays them or
 * dismisses the incident. Counting searches the gap's period, so the count is stored, and only a replay changes it.
 */
@Service
public class MissedEventService implements IncidentDetector {

    /** How the {@link Finding#cause} of a gap begins. */
    public static final String CAUSE_PREFIX = "subscription-gap:";

    private static final Duration COUNTING_TIME = Duration.ofSeconds(1);

    /** Extends a gap, because a delivery that was validated just before its end is stored a little later. */
    private static final Duration RECORDING_TIME = Duration.ofSeconds(10);

    private final ContractRegistry contracts;
    private final ReplayPreviewService previews;
    private final ReplayService replays;
    private final GapCountTable gapCounts;
    private final DatabaseClock clock;

    /** The periods of closed gaps. They never open again, so they need no more queries. */
    private final Set<EventFilter> closed = ConcurrentHashMap.newKeySet();

    /**
     * The period to replay, and how many events were missed in it.
     *
     * @param cause identifies the gap's incident among those of its consumer
     * @param warning see {@link ReplayPreview#warning}
     */
    public record Missed(
            String cause,
            EventFilter period,
            long total,
            boolean complete,
            @Nullable String warning) {

        /** Continues a sentence that begins with the consumer, such as "has missed 5 events". */
        public String summary() {
            if (total == 0) {
                return "may have missed events";
            }
            return "has missed %s%s event%s".formatted(complete ? "" : "at least ", total, total == 1 ? "" : "s");
        }
    }

    MissedEventService(
            ContractRegistry contracts,
            ReplayPreviewService previews,
            ReplayService replays,
            GapCountTable gapCounts,
            DatabaseClock clock) {
        this.contracts = contracts;
        this.previews = previews;
        this.replays = replays;
        this.gapCounts = gapCounts;
        this.clock = clock;
    }

    @Override
    public List<Finding> detect() {
        return findMissed(contracts.findGaps()).stream()
                .map(MissedEventService::describe)
                .toList();
    }

    /** The consumer's gaps that have been neither replayed nor dismissed, oldest first. */
    public List<Missed> find(String consumer) {
        return findMissed(contracts.findGaps(consumer));
    }

    /** Closes a gap without a replay. Returns false if it was closed already. */
    public boolean dismiss(String consumer, String cause) {
        return gapCounts.store(consumer, cause, Count.NOTHING_MISSING);
    }

    private List<Missed> findMissed(List<SubscriptionGap> gaps) {
        return gaps.stream()
                .filter(gap -> !closed.contains(periodOf(gap)))
                .sorted(Comparator.comparing(SubscriptionGap::from))
                .flatMap(gap -> findCount(gap)
                        .filter(Count::isOpen)
                        .map(count -> new Missed(
                                causeOf(gap), periodOf(gap), count.total(), count.complete(), count.warning()))
                        .stream())
                .toList();
    }

    /** Returns the gap's stored count, or counts its events if there is none or a replay has finished since. */
    private Optional<Count> findCount(SubscriptionGap gap) {
        Optional<Count> stored = gapCounts.find(gap.consumer(), causeOf(gap));
        if (stored.isPresent() && !stored.get().isOpen()) {
            closed.add(periodOf(gap));
            return stored;
        }
        List<ReplayJob> finished = findFinishedReplays(gap);
        boolean isCurrent =
                stored.isPresent() && !lastEndOf(finished).isAfter(stored.get().lastReplayAt());
        if (isCurrent || contracts.freshIfAvailable().find(gap.consumer()).isEmpty()) {
            return stored;
        }
        if (clock.instant().isBefore(gap.to().plus(RECORDING_TIME))) {
            // The count may still grow, so it is not stored yet.
            return Optional.of(count(gap, finished)).filter(count -> count.total() > 0);
        }
        gapCounts.store(gap.consumer(), causeOf(gap), count(gap, finished));
        return gapCounts.find(gap.consumer(), causeOf(gap));
    }

    private Count count(SubscriptionGap gap, List<ReplayJob> finished) {
        ReplayPreview preview = previews.preview(periodOf(gap), COUNTING_TIME, item -> isMissed(item, gap));
        if (preview.total() == 0 && finished.stream().anyMatch(replay -> covers(replay, gap))) {
            return Count.NOTHING_MISSING; // Also if the period is too long to be counted completely.
        }
        return new Count(preview.total(), preview.complete(), preview.warning(), lastEndOf(finished));
    }

    /** The finished replays that may have given the consumer events of the gap. */
    private List<ReplayJob> findFinishedReplays(SubscriptionGap gap) {
        return replays.findLatest().stream()
                .filter(replay -> replay.state() == Job.State.FINISHED
                        && replay.createdAt().isAfter(gap.to()))
                .filter(replay -> replay.selection().mayReach(gap.consumer()))
                .toList();
    }

    private static Instant lastEndOf(List<ReplayJob> finished) {
        return finished.stream()
                .map(replay -> Objects.requireNonNull(replay.endedAt()))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    private static boolean covers(ReplayJob replay, SubscriptionGap gap) {
        EventFilter filter = replay.selection().events();
        return filter != null && filter.selectsAllBetween(gap.from(), gap.to());
    }

    private static boolean isMissed(Item item, SubscriptionGap gap) {
        return !item.hasOwnRejection() && item.isConcernedBy(gap);
    }

    private static EventFilter periodOf(SubscriptionGap gap) {
        return EventFilter.ofPeriod(gap.consumer(), gap.from(), gap.to().plus(RECORDING_TIME));
    }

    private static String causeOf(SubscriptionGap gap) {
        return CAUSE_PREFIX + gap.first().number() + "-" + gap.after().number();
    }

    private static Finding describe(Missed missed) {
        EventFilter period = missed.period;
        String request = "{\"events\": {\"consumer\": \"%s\", \"from\": \"%s\", \"to\": \"%s\"}}"
                .formatted(period.consumer(), period.from(), period.to());
        return new Finding(
                IncidentKind.EVENTS_MISSING,
                period.consumer(),
                missed.cause,
                "The consumer %s %s".formatted(period.consumer(), missed.summary()),
                ("Its subscription was interrupted, for example by a rollback. %s process the events, choose Replay this"
                                + " period in the console, or POST %s to /replays. If the consumer is paused, replay before you resume it.")
                        .formatted(missed.warning == null ? "To" : missed.warning + " Otherwise, to", request),
                missed.total,
                Objects.requireNonNull(period.from()));
    }
}
