package dev.eventreceipts.core.schema;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.AbstractKeyword;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import tools.jackson.databind.JsonNode;

/**
 * Replaces the library's implementation of the JSON Schema keywords that compare values (Core section 4.2.2). The
 * library compares nested numbers by their Java type, so it treats 1 as different from 1.0, and from the 1 in Avro
 * data.
 */
final class EqualityKeyword extends AbstractKeyword {

    static final EqualityKeyword CONST = new EqualityKeyword("const", JsonValues::same);

    static final EqualityKeyword ENUM = new EqualityKeyword(
            "enum", (allowed, value) -> allowed.valueStream().anyMatch(node -> JsonValues.same(node, value)));

    /** Finds equal items by sorting. The library hashes them, which took 11 s for 228 KB of items with one hash. */
    static final EqualityKeyword UNIQUE_ITEMS = new EqualityKeyword("uniqueItems", (unique, value) -> {
        Set<JsonNode> seen = new TreeSet<>(JsonValues::compare);
        return !unique.asBoolean(false)
                || !value.isArray()
                || value.valueStream().allMatch(seen::add);
    });

    /**
     * Tests whether the data satisfies the keyword. Its arguments are the keyword's value in the schema, and the value
     * in the data.
     */
    private final BiPredicate<JsonNode, JsonNode> allows;

    private EqualityKeyword(String name, BiPredicate<JsonNode, JsonNode> allows) {
        super(name);
        this.allows = allows;
    }

    @Override
    public KeywordValidator newValidator(
            SchemaLocation location, JsonNode declared, Schema parent, SchemaContext context) {
        return new BaseKeywordValidator(this, declared, location, parent, context) {
            @Override
            public void validate(ExecutionContext execution, JsonNode value, JsonNode root, NodePath path) {
                if (!allows.test(declared, value)) {
                    execution.addError(error().instanceLocation(path).build());
                }
            }
        };
    }
}
