package dev.eventreceipts.core.schema;

import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.ValidationLimitExceededException;
import com.networknt.schema.path.NodePath;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/** Validates with the optional dependency {@code json-schema-validator}. */
final class NetworkntValidator implements JsonSchema.Validator {

    /** The steps that any event may take. A step is the evaluation of one schema or one keyword. */
    private static final long MIN_STEPS = 1_000_000;

    /** The further steps for each character of the data. A list of small objects in a union of five needs about 3. */
    private static final long STEPS_PER_CHARACTER = 10;

    private static final String TOO_MUCH_WORK =
            "The data needs too much work to be checked against %s. It may be valid."
                    + " Simplify the schema's recursive alternatives, patterns or formats, or ask the producer for smaller events.";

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
        String owner = "%s for version %s".formatted(consumer, version);
        if (data.isMissingNode() || !isComputable(data)) {
            return reject("JSON with numbers of at most " + MAX_DIGITS + " digits is required by %s.", owner);
        }
        long allowance = STEPS_PER_CHARACTER * JsonValues.estimateLength(data);
        var execution = new LimitedExecution(schema, MIN_STEPS + allowance);
        List<Error> certain = execution.getErrors(); // The errors of an unfinished alternative are in another list.
        try {
            ValidationBudget.limit(allowance, () -> schema.validate(execution, data));
        } catch (ValidationBudget.ExceededException | ValidationLimitExceededException _) {
            if (certain.isEmpty()) {
                return reject(TOO_MUCH_WORK, owner);
            }
        } catch (StackOverflowError _) { // a circular reference
            return reject("References cannot be followed in %s.", owner);
        } catch (RuntimeException _) { // An error in the library must not fail the other events of a batch.
            return reject("The data cannot be checked against %s.", owner);
        }
        return certain.stream()
                .limit(LimitedExecution.MAX_ERRORS)
                .map(error -> toViolation(error, owner))
                .toList();
    }

    /** @param format a text in which {@code %s} stands for the schema */
    private List<Violation> reject(String format, String owner) {
        String file = schema.getSchemaLocation().getAbsoluteIri().toString();
        return List.of(new Violation(Reason.DATA_VIOLATES_SCHEMA, file, format.formatted(describe(file, owner)), ""));
    }

    /** Names the file that contains the violated keyword, which may be one that the contract's schema refers to. */
    private static Violation toViolation(Error error, String owner) {
        SchemaLocation keyword = error.getSchemaLocation();
        String file = keyword.getAbsoluteIri().toString();
        String required = error.getKeyword().equals("required") ? ": " + error.getProperty() : "";
        String detail = "The data violates %s in %s (#%s%s)."
                .formatted(error.getKeyword(), describe(file, owner), keyword.getFragment(), required);
        return new Violation(Reason.DATA_VIOLATES_SCHEMA, file, detail).quotingLocation(location(error));
    }

    private static String describe(String file, String owner) {
        return "the schema file %s of %s".formatted(file, owner);
    }

    private static String location(Error error) {
        NodePath path = error.getInstanceLocation();
        // The library's own text of a path is not a JSON Pointer, because it escapes line breaks.
        JsonPointer pointer = JsonPointer.empty();
        for (int i = 0; i < path.getNameCount(); i++) {
            pointer = pointer.appendProperty(path.getName(i));
        }
        if (FORBIDDING.contains(error.getKeyword())) {
            pointer = pointer.appendProperty(error.getProperty());
        }
        String location = pointer.toString();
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
