package dev.eventreceipts.core.cloudevent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * One rule that an event breaks.
 *
 * @param reason the stable code that clients and operators filter by, such as {@code missing-id}
 * @param detail one sentence for people; says what is allowed. If a JSON Schema is violated, it names the schema's file
 *     and the location in the data
 * @param location a JSON Pointer into the body; absent if the location is unknown
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@Schema(name = "RuleViolation")
public record ViolationView(
        String reason, String detail, @Nullable String location) {

    /** Reads a violation that the database has stored. */
    public Violation toViolation() {
        return new Violation(Reason.fromCode(reason), Reason.nameIn(reason), detail, location);
    }
}
