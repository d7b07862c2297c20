package dev.eventreceipts.core.schema;

import dev.eventreceipts.core.cloudevent.StrictJson;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Parses a schema's file. YAML is not left to Jackson, which reads an alias such as {@code *money} as a string. */
final class SchemaParser {

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private static final ObjectReader READER =
            StrictJson.mapper(StreamReadConstraints.defaults()).reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private static final int MAX_DEPTH = 200;

    // Estimates of the memory that a token of JSON, a value made from YAML, and a node of the YAML library need.
    private static final int TOKEN_BYTES = 50;
    private static final int VALUE_BYTES = 100;
    private static final int YAML_NODE_BYTES = 250;

    /** How many more values may be created. Without this limit, ten lines of aliases could make a billion. */
    private int budget;

    private SchemaParser(int budget) {
        this.budget = budget;
    }

    /** @throws InvalidContractException if the text is not what the path's extension says */
    static JsonNode parse(String path, String text, ParsingBudget memory) {
        JsonNode root = path.matches("(?is).*\\.ya?ml") ? parseYaml(path, text, memory) : parseJson(path, text, memory);
        if (root.isMissingNode()) {
            throw SchemaFile.unusable(path, "the file is empty. Write a schema into it");
        }
        return root;
    }

    private static JsonNode parseJson(String path, String text, ParsingBudget memory) {
        try (JsonParser tokens = READER.createParser(text)) {
            while (tokens.nextToken() != null) {
                memory.spendMemory(TOKEN_BYTES);
            }
            return READER.readTree(text);
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            // Jackson names its own classes and settings in parentheses.
            String problem = e.getOriginalMessage().replaceAll(" \\([^(]*(`|Feature).*", "");
            throw SchemaFile.unusable(
                    at == null ? path : location(path, at.getLineNr(), at.getColumnNr()),
                    problem + ". Correct the JSON");
        } catch (NumberFormatException _) {
            throw SchemaFile.unusable(path, "a number is out of range. Correct the JSON");
        }
    }

    private static JsonNode parseYaml(String path, String text, ParsingBudget memory) {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new CoreSchema())
                .setCodePointLimit(SchemaFile.MAX_BYTES)
                .setMaxAliasesForCollections(Integer.MAX_VALUE)
                .build();
        try {
            long nodes = checkEvents(new Parse(settings).parseString(text), memory);
            JsonNode root = new Compose(settings)
                    .composeString(text)
                    .map(node -> new SchemaParser(100_000 + text.length()).toJson(node, 0))
                    .orElse(JSON.missingNode());
            memory.releaseMemory(nodes * YAML_NODE_BYTES);
            return root;
        } catch (MarkedYamlEngineException e) {
            String location = e.getProblemMark()
                    .map(mark -> location(path, mark.getLine() + 1, mark.getColumn() + 1))
                    .orElse(path);
            String problem = (Objects.toString(e.getContext(), "") + " " + e.getProblem()).strip();
            throw SchemaFile.unusable(location, problem + ". Correct the YAML");
        } catch (YamlEngineException e) {
            throw SchemaFile.unusable(path, e.getMessage() + ". Correct the YAML");
        } catch (RuntimeException | StackOverflowError _) { // A file that nobody uses must not stop the others.
            throw SchemaFile.unusable(path, "the YAML cannot be read. Convert the file to JSON");
        }
    }

    /**
     * Rejects circular aliases, reserves memory for the nodes, and returns their number. Runs before the library builds
     * its tree, because it would never finish merging a mapping into itself.
     */
    private static long checkEvents(Iterable<Event> events, ParsingBudget memory) {
        long nodes = 0;
        long values = 0; // Counts each alias as a copy, because the library makes one for the key <<.
        Map<Anchor, Long> sizes = new HashMap<>();
        Deque<Long> starts = new ArrayDeque<>();
        Deque<Optional<Anchor>> enclosing = new ArrayDeque<>();
        for (Event event : events) {
            if (event instanceof NodeEvent) {
                long size = event instanceof AliasEvent alias ? sizes.getOrDefault(alias.getAlias(), 1L) : 1;
                memory.spendMemory(YAML_NODE_BYTES + size * VALUE_BYTES);
                values += size;
                nodes++;
            }
            if (event instanceof CollectionStartEvent start) {
                enclosing.push(start.getAnchor());
                starts.push(values - 1);
            } else if (event instanceof CollectionEndEvent) {
                long size = values - starts.pop();
                enclosing.pop().ifPresent(anchor -> sizes.put(anchor, size));
            } else if (event instanceof AliasEvent alias && enclosing.contains(alias.getAnchor())) {
                throw new YamlEngineException("*" + alias.getAlias() + " contains itself, which only a $ref may do");
            }
        }
        return nodes;
    }

    private static String location(String path, int line, int column) {
        return "%s, line %s, column %s".formatted(path, line, column);
    }

    private JsonNode toJson(Node node, int depth) {
        if (--budget < 0 || depth > MAX_DEPTH) {
            throw new YamlEngineException("aliases repeat too much, or values are nested too deeply");
        }
        if (node instanceof SequenceNode sequence) {
            ArrayNode array = JSON.arrayNode();
            sequence.getValue().forEach(item -> array.add(toJson(item, depth + 1)));
            return array;
        } else if (node instanceof MappingNode mapping) {
            ObjectNode object = JSON.objectNode();
            for (NodeTuple member : mapping.getValue()) {
                if (!(member.getKeyNode() instanceof ScalarNode key) || object.has(key.getValue())) {
                    int line = member.getKeyNode().getStartMark().orElseThrow().getLine() + 1;
                    throw new YamlEngineException("the key in line " + line + " is repeated, or is not text");
                }
                object.set(key.getValue(), toJson(member.getValueNode(), depth + 1));
            }
            return object;
        }
        return toJson(((ScalarNode) node).getValue(), node.getTag());
    }

    private static JsonNode toJson(String value, Tag tag) {
        if (tag.equals(Tag.NULL)) {
            return JSON.nullNode();
        } else if (tag.equals(Tag.BOOL)) {
            return JSON.booleanNode(Boolean.parseBoolean(value));
        }
        try {
            boolean isNumber = tag.equals(Tag.INT) || tag.equals(Tag.FLOAT);
            return isNumber ? JsonValues.parse(new BigDecimal(value).toString()) : JSON.stringNode(value);
        } catch (NumberFormatException _) { // JSON has no numbers such as .inf or 0xFF.
            return JSON.stringNode(value);
        }
    }
}
