package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.UnlabelledJson;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.schema.JsonValues;
import java.util.ArrayList;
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
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes the values that a contract reads into an event's data, each at the pointer of its field. */
public final class AdaptedData {

    /** The member of a receipt's adaptations that has the pointer of each field to write, by the field's name. */
    static final String WRITTEN_TO = "writtenTo";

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
     * and converted values filled in. The recipient can then read all schema versions in the same way. Returns the same
     * event if all values are already where they belong, or if the data is not JSON.
     *
     * @param event as it was received, so that no value is converted twice
     * @param contract the active contract. If there is none, or it no longer accepts the event, the data is adapted as
     *     it was when the event was recorded
     * @param projection the values that the consumer reads, as they are stored in the receipt
     * @param adaptations the defaults and adapters that are stored in the receipt
     */
    public static ValidEvent adapt(
            ValidEvent event, @Nullable ConsumerContract contract, String projection, @Nullable String adaptations) {
        if (event.json().isMissingNode() && !UnlabelledJson.mayBeIn(event)) {
            return event;
        }
        if (contract != null
                && (adaptations != null || !contract.partFor(event).reads().isEmpty())
                && contract.verdictWithoutConditions(event) instanceof Verdict.Accepted now) {
            return write(event, now.projection(), now.adaptations());
        }
        return write(event, projection, adaptations);
    }

    private static ValidEvent write(ValidEvent event, String projection, @Nullable String adaptations) {
        JsonNode received = adaptations == null ? MissingNode.getInstance() : UnlabelledJson.read(event);
        if (adaptations == null || received.isMissingNode()) {
            return event;
        }
        JsonNode values = JsonValues.parse(projection);
        JsonNode notes = JsonValues.parse(adaptations);
        List<String> defaults =
                notes.path("defaults").valueStream().map(JsonNode::asString).toList();
        JsonNode pointers = notes.path(WRITTEN_TO);
        List<String> unwritten = new ArrayList<>(pointers.propertyNames());
        unwritten.sort(Comparator.comparingInt(
                field -> pointers.get(field).asString().length())); // A parent precedes its members.
        JsonNode data = received.deepCopy();
        // The second pass is for a default such as /sum/unit, which fits only once /sum/value has made /sum an object.
        for (int pass = 0; pass < 2; pass++) {
            for (String field : List.copyOf(unwritten)) {
                JsonPointer pointer = JsonPointer.compile(pointers.get(field).asString());
                if (!defaults.contains(field) || canInsertDefault(data, pointer)) {
                    data = put(data, pointer, values.get(field));
                    unwritten.remove(field);
                }
            }
        }
        // Unlabelled JSON keeps its media type, and is therefore still sent as bytes.
        JsonNode json = event.json().isMissingNode() ? event.json() : data;
        return data.equals(received) ? event : event.withData(JSON.writeValueAsBytes(data), json);
    }

    /**
     * Whether the value that the contract has read for a field differs from the value at the field's pointer. Null
     * counts as equal to an absent value, because {@code default: null} only says that a field is optional.
     */
    static boolean differs(JsonNode value, JsonNode given) {
        return !(value.isNull() && given.isMissingNode()) && !value.equals(given);
    }

    /**
     * Whether a default may be written at this location. A default must neither replace a parent other than null nor
     * add an item to a list. It does replace a value at the location itself, which exists only if an adapter says that
     * this version has the field elsewhere.
     */
    private static boolean canInsertDefault(JsonNode data, JsonPointer pointer) {
        JsonPointer existing = pointer;
        while (data.at(existing).isMissingNode()) {
            existing = existing.head();
        }
        return data.at(existing).isNull() || data.at(existing).isObject() || existing.equals(pointer);
    }

    /** Returns the node with the value at this pointer. It creates missing parent objects and lists. */
    private static JsonNode put(JsonNode node, JsonPointer pointer, JsonNode value) {
        if (pointer.matches()) {
            return value;
        }
        int index = pointer.getMatchingIndex();
        if (index >= 0 && !node.isObject() && index < Math.max(MAX_INDEX, node.size())) {
            ArrayNode list = node instanceof ArrayNode given ? given : JsonNodeFactory.instance.arrayNode();
            while (list.size() <= index) {
                list.addNull();
            }
            list.set(index, put(list.get(index), pointer.tail(), value));
            return list;
        }
        ObjectNode object = node instanceof ObjectNode given ? given : JsonNodeFactory.instance.objectNode();
        String name = pointer.getMatchingProperty();
        object.set(name, put(object.path(name), pointer.tail(), value));
        return object;
    }
}
