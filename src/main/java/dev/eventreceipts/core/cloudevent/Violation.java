package dev.eventreceipts.core.cloudevent;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One rule that an event breaks. Responses and the database contain its {@link ViolationView}.
 *
 * @param name the attribute, field or boundary that the reason is about; empty if the reason names none
 * @param detail one sentence for people
 * @param location a JSON Pointer into the body; null if the location is unknown
 */
public record Violation(
        Reason reason, String name, String detail, @Nullable String location) {

    /**
     * Matches the end of a detail that quotes a message of the application, such as "violates @Positive: is too low".
     * The text is the only sign of that, because a stored violation has no further members.
     */
    private static final Pattern APPLICATION_CHECK =
            Pattern.compile("(?s)(the constructor of \\S+ rejects|violates @\\S+):.*");

    public Violation(Reason reason, String detail) {
        this(reason, "", detail, null);
    }

    public Violation(Reason reason, String name, String detail) {
        this(reason, name, detail, null);
    }

    /** The reason with the name filled in, such as {@code missing-id}. */
    public String code() {
        return reason.code(name);
    }

    /** This violation at a location in the body. */
    public Violation at(String pointer) {
        return new Violation(reason, name, detail, pointer);
    }

    /** This violation with further sentences after its detail. */
    Violation withAdvice(String advice) {
        return new Violation(reason, name, detail + " " + advice, location);
    }

    /** The detail for the log, without the message of a constraint or a constructor, which may quote the payload. */
    public String detailForLog() {
        return APPLICATION_CHECK.matcher(detail).replaceFirst("$1.");
    }

    @JsonValue
    public ViolationView toView() {
        return new ViolationView(code(), detail, location);
    }
}
