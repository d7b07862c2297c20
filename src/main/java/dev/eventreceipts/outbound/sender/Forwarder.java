package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.producer.ProviderSecretResolver;
import dev.eventreceipts.core.provider.OutgoingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.provider.StoredRequest;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import org.springframework.util.Assert;

/**
 * Re-signs the stored requests for a producer's {@code forward-to}, with the current secret of the producer or its
 * tenant. It never builds a request that has not arrived.
 */
final class Forwarder {

    private static final String NO_REQUEST =
            "No request is stored for this event: it arrived before forward-to was set,"
                    + " in a batch that was split, or as a form that contains the secret. A retry cannot help. Process the event by hand, and dismiss the message.";

    private final Provider provider;
    private final ProviderSecretResolver providerSecrets;
    private final Clock clock;

    Forwarder(Provider provider, ProviderSecretResolver providerSecrets, Clock clock) {
        this.provider = provider;
        this.providerSecrets = providerSecrets;
        this.clock = clock;
    }

    String producer() {
        return provider.name();
    }

    /** Whether each tenant has a URL of its own. */
    boolean hasUrlPerTenant() {
        return !Objects.equals(provider.forwardTo(), provider.forwardUrlOf(null));
    }

    /** The tenant of the message's event; empty if the event arrived at the provider's URL without a tenant. */
    String tenantOf(OutboxMessage message) {
        return provider.findTenant(message.receipt().event().source()).orElse("");
    }

    /** @throws IllegalArgumentException if the event has no stored request, or cannot be signed */
    OutgoingWebhook toRequest(OutboxMessage message) {
        RecordedEvent event = message.receipt().event();
        // Forward only this producer's events. Otherwise a contract could get another producer's event signed with this
        // producer's secret.
        Assert.isTrue(
                provider.name().equals(event.producer()),
                "This target accepts only the events of " + provider.name() + ".");
        String request = event.request();
        Assert.notNull(request, NO_REQUEST);
        String tenant = provider.findTenant(event.source()).orElse(null);
        ProviderDefinition definition = provider.definition();
        String url = Objects.requireNonNull(provider.forwardUrlOf(tenant));
        List<String> secrets = providerSecrets.find(provider, tenant);
        Assert.isTrue(definition.signature() == null || !secrets.isEmpty(), "The event's tenant has no secret.");
        StoredRequest stored = StoredRequest.parse(request, event.data());
        if (message.isResent()) { // Otherwise the handler would skip it.
            stored = stored.withIdempotencyKey(message.idempotencyKey().toString());
        }
        return stored.sign(definition, url, secrets, clock.instant());
    }
}
