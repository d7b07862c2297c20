package dev.eventreceipts.delivery;

import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.ForwardContracts;
import dev.eventreceipts.security.SecurityProperties.Producer;
import dev.eventreceipts.webhook.ProviderRequest;
import dev.eventreceipts.webhook.Webhook;
import dev.eventreceipts.webhook.WebhookRequest;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Turns the verified requests of providers into deliveries. */
@Component
public class Webhooks {

    private final ContractRegistry contracts;

    Webhooks(ContractRegistry contracts) {
        this.contracts = contracts;
    }

    /** Keeps the request with each event if it is forwarded: by this receiver or, in a rollout, by another one. */
    List<Delivery> toDeliveries(
            Producer producer,
            @Nullable String tenant,
            List<String> secrets,
            WebhookRequest request,
            Collection<String> headerNames) {
        Webhook webhook = Objects.requireNonNull(producer.webhook());
        List<Delivery> events = webhook.toDeliveries(producer.name(), request, headerNames).stream()
                .map(event -> event.withTenant(tenant))
                .toList();
        boolean isForwarded = producer.forwardTo() != null
                || contracts
                        .findDeclaration(ForwardContracts.idOf(producer.name()))
                        .isPresent();
        return isForwarded ? ProviderRequest.addTo(events, webhook, request, headerNames, secrets) : events;
    }
}
