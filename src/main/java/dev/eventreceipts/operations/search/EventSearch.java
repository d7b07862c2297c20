package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.support.audit.AuditItemTable;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.Search;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Sort.Direction;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Service;

/** Lists receipts and rejections together, because an operator who looks for an event does not know which it has. */
@Service
public class EventSearch {

    /** If a decision has changed more events than this, their list reads all events, and leaves out the others. */
    private static final int MAX_ITEMS_BY_ID = 1_000;

    private static final Comparator<Position> NEWEST_FIRST = Position.order(Direction.DESC);
    private static final Page<EventRow> NONE = new Page<>(List.of(), null);

    private final ReceiptSearch receiptSearch;
    private final RejectionSearch rejectionSearch;
    private final AuditItemTable auditItems;
    private final ProducerRegistry producers;

    EventSearch(
            ReceiptSearch receiptSearch,
            RejectionSearch rejectionSearch,
            AuditItemTable auditItems,
            ProducerRegistry producers) {
        this.receiptSearch = receiptSearch;
        this.rejectionSearch = rejectionSearch;
        this.auditItems = auditItems;
        this.producers = producers;
    }

    /**
     * Removes the spaces around the texts of a filter, because they usually come from pasting. They stay if an event
     * matches with them, because an id or a type may begin or end with a space.
     */
    public ReceiptFilter strip(ReceiptFilter filter, ConsoleFilter details) {
        ReceiptFilter stripped = filter.strip();
        return stripped.equals(filter) || hasMatch(filter, details) ? filter : stripped;
    }

    /**
     * Reads the filter's producer as a source if there is no such producer, because the list shows the source of an
     * event that has no producer in the same column.
     */
    public ReceiptFilter resolveProducer(ReceiptFilter filter) {
        String name = filter.producer();
        boolean isSource = name != null
                && (filter.source() == null || name.equals(filter.source()))
                && producers.find(name).isEmpty()
                && !hasMatch(ReceiptFilter.ofProducer(name), ConsoleFilter.NONE);
        return isSource ? filter.withSender(null, name) : filter;
    }

    public boolean hasSubject(String subject) {
        return hasMatch(ReceiptFilter.ALL.withSubject(subject), ConsoleFilter.NONE);
    }

    private boolean hasMatch(ReceiptFilter filter, ConsoleFilter details) {
        return !find(filter, details, Paging.first(1)).items().isEmpty();
    }

    /** Newest first. Even a short or empty page may have a next page. */
    public Page<EventRow> find(ReceiptFilter filter, ConsoleFilter details, Paging paging) {
        return find(filter, details, null, paging);
    }

    /** Like {@link #find}, for a filter that may list several outcomes. Each has a search of its own. */
    Page<EventRow> findWithAnyOutcome(
            ReceiptFilter filter, ConsoleFilter details, @Nullable Boolean overtaken, Paging paging) {
        return filter.splitByOutcome().stream()
                .map(each -> find(each, details, overtaken, paging))
                .reduce((one, other) -> merge(one, other, paging.size()))
                .orElseThrow();
    }

    private Page<EventRow> find(
            ReceiptFilter filter, ConsoleFilter details, @Nullable Boolean overtaken, Paging paging) {
        details.validate();
        EventOutcome outcome = filter.findOutcome().orElse(null);
        boolean wantsReceipts = !details.selectsOnlyRejections() && (outcome == null || !outcome.isOfRejections());
        boolean wantsRejections = (outcome == null || !outcome.rejections().isEmpty())
                && !Boolean.TRUE.equals(filter.filtered())
                && !Boolean.TRUE.equals(overtaken)
                && filter.duplicatedFrom() == null
                && details.accepted() == null;
        Page<EventRow> accepted = wantsReceipts ? findReceipts(filter, details, overtaken, paging) : NONE;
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
    public List<EventRow> findByIdOrSubject(ReceiptFilter filter, ConsoleFilter details, Paging paging) {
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

    private Page<EventRow> findReceipts(
            ReceiptFilter filter, ConsoleFilter details, @Nullable Boolean overtaken, Paging paging) {
        Search<StoredReceipt> search = details.selectsAcceptedOnArrival()
                ? receiptSearch.searchAcceptedOnArrival(filter)
                : receiptSearch.search(filter);
        if (overtaken != null) {
            receiptSearch.limitToOvertaken(search, filter, overtaken);
        }
        // A message has the id of its receipt.
        return read(search.fetching("event"), details.activity(), "/messages/", StoredReceipt::id, paging)
                .map(EventRow::of);
    }

    private Page<EventRow> findRejections(ReceiptFilter filter, ConsoleFilter details, Paging paging) {
        EventOutcome outcome = filter.findOutcome().orElse(null);
        // A resolved rejection is listed only on request, because its receipt says what became of the event.
        boolean wantsResolved = outcome != null || details.selectsOnlyRejections() || details.activity() != null;
        Specification<Rejection> isResolved = Conditions.equal("resolution", Resolution.RESOLVED);
        Search<Rejection> search = rejectionSearch
                .searchInSlices(
                        filter.toRejectionFilter(details),
                        outcome,
                        filter.findTerm().orElse(null))
                .where(Conditions.between("firstSeenAt", filter.receivedFrom(), filter.receivedTo()))
                .where(Conditions.between("closedAt", details.closedFrom(), details.closedTo()))
                .where(wantsResolved ? Specification.unrestricted() : Specification.not(isResolved));
        return read(search, details.activity(), "/rejections/", Rejection::id, paging)
                .map(this::toRow);
    }

    /**
     * @param activity null for all rows; otherwise the audit entry whose items are read
     * @param path how the audit log's paths of these rows begin
     */
    private <T> Page<T> read(
            Search<T> search, @Nullable UUID activity, String path, Function<T, UUID> idOf, Paging paging) {
        if (activity == null) {
            return search.read(paging);
        }
        List<UUID> ids = auditItems.findIds(activity, path, MAX_ITEMS_BY_ID + 1);
        if (ids.size() <= MAX_ITEMS_BY_ID) {
            return ids.isEmpty()
                    ? new Page<>(List.of(), null)
                    : search.among(ids).read(paging);
        }
        Page<T> page = search.read(paging);
        Function<T, String> pathOf = row -> path + idOf.apply(row);
        Set<String> items = auditItems.findAmong(activity, page.map(pathOf).items());
        return new Page<>(
                page.items().stream()
                        .filter(row -> items.contains(pathOf.apply(row)))
                        .toList(),
                page.next());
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
