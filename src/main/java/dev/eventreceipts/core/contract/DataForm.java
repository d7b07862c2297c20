package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.StrayVersion;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Tells an absent value from data in which no value can be found. Only an absent value may get a default, or count as
 * null for a condition with {@code ?}. For example, JSON that was serialized twice is a string without members, but its
 * text has all the values.
 */
final class DataForm {

    private static final String STRING_WITH_ADVICE = "a string. The producer may have serialized its JSON twice";

    private DataForm() {}

    /**
     * Checks that the data has a form to which a pointer can apply. Absent data and null always have.
     *
     * @param data the result of {@link AcceptedVersion#read}
     * @return the end of a sentence, which begins with "needs"; null if the data has such a form
     */
    static @Nullable String unmetNeed(ValidEvent event, JsonNode data, JsonPointer pointer) {
        StrayVersion inText = event.strayVersion();
        if (data.isMissingNode() && event.isVersionFromExtension() && inText != null) {
            return "needs one version, but the event's extension names %s, and its data names %s"
                    .formatted(
                            StringUtils.truncate(event.versionOrFirst().toString()),
                            StringUtils.truncate(inText.version().toString()));
        }
        if (data.isMissingNode()) {
            return event.data() == null ? null : "needs JSON data with a media type such as application/json";
        }
        boolean isWholeData = pointer.matches();
        boolean isIndex = pointer.mayMatchElement();
        if (isWholeData || data.isNull() || data.isObject() || (data.isArray() && isIndex)) {
            return serializedParentOf(data, pointer);
        }
        return "needs %s, but %s".formatted(isIndex ? "an array" : "an object", describe(data));
    }

    /**
     * Finds a nested object that was sent as a string. Other strings are normal there: Stripe sends either an object or
     * its id.
     */
    private static @Nullable String serializedParentOf(JsonNode data, JsonPointer pointer) {
        for (JsonPointer parent = pointer.head(); parent != null; parent = parent.head()) {
            JsonNode value = data.at(parent);
            if (value.isString() && value.stringValue().stripLeading().startsWith("{")) {
                return "needs an object at %s, but that is %s".formatted(parent, STRING_WITH_ADVICE);
            }
        }
        return null;
    }

    /** Says what the data is, without quoting it. */
    static String describe(JsonNode data) {
        return "the data is "
                + switch (data.getNodeType()) {
                    case STRING -> STRING_WITH_ADVICE;
                    case NUMBER -> "a number";
                    case BOOLEAN -> "a boolean";
                    case ARRAY -> "an array";
                    case OBJECT -> "an object";
                    default -> "null";
                };
    }
}
