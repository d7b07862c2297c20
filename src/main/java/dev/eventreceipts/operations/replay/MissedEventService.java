package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.SubscriptionGap;
import dev.eventreceipts.operations.replay.GapCountTable.Count;
import dev.eventreceipts.operations.replay.MissedEventCounter.Period;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.springframework.stereotype.Service;

/**
 * Reports the events that a consumer has missed during a {@link SubscriptionGap}, until a person replays them or
 * dismisses the incident.
 */
@Service
public class MissedEventService implements IncidentDetector {

    /** How the {@link Finding#cause} of a gap begins. */
    public static final String CAUSE_PREFIX = "subscription-gap:";

    private final ContractRegistry contracts;
    private final MissedEventCounter counter;
    private final GapCountTable gapCounts;

    MissedEventService(ContractRegistry contracts, MissedEventCounter counter, GapCountTable gapCounts) {
        this.contracts = contracts;
        this.counter = counter;
        this.gapCounts = gapCounts;
    }

    @Override
    public List<Finding> detect() {
        return findMissed(contracts.findGaps()).stream()
                .map(MissedEventService::describe)
                .toList();
    }

    /** The consumer's gaps that have been neither replayed nor dismissed, oldest first. */
    public List<MissedEvents> find(String consumer) {
        return findMissed(contracts.findGaps(consumer));
    }

    /** Closes a gap or a {@link MissedVersion} for good, without a replay. Returns false if it was closed already. */
    public boolean dismiss(String consumer, String cause) {
        return gapCounts.store(consumer, cause, Count.NOTHING_MISSING);
    }

    private List<MissedEvents> findMissed(List<SubscriptionGap> gaps) {
        return gaps.stream()
                .sorted(Comparator.comparing(SubscriptionGap::from))
                .flatMap(gap -> counter.findMissed(periodOf(gap), item -> item.isConcernedBy(gap)).stream())
                .toList();
    }

    private static Period periodOf(SubscriptionGap gap) {
        return new Period(gap.consumer(), causeOf(gap), /* type= */ null, gap.from(), gap.to());
    }

    private static String causeOf(SubscriptionGap gap) {
        return CAUSE_PREFIX + gap.first().number() + "-" + gap.after().number();
    }

    private static Finding describe(MissedEvents missed) {
        EventFilter period = missed.period();
        String request = "{\"events\": {\"consumer\": \"%s\", \"from\": \"%s\", \"to\": \"%s\"}}"
                .formatted(period.consumer(), period.from(), period.to());
        return new Finding(
                IncidentKind.EVENTS_MISSING,
                period.consumer(),
                missed.cause(),
                "The consumer %s %s".formatted(period.consumer(), missed.summary()),
                ("Its subscription was interrupted, for example by a rollback. %s process the events, choose Replay this"
                                + " period in the console, or POST %s to /replays. If the consumer is paused, replay before you resume it.")
                        .formatted(missed.warning() == null ? "To" : missed.warning() + " Otherwise, to", request),
                missed.total(),
                Objects.requireNonNull(period.from()));
    }
}
