package dev.eventreceipts.operations.search;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.rejection.RejectionQueries.SourceCount;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.core.traffic.Traffic.Row;
import dev.eventreceipts.support.query.TextFilter;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.node.LongNode;

/**
 * Reports who sends each event type in which schema version. It reads the {@link Traffic} counters, and not the events.
 */
@Service
public class EventTypeService {

    /** Rejections have no counters, so only this many of the newest are read. */
    private static final int MAX_REJECTIONS = 50_000;

    private final Traffic traffic;
    private final ContractRegistry contracts;
    private final RejectionQueries rejectionQueries;

    EventTypeService(Traffic traffic, ContractRegistry contracts, RejectionQueries rejectionQueries) {
        this.traffic = traffic;
        this.contracts = contracts;
        this.rejectionQueries = rejectionQueries;
    }

    /**
     * An event type, with its senders and the consumers that subscribe to it.
     *
     * @param type the type's name; empty for the events that are counted together, whatever their type, because their
     *     producer sends too many different types
     */
    public record EventType(String type, long events, List<String> consumers, List<Sender> senders) {}

    /**
     * @param schemaVersion absent for rejected events whose schema version could not be read
     * @param events how many were accepted
     * @param rejected how many were rejected, even if a replay has accepted them since. Only the newest 50,000
     *     rejections of all types are counted
     * @param lastSeenAt when such an event was last recorded or rejected, which may have been in a replay
     */
    @Schema(name = "EventSender")
    public record Sender(
            @Nullable String producer,
            String source,
            @Nullable String schemaVersion,
            long events,
            long rejected,
            Instant firstSeenAt,
            Instant lastSeenAt) {

        private Object key() {
            return Arrays.asList(producer, source, schemaVersion);
        }

        private Sender plus(Sender more) {
            Instant first = Collections.min(List.of(firstSeenAt, more.firstSeenAt));
            Instant last = Collections.max(List.of(lastSeenAt, more.lastSeenAt));
            return new Sender(
                    producer, source, schemaVersion, events + more.events, rejected + more.rejected, first, last);
        }
    }

    /**
     * Lists the event types with their senders and consumers.
     *
     * @param type a {@link TextFilter}; null for all types that were accepted, or were rejected although a consumer
     *     subscribes to them
     */
    public List<EventType> find(@Nullable String type) {
        Map<String, List<SourceCount>> rejected = rejectionQueries.countBySource(MAX_REJECTIONS).stream()
                .filter(group -> TextFilter.parse(type).matches(group.type()))
                .collect(groupingBy(SourceCount::type));
        Map<String, List<Row>> types = rowsByType(null, type);
        rejected.keySet().stream()
                .filter(name -> type != null || !consumers(name, _ -> true).isEmpty())
                .forEach(name -> types.putIfAbsent(name, List.of()));
        return toTypes(types, rejected);
    }

    /**
     * Lists the accepted types, without counting rejections.
     *
     * @param producer null for the types of all producers
     */
    public List<EventType> findOfProducer(@Nullable String producer) {
        return toTypes(rowsByType(producer, null), Map.of());
    }

    private Map<String, List<Row>> rowsByType(@Nullable String producer, @Nullable String type) {
        return rows(producer, type).stream()
                .collect(groupingBy(row -> row.kind().type(), TreeMap::new, toList()));
    }

    private List<EventType> toTypes(Map<String, List<Row>> accepted, Map<String, List<SourceCount>> rejected) {
        return accepted.entrySet().stream()
                .map(entry -> toType(
                        entry.getKey(), entry.getValue(), toSenders(rejected.getOrDefault(entry.getKey(), List.of()))))
                .toList();
    }

    private EventType toType(String type, List<Row> rows, List<Sender> rejected) {
        Map<Object, Sender> senders = new LinkedHashMap<>();
        for (List<Row> sent : group(rows, this::sender)) {
            ReceiptKind kind = sent.getFirst().kind();
            Instant first = Collections.min(sent.stream().map(Row::first).toList());
            Instant last = Collections.max(sent.stream().map(Row::last).toList());
            var sender =
                    new Sender(kind.producer(), kind.source(), version(sent.getFirst()), count(sent), 0, first, last);
            senders.put(sender.key(), sender);
        }
        rejected.forEach(sender -> senders.merge(sender.key(), sender, Sender::plus));
        List<String> consumers = consumers(type, contract -> rows.isEmpty() || subscribesToAny(contract, rows));
        return new EventType(type, count(rows), consumers, List.copyOf(senders.values()));
    }

    /**
     * Finds the senders of the rejected events of a type. Several consumers may reject the same events, so each sender
     * gets the highest count of any consumer, not the sum.
     */
    private static List<Sender> toSenders(List<SourceCount> rejected) {
        Map<Object, Sender> byConsumer = new LinkedHashMap<>();
        for (SourceCount group : rejected) {
            var sender = new Sender(
                    group.producer(),
                    group.source(),
                    group.schemaVersion(),
                    0,
                    group.count(),
                    group.firstSeenAt(),
                    group.lastSeenAt());
            byConsumer.merge(Arrays.asList(sender.key(), group.consumer()), sender, Sender::plus);
        }
        Set<Object> seen = new HashSet<>();
        return byConsumer.values().stream()
                .sorted(Comparator.comparingLong(Sender::rejected).reversed())
                .filter(sender -> seen.add(sender.key()))
                .toList();
    }

    private static boolean subscribesToAny(ConsumerContract contract, List<Row> rows) {
        return rows.stream()
                .map(Row::kind)
                .anyMatch(kind -> kind.isOverflow() || contract.subscribesTo(kind.type(), kind.producer()));
    }

    /**
     * Returns the location of a field in the data of a schema version: the adapter's pointer if the version has an
     * adapter for the field, and otherwise the field's own pointer.
     */
    public static JsonPointer pointer(Field field, AcceptedVersion version) {
        var adapter = version.adapter(field.name());
        return adapter.map(AcceptedVersion.Adapter::pointer).orElse(field.pointer());
    }

    private List<String> consumers(String type, Predicate<ConsumerContract> condition) {
        return contracts.freshIfAvailable().all().stream()
                .filter(contract -> contract.subscribesTo(type) && condition.test(contract))
                .map(ConsumerContract::id)
                .toList();
    }

    /**
     * Returns the schema version of a row's events as the producer names it. The number is not used for a named
     * version, because consumers may give different numbers to the same name.
     */
    private String version(Row row) {
        if (row.kind().versionName() != null) {
            return row.kind().version();
        }
        return contracts.freshIfAvailable().find(row.kind().consumer()).stream()
                .flatMap(contract -> contract.acceptedVersions(row.kind().type()).stream())
                .filter(version -> version.isNamed(LongNode.valueOf(row.kind().schemaVersion())))
                .map(AcceptedVersion::nameOrNumber)
                .findFirst()
                .orElse(row.kind().version());
    }

    private Object sender(Row row) {
        return Arrays.asList(row.kind().producer(), row.kind().source(), version(row));
    }

    /**
     * Counts the events in these rows of traffic counters. Every consumer counts the same events (after a replay,
     * possibly in a different month), so for each sender and JSON structure only the highest total of any consumer is
     * used.
     */
    private long count(List<Row> rows) {
        return group(rows, row -> List.of(sender(row), row.kind().shape())).stream()
                .map(same -> same.stream()
                        .collect(groupingBy(row -> row.kind().consumer(), Collectors.summingLong(Row::events))))
                .mapToLong(byConsumer -> Collections.max(byConsumer.values()))
                .sum();
    }

    /**
     * Reads the traffic counters of a producer and a type, the oldest schema version first. Versions without a number
     * are sorted by their names, which are mostly dates.
     */
    private List<Row> rows(@Nullable String producer, @Nullable String type) {
        List<Row> rows = traffic.flushAndFind(Traffic.Filter.ofProducer(producer, type));
        boolean haveNumbers = rows.stream()
                .map(Row::kind)
                .allMatch(kind -> kind.versionName() == null || kind.schemaVersion() != AcceptedVersion.NO_NUMBER);
        Comparator<Row> byNumber = Comparator.comparingLong(row ->
                haveNumbers || row.kind().versionName() == null ? row.kind().schemaVersion() : Long.MAX_VALUE);
        return rows.stream()
                .sorted(byNumber.thenComparing(row -> row.kind().version()))
                .toList();
    }

    private static List<List<Row>> group(List<Row> rows, Function<Row, Object> key) {
        var groups = rows.stream().collect(groupingBy(key, LinkedHashMap::new, toList()));
        return new ArrayList<>(groups.values());
    }
}
