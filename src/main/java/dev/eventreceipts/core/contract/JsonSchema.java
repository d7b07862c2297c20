package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.core.cloudevent.Violation;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;

/**
 * A JSON Schema (2020-12) for the data of a schema version: one document that refers only to itself, so that nothing is
 * fetched. {@code format} is an annotation, the specification's default (Validation section 7.2.1).
 *
 * @param location as the contract names it: a path relative to the contracts
 * @param text the document as it was written
 */
public record JsonSchema(@JsonValue String location, String text, Validator schema) {

    /** Hides the classes of the optional dependency from Jackson, which inspects this record for every contract. */
    interface Validator {

        List<Violation> violations(JsonNode data, String consumer, String version);
    }

    /**
     * @param files reads the text at a location
     * @throws InvalidContractException if there is no such schema, or it cannot be used
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static JsonSchema load(String location, @JacksonInject("schemas") UnaryOperator<String> files) {
        ContractChecks.require(
                isValidatorPresent(), "", "needs the dependency com.networknt:json-schema-validator, version 3");
        String text = files.apply(location);
        return new JsonSchema(location, text, new NetworkntValidator(text));
    }

    /**
     * Whether version 3 of json-schema-validator is on the class path. Version 1 lacks the class {@code Schema}, and
     * version 2 validates the nodes of Jackson 2.
     */
    private static boolean isValidatorPresent() {
        String name = "com.networknt.schema.Schema";
        ClassLoader loader = JsonSchema.class.getClassLoader();
        return ClassUtils.isPresent(name, loader)
                && ClassUtils.hasMethod(ClassUtils.resolveClassName(name, loader), "validate", JsonNode.class);
    }

    /**
     * Validates the data against this schema, and returns a limited number of violations.
     *
     * @param data a missing node where the event has none, or none that is JSON
     */
    List<Violation> violations(JsonNode data, String consumer, String version) {
        return schema.violations(data, consumer, version);
    }

    /** Compares only the location and the text, because a {@link Validator} is equal only to itself. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JsonSchema that && location.equals(that.location) && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}
