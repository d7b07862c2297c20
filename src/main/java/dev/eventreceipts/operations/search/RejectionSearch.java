package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.rejection.Rejections;
import dev.eventreceipts.support.web.Page;
import dev.eventreceipts.support.web.Paging;
import dev.eventreceipts.support.web.Position;
import dev.eventreceipts.support.web.Search;
import dev.eventreceipts.support.web.Slice;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Sort;
import org.springframework.stereotype.Service;

/** Finds rejections within a second, even if each condition matches many rows and their combination matches few. */
@Service
public class RejectionSearch {

    /** If fewer rejections match, all of them are read and sorted, however old they are. */
    private static final int MAX_SORTED_IN_MEMORY = 5_000;

    private final Rejections rejections;
    private final RejectionQueries queries;

    RejectionSearch(Rejections rejections, RejectionQueries queries) {
        this.rejections = rejections;
        this.queries = queries;
    }

    /** The two attributes that determine a rejection's position in the listing. */
    record Match(UUID id, Instant firstSeenAt) {}

    /** Newest first. Even a short or empty page may have a next page. */
    public Page<Rejection> find(RejectionFilter filter, Paging paging) {
        boolean hasIndex = filter.isAboutFewEvents() || filter.hasOnlyTimes();
        return (hasIndex ? search(filter) : search(filter).inSlices(chooseSlices(filter))).read(paging);
    }

    /** A search whose statements stay bounded when conditions are added that no index serves. */
    Search<Rejection> searchInSlices(RejectionFilter filter, @Nullable SearchTerm term) {
        Search<Rejection> search =
                term == null ? search(filter) : search(filter).where(term.rejections());
        if (filter.isAboutFewEvents()) {
            return search;
        }
        if (term != null) {
            return search.inSlices(queries.slices(SearchTerm.SLICE));
        }
        return search.inSlices(filter.hasOnlyTimes() ? queries.slices() : chooseSlices(filter));
    }

    private Search<Rejection> search(RejectionFilter filter) {
        return rejections.search().where(filter.conditionsWithoutTimes()).between(filter.from(), filter.to());
    }

    private Slice.Finder chooseSlices(RejectionFilter filter) {
        // Without the order of an index, PostgreSQL scans the table in the hope of reaching the limit early.
        Sort indexOrder =
                filter.isAboutOneCause() ? Sort.by("resolution", "cause") : Sort.by("resolution", "unhandled");
        List<Match> matches = rejections.findBy(
                filter.conditionsWithoutTimes(),
                query -> query.as(Match.class)
                        .sortBy(indexOrder)
                        .limit(MAX_SORTED_IN_MEMORY)
                        .all());
        if (matches.size() == MAX_SORTED_IN_MEMORY) {
            return queries.slices();
        }
        List<Position> all = matches.stream()
                .map(match -> new Position(match.firstSeenAt(), match.id()))
                .toList();
        return (start, direction) -> Slice.fromCandidates(all, start, direction);
    }
}
