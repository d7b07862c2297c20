package dev.eventreceipts.operations.replay;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.rejection.LaterTypePolicy;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.GapCountTable;
import dev.eventreceipts.core.revision.GapCountTable.Count;
import dev.eventreceipts.core.revision.RevisionPeriod;
import dev.eventreceipts.core.revision.SubscriptionGap;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.operations.replay.MissedEventCounter.Period;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.query.TextFilter;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reports the events that a consumer has missed, until a person replays them or dismisses the incident. There are two
 * kinds of period: a {@link SubscriptionGap}, and a {@link MissedVersion}. Nothing is replayed automatically, because a
 * producer may send each event in both versions. The traffic statistics show which types have arrived, so a delivery
 * does no additional work.
 */
@Service
public class MissedEventService implements IncidentDetector {

    /** How the {@link Finding#cause} of a gap begins. */
    public static final String CAUSE_PREFIX = "subscription-gap:";

    /** Limits a consumer's open incidents, because a producer can send any number of versions. The others follow. */
    private static final int MAX_PER_CONSUMER = 20;

    private final ContractRegistry contracts;
    private final Traffic traffic;
    private final MissedEventCounter counter;
    private final GapCountTable gapCounts;
    private final DatabaseClock clock;
    private final RejectionQueries rejectionQueries;

    // This object's monitor guards the fields below.

    /** A dismissal is permanent, so it needs no more queries. */
    private final Set<GapCountTable.Key> dismissed = new HashSet<>();

    /** The earlier months had nothing to report for the {@link #examined} revisions, so they are not read again. */
    private LocalDate firstMonth = LocalDate.EPOCH;

    private List<RevisionPeriod> examined = List.of();

    /** @param replayable null until the consumer subscribes to the type */
    private record Report(MissedVersion version, @Nullable MissedEvents replayable) {}

    MissedEventService(
            ContractRegistry contracts,
            Traffic traffic,
            MissedEventCounter counter,
            GapCountTable gapCounts,
            DatabaseClock clock,
            RejectionQueries rejectionQueries) {
        this.rejectionQueries = rejectionQueries;
        this.contracts = contracts;
        this.traffic = traffic;
        this.counter = counter;
        this.gapCounts = gapCounts;
        this.clock = clock;
    }

    @Override
    public List<Finding> detect() {
        return Stream.concat(
                        findMissed(contracts.findGaps()).stream().map(MissedEventService::describe),
                        findVersions().stream().map(MissedEventService::describe))
                .toList();
    }

    /** The events to replay for an incident; empty if it is closed, or the consumer does not subscribe to them yet. */
    public Optional<EventFilter> findPeriod(String consumer, String cause) {
        Optional<MissedEvents> missed = cause.startsWith(CAUSE_PREFIX)
                ? findMissed(contracts.findGaps(consumer)).stream()
                        .filter(gap -> gap.cause().equals(cause))
                        .findFirst()
                : findVersions().stream()
                        .filter(report -> keyOf(report.version).equals(new GapCountTable.Key(consumer, cause)))
                        .findFirst()
                        .map(Report::replayable);
        return missed.map(MissedEvents::period);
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

    private synchronized List<Report> findVersions() {
        contracts.freshIfAvailable(); // Loads the periods.
        List<RevisionPeriod> periods = contracts.periods();
        if (!periods.equals(examined)) {
            examined = periods;
            firstMonth = LocalDate.EPOCH;
        }
        List<Report> reports = MissedVersion.findAll(periods, () -> traffic.findRecordedTypes(firstMonth)).stream()
                .collect(Collectors.groupingBy(MissedVersion::consumer))
                .values()
                .stream()
                .flatMap(versions -> versions.stream()
                        .map(this::toReport)
                        .filter(Optional::isPresent)
                        .limit(MAX_PER_CONSUMER)
                        .map(Optional::orElseThrow))
                .toList();
        firstMonth = reports.stream()
                .map(report -> report.version.month())
                .reduce(
                        ReceiptKind.periodOf(clock.instant()).minusMonths(1),
                        BinaryOperator.minBy(LocalDate::compareTo));
        return reports;
    }

    private static GapCountTable.Key keyOf(MissedVersion version) {
        return new GapCountTable.Key(version.consumer(), LaterTypePolicy.CAUSE_PREFIX + version.type());
    }

    private Optional<Report> toReport(MissedVersion version) {
        GapCountTable.Key key = keyOf(version);
        RevisionPeriod subscribed = version.subscribed();
        if (dismissed.contains(key)) {
            return Optional.empty();
        }
        if (subscribed == null) {
            return isDismissed(key) || hasRejectedSinceTheFirst(version)
                    ? Optional.empty()
                    : Optional.of(new Report(version, null));
        }
        // The count has its own key, so that a replay closes only this period, whereas a dismissal closes the type.
        var period = new Period(
                key.consumer(),
                subscribed.number() + ":" + key.cause(),
                TextFilter.escape(version.type()),
                version.from(),
                subscribed.from());
        return counter.findMissed(period, _ -> true)
                .filter(missed -> !isDismissed(key) && (missed.total() > 0 || !hasRejectedSinceTheFirst(version)))
                .map(missed -> new Report(version, missed));
    }

    /** Whether the consumer's strict order has made it reject the events, which then have an incident of their own. */
    private boolean hasRejectedSinceTheFirst(MissedVersion version) {
        return examined.stream()
                        .filter(period -> period.consumer().equals(version.consumer())
                                && period.to().isAfter(version.since()))
                        .filter(period -> version.subscribed() == null
                                || period.number() < version.subscribed().number())
                        .allMatch(period -> period.outline().hasMode(EventOrder.STRICT))
                && rejectionQueries.hasRejectedLaterType(
                        version.consumer(), version.type(), version.since().plusSeconds(1));
    }

    /**
     * An instance that does not wait for later types reports their rejected events as missed, and would do so again.
     */
    @Override
    public boolean isUndecided(IncidentKind kind, String subject) {
        return kind == IncidentKind.VERSION_MISSED
                && rejectionQueries.findOpenCausesOfLaterTypes().stream()
                        .anyMatch(cause -> subject.equals(cause.consumer()));
    }

    private boolean isDismissed(GapCountTable.Key key) {
        gapCounts.find(key.consumer(), key.cause()).ifPresent(_ -> dismissed.add(key));
        return dismissed.contains(key);
    }

    private static Finding describe(Report report) {
        MissedVersion version = report.version;
        MissedEvents missed = report.replayable;
        if (missed == null) {
            return toFinding(
                    version,
                    "does not get",
                    ("It subscribes to %s, but events of the type %s have arrived for other consumers. If it needs them,"
                                    + " add that type to its listener or contract. This incident then offers their replay."
                                    + " If the producer sends each event in both versions, dismiss this incident instead,"
                                    + " because the consumer would process each event twice.")
                            .formatted(version.ownType(), version.type()),
                    0);
        }
        return toFinding(
                version,
                missed.summary() + " of",
                ("They arrived while it subscribed only to %s. If the producer sent each event in both versions, dismiss"
                                + " this incident, because a replay would repeat the effects. Otherwise, choose Replay"
                                + " this period in the console, or POST %s to /replays.")
                        .formatted(
                                version.ownType(),
                                JsonMapper.shared().writeValueAsString(new Selection(null, missed.period()))),
                missed.total());
    }

    private static Finding toFinding(MissedVersion version, String predicate, String detail, long count) {
        return new Finding(
                IncidentKind.VERSION_MISSED,
                version.consumer(),
                keyOf(version).cause(),
                "The consumer %s %s the type %s".formatted(version.consumer(), predicate, version.type()),
                detail,
                count,
                version.since());
    }
}
