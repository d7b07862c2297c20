package dev.eventreceipts.core.producer;

import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.producer.ProducerProperties.Jwt;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A configured sender of deliveries. {@link ProducerProperties.Entry} documents the settings behind each value. */
public sealed interface Producer permits CloudEventsProducer, Provider {

    String name();

    List<String> sources();

    HttpAccess access();

    @Nullable
    Duration expectEvery();

    /** Whether this producer has credentials for HTTP requests. Without them, it only sends through a broker. */
    boolean hasCredentials();

    /** Whether the application may pass this producer's messages to {@code EventReceipts.receive}. */
    boolean isInProcess();

    /** Whether this producer may send events with the given {@code source}. */
    default boolean maySend(String source) {
        return EventRules.contains(sources(), source);
    }

    /** The settings that apply to the HTTP requests of providers and of producers of CloudEvents alike. */
    record HttpAccess(
            List<String> tokenHashes,
            @Nullable String tokenHeader,
            @Nullable Jwt jwt,
            @Nullable Integer eventsPerMinute,
            List<String> origins) {

        public boolean needsToken() {
            return !tokenHashes.isEmpty() || jwt != null;
        }
    }
}
