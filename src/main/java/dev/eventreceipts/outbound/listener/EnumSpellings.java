package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.contract.Condition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.StringNode;

/**
 * The values that an enum may have if conditions compare it: the compared texts, and the spellings of its other
 * constants. A condition compares text, so it could only guess about an unknown value, and would misjudge another
 * spelling of the compared constant.
 */
final class EnumSpellings {

    static final String ADVICE = "A condition compares this enum. If the value means the same as the compared one,"
            + " remove the condition, add the value with @JsonAlias, and compare in your method. If it means something"
            + " else, add it to the enum, annotate a constant with @JsonEnumDefaultValue, or take a String. The condition"
            + " then treats it as a different value";

    private final ObjectReader reader;
    private final Map<JsonNode, Object> constantsBySpelling = new LinkedHashMap<>();
    private final boolean hasCustomReader;
    private final boolean hasJsonValue;

    /** Whether the enum has a constant for unknown values, or Jackson reads them as null. */
    private final boolean readsAnyValue;

    EnumSpellings(JsonMapper mapper, JavaType type) {
        this.reader = mapper.readerFor(type);
        try (JsonParser parser = mapper.createParser("")) {
            var context = (DeserializationContext) parser.objectReadContext();
            this.hasCustomReader = !(context.findContextualValueDeserializer(type, null) instanceof EnumDeserializer);
            this.hasJsonValue = context.introspectBeanDescription(type).findJsonValueAccessor() != null;
            for (JsonNode candidate : listCandidates(mapper, context, type)) {
                if (read(candidate) instanceof Enum<?> constant) {
                    constantsBySpelling.put(candidate, constant);
                }
            }
        }
        this.readsAnyValue = read(StringNode.valueOf("no such constant")) != null
                || read(LongNode.valueOf(Integer.MIN_VALUE)) != null;
    }

    private static List<JsonNode> listCandidates(JsonMapper mapper, DeserializationContext context, JavaType type) {
        Enum<?>[] constants = (Enum<?>[]) type.getRawClass().getEnumConstants();
        AnnotatedClass annotated = context.introspectClassAnnotations(type);
        String[][] aliases = new String[constants.length][];
        context.getAnnotationIntrospector().findEnumAliases(context.getConfig(), annotated, constants, aliases);
        List<JsonNode> candidates = new ArrayList<>();
        for (int i = 0; i < constants.length; i++) {
            JsonNode written = mapper.valueToTree(constants[i]);
            if (written.isValueNode()) {
                candidates.add(written);
            }
            String name = constants[i].name();
            Stream.concat(
                            Stream.of(name, name.toLowerCase(Locale.ROOT)),
                            Stream.ofNullable(aliases[i]).flatMap(Stream::of))
                    .map(StringNode::valueOf)
                    .forEach(candidates::add);
        }
        return candidates;
    }

    /** Returns the constant, the value itself if Jackson reads it as null, or null if Jackson rejects it. */
    private @Nullable Object read(JsonNode value) {
        try {
            Object constant = reader.readValue(value.toString());
            return constant == null ? value : constant;
        } catch (RuntimeException _) {
            return null;
        }
    }

    /** @param comparisons all conditions that compare this value */
    boolean allows(JsonNode value, List<Condition> comparisons) {
        if (readsAnyValue || matches(value, comparisons)) {
            return true;
        }
        Object constant = read(value);
        Stream<Object> compared = Stream.concat(
                constantsBySpelling.entrySet().stream()
                        .filter(entry -> matches(entry.getKey(), comparisons))
                        .map(Map.Entry::getValue),
                textsOf(comparisons).map(this::read));
        return constant != null && compared.noneMatch(constant::equals);
    }

    private static boolean matches(JsonNode value, List<Condition> comparisons) {
        return comparisons.stream().anyMatch(each -> each.holdsFor(value) != each.isNegated());
    }

    private static Stream<JsonNode> textsOf(List<Condition> comparisons) {
        return comparisons.stream()
                .map(Condition::pattern)
                .filter(text -> !text.contains("*"))
                .map(StringNode::valueOf);
    }

    /** Lists the values that {@link #allows} accepts. The list is empty if they cannot be listed. */
    List<JsonNode> listAllowed(List<Condition> comparisons) {
        if (readsAnyValue || !hasOnlyKnownSpellings() || !comparisons.stream().allMatch(this::hasKnownMatches)) {
            return List.of();
        }
        return Stream.concat(textsOf(comparisons), constantsBySpelling.keySet().stream())
                .filter(value -> allows(value, comparisons))
                .distinct()
                .toList();
    }

    private boolean hasOnlyKnownSpellings() {
        return (!hasCustomReader || hasJsonValue)
                && constantsBySpelling.keySet().stream().allMatch(each -> each.isString() && !ignoresCase(each));
    }

    private boolean ignoresCase(JsonNode spelling) {
        String mixed = StringUtils.uncapitalize(spelling.asString().toUpperCase(Locale.ROOT));
        JsonNode variant = StringNode.valueOf(mixed);
        return !constantsBySpelling.containsKey(variant) && read(variant) != null;
    }

    /**
     * A negated pattern filters any number of unknown values. A custom creator may read further spellings, which pass
     * any condition but an exact one.
     */
    private boolean hasKnownMatches(Condition comparison) {
        if (!comparison.pattern().contains("*")) {
            return !comparison.isNegated() || !hasCustomReader;
        }
        return !comparison.isNegated()
                && !hasCustomReader
                && constantsBySpelling.keySet().stream().anyMatch(comparison::holdsFor);
    }
}
