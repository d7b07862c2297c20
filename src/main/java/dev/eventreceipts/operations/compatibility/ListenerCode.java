package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.Condition;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.core.provider.PayloadStyle;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import tools.jackson.core.JsonPointer;

/** Renders parts of a contract as Java annotations. */
final class ListenerCode {

    private static final int MAX_PROPOSED_ID_LENGTH = 60;

    private ListenerCode() {}

    /**
     * Derives an id for a new consumer from an event type, such as {@code invoice-paid} from {@code invoice.paid}. The
     * sender chooses the type, so characters that are not allowed in an id are replaced.
     */
    static String proposeId(String type) {
        String words = PayloadStyle.Names.KEBAB_CASE.translate(type).replaceAll("[^a-z0-9]+", "-");
        String id = words.substring(0, Math.min(words.length(), MAX_PROPOSED_ID_LENGTH))
                .replaceAll("^-|-$", "");
        return id.isEmpty() ? "new-consumer" : id;
    }

    /** The annotation of a new listener for one event type. */
    static String declareNew(String type, @Nullable String producer, List<String> versions) {
        return annotation(
                attribute("id", proposeId(type)),
                attribute("from", producer),
                attribute("type", type),
                attribute("versions", versions));
    }

    /**
     * Renders the annotation for an additional method of an existing listener. It repeats the producers, conditions and
     * order of an existing method.
     *
     * @param sibling such a method, for its limits and its transaction; null if this instance does not have the
     *     listener
     */
    static String declareMethod(
            ConsumerContract existing, List<String> types, String version, @Nullable Method sibling) {
        Ordering order = existing.order();
        var annotations = sibling == null
                ? MergedAnnotations.of(List.of())
                : MergedAnnotations.from(sibling, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        String transaction = annotations
                        .get(Transactional.class)
                        .getValue("propagation")
                        .filter(Propagation.NOT_SUPPORTED::equals)
                        .isPresent()
                ? "@Transactional(propagation = Propagation.NOT_SUPPORTED) "
                : "";
        MergedAnnotation<WebhookListener> written = annotations.get(WebhookListener.class);
        return transaction
                + annotation(
                        attribute("id", existing.id()),
                        attribute("from", existing.from()),
                        attribute("type", types),
                        attribute("versions", version),
                        attribute(
                                "when",
                                existing.when().stream()
                                        .map(Condition::toString)
                                        .toList()),
                        order == null ? "" : attribute("key", order.key()),
                        order == null || order.mode() == EventOrder.ONE_AT_A_TIME
                                ? ""
                                : "order = EventOrder." + order.mode().name(),
                        order == null ? "" : attribute("orderBy", order.by()),
                        written.isPresent() ? limitsOf(written) : "");
    }

    /** Renders the limits that all methods of a listener must share, with their placeholders. */
    private static String limitsOf(MergedAnnotation<WebhookListener> values) {
        List<String> limits = new ArrayList<>();
        for (String name : List.of("timeout", "concurrency", "batchSize", "maxAttempts")) {
            if (values.hasNonDefaultValue(name)) {
                limits.add(name + " = " + literal(values.getString(name)));
            }
        }
        if (values.hasNonDefaultValue("noRetryFor")) {
            limits.add(Stream.of(values.getClassArray("noRetryFor"))
                    .map(type -> type.getSimpleName() + ".class")
                    .collect(Collectors.joining(", ", "noRetryFor = {", "}")));
        }
        return String.join(", ", limits);
    }

    /** Renders a {@code @WebhookListener} annotation with these attributes, leaving out the empty ones. */
    private static String annotation(String... attributes) {
        return Stream.of(attributes)
                .filter(attribute -> !attribute.isEmpty())
                .collect(Collectors.joining(", ", "@WebhookListener(", ")"));
    }

    /**
     * Renders the contract's versions as an annotation attribute, such as {@code versions = {"*.acacia", "*.basil"}}.
     */
    static String versions(ConsumerContract contract) {
        return attribute(
                "versions",
                contract.acceptedVersions().stream()
                        .map(AcceptedVersion::nameOrNumber)
                        .toList());
    }

    /**
     * Generates the source code of an {@code @At} annotation, which tells a listener where a field is in the payload.
     * It lists the new location first, and then the earlier ones.
     */
    static String at(Field field, JsonPointer moved) {
        Stream<JsonPointer> pointers = Stream.concat(Stream.of(moved, field.pointer()), field.otherPointers().stream());
        return "@At(%s)"
                .formatted(array(pointers.map(JsonPointer::toString).distinct().toList()));
    }

    /** The {@code @JsonAlias} with a field's earlier aliases and its new name. */
    static String alias(Field field, JsonPointer renamed) {
        Stream<JsonPointer> pointers = Stream.concat(field.otherPointers().stream(), Stream.of(renamed));
        return "@JsonAlias(%s)"
                .formatted(array(pointers.map(pointer -> pointer.last().getMatchingProperty())
                        .toList()));
    }

    private static String attribute(String name, @Nullable String value) {
        return attribute(name, value == null ? List.of() : List.of(value));
    }

    private static String attribute(String name, List<String> values) {
        // Escape placeholders and SpEL expressions. A sender chooses the text of a type or a version, so Spring must
        // not evaluate that text after a developer has pasted the annotation.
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
    static String literal(String text) {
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
