package dev.eventreceipts.core.producer;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A producer that sends CloudEvents, to {@code /events} or through a broker. */
public record CloudEventsProducer(
        String name,
        List<String> sources,
        HttpAccess access,
        @Nullable Duration expectEvery,
        List<String> signingKeys,
        boolean acknowledgesRejected,
        boolean isInProcess,
        boolean encodesHeaders)
        implements Producer {

    @Override
    public boolean hasCredentials() {
        return access.needsToken() || !signingKeys.isEmpty();
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return name;
    }
}
