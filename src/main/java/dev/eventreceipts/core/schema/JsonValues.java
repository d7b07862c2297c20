package dev.eventreceipts.core.schema;

import dev.eventreceipts.core.cloudevent.AttributeSyntax;
import dev.eventreceipts.core.cloudevent.StrictJson;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares JSON values by content: numbers by decimal value, object members by name. */
public final class JsonValues {

    /**
     * Allows longer numbers than Jackson's default, because a number that was received with up to 1,000 digits may be
     * stored with a longer exponent.
     */
    private static final JsonMapper MAPPER = StrictJson.mapper(
            StreamReadConstraints.builder().maxNumberLength(2_000).build());

    /** The most digits on either side of the decimal point. Writing out 1e999999999 would exhaust the memory. */
    private static final int MAX_DIGITS = 400;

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
     * Returns the JSON texts of the first members of an object, by their names. If the object is cut off, the last
     * entry says so.
     */
    public static Map<String, String> previewMembers(String json, int limit) {
        Map<String, String> members = new LinkedHashMap<>();
        try (JsonParser parser = MAPPER.createParser(json)) {
            parser.nextToken();
            while (members.size() < limit && parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                int start = (int) parser.currentTokenLocation().getCharOffset();
                members.put(name, json.substring(start) + "…"); // stays if the value is cut off
                parser.skipChildren().finishToken();
                int end = (int) parser.currentLocation().getCharOffset();
                if (end < json.length()) { // A number at the very end may have lost digits.
                    members.put(name, json.substring(start, end));
                }
            }
        } catch (StreamReadException _) {
            members.put("…", "The REST API has the rest.");
        }
        return members;
    }

    /**
     * Whether two JSON objects with the values that a consumer reads agree in every field that both contain.
     *
     * @param one the text of a JSON object, such as a projection
     */
    public static boolean sameContent(String one, String other) {
        if (one.equals(other)) {
            return true;
        }
        JsonNode others = parse(other);
        return parse(one)
                .propertyStream()
                .filter(field -> others.has(field.getKey()))
                .allMatch(field -> same(field.getValue(), others.get(field.getKey())));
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

    /** Whether the value is a number that is short enough to be written without an exponent. */
    public static boolean isOrdinaryNumber(JsonNode value) {
        if (!value.isNumber()) {
            return false;
        }
        BigDecimal number = value.decimalValue();
        return number.scale() <= MAX_DIGITS && number.precision() - (long) number.scale() <= MAX_DIGITS;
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

    public static boolean isAbsentOrNull(JsonNode value) {
        return value.isMissingNode() || value.isNull();
    }

    /** Estimates the length of a value as compact JSON, without writing it. A number counts as one digit. */
    static long estimateLength(JsonNode value) {
        long length = 2L + (value.isString() ? value.stringValue().length() : 0);
        for (String name : value.propertyNames()) {
            length += 3L + name.length();
        }
        for (JsonNode child : value) {
            length += estimateLength(child);
        }
        return length;
    }
}
