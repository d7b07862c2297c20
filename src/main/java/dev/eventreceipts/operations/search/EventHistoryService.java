package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.ledger.UniqueIds;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.web.ConcurrencyLimit;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.springframework.stereotype.Service;

/** Finds everything about one event. */
@Service
public class EventHistoryService {

    /** The most receipts or rejections in a history. A producer can send thousands of different events with one id. */
    private static final int MAX_ROWS = 200;

    /** The most pages of either. Each has about a megabyte, or one larger row. */
    private static final int MAX_PAGES = 25;

    private final ReceiptRepository receipts;
    private final RejectionRepository rejections;
    private final LedgerQueries ledgerQueries;

    EventHistoryService(ReceiptRepository receipts, RejectionRepository rejections, LedgerQueries ledgerQueries) {
        this.ledgerQueries = ledgerQueries;
        this.receipts = receipts;
        this.rejections = rejections;
    }

    /**
     * What is known of an event, each list oldest first.
     *
     * @param events the recorded contents; more than one only if consumers have recorded different ones
     * @param rejections only the latest 200
     */
    public record History(
            EventSummary event, List<RecordedEvent> events, List<StoredReceipt> receipts, List<Rejection> rejections) {

        /**
         * Whether the rejected input came when the event was already recorded. A filtered receipt does not count,
         * because a replay may reject that very delivery.
         */
        public boolean isLaterDelivery(Rejection rejection) {
            return receipts.stream()
                    .filter(receipt -> receipt.outcome() != EventOutcome.FILTERED)
                    .filter(receipt ->
                            rejection.consumer() == null || receipt.consumer().equals(rejection.consumer()))
                    .anyMatch(receipt -> receipt.recordedAt().isBefore(rejection.firstSeenAt()));
        }
    }

    /**
     * The history of the event with this source and id.
     *
     * @throws ProblemException with 404 if no such event was delivered
     */
    public History find(String source, String id) {
        return find(source, id, _ -> {});
    }

    /** @param onLoad is called for each receipt before further large ones are loaded */
    public History find(String source, String id, Consumer<StoredReceipt> onLoad) {
        List<StoredReceipt> recorded = findReceipts(source, id, onLoad);
        List<Rejection> rejected = findRejections(source, id);
        boolean isUnknown = recorded.isEmpty() && rejected.isEmpty();
        ProblemType.NOT_FOUND.throwIf(isUnknown, "No event with this source and id was delivered.");
        EventSummary event = recorded.isEmpty()
                ? rejected.getFirst().event()
                : recorded.getFirst().event().summary();
        return new History(event, loadContents(recorded), recorded.reversed(), rejected.reversed());
    }

    /** Finds the rejections whose input an operator has recorded as this event. They have the provider's own id. */
    public List<Rejection> findOrigins(History history) {
        if (history.receipts().isEmpty()) {
            return List.of();
        }
        RecordedEvent event = history.receipts().getFirst().event();
        List<UUID> receiptIds =
                history.receipts().stream().map(StoredReceipt::id).toList();
        return UniqueIds.findOriginalId(event.eventId()).stream()
                .flatMap(id -> findRejections(event.source(), id).stream())
                .filter(rejection -> !Collections.disjoint(rejection.receipts(), receiptIds))
                .toList();
    }

    /**
     * Returns the distinct contents that consumers have recorded under this source and id, oldest first; empty if none
     * was recorded.
     */
    List<RecordedEvent> contents(String source, String id) {
        return loadContents(findReceipts(source, id, StoredReceipt::abridge));
    }

    private List<RecordedEvent> loadContents(List<StoredReceipt> newestFirst) {
        Set<Long> seen = new HashSet<>();
        return newestFirst.reversed().stream()
                .sorted(Comparator.comparing(receipt -> receipt.event().dataRemoved()))
                .filter(receipt -> seen.add(receipt.event().contentHash()))
                .flatMap(receipt -> receipts.findById(receipt.id()).stream())
                .map(StoredReceipt::event)
                .toList();
    }

    private List<StoredReceipt> findReceipts(String source, String id, Consumer<StoredReceipt> onLoad) {
        Search<StoredReceipt> search = receipts.search()
                .among(ledgerQueries.isOfEvents(List.of(Ids.lowest(source, id))))
                .where(RecordedEvent.isAbout("event.", source, id));
        return readNewest(search.fetching("event"), onLoad);
    }

    private List<Rejection> findRejections(String source, String id) {
        return readNewest(rejections.search().where(RecordedEvent.isAbout("", source, id)), _ -> {});
    }

    private static <T> List<T> readNewest(Search<T> search, Consumer<T> onLoad) {
        Page<T> page = search.read(Paging.first(MAX_ROWS));
        List<T> rows = new ArrayList<>(page.items());
        rows.forEach(onLoad);
        for (int pages = 1; pages < MAX_PAGES && rows.size() < MAX_ROWS && page.next() != null; pages++) {
            ConcurrencyLimit.awaitTurn();
            page = search.read(new Paging(MAX_ROWS - rows.size(), page.next()));
            page.items().forEach(onLoad.andThen(rows::add));
        }
        return rows;
    }
}
