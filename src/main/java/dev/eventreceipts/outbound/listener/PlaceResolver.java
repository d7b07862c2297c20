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
 * Relates places of an event's data to the properties of a listener's parameter.
 *
 * @param object the place from which the parameter is read
 * @param topLevel the parameter's own properties; empty if they depend on its subtype
 * @param propertiesWithAt those at any depth
 */
record PlaceResolver(
        JsonPointer object, JavaType type, TypeIndex types, List<Property> topLevel, List<Property> propertiesWithAt) {

    List<JsonPointer> placesOf(Property property) {
        return property.hasAt()
                ? property.pointers()
                : property.pointers().stream().map(object::append).toList();
    }

    /** The parameter's own property at or above the place of a condition. The longest place wins. */
    Optional<Property> findComparedProperty(Condition condition) {
        return topLevel.stream()
                .filter(property -> lengthOfPlace(property, condition) >= 0)
                .max(Comparator.comparingInt(property -> lengthOfPlace(property, condition)));
    }

    private int lengthOfPlace(Property property, Condition condition) {
        return placesOf(property).stream()
                .filter(condition::looksAt)
                .mapToInt(JsonPointer::length)
                .max()
                .orElse(-1);
    }

    /** Where a condition finds its value in this data. It follows a top-level property to any of its places. */
    JsonPointer findComparedPlace(Condition condition, JsonNode data) {
        return findComparedProperty(condition)
                .map(property -> JsonPointer.compile(Field.choosePlace(placesOf(property), data)
                        + condition.place().substring(lengthOfPlace(property, condition))))
                .orElseGet(() -> JsonPointer.compile(condition.place()));
    }

    /** The value at a place of the data, with its Java type; null if the parameter does not read it. */
    TypeIndex.@Nullable Typed valueAt(JsonNode data, JsonPointer place) {
        Stream<TypeIndex.Typed> belowAt = propertiesWithAt.stream()
                .flatMap(each -> each.pointers().stream().map(start -> valueAt(data, place, start, each.type())));
        return Stream.concat(Stream.ofNullable(valueAt(data, place, object, type)), belowAt)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private TypeIndex.@Nullable Typed valueAt(
            JsonNode data, JsonPointer place, JsonPointer start, @Nullable JavaType startType) {
        return isAtOrBelow(place, start)
                ? types.follow(
                        startType,
                        data.at(start),
                        JsonPointer.compile(place.toString().substring(start.length())))
                : null;
    }

    private static boolean isAtOrBelow(JsonPointer place, JsonPointer start) {
        return (place + "/").startsWith(start + "/");
    }

    /** Whether the parameter reads a place of the data, or something below it. */
    boolean isRead(JsonNode data, JsonPointer place) {
        return isAtOrBelow(object, place)
                || valueAt(data, place) != null
                || propertiesWithAt.stream()
                        .flatMap(property -> property.pointers().stream())
                        .anyMatch(pointer -> isAtOrBelow(pointer, place));
    }

    /** Follows a place through the aliases of the properties on its way. Returns it unchanged if it has a value. */
    JsonPointer followAliases(JsonNode data, JsonPointer place) {
        if (place.matches() || !JsonValues.isAbsentOrNull(data.at(place))) {
            return place;
        }
        JsonPointer parent = followAliases(data, place.head());
        TypeIndex.Typed owner = valueAt(data, parent);
        Stream<JsonPointer> aliases = owner == null
                ? Stream.empty()
                : types.propertiesOf(owner.type()).stream()
                        .filter(property ->
                                types.reads(owner.type(), property, place.last().getMatchingProperty()))
                        .flatMap(property -> property.pointers().stream());
        return Stream.concat(Stream.of(place.last()), aliases)
                .map(parent::append)
                .filter(each -> !JsonValues.isAbsentOrNull(data.at(each)))
                .findFirst()
                .orElse(place);
    }
}
