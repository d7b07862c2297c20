package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Binding.Found;
import dev.eventreceipts.core.schema.InvalidContractException;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The {@code order} of a contract: how events with the same key, such as a customer's id, are ordered for delivery.
 *
 * @param key the parts of the key. Each is a field that the consumer reads; or else {@code subject}, or the name of an
 *     extension
 * @param by an integer field, or the extension {@code sequence}, by which events are sorted instead of by their time;
 *     absent if there is none
 * @param scope {@code all} if the key spans all sources; absent if each source has its own keys
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@Schema(name = "EventOrdering")
public record Ordering(
        @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
        List<String> key,

        EventOrder mode,
        @Nullable String by,
        @Nullable Scope scope) {

    /** Whether equal keys of different sources are one key. */
    public enum Scope {
        SOURCE,
        ALL;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The CloudEvents extension that numbers the events of a source. */
    private static final String SEQUENCE = "sequence";

    /** Matches a sequence that fits an unsigned {@code long}. Senders may pad it with zeros. */
    private static final Pattern DIGITS = Pattern.compile("0*+\\d{0,19}");

    private static final Pattern ATTRIBUTE_NAME = Pattern.compile("[a-z0-9]+");
    private static final Set<Field.Type> NEVER_A_KEY = Set.of(Field.Type.BOOLEAN, Field.Type.OBJECT, Field.Type.ARRAY);

    /** The attributes that different events of one source and type usually share. */
    private static final Set<String> SHARED_ATTRIBUTES =
            Set.of("source", "type", "specversion", "dataschema", "datacontenttype", ValidEvent.SCHEMA_VERSION);

    /**
     * The ordering key of one event, such as a customer's id, with the number by which the event is sorted.
     *
     * @param value the key's only part, or the list of its parts, such as {@code ["order-104","paid"]}
     * @param count the value of the field {@code by}; null if the contract names none
     */
    public record Key(
            Ordering order, String value, @Nullable Long count) {}

    /** @throws InvalidContractException if it contradicts itself */
    public Ordering {
        key = ContractChecks.copyOf("/key", key);
        ContractChecks.require(!key.isEmpty(), "/key", "is missing");
        key.forEach(name -> ContractChecks.name("/key", name));
        ContractChecks.distinct("/key", key, "", name -> name);
        mode = Objects.requireNonNullElse(mode, EventOrder.ONE_AT_A_TIME);
        ContractChecks.require(
                by == null || !isStrict(mode),
                "/by",
                "cannot be combined with %s, which keeps the order of arrival".formatted(mode));
        scope = scope == Scope.SOURCE ? null : scope; // The default has one spelling, so equal contracts compare equal.
        ContractChecks.require(
                scope == null || mode == EventOrder.STRICT || mode == EventOrder.ONE_AT_A_TIME,
                "/scope",
                "cannot be all in the mode %s, which would skip the events of other sources".formatted(mode));
    }

    /** Whether a mode sends events in the order of their arrival, and lets an undelivered event block its key. */
    public static boolean isStrict(EventOrder mode) {
        return mode == EventOrder.STRICT || mode == EventOrder.ONCE;
    }

    /** Whether the key is {@code partitionkey} alone, which in a Kafka record is the record's key. */
    public boolean usesPartitionKey() {
        return key.equals(List.of(ValidEvent.PARTITION_KEY));
    }

    /**
     * Identifies the messages that are ordered together. The source is part of the id, unless the key spans all
     * sources, or the consumer wants the order of a Kafka partition, in which one key can have several sources.
     *
     * @param value see {@link Key#value}
     */
    public UUID idOf(String consumer, ValidEvent event, String value) {
        boolean followsPartition = event.recordKey() != null && mode == EventOrder.STRICT && usesPartitionKey();
        String source = followsPartition || scope == Scope.ALL ? "" : event.source();
        return Ids.orderingKeyId(consumer, source, value, measureOf(event));
    }

    /**
     * Names what the messages of a key are sorted by: a field, the arrival or the event time. The name is part of the
     * key's id, because versions with different meanings cannot be compared. For {@code ONCE}, it has the event's type
     * and the names of the key's parts, so that the invoice 7 is no copy of the order 7 after the key was changed.
     */
    private String measureOf(ValidEvent event) {
        if (mode == EventOrder.ONCE) {
            return "once " + join(List.of(event.type(), join(key)));
        }
        if (by != null) {
            return "by " + by;
        }
        return mode == EventOrder.STRICT ? "arrival" : "time";
    }

    /** Finds a part of the key that one document or method reads as a field, and the other does not. */
    public Optional<String> findKeyReadByOnlyOne(ContractPart one, ContractPart other) {
        return key.stream()
                .filter(name -> one.readsField(name) != other.readsField(name))
                .findFirst();
    }

    /** @throws InvalidContractException if it names something that the consumer cannot read */
    void check(ContractPart part) {
        List<String> names = part.reads().stream().map(Field::name).toList();
        ContractChecks.require(
                key.stream()
                        .allMatch(name -> names.contains(name)
                                || ATTRIBUTE_NAME.matcher(name).matches()),
                "/order/key",
                "must be subject, the name of an extension, or one of the fields that the consumer reads: " + names
                        + ". For a nested value, add such a field with its pointer (in a record, a component with @At)");
        ContractChecks.require(
                by == null || names.contains(by) || by.equals(SEQUENCE),
                "/order/by",
                "must be the extension sequence, or one of the fields that the consumer reads: " + names);
        for (Field field : part.reads()) {
            if (field.name().equals("subject") && key.contains("subject")) {
                throw new InvalidContractException("/order/key", describeAmbiguousSubject(part, field));
            }
            ContractChecks.require(
                    !key.contains(field.name()) || !NEVER_A_KEY.contains(field.type()),
                    "/order/key",
                    "must name a string or an integer, but %s has the type %s".formatted(field.name(), field.type()));
            ContractChecks.require(
                    !field.name().equals(by) || field.type() == Field.Type.INTEGER,
                    "/order/by",
                    ("must name an integer, but %s has the type %s. Declare a numeric timestamp as an integer (in a"
                                    + " record, a long), or leave this out to order by the event's time")
                            .formatted(by, field.type()));
        }
        if (mode == EventOrder.ONCE) {
            checkBusinessKey(part);
        }
    }

    private static String describeAmbiguousSubject(ContractPart part, Field field) {
        String fix = part.binding() == null
                ? "a field that the consumer reads. Rename the field and keep its pointer, as in field: title, pointer: "
                        + field.pointer()
                : "a component of the listener's record. Rename the component and keep its JSON name, as in @JsonProperty(\"subject\") String title";
        return "is ambiguous, because subject is both an attribute of the event and " + fix
                + ". The key subject then means the attribute, and the key title means the value in the data";
    }

    /** Rejects a contract under which the mode {@code once} would take different events for copies, or find no copy. */
    private void checkBusinessKey(ContractPart part) {
        for (int i = 0; i < part.types().size(); i++) {
            ContractChecks.require(
                    !part.types().get(i).endsWith("*"),
                    "/types/" + i,
                    "must not have a pattern in the mode once, because it could match a type whose events rightly recur. List the types that happen only once for each key");
        }
        for (Field field : part.reads()) {
            JsonNode fallback = field.defaultValue();
            ContractChecks.require(
                    !key.contains(field.name()) || fallback == null || fallback.isNull(),
                    "/order/key",
                    "must not name a field with a default in the mode once, because all events without %s would count as copies. Remove its default"
                            .formatted(field.name()));
        }
        ContractChecks.require(
                !key.contains("id") || part.readsField("id"),
                "/order/key",
                "must not name the event's id in the mode once, because each copy has a new one. If you mean an id in the data, read it as a field");
        ContractChecks.require(
                key.stream().anyMatch(name -> part.readsField(name) || !SHARED_ATTRIBUTES.contains(name)),
                "/order/key",
                "names only attributes that different events share, so the mode once would skip them. Add subject, or a field that the consumer reads");
    }

    /**
     * Reads the key of an event.
     *
     * @param fields at least the fields of the key and of {@code by}
     * @param violations receives the reason if the event lacks a part of its key
     * @return null if the event lacks a part of its key, or if it is a Kafka record that needs no order
     */
    @Nullable
    Key read(String consumer, ValidEvent event, Map<String, Found> fields, List<Violation> violations) {
        if (isUnorderedRecord(event, fields)) {
            return null;
        }
        List<String> parts = new ArrayList<>();
        for (String name : key) {
            Found field = fields.get(name);
            String part = field == null ? event.attribute(name) : asText(field.value());
            if (part == null || part.isEmpty()) {
                violations.add(
                        field == null
                                ? missingKey(consumer, name, fields.keySet())
                                : invalidKey(consumer, name, field));
                return null;
            }
            parts.add(part);
        }
        String value = join(parts);
        if (by == null) {
            return new Key(this, value, null);
        }
        Found count = fields.get(by);
        if (count == null) {
            String sequence = Objects.toString(event.attribute(SEQUENCE), "");
            if (!sequence.isEmpty() && DIGITS.matcher(sequence).matches() && Long.parseUnsignedLong(sequence) >= 0) {
                return new Key(this, value, Long.parseLong(sequence));
            }
            String detail = "%s orders by the extension sequence, which must have only digits, and be below 2^63.";
            violations.add(new Violation(
                    sequence.isEmpty() ? Reason.MISSING_KEY : Reason.INVALID_DATA_FIELD,
                    SEQUENCE,
                    detail.formatted(consumer)));
            return null;
        }
        if (!count.value().isNumber() || !count.value().canConvertToLong()) {
            violations.add(reject(consumer, by, count, "an integer"));
            return null;
        }
        return new Key(this, value, count.value().longValue());
    }

    /**
     * Whether the consumer orders by {@code partitionkey}, and the event came in a Kafka record without a key. Such a
     * record has no order in Kafka either. The mode {@code once} rejects it, because it could not recognize its copies.
     */
    private boolean isUnorderedRecord(ValidEvent event, Map<String, Found> fields) {
        return mode != EventOrder.ONCE
                && usesPartitionKey()
                && !fields.containsKey(ValidEvent.PARTITION_KEY)
                && event.recordKey() != null
                && event.attribute(ValidEvent.PARTITION_KEY) == null;
    }

    /**
     * Joins several parts as a list of quoted strings, so that {@code a, bc} differs from {@code ab, c}. A single part
     * stays as it is. The result is stored format, because the ids of ordering keys are computed from it.
     */
    public static String join(List<String> parts) {
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        return parts.stream()
                .map(part -> part.replace("\\", "\\\\").replace("\"", "\\\""))
                .collect(Collectors.joining("\",\"", "[\"", "\"]"));
    }

    /**
     * Converts a string or a number to a key, so that 7 and 7.0 are the same key; null if the value cannot be a key.
     */
    private static @Nullable String asText(JsonNode value) {
        return value.isNumber() && value.canConvertToLong()
                ? Long.toString(value.longValue())
                : value.stringValue(null);
    }

    /** Whether the event's time decides which events are skipped. */
    boolean skipsByTime() {
        return mode == EventOrder.LATEST && by == null;
    }

    static Violation unreadableTime(String consumer) {
        String detail =
                "%s skips outdated events by their time, but this webhook's time is neither RFC 3339 with an offset,"
                        + " nor seconds or milliseconds since 1970. If it only lacks its offset, append that to webhook.time, as in"
                        + " \"{/updatedAt}Z\" for UTC. For a known provider, first copy its whole definition from providers.yaml. Otherwise, order by an integer field (orderBy, or order.by in a file), or use the"
                        + " mode one-at-a-time, which skips nothing.";
        return new Violation(Reason.INVALID_DATA_FIELD, "time", detail.formatted(consumer));
    }

    private static Violation missingKey(String consumer, String name, Set<String> fields) {
        String detail = "%s orders by %s, but this event has no such attribute, and the fields that it reads are %s.";
        return new Violation(Reason.MISSING_KEY, name, detail.formatted(consumer, name, fields));
    }

    private static Violation invalidKey(String consumer, String name, Found field) {
        return reject(consumer, name, field, "text that is not empty, or an integer");
    }

    private static Violation reject(String consumer, String name, Found field, String expectation) {
        return new Violation(
                field.value().isNull() ? Reason.MISSING_DATA_FIELD : Reason.INVALID_DATA_FIELD,
                name,
                "%s orders by %s, which must be %s.".formatted(consumer, field.pointer(), expectation));
    }
}
