package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** Writes the YAML that a developer copies into a contract file. {@link ListenerCode} does the same for listeners. */
final class YamlCode {

    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("(?!(true|false|null)$)[A-Za-z/][\\w./@-]*");

    private YamlCode() {}

    /** Renders the {@code accepts} section of the contract's YAML: the key and the lines that are indented below it. */
    static List<String> accepts(ConsumerContract contract) {
        String key = "accepts:";
        return contract.toYaml()
                .lines()
                .dropWhile(line -> !line.equals(key))
                .takeWhile(line -> line.equals(key) || line.startsWith(" "))
                .toList();
    }

    /**
     * The entry of {@code accepts} for an event's version.
     *
     * @param named see {@link ContractDraft#proposeVersion}; null if the event's {@code dataschema} identifies the
     *     version
     * @param number used unless the event's version is a number itself
     */
    static String version(ValidEvent event, @Nullable JsonNode named, long number) {
        if (named == null) {
            return "{ version: %s, dataschema: %s }".formatted(number, quote(String.valueOf(event.dataschema())));
        }
        return named.isNumber()
                ? "{ version: %s }".formatted(named)
                : "{ version: %s, name: %s }".formatted(number, named);
    }

    /** Renders an entry of {@code adapt}, which tells where a field is in one schema version. */
    static String adapter(String field, JsonPointer pointer) {
        return "{ field: %s, pointer: %s }".formatted(quote(field), quote(pointer.toString()));
    }

    /** Renders the field's {@code other-pointers} (its alternative locations) with the given pointer added. */
    static String otherPointers(Field field, JsonPointer added) {
        return Stream.concat(field.otherPointers().stream(), Stream.of(added))
                .map(pointer -> quote(pointer.toString()))
                .collect(Collectors.joining(", ", "other-pointers: [", "]"));
    }

    static String quote(String value) {
        return NEEDS_NO_QUOTES.matcher(value).matches()
                ? value
                : StringNode.valueOf(value).toString();
    }
}
