package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.eventreceipts.core.cloudevent.PercentEncoding;
import dev.eventreceipts.core.cloudevent.StrictJson;
import java.net.URLDecoder;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.MultiValueMap;
import org.springframework.util.StringUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Converts between {@code application/x-www-form-urlencoded} and JSON, because an event's data is always JSON. */
final class FormConverter {

    /** A body is a form if it begins with a name and an equals sign, which JSON never does. */
    private static final Pattern FORM = Pattern.compile("[\\w.%+*~&\\[\\]-]++=");

    private FormConverter() {}

    static boolean isForm(byte[] body) {
        return FORM.matcher(ByteStrings.of(body)).lookingAt();
    }

    /**
     * The fields of a form or a query as {@link ByteStrings}, sorted by name. A percent sign that encodes nothing
     * stands for itself.
     */
    static MultiValueMap<String, String> fields(String encoded) {
        MultiValueMap<String, String> fields = MultiValueMap.fromMultiValue(new TreeMap<>());
        String escaped = PercentEncoding.escapeLonePercentSigns(encoded);
        for (String field : StringUtils.tokenizeToStringArray(escaped, "&", false, true)) {
            String[] parts = field.split("=", 2);
            String value = parts.length == 1 ? "" : parts[1];
            fields.add(URLDecoder.decode(parts[0], ISO_8859_1), URLDecoder.decode(value, ISO_8859_1));
        }
        return fields;
    }

    /**
     * Returns the JSON object or array in a form's only field, which is how Slack and GitHub send JSON. Returns null
     * for any other form.
     */
    private static byte @Nullable [] embeddedJsonOf(byte[] form) {
        List<String> values = fields(ByteStrings.of(form)).values().stream()
                .flatMap(List::stream)
                .toList();
        byte[] only = ByteStrings.toBytes(values.size() == 1 ? values.getFirst() : "");
        JsonNode inner = StrictJson.parse(only);
        return inner != null && inner.isContainer() ? only : null;
    }

    /**
     * Converts a form to JSON. If its only field contains a JSON object or array, that is the result. Otherwise the
     * result is an object with a member for each field.
     */
    static byte[] toJson(byte[] form) {
        return Objects.requireNonNullElseGet(embeddedJsonOf(form), () -> toJson(fields(ByteStrings.of(form))));
    }

    static byte[] toJson(MultiValueMap<String, String> fields) {
        ObjectNode form = JsonNodeFactory.instance.objectNode();
        fields.forEach((name, values) -> {
            if (values.size() == 1) {
                form.put(name, values.getFirst());
            } else {
                values.forEach(form.putArray(name)::add);
            }
        });
        return ByteStrings.toBytes(form.toString());
    }
}
