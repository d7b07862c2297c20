package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.TypeVersion;
import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.RevisionPeriod;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.core.traffic.Traffic.RecordedType;
import dev.eventreceipts.operations.replay.MissedEventCounter.Period;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.query.TextFilter;
import java.time.LocalDate;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reports each {@link MissedVersion} until a person has replayed its events or has dismissed the incident. Nothing is
 * replayed automatically, because a producer may send each event in both versions. The traffic statistics show which
 * types have arrived, so a delivery does no additional work.
 */
@Service
public class MissedVersionService implements IncidentDetector {

    /** How the {@link Finding#cause} begins. Dismissals are stored under the cause, so it must not change. */
    private static final String CAUSE_PREFIX = "version:";

    /** Limits a consumer's open incidents, because a producer can send any number of versions. The others follow. */
    private static final int MAX_PER_CONSUMER = 20;

    private final ContractRegistry contracts;
    private final Traffic traffic;
    private final MissedEventCounter counter;
    private final GapCountTable gapCounts;
    private final DatabaseClock clock;

    // This object's monitor guards the fields below.

    /** A dismissal is permanent, so it needs no more queries. */
    private final Set<Key> dismissed = new HashSet<>();

    /** The earlier months had nothing to report for the {@link #examined} revisions, so they are not read again. */
    private LocalDate firstMonth = LocalDate.EPOCH;

    private List<RevisionPeriod> examined = List.of();

    private record Key(String consumer, String cause) {

        static Key of(MissedVersion version) {
            return new Key(version.consumer(), CAUSE_PREFIX + version.type());
        }
    }

    /** @param replayable null until the consumer subscribes to the type */
    private record Report(MissedVersion version, @Nullable MissedEvents replayable) {}

    MissedVersionService(
            ContractRegistry contracts,
            Traffic traffic,
            MissedEventCounter counter,
            GapCountTable gapCounts,
            DatabaseClock clock) {
        this.contracts = contracts;
        this.traffic = traffic;
        this.counter = counter;
        this.gapCounts = gapCounts;
        this.clock = clock;
    }

    @Override
    public List<Finding> detect() {
        return findReports().stream().map(MissedVersionService::describe).toList();
    }

    /** The events to replay for an incident; empty if it is closed, or the consumer does not subscribe to them yet. */
    public Optional<EventFilter> findPeriod(String consumer, String cause) {
        return findReports().stream()
                .filter(report -> Key.of(report.version).equals(new Key(consumer, cause)))
                .findFirst()
                .map(Report::replayable)
                .map(MissedEvents::period);
    }

    private synchronized List<Report> findReports() {
        contracts.freshIfAvailable(); // Loads the periods.
        List<RevisionPeriod> periods = contracts.periods();
        if (!periods.equals(examined)) {
            examined = periods;
            firstMonth = LocalDate.EPOCH;
        }
        List<Report> reports =
                findMissedVersions(periods).stream()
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

    /** Compares the recorded types with the consumers' revisions, and returns the oldest finding first. */
    private Collection<MissedVersion> findMissedVersions(List<RevisionPeriod> periods) {
        Map<String, List<RevisionPeriod>> histories =
                periods.stream().collect(Collectors.groupingBy(RevisionPeriod::consumer));
        if (histories.size() < 2) {
            return List.of();
        }
        Map<String, Set<String>> consumers = groupByTypeWithoutVersion(periods);
        Map<Key, MissedVersion> found = new LinkedHashMap<>();
        for (RecordedType recorded : traffic.findRecordedTypes(firstMonth)) {
            consumers.getOrDefault(TypeVersion.stripSuffix(recorded.type()), Set.of()).stream()
                    .filter(consumer -> !consumer.equals(recorded.consumer()))
                    .flatMap(consumer ->
                            MissedVersion.find(Objects.requireNonNull(histories.get(consumer)), recorded).stream())
                    .forEach(version -> found.merge(Key.of(version), version, MissedVersion::merge));
        }
        return found.values();
    }

    private static Map<String, Set<String>> groupByTypeWithoutVersion(List<RevisionPeriod> periods) {
        Map<String, Set<String>> consumers = new HashMap<>();
        for (RevisionPeriod period : periods) {
            ConsumerContract contract = period.subscription();
            for (String type : contract == null ? List.<String>of() : contract.types()) {
                consumers
                        .computeIfAbsent(TypeVersion.stripSuffix(type), _ -> new HashSet<>())
                        .add(period.consumer());
            }
        }
        return consumers;
    }

    private Optional<Report> toReport(MissedVersion version) {
        Key key = Key.of(version);
        RevisionPeriod subscribed = version.subscribed();
        if (dismissed.contains(key)) {
            return Optional.empty();
        }
        if (subscribed == null) {
            return isDismissed(key) ? Optional.empty() : Optional.of(new Report(version, null));
        }
        // The count has its own key, so that a replay closes only this period, whereas a dismissal closes the type.
        var period = new Period(
                key.consumer,
                subscribed.number() + ":" + key.cause,
                TextFilter.escape(version.type()),
                version.from(),
                subscribed.from());
        return counter.findMissed(period, _ -> true)
                .filter(_ -> !isDismissed(key))
                .map(missed -> new Report(version, missed));
    }

    private boolean isDismissed(Key key) {
        gapCounts.find(key.consumer, key.cause).ifPresent(_ -> dismissed.add(key));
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
                Key.of(version).cause,
                "The consumer %s %s the type %s".formatted(version.consumer(), predicate, version.type()),
                detail,
                count,
                version.since());
    }
}
