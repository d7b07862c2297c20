package dev.eventreceipts.compatibility;

import dev.eventreceipts.cloudevent.CloudEventReader;
import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.KnownVersions;
import dev.eventreceipts.cloudevent.ReadResult;
import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.contract.AcceptedVersion;
import dev.eventreceipts.contract.AcceptedVersion.Adapter;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.Field;
import dev.eventreceipts.contract.Verdict;
import dev.eventreceipts.ledger.ReceiptQueries;
import dev.eventreceipts.ledger.Receipts;
import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;
import org.springframework.util.MultiValueMap;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.StringNode;

/** Writes proposals for contract files from sample events. Nothing is guessed: what is uncertain is a comment. */
@Component
public class ContractDraft {

    private static final int MAX_FIELDS = 100;
    private static final int MAX_POINTER = 500;
    private static final int MAX_CANDIDATES = 4;

    /**
     * Names of fields in which providers count their deliveries. A contract that reads one makes each retry a conflict.
     */
    private static final Pattern DELIVERY_COUNTER =
            Pattern.compile("(?i)pending_webhooks|attempt_?number|delivery_?attempt|retry_?count|redelivery");

    /** The list of accepted versions in block style, and the indentation of its items. */
    private static final Pattern ACCEPTS =
            Pattern.compile("(?m)^accepts:[^\\S\\n]*(#.*)?\\n( *)- .*\\n(( +| *- |#).*\\n)*");

    private final CloudEventReader reader;
    private final ContractRegistry contracts;
    private final Receipts receipts;
    private final Traffic traffic;
    private final ReceiptQueries queries;

    ContractDraft(
            CloudEventReader reader,
            ContractRegistry contracts,
            Receipts receipts,
            Traffic traffic,
            ReceiptQueries queries) {
        this.reader = reader;
        this.contracts = contracts;
        this.receipts = receipts;
        this.traffic = traffic;
        this.queries = queries;
    }

    /**
     * A field that an event does not have where the contract reads it.
     *
     * @param candidates other places with values that the contract would accept, the most similar first
     */
    public record Question(Field field, List<JsonPointer> candidates) {}

    /** Reads sample events, whatever version they have. */
    public ReadResult read(Delivery delivery) {
        return reader.read(delivery, new KnownVersions() {});
    }

    /** A contract for a new consumer of these events. */
    public String create(List<ValidEvent> samples) {
        MultiValueMap<JsonPointer, JsonNode> places = MultiValueMap.fromMultiValue(new LinkedHashMap<>());
        Map<String, ValidEvent> versions =
                new TreeMap<>(Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder()));
        for (ValidEvent event : samples) {
            values(event, false).forEach(places::add);
            versions.putIfAbsent(Objects.toString(event.schemaVersion(), event.dataschema()), event);
        }
        List<String> types = samples.stream().map(ValidEvent::type).distinct().toList();
        StringBuilder yaml = new StringBuilder("# Choose the id now: it is a part of every receipt.\nid: ")
                .append(quote(types.get(0)
                                .replaceFirst("^.*\\.(?=[^.]+\\.[^.]+$)", "")
                                .replace('.', '-') + "@1"))
                .append("\ntypes: [")
                .append(types.stream().map(ContractDraft::quote).collect(Collectors.joining(", ")))
                .append("]\nresult-version: 1\naccepts:\n");
        long number = 0;
        for (ValidEvent event : versions.values()) {
            yaml.append("  - ").append(version(event, ++number)).append('\n');
        }
        yaml.append(places.isEmpty() ? "reads: []\n" : "# Delete what the consumer does not need.\nreads:\n");
        places.entrySet().stream()
                .limit(MAX_FIELDS)
                .forEach(place -> yaml.append(field(place.getKey(), place.getValue(), samples.size())));
        return yaml.toString();
    }

    private static String field(JsonPointer place, List<JsonNode> values, int samples) {
        String name = name(place);
        String type = Stream.of(
                        Field.Type.STRING, Field.Type.NUMBER, Field.Type.BOOLEAN, Field.Type.ARRAY, Field.Type.OBJECT)
                .filter(each -> values.stream().allMatch(each::includes))
                .map(Field.Type::toString)
                .findFirst()
                .orElse("string");
        String pointer = place.toString().equals("/" + name) ? "" : ", pointer: " + quote(place.toString());
        if (DELIVERY_COUNTER.matcher(name).find()) {
            return "  # not %s: it changes in a retry\n".formatted(quote(name));
        }
        boolean certain = values.size() == samples && values.stream().noneMatch(JsonNode::isNull);
        return certain
                ? "  - { field: %s, type: %s%s }\n".formatted(quote(name), type, pointer)
                : "  # - { field: %s, type: %s%s, default: null } # not in every event\n"
                        .formatted(quote(name), type, pointer);
    }

    /** {@code customerId} for {@code /customer/id}. */
    private static String name(JsonPointer place) {
        StringBuilder name = new StringBuilder();
        for (JsonPointer rest = place; rest != null && !rest.matches(); rest = rest.tail()) {
            String member = rest.getMatchingProperty();
            name.append(name.isEmpty() ? member : StringUtils.capitalize(member));
        }
        return name.toString();
    }

    /** The newest event that a consumer has accepted, to compare refused ones with. */
    public Optional<StoredReceipt> lastAccepted(ConsumerContract contract, String type) {
        return traffic.flushAndFind(new Traffic.Filter(contract.id(), null, null, type, null, null, null)).stream()
                .filter(row -> !row.kind().isOverflow())
                .max(Comparator.comparing(Traffic.Row::last))
                .flatMap(row -> queries.findNewestOfKind(row.id(), null, Position.END, 1).stream()
                        .findFirst())
                .flatMap(newest -> receipts.findById(newest.id()));
    }

    /** The fields that the contract would not find in any of these events if it accepted their schema version. */
    public List<Question> questions(ConsumerContract contract, List<ValidEvent> samples) {
        ValidEvent first = samples.get(0);
        JsonNode before = lastAccepted(contract, first.type())
                .map(receipt -> receipt.event().toCloudEvent().json())
                .orElse(MissingNode.getInstance());
        return contract.reads().stream()
                .filter(field ->
                        samples.stream().noneMatch(event -> finds(with(contract, event, Map.of()), event, field)))
                .map(field -> new Question(
                        field,
                        values(first, true).keySet().stream()
                                .filter(place -> before.at(place).isMissingNode())
                                .filter(place ->
                                        finds(with(contract, first, Map.of(field.name(), place)), first, field))
                                .sorted(Comparator.comparing(place -> !isSimilar(place, field)))
                                .limit(MAX_CANDIDATES)
                                .toList()))
                .toList();
    }

    private static boolean isSimilar(JsonPointer place, Field field) {
        return place.last().equals(field.pointer().last())
                || name(place).toLowerCase(Locale.ROOT).contains(field.name().toLowerCase(Locale.ROOT));
    }

    private static boolean finds(ConsumerContract contract, ValidEvent event, Field field) {
        return !(contract.verdict(event) instanceof Verdict.Refused refused)
                || refused.violations().stream()
                        .noneMatch(violation -> violation.reason().equals(Reason.MISSING_DATA_FIELD.code(field.name()))
                                || violation.reason().equals(Reason.INVALID_DATA_FIELD.code(field.name())));
    }

    /**
     * The file of a contract, with the schema version of an event added. Questions are comments in it.
     *
     * @param places the answers: where this version has fields that the contract reads elsewhere, by name
     */
    public String extend(
            ConsumerContract contract, ValidEvent event, List<Question> questions, Map<String, JsonPointer> places) {
        String text = contracts.text(contract);
        if (contract.findVersion(event) != null) {
            return places.isEmpty() ? text : with(contract, event, places).toYaml();
        }
        Matcher accepts = ACCEPTS.matcher(text);
        if (!accepts.find()) { // it is written in another style
            text = contract.toYaml();
            accepts = ACCEPTS.matcher(text);
            accepts.find();
        }
        List<String> lines = new ArrayList<>(List.of("- " + version(event, highest(contract) + 1)));
        if (!places.isEmpty()) {
            lines.set(0, "- " + version(event, highest(contract) + 1).replaceAll("^\\{ | }$", ""));
            lines.add("  adapt:");
            places.forEach((field, place) -> lines.add("    - " + adapter(field, place)));
        }
        for (Question question : questions) {
            String field = question.field().name();
            if (!places.containsKey(field)) {
                lines.add("  # Where is %s in this version?".formatted(field));
                question.candidates().forEach(place -> lines.add("  #   " + adapter(field, place)));
            }
        }
        String indent = accepts.group(2);
        return text.substring(0, accepts.end())
                + lines.stream().map(line -> indent + line + "\n").collect(Collectors.joining())
                + text.substring(accepts.end());
    }

    private static String adapter(String field, JsonPointer place) {
        return "{ field: %s, pointer: %s }".formatted(quote(field), quote(place.toString()));
    }

    /** The contract with the version of the event, and with adapters for it. */
    private static ConsumerContract with(ConsumerContract contract, ValidEvent event, Map<String, JsonPointer> places) {
        AcceptedVersion old =
                Objects.requireNonNullElseGet(contract.findVersion(event), () -> newVersion(contract, event));
        List<Adapter> adapters = new ArrayList<>(old.adapt());
        adapters.removeIf(adapter -> places.containsKey(adapter.field()));
        places.forEach((field, place) -> adapters.add(new Adapter(field, place, List.of())));
        List<AcceptedVersion> accepts = new ArrayList<>(contract.accepts());
        accepts.remove(old);
        accepts.add(new AcceptedVersion(
                old.version(), old.name(), old.dataschema(), old.schema(), old.avro(), old.avroId(), adapters));
        accepts.sort(Comparator.comparing(AcceptedVersion::version));
        return contract.withAccepts(accepts);
    }

    private static AcceptedVersion newVersion(ConsumerContract contract, ValidEvent event) {
        JsonNode named = event.schemaVersion();
        long number = named != null && named.canConvertToLong() ? named.longValue() : highest(contract) + 1;
        String name = named == null ? null : named.stringValue(null);
        return new AcceptedVersion(
                number, name, named == null ? event.dataschema() : null, null, null, null, List.of());
    }

    private static long highest(ConsumerContract contract) {
        return contract.accepts().stream()
                .mapToLong(AcceptedVersion::version)
                .max()
                .orElse(0);
    }

    private static String version(ValidEvent event, long number) {
        JsonNode named = event.schemaVersion();
        if (named != null && named.isNumber()) {
            return "{ version: %s }".formatted(named);
        }
        return named == null
                ? "{ version: %s, dataschema: %s }".formatted(number, quote(String.valueOf(event.dataschema())))
                : "{ version: %s, name: %s }".formatted(number, named);
    }

    /**
     * The values in the data of an event, without its schema version. A list is one value. Values with long pointers
     * are left out.
     *
     * @param inLists whether the values in the first item of a list follow it
     */
    private Map<JsonPointer, JsonNode> values(ValidEvent event, boolean inLists) {
        Map<JsonPointer, JsonNode> values = new LinkedHashMap<>();
        collect(event.json(), JsonPointer.empty(), inLists, values);
        values.remove(reader.schemaVersion());
        return values;
    }

    private static void collect(JsonNode node, JsonPointer place, boolean inLists, Map<JsonPointer, JsonNode> values) {
        if (place.length() > MAX_POINTER || values.size() >= MAX_FIELDS) {
            return;
        }
        if (node.isObject() && !node.isEmpty()) {
            node.forEachEntry((name, value) -> collect(value, place.appendProperty(name), inLists, values));
        } else if (!place.matches()) {
            values.put(place, node);
            if (inLists && node.has(0)) {
                collect(node.get(0), place.appendIndex(0), true, values);
            }
        }
    }

    private static String quote(String text) {
        return text.matches("(?!(true|false|null)$)[A-Za-z/][\\w./@-]*")
                ? text
                : StringNode.valueOf(text).toString();
    }
}
