package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.InstanceTable;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.web.CappedCount;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Makes messages follow their consumer to its current target. A message names the target that its contract had when the
 * event was recorded. After {@code deliver-to} has changed, the old target's worker leaves the message alone, and this
 * class moves it to the new target.
 *
 * <p>Failed and uncertain messages stay with the target that failed until somebody retries them. If a consumer has no
 * target, or no running instance has its target, its messages stay where they are and are shown as an incident.
 */
@Component
class MessageRouter {

    private static final int BATCH = 1_000;
    private static final int BATCHES_PER_RUN = 20;

    private static final Logger log = LoggerFactory.getLogger(MessageRouter.class);

    private final ContractRegistry contracts;
    private final InstanceTable instances;
    private final Database database;
    private final JdbcClient jdbc;
    private final MessageUpdater updates;

    private final Pacer searches = new Pacer(System::nanoTime);

    /** The missing targets that have been logged, so that each is logged once. */
    private Set<MissingTarget> reported = Set.of();

    MessageRouter(
            ContractRegistry contracts,
            InstanceTable instances,
            Database database,
            JdbcTemplate jdbc,
            MessageUpdater updates) {
        this.contracts = contracts;
        this.instances = instances;
        this.database = database;
        this.jdbc = JdbcClient.create(jdbc);
        this.updates = updates;
    }

    /**
     * The consumers whose active contracts name this target. Leaves out a listener if this instance's code differs from
     * the contract that is active in the database, so that an instance with the right code sends its messages.
     */
    List<ConsumerContract> findConsumersOf(String target) {
        return contracts.freshIfAvailable().all().stream()
                .filter(contract -> target.equals(contract.deliverTo()) && !contracts.hasOtherListener(contract.id()))
                .toList();
    }

    /** The consumers whose active contracts name any target. */
    List<String> findConsumersWithTarget() {
        return contracts.freshIfAvailable().all().stream()
                .filter(contract -> contract.deliverTo() != null)
                .map(ConsumerContract::id)
                .toList();
    }

    /** The consumers that have pending messages for this target, whatever their contracts say. */
    List<String> findConsumersWithPending(String target) {
        return findRoutes(List.of(MessageState.PENDING)).stream()
                .filter(route -> route.target().equals(target))
                .map(Route::consumer)
                .toList();
    }

    /** Null if the consumer has no contract, or if its contract names no target. */
    @Nullable
    String findTargetOf(String consumer) {
        return contracts
                .freshIfAvailable()
                .find(consumer)
                .map(ConsumerContract::deliverTo)
                .orElse(null);
    }

    /**
     * Rejects a mistyped name in a filter, which would silently match nothing. A former consumer or target is known
     * while it has messages.
     *
     * @throws ProblemException with 400 if a name is given and unknown
     */
    void requireKnown(@Nullable String consumer, @Nullable String target) {
        List<Route> routes = findRoutes(List.of(MessageState.values()));
        ProblemType.INVALID_PARAMETER.throwIf(
                consumer != null
                        && contracts.history(consumer).revisions().isEmpty()
                        && routes.stream().map(Route::consumer).noneMatch(consumer::equals),
                "There is no consumer with this id.");
        ProblemType.INVALID_PARAMETER.throwIf(
                target != null
                        && !findAvailableTargets().contains(target)
                        && routes.stream().map(Route::target).noneMatch(target::equals),
                "There is no target with this name.");
    }

    @Scheduled(fixedDelay = 3, timeUnit = TimeUnit.SECONDS)
    void moveMessages() {
        if (!searches.isDue()) {
            return;
        }
        List<Route> routes = searches.run(() -> findRoutes(MessageState.ON_THE_WAY));
        for (Route route : routes) {
            String target = findTargetOf(route.consumer());
            if (target != null && !target.equals(route.target())) {
                move(route, target);
            }
        }
        reportMisspeltTargets(routes);
    }

    private void move(Route route, String target) {
        int moved = 0;
        for (int i = 0; i < BATCHES_PER_RUN; i++) {
            int batch = database.inWriteTransaction(() -> updates.move(route, target, BATCH));
            moved += batch;
            if (batch < BATCH) {
                break;
            }
        }
        if (moved > 0) {
            log.info(
                    "{} events of the consumer {} now go to {} instead of {}",
                    moved,
                    route.consumer(),
                    target,
                    route.target());
        }
    }

    /**
     * Warns about consumers whose target no running instance has, so that a misspelt {@code deliver-to} is noticed
     * before the first event. Once the consumer has waiting messages, an incident reports the problem instead.
     */
    private void reportMisspeltTargets(List<Route> routes) {
        Set<String> available = findAvailableTargets();
        Set<MissingTarget> missing = findConsumersWithTarget().stream()
                .filter(consumer ->
                        routes.stream().noneMatch(route -> route.consumer().equals(consumer)))
                .flatMap(consumer -> findMissingTarget(consumer, available).stream())
                .collect(Collectors.toSet());
        for (MissingTarget each : missing) {
            if (!reported.contains(each)) {
                log.warn(
                        "Events of the consumer {} cannot be delivered: {}. {}",
                        each.consumer(),
                        each.cause(),
                        each.fix());
            }
        }
        reported = missing;
    }

    /**
     * Counts the unfinished messages that cannot be sent because their consumer has no available target. Returns one
     * {@link Cause} for each target and consumer.
     */
    List<Cause> findCausesWithoutTarget() {
        Set<String> available = findAvailableTargets();
        List<Cause> causes = new ArrayList<>();
        for (Route route : findRoutes(MessageState.UNFINISHED)) {
            findMissingTarget(route.consumer(), available)
                    .ifPresent(missing -> causes.addAll(countAsCause(route, missing)));
        }
        return Cause.merge(causes);
    }

    private Set<String> findAvailableTargets() {
        return instances.list().stream()
                .flatMap(instance -> instance.metadata().targets().stream())
                .collect(Collectors.toSet());
    }

    Optional<MissingTarget> findMissingTarget(String consumer) {
        return findMissingTarget(consumer, findAvailableTargets());
    }

    private Optional<MissingTarget> findMissingTarget(String consumer, Set<String> available) {
        String target = findTargetOf(consumer);
        return target != null && available.contains(target)
                ? Optional.empty()
                : Optional.of(new MissingTarget(consumer, target));
    }

    /**
     * Counts the messages of one {@link Route} whose target is missing. Returns one {@link Cause}, or an empty list if
     * those messages are gone by now.
     */
    private List<Cause> countAsCause(Route route, MissingTarget missing) {
        return jdbc.sql("""
                        select count(*), count(failed_at), min(changed_at) as since
                        from (select changed_at, failed_at %s) counted
                        having count(*) > 0""".formatted(Route.FROM_COUNTED))
                .params(route.parameters())
                .query((row, number) -> new Cause(
                        route.target(),
                        route.consumer(),
                        missing.cause(),
                        OutcomeCounts.of(route.state().toOutcome(true), new CappedCount(row.getLong(2)))
                                .plus(OutcomeCounts.of(
                                        route.state().toOutcome(false),
                                        new CappedCount(row.getLong(1) - row.getLong(2)))),
                        SqlValues.readInstant(row, "since"),
                        missing,
                        false))
                .list();
    }

    /**
     * Finds each combination of state, target and consumer (a {@link Route}) that has messages in these states. It
     * skips from each route to the next in the index, so its cost does not grow with the backlog.
     */
    List<Route> findRoutes(List<MessageState> states) {
        List<Route> beforeFirst = states.stream()
                .flatMap(state -> Stream.of(new Route(false, state, "", ""), new Route(true, state, "", "")))
                .toList();
        List<Route> routes = new ArrayList<>();
        for (List<Route> next = findNext(beforeFirst); !next.isEmpty(); next = findNext(next)) {
            routes.addAll(next);
        }
        return routes;
    }

    /**
     * For each given {@link Route}, finds the next target and consumer in the index with the same state and retention
     * flag, if there is one. The subquery hides the state from PostgreSQL, which may choose any index for a state that
     * its statistics do not know.
     */
    private List<Route> findNext(List<Route> routes) {
        String next = """
                (select %1$s from event_receipts_outbox
                where retains_data = ? and state = (select cast(? as varchar)) and (target, consumer) > (?, ?)
                order by %1$s limit 1)""".formatted(Route.INDEX_KEY);
        return jdbc.sql(String.join(" union all ", Collections.nCopies(routes.size(), next)))
                .params(routes.stream()
                        .flatMap(last -> Stream.<Object>of(
                                last.retainsData(), last.state().toString(), last.target(), last.consumer()))
                        .toList())
                .query((row, number) -> new Route(
                        row.getBoolean(1), MessageState.parse(row.getString(2)), row.getString(3), row.getString(4)))
                .list();
    }
}
