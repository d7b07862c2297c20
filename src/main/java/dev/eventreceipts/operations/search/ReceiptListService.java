package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.ReceiptRow;
import dev.eventreceipts.core.ledger.ReceiptView;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.springframework.data.domain.Sort.Direction;
import org.springframework.stereotype.Service;

/**
 * Answers the most common requests for receipts with one plain query, and leaves all others to a {@link ReceiptSearch}.
 */
@Service
class ReceiptListService {

    /** A finder returns up to one row more, which shows that it has not returned all. */
    private static final int MAX_ROWS = Paging.DEFAULT_LIMIT;

    private static final Comparator<ReceiptRow> NEWEST_FIRST =
            Comparator.comparing(ReceiptRow::position, Position.order(Direction.DESC));

    private final ReceiptRepository receipts;
    private final ReceiptSearch receiptSearch;

    ReceiptListService(ReceiptRepository receipts, ReceiptSearch receiptSearch) {
        this.receipts = receipts;
        this.receiptSearch = receiptSearch;
    }

    /** Returns the same page as {@link ReceiptSearch#find}. */
    Page<ReceiptView> find(ReceiptFilter filter, Paging paging) {
        Optional<List<ReceiptRow>> rows =
                paging.cursor() == null && paging.size() <= MAX_ROWS ? findNewest(filter) : Optional.empty();
        return rows.flatMap(newest -> toPage(newest, paging.size()))
                .orElseGet(() -> receiptSearch.find(filter, paging).map(StoredReceipt::view));
    }

    /** Empty if no finder fits the filter, or if the finder may have missed newer rows. */
    private Optional<List<ReceiptRow>> findNewest(ReceiptFilter filter) {
        String source = filter.source();
        String id = filter.id();
        String subject = filter.subject();
        if (filter.equals(ReceiptFilter.ALL)) {
            return Optional.of(receipts.findNewest());
        }
        if (subject != null && filter.equals(ReceiptFilter.ALL.withSubject(subject))) {
            return sortIfComplete(receipts.findBySubject(subject));
        }
        if (source != null
                && id != null
                && filter.equals(ReceiptFilter.ALL.withSender(null, source).withId(id))) {
            return sortIfComplete(receipts.findBySourceAndId(source, id))
                    .filter(rows -> rows.stream()
                            .allMatch(row ->
                                    row.source().equals(source) && row.eventId().equals(id)));
        }
        return Optional.empty();
    }

    private static Optional<List<ReceiptRow>> sortIfComplete(List<ReceiptRow> rows) {
        return rows.size() > MAX_ROWS
                ? Optional.empty()
                : Optional.of(rows.stream().sorted(NEWEST_FIRST).toList());
    }

    /** Empty if a row of the page is too large for a finder. */
    private static Optional<Page<ReceiptView>> toPage(List<ReceiptRow> rows, int size) {
        var page = rows.size() > size
                ? new Page<>(
                        rows.subList(0, size), rows.get(size - 1).position().toString())
                : new Page<>(rows, null);
        return page.items().stream().allMatch(ReceiptRow::isWhole)
                ? Optional.of(page.map(ReceiptRow::view))
                : Optional.empty();
    }
}
