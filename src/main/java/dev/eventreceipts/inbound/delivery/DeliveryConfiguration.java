package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.web.Links;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;
import tools.jackson.databind.json.JsonMapper;

/** Configures the {@link CloudEventReader} for the configured producers. */
@Configuration(proxyBeanMethods = false)
class DeliveryConfiguration {

    @Bean
    CloudEventReader cloudEventReader(
            EventRules rules, ProducerRegistry producers, ContractRegistry contracts, Environment environment)
            throws IOException {
        Map<String, Function<Delivery, Map<String, Object>>> webhooks = new HashMap<>();
        for (Provider provider : producers.providers()) {
            webhooks.put(
                    provider.name(),
                    delivery -> provider.definition().attributes(provider.sourceOf(delivery.tenant()), delivery));
        }
        Set<String> inProcess = producers.all().stream()
                .filter(Producer::isInProcess)
                .map(Producer::name)
                .collect(Collectors.toSet());
        EventRules effective = isSample(contracts, producers)
                ? withSampleDefaults(environment).bindOrCreate("event-receipts", EventRules.class)
                : rules;
        return new CloudEventReader(effective, webhooks, inProcess);
    }

    /** An application's {@code indent-output} is meant for its own responses, so only the program follows it. */
    @Bean
    ResponseFormat responseFormat(JsonMapper shared, ProducerRegistry producers, ContractRegistry contracts, Host host)
            throws IOException {
        Environment environment = host.context().getEnvironment();
        Binder settings = isSample(contracts, producers) ? withSampleDefaults(environment) : Binder.get(environment);
        boolean isIndented = host.isStandalone()
                && settings.bind("spring.jackson.serialization.indent-output", Boolean.class)
                        .orElse(false);
        return new ResponseFormat(shared, isIndented);
    }

    private static boolean isSample(ContractRegistry contracts, ProducerRegistry producers) {
        return contracts.isSample() && producers.names().isEmpty();
    }

    /**
     * Returns the settings for the sample contract, whose defaults come from the built-in copy of
     * {@code http-samples/application.yaml}. The user's settings override them.
     */
    private static Binder withSampleDefaults(Environment environment) throws IOException {
        var file = new ClassPathResource("sample/application.yaml", DeliveryConfiguration.class);
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        ConfigurationPropertySources.get(environment).forEach(sources::add);
        ConfigurationPropertySources.from(new YamlPropertySourceLoader().load("sample", file))
                .forEach(sources::add);
        return new Binder(sources, new PropertySourcesPlaceholdersResolver(environment));
    }

    /**
     * Answers {@code POST /} with 405 and the correct URLs. The status is not 404, because Dapr drops an event after a
     * 404. This is a router function, because a {@code @PostMapping} would hide the redirect from {@code GET /} to the
     * console.
     */
    @Bean
    static RouterFunction<ServerResponse> explainPostToRoot() {
        return RouterFunctions.route(request -> ProducerAuthentication.isPostToRoot(request.servletRequest()), _ -> {
            String detail = "Send CloudEvents to %s, and the webhooks of a provider to %s."
                    .formatted(Links.to("/events"), Links.to("/webhooks/<producer>"));
            return methodNotAllowed(detail, HttpMethod.GET, HttpMethod.HEAD);
        });
    }

    /** Answers {@code GET /events} with 405 and the URLs at which an operator finds events. */
    @Bean
    static RouterFunction<ServerResponse> explainGetOfEvents() {
        return RouterFunctions.route(RequestPredicates.GET("/events"), _ -> {
            String detail =
                    "This URL only receives events. Find accepted events at %s, rejected events at %s, and everything about one event at %s."
                            .formatted(
                                    Links.to("/receipts"),
                                    Links.to("/rejections"),
                                    Links.to("/event-history?source=<source>&id=<id>"));
            return methodNotAllowed(detail, HttpMethod.POST, HttpMethod.OPTIONS);
        });
    }

    private static ServerResponse methodNotAllowed(String detail, HttpMethod... allowed) {
        return ServerResponse.status(HttpStatus.METHOD_NOT_ALLOWED)
                .allow(allowed)
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .body(ProblemDetail.forStatusAndDetail(HttpStatus.METHOD_NOT_ALLOWED, detail));
    }
}
