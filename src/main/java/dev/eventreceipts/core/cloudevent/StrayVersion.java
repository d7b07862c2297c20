package dev.eventreceipts.core.cloudevent;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;

/**
 * A schema version other than 1 in a CloudEvent that names none where the receiver looks. Such an event must not be
 * read as version 1.
 *
 * @param version an integer, or any other value as a string
 * @param name the member of the data, or the extension, that has the version
 */
public record StrayVersion(JsonNode version, Origin origin, String name) {

    /** Where the version is. */
    public enum Origin {
        DATA,
        EXTENSION,
        /** In data that is JSON, although its media type is not. */
        TEXT
    }

    /** In the data, {@code version} and {@code dataVersion} are as often the revision of an object. */
    private static final Pattern MEMBER = Pattern.compile("(?i)_?schema[_-]?version");

    private static final Pattern EXTENSION = Pattern.compile("(schema|data)version");

    private static final Pattern FIRST = Pattern.compile("(?i)\\s*|v?0?1(\\.0+){0,2}");

    /** The setting with which the receiver would find this version, if it is not in {@link Origin#TEXT}. */
    public String setting() {
        return "event-receipts.schema-version." + (origin == Origin.EXTENSION ? "extension=" : "pointer=/") + name;
    }

    /**
     * @return null if the event has no other version than 1, or names its version. But a version in text is always
     *     returned, so that a consumer can compare it with the one that an extension or the {@code dataschema} names
     */
    static @Nullable StrayVersion of(ValidEvent event, EventRules.SchemaVersion rules) {
        String pointer = rules.pointer().toString().replaceFirst("/", "");
        if (event.schemaVersion() != null) {
            boolean mayHaveTwo = event.isVersionFromExtension() && UnlabelledJson.mayBeIn(event);
            JsonNode named = mayHaveTwo ? UnlabelledJson.read(event).at(rules.pointer()) : MissingNode.getInstance();
            return inText(named, pointer);
        }
        for (Map.Entry<String, Object> extension : event.extensions().entrySet()) {
            if (EXTENSION.matcher(extension.getKey()).matches()) {
                JsonNode value =
                        JsonNodeFactory.instance.stringNode(extension.getValue().toString());
                if (!isFirst(value)) {
                    return new StrayVersion(value, Origin.EXTENSION, extension.getKey());
                }
            }
        }
        if (!event.json().isMissingNode()) {
            return amongMembersOf(event.json(), Origin.DATA);
        }
        JsonNode text = event.data() != null && beginsAsObject(event.data()) ? parseText(event, event.data()) : null;
        if (text == null) {
            return null;
        }
        JsonNode named = text.at(rules.pointer());
        StrayVersion other = isFirst(named) ? amongMembersOf(text, Origin.TEXT) : null;
        return other != null ? other : inText(named, pointer);
    }

    private static @Nullable StrayVersion inText(JsonNode named, String pointer) {
        if (named.isMissingNode() || named.isNull()) {
            return null;
        }
        return new StrayVersion(isFirst(named) ? ValidEvent.FIRST_VERSION : toVersion(named), Origin.TEXT, pointer);
    }

    /** Unlike JSON, text may have a byte order mark, and letters that are not in UTF-8. */
    private static @Nullable JsonNode parseText(ValidEvent event, byte[] data) {
        if (UnlabelledJson.read(event).isObject()) {
            return UnlabelledJson.read(event);
        }
        String text = new String(data, StandardCharsets.UTF_8);
        return StrictJson.parse(text.substring(text.indexOf('{')).getBytes(StandardCharsets.UTF_8));
    }

    /** Saves parsing other text and binary data. The bytes of a byte order mark are negative. */
    private static boolean beginsAsObject(byte[] data) {
        for (byte each : data) {
            if (each >= 0 && !Character.isWhitespace(each)) {
                return each == '{';
            }
        }
        return false;
    }

    private static @Nullable StrayVersion amongMembersOf(JsonNode data, Origin origin) {
        for (Map.Entry<String, JsonNode> member : data.properties()) {
            if (MEMBER.matcher(member.getKey()).matches() && !isFirst(member.getValue())) {
                return new StrayVersion(toVersion(member.getValue()), origin, member.getKey());
            }
        }
        return null;
    }

    private static boolean isFirst(JsonNode value) {
        return value.isMissingNode()
                || value.isNull()
                || (!value.isContainer() && FIRST.matcher(value.asString()).matches());
    }

    private static JsonNode toVersion(JsonNode value) {
        return value.isIntegralNumber() ? value : EventValidator.toVersionName(value);
    }
}
