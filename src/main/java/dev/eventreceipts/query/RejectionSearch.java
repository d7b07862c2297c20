package dev.eventreceipts.query;

import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.Position;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.stereotype.Service;

/** Finds rejections within a second, also where each filter matches many and all of them together match few. */
@Service
public class RejectionSearch {

    /** Rejections that one statement reads where no index helps. Measured from the disk: up to 0.35 s. */
    private static final int SLICE = 50_000;

    /** Fewer matches are all read and sorted, however old they are. */
    private static final int FEW = 5_000;

    private final Rejections rejections;

    RejectionSearch(Rejections rejections) {
        this.rejections = rejections;
    }

    /** A rejection's place in the listing. */
    record Match(UUID id, Instant firstSeenAt) {}

    /** Newest first. A short or empty page may have a next one. */
    public Page<Rejection> find(RejectionFilter filter, Paging paging) {
        if (filter.id() != null || filter.subject() != null || filter.hasOnlyTimes()) {
            return paging.newestFirst(rejections, filter.conditions(), "firstSeenAt");
        }
        List<Match> matches = rejections.findBy(
                filter.conditionsWithoutTimes(),
                query -> query.as(Match.class).limit(FEW).all());
        if (matches.size() == FEW) {
            var slices =
                    new Paging.Slices(filter.from(), filter.to(), start -> rejections.findTimeBefore(start, SLICE));
            return paging.search(rejections, filter.conditions(), slices, "firstSeenAt");
        }
        Position start = paging.start().before(filter.to());
        Stream<Position> inTime = matches.stream()
                .filter(match -> filter.from() == null || !match.firstSeenAt.isBefore(filter.from()))
                .map(match -> new Position(match.firstSeenAt, match.id))
                .filter(position -> position.compareTo(start) < 0);
        return paging.among(rejections, inTime, paging.size() + 1, filter.conditions(), "firstSeenAt");
    }
}
