package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.stripe.Stripe;
import com.stripe.model.Event;
import com.stripe.model.checkout.Session;
import com.stripe.model.v2.core.EventNotification;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.ledger.ImmutableReceipt;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.support.GenericApplicationContext;
import tools.jackson.databind.JsonNode;

/** Listeners that take the classes of stripe-java. */
class StripeBindingTests {

    private static final String RELEASE = Stripe.API_VERSION.substring(Stripe.API_VERSION.indexOf('.'));
    private static final String SESSION = """
            {"id": "cs_1", "object": "checkout.session", "customer": "cus_1", "metadata": {"order": "17"}}""";

    record Key(String customer) {}

    static class Fulfil {

        final List<Object> received = new ArrayList<>();

        @WebhookListener(id = "fulfil", from = "stripe", type = "*", key = "customer")
        void fulfil(Session session, Event event, Key key) {
            received.add(session.getMetadata());
            received.add(event.getDataObjectDeserializer().getObject().equals(Optional.of(session)));
            received.add(event.getRawJsonObject().get("id").getAsString());
            received.add(key);
        }
    }

    static class AnyVersion {
        @WebhookListener(id = "fulfil", from = "stripe", type = "*", versions = "*")
        void fulfil(Session session) {}
    }

    static class AnyObject {
        @WebhookListener(id = "fulfil", from = "stripe", type = "*")
        void fulfil(Event event) {}
    }

    @Test
    void listenerGetsTheEventAndItsObjectInEachVersionOfTheRelease() throws Exception {
        Fulfil bean = new Fulfil();

        deliver(bean, "2001-01-01" + RELEASE, SESSION);

        assertThat(bean.received).containsExactly(Map.of("order", "17"), true, "evt_1", new Key("cus_1"));
        assertThat(find(bean).declaration().text()).contains("name: '*" + RELEASE + "'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AnyVersion | 2999-01-01.next | {"object": "checkout.session"} | Upgrade stripe-java
            AnyObject  | 2999-01-01.next | {"object": "checkout.session"} | Upgrade stripe-java
            AnyObject  | 2020-08-27      | {"object": "checkout.session"} | version is older
            AnyVersion | current         | {"object": "invoice"}          | is a com.stripe.model.Invoice
            AnyObject  | current         | {"object": "invention"}        | Upgrade stripe-java
            AnyObject  | current         | {"id": "cs_1"}                 | member "object"
            AnyObject  | current         | {"object": "invoice", "total": []} | cannot read
            AnyVersion |                 | null                           | thin event
            AnyObject  |                 | null                           | thin event
            """)
    void eventThatTheSdkCannotReadIsRejectedWhateverTheVersions(
            String name, String version, String object, String message) throws Exception {
        Object bean = newBean(name);

        assertThatExceptionOfType(NonRetryableEventException.class)
                .isThrownBy(() -> deliver(bean, "current".equals(version) ? Stripe.API_VERSION : version, object))
                .withMessageContaining(message);
    }

    static class Thin {
        @WebhookListener(id = "a", from = "stripe", type = "*")
        void listen(EventNotification notification) {}
    }

    static class OtherProducer {
        @WebhookListener(id = "a", from = "github", type = "*")
        void listen(Event event) {}
    }

    static class OtherRelease {
        @WebhookListener(id = "a", from = "stripe", type = "*", versions = "*.old")
        void listen(Event event) {}
    }

    static class KeyWithoutRecord {
        @WebhookListener(id = "a", from = "stripe", type = "*", key = "customer")
        void listen(Session session) {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Thin             | For thin events, take a record
            OtherProducer    | from = "stripe"
            OtherRelease     | Remove versions
            KeyWithoutRecord | add a record
            """)
    void listenerThatCouldReadNoEventFailsStartup(String name, String message) throws Exception {
        Object bean = newBean(name);

        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(bean))
                .withMessageContaining(message);
    }

    private Object newBean(String name) throws ReflectiveOperationException {
        return Class.forName(getClass().getName() + "$" + name)
                .getDeclaredConstructor()
                .newInstance();
    }

    private static void deliver(Object bean, String version, String object) throws Exception {
        String apiVersion = version == null ? "" : "\"api_version\": \"" + version + "\",";
        JsonNode body = JsonValues.parse("""
                {"id": "evt_1", %s "data": {"object": %s}}""".formatted(apiVersion, object));
        JsonNode named = version == null ? JsonValues.parse("1") : body.get("api_version");
        var event =
                new EventBuilder().id("evt_1").json(body).schemaVersion(named).build();
        var receipt = new ImmutableReceipt(
                UUID.randomUUID(),
                "fulfil",
                "urn:a",
                "evt_1",
                "a",
                null,
                "stripe",
                0,
                version,
                1,
                body,
                Instant.EPOCH,
                false,
                1);
        find(bean).prepare(List.of(new Handler.Input(receipt, event))).run();
    }

    private static Listener find(Object bean) {
        var application = new GenericApplicationContext();
        application.getBeanFactory().registerSingleton("bean", bean);
        application.refresh();
        var producers =
                TestProducers.of("stripe.secrets=whsec_made-up-for-this-test", "github.secrets=made-up-for-this-test");
        return new ListenerRegistry(new Host(application), producers).handlers().get(0);
    }
}
