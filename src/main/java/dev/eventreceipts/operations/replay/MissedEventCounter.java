package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.GapCountTable;
import dev.eventreceipts.core.revision.GapCountTable.Count;
import dev.eventreceipts.operations.replay.EventReplayer.Item;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Counts the events that a consumer subscribes to now, but has missed in an earlier period. Counting searches that
 * period, so the count is stored, and only a replay changes it.
 */
@Component
class MissedEventCounter {

    private static final Duration COUNTING_TIME = Duration.ofSeconds(1);

    /** Extends a period, because a delivery that was validated just before its end is stored a little later. */
    private static final Duration RECORDING_TIME = Duration.ofSeconds(10);

    private final ContractRegistry contracts;
    private final ReplayPreviewService previews;
    private final ReplayService replays;
    private final GapCountTable gapCounts;
    private final DatabaseClock clock;

    /** A closed period never opens again, so it needs no more queries. */
    private final Set<Period> closed = ConcurrentHashMap.newKeySet();

    /**
     * When a consumer has missed events.
     *
     * @param cause the key of the stored count among those of the consumer
     * @param type as in {@link EventFilter#type}; null for all types
     */
    record Period(String consumer, String cause, @Nullable String type, Instant from, Instant to) {

        private EventFilter toFilter() {
            return new EventFilter(consumer, null, type, null, from, to.plus(RECORDING_TIME));
        }

        private boolean isCoveredBy(ReplayJob replay) {
            EventFilter filter = replay.selection().events();
            return filter != null && filter.selectsAllBetween(from, to, type);
        }
    }

    MissedEventCounter(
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

    /**
     * Returns what is still missing; empty if the period had no such events, or has been replayed or dismissed.
     *
     * @param isConcerned which of the period's unprocessed events count
     */
    Optional<MissedEvents> findMissed(Period period, Predicate<Item> isConcerned) {
        if (closed.contains(period)) {
            return Optional.empty();
        }
        return findCount(period, isConcerned)
                .filter(Count::isOpen)
                .map(count -> new MissedEvents(
                        period.cause, period.toFilter(), count.total(), count.complete(), count.warning()));
    }

    /** Returns the stored count, or counts the events if there is none or a replay has finished since. */
    private Optional<Count> findCount(Period period, Predicate<Item> isConcerned) {
        Optional<Count> stored = gapCounts.find(period.consumer, period.cause);
        if (stored.isPresent() && !stored.get().isOpen()) {
            closed.add(period);
            return stored;
        }
        List<ReplayJob> finished = findFinishedReplays(period);
        boolean isCurrent =
                stored.isPresent() && !lastEndOf(finished).isAfter(stored.get().lastReplayAt());
        if (isCurrent || contracts.freshIfAvailable().find(period.consumer).isEmpty()) {
            return stored;
        }
        if (clock.instant().isBefore(period.to.plus(RECORDING_TIME))) {
            // The count may still grow, so it is not stored yet. A missed type has an open incident already, which must
            // not close because an incomplete count has found nothing.
            return Optional.of(count(period, isConcerned, finished))
                    .filter(count -> count.total() > 0 || period.type != null);
        }
        gapCounts.store(period.consumer, period.cause, count(period, isConcerned, finished));
        return gapCounts.find(period.consumer, period.cause);
    }

    private Count count(Period period, Predicate<Item> isConcerned, List<ReplayJob> finished) {
        ReplayPreview preview = previews.preview(
                period.toFilter(), COUNTING_TIME, item -> !item.hasOwnRejection() && isConcerned.test(item));
        if (preview.total() == 0 && finished.stream().anyMatch(period::isCoveredBy)) {
            return Count.NOTHING_MISSING; // Also if the period is too long to be counted completely.
        }
        return new Count(preview.total(), preview.complete(), preview.warning(), lastEndOf(finished));
    }

    /** The finished replays that may have given the consumer events of the period. */
    private List<ReplayJob> findFinishedReplays(Period period) {
        return replays.findLatest().stream()
                .filter(replay -> replay.state() == Job.State.FINISHED
                        && replay.createdAt().isAfter(period.to))
                .filter(replay -> replay.selection().mayReach(period.consumer))
                .toList();
    }

    private static Instant lastEndOf(List<ReplayJob> finished) {
        return finished.stream()
                .map(replay -> Objects.requireNonNull(replay.endedAt()))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }
}
