package dev.eventreceipts.core.schema;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.StringUtils;
import tools.jackson.databind.JsonNode;

/**
 * A file that may contain JSON Schemas, with an index of their identifiers and anchors. It is parsed when it is first
 * needed, and only once.
 */
public final class SchemaFile {

    public static final int MAX_BYTES = 32 << 20;

    /** What a file must be like to be read at all. */
    public static final String REQUIREMENTS =
            "must be readable text in UTF-8 of at most 32 MB, and not a link that leaves the directory";

    /** The keywords whose members have names that the author chooses, so that none of them is a keyword. */
    static final Set<String> SCHEMAS_BY_NAME =
            Set.of("properties", "patternProperties", "dependencies", "dependentSchemas", "definitions", "$defs");

    /** The keywords whose values are data, in which {@code $id} identifies nothing. */
    private static final Set<String> DATA = Set.of("const", "enum", "default", "example", "examples");

    /**
     * A location in a file.
     *
     * @param resource the pointer to the nearest enclosing schema that has an {@code $id}. Fragments start there
     * @param base the URI against which references are resolved
     * @param dialect the value of {@code $schema} that applies; empty if the file declares none
     */
    record Part(SchemaFile file, String pointer, String resource, String base, String dialect) {

        JsonNode node() {
            return file.root().at(pointer);
        }

        Part child(String name) {
            return at(pointer + "/" + name.replace("~", "~0").replace("/", "~1"));
        }

        Part at(String otherPointer) {
            return new Part(file, otherPointer, resource, base, dialect);
        }

        InvalidContractException invalid(String problem) {
            return unusable(toString(), problem);
        }

        @Override
        public String toString() {
            return pointer.isEmpty() ? file.path : file.path + "#" + pointer;
        }
    }

    /** An estimate of the memory that an entry of the index needs, without its strings. */
    private static final int ENTRY_BYTES = 100;

    private final String path;
    private final String text;
    private final ParsingBudget memory;

    private final IdentityHashMap<JsonNode, Part> objects = new IdentityHashMap<>();
    private final MultiValueMap<String, Part> ids = new LinkedMultiValueMap<>();

    /** By the pointer to the resource, {@code #} and the name. */
    private final MultiValueMap<String, Part> anchors = new LinkedMultiValueMap<>();

    /** With the same keys. A {@code $recursiveAnchor} has the empty name. */
    private final Map<String, Part> dynamicAnchors = new LinkedHashMap<>();

    private @Nullable JsonNode root;
    private @Nullable InvalidContractException failure;

    SchemaFile(String path, String text) {
        this(path, text, ParsingBudget.UNLIMITED);
    }

    SchemaFile(String path, String text, ParsingBudget memory) {
        this.memory = memory;
        this.path = path;
        this.text = text;
    }

    String path() {
        return path;
    }

    String text() {
        return text;
    }

    static InvalidContractException unusable(String location, String problem) {
        return new InvalidContractException(
                "", ("cannot be used: " + location + ": " + problem).replaceAll("\\R", " "));
    }

    /** Parses the file if that has not happened yet, and returns whether it is valid JSON or YAML. */
    synchronized boolean tryParse() {
        if (root == null && failure == null) {
            try {
                JsonNode parsed = SchemaParser.parse(path, text, memory);
                String base = "contracts:/" + path.replace(" ", "%20");
                index(parsed, new Part(this, "", "", base, dialectOfApi(parsed)), false, false);
                root = parsed;
            } catch (InvalidContractException e) {
                failure = e;
            }
        }
        return root != null;
    }

    private JsonNode root() {
        if (!tryParse()) {
            throw Objects.requireNonNull(failure);
        }
        return Objects.requireNonNull(root);
    }

    /** @throws InvalidContractException if the file is not valid JSON or YAML */
    Part whole() {
        return objects.getOrDefault(root(), new Part(this, "", "", "", ""));
    }

    boolean isApiDescription() {
        return !dialectOfApi(root()).isEmpty();
    }

    /** The dialect of the schemas in an OpenAPI or AsyncAPI document; empty for any other file. */
    private static String dialectOfApi(JsonNode root) {
        if (root.path("swagger").isValueNode()
                || root.path("openapi").asString("").startsWith("3.0")) {
            return "https://spec.openapis.org/oas/3.0/dialect";
        } else if (root.path("openapi").isValueNode()) {
            return stringAt(root, "jsonSchemaDialect", "https://json-schema.org/draft/2020-12/schema");
        }
        return root.path("asyncapi").isValueNode() ? "http://json-schema.org/draft-07/schema" : "";
    }

    private void index(JsonNode node, Part location, boolean hasNames, boolean isData) {
        if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                index(node.get(i), location.child(Integer.toString(i)), false, isData);
            }
        } else if (node.isObject()) {
            boolean isApiRoot =
                    location.pointer().isEmpty() && !location.dialect().isEmpty();
            Part part = hasNames || isData || isApiRoot ? location : register(node, location);
            memory.spendMemory(ENTRY_BYTES + part.pointer().length());
            objects.put(node, part);
            node.forEachEntry((name, value) -> index(
                    value,
                    part.child(name),
                    !hasNames && SCHEMAS_BY_NAME.contains(name),
                    isData || (!hasNames && DATA.contains(name))));
        }
    }

    /** Records the identifier and the anchors of a schema, and returns its location with the base URI that it sets. */
    private Part register(JsonNode schema, Part location) {
        String dialect = stringAt(schema, "$schema", location.dialect());
        if (dialect.contains("draft-0") && schema.has("$ref") && !schema.has("$schema")) {
            return location; // Up to draft 7, whatever stands beside $ref is ignored.
        }
        // Jackson's generator names no draft, and refers to nested schemas by ids with this prefix.
        boolean isFromJackson = stringAt(schema, "id", "").startsWith("urn:jsonschema:");
        boolean mayBeDraft4 = dialect.contains("draft-04")
                || (dialect.isEmpty() && (location.pointer().isEmpty() || isFromJackson));
        // $id also counts in draft 4, because publishers such as Google use it there.
        Reference id = Reference.parse(stringAt(schema, "$id", mayBeDraft4 ? stringAt(schema, "id", "") : ""));
        Part part = id.address().isEmpty()
                ? new Part(this, location.pointer(), location.resource(), location.base(), dialect)
                : new Part(this, location.pointer(), location.pointer(), id.resolveAgainst(location.base()), dialect);
        if (!id.address().isEmpty()) {
            memory.spendMemory(2L * ENTRY_BYTES + part.base().length());
            Set.copyOf(List.of(part.base(), id.address())).forEach(name -> ids.add(name, part));
        }
        String dynamicAnchor = stringAt(schema, "$dynamicAnchor", "");
        for (String name : Set.copyOf(List.of(id.fragment(), stringAt(schema, "$anchor", ""), dynamicAnchor))) {
            if (!name.isEmpty()) {
                memory.spendMemory(ENTRY_BYTES + part.resource().length());
                anchors.add(part.resource() + "#" + name, part);
            }
        }
        if (!dynamicAnchor.isEmpty() || schema.path("$recursiveAnchor").asBoolean(false)) {
            dynamicAnchors.putIfAbsent(part.resource() + "#" + dynamicAnchor, part);
        }
        return part;
    }

    private static String stringAt(JsonNode node, String name, String otherwise) {
        return node.path(name).isString() ? node.path(name).stringValue() : otherwise;
    }

    /** The schemas that have this identifier, as it is written or resolved. A broken file has none. */
    List<Part> findById(String id) {
        return tryParse() ? ids.getOrDefault(id, List.of()) : List.of();
    }

    /** Whether this is a valid file whose root has no identifier. */
    boolean lacksId() {
        return tryParse() && !findById(whole().base()).contains(whole());
    }

    /** The values that a JSON Pointer or an anchor selects in the resource to which a part belongs. */
    List<Part> findByFragment(Part from, String fragment) {
        if (!fragment.isEmpty() && !fragment.startsWith("/")) {
            return anchors.getOrDefault(from.resource() + "#" + fragment, List.of());
        }
        Part part = from.at(from.resource() + fragment);
        return part.node().isMissingNode() ? List.of() : List.of(objects.getOrDefault(part.node(), part));
    }

    @Nullable
    Part dynamicAnchor(Part from, String name) {
        return dynamicAnchors.get(from.resource() + "#" + name);
    }

    List<Part> dynamicAnchors() {
        return List.copyOf(dynamicAnchors.values());
    }

    /** The location of an object of this file. */
    Part partOf(JsonNode object) {
        return Objects.requireNonNull(objects.get(object));
    }

    /** A value of {@code $ref} or {@code $id}, split at its {@code #}. It does not have to be a well-formed URI. */
    record Reference(String address, String fragment) {

        static Reference parse(String text) {
            String[] halves = text.split("#", 2);
            return new Reference(halves[0], halves.length == 1 ? "" : decode(halves[1]));
        }

        String resolveAgainst(String base) {
            try {
                return URI.create(base).resolve(address).toString();
            } catch (IllegalArgumentException _) {
                return address;
            }
        }

        static String decode(String text) {
            try {
                return StringUtils.uriDecode(text, StandardCharsets.UTF_8);
            } catch (IllegalArgumentException _) { // A percent sign stands for itself.
                return text;
            }
        }
    }
}
