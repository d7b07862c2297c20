package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.outbound.outbox.MessageQueries.Group;
import dev.eventreceipts.support.web.CappedCount;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** Tells operators how the targets are doing, and why messages fail. */
@Component
public class TargetStatusService {

    private static final int MAX_CAUSES = 10;

    private final Outbox outbox;
    private final MessageQueries counts;
    private final MessageRepository messages;
    private final MessageRouter routes;
    private final ContractRegistry contracts;
    private final Clock clock;
    private final PauseService pauses;

    TargetStatusService(
            Outbox outbox,
            MessageQueries counts,
            MessageRepository messages,
            MessageRouter routes,
            ContractRegistry contracts,
            Clock clock,
            PauseService pauses) {
        this.contracts = contracts;
        this.outbox = outbox;
        this.counts = counts;
        this.messages = messages;
        this.routes = routes;
        this.clock = clock;
        this.pauses = pauses;
    }

    /** All targets in the order of their names, also those that are no longer configured and still have messages. */
    public List<TargetStatus> findAll() {
        List<Group> groups = counts.findGroups(MessageState.UNFINISHED);
        Set<String> names = new TreeSet<>(outbox.targetNames());
        groups.forEach(group -> names.add(group.target()));
        List<Cause> failures = groups.isEmpty() ? List.of() : counts.countFailures();
        return names.stream().map(name -> findStatus(name, groups, failures)).toList();
    }

    /** One target. All counts are zero if there is no such target. */
    public TargetStatus find(String target) {
        List<Group> groups = counts.findGroups(MessageState.UNFINISHED);
        return findStatus(target, groups, groups.isEmpty() ? List.of() : counts.countFailures());
    }

    private TargetStatus findStatus(String target, List<Group> groups, List<Cause> failures) {
        Instant oldestPending = groups.stream()
                .filter(group -> group.target().equals(target) && group.state() == MessageState.PENDING)
                .map(Group::since)
                .findFirst()
                .orElse(null);
        Instant hourAgo = clock.instant().minus(Duration.ofHours(1));
        CappedCount onTheWay = counts.count(target, MessageState.ON_THE_WAY);
        return new TargetStatus(
                target,
                outbox.isCircuitBreakerOpen(target) && onTheWay.value() > 0,
                Cause.sum(failures.stream()
                                .filter(cause -> cause.target().equals(target))
                                .toList())
                        .withPendingAmong(onTheWay),
                oldestPending,
                counts.countChangedSince(target, List.of(MessageState.CONFIRMED), hourAgo),
                counts.countChangedSince(target, List.of(MessageState.SUPERSEDED), hourAgo));
    }

    /** Groups the undelivered messages of all targets by reason, in the order of {@link TargetFailures#causes}. */
    private List<Cause> findCauses() {
        Stream<Cause> retriedFirst = counts.countFailures().stream()
                .sorted(Cause.LARGEST_FIRST)
                .sorted(Comparator.comparing(cause -> cause.counts().retrying().value() == 0));
        return Stream.concat(routes.findCausesWithoutTarget().stream(), retriedFirst)
                .toList();
    }

    /** How many unfinished messages each consumer has. Consumers without any are left out. */
    public Map<String, OutcomeCounts> countByConsumer() {
        List<Route> unfinished = routes.findRoutes(MessageState.UNFINISHED);
        List<Cause> failures = unfinished.isEmpty() ? List.of() : counts.countFailures();
        return unfinished.stream()
                .map(Route::consumer)
                .distinct()
                .collect(Collectors.toMap(consumer -> consumer, consumer -> count(consumer, unfinished, failures)));
    }

    private OutcomeCounts count(String consumer, List<Route> unfinished, List<Cause> failures) {
        CappedCount onTheWay = counts.countOnTheWay(consumer, unfinished);
        return Cause.sum(Cause.ofConsumer(consumer, failures)).withPendingAmong(onTheWay);
    }

    /** Returns the consumer's backlog. It counts only this consumer's messages, even if others share its target. */
    public Backlog findBacklog(String consumer) {
        List<Route> unfinished = routes.findRoutes(MessageState.UNFINISHED);
        List<Cause> causes = unfinished.isEmpty() ? List.of() : Cause.ofConsumer(consumer, counts.countFailures());
        List<Backlog.Failure> failures =
                causes.stream().limit(MAX_CAUSES).map(this::addExample).toList();
        String target = routes.findTargetOf(consumer);
        List<BlockedKey> blocked = Stream.ofNullable(target)
                .flatMap(name -> findBlockedKeys(name).stream())
                .filter(key ->
                        key.head().consumer().equals(consumer) && key.pending().value() > 0)
                .toList();
        return new Backlog(
                consumer,
                count(consumer, unfinished, causes),
                failures,
                causes.size() - failures.size(),
                blocked,
                target == null
                        ? null
                        : counts.findFirstDue(target, List.of(consumer)).orElse(null),
                routes.findMissingTarget(consumer).orElse(null),
                pauses.findPaused().contains(consumer));
    }

    private Backlog.Failure addExample(Cause cause) {
        OutboxMessage newest =
                counts.findNewestFailure(cause).flatMap(messages::findById).orElse(null);
        return new Backlog.Failure(cause, outbox.describeDestination(cause.target()), newest);
    }

    /** The consumers with unfinished messages for a target, first those that need a decision. */
    public List<String> findConsumersWithBacklog(String target) {
        return routes.findRoutes(MessageState.UNFINISHED).stream()
                .filter(route -> route.target().equals(target))
                .sorted(Comparator.comparing(route -> MessageState.ON_THE_WAY.contains(route.state())))
                .map(Route::consumer)
                .distinct()
                .toList();
    }

    /** The failures of those targets that have any. */
    public List<TargetFailures> findFailuresOf(List<TargetStatus> targets) {
        Map<String, List<Cause>> causes = findCauses().stream().collect(Collectors.groupingBy(Cause::target));
        return targets.stream()
                .filter(target -> causes.containsKey(target.name()))
                .map(target -> describe(target, causes.getOrDefault(target.name(), List.of())))
                .toList();
    }

    private TargetFailures describe(TargetStatus target, List<Cause> causes) {
        String name = target.name();
        List<MessageView> lastFailed = messages.findTop5ByTargetAndFailedAtNotNullOrderByFailedAtDesc(name).stream()
                .map(OutboxMessage::view)
                .toList();
        List<BlockedKey> blocked = findBlockedKeys(name);
        Instant next = counts.findFirstDue(name, routes.findConsumersWithPending(name))
                .orElseGet(() -> isStillSending(target, blocked) ? clock.instant() : null);
        return new TargetFailures(target, causes, blocked, next, lastFailed);
    }

    /**
     * Whether another attempt will follow although no message is pending. That is possible because messages may be
     * waiting behind their key, without a due time, or may be being sent.
     */
    private boolean isStillSending(TargetStatus target, List<BlockedKey> blocked) {
        return blocked.isEmpty()
                ? target.unfinished().onTheWay().value() > 0
                : counts.count(target.name(), List.of(MessageState.SENDING)).value() > 0;
    }

    private List<BlockedKey> findBlockedKeys(String target) {
        boolean isStrict = contracts.freshIfAvailable().all().stream()
                .filter(contract -> target.equals(contract.deliverTo()))
                .map(ConsumerContract::order)
                .anyMatch(order -> order != null && order.mode() == EventOrder.STRICT);
        if (!isStrict) {
            // Only strict order blocks keys. Without it, the query would read all failed messages and find nothing.
            return List.of();
        }
        return messages.findBlocking(target).stream()
                .map(head -> new BlockedKey(
                        messages.findWithDataById(head.id())
                                .flatMap(loaded -> loaded.findKey(contracts.freshIfAvailable()))
                                .orElse(""),
                        head.view(),
                        counts.countWaiting(Objects.requireNonNull(head.headOf()))))
                .toList();
    }
}
