package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes the values that a contract reads into an event's data, each at the pointer of its field. */
public final class AdaptedData {

    /**
     * The size up to which a list is created or extended. A larger number in a pointer is treated as the name of an
     * object member, such as an id.
     */
    private static final int MAX_INDEX = 1_000;

    /** Escapes surrogates, because UTF-8 has no form for a lone one. */
    private static final ObjectWriter JSON =
            JsonMapper.shared().writer().without(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8);

    private AdaptedData() {}

    /**
     * Returns a copy of the event whose data has each of the contract's fields at its declared pointer, with defaults
     * and mapped values filled in. The recipient can then read all schema versions in the same way. Returns the same
     * event if all values are already in place, or if the data is not JSON.
     *
     * @param contract the active contract. If it no longer accepts the event, the values of the receipt are used
     * @param projection the values that the consumer reads, as they are stored in the receipt
     * @param adaptations the defaults and adapters that are stored in the receipt
     */
    public static ValidEvent adapt(
            ValidEvent event, ConsumerContract contract, String projection, @Nullable String adaptations) {
        if (contract.reads().isEmpty() || event.json().isMissingNode()) {
            return event;
        }
        return contract.verdict(event, List.of()) instanceof Verdict.Accepted now
                ? write(event, contract.reads(), now.projection(), now.adaptations())
                : write(event, contract.reads(), projection, adaptations);
    }

    private static ValidEvent write(
            ValidEvent event, List<Field> fields, String projection, @Nullable String adaptations) {
        JsonNode values = JsonValues.parse(projection);
        List<String> defaults = JsonValues.parse(adaptations == null ? "{}" : adaptations)
                .path("defaults")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
        List<Field> outerFirst = fields.stream()
                .filter(field -> differs(values.path(field.name()), event.json().at(field.pointer())))
                .sorted(Comparator.comparingInt(field -> field.pointer().length()))
                .toList();
        if (outerFirst.isEmpty()) {
            return event;
        }
        JsonNode data = event.json().deepCopy();
        for (Field field : outerFirst) {
            if (!defaults.contains(field.name()) || canInsertDefault(data, field.pointer())) {
                data = put(data, field.pointer(), values.get(field.name()));
            }
        }
        return data.equals(event.json()) ? event : event.withData(JSON.writeValueAsBytes(data), data);
    }

    /**
     * Whether the value that the contract has read for a field differs from the value at the field's pointer. Null
     * counts as equal to an absent value, because {@code default: null} only says that a field is optional.
     */
    private static boolean differs(JsonNode value, JsonNode given) {
        return !value.isMissingNode() && !(value.isNull() && given.isMissingNode()) && !JsonValues.same(value, given);
    }

    /**
     * Whether a default may be written at this location. A default must neither replace a value other than null nor add
     * an item to a list.
     */
    private static boolean canInsertDefault(JsonNode data, JsonPointer place) {
        JsonPointer existing = place;
        while (data.at(existing).isMissingNode()) {
            existing = existing.head();
        }
        return data.at(existing).isNull() || (data.at(existing).isObject() && !existing.equals(place));
    }

    /** Returns the node with the value at this place. It creates missing parent objects and lists. */
    private static JsonNode put(JsonNode node, JsonPointer place, JsonNode value) {
        if (place.matches()) {
            return value;
        }
        int index = place.getMatchingIndex();
        if (index >= 0 && !node.isObject() && index < Math.max(MAX_INDEX, node.size())) {
            ArrayNode list = node instanceof ArrayNode given ? given : JsonNodeFactory.instance.arrayNode();
            while (list.size() <= index) {
                list.addNull();
            }
            list.set(index, put(list.get(index), place.tail(), value));
            return list;
        }
        ObjectNode object = node instanceof ObjectNode given ? given : JsonNodeFactory.instance.objectNode();
        String name = place.getMatchingProperty();
        object.set(name, put(object.path(name), place.tail(), value));
        return object;
    }
}
