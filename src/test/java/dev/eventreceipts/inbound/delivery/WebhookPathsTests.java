package dev.eventreceipts.inbound.delivery;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.autoconfigure.SettingsBinder;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.HostProperties;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.handler.SimpleUrlHandlerMapping;
import org.springframework.web.servlet.mvc.ParameterizableViewController;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

class WebhookPathsTests {

    @RestController
    static class Shop {

        @PostMapping({"/old/stripe", "/accounts/{id}", "/api/stripe/checkout"})
        void receive() {}

        @GetMapping({"/**", "/api/{resource}"})
        void page() {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /old/stripe             | false | the application's mapping /old/stripe of dev.eventreceipts.inbound.delivery.WebhookPathsTests$Shop#receive()
            /old/stripe/            | false | the application's mapping /old/stripe
            /accounts               | true  | the application's mapping /accounts/{id}
            /api/stripe             | true  | the application's mapping /api/stripe/checkout
            /about                  | false | the application's mapping /about
            /hooks/github           | false | the path /hooks/github of the producer
            /hooks                  | true  | the path /hooks/github of the producer github
            /inner/receipts         | false | the receiver's own addresses below /inner/receipts
            /inner/receipts/console | false | the receiver's own addresses below /inner/receipts
            /inner                  | true  | the receiver's own addresses below /inner/receipts
            """)
    void pathThatTakesRequestsFromSomethingElseFailsStartup(String path, boolean hasTenants, String other) {
        assertThatThrownBy(() -> check(path, hasTenants))
                .hasMessageStartingWith("event-receipts.producers.")
                .hasMessageContaining("clashes with " + other);
    }

    @ParameterizedTest
    @CsvSource({"/api/stripe, false", "/hooks, false", "/old/stripe-2, true", "/inner/receipts-2, true"})
    void generalPatternsAndNeighboursAreNoClash(String path, boolean hasTenants) {
        assertThatNoException().isThrownBy(() -> check(path, hasTenants));
    }

    private static void check(String path, boolean hasTenants) {
        var environment = new MockEnvironment()
                .withProperty("event-receipts.producers.stripe.secrets", "whsec_made-up-secret")
                .withProperty("event-receipts.producers.stripe.path", path)
                .withProperty("event-receipts.producers.stripe.tenants", hasTenants)
                .withProperty("event-receipts.producers.github.secrets", "made-up-secret")
                .withProperty("event-receipts.producers.github.path", "/hooks/github");
        ConfigurationPropertySources.attach(environment);
        SettingsBinder settings = new SettingsBinder(environment);
        try (var application = new GenericApplicationContext()) {
            application.registerBean(Shop.class);
            application.registerBean(RequestMappingHandlerMapping.class);
            application.registerBean(
                    SimpleUrlHandlerMapping.class,
                    () -> new SimpleUrlHandlerMapping(Map.of("/about", new ParameterizableViewController())));
            application.refresh();
            new WebhookPaths(
                            new ProducerRegistry(settings.get(ProducerProperties.class)),
                            settings.get(HostProperties.class),
                            new Host(application))
                    .requireNoClash(List.of("/inner/receipts"));
        }
    }
}
