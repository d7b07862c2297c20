package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.ledger.MessageTable.NewMessage;
import dev.eventreceipts.core.rejection.PlaceTable;
import dev.eventreceipts.core.rejection.PlaceTable.Place;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.springframework.stereotype.Component;

/**
 * Lets a rejected event run in the {@linkplain PlaceTable place} of its first arrival. Call these methods in a write
 * transaction.
 */
@Component
public class PlaceKeeper implements PlaceTable.Listener {

    /**
     * Finds a message that arrived after a rejection, and that is delivered or has been released. A rejection from an
     * earlier build has only an instance's time, so for it, the receipt's time must be later too.
     */
    private static final String FIND_LATER_RUN = """
            select 1 from (
                (select receipt, arrived_at, place from event_receipts_outbox
                    where ordering_key = :key and state = (select 'confirmed')
                    order by ordering_key desc, state desc, version desc, arrived_at desc, place desc limit 1)
                union all
                (select receipt, arrived_at, place from event_receipts_outbox where head_of = :key and (state <> 'dismissed') is true)) m
            where (m.arrived_at, m.place) > (:arrivedAt, :index) and (:hasPlace
                or (select recorded_at from event_receipts_receipt r where r.id = m.receipt) > :arrivedAt)""";

    private final Database database;
    private final PlaceTable places;
    private final MessageUpdater updates;
    private final Sequencer sequencer;

    PlaceKeeper(Database database, PlaceTable places, MessageUpdater updates, Sequencer sequencer) {
        this.database = database;
        this.places = places;
        this.updates = updates;
        this.sequencer = sequencer;
    }

    /**
     * Gives a producer's retry or correction the place of the rejection that holds its key, and wakes the held keys.
     */
    @Override
    public void beforeClosing(List<UUID> rejections) {
        List<Place> closing = places.lockHolding(rejections);
        List<Place> ofEvents =
                places.findOfEvents(closing.stream().map(Place::rejection).toList());
        for (Place place : closing) {
            handOver(
                    ofEvents,
                    place.rejection(),
                    Objects.requireNonNull(place.key()),
                    other -> Objects.equals(other.key(), place.key()));
        }
        wake(closing);
    }

    /** Gives the messages of a replay the places of their rejections, even of those that hold no key. */
    void afterReplay(List<NewMessage> strict) {
        List<Place> ofEvents =
                places.findOfEvents(strict.stream().map(NewMessage::receipt).toList());
        for (NewMessage message : strict) {
            UUID key = OutboxMessageTable.orderingKeyOf(
                    message, Objects.requireNonNull(message.verdict().key()));
            wake(handOver(
                    ofEvents, message.receipt(), key, place -> place.consumer().equals(message.consumer())));
        }
    }

    /**
     * Moves an event's waiting message to the earliest of the event's matching places, and returns those if it has. An
     * event has several if a retry was rejected for another reason.
     */
    private List<Place> handOver(List<Place> candidates, UUID event, UUID key, Predicate<Place> matches) {
        List<Place> own = candidates.stream()
                .filter(place -> Ids.lowest(place.rejection()).equals(Ids.lowest(event)))
                .filter(matches)
                .toList();
        if (own.isEmpty() || !updates.moveTo(own.getFirst(), key)) {
            return List.of();
        }
        places.giveUp(own);
        return own;
    }

    private void wake(List<Place> ended) {
        ended.stream().map(Place::key).filter(Objects::nonNull).distinct().forEach(updates::requestCheck);
    }

    /**
     * Whether an event that arrived after this rejection has already run in the key, or is about to. The consumer
     * releases no further message until the caller's transaction has ended.
     */
    public boolean isOvertaken(Rejection rejection, UUID key) {
        sequencer.lock(database.shared().pipeline(), Objects.requireNonNull(rejection.consumer()));
        Optional<Place> place =
                places.findOpen(List.of(rejection.id())).stream().findFirst();
        return !database.shared()
                .sql(FIND_LATER_RUN)
                .param("key", key)
                .param("hasPlace", place.isPresent())
                .param(
                        "arrivedAt",
                        SqlValues.timestamp(place.map(Place::arrivedAt).orElse(rejection.firstSeenAt())))
                .param("index", place.map(Place::index).orElse(0))
                .query()
                .listOfRows()
                .isEmpty();
    }
}
