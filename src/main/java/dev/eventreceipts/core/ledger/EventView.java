package dev.eventreceipts.core.ledger;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A recorded event, as responses show it. Its members are named as in the CloudEvents JSON format.
 *
 * @param time RFC 3339, as the producer wrote it
 * @param extensions a JSON object
 * @param schemaVersion the version that the event names, an integer or a string
 * @param data the data, if it is JSON
 * @param binaryData any other data
 * @param dataRemoved whether retention or an erasure has removed the data, the subject and the extensions
 * @param receivedAt when the event was first delivered, even if it was rejected then
 */
@Schema(name = "RecordedEvent")
@JsonPropertyOrder({
    "source", "id", "type", "subject", "time",
    "dataschema", "datacontenttype", "extensions", "schemaVersion", "data",
    "data_base64", "dataRemoved", "receivedAt"
})
public record EventView(
        String source,
        String id,
        String type,
        @Nullable String subject,
        @Nullable String time,
        @Nullable String dataschema,
        @Nullable String datacontenttype,
        @JsonRawValue String extensions,
        @JsonRawValue @Nullable String schemaVersion,
        @JsonRawValue @Nullable String data,
        @JsonProperty("data_base64") byte @Nullable [] binaryData,
        boolean dataRemoved,
        Instant receivedAt) {}
