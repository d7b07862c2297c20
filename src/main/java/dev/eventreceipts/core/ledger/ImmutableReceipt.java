package dev.eventreceipts.core.ledger;

import dev.eventreceipts.Receipt;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The {@link Receipt} that the application gets. */
public record ImmutableReceipt(
        UUID id,
        String consumer,
        String source,
        String eventId,
        String type,
        @Nullable String subject,
        @Nullable String producer,
        long schemaVersion,
        @Nullable String schemaVersionName,
        int resultVersion,
        JsonNode projection,
        Instant recordedAt,
        boolean overtaken,
        int attempt)
        implements Receipt {

    /** Takes all other values from the view. */
    public static Receipt of(ReceiptView view, JsonNode projection, boolean overtaken, int attempt) {
        return new ImmutableReceipt(
                view.id(),
                view.consumer(),
                Objects.requireNonNull(view.event().source()),
                Objects.requireNonNull(view.event().id()),
                Objects.requireNonNull(view.event().type()),
                view.event().subject(),
                view.producer(),
                view.inputSchemaVersion(),
                view.inputSchemaVersionName(),
                view.resultVersion(),
                projection,
                view.recordedAt(),
                overtaken,
                attempt);
    }
}
