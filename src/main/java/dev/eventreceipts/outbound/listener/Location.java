package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Binding.Found;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/** A location in the event that is being read. All locations in one event report to the same list of violations. */
final class Location {

    private static final int MAX_MESSAGE_LENGTH = 200;

    private final String consumer;
    private final JsonNode data;

    /** What the contract has found for the parameter's own properties; empty at a nested location. */
    private final Map<String, Found> fields;

    /** By reason: the same mistake in each item of a list counts once. */
    private final Map<String, Violation> violations;

    /** The components that lead here, such as {@code lines.amount}; empty for the listener's record itself. */
    private final String field;

    private final JsonPointer pointer;

    /** The location of a listener's record. */
    Location(String consumer, JsonNode data, Map<String, Found> fields, JsonPointer pointer) {
        this(consumer, data, fields, new LinkedHashMap<>(), "", pointer);
    }

    private Location(
            String consumer,
            JsonNode data,
            Map<String, Found> fields,
            Map<String, Violation> violations,
            String field,
            JsonPointer pointer) {
        this.consumer = consumer;
        this.data = data;
        this.fields = fields;
        this.violations = violations;
        this.field = field;
        this.pointer = pointer;
    }

    /** The event's whole data. */
    JsonNode data() {
        return data;
    }

    JsonPointer pointer() {
        return pointer;
    }

    /**
     * Finds a property of the object at this location. An absent value stays absent, so that an initial value applies.
     */
    Found find(Shape.Property property, JsonNode object) {
        Found found = fields.get(property.name());
        return found == null || found.value().isNull() ? property.find(object, this) : found;
    }

    /** Descends to a component of the record that is being read. */
    Location component(String name, JsonPointer at) {
        return new Location(consumer, data, Map.of(), violations, field.isEmpty() ? name : field + "." + name, at);
    }

    /** Descends to an item of the list that is being read. */
    Location item(int index) {
        return new Location(consumer, data, Map.of(), violations, field, pointer.appendIndex(index));
    }

    /**
     * Descends to a value of the map that is being read. Violations do not quote the key, because the producer controls
     * it.
     */
    Location mapValue() {
        return new Location(consumer, data, Map.of(), violations, field, pointer.appendProperty("*"));
    }

    void reportMissing() {
        report(Reason.MISSING_DATA_FIELD, name(), "is absent and has no default");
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

    /** Reports a constraint of Bean Validation. This message is kept out of the log too. */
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
        violations.putIfAbsent(violation.reason(), violation.at(pointer.toString()));
    }

    List<Violation> violations() {
        return List.copyOf(violations.values());
    }
}
