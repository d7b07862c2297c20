package dev.eventreceipts.outbox;

import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.database.Database;
import dev.eventreceipts.outbox.OutboxMessages.Cause;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/**
 * Keeps messages with the present target of their consumer. A message names the target that its contract had when the
 * event was recorded. After {@code deliver-to} has changed, the old target's worker leaves the message alone, and this
 * class moves it to the new target.
 *
 * <p>Refused and uncertain messages stay with the target that failed until somebody retries them. Messages whose
 * consumer has no target stay where they are, and are shown as an outage.
 */
@Component
class MessageRoutes {

    private static final int BATCH = 1_000;
    private static final int BATCHES_PER_RUN = 20;

    /** The key of the index {@code outbox_by_route}. */
    private static final String ROUTE = "keeps_data, state, target, consumer";

    /** The messages of a route. With "consumer = ?", PostgreSQL would search a large route in the table itself. */
    private static final String ON_ROUTE = "keeps_data = ? and state = ? and target = ? and consumer between ? and ?";

    private static final Logger log = LoggerFactory.getLogger(MessageRoutes.class);

    private final ContractRegistry contracts;
    private final Database database;
    private final JdbcTemplate jdbc;

    /** The consumers that the log has named as having no target. */
    private Set<String> reported = Set.of();

    /** The messages of a consumer that name the same target and have the same state. */
    private record Route(boolean keepsData, String state, String target, String consumer) {}

    MessageRoutes(ContractRegistry contracts, Database database, JdbcTemplate jdbc) {
        this.contracts = contracts;
        this.database = database;
        this.jdbc = jdbc;
    }

    /** The consumers whose contracts name this target now. */
    List<String> findConsumersOf(String target) {
        return contracts.current().all().stream()
                .filter(contract -> target.equals(contract.deliverTo()))
                .map(ConsumerContract::id)
                .toList();
    }

    /** The consumers whose contracts name any target now. */
    List<String> findConsumersWithTarget() {
        return contracts.current().all().stream()
                .filter(contract -> contract.deliverTo() != null)
                .map(ConsumerContract::id)
                .toList();
    }

    /** Null if the consumer has no contract, or if its contract names no target. */
    @Nullable
    String findTargetOf(String consumer) {
        return contracts
                .current()
                .find(consumer)
                .map(ConsumerContract::deliverTo)
                .orElse(null);
    }

    @Scheduled(fixedDelay = 3, timeUnit = TimeUnit.SECONDS)
    void moveMessages() {
        try {
            List<Route> routes = findRoutes(List.of("pending", "sending"));
            for (Route route : routes) {
                String target = findTargetOf(route.consumer);
                if (target != null && !target.equals(route.target)) {
                    move(route, target);
                }
            }
            reportConsumersWithoutTarget(routes);
        } catch (DataAccessException | TransactionException e) {
            log.debug("Messages are moved later", e);
        }
    }

    private void move(Route route, String target) {
        int moved = 0;
        for (int batches = 0; batches < BATCHES_PER_RUN && moved == batches * BATCH; batches++) {
            moved += moveBatch(route, target);
        }
        if (moved > 0) {
            log.info("{} events of {} go to {} now, instead of {}", moved, route.consumer, target, route.target);
        }
    }

    /**
     * A pending message starts afresh with its new target. One that is being sent moves only after its claim has ended,
     * and the new target's worker then treats it as an attempt without a result.
     */
    private int moveBatch(Route route, String target) {
        boolean isPending = route.state.equals("pending");
        String afresh = isPending ? ", due_at = current_timestamp, attempts = 0, retry = false, failed_at = null" : "";
        String expired = isPending ? "" : "and due_at < current_timestamp";
        String sql = """
                update event_receipts_outbox set target = ? %s
                where receipt = any(array(select receipt from event_receipts_outbox where %s %s
                    order by %s limit ? for update skip locked))""".formatted(afresh, ON_ROUTE, expired, ROUTE);
        return database.inWriteTransaction(() -> jdbc.update(
                sql, target, route.keepsData, route.state, route.target, route.consumer, route.consumer, BATCH));
    }

    private void reportConsumersWithoutTarget(List<Route> routes) {
        Set<String> withoutTarget = routes.stream()
                .map(Route::consumer)
                .filter(consumer -> findTargetOf(consumer) == null)
                .collect(Collectors.toSet());
        for (String consumer : withoutTarget) {
            if (!reported.contains(consumer)) {
                log.warn(
                        "Events of the consumer {} wait, because it has no target. Add deliver-to to a contract with"
                                + " this id, or dismiss the events",
                        consumer);
            }
        }
        reported = withoutTarget;
    }

    /** One cause for each target and consumer with unfinished messages that have nowhere to go. */
    List<Cause> findCausesWithoutTarget() {
        Map<List<String>, Cause> causes = new LinkedHashMap<>();
        for (Route route : findRoutes(OutboxMessages.UNFINISHED)) {
            if (findTargetOf(route.consumer) == null) {
                count(route).forEach(cause -> causes.merge(List.of(route.target, route.consumer), cause, Cause::plus));
            }
        }
        return List.copyOf(causes.values());
    }

    /** Returns nothing if the route's messages have gone in the meantime. */
    private List<Cause> count(Route route) {
        String result = "the consumer %s has no target".formatted(route.consumer);
        return jdbc.query(
                """
                select count(*), min(changed_at)
                from (select changed_at from event_receipts_outbox where %s order by %s limit ?) counted
                having count(*) > 0""".formatted(ON_ROUTE, ROUTE),
                (row, number) -> new Cause(
                        route.target,
                        result,
                        row.getLong(1),
                        route.state.equals("refused") ? row.getLong(1) : 0,
                        route.state.equals("uncertain") ? row.getLong(1) : 0,
                        row.getObject(2, OffsetDateTime.class).toInstant(),
                        route.consumer),
                route.keepsData,
                route.state,
                route.target,
                route.consumer,
                route.consumer,
                OutboxMessages.MAX_DETAIL);
    }

    /** Jumps from each route to the next in the index, so a backlog costs nothing. */
    private List<Route> findRoutes(List<String> states) {
        List<Route> routes = new ArrayList<>();
        for (String state : states) {
            for (boolean keepsData : List.of(false, true)) {
                Route beforeFirst = new Route(keepsData, state, "", "");
                for (Route route = findNext(beforeFirst); route != null; route = findNext(route)) {
                    routes.add(route);
                }
            }
        }
        return routes;
    }

    private @Nullable Route findNext(Route last) {
        List<Route> next = jdbc.query(
                """
                select target, consumer from event_receipts_outbox
                where keeps_data = ? and state = ? and (target, consumer) > (?, ?) and consumer is not null
                order by %s limit 1""".formatted(ROUTE),
                (row, number) -> new Route(last.keepsData, last.state, row.getString(1), row.getString(2)),
                last.keepsData,
                last.state,
                last.target,
                last.consumer);
        return next.isEmpty() ? null : next.get(0);
    }
}
