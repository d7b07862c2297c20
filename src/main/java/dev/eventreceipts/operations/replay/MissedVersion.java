package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.TypeVersion;
import dev.eventreceipts.core.revision.RevisionPeriod;
import dev.eventreceipts.core.traffic.Traffic.RecordedType;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Events that others have recorded while a consumer subscribed only to another version of their type, such as
 * {@code pay.v2} for a consumer of {@code pay.v1}.
 *
 * @param ownType the version that the consumer had instead
 * @param from when the consumer began to subscribe to the other version only. The first receipt may be later than the
 *     first event, because an event can be stored as a rejection before a replay records it
 * @param since when the first of the missed events was recorded, approximately
 * @param month the first month of the traffic statistics that shows the events
 * @param subscribed the consumer's first revision with the type; null if the consumer still misses the type
 */
record MissedVersion(
        String consumer,
        String type,
        String ownType,
        Instant from,
        Instant since,
        LocalDate month,
        @Nullable RevisionPeriod subscribed) {

    /** Compares the recorded types with the consumers' revisions, and returns the oldest finding first. */
    static Collection<MissedVersion> findAll(List<RevisionPeriod> periods, Supplier<List<RecordedType>> types) {
        Map<String, List<RevisionPeriod>> histories =
                periods.stream().collect(Collectors.groupingBy(RevisionPeriod::consumer));
        if (histories.size() < 2) {
            return List.of();
        }
        Map<String, Set<String>> consumers = groupByTypeWithoutVersion(periods);
        Map<List<String>, MissedVersion> found = new LinkedHashMap<>();
        for (RecordedType recorded : types.get()) {
            consumers.getOrDefault(TypeVersion.stripSuffix(recorded.type()), Set.of()).stream()
                    .filter(consumer -> !consumer.equals(recorded.consumer()))
                    .flatMap(consumer -> find(Objects.requireNonNull(histories.get(consumer)), recorded).stream())
                    .forEach(version ->
                            found.merge(List.of(version.consumer, version.type), version, MissedVersion::merge));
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

    /** @param history the periods of one consumer, oldest first */
    private static Optional<MissedVersion> find(List<RevisionPeriod> history, RecordedType recorded) {
        List<Boolean> subscribes = history.stream()
                .map(period -> period.subscribesTo(recorded.type(), recorded.producer()))
                .toList();
        int last = history.size() - 1;
        if (subscribes.get(last)) {
            // A period between two subscriptions is a SubscriptionGap, which has an incident of its own.
            int first = subscribes.indexOf(true);
            return findIn(history.subList(0, first), recorded, history.get(first));
        }
        if (findOtherVersion(history.get(last), recorded.type(), recorded.producer())
                .isEmpty()) {
            return Optional.empty();
        }
        return findIn(history.subList(subscribes.lastIndexOf(true) + 1, last + 1), recorded, null);
    }

    private static Optional<MissedVersion> findIn(
            List<RevisionPeriod> periods, RecordedType recorded, @Nullable RevisionPeriod subscribed) {
        List<RevisionPeriod> missing = periods.stream()
                .filter(period -> findOtherVersion(period, recorded.type(), recorded.producer())
                        .isPresent())
                .toList();
        return missing.stream()
                .filter(period -> recorded.first().isBefore(period.to())
                        && !recorded.last().isBefore(period.from()))
                .findFirst()
                .map(period -> new MissedVersion(
                        period.consumer(),
                        recorded.type(),
                        findOtherVersion(missing.getLast(), recorded.type(), recorded.producer())
                                .orElseThrow(),
                        missing.getFirst().from(),
                        Collections.max(List.of(period.from(), recorded.first())),
                        recorded.month(),
                        subscribed));
    }

    /** Finds the version of this type that the revision names instead; empty if it subscribes to the type itself. */
    static Optional<String> findOtherVersion(RevisionPeriod period, String type, @Nullable String producer) {
        ConsumerContract contract = period.subscription();
        if (contract == null || contract.subscribesTo(type, producer)) {
            return Optional.empty();
        }
        String withoutVersion = TypeVersion.stripSuffix(type);
        return contract.types().stream()
                .filter(own -> TypeVersion.stripSuffix(own).equals(withoutVersion))
                .filter(own -> contract.subscribesTo(own, producer))
                .findFirst();
    }

    /** Combines two findings for one consumer and type. The type is missed as long as one producer's events are. */
    MissedVersion merge(MissedVersion other) {
        boolean endsLater =
                subscribed == null || (other.subscribed != null && subscribed.number() >= other.subscribed.number());
        MissedVersion later = endsLater ? this : other;
        return new MissedVersion(
                consumer,
                type,
                later.ownType,
                Collections.min(List.of(from, other.from)),
                Collections.min(List.of(since, other.since)),
                Collections.min(List.of(month, other.month)),
                later.subscribed);
    }
}
