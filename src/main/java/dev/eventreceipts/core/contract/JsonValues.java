package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.AttributeSyntax;
import dev.eventreceipts.core.cloudevent.StrictJson;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares JSON values by content: numbers by decimal value, object members by name. */
public final class JsonValues {

    /** A number that was received with up to 1,000 digits may be stored with a longer exponent. */
    private static final JsonMapper MAPPER = StrictJson.mapper(
            StreamReadConstraints.builder().maxNumberLength(2_000).build());

    /** The ISO 8601 forms that {@link AvroSchema} gives to times. */
    private static final List<Function<String, Object>> TIMES =
            List.of(Instant::parse, LocalDateTime::parse, LocalTime::parse);

    private JsonValues() {}

    /**
     * Parses JSON that this program has stored or an operator has written.
     *
     * @throws tools.jackson.core.JacksonException if the text is not JSON
     */
    public static JsonNode parse(String json) {
        return MAPPER.readTree(json);
    }

    /**
     * Whether two projections of one consumer agree in every field that both contain. A field in only one of them was
     * added to or removed from the contract in between, and says nothing about the event.
     *
     * @param one the text of a JSON object, as in {@link Verdict.Accepted#projection}
     */
    public static boolean sameContent(String one, String other) {
        return sameFields(one, other, JsonValues::same);
    }

    /**
     * Like {@link #sameContent}, where one projection was read from Avro and the other from JSON. Avro does not
     * preserve how a time was written, and a field that is null there counts as absent.
     */
    public static boolean sameContentInAvroAndJson(String one, String other) {
        return sameFields(one, other, JsonValues::sameInAvro);
    }

    /**
     * Whether two projections have common fields, and one has all fields of the other. They then count as read by the
     * same contract.
     */
    public static boolean areComparable(String one, String other) {
        if (one.equals(other)) {
            return true;
        }
        try {
            Collection<String> names = parse(one).propertyNames();
            Collection<String> others = parse(other).propertyNames();
            boolean bothHaveFields = !names.isEmpty() && !others.isEmpty();
            return bothHaveFields && (names.containsAll(others) || others.containsAll(names));
        } catch (NumberFormatException e) { // See sameFields.
            return false;
        }
    }

    private static boolean sameFields(String one, String other, BiPredicate<JsonNode, JsonNode> same) {
        if (one.equals(other)) {
            return true;
        }
        try {
            JsonNode others = parse(other);
            return parse(one)
                    .propertyStream()
                    .filter(field -> others.has(field.getKey()))
                    .allMatch(field -> same.test(field.getValue(), others.get(field.getKey())));
        } catch (NumberFormatException e) { // Java 17 writes 12e2147483647 with an exponent that it cannot read
            return false;
        }
    }

    static boolean sameInAvro(JsonNode one, JsonNode other) {
        if (one.isObject() && other.isObject()) {
            return Stream.concat(one.propertyNames().stream(), other.propertyNames().stream())
                    .distinct()
                    .allMatch(name -> one.hasNonNull(name)
                            ? sameInAvro(one.path(name), other.path(name))
                            : !other.hasNonNull(name));
        }
        if (one.isArray() && other.isArray()) {
            return one.size() == other.size()
                    && IntStream.range(0, one.size()).allMatch(i -> sameInAvro(one.path(i), other.path(i)));
        }
        return same(one, other)
                || (one.isString() && other.isString() && sameTime(one.stringValue(), other.stringValue()));
    }

    private static boolean sameTime(String one, String other) {
        for (Function<String, Object> form : TIMES) {
            try {
                return form.apply(one).equals(form.apply(other));
            } catch (DateTimeParseException e) {
                // Try the next form.
            }
        }
        return false;
    }

    /** Whether two values have the same content: {@code 10}, {@code 10.0} and {@code 1e1} do. */
    public static boolean same(JsonNode one, JsonNode other) {
        return compare(one, other) == 0;
    }

    /** A total order in which values with the same content are equal. */
    static int compare(JsonNode one, JsonNode other) {
        if (one.getNodeType() != other.getNodeType()) {
            return one.getNodeType().compareTo(other.getNodeType());
        }
        if (one.size() != other.size()) {
            return Integer.compare(one.size(), other.size());
        }
        return switch (one.getNodeType()) {
            case NUMBER -> one.decimalValue().compareTo(other.decimalValue());
            case ARRAY ->
                Arrays.compare(
                        one.values().toArray(JsonNode[]::new),
                        other.values().toArray(JsonNode[]::new),
                        JsonValues::compare);
            case OBJECT -> compareMembers(one, other);
            default -> one.asString("").compareTo(other.asString(""));
        };
    }

    private static int compareMembers(JsonNode one, JsonNode other) {
        String[] names = one.propertyNames().stream().sorted().toArray(String[]::new);
        String[] otherNames = other.propertyNames().stream().sorted().toArray(String[]::new);
        int order = Arrays.compare(names, otherNames);
        for (int i = 0; order == 0 && i < names.length; i++) {
            order = compare(one.path(names[i]), other.path(names[i]));
        }
        return order;
    }

    /**
     * Whether every string in the value, names of members included, can be stored: PostgreSQL accepts neither NUL nor a
     * lone surrogate.
     */
    public static boolean isStorable(JsonNode value) {
        if (value.isContainer()) {
            return value.propertyNames().stream().allMatch(JsonValues::isStorable)
                    && value.valueStream().allMatch(JsonValues::isStorable);
        }
        return !value.isString() || isStorable(value.stringValue());
    }

    static boolean isStorable(String text) {
        return AttributeSyntax.isText(text)
                || text.codePoints().noneMatch(c -> c == 0 || Character.getType(c) == Character.SURROGATE);
    }
}
