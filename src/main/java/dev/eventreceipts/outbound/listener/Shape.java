package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.contract.Binding.Found;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.schema.JsonValues;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Which parts of a JSON value Jackson reads for a Java type. Jackson gets only these parts, so the values that the
 * receipt stores (the <em>projection</em>) contain everything that can reach the listener. Without properties and
 * items, the value counts as a whole.
 *
 * @param jsonType the only JSON type that Jackson can read here; otherwise any
 * @param properties the only members of an object that are read; null if they are unknown
 * @param items the items of a collection, or the values of a map; null for other types
 */
record Shape(
        Field.Type jsonType,
        @Nullable List<Property> properties,
        @Nullable Shape items) {

    static final Shape WHOLE = new Shape(Field.Type.ANY, null, null);

    /**
     * A property of a class.
     *
     * @param name its name in Java, under which the receipt stores its value
     * @param jsonName the name by which Jackson reads it
     * @param pointers those of its {@code @At}; or else its name and its aliases, relative to its object
     * @param isRequired whether Jackson demands a value
     * @param inBean what {@link JavaBeanRule} demands, which applies only to new events; null for nothing
     * @param type null if the property has its own way to read its value
     */
    record Property(
            String name,
            String jsonName,
            List<JsonPointer> pointers,
            boolean hasAt,
            boolean isRequired,
            JavaBeanRule.@Nullable Demand inBean,
            @Nullable JavaType type,
            Shape shape) {

        boolean needsValueInBean() {
            return inBean != null && inBean.needsValue();
        }

        /** Whether an object without this property violates {@link JavaBeanRule}. */
        boolean isMissedIn(JsonNode owner) {
            return inBean != null && inBean.synonyms().stream().noneMatch(owner::has);
        }

        Found find(JsonNode object, Location location) {
            if (hasAt) {
                JsonPointer absolute = choosePointer(location.data());
                return new Found(location.data().at(absolute), absolute);
            }
            JsonPointer relative = choosePointer(object);
            return new Found(object.at(relative), location.pointer().append(relative));
        }

        private JsonPointer choosePointer(JsonNode parent) {
            return pointers.size() == 1 ? pointers.getFirst() : Field.choosePointer(pointers, parent);
        }
    }

    /**
     * The selected values in two forms: {@code input} has the JSON names and is passed to Jackson, and
     * {@code projection} has the Java names and is stored in the receipt.
     */
    record Selection(JsonNode input, JsonNode projection) {}

    /**
     * Selects the parts of the value that Jackson reads. Reports missing values, numbers with too many digits and
     * strings that cannot be stored to the location.
     */
    Selection select(JsonNode json, Location location) {
        if (properties != null && json.isObject()) {
            return selectProperties(json, location);
        }
        if (items != null && json.isArray()) {
            ArrayNode input = JsonNodeFactory.instance.arrayNode();
            ArrayNode projection = input.arrayNode();
            for (int i = 0; i < json.size(); i++) {
                Selection item = items.select(json.get(i), location.item(i));
                input.add(item.input());
                projection.add(item.projection());
            }
            return new Selection(input, projection);
        }
        if (items != null && json.isObject()) {
            ObjectNode input = JsonNodeFactory.instance.objectNode();
            ObjectNode projection = input.objectNode();
            json.forEachEntry((key, value) -> {
                check(StringNode.valueOf(key), location);
                Selection entry = items.select(value, location.mapValue());
                input.set(key, entry.input());
                projection.set(key, entry.projection());
            });
            return new Selection(input, projection);
        }
        check(json, location);
        return new Selection(json, json);
    }

    /**
     * Selects the properties of an object. For a nested object, the values to store in the receipt omit those that are
     * absent or null, because a list of empty objects would otherwise become many times larger than its input.
     */
    Selection selectProperties(JsonNode object, Location location) {
        ObjectNode input = JsonNodeFactory.instance.objectNode();
        ObjectNode projection = input.objectNode();
        for (Property property : Objects.requireNonNull(properties)) {
            Found found = location.find(property, object);
            Location child = location.component(property.name(), found.pointer());
            boolean isCopy = location.isNested() && property.hasAt();
            if (found.value().isMissingNode()) {
                if (property.isRequired()) {
                    child.reportMissing();
                }
                if (!location.isNested()) {
                    // Only the top-level object gets explicit nulls. Adding them to a nested object and removing them
                    // later would leave a large hash table in each empty object.
                    projection.putNull(property.name());
                }
            } else if (isCopy && location.hasTooManyCopies()) {
                child.reportTooManyCopies();
            } else {
                Selection value = property.shape().select(found.value(), child);
                if (isCopy) {
                    location.countCopy(property.name(), value.projection());
                }
                input.set(property.jsonName(), value.input());
                projection.set(property.name(), value.projection());
            }
        }
        if (location.isNested()) {
            projection.removeNulls();
        }
        return new Selection(input, projection);
    }

    private static void check(JsonNode json, Location location) {
        if (!JsonValues.isStorable(json)) {
            location.reportInvalid("a value without NUL and lone surrogates");
        } else if (hasAbsurdNumber(json)) {
            location.reportInvalid("a value without numbers of more than 1,000 digits");
        }
    }

    private static boolean hasAbsurdNumber(JsonNode json) {
        return json.isNumber()
                ? ExactValues.isAbsurd(json.decimalValue())
                : json.valueStream().anyMatch(Shape::hasAbsurdNumber);
    }

    Optional<Property> findProperty(Predicate<Property> condition) {
        return properties == null
                ? Optional.empty()
                : properties.stream().filter(condition).findFirst();
    }
}
