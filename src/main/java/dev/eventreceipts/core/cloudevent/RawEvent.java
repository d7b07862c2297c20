package dev.eventreceipts.core.cloudevent;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/**
 * An event as it was read from a delivery, before any rule is applied.
 *
 * @param attributes the attributes that have a legal name, in the producer's order. Each value is a String, an Integer,
 *     a Boolean, or the {@link Problem} that made the value unreadable
 * @param illegalName an attribute name that the specification forbids; null if there is none
 * @param contentType the {@code Content-Type} of a delivery in binary mode
 * @param data as received; null where the event has none. In binary mode there is always a body, perhaps an empty one
 * @param json the {@code data} member of an event in structured mode, or the body if it is parsed already
 * @param dataProblem what is wrong with the members that carry the data
 */
record RawEvent(
        Map<String, Object> attributes,
        @Nullable String illegalName,
        boolean binary,
        @Nullable String contentType,
        byte @Nullable [] data,
        @Nullable JsonNode json,
        @Nullable String dataProblem) {

    private static final String DATA_TWICE = "An event has either data or data_base64, not both.";

    /** Why an attribute has no value. The text ends a sentence that begins with the attribute's name. */
    enum Problem {
        OTHER_TYPE("must be a string; extensions may also be a boolean or an integer of 32 bits"),
        GIVEN_TWICE("must be given once, not on several header lines"),
        NOT_UTF8("must be UTF-8, percent-encoded where it is not ASCII"),
        SECOND_CONTENT_TYPE("is the Content-Type in binary mode and must not have a header of its own");

        final String detail;

        Problem(String detail) {
            this.detail = detail;
        }
    }

    /**
     * Reads binary mode: attributes in headers, data in the body (CloudEvents HTTP binding 1.0.2 section 3.1).
     *
     * @param isFromHttp if not, the receiver has encoded the headers itself, so they are always decoded
     */
    static RawEvent fromHeaders(Delivery delivery, @Nullable String contentType, boolean isFromHttp) {
        Map<String, Object> attributes = new LinkedHashMap<>();
        String illegalName = null;
        for (Header header : delivery.headers()) {
            if (!header.name().regionMatches(true, 0, "ce-", 0, 3)) {
                continue;
            }
            String name = header.name().substring(3).toLowerCase(Locale.ROOT);
            if (!AttributeSyntax.isName(name)) {
                illegalName = name;
            } else if (name.equals("datacontenttype")) {
                attributes.put(name, Problem.SECOND_CONTENT_TYPE);
            } else {
                String sent = header.value().strip();
                boolean isUri = name.equals("source") || name.equals("dataschema");
                String value = isUri && isFromHttp
                        ? AttributeSyntax.decodeUriHeader(sent)
                        : AttributeSyntax.decodeHeader(sent);
                if (attributes.put(name, value == null ? Problem.NOT_UTF8 : value) != null) {
                    attributes.put(name, Problem.GIVEN_TWICE);
                }
            }
        }
        return new RawEvent(attributes, illegalName, true, contentType, delivery.body(), null, null);
    }

    /**
     * Creates the event of a webhook from the attributes that its provider's definition has found. As in binary mode,
     * the body is the data.
     */
    static RawEvent fromWebhook(Map<String, Object> attributes, Delivery delivery, @Nullable String contentType) {
        return new RawEvent(attributes, null, true, contentType, delivery.body(), delivery.json(), null);
    }

    /**
     * Reads the JSON event format (CloudEvents JSON format 1.0.2 section 3).
     *
     * @param parser at the start of the event's object, and at its end when this method returns
     * @param text what the parser reads
     */
    static RawEvent fromJson(JsonParser parser, String text) {
        Map<String, Object> attributes = new LinkedHashMap<>();
        String illegalName = null;
        byte[] data = null;
        JsonNode json = null;
        String dataProblem = null;
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            JsonToken token = parser.nextToken();
            if (name.equals("data")) {
                if (data != null) {
                    dataProblem = DATA_TWICE;
                }
                int start = (int) parser.currentTokenLocation().getCharOffset();
                json = StrictJson.readTree(parser);
                int end = (int) parser.currentLocation().getCharOffset();
                data = text.substring(start, end).getBytes(StandardCharsets.UTF_8);
            } else if (name.equals("data_base64")) {
                if (token != JsonToken.VALUE_NULL) {
                    if (data != null) {
                        dataProblem = DATA_TWICE;
                    }
                    data = token == JsonToken.VALUE_STRING ? decodeBase64(parser.getString()) : null;
                    if (data == null) {
                        dataProblem = "The member data_base64 must be a string in padded Base64.";
                    }
                }
            } else if (!AttributeSyntax.isName(name)) {
                illegalName = name;
                parser.skipChildren();
            } else if (token != JsonToken.VALUE_NULL) {
                attributes.put(name, readAttribute(parser, token));
            }
        }
        return new RawEvent(attributes, illegalName, false, null, data, json, dataProblem);
    }

    private static Object readAttribute(JsonParser parser, JsonToken token) {
        return switch (token) {
            case VALUE_STRING -> parser.getString();
            case VALUE_TRUE, VALUE_FALSE -> token == JsonToken.VALUE_TRUE;
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.INT
                        ? (Object) parser.getIntValue()
                        : Problem.OTHER_TYPE;
            default -> {
                parser.skipChildren();
                yield Problem.OTHER_TYPE;
            }
        };
    }

    private static byte @Nullable [] decodeBase64(String text) {
        try {
            // Java's decoder would accept missing padding
            return text.length() % 4 == 0 ? Base64.getDecoder().decode(text) : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /**
     * Whether an attribute is absent, empty or not a string. An attribute that was sent but is unreadable is present.
     */
    boolean isMissing(String name) {
        Object value = attributes.get(name);
        if (value instanceof String text) {
            return text.isEmpty();
        }
        boolean isUnreadable = value instanceof Problem && value != Problem.OTHER_TYPE;
        return !isUnreadable;
    }

    /** Whether the producer has stated a media type for the data, valid or not. */
    boolean declaresMediaType() {
        return binary ? contentType != null : attributes.containsKey("datacontenttype");
    }

    /** The attributes that can be read, stored and searched, whether or not they are valid. */
    EventSummary summary() {
        return new EventSummary(readable("source"), readable("id"), readable("type"), readable("subject"));
    }

    private @Nullable String readable(String name) {
        return attributes.get(name) instanceof String text && AttributeSyntax.isNonEmptyText(text) ? text : null;
    }
}
