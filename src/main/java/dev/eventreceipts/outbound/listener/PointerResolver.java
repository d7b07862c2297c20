package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.contract.Condition;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.outbound.listener.Shape.Property;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/**
 * Relates pointers of an event's data to the properties of a listener's parameter.
 *
 * @param object the pointer from which the parameter is read
 * @param topLevel the parameter's own properties; empty if they depend on its subtype
 * @param propertiesWithAt those at any depth
 */
record PointerResolver(
        JsonPointer object, JavaType type, TypeIndex types, List<Property> topLevel, List<Property> propertiesWithAt) {

    List<JsonPointer> pointersOf(Property property) {
        return property.hasAt()
                ? property.pointers()
                : property.pointers().stream().map(object::append).toList();
    }

    /** The parameter's own property at or above the pointer of a condition. The longest pointer wins. */
    Optional<Property> findComparedProperty(Condition condition) {
        return topLevel.stream()
                .filter(property -> lengthOfPointer(property, condition) >= 0)
                .max(Comparator.comparingInt(property -> lengthOfPointer(property, condition)));
    }

    private int lengthOfPointer(Property property, Condition condition) {
        return pointersOf(property).stream()
                .filter(condition::looksAt)
                .mapToInt(JsonPointer::length)
                .max()
                .orElse(-1);
    }

    /** Where a condition finds its value in this data. It follows a top-level property to any of its pointers. */
    JsonPointer findComparedPointer(Condition condition, JsonNode data) {
        return findComparedProperty(condition)
                .map(property -> JsonPointer.compile(Field.choosePointer(pointersOf(property), data)
                        + condition.operand().substring(lengthOfPointer(property, condition))))
                .orElseGet(() -> JsonPointer.compile(condition.operand()));
    }

    /** The value at a pointer of the data, with its Java type; null if the parameter does not read it. */
    TypeIndex.@Nullable Typed valueAt(JsonNode data, JsonPointer pointer) {
        Stream<TypeIndex.Typed> belowAt = propertiesWithAt.stream()
                .flatMap(each -> each.pointers().stream().map(start -> valueAt(data, pointer, start, each.type())));
        return Stream.concat(Stream.ofNullable(valueAt(data, pointer, object, type)), belowAt)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private TypeIndex.@Nullable Typed valueAt(
            JsonNode data, JsonPointer pointer, JsonPointer start, @Nullable JavaType startType) {
        return isAtOrBelow(pointer, start)
                ? types.follow(
                        startType,
                        data.at(start),
                        JsonPointer.compile(pointer.toString().substring(start.length())))
                : null;
    }

    private static boolean isAtOrBelow(JsonPointer pointer, JsonPointer start) {
        return (pointer + "/").startsWith(start + "/");
    }

    /** Whether the parameter reads a pointer of the data, or something below it. */
    boolean isRead(JsonNode data, JsonPointer pointer) {
        return isAtOrBelow(object, pointer)
                || valueAt(data, pointer) != null
                || propertiesWithAt.stream()
                        .flatMap(property -> property.pointers().stream())
                        .anyMatch(each -> isAtOrBelow(each, pointer));
    }

    /** Follows a pointer through the aliases of the properties on its way. Returns it unchanged if it has a value. */
    JsonPointer followAliases(JsonNode data, JsonPointer pointer) {
        if (pointer.matches() || !JsonValues.isAbsentOrNull(data.at(pointer))) {
            return pointer;
        }
        JsonPointer parent = followAliases(data, pointer.head());
        TypeIndex.Typed owner = valueAt(data, parent);
        Stream<JsonPointer> aliases = owner == null
                ? Stream.empty()
                : types.propertiesOf(owner.type()).stream()
                        .filter(property -> types.reads(
                                owner.type(), property, pointer.last().getMatchingProperty()))
                        .flatMap(property -> property.pointers().stream());
        return Stream.concat(Stream.of(pointer.last()), aliases)
                .map(parent::append)
                .filter(each -> !JsonValues.isAbsentOrNull(data.at(each)))
                .findFirst()
                .orElse(pointer);
    }
}
