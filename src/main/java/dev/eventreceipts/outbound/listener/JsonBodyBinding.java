package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Binding;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Demands JSON for a method that takes a {@code JsonNode} and reads no fields. Any field demands JSON by itself.
 *
 * @param recordBinding null unless the method also takes a record without components
 */
record JsonBodyBinding(String consumer, @Nullable Binding recordBinding) implements Binding {

    @Override
    public @Nullable Violation checkEvent(ValidEvent event) {
        byte[] data = event.data();
        if (data == null || data.length == 0 || !event.json().isMissingNode()) {
            return null;
        }
        return new Violation(
                Reason.INVALID_DATA_FIELD,
                "datacontenttype",
                consumer + " takes a JsonNode, which needs JSON data. Send the header Content-Type: application/json"
                        + " (in a structured event, the attribute datacontenttype), or take a String instead.");
    }

    @Override
    public Result bind(Map<String, Found> fields, JsonNode data) {
        return recordBinding != null
                ? recordBinding.bind(fields, data)
                : new Result(null, JsonNodeFactory.instance.objectNode(), List.of());
    }
}
