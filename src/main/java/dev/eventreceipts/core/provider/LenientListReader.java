package dev.eventreceipts.core.provider;

import dev.eventreceipts.core.cloudevent.StrictJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BinaryNode;

/**
 * Reads a list of events that {@link StrictJson} rejects as a whole because of an <em>odd item</em>. An odd item is an
 * item that is not strict JSON: for example, it has a duplicate member, too many levels, or bytes that are not UTF-8. A
 * lenient parser finds where the items are, and each item is then parsed separately, so that only the odd item is
 * rejected.
 */
final class LenientListReader {

    private static final JsonMapper LENIENT = new JsonMapper(JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .enable(JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER)
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build())
            .build());

    private static final Pattern BASE64_STRING = Pattern.compile("\"[\\w+/=]++\"");

    private LenientListReader() {}

    /**
     * Parses the body. Each item of the list that is not strict JSON becomes a {@link BinaryNode} with its raw bytes.
     *
     * @param nested JSON Pointers to lists within an item. If only their items are malformed, the rest of the item is
     *     read
     * @return null if there is no such list, or if the text around it is not strict JSON
     */
    static @Nullable JsonNode parse(byte[] body, JsonPointer list, List<String> nested) {
        String text = ByteStrings.of(body);
        List<JsonNode> items = new ArrayList<>();
        try (JsonParser parser = LENIENT.createParser(text.toCharArray())) {
            if (moveTo(list, parser) != JsonToken.START_ARRAY) {
                return null;
            }
            String before = text.substring(0, endOfToken(parser));
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                int start = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren().finishToken();
                byte[] item = ByteStrings.toBytes(text.substring(start, endOfToken(parser)));
                items.add(Objects.requireNonNullElseGet(StrictJson.parse(item), () -> parseOdd(item, nested)));
            }
            JsonNode json = StrictJson.parse(ByteStrings.toBytes(before + "]" + text.substring(endOfToken(parser))));
            if (json != null && json.at(list) instanceof ArrayNode empty) {
                empty.addAll(items);
                return json;
            }
            return null;
        } catch (JacksonException _) {
            return null;
        }
    }

    private static JsonNode parseOdd(byte[] item, List<String> lists) {
        for (String list : lists) {
            String firstItem = list + "/0";
            List<String> nested = lists.stream()
                    .filter(other -> other.startsWith(firstItem + "/"))
                    .map(other -> other.substring(firstItem.length()))
                    .toList();
            JsonNode json = parse(item, JsonPointer.compile(list), nested);
            if (json != null) {
                return json;
            }
        }
        return BinaryNode.valueOf(item);
    }

    /**
     * Puts the original bytes of malformed list items back into an event's serialized JSON. {@link #parse} has stored
     * those items as binary nodes, which Jackson writes in Base64.
     */
    static byte[] restore(JsonNode event, byte[] json) {
        Map<String, String> items = new HashMap<>();
        findIn(event).forEach(item -> items.put(item.toString(), ByteStrings.of(item.binaryValue())));
        if (items.isEmpty()) {
            return json;
        }
        return ByteStrings.toBytes(BASE64_STRING
                .matcher(ByteStrings.of(json))
                .replaceAll(found -> Matcher.quoteReplacement(items.getOrDefault(found.group(), found.group()))));
    }

    static boolean containsOddItems(JsonNode json) {
        return findIn(json).findAny().isPresent();
    }

    private static Stream<JsonNode> findIn(JsonNode node) {
        return node.isBinary() ? Stream.of(node) : node.valueStream().flatMap(LenientListReader::findIn);
    }

    /** Returns the first token of the value at a pointer; null if there is none. */
    private static @Nullable JsonToken moveTo(JsonPointer pointer, JsonParser parser) {
        if (parser.nextToken() != JsonToken.START_OBJECT || pointer.matches()) {
            return pointer.matches() ? parser.currentToken() : null;
        }
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            if (pointer.matchesProperty(name)) {
                return moveTo(pointer.tail(), parser);
            }
            parser.nextToken();
            parser.skipChildren();
        }
        return null;
    }

    private static int endOfToken(JsonParser parser) {
        return (int) parser.currentLocation().getCharOffset();
    }
}
