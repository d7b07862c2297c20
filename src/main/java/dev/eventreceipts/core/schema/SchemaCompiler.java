package dev.eventreceipts.core.schema;

import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.keyword.AbstractKeyword;
import com.networknt.schema.keyword.AbstractKeywordValidator;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import dev.eventreceipts.core.schema.SchemaFile.Part;
import dev.eventreceipts.core.schema.SchemaFile.Reference;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Compiles a schema and everything that it refers to. The library's own references are replaced, because they read from
 * the class path, cannot find a file by its path below an {@code $id}, and may fail only when an event arrives.
 */
final class SchemaCompiler {

    /** An estimate of the memory that an object of a schema needs each time that it is compiled. */
    private static final int COMPILED_BYTES = 600;

    private record Target(Part part, SchemaDraft draft) {}

    private final Map<SchemaDraft, Dialect> dialects = new EnumMap<>(SchemaDraft.class);
    private final Map<String, SchemaFile> files = new HashMap<>();
    private final Map<Target, Schema> compiled = new HashMap<>();
    private final Map<Part, Schema> dynamicAnchors = new HashMap<>();
    private final Queue<ReferenceValidator> unlinked = new ArrayDeque<>();

    private final SchemaRegistry registry = SchemaRegistry.builder()
            .dialectRegistry((id, _) -> dialect(SchemaDraft.find(id).orElse(SchemaDraft.DRAFT_2020)))
            .schemaLoader(loader -> loader.allow(_ -> false))
            .schemaRegistryConfig(SchemaRegistryConfig.builder()
                    .regularExpressionFactory(SchemaPattern::compile)
                    .formatAssertionsEnabled(true)
                    .strict("duration", false) // ISO 8601 allows PT1.5S, which Pydantic and Zod use
                    .losslessNarrowing(true) // 1.0 is an integer
                    .build())
            .build();

    private final ParsingBudget budget;

    private SchemaCompiler(ParsingBudget budget) {
        this.budget = budget;
    }

    /** @throws InvalidContractException if the schema, or one that it refers to, cannot be used */
    static Schema compile(Part root, SchemaResolver resolver) {
        SchemaRecognizer.checkRoot(root);
        var compiler = new SchemaCompiler(resolver.budget());
        Schema schema = compiler.compilePart(root, SchemaDraft.DRAFT_2020);
        while (!compiler.unlinked.isEmpty()) {
            compiler.unlinked.remove().link(resolver);
        }
        return schema;
    }

    /** @param inherited the draft of the referring schema, which applies if the file declares none */
    private Schema compilePart(Part part, SchemaDraft inherited) {
        SchemaDraft draft = part.dialect().isEmpty()
                ? inherited
                : SchemaDraft.find(part.dialect())
                        .orElseThrow(() -> part.invalid("$schema is " + part.dialect() + ". Name draft 4, 6, 7, 2019-09"
                                + " or 2020-12 instead, such as https://json-schema.org/draft/2020-12/schema"));
        if (files.put(part.file().path(), part.file()) == null) {
            part.file().dynamicAnchors().forEach(anchor -> dynamicAnchors.put(anchor, compilePart(anchor, draft)));
        }
        return compiled.computeIfAbsent(new Target(part, draft), _ -> {
            try {
                reserve(part.node(), false);
                SchemaSyntax.check(part, draft);
                return registry.create(
                        new SchemaContext(dialect(draft), registry), locationOf(part), part.node(), null);
            } catch (SchemaException | StackOverflowError _) {
                throw part.invalid("the schema is nested too deeply, or has a value that is out of range. Simplify it");
            }
        });
    }

    /** Spends what compiling a value costs. A definition is compiled only if it is referred to. */
    private void reserve(JsonNode node, boolean hasNames) {
        if (node.isArray()) {
            node.forEach(item -> reserve(item, false));
        } else if (node.isObject()) {
            budget.spendMemory(COMPILED_BYTES);
            SchemaPattern.reserve(node.path("pattern").asString(""), budget);
            node.path("patternProperties").propertyNames().forEach(name -> SchemaPattern.reserve(name, budget));
            node.forEachEntry((name, value) -> {
                if (hasNames || !SchemaRecognizer.isDefinitions(name)) {
                    reserve(value, !hasNames && SchemaFile.SCHEMAS_BY_NAME.contains(name));
                }
            });
        }
    }

    private Dialect dialect(SchemaDraft draft) {
        return dialects.computeIfAbsent(
                draft,
                _ -> SchemaDialects.create(
                        draft,
                        Stream.of("$ref", "$dynamicRef", "$recursiveRef")
                                .map(name -> new ReferenceKeyword(name, draft))
                                .toList()));
    }

    private static SchemaLocation locationOf(Part part) {
        var location = new SchemaLocation(AbsoluteIri.of(part.file().path()));
        for (JsonPointer rest = JsonPointer.compile(part.pointer()); !rest.matches(); rest = rest.tail()) {
            location = location.append(rest.getMatchingProperty());
        }
        return location;
    }

    private Part partOf(Schema schema) {
        SchemaFile file = files.get(schema.getSchemaLocation().getAbsoluteIri().toString());
        return Objects.requireNonNull(file).partOf(schema.getSchemaNode());
    }

    private final class ReferenceKeyword extends AbstractKeyword {

        private final SchemaDraft draft;

        ReferenceKeyword(String name, SchemaDraft draft) {
            super(name);
            this.draft = draft;
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode declared, Schema parent, SchemaContext context) {
            var validator = new ReferenceValidator(
                    this, declared, location, partOf(parent).child(getValue()));
            unlinked.add(validator);
            return validator;
        }
    }

    private final class ReferenceValidator extends AbstractKeywordValidator {

        private final Part referrer;
        private final SchemaDraft draft;
        private final Reference reference;

        private @Nullable Schema target;
        private boolean isDynamic;

        ReferenceValidator(ReferenceKeyword keyword, JsonNode declared, SchemaLocation location, Part referrer) {
            super(keyword, declared, location);
            this.referrer = referrer;
            this.draft = keyword.draft;
            this.reference = Reference.parse(declared.asString(""));
        }

        void link(SchemaResolver resolver) {
            if (!referrer.node().isString()) {
                throw referrer.invalid(
                        "a reference must be text. In YAML, put it in quotes, because # starts a comment");
            }
            Part part = resolver.resolve(referrer, reference);
            SchemaRecognizer.checkApiPart(part, referrer);
            target = compilePart(part, draft);
            isDynamic = !getKeyword().equals("$ref") && part.equals(dynamicAnchor(part));
        }

        @Override
        public void validate(ExecutionContext execution, JsonNode value, JsonNode root, NodePath path) {
            if (execution instanceof LimitedExecution limited && limited.skipsReference()) {
                return; // Otherwise, a recursive union would take exponential time.
            }
            Objects.requireNonNull(isDynamic ? outermostAnchor(execution) : target)
                    .validate(execution, value, root, path);
        }

        /** Finds the first resource on the way here that has the dynamic anchor (Core 2020-12, section 8.2.3.2). */
        private @Nullable Schema outermostAnchor(ExecutionContext execution) {
            for (Schema entered : execution.getEvaluationSchema()) {
                Part anchor = dynamicAnchor(partOf(entered));
                if (anchor != null) {
                    return dynamicAnchors.get(anchor);
                }
            }
            return target;
        }

        private @Nullable Part dynamicAnchor(Part from) {
            return from.file().dynamicAnchor(from, reference.fragment());
        }
    }
}
