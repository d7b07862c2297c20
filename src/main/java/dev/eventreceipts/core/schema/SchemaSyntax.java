package dev.eventreceipts.core.schema;

import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import dev.eventreceipts.core.schema.SchemaFile.Part;
import java.util.Comparator;
import java.util.Locale;
import java.util.Set;
import java.util.regex.PatternSyntaxException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds the mistakes in a schema that would affect its verdicts. */
final class SchemaSyntax {

    private static final SchemaRegistry METASCHEMAS = SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_2020_12,
            builder -> builder.schemaRegistryConfig(SchemaRegistryConfig.builder()
                    .formatAssertionsEnabled(false)
                    .locale(Locale.ROOT)
                    .build()));

    /** Published schemas often have harmless mistakes in these. A definition is checked when it is referred to. */
    private static final Set<String> UNCHECKED =
            Set.of("id", "$id", "title", "description", "examples", "deprecated", "$comment", "definitions", "$defs");

    /** The keywords whose value is a schema, or a list of schemas. */
    private static final Set<String> WITH_SCHEMAS = Set.of(
            "allOf",
            "anyOf",
            "oneOf",
            "not",
            "if",
            "then",
            "else",
            "items",
            "prefixItems",
            "additionalItems",
            "unevaluatedItems",
            "contains",
            "additionalProperties",
            "unevaluatedProperties",
            "propertyNames");

    private SchemaSyntax() {}

    /** @throws InvalidContractException if the part is not a schema of this draft */
    static void check(Part part, SchemaDraft draft) {
        JsonNode copy = part.node().deepCopy();
        prepare(copy, part);
        METASCHEMAS.getSchema(SchemaLocation.of(SchemaDialects.standard(draft).getId())).validate(copy).stream()
                .max(Comparator.comparingInt(
                        error -> error.getInstanceLocation().getNameCount()))
                .ifPresent(deepest -> {
                    throw part.at(part.pointer() + deepest.getInstanceLocation())
                            .invalid("this is not valid in %s (%s). Correct it, or name another draft in $schema"
                                    .formatted(draft.title, deepest.getMessage()));
                });
    }

    /** Removes what the metaschema should not see, and checks the patterns, which the metaschema cannot do. */
    private static void prepare(JsonNode node, Part location) {
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            prepare(node.get(i), location.child(Integer.toString(i)));
        }
        if (node instanceof ObjectNode schema) {
            schema.remove(UNCHECKED);
            if (schema.path("required").isArray() && schema.path("required").isEmpty()) { // Only draft 4 forbids it.
                schema.remove("required");
            }
            checkPattern(schema.path("pattern").asString(""), location.child("pattern"));
            for (String pattern : schema.path("patternProperties").propertyNames()) {
                checkPattern(pattern, location.child("patternProperties").child(pattern));
            }
            schema.forEachEntry((keyword, value) -> {
                if (WITH_SCHEMAS.contains(keyword)) {
                    prepare(value, location.child(keyword));
                } else if (SchemaFile.SCHEMAS_BY_NAME.contains(keyword)) {
                    value.forEachEntry((name, each) ->
                            prepare(each, location.child(keyword).child(name)));
                }
            });
        }
    }

    private static void checkPattern(String pattern, Part location) {
        try {
            SchemaPattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            throw location.invalid(
                    "the regular expression cannot be compiled (%s). Rewrite it".formatted(e.getDescription()));
        }
    }
}
