package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.revision.ContractRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Configures the {@link CloudEventReader} for the configured producers. */
@Configuration(proxyBeanMethods = false)
class DeliveryConfiguration {

    @Bean
    CloudEventReader cloudEventReader(
            EventRules rules, ProducerRegistry producers, ContractRegistry contracts, Environment environment) {
        Map<String, Function<Delivery, Map<String, Object>>> webhooks = new HashMap<>();
        for (Provider provider : producers.providers()) {
            webhooks.put(
                    provider.name(),
                    delivery -> provider.definition().attributes(provider.sourceOf(delivery.tenant()), delivery));
        }
        boolean isSample = contracts.isSample() && producers.names().isEmpty();
        return new CloudEventReader(isSample ? rulesOfSample(rules, Binder.get(environment)) : rules, webhooks);
    }

    /**
     * Returns the rules for the sample contracts. Their defaults are stricter, so that the sample can demonstrate each
     * kind of rejection. Settings still override these defaults.
     */
    private static EventRules rulesOfSample(EventRules rules, Binder settings) {
        String name =
                settings.bind("event-receipts.boundary.name", String.class).orElseGet(() -> "orders");
        List<String> sources = settings.bind("event-receipts.boundary.sources", Bindable.listOf(String.class))
                .orElseGet(() -> List.of("urn:checkout:"));
        boolean requireSubject =
                settings.bind("event-receipts.require-subject", Boolean.class).orElseGet(() -> true);
        boolean requireSchemaVersion = settings.bind("event-receipts.require-schema-version", Boolean.class)
                .orElseGet(() -> true);
        return new EventRules(
                new EventRules.Boundary(name, sources), requireSubject, requireSchemaVersion, rules.schemaVersion());
    }
}
