package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.MessageTable.NewMessage;
import dev.eventreceipts.core.rejection.ArrivalTable;
import dev.eventreceipts.core.rejection.ArrivalTable.Arrival;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.outbound.outbox.OrderUpdater.Waiting;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Lets a rejected event run with the {@linkplain ArrivalTable arrival} of its first delivery. Call these methods in a
 * write transaction.
 */
@Component
public class ArrivalKeeper implements ArrivalTable.Listener {

    /**
     * Whether the message {@code m} arrived after the rejection {@code p}. A rejection without a stored arrival has
     * only an instance's time, so for it, the receipt's time must be later too.
     */
    private static final String IS_LATER = """
            (m.arrived_at, m.place) > (p.arrived_at, p.place) and (p.is_stored
                or (select recorded_at from event_receipts_receipt r where r.id = m.receipt) > p.arrived_at)""";

    /** Finds the rejections in whose key a later message is delivered or has been released. */
    private static final String FIND_OVERTAKEN = """
            select p.id from unnest(cast(:id as uuid array), cast(:holds as uuid array),
                cast(:arrived_at as timestamp with time zone array), cast(:place as integer array),
                cast(:is_stored as boolean array)) p (id, holds, arrived_at, place, is_stored)
            where (select %1$s from event_receipts_outbox m where m.ordering_key = p.holds and m.state = (select 'confirmed')
                    order by m.ordering_key desc, m.state desc, m.version desc, m.arrived_at desc, m.place desc limit 1)
                or (select %1$s from event_receipts_outbox m where m.head_of = p.holds and (m.state <> 'dismissed') is true)""".formatted(IS_LATER);

    private final Database database;
    private final ArrivalTable arrivals;
    private final OrderUpdater orderUpdates;
    private final Sequencer sequencer;

    ArrivalKeeper(Database database, ArrivalTable arrivals, OrderUpdater orderUpdates, Sequencer sequencer) {
        this.database = database;
        this.arrivals = arrivals;
        this.orderUpdates = orderUpdates;
        this.sequencer = sequencer;
    }

    /**
     * Gives a producer's retry or correction the arrival of the rejection that holds its key, and wakes the held keys.
     */
    @Override
    public void beforeClosing(List<UUID> rejections) {
        List<Arrival> closing = arrivals.lockHolding(rejections);
        Map<UUID, List<Arrival>> byEvent =
                findArrivalsOfEvents(closing.stream().map(Arrival::rejection).toList());
        Map<Arrival, List<Arrival>> offers = new HashMap<>();
        for (Arrival arrival : closing) {
            offer(
                    offers,
                    byEvent.get(Ids.lowest(arrival.rejection())),
                    Objects.requireNonNull(arrival.key()),
                    other -> Objects.equals(other.key(), arrival.key()));
        }
        handOver(offers);
        wake(closing);
    }

    /** Gives the messages of a replay the arrivals of their rejections, even of those that hold no key. */
    void afterReplay(List<NewMessage> strict) {
        Map<UUID, List<Arrival>> byEvent =
                findArrivalsOfEvents(strict.stream().map(NewMessage::receipt).toList());
        Map<Arrival, List<Arrival>> offers = new HashMap<>();
        for (NewMessage message : strict) {
            UUID key = OutboxMessageTable.orderingKeyOf(
                    message, Objects.requireNonNull(message.verdict().key()));
            offer(
                    offers,
                    byEvent.get(Ids.lowest(message.receipt())),
                    key,
                    arrival -> message.consumer().equals(arrival.consumer()));
        }
        wake(handOver(offers));
    }

    /**
     * The open arrivals by {@link Ids#lowest(UUID)}. An event has several if a retry was rejected for another reason.
     */
    private Map<UUID, List<Arrival>> findArrivalsOfEvents(List<UUID> events) {
        return arrivals.findOfEvents(events).stream()
                .collect(Collectors.groupingBy(arrival -> Ids.lowest(arrival.rejection())));
    }

    /** Offers the earliest of an event's matching arrivals, in this key, in exchange for all of them. */
    private static void offer(
            Map<Arrival, List<Arrival>> offers, @Nullable List<Arrival> ofEvent, UUID key, Predicate<Arrival> matches) {
        List<Arrival> own =
                ofEvent == null ? List.of() : ofEvent.stream().filter(matches).toList();
        if (!own.isEmpty()) {
            offers.put(own.getFirst().withKey(key), own);
        }
    }

    /**
     * Moves waiting messages to the arrivals that their events offer, which asks for a check of their keys. Returns the
     * arrivals that were given up in other keys.
     */
    private List<Arrival> handOver(Map<Arrival, List<Arrival>> offers) {
        if (offers.isEmpty()) {
            return List.of();
        }
        Map<UUID, List<Waiting>> waiting =
                orderUpdates
                        .lockWaitingOf(
                                offers.keySet().stream().map(Arrival::rejection).toList())
                        .stream()
                        .collect(Collectors.groupingBy(message -> Ids.lowest(message.id())));
        Map<UUID, Arrival> moves = new HashMap<>();
        List<Arrival> givenUp = new ArrayList<>();
        Set<UUID> checked = new HashSet<>();
        offers.forEach((arrival, own) -> {
            for (Waiting message : waiting.getOrDefault(Ids.lowest(arrival.rejection()), List.of())) {
                if (message.belongsTo(arrival)) {
                    moves.merge(
                            message.id(),
                            arrival,
                            BinaryOperator.minBy(
                                    Comparator.comparing(Arrival::arrivedAt).thenComparingInt(Arrival::batchIndex)));
                    givenUp.addAll(own);
                    checked.add(message.orderingKey());
                }
            }
        });
        orderUpdates.moveTo(moves);
        arrivals.giveUp(givenUp);
        return givenUp.stream()
                .filter(arrival -> !checked.contains(arrival.key()))
                .toList();
    }

    private void wake(List<Arrival> ended) {
        orderUpdates.requestCheck(ended.stream().map(Arrival::key));
    }

    /**
     * Finds the rejections in whose key an event that arrived later has already run, or is about to. Their consumers
     * release no further message until the caller's transaction has ended.
     */
    public Set<UUID> findOvertaken(Map<Rejection, UUID> keys) {
        if (keys.isEmpty()) {
            return Set.of();
        }
        keys.keySet().stream()
                .map(rejection -> Objects.requireNonNull(rejection.consumer()))
                .distinct()
                .sorted()
                .forEach(sequencer::lock);
        Map<UUID, Arrival> stored =
                findArrivals(keys.keySet().stream().map(Rejection::id).toList());
        return findOvertaken(
                keys.entrySet().stream()
                        .map(each -> toArrival(each.getKey(), each.getValue(), stored))
                        .toList(),
                stored);
    }

    /**
     * Finds the events that a replay would send in strict order after a later event of their key. It locks nothing.
     *
     * @param events each with its time of arrival
     * @return the ids that their receipts have or would have
     */
    public Set<UUID> findLate(List<Candidate.Valid> events) {
        List<Arrival> wanted = new ArrayList<>();
        for (Candidate.Valid event : events) {
            for (Verdict.Accepted verdict : event.acceptances()) {
                verdict.findStrictKey()
                        .ifPresent(key -> wanted.add(new Arrival(
                                event.receiptId(verdict),
                                verdict.consumer(),
                                null,
                                key.order().idOf(verdict.consumer(), event.event(), key.value()),
                                Objects.requireNonNull(event.arrivedAt()),
                                0)));
            }
        }
        Map<UUID, List<Arrival>> byEvent =
                findArrivalsOfEvents(wanted.stream().map(Arrival::rejection).toList());
        Map<UUID, Arrival> stored = new HashMap<>();
        for (Arrival each : wanted) {
            byEvent.getOrDefault(Ids.lowest(each.rejection()), List.of()).stream()
                    .filter(arrival -> Objects.equals(arrival.consumer(), each.consumer()))
                    .findFirst()
                    .ifPresent(arrival -> stored.put(
                            each.rejection(),
                            new Arrival(
                                    each.rejection(),
                                    each.consumer(),
                                    null,
                                    each.key(),
                                    arrival.arrivedAt(),
                                    arrival.batchIndex())));
        }
        return wanted.isEmpty()
                ? Set.of()
                : findOvertaken(
                        wanted.stream()
                                .map(each -> stored.getOrDefault(each.rejection(), each))
                                .toList(),
                        stored);
    }

    /**
     * Lets locked rejections hold the keys that a changed contract reads. A rejection holds nothing if a later event of
     * its new key has already run.
     */
    public void renewHolds(Map<Rejection, UUID> keys) {
        Map<UUID, Arrival> stored =
                findArrivals(keys.keySet().stream().map(Rejection::id).toList());
        List<Arrival> changed = keys.entrySet().stream()
                .map(each -> toArrival(each.getKey(), each.getValue(), stored))
                .filter(arrival -> !arrival.equals(stored.get(arrival.rejection())))
                .toList();
        Set<UUID> overtaken = findOvertaken(changed, stored);
        List<Arrival> former = changed.stream()
                .map(arrival -> stored.get(arrival.rejection()))
                .filter(Objects::nonNull)
                .toList();
        arrivals.move(Stream.concat(
                        changed.stream().filter(arrival -> !overtaken.contains(arrival.rejection())),
                        former.stream()
                                .filter(arrival -> overtaken.contains(arrival.rejection()))
                                .map(arrival -> arrival.withKey(null)))
                .toList());
        wake(former);
    }

    /** Ends the holds and the arrivals of locked rejections whose consumer has left the order {@code STRICT}. */
    public void endHolds(List<UUID> rejections) {
        List<Arrival> former = arrivals.findOpen(rejections);
        arrivals.forget(former);
        wake(former);
    }

    private Map<UUID, Arrival> findArrivals(List<UUID> rejections) {
        return arrivals.findOpen(rejections).stream().collect(Collectors.toMap(Arrival::rejection, arrival -> arrival));
    }

    private static Arrival toArrival(Rejection rejection, UUID key, Map<UUID, Arrival> stored) {
        Arrival own = stored.get(rejection.id());
        return own == null
                ? new Arrival(
                        rejection.id(), rejection.consumer(), rejection.event().type(), key, rejection.firstSeenAt(), 0)
                : own.withKey(key);
    }

    private Set<UUID> findOvertaken(List<Arrival> wanted, Map<UUID, Arrival> stored) {
        return database.shared()
                .sql(FIND_OVERTAKEN)
                .params(ArrivalTable.toRows(wanted)
                        .column("is_stored", Boolean.class, arrival -> stored.containsKey(arrival.rejection()))
                        .asArrays(""))
                .query(SqlValues.ID)
                .set();
    }
}
