package dev.eventreceipts.core.cloudevent;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One rule that an event breaks.
 *
 * @param reason the stable code that clients and operators filter by, such as {@code missing-id}
 * @param detail one sentence for people; says what is allowed, and quotes nothing that a producer sent
 * @param location a JSON Pointer into the body; null if the location is unknown
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Violation(
        String reason, String detail, @Nullable String location) {

    private static final Pattern APPLICATION_CHECK =
            Pattern.compile("(?s)(the constructor of \\S+ rejects|violates @\\S+):.*");

    public Violation(Reason reason, String detail) {
        this(reason.code(), detail, null);
    }

    /** @param name the attribute, field or boundary that the reason names */
    public Violation(Reason reason, String name, String detail) {
        this(reason.code(name), detail, null);
    }

    /** The reason without the name that its code may contain. */
    public Reason kind() {
        return Reason.fromCode(reason);
    }

    /** This violation at a location in the body. */
    public Violation at(String pointer) {
        return new Violation(reason, detail, pointer);
    }

    /**
     * Whether a listener's own code has rejected a value: a constraint of Bean Validation, or a record's constructor.
     */
    public boolean comesFromApplication() {
        return APPLICATION_CHECK.matcher(detail).find();
    }

    /** The detail for the log, without the message of a constraint or a constructor, which may quote the payload. */
    public String detailForLog() {
        return APPLICATION_CHECK.matcher(detail).replaceFirst("$1.");
    }
}
