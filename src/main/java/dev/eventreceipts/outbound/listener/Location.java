package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Binding;
import dev.eventreceipts.core.contract.Binding.Found;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * A location in the event that is being read. All locations in one event report to the same list of violations.
 *
 * @param data the event's whole data
 * @param fields what the contract has found for the parameter's own properties; empty at a nested location
 * @param reported the violations by their reason, so that the same mistake in each item of a list is reported once
 * @param field the components that lead here, such as {@code lines.amount}; empty for the listener's record itself
 */
record Location(
        String consumer,
        JsonNode data,
        Map<String, Found> fields,
        Map<String, Violation> reported,
        Copies copies,
        String field,
        JsonPointer pointer) {

    private static final int MAX_MESSAGE_LENGTH = 200;

    /** Limits the total size of the {@link Copies}, as a multiple of the size of the event's data. */
    private static final int MAX_COPY_FACTOR = 10;

    /**
     * The total length of the values that nested properties with {@code @At} have read. Each item of a list gets its
     * own copy of such a value, so without a limit the memory would grow with the value's size times the list's.
     */
    private static final class Copies {

        private long length;

        /** The limit for {@code length}. It is computed lazily, because most listeners have no nested {@code @At}. */
        private long maxLength;
    }

    /** The location of a listener's record. */
    Location(String consumer, JsonNode data, Map<String, Found> fields, JsonPointer pointer) {
        this(consumer, data, fields, new LinkedHashMap<>(), new Copies(), "", pointer);
    }

    boolean isNested() {
        return fields.isEmpty();
    }

    /** Adds the value of a nested property with {@code @At} to the total length of the {@link Copies}. */
    void countCopy(String name, JsonNode selected) {
        if (copies.maxLength == 0) {
            copies.maxLength = (long) MAX_COPY_FACTOR * data.toString().length();
        }
        copies.length += name.length() + selected.toString().length();
    }

    boolean hasTooManyCopies() {
        return copies.length > copies.maxLength;
    }

    /**
     * Finds a property of the object at this location. An absent value is not turned into null, so that the initial
     * value of the Java field applies.
     */
    Found find(Shape.Property property, JsonNode object) {
        Found found = fields.get(property.name());
        return found == null || found.value().isNull() ? property.find(object, this) : found;
    }

    /** Descends to a component of the record that is being read. */
    Location component(String name, JsonPointer at) {
        return new Location(
                consumer, data, Map.of(), reported, copies, field.isEmpty() ? name : field + "." + name, at);
    }

    /** Descends to an item of the list that is being read. */
    Location item(int index) {
        return new Location(consumer, data, Map.of(), reported, copies, field, pointer.appendIndex(index));
    }

    /**
     * Descends to a value of the map that is being read. Violations do not quote the key, because the producer controls
     * it.
     */
    Location mapValue() {
        return step("*");
    }

    /** Descends to a member that is no component. */
    Location step(String member) {
        return new Location(consumer, data, Map.of(), reported, copies, field, pointer.appendProperty(member));
    }

    void reportMissing() {
        report(Reason.MISSING_DATA_FIELD, name(), "is absent and has no default");
    }

    void reportMissingInBean() {
        report(Reason.MISSING_DATA_FIELD, name(), "is absent and has no default. " + JavaBeanRule.ADVICE);
    }

    /** @param other the pointer of a member that differs from the absent one only in case, {@code _} or {@code -} */
    void reportOtherSpelling(JsonPointer other, boolean hasAt) {
        String fix = hasAt
                ? "add that spelling to the property's @At"
                : "annotate the property with @JsonProperty(\"%1$s\"), or with @JsonAlias(\"%1$s\") for both spellings"
                        .formatted(other.last().getMatchingProperty());
        report(
                Reason.MISSING_DATA_FIELD,
                name(),
                "has no value, although the data has %s. To read that member, %s".formatted(other, fix));
    }

    void reportNull() {
        reportInvalid("a value other than null" + (field.isEmpty() ? "" : ". " + Binding.NULL_ADVICE));
    }

    void reportTooManyCopies() {
        report(
                Reason.INVALID_DATA_FIELD,
                name(),
                ("is copied into so many items that the copies exceed %s times the size of the data. Move the"
                                + " component with @At out of the list or map")
                        .formatted(MAX_COPY_FACTOR));
    }

    /** @param expectation such as "a string" */
    void reportInvalid(String expectation) {
        report(Reason.INVALID_DATA_FIELD, name(), "must be " + expectation);
    }

    /**
     * Reports that the record's constructor has thrown an exception. The exception's message may quote the payload, so
     * {@link Violation#detailForLog} recognizes this wording and keeps the message out of the log.
     */
    void reportConstructorFailure(String recordName, String message) {
        reportCheck(recordName, "the constructor of %s rejects".formatted(recordName), message);
    }

    /**
     * Reports a violated Bean Validation constraint. Its message may quote the payload, so it is kept out of the log.
     */
    void reportViolation(String recordName, String constraint, String message) {
        reportCheck(recordName, "violates @" + constraint, message);
    }

    private void reportCheck(String recordName, String check, String message) {
        String problem = check + ": " + StringUtils.truncate(message, MAX_MESSAGE_LENGTH);
        report(Reason.INVALID_DATA_FIELD, field.isEmpty() ? recordName : field, problem);
    }

    private String name() {
        return field.isEmpty() ? JacksonBinding.WHOLE_OBJECT : field;
    }

    private void report(Reason reason, String name, String problem) {
        String location = pointer.matches() ? "the whole data" : pointer.toString();
        var violation = new Violation(reason, name, "%s reads %s, which %s.".formatted(consumer, location, problem));
        reported.putIfAbsent(violation.code(), violation.at(pointer.toString()));
    }

    List<Violation> violations() {
        return List.copyOf(reported.values());
    }
}
