package dev.eventreceipts.core.cloudevent;

import io.cloudevents.CloudEvent;
import io.cloudevents.CloudEventData;
import io.cloudevents.core.format.EventFormat;
import io.cloudevents.rw.CloudEventDataMapper;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Writes an event as one line of JSON. The SDK's own format needs Jackson 2. This one is not registered with the SDK's
 * {@code EventFormatProvider}, because it would replace the host application's format.
 *
 * @param isDataJson if not, the data becomes {@code data_base64}, whatever its media type
 */
public record JsonEventFormat(boolean isDataJson) implements EventFormat {

    /** The standard attributes, in the order in which they are written. */
    private static final List<String> ATTRIBUTES =
            List.of("specversion", "id", "source", "type", "datacontenttype", "dataschema", "subject", "time");

    @Override
    public byte[] serialize(CloudEvent event) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ATTRIBUTES.stream()
                .filter(event.getAttributeNames()::contains)
                .forEach(name -> json.putPOJO(name, event.getAttribute(name)));
        event.getExtensionNames().forEach(name -> json.putPOJO(name, event.getExtension(name)));
        CloudEventData data = event.getData();
        if (data != null && isDataJson) {
            // Replacing line breaks with spaces is safe, because JSON allows them only as white space.
            String text = new String(data.toBytes(), StandardCharsets.UTF_8);
            json.putRawValue("data", new RawValue(text.replace('\n', ' ').replace('\r', ' ')));
        } else if (data != null) {
            json.put("data_base64", data.toBytes());
        }
        return JsonMapper.shared().writeValueAsBytes(json);
    }

    @Override
    public CloudEvent deserialize(byte[] bytes, CloudEventDataMapper<? extends CloudEventData> mapper) {
        throw new UnsupportedOperationException("This format only writes events. Read them with CloudEventReader.");
    }

    @Override
    public String serializedContentType() {
        return CloudEventWriter.MEDIA_TYPE;
    }
}
