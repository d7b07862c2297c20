package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ConsumerContract;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A period in which a consumer did not subscribe to events to which it subscribed both before and afterwards, as during
 * a rollback. A condition that a rollback has added interrupts a subscription too. Any other new condition is intended.
 *
 * @param before the last revision that had the subscription
 * @param first the first revision without it
 * @param after the revision that has restored it
 */
public record SubscriptionGap(RevisionPeriod before, RevisionPeriod first, RevisionPeriod after) {

    /** @param periods those of one consumer, oldest first */
    static List<SubscriptionGap> findAll(List<RevisionPeriod> periods) {
        // A prefix stands for its types that no revision names, and the empty name for such producers.
        Set<String> types = new HashSet<>();
        Set<String> producers = new HashSet<>(Set.of(""));
        for (RevisionPeriod period : periods) {
            ConsumerContract subscription = period.subscription();
            if (subscription != null) {
                types.addAll(subscription.types());
                producers.addAll(subscription.from());
            }
        }
        Set<SubscriptionGap> gaps = new LinkedHashSet<>();
        types.forEach(type -> producers.forEach(producer -> gaps.addAll(find(periods, type, producer))));
        return List.copyOf(gaps);
    }

    private static List<SubscriptionGap> find(List<RevisionPeriod> periods, String type, String producer) {
        List<SubscriptionGap> gaps = new ArrayList<>();
        int previous = -1;
        for (int i = 0; i < periods.size(); i++) {
            if (periods.get(i).subscribesTo(type, producer)) {
                if (previous >= 0 && previous < i - 1) {
                    gaps.add(new SubscriptionGap(periods.get(previous), periods.get(previous + 1), periods.get(i)));
                }
                previous = i;
                findReturnAfterRollback(periods, i, type, producer).ifPresent(gaps::add);
            }
        }
        return gaps;
    }

    /**
     * Finds the gap that begins at this index with a rollback to further conditions, and that ends without one of them.
     */
    private static Optional<SubscriptionGap> findReturnAfterRollback(
            List<RevisionPeriod> periods, int index, String type, String producer) {
        RevisionPeriod rollback = periods.get(index);
        if (!rollback.isRollback() || !periods.get(index - 1).subscribesTo(type, producer)) {
            return Optional.empty();
        }
        return periods.stream()
                .skip(index + 1L)
                .filter(later -> later.subscribesTo(type, producer))
                .map(later -> new SubscriptionGap(periods.get(index - 1), rollback, later))
                .filter(gap -> gap.hasFurtherCondition(type))
                .findFirst();
    }

    private boolean hasFurtherCondition(String type) {
        return first.isRollback()
                && first.outline().conditionsOf(type).stream()
                        .anyMatch(condition ->
                                !before.outline().conditionsOf(type).contains(condition)
                                        && !after.outline().conditionsOf(type).contains(condition));
    }

    public String consumer() {
        return first.consumer();
    }

    public Instant from() {
        return first.from();
    }

    public Instant to() {
        return after.from();
    }

    /** Whether events of this type and producer are among those whose subscription was interrupted. */
    public boolean concerns(String type, @Nullable String producer) {
        return before.subscribesTo(type, producer)
                && (!first.subscribesTo(type, producer) || hasFurtherCondition(type))
                && after.subscribesTo(type, producer);
    }
}
