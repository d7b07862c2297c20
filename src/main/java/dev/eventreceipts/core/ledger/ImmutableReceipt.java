package dev.eventreceipts.core.ledger;

import dev.eventreceipts.Receipt;
import java.time.Instant;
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
        implements Receipt {}
