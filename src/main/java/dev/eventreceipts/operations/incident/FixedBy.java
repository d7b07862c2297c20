package dev.eventreceipts.operations.incident;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.core.cloudevent.Reason;
import java.util.Locale;

/** Who or what has to change, so that a rejected event is accepted. */
public enum FixedBy {
    CONTRACT,
    CONFIGURATION,
    PRODUCER;

    /**
     * The attributes of a webhook come from the provider definition, so mistakes in them are fixed in the
     * configuration. A provider does not change its payloads on request, so for mistakes in a payload the contract has
     * to change.
     */
    static FixedBy of(Reason reason, boolean isWebhook) {
        return switch (reason) {
            case SCHEMA_VERSION_NOT_ACCEPTED, TYPE_NOT_IN_CONTRACT, DATASCHEMA_MISMATCH -> CONTRACT;
            case SOURCE_OUTSIDE_BOUNDARY, EVENT_TOO_LARGE -> CONFIGURATION;
            case MISSING_ATTRIBUTE, INVALID_ATTRIBUTE, IDENTITY_CONFLICT -> isWebhook ? CONFIGURATION : PRODUCER;
            case MISSING_DATA_FIELD, INVALID_DATA_FIELD, MISSING_KEY, DATA_VIOLATES_SCHEMA ->
                isWebhook ? CONTRACT : PRODUCER;
            case UNSUPPORTED_CONTENT_TYPE,
                    UNSUPPORTED_CONTENT_ENCODING,
                    MALFORMED_EVENT,
                    UNSUPPORTED_CONTEXT_VERSION,
                    INVALID_ATTRIBUTE_NAME,
                    SOURCE_NOT_ALLOWED,
                    MISSING_SCHEMA_VERSION -> PRODUCER;
        };
    }

    public boolean isConfiguration() {
        return this == CONFIGURATION;
    }

    public boolean isProducer() {
        return this == PRODUCER;
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
