package dev.eventreceipts.console;

import dev.eventreceipts.operations.search.EventTypeService.EventType;
import dev.eventreceipts.operations.search.EventTypeService.Sender;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.StringUtils;

/**
 * An event type as a page shows it. A producer can invent any number of types, sources and versions, so a page lists
 * only those that were seen last.
 *
 * @param versions the text for a table's cell, such as {@code 1, 2}
 * @param senders sorted by version
 */
record TypeSummary(
        String type,
        long events,
        List<String> consumers,
        Instant lastSeenAt,
        String versions,
        List<Sender> senders,
        int omittedSenders) {

    private static final int MAX_TYPES = 300;
    private static final int MAX_SENDERS = 100;
    private static final int MAX_VERSIONS = 5;

    /** Summarizes the types that were seen last, in alphabetical order. */
    static List<TypeSummary> ofLatest(List<EventType> types) {
        return types.stream()
                .map(TypeSummary::of)
                .sorted(Comparator.comparing(TypeSummary::lastSeenAt).reversed())
                .limit(MAX_TYPES)
                .sorted(Comparator.comparing(TypeSummary::type))
                .toList();
    }

    private static TypeSummary of(EventType type) {
        List<Sender> latestFirst = type.senders().stream()
                .sorted(Comparator.comparing(Sender::lastSeenAt).reversed())
                .toList();
        // Each version's latest sender takes precedence, because people look here before they drop an old version.
        Map<String, Sender> latestByVersion = new LinkedHashMap<>();
        latestFirst.forEach(sender -> latestByVersion.putIfAbsent(versionOf(sender), sender));
        List<Sender> shown = Stream.concat(latestByVersion.values().stream(), latestFirst.stream())
                .distinct()
                .limit(MAX_SENDERS)
                .sorted(Comparator.comparing(TypeSummary::versionOf, TextFormatter.VERSION_ORDER))
                .toList();
        String versions = latestByVersion.keySet().stream()
                .limit(MAX_VERSIONS)
                .sorted(TextFormatter.VERSION_ORDER)
                .map(StringUtils::truncate)
                .collect(Collectors.joining(", ", "", latestByVersion.size() > MAX_VERSIONS ? " and others" : ""));
        return new TypeSummary(
                type.type(),
                type.events(),
                type.consumers(),
                latestFirst.getFirst().lastSeenAt(),
                versions,
                shown,
                latestFirst.size() - shown.size());
    }

    private static String versionOf(Sender sender) {
        return Objects.toString(sender.schemaVersion(), "");
    }
}
