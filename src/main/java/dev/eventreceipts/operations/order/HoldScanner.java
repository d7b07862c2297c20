package dev.eventreceipts.operations.order;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.LedgerQueries.Recording;
import dev.eventreceipts.core.rejection.ArrivalTable;
import dev.eventreceipts.core.rejection.ArrivalTable.Arrival;
import dev.eventreceipts.core.rejection.OpenRejectionTable;
import dev.eventreceipts.support.database.Database;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Cycles through the rejections that hold a key, and ends the holds that no longer apply. Not thread-safe. */
@Component
public class HoldScanner {

    private final ArrivalTable arrivals;
    private final ArrivalTable.Listener arrivalListener;
    private final LedgerQueries ledgerQueries;
    private final Database database;
    private @Nullable Arrival lastHolding;

    HoldScanner(
            ArrivalTable arrivals,
            ArrivalTable.Listener arrivalListener,
            LedgerQueries ledgerQueries,
            Database database) {
        this.arrivals = arrivals;
        this.arrivalListener = arrivalListener;
        this.ledgerQueries = ledgerQueries;
        this.database = database;
    }

    /** Returns the rejections of the next page; none after the last page, and then it begins again. */
    public List<UUID> scanNextPage() {
        List<Arrival> page = arrivals.findHoldingAfter(lastHolding, OpenRejectionTable.PAGE_SIZE);
        lastHolding = page.isEmpty() ? null : page.getLast();
        endHoldsOfRecorded(page);
        return page.stream().map(Arrival::rejection).toList();
    }

    /**
     * An event that its consumer has recorded holds no key, even if its rejection stays open because another version of
     * it was rejected again.
     */
    private void endHoldsOfRecorded(List<Arrival> holding) {
        Map<UUID, List<Recording>> byEvent = ledgerQueries.findRecordings(
                holding.stream().map(Arrival::rejection).toList());
        List<UUID> recorded = holding.stream()
                .filter(arrival -> byEvent.getOrDefault(Ids.lowest(arrival.rejection()), List.of()).stream()
                        .anyMatch(recording -> recording.consumer().equals(arrival.consumer())
                                && recording.type().equals(arrival.type())))
                .map(Arrival::rejection)
                .toList();
        if (!recorded.isEmpty()) {
            database.runInWriteTransaction(() -> {
                arrivalListener.beforeClosing(recorded);
                arrivals.giveUp(arrivals.lockHolding(recorded));
            });
        }
    }
}
