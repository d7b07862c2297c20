package dev.eventreceipts.console;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.operations.search.ConsoleFilter;
import dev.eventreceipts.operations.search.EventRow;
import dev.eventreceipts.operations.search.EventSearch;
import dev.eventreceipts.operations.search.ReceiptFilter;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.web.ConcurrencyLimit;
import dev.eventreceipts.support.web.ProblemType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;
import org.springframework.web.util.UriComponentsBuilder;
import org.springframework.web.util.UriUtils;

/** The list of events, with its search and its filters. */
@Controller
class EventPages {

    private static final String COLUMNS = """
            recordedAt,event/source,event/id,event/type,event/subject,producer,consumer,inputSchemaVersion,duplicates,\
            projection,id,inputSchemaVersionName,filteredBy,receivedAt,outcome,reason,count,resolution,firstSeenAt,\
            resultVersion,lastDuplicateAt""";

    /** The parameters whose {@link Chip} only a phone shows, because a wider screen has their fields above the list. */
    private static final Set<String> IN_FORM = Set.of("q", "producer", "type", "outcome", "period");

    private static final Set<String> PAGING = Set.of("cursor", "limit", "shown");
    private static final int MAX_SUGGESTIONS = 100;

    /** How many rows a page may have beyond its size, so that it ends with the last row of an event. */
    private static final int SPARE_ROWS = 10;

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
            ReceiptFilter entered,
            ConsoleFilter enteredDetails,
            @RequestParam(required = false) @Nullable String period,
            Paging paging,
            @RequestParam(required = false) @Nullable Integer shown,
            WebRequest request,
            Model model) {
        ReceiptFilter filter = eventSearch.strip(entered, enteredDetails.overriddenBy(entered));
        ConsoleFilter details = enteredDetails.overriddenBy(filter);
        ReceiptFilter inPeriod = eventSearch.resolveProducer(filter.withinLast(period, clock.instant()));
        Instant start = inPeriod.from();
        ProblemType.INVALID_PARAMETER.throwIf(
                period != null && start != null && filter.to() != null && !start.isBefore(filter.to()),
                "“Period” counts back from now, so it begins after “Until”. Go back, and choose the period “custom”, or clear “Until”.");
        var listing = new Listing<>(COLUMNS, page -> eventSearch.find(inPeriod, details, page));
        int before = Objects.requireNonNullElse(shown, 0);
        int missing = paging.size() - Math.floorMod(before, paging.size());
        Progress progress = new Progress(readWholeEvents(listing, missing, paging.cursor()), before, missing);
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
                .addAttribute("chips", findChips(request, details.lacks()))
                .addAttribute("outcomes", EventOutcome.values())
                .addAttribute("producers", producers.names())
                .addAttribute("types", request.getHeader("HX-Request") == null ? suggestTypes() : List.of());
        return "events";
    }

    /** Reads this many rows and the remaining rows of their last event, which would otherwise be on two pages. */
    private static Page<EventRow> readWholeEvents(Listing<EventRow> listing, int size, @Nullable String cursor) {
        Page<EventRow> page = listing.pages().apply(new Paging(Math.min(size + SPARE_ROWS, Paging.MAX_LIMIT), cursor));
        List<EventRow> rows = page.items();
        for (int end = size; end < rows.size(); end++) {
            EventRow last = rows.get(end - 1);
            if (!eventOf(last).equals(eventOf(rows.get(end)))) {
                return new Page<>(rows.subList(0, end), last.position().toString());
            }
        }
        boolean hasEndedByBytes = rows.size() <= size
                && !rows.isEmpty()
                && rows.getLast().position().toString().equals(page.next());
        return hasEndedByBytes ? addRestOfLastEvent(listing, page) : page;
    }

    private static Page<EventRow> addRestOfLastEvent(Listing<EventRow> listing, Page<EventRow> page) {
        List<EventRow> rows = new ArrayList<>(page.items());
        String next = page.next();
        for (int added = 0; added < SPARE_ROWS && next != null; added++) {
            Page<EventRow> following = listing.pages().apply(new Paging(1, next));
            if (following.items().isEmpty()
                    || !eventOf(following.items().getFirst()).equals(eventOf(rows.getLast()))) {
                break;
            }
            ConcurrencyLimit.awaitTurn();
            rows.addAll(following.items());
            next = following.next();
        }
        return new Page<>(rows, next);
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
    record Chip(String name, String value, String without) {

        public boolean isInForm() {
            return IN_FORM.contains(name);
        }
    }

    /** @param lacks what applies of the request's parameter of that name */
    private static List<Chip> findChips(WebRequest request, @Nullable String lacks) {
        List<Chip> chips = new ArrayList<>();
        request.getParameterMap().forEach((name, values) -> {
            String value = name.equals("lacks") ? Objects.toString(lacks, "") : values[0];
            if (!value.isBlank() && !PAGING.contains(name)) {
                var without = firstPage().replaceQueryParam("lacks");
                without.queryParamIfPresent("lacks", Optional.ofNullable(lacks));
                chips.add(new Chip(name, value, queryOf(without.replaceQueryParam(name))));
            }
        });
        return chips;
    }

    /**
     * Returns a link to the first page of the current list, with one query parameter replaced. Without values, the
     * parameter is removed.
     */
    static String urlWith(String parameter, Object... values) {
        return queryOf(firstPage().replaceQueryParam(parameter, values));
    }

    private static UriComponentsBuilder firstPage() {
        return ServletUriComponentsBuilder.fromCurrentRequest()
                .replaceQueryParam("cursor")
                .replaceQueryParam("shown");
    }

    private static String queryOf(UriComponentsBuilder url) {
        return "?" + Objects.toString(url.build().getQuery(), "");
    }

    /**
     * Returns the path of the list of the rejections that a filter selects, relative to the context path.
     *
     * @param resolution null for all
     */
    static String pathOf(RejectionFilter filter, @Nullable String resolution) {
        Map<String, @Nullable Object> parameters = new LinkedHashMap<>();
        parameters.put("outcome", filter.reason() == null ? EventOutcome.REJECTED : null);
        parameters.put("resolution", resolution);
        parameters.put("reason", filter.reason());
        parameters.put("consumer", filter.consumer());
        parameters.put("producer", filter.producer());
        parameters.put("type", filter.type());
        parameters.put("schemaVersionName", filter.schemaVersion());
        parameters.put("source", filter.source());
        parameters.put("id", filter.id());
        parameters.put("subject", filter.subject());
        parameters.put("from", filter.from());
        parameters.put("to", filter.to());
        parameters.put("seenFrom", filter.seenFrom());
        parameters.put(
                "lacks",
                Stream.of("consumer", "producer", "type", "schemaVersionName")
                        .filter(name -> "".equals(parameters.get(name)))
                        .map(name -> name.replace("schemaVersionName", "version"))
                        .collect(Collectors.joining(",")));
        var path = new StringJoiner("&", "/console/events?", "");
        parameters.forEach((name, value) -> {
            String text = Objects.toString(value, "");
            if (!text.isEmpty()) {
                path.add(name + "=" + UriUtils.encode(text, StandardCharsets.UTF_8));
            }
        });
        return path.toString();
    }

    private static Object eventOf(EventRow row) {
        return row.event().id() == null ? row.position() : row.event();
    }

    /** Puts the rows of each event together, sorted by consumer. */
    private static List<List<EventRow>> group(List<EventRow> rows) {
        var groups = rows.stream()
                .collect(Collectors.groupingBy(EventPages::eventOf, LinkedHashMap::new, Collectors.toList()));
        return groups.values().stream()
                .map(group -> group.stream().sorted(EventRow.BY_CONSUMER).toList())
                .toList();
    }
}
