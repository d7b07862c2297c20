package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.AcceptedVersion.Adapter;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.provider.PayloadStyle;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;

/** Renders parts of a contract as Java annotations. */
final class ListenerCode {

    private static final int MAX_PROPOSED_ID_LENGTH = 60;

    private ListenerCode() {}

    /**
     * A consumer's id for an event type. The sender chooses the type, so characters that an id must not have are
     * dropped.
     */
    static String proposeId(String type) {
        String words = PayloadStyle.Names.KEBAB_CASE.translate(type).replaceAll("[^a-z0-9]+", "-");
        String id = words.substring(0, Math.min(words.length(), MAX_PROPOSED_ID_LENGTH))
                .replaceAll("^-|-$", "");
        return id.isEmpty() ? "new-consumer" : id;
    }

    /** The annotation of a new listener for one event type, without the attributes that have no value. */
    static String declareNew(String type, @Nullable String producer, List<String> versions) {
        List<String> from = producer == null ? List.of() : List.of(producer);
        return Stream.of(
                        attribute("id", List.of(proposeId(type))),
                        attribute("from", from),
                        attribute("type", List.of(type)),
                        attribute("versions", versions))
                .filter(attribute -> !attribute.isEmpty())
                .collect(Collectors.joining(", ", "@WebhookListener(", ")"));
    }

    /** Such as {@code versions = {"*.acacia", "*.basil"}}. */
    static String versions(ConsumerContract contract) {
        return attribute("versions", versionNames(contract));
    }

    private static List<String> versionNames(ConsumerContract contract) {
        return contract.acceptedVersions().stream()
                .map(version -> Objects.toString(version.name(), Long.toString(version.version())))
                .toList();
    }

    /**
     * The {@code @At} with all locations of a field, that of the newest version first; empty if no adapter moves the
     * field.
     */
    static Optional<String> at(Field field, ConsumerContract contract) {
        List<JsonPointer> pointers = new ArrayList<>();
        for (AcceptedVersion version : contract.acceptedVersions()) {
            version.adapter(field.name()).map(Adapter::pointer).ifPresent(pointer -> pointers.add(0, pointer));
        }
        if (pointers.isEmpty()) {
            return Optional.empty();
        }
        pointers.add(field.pointer());
        pointers.addAll(field.otherPointers());
        return Optional.of("@At(%s)"
                .formatted(array(
                        pointers.stream().map(JsonPointer::toString).distinct().toList())));
    }

    private static String attribute(String name, List<String> values) {
        // A sender chooses the text of a type or a version, which Spring must not evaluate once it has been pasted.
        List<String> escaped = values.stream()
                .map(value -> value.replace("${", "\\${").replace("#{", "#{'#'}{"))
                .toList();
        return values.isEmpty() ? "" : name + " = " + array(escaped);
    }

    private static String array(List<String> values) {
        String items = values.stream().map(ListenerCode::literal).collect(Collectors.joining(", "));
        return values.size() == 1 ? items : "{" + items + "}";
    }

    /**
     * Writes an ASCII string literal. Control characters get octal escapes, because the compiler would read the Unicode
     * escape of a line break as the end of the line.
     */
    private static String literal(String text) {
        StringBuilder literal = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (character == '"' || character == '\\') {
                literal.append('\\').append(character);
            } else if (character < ' ') {
                literal.append("\\%03o".formatted((int) character));
            } else if (character > '~') {
                literal.append("\\u%04x".formatted((int) character));
            } else {
                literal.append(character);
            }
        }
        return literal.append('"').toString();
    }
}
