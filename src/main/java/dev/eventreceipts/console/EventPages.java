package dev.eventreceipts.console;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.operations.search.EventRow;
import dev.eventreceipts.operations.search.EventSearch;
import dev.eventreceipts.operations.search.ReceiptFilter;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/** The list of events, with its search and its filters. */
@Controller
class EventPages {

    private static final String COLUMNS = """
            recordedAt,event/source,event/id,event/type,event/subject,producer,consumer,inputSchemaVersion,duplicates,\
            projection,id,inputSchemaVersionName,filteredBy,receivedAt,outcome,reason,count,resolution,firstSeenAt,\
            resultVersion,lastDuplicateAt""";

    /** The parameters that are not shown as a removable {@link Chip}, because the form always has a field for them. */
    private static final Set<String> WITHOUT_CHIP = Set.of("q", "producer", "type", "outcome", "period");

    private static final Set<String> PAGING = Set.of("cursor", "limit", "shown");
    private static final int MAX_SUGGESTIONS = 100;

    private final EventSearch eventSearch;
    private final Traffic traffic;
    private final ProducerRegistry producers;
    private final DatabaseClock clock;

    EventPages(EventSearch eventSearch, Traffic traffic, ProducerRegistry producers, DatabaseClock clock) {
        this.eventSearch = eventSearch;
        this.traffic = traffic;
        this.producers = producers;
        this.clock = clock;
    }

    /**
     * Lists the accepted and rejected events that match the filters.
     *
     * @param period such as {@code 24h}
     * @param shown how many rows earlier requests have already shown, if this request continues a search
     */
    @GetMapping("/console/events")
    String events(
            ReceiptFilter filter,
            EventSearch.RejectionCriteria details,
            @RequestParam(required = false) @Nullable String period,
            Paging paging,
            @RequestParam(required = false) @Nullable Integer shown,
            WebRequest request,
            Model model) {
        ReceiptFilter inPeriod =
                period == null ? filter : filter.between(findStart(period, filter.from()), filter.to());
        var listing = new Listing<>(COLUMNS, page -> eventSearch.find(inPeriod, details, page));
        int before = Objects.requireNonNullElse(shown, 0);
        int missing = paging.size() - Math.floorMod(before, paging.size());
        Progress progress = new Progress(listing.pages().apply(new Paging(missing, paging.cursor())), before, missing);
        listing.addLinks(progress.found.next(), progress.total() > 0, model);
        addProgress(progress, model);
        if (progress.needsMore() && paging.cursor() == null) {
            var rest = new Paging(paging.limit(), progress.found.next());
            model.addAttribute("ahead", group(eventSearch.findByIdOrSubject(inPeriod, details, rest)));
        }
        boolean isSearch = filter.q() != null || progress.needsMore();
        model.addAttribute("filter", filter)
                .addAttribute("refresh", isSearch || paging.cursor() != null ? null : urlWith("cursor"))
                .addAttribute("period", period)
                .addAttribute("chips", findChips(request))
                .addAttribute("outcomes", EventOutcome.values())
                .addAttribute("producers", producers.names())
                .addAttribute("types", request.getHeader("HX-Request") == null ? suggestTypes() : List.of());
        return "events";
    }

    /**
     * The rows that one request has found for a page of the list. A search without an index stops after a time limit,
     * so it may take several requests to fill one page.
     *
     * @param before how many rows earlier requests have shown, on this page and on previous pages
     * @param missing how many rows were still needed to fill this page before this request
     */
    private record Progress(Page<EventRow> found, int before, int missing) {

        int total() {
            return before + found.items().size();
        }

        /** Whether the search has stopped before the page was full. The page then requests more rows by itself. */
        boolean needsMore() {
            return found.next() != null && found.items().size() < missing;
        }
    }

    private static void addProgress(Progress progress, Model model) {
        model.addAttribute("events", group(progress.found.items())).addAttribute("isEmpty", progress.total() == 0);
        String cursor = progress.found.next();
        if (cursor != null) {
            String next = urlWith("cursor", cursor) + "&shown=" + progress.total();
            model.addAttribute("reached", Position.parse(cursor).time())
                    .addAttribute("more", progress.needsMore() ? next : null)
                    .addAttribute("older", progress.needsMore() ? null : next);
        }
    }

    private Instant findStart(String period, @Nullable Instant from) {
        ProblemType.INVALID_PARAMETER.throwIf(
                !period.matches("\\d{1,4}[mhd]"), "period must be a number of minutes, hours or days, such as 24h.");
        Instant start = clock.instant().minus(DurationStyle.SIMPLE.parse(period));
        return from != null && from.isAfter(start) ? from : start;
    }

    /**
     * Returns suggestions for the type filter: the most frequent event types of the last month or two, each also as a
     * prefix such as {@code invoice.*}.
     */
    private List<String> suggestTypes() {
        Instant from = clock.instant().minus(Duration.ofDays(30));
        return traffic.find(Traffic.Filter.since(from, null)).stream()
                .map(row -> row.kind().type())
                .filter(type -> !type.isEmpty() && type.length() <= 100)
                .distinct()
                .limit(MAX_SUGGESTIONS)
                .flatMap(type -> Stream.of(type, type.replaceFirst("\\.[^.]*$", ".*")))
                .distinct()
                .sorted()
                .toList();
    }

    /** A filter of the current list, and the URL of the list without it. */
    record Chip(String name, String value, String without) {}

    private static List<Chip> findChips(WebRequest request) {
        List<Chip> chips = new ArrayList<>();
        request.getParameterMap().forEach((name, values) -> {
            if (!values[0].isEmpty() && !PAGING.contains(name) && !WITHOUT_CHIP.contains(name)) {
                chips.add(new Chip(name, values[0], urlWith(name)));
            }
        });
        return chips;
    }

    /**
     * Returns a link to the first page of the current list, with one query parameter replaced. Without values, the
     * parameter is removed.
     */
    static String urlWith(String parameter, Object... values) {
        var url = ServletUriComponentsBuilder.fromCurrentRequest()
                .replaceQueryParam("cursor")
                .replaceQueryParam("shown");
        url.replaceQueryParam(parameter, values);
        return "?" + Objects.toString(url.build().getQuery(), "");
    }

    /** Puts the rows of each event together, sorted by consumer. */
    private static List<List<EventRow>> group(List<EventRow> rows) {
        Function<EventRow, Object> event = row -> row.event().id() == null ? row.position() : row.event();
        var groups = rows.stream().collect(Collectors.groupingBy(event, LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .map(group -> group.stream().sorted(EventRow.BY_CONSUMER).toList())
                .toList();
    }
}
