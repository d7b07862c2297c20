package dev.eventreceipts.core.provider;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;

/**
 * One alternative in a placeholder of a {@link Template}: it says where a webhook has a value.
 *
 * @param name as it was written, such as {@code Stripe-Signature:t}
 * @param key the name of the header or query parameter, or the constant's text; otherwise the same as {@code name}
 * @param part the part of a header, such as {@code t}, or {@code 0} for its first part; null for the whole header
 * @param pointer the location of a {@link Kind#POINTER} or an {@link Kind#OUTER_POINTER}; otherwise empty
 */
record Reference(
        String name, Kind kind, String key, @Nullable String part, JsonPointer pointer) {

    enum Kind {
        /** {@code X-Id}, or {@code Stripe-Signature:t} for a part of the header */
        HEADER,
        /** {@code /id}: a value in the body or, if the body is split, in one event */
        POINTER,
        /** {@code ../live}: a value in the whole body of a request that is split into events */
        OUTER_POINTER,
        /** {@code ?token}: a query parameter */
        PARAMETER,
        /** {@code 'text'} */
        CONSTANT,
        /** {@code body} */
        BODY,
        /** {@code hash}: the SHA-256 of the body */
        HASH,
        /** {@code url}: the configured URL with the request's query */
        URL,
        /** {@code signed query}: the query of that URL, without credentials */
        SIGNED_QUERY,
        /** {@code fields}: the sorted names and values of a form */
        FIELDS
    }

    static Reference parse(String name) {
        Kind kind = kindOf(name);
        JsonPointer none = JsonPointer.empty();
        return switch (kind) {
            case HEADER -> {
                String[] headerAndPart = name.split(":", 2);
                String part = headerAndPart.length == 2 ? headerAndPart[1] : null;
                yield new Reference(name, kind, headerAndPart[0], part, none);
            }
            case POINTER, OUTER_POINTER ->
                new Reference(name, kind, name, null, JsonPointer.compile(name.substring(name.indexOf('/'))));
            case PARAMETER -> new Reference(name, kind, name.substring(1), null, none);
            case CONSTANT -> new Reference(name, kind, name.replace("'", ""), null, none);
            default -> new Reference(name, kind, name, null, none);
        };
    }

    private static Kind kindOf(String name) {
        if (name.startsWith("/")) {
            return Kind.POINTER;
        }
        if (name.startsWith("../")) {
            return Kind.OUTER_POINTER;
        }
        if (name.startsWith("?")) {
            return Kind.PARAMETER;
        }
        return switch (name) {
            case "body" -> Kind.BODY;
            case "hash" -> Kind.HASH;
            case "url" -> Kind.URL;
            case "signed query" -> Kind.SIGNED_QUERY;
            case "fields" -> Kind.FIELDS;
            default -> name.startsWith("'") ? Kind.CONSTANT : Kind.HEADER;
        };
    }

    static Stream<String> headerNames(List<Reference> references) {
        return references.stream().filter(Reference::isHeader).map(Reference::key);
    }

    static Stream<JsonPointer> pointers(List<Reference> references) {
        return references.stream().filter(each -> each.kind == Kind.POINTER).map(Reference::pointer);
    }

    /** Whether an event's stored data suffices to read the value. A hash needs the bytes as they were received. */
    boolean isKnownFromData() {
        return kind == Kind.POINTER || kind == Kind.CONSTANT;
    }

    boolean isHeader() {
        return kind == Kind.HEADER;
    }

    /**
     * Whether the value is in neither the event's data nor a header, such as {@code ../live}. Each delivery that is
     * split from the request needs its own copy of such a value.
     */
    boolean isOuterValue() {
        return kind == Kind.OUTER_POINTER || kind == Kind.SIGNED_QUERY || kind == Kind.PARAMETER;
    }

    /** What precedes the value in its header: {@code t=} for the part {@code t}. */
    String partPrefix() {
        return part == null || part.equals("0") ? "" : part + "=";
    }
}
