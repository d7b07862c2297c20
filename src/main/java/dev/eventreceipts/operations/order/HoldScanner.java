package dev.eventreceipts.operations.order;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.LedgerQueries.Recording;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.rejection.OpenRejectionTable;
import dev.eventreceipts.core.rejection.OpenRejectionTable.LastRejection;
import dev.eventreceipts.core.rejection.PlaceTable;
import dev.eventreceipts.core.rejection.PlaceTable.Place;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.outbound.outbox.PauseService;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Cycles through the rejections that hold a key, and ends the holds that no longer apply. Not thread-safe. */
@Component
public class HoldScanner {

    private final PlaceTable places;
    private final PlaceTable.Listener placeListener;
    private final LedgerQueries ledgerQueries;
    private final Database database;
    private @Nullable Place lastHolding;

    HoldScanner(PlaceTable places, PlaceTable.Listener placeListener, LedgerQueries ledgerQueries, Database database) {
        this.places = places;
        this.placeListener = placeListener;
        this.ledgerQueries = ledgerQueries;
        this.database = database;
    }

    /** Returns the rejections of the next page; none after the last page, and then it begins again. */
    public List<UUID> scanNextPage() {
        List<Place> page = places.findHoldingAfter(lastHolding, OpenRejectionTable.PAGE_SIZE);
        lastHolding = page.isEmpty() ? null : page.getLast();
        endHoldsOfRecorded(page);
        return page.stream().map(Place::rejection).toList();
    }

    /**
     * An event that its consumer has recorded holds no key, even if its rejection stays open because another version of
     * it was rejected again.
     */
    private void endHoldsOfRecorded(List<Place> holding) {
        Map<UUID, List<Recording>> byEvent = ledgerQueries.findRecordings(
                holding.stream().map(Place::rejection).toList());
        List<UUID> recorded = holding.stream()
                .filter(place -> byEvent.getOrDefault(Ids.lowest(place.rejection()), List.of()).stream()
                        .anyMatch(recording -> recording.consumer().equals(place.consumer())
                                && recording.type().equals(place.type())))
                .map(Place::rejection)
                .toList();
        if (!recorded.isEmpty()) {
            database.runInWriteTransaction(() -> {
                placeListener.beforeClosing(recorded);
                places.giveUp(places.lockHolding(recorded));
            });
        }
    }
}
