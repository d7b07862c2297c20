package dev.eventreceipts.core.provider;

import dev.eventreceipts.core.provider.Reference.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A string with placeholders for values of a webhook, such as {@code {X-Time}.{body}}. It is parsed once, when the
 * settings are bound. A section in brackets is left out if one of its values is missing. {@code src/docs/providers.md}
 * lists the placeholders.
 */
public final class Template {

    /** Matches a section in brackets, whose content is group 1, or the text up to the next bracket. */
    private static final Pattern SECTION = Pattern.compile("\\[([^\\[\\]]*)]|\\[?[^\\[]*");

    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\{(?<references>[^{}\"]+?)(?:(?<operator>!?=)(?<operand>[^{}\"]*))?}");

    private final String text;
    private final List<Section> sections;
    private final List<Placeholder> placeholders;
    private final List<Reference> references;

    private Template(String text) {
        this.text = text;
        this.sections = SECTION.matcher(text)
                .results()
                .map(found -> found.group(1) == null
                        ? Section.parse(found.group(), false)
                        : Section.parse(found.group(1), true))
                .toList();
        this.placeholders =
                sections.stream().flatMap(each -> each.placeholders.stream()).toList();
        this.references = placeholders.stream()
                .flatMap(each -> each.alternatives.stream())
                .toList();
    }

    /** Spring's {@code Binder} calls this method. Every text is a valid template. */
    public static Template valueOf(String text) {
        return new Template(text);
    }

    // YAML reads a constant such as "schema-version: 2" as a number or a boolean, and Spring looks for a factory method
    // with exactly that parameter type.

    public static Template valueOf(Integer constant) {
        return new Template(constant.toString());
    }

    public static Template valueOf(Long constant) {
        return new Template(constant.toString());
    }

    public static Template valueOf(Double constant) {
        return new Template(constant.toString());
    }

    public static Template valueOf(Boolean constant) {
        return new Template(constant.toString());
    }

    /** All placeholders in their order, including those in brackets. */
    List<Placeholder> placeholders() {
        return placeholders;
    }

    /** The placeholders outside brackets. */
    Stream<Placeholder> requiredPlaceholders() {
        return sections.stream().filter(each -> !each.isOptional).flatMap(each -> each.placeholders.stream());
    }

    /** Every reference in the placeholders. For example, {@code {X-Id|/id}} has two. */
    List<Reference> references() {
        return references;
    }

    Stream<String> headerNames() {
        return Reference.headerNames(references);
    }

    boolean refersTo(Kind kind) {
        return references.stream().anyMatch(each -> each.kind() == kind);
    }

    /** Whether a placeholder consists of only one reference of this {@link Kind}, such as {@code {url}}. */
    boolean hasPlaceholder(Kind kind) {
        return placeholders.stream().anyMatch(each -> each.is(kind));
    }

    /**
     * The fixed text before the placeholder with this index, and after the previous placeholder. If a section ends
     * between them, that text is in two parts.
     */
    String textBefore(int index) {
        StringBuilder fixed = new StringBuilder();
        int first = 0; // The index of the section's first placeholder.
        for (Section section : sections) {
            for (int i = 0; i < section.texts.size(); i++) {
                fixed.append(first + i == index ? section.texts.get(i) : "");
            }
            first += section.placeholders.size();
        }
        return fixed.toString();
    }

    /**
     * Replaces the placeholders. The values and the result are {@link ByteStrings}.
     *
     * @param values returns an empty string for a missing value
     * @param escape is applied to each value
     * @return null if a value outside brackets is missing
     */
    @Nullable
    String fill(Function<Reference, String> values, UnaryOperator<String> escape) {
        StringBuilder result = new StringBuilder();
        for (Section section : sections) {
            String filled = section.fill(values, escape);
            if (filled != null) {
                result.append(filled);
            } else if (!section.isOptional) {
                return null;
            }
        }
        return result.toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Template template && text.equals(template.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** The template as it was written. */
    @Override
    public String toString() {
        return text;
    }

    /** @param texts the fixed text before each placeholder, and after the last one */
    private record Section(List<String> texts, List<Placeholder> placeholders, boolean isOptional) {

        static Section parse(String text, boolean isOptional) {
            List<String> texts = new ArrayList<>();
            List<Placeholder> placeholders = new ArrayList<>();
            int end = 0;
            for (Matcher found = PLACEHOLDER.matcher(text); found.find(); end = found.end()) {
                texts.add(text.substring(end, found.start()));
                List<Reference> alternatives = Stream.of(
                                found.group("references").split("\\|"))
                        .map(Reference::parse)
                        .toList();
                String operator = found.group("operator");
                Condition condition =
                        operator == null ? null : new Condition(operator.equals("="), found.group("operand"));
                placeholders.add(new Placeholder(found.group(), alternatives, condition));
            }
            texts.add(text.substring(end));
            return new Section(texts, placeholders, isOptional);
        }

        @Nullable
        String fill(Function<Reference, String> values, UnaryOperator<String> escape) {
            StringBuilder result = new StringBuilder(ByteStrings.encode(texts.getFirst()));
            for (int i = 0; i < placeholders.size(); i++) {
                String value = placeholders.get(i).fill(values);
                if (value == null) {
                    return null;
                }
                result.append(escape.apply(value)).append(ByteStrings.encode(texts.get(i + 1)));
            }
            return result.toString();
        }
    }

    /**
     * A part of a template in braces, such as {@code {X-Id|/id}}.
     *
     * @param text as it was written, with the braces
     * @param alternatives the first one that has a value is used
     * @param condition makes the placeholder a test that inserts nothing, as in <code>{/type=ping}</code>
     */
    record Placeholder(
            String text,
            List<Reference> alternatives,
            @Nullable Condition condition) {

        /** Whether this placeholder is one reference of this {@link Kind}, without alternatives or a condition. */
        boolean is(Kind kind) {
            return condition == null
                    && alternatives.size() == 1
                    && alternatives.getFirst().kind() == kind;
        }

        /** The value of the first alternative that has one; empty if none has. */
        String firstValue(Function<Reference, String> values) {
            for (Reference alternative : alternatives) {
                String value = values.apply(alternative);
                if (!value.isEmpty()) {
                    return value;
                }
            }
            return "";
        }

        /** The text to insert; null if the value is missing, or the condition does not hold. */
        @Nullable
        String fill(Function<Reference, String> values) {
            String value = firstValue(values);
            if (condition != null) {
                return condition.holdsFor(value) ? "" : null;
            }
            return value.isEmpty() ? null : value;
        }

        /** Names this placeholder in an error message, such as {@code header X-Id or X-Delivery}. */
        String describe() {
            List<String> names = alternatives.stream().map(Reference::name).toList();
            Kind first = names.isEmpty() ? Kind.HEADER : alternatives.getFirst().kind();
            boolean isValue = first == Kind.POINTER || first == Kind.PARAMETER || is(Kind.FIELDS);
            String noun = isValue ? "value " : "header ";
            return (is(Kind.BODY) ? "" : noun) + String.join(" or ", names);
        }
    }

    /** The test in a placeholder such as <code>{/type=ping}</code>: {@code =operand} or {@code !=operand}. */
    record Condition(boolean mustEqual, String operand) {

        boolean holdsFor(String value) {
            return value.equals(ByteStrings.encode(operand)) == mustEqual;
        }
    }
}
