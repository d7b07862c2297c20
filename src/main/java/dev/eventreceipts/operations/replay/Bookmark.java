package dev.eventreceipts.operations.replay;

import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.Search;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** How far this instance has read a table by time, so that its next search reads only newer rows. */
final class Bookmark {

    /**
     * How far before the current time the bookmark is set when a search reaches the end of the table. A row gets its
     * timestamp before it is committed, so the next search must read again what may have been uncommitted.
     */
    private static final Duration OVERLAP = Duration.ofSeconds(10);

    private static final Duration TIME_LIMIT = Duration.ofSeconds(2);

    private @Nullable String cursor;

    /** Whether the bookmark may move past a page that has been processed. */
    enum PageResult {
        DONE,

        /** The processing ends here, and the next call begins with this page. */
        RETRY_LATER
    }

    /** Processes the next pages, oldest first, for about two seconds at most. */
    <T> void processNext(Search<T> search, Function<List<T>, PageResult> processor, Instant now) {
        Deadline deadline = Deadline.after(TIME_LIMIT);
        Page<T> page;
        do {
            page = read(search, cursor);
            if (!page.items().isEmpty() && processor.apply(page.items()) == PageResult.RETRY_LATER) {
                return;
            }
            movePast(page, now);
        } while (page.next() != null && !deadline.hasPassed());
    }

    /**
     * Searches the next pages, oldest first, for about two seconds at most. The bookmark does not move past a page in
     * which something is found, so the next search finds the same rows again if the caller has failed to process them.
     *
     * @param finder returns what it finds in one page, and changes nothing
     * @param enough how many findings end the search early
     */
    <T, R> List<R> findNext(Search<T> search, Function<List<T>, List<R>> finder, int enough, Instant now) {
        Deadline deadline = Deadline.after(TIME_LIMIT);
        List<R> found = new ArrayList<>();
        String next = cursor;
        do {
            Page<T> page = read(search, next);
            if (!page.items().isEmpty()) {
                found.addAll(finder.apply(page.items()));
            }
            if (found.isEmpty()) {
                movePast(page, now);
            }
            next = page.next();
        } while (next != null && found.size() < enough && !deadline.hasPassed());
        return found;
    }

    private static <T> Page<T> read(Search<T> search, @Nullable String start) {
        return search.oldestFirst().read(new Paging(DryRunService.INPUTS_AT_ONCE, start));
    }

    private void movePast(Page<?> page, Instant now) {
        cursor = page.next() != null ? page.next() : new Position(now.minus(OVERLAP)).toString();
    }
}
