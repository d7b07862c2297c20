package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Instant;
import java.util.Objects;
import org.springframework.stereotype.Service;

/** Lists receipts for a client that copies them: oldest first, and only as far as the {@link ReceiptHorizon}. */
@Service
class ReceiptFeed {

    private final ReceiptRepository receipts;
    private final LedgerQueries ledgerQueries;
    private final ReceiptHorizon horizon;

    ReceiptFeed(ReceiptRepository receipts, LedgerQueries ledgerQueries, ReceiptHorizon horizon) {
        this.receipts = receipts;
        this.ledgerQueries = ledgerQueries;
        this.horizon = horizon;
    }

    /**
     * Finds the receipts that follow a cursor. The page always has a next cursor.
     *
     * @param after empty to start at the beginning of the filter's period
     */
    Page<StoredReceipt> findAfter(String after, ReceiptFilter filter, Paging paging) {
        check(after, filter, paging);
        Position start =
                (after.isEmpty() ? Position.BEGINNING : Position.parse(after)).notBefore(filter.earliestRecording());
        horizon.awaitIfPassed(filter.to());
        Instant end = new Position(horizon.read()).before(filter.to()).time();
        Page<StoredReceipt> page = horizon.onPrimary(
                () -> search(filter).between(null, end).read(new Paging(paging.limit(), start.toString())));
        String next =
                Objects.requireNonNullElse(page.next(), start.notBefore(end).toString());
        return new Page<>(page.items(), next);
    }

    private static void check(String after, ReceiptFilter filter, Paging paging) {
        ProblemType.INVALID_PARAMETER.throwIf(
                !after.isEmpty() && !Position.isCursor(after),
                "after must be empty, or the value of next from the previous page.");
        ProblemType.INVALID_PARAMETER.throwIf(
                paging.cursor() != null, "after cannot be combined with cursor. Pass the value of next as after.");
        ProblemType.INVALID_PARAMETER.throwIf(
                filter.outcome() != null || filter.filtered() != null || filter.duplicatedFrom() != null,
                "after cannot be combined with outcome, filtered or duplicatedFrom, because a receipt could begin to"
                        + " match after the cursor has passed it. Remove that filter.");
    }

    /**
     * Follows the index by time, whatever the filter is. In the index by kind, a replay can move a receipt from a range
     * that is not read yet to one that has been read.
     */
    private Search<StoredReceipt> search(ReceiptFilter filter) {
        Search<StoredReceipt> search = receipts.search()
                .where(filter.conditionsWithoutTimes())
                .oldestFirst()
                .fetching("event");
        if (filter.hasOnlyTimes()) {
            return search;
        }
        return search.inSlices(filter.q() == null ? ledgerQueries.slices() : ledgerQueries.slices(SearchTerm.SLICE));
    }
}
