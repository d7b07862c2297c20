package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Sort.Direction;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Service;

/** Lists receipts and rejections together, because an operator who looks for an event does not know which it has. */
@Service
public class EventSearch {

    private static final Comparator<Position> NEWEST_FIRST = Position.order(Direction.DESC);
    private static final Page<EventRow> NONE = new Page<>(List.of(), null);

    private final ReceiptSearch receiptSearch;
    private final RejectionSearch rejectionSearch;

    EventSearch(ReceiptSearch receiptSearch, RejectionSearch rejectionSearch) {
        this.receiptSearch = receiptSearch;
        this.rejectionSearch = rejectionSearch;
    }

    /** The filters that only rejections can match. See {@link RejectionFilter}. */
    public record RejectionCriteria(
            @Nullable String reason, @Nullable String resolution) {

        boolean isEmpty() {
            return reason == null && resolution == null;
        }
    }

    /** Newest first. Even a short or empty page may have a next page. */
    public Page<EventRow> find(ReceiptFilter filter, RejectionCriteria details, Paging paging) {
        EventOutcome outcome = filter.findOutcome().orElse(null);
        boolean wantsReceipts = details.isEmpty() && (outcome == null || !outcome.isOfRejections());
        boolean wantsRejections = (outcome == null || !outcome.rejections().isEmpty())
                && !Boolean.TRUE.equals(filter.filtered())
                && filter.duplicatedFrom() == null;
        Page<EventRow> accepted =
                wantsReceipts ? receiptSearch.find(filter, paging).map(EventRow::of) : NONE;
        if (!wantsRejections) {
            return accepted;
        }
        // Rejections beyond the point that the receipts have reached would be discarded, so they are not searched.
        String reached = accepted.next();
        var period = reached == null
                ? filter
                : filter.between(Position.parse(reached).time(), filter.to());
        return merge(accepted, findRejections(period, details, paging), paging.size());
    }

    /**
     * Finds the rows after the cursor whose event id or subject equals the search term. Indexes find these rows at
     * once, however old they are, whereas the scan of the payloads may need many pages to reach them.
     */
    public List<EventRow> findByIdOrSubject(ReceiptFilter filter, RejectionCriteria details, Paging paging) {
        if (filter.q() == null || filter.id() != null || filter.subject() != null) {
            return List.of();
        }
        String text = filter.q().strip();
        return sort(find(filter.withId(text), details, paging), find(filter.withSubject(text), details, paging))
                .limit(paging.size())
                .toList();
    }

    public EventRow toRow(Rejection rejection) {
        var position = new Position(rejection.firstSeenAt(), rejection.id());
        EventOutcome outcome = rejection.isUnhandled() ? EventOutcome.UNHANDLED : EventOutcome.REJECTED;
        return new EventRow(
                position, rejection.event(), rejection.producer(), rejection.consumer(), outcome, null, rejection);
    }

    private Page<EventRow> findRejections(ReceiptFilter filter, RejectionCriteria details, Paging paging) {
        EventOutcome outcome = filter.findOutcome().orElse(null);
        // A resolved rejection is listed only on request, because its receipt says what became of the event.
        boolean wantsResolved = outcome != null || !details.isEmpty();
        Specification<Rejection> isResolved = Conditions.equal("resolution", Resolution.RESOLVED);
        return rejectionSearch
                .searchInSlices(
                        filter.toRejectionFilter(details),
                        outcome,
                        filter.findTerm().orElse(null))
                .where(Conditions.between("firstSeenAt", filter.receivedFrom(), filter.receivedTo()))
                .where(wantsResolved ? Specification.unrestricted() : Specification.not(isResolved))
                .read(paging)
                .map(this::toRow);
    }

    /**
     * Merges two pages, newest first. The result ends at the newer of their two cursors, so that one cursor can
     * continue both searches without skipping rows.
     */
    private static Page<EventRow> merge(Page<EventRow> one, Page<EventRow> other, int size) {
        Position end = Stream.of(one.next(), other.next())
                .filter(Objects::nonNull)
                .map(Position::parse)
                .min(NEWEST_FIRST)
                .orElse(null);
        List<EventRow> rows = sort(one, other)
                .filter(row -> end == null || NEWEST_FIRST.compare(row.position(), end) <= 0)
                .toList();
        return rows.size() > size
                ? new Page<>(
                        rows.subList(0, size), rows.get(size - 1).position().toString())
                : new Page<>(rows, end == null ? null : end.toString());
    }

    /** A row that is on both pages is returned once. */
    private static Stream<EventRow> sort(Page<EventRow> one, Page<EventRow> other) {
        var rows = new TreeSet<>(Comparator.comparing(EventRow::position, NEWEST_FIRST));
        rows.addAll(one.items());
        rows.addAll(other.items());
        return rows.stream();
    }
}
