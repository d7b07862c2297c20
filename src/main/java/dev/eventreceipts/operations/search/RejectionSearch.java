package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.query.Slice;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Service;

/** Finds rejections within a second, even if each condition matches many rows and their combination matches few. */
@Service
public class RejectionSearch {

    private final RejectionRepository rejections;
    private final RejectionQueries rejectionQueries;

    RejectionSearch(RejectionRepository rejections, RejectionQueries rejectionQueries) {
        this.rejections = rejections;
        this.rejectionQueries = rejectionQueries;
    }

    /** The two attributes that determine a rejection's position in the listing. */
    record Match(UUID id, Instant firstSeenAt) {}

    /**
     * Finds a page of rejections, newest first. Only a limited number of rows may be examined, so even a short or empty
     * page may have a next page.
     */
    Page<Rejection> find(RejectionFilter filter, @Nullable SearchTerm term, Paging paging) {
        boolean isOneRange = term == null && filter.hasOnlyTimes() && filter.seenFrom() == null;
        return (isOneRange ? search(filter) : searchInSlices(filter, null, term)).read(paging);
    }

    /**
     * Builds a search that examines a bounded number of rows (a {@link Slice}) per statement, even if the caller adds
     * conditions that no index serves.
     */
    Search<Rejection> searchInSlices(
            RejectionFilter filter, @Nullable EventOutcome outcome, @Nullable SearchTerm term) {
        List<Specification<Rejection>> ranges =
                outcome == null ? List.of(Specification.unrestricted()) : outcome.rejections();
        Search<Rejection> search = search(filter)
                .where(Specification.anyOf(ranges))
                .where(filter.isSeenAgain())
                .where(term == null ? Specification.unrestricted() : term.rejections());
        if (filter.isAboutFewEvents()) {
            return search;
        }
        Slice.Finder byTime = term == null ? rejectionQueries.slices() : rejectionQueries.slices(SearchTerm.SLICE);
        if (outcome == null && filter.hasOnlyTimes()) {
            return search.inSlices(byTime);
        }
        return search.inSlices(
                Slice.amongFew(ranges, range -> findPositions(filter, range)).orElse(byTime));
    }

    private Search<Rejection> search(RejectionFilter filter) {
        return rejections.search().where(filter.conditionsWithoutTimes()).between(filter.from(), filter.to());
    }

    private List<Position> findPositions(RejectionFilter filter, Specification<Rejection> range) {
        // Sort in the order of an index, so that PostgreSQL uses that index. Otherwise it scans the table in the hope
        // of reaching the limit early.
        Sort indexOrder =
                filter.isAboutOneCause() ? Sort.by("resolution", "cause") : Sort.by("resolution", "unhandled");
        List<Match> matches = rejections.withCustomPlans(() -> rejections.findBy(
                filter.conditionsWithoutTimes().and(range),
                query -> query.as(Match.class)
                        .sortBy(indexOrder)
                        .limit(Slice.MAX_SORTED_IN_MEMORY)
                        .all()));
        return matches.stream()
                .map(match -> new Position(match.firstSeenAt(), match.id()))
                .toList();
    }
}
