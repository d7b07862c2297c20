package dev.eventreceipts.core.cloudevent;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why an event is rejected, in the validation order. Responses and the database contain a reason's code. Some codes
 * contain the name of an attribute, a field or the boundary, such as {@code missing-data-orderId}.
 */
public enum Reason {
    EVENT_TOO_LARGE("event-too-large"),
    UNSUPPORTED_CONTENT_TYPE("unsupported-content-type"),
    UNSUPPORTED_CONTENT_ENCODING("unsupported-content-encoding"),
    MALFORMED_EVENT("malformed-event"),
    MISSING_ATTRIBUTE("missing-<attribute>"),
    UNSUPPORTED_CONTEXT_VERSION("unsupported-context-version"),
    INVALID_ATTRIBUTE("invalid-<attribute>"),
    INVALID_ATTRIBUTE_NAME("invalid-attribute-name"),
    SOURCE_OUTSIDE_BOUNDARY("source-outside-<name>-boundary"),
    SOURCE_NOT_ALLOWED("source-not-allowed"),
    MISSING_SCHEMA_VERSION("missing-schema-version"),
    TYPE_NOT_IN_CONTRACT("type-not-in-contract"),
    SCHEMA_VERSION_NOT_ACCEPTED("schema-version-not-accepted"),
    DATASCHEMA_MISMATCH("dataschema-mismatch"),
    MISSING_DATA_FIELD("missing-data-<name>"),
    INVALID_DATA_FIELD("invalid-data-<name>"),
    DATA_VIOLATES_SCHEMA("data-violates-schema"),
    MISSING_KEY("missing-key-<name>"),
    IDENTITY_CONFLICT("identity-conflict");

    private static final Pattern PLACEHOLDER = Pattern.compile("<\\w+>");

    private final String code;
    private final Pattern pattern;

    Reason(String code) {
        this.code = code;
        // The name of an attribute has no hyphen, so no code matches two reasons.
        this.pattern =
                Pattern.compile(code.replace("<attribute>", "([a-z0-9]+)").replace("<name>", "(.+)"), Pattern.DOTALL);
    }

    /**
     * The reason that a code stands for.
     *
     * @return {@link #MALFORMED_EVENT} for an unknown code, which a newer release may have written to the database
     */
    public static Reason fromCode(String code) {
        for (Reason reason : values()) {
            if (reason.pattern.matcher(code).matches()) {
                return reason;
            }
        }
        return MALFORMED_EVENT;
    }

    /** The attribute, field or boundary that a code names; empty if it names none. */
    public static String nameIn(String code) {
        Matcher matcher = fromCode(code).pattern.matcher(code);
        return matcher.matches() && matcher.groupCount() > 0 ? matcher.group(1) : "";
    }

    public boolean isAboutVersion() {
        return this == SCHEMA_VERSION_NOT_ACCEPTED || this == DATASCHEMA_MISMATCH;
    }

    public boolean isMissingField() {
        return this == MISSING_DATA_FIELD;
    }

    public boolean isInvalidField() {
        return this == INVALID_DATA_FIELD;
    }

    public boolean isTooLarge() {
        return this == EVENT_TOO_LARGE;
    }

    public boolean isUnknownType() {
        return this == TYPE_NOT_IN_CONTRACT;
    }

    public boolean isConflict() {
        return this == IDENTITY_CONFLICT;
    }

    /** The code of a reason that has no placeholder, such as {@code malformed-event}. */
    public String code() {
        return code;
    }

    /**
     * The code with the name of an attribute, a field or the boundary in its placeholder, such as {@code missing-id}.
     */
    public String code(String name) {
        return PLACEHOLDER.matcher(code).replaceFirst(Matcher.quoteReplacement(name));
    }
}
