package dev.eventreceipts.core.contract;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.DialectId;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.regex.RegularExpression;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import java.math.BigDecimal;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Validates with the optional dependency {@code json-schema-validator}. */
final class NetworkntValidator implements JsonSchema.Validator {

    /** Without this limit, a long array of wrong items would make thousands of violations. */
    private static final int MAX_VIOLATIONS = 20;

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

    private static final Schema METASCHEMA =
            SchemaRegistry.withDialect(Dialects.getDraft202012()).getSchema(SchemaLocation.of(DialectId.DRAFT_2020_12));

    private static final SchemaRegistry REGISTRY = SchemaRegistry.withDialect(
            Dialect.builder(Dialects.getDraft202012())
                    .keyword(EqualityKeyword.CONST)
                    .keyword(EqualityKeyword.ENUM)
                    .keyword(EqualityKeyword.UNIQUE_ITEMS)
                    .build(),
            builder -> builder.schemaCacheEnabled(false)
                    .schemaRegistryConfig(SchemaRegistryConfig.builder()
                            .regularExpressionFactory(NetworkntValidator::linearTimePattern)
                            .losslessNarrowing(true) // 1.0 is an integer
                            .build()));

    private final Schema schema;

    /** @throws InvalidContractException if the text is not a schema, or the schema cannot be used */
    NetworkntValidator(String text) {
        try {
            JsonNode document = JsonValues.parse(text);
            List<Error> errors = METASCHEMA.validate(document);
            if (!errors.isEmpty()) {
                throw invalid("is not a JSON Schema: " + errors.get(0));
            }
            schema = REGISTRY.getSchema(document);
            schema.initializeValidators();
        } catch (StackOverflowError e) {
            throw invalid("refers to itself endlessly");
        } catch (JacksonException | PatternSyntaxException | SchemaException e) {
            throw invalid("cannot be used: " + e.getMessage());
        }
    }

    private static InvalidContractException invalid(String problem) {
        return new InvalidContractException("", problem.lines().findFirst().orElse(""));
    }

    /**
     * Compiles a pattern with RE2/J, which matches in linear time. RE2/J supports neither look-around nor
     * back-references, with which {@code java.util.regex} can take hours.
     */
    private static RegularExpression linearTimePattern(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return text -> pattern.matcher(text).find();
    }

    @Override
    public List<Violation> violations(JsonNode data, String consumer, String version) {
        String name = "the schema of %s for version %s".formatted(consumer, version);
        if (data.isMissingNode() || !isComputable(data)) {
            return List.of(violation(
                    "JSON with numbers of at most %s digits is required by %s".formatted(MAX_DIGITS, name), ""));
        }
        try {
            return schema.validate(data).stream()
                    .limit(MAX_VIOLATIONS)
                    .map(error -> violation(
                            "The data violates %s in %s (%s)".formatted(error.getKeyword(), name, place(error)),
                            location(error)))
                    .toList();
        } catch (SchemaException | StackOverflowError e) { // a dangling or circular reference
            return List.of(violation("References cannot be followed in " + name, ""));
        } catch (RuntimeException e) { // An error in the library must not fail the other events of a batch.
            return List.of(violation("The data cannot be checked against " + name, ""));
        }
    }

    private static Violation violation(String detail, String location) {
        return new Violation(Reason.DATA_VIOLATES_SCHEMA, detail + ".").at(location);
    }

    /** The keyword's location in the schema, and the member that it requires. Contains no text from the event. */
    private static String place(Error error) {
        String place = "#" + error.getSchemaLocation().getFragment();
        return error.getKeyword().equals("required") ? place + ": " + error.getProperty() : place;
    }

    private static String location(Error error) {
        String location = error.getInstanceLocation().toString();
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
