package dev.eventreceipts.core.contract;

import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.path.NodePath;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Validates with the optional dependency {@code json-schema-validator}. */
final class NetworkntValidator implements JsonSchema.Validator {

    /** Without this limit, a long array of wrong items would make thousands of violations. */
    static final int MAX_VIOLATIONS = 20;

    /**
     * The longest JSON Pointer that a violation reports. Longer ones are omitted, because the producer chooses the
     * member names in them.
     */
    private static final int MAX_LOCATION_LENGTH = 200;

    /**
     * The most digits that a number may have before or after the decimal point. Without this limit, {@code multipleOf}
     * would expand {@code 1e999999999} to a billion digits.
     */
    private static final int MAX_DIGITS = 1_000;

    /** The keywords that forbid a member, but for which the library reports the location of the enclosing object. */
    private static final Set<String> FORBIDDING =
            Set.of("additionalProperties", "unevaluatedProperties", "propertyNames");

    private final Schema schema;

    /** @throws InvalidContractException if the part is not a schema, or the schema cannot be used */
    NetworkntValidator(SchemaFile.Part root, SchemaResolver resolver) {
        schema = SchemaCompiler.compile(root, resolver);
    }

    @Override
    public List<Violation> violations(JsonNode data, String consumer, String version) {
        String name = "the schema of %s for version %s".formatted(consumer, version);
        if (data.isMissingNode() || !isComputable(data)) {
            return List.of(violation(
                    "JSON with numbers of at most %s digits is required by %s".formatted(MAX_DIGITS, name), ""));
        }
        try {
            return ValidationBudget.limit(() -> schema.validate(data)).stream()
                    .limit(MAX_VIOLATIONS)
                    .map(error -> violation(
                            "The data violates %s in %s (%s)".formatted(error.getKeyword(), name, place(error)),
                            location(error)))
                    .toList();
        } catch (ValidationBudget.ExceededException e) {
            return List.of(
                    violation("The data needs too much work for the patterns, formats or references in " + name, ""));
        } catch (StackOverflowError e) { // a circular reference
            return List.of(violation("References cannot be followed in " + name, ""));
        } catch (RuntimeException e) { // An error in the library must not fail the other events of a batch.
            return List.of(violation("The data cannot be checked against " + name, ""));
        }
    }

    private static Violation violation(String detail, String location) {
        return new Violation(Reason.DATA_VIOLATES_SCHEMA, detail + ".").at(location);
    }

    /** The keyword's location in the schema, and the member that it requires. Contains no text from the event. */
    private String place(Error error) {
        SchemaLocation at = error.getSchemaLocation();
        boolean isSameFile =
                at.getAbsoluteIri().equals(schema.getSchemaLocation().getAbsoluteIri());
        String place = (isSameFile ? "" : at.getAbsoluteIri()) + "#" + at.getFragment();
        return error.getKeyword().equals("required") ? place + ": " + error.getProperty() : place;
    }

    private static String location(Error error) {
        NodePath path = error.getInstanceLocation();
        String location =
                (FORBIDDING.contains(error.getKeyword()) ? path.append(error.getProperty()) : path).toString();
        return location.length() <= MAX_LOCATION_LENGTH && JsonValues.isStorable(location) ? location : "";
    }

    private static boolean isComputable(JsonNode value) {
        if (value.isNumber()) {
            BigDecimal number = value.decimalValue();
            return Math.abs((long) number.precision() - number.scale()) <= MAX_DIGITS
                    && Math.abs((long) number.scale()) <= MAX_DIGITS;
        }
        return !value.isContainer() || value.valueStream().allMatch(NetworkntValidator::isComputable);
    }
}
