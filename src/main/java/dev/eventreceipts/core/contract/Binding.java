package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Builds a listener's record from the fields that its contract has found. It checks what fields cannot declare: the
 * ranges of numbers, nested values, and whatever the record's constructor checks.
 */
public interface Binding {

    /**
     * @param fields the value of each field of the contract, by the field's name
     * @param data the event's whole data
     */
    Result bind(Map<String, Found> fields, JsonNode data);

    /**
     * Like {@link #bind}, for an event that the contract has rejected, so that one deployment can fix all of it. No
     * code of the application runs.
     */
    default List<Violation> findFurtherViolations(Map<String, Found> fields, JsonNode data) {
        return List.of();
    }

    /** Checks what the listener needs of an event apart from its fields; null if the event has it. */
    default @Nullable Violation checkEvent(ValidEvent event) {
        return null;
    }

    /**
     * Checks what no field says about a condition's value, such as the constants of a nested enum, or a nested alias.
     *
     * @param all the conditions of the contract's part
     * @return null if the condition can decide about the value
     */
    default @Nullable Violation checkComparedValue(Condition condition, List<Condition> all, JsonNode data) {
        return null;
    }

    /**
     * The sentences that follow the rejection of a field, beginning with a full stop; empty if there are none.
     *
     * @param given a missing node if the field is absent
     */
    default String adviseOn(Field field, JsonNode given) {
        return "";
    }

    /**
     * Checks for a problem that no change of the contract can fix, because the listener's own code cannot read the
     * event.
     *
     * @return null if there is no such reason. Otherwise a violation whose detail includes the fix
     */
    default @Nullable Violation incompatibilityWith(JsonNode data) {
        return null;
    }

    /** The sentence that follows the rejection of a null, for a component of a listener's record. */
    String NULL_ADVICE =
            "To accept null, annotate its type with org.jspecify.annotations.Nullable, as in @Nullable Long (in Kotlin, Long?)";

    /** Whether a field is a component of the record, so that {@link #NULL_ADVICE} applies to it. */
    default boolean isComponent(String field) {
        return false;
    }

    /** Whether the record may read pointers of the data that lie in none of the contract's fields. */
    default boolean readsOutsideFields() {
        return false;
    }

    /** A value, and its location in the data. */
    record Found(JsonNode value, JsonPointer pointer) {}

    /**
     * @param value the record; null if there are violations, or the listener takes none
     * @param projection the values that the record has read, without the members that it ignores
     */
    record Result(@Nullable Object value, JsonNode projection, List<Violation> violations) {}
}
