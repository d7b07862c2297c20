package dev.eventreceipts.test;

import static dev.eventreceipts.EventOrder.LATEST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.stripe.Stripe;
import com.stripe.model.checkout.Session;
import dev.eventreceipts.At;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.TenantSecrets;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.autoconfigure.ReceiverContext;
import dev.eventreceipts.fixtures.ReceiverClient;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;
import org.springframework.validation.Validator;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** The tester in an application without a web server, on H2 in memory, and with none of its variables set. */
@SpringBootTest(
        classes = WebhookTesterIntegrationTests.Application.class,
        properties = {"spring.config.name=tested-application", "spring.jpa.open-in-view=false"})
@Tag("slow")
class WebhookTesterIntegrationTests {

    @Autowired
    WebhookTester webhooks;

    @Autowired
    JdbcTemplate jdbc;

    private final String id = ReceiverClient.newId();

    record Invoice(String id, String customer, long amountPaid) {

        Invoice {
            Assert.isTrue(amountPaid >= 0, "an amount is never negative");
        }
    }

    record Order(String orderId) {}

    record Plan(String id, long revision) {}

    record Payment(String pspReference) {}

    static class Shop {

        private final JdbcTemplate jdbc;

        Shop(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
            jdbc.execute("create table effect (subject varchar)");
        }

        @WebhookListener(id = "book", from = "stripe", type = "invoice.paid", versions = "*", when = "/livemode=true")
        void book(Invoice invoice) throws IOException {
            jdbc.update("insert into effect values (?)", invoice.id());
            if (invoice.customer().equals("unknown")) {
                throw new NonRetryableEventException("no such customer");
            }
            if (invoice.customer().equals("broken")) {
                throw new IOException("the disk is full");
            }
        }

        @WebhookListener(id = "audit", from = "stripe", type = "invoice.paid", versions = "*.clover")
        void audit() {}

        @WebhookListener(
                id = "plan",
                from = "stripe",
                type = "plan.updated",
                versions = "*",
                key = "id",
                order = LATEST,
                orderBy = "revision")
        void keepLatest(Plan plan) {}

        @WebhookListener(
                id = "plan-log",
                from = "stripe",
                type = "plan.updated",
                versions = "*",
                key = "id",
                orderBy = "revision")
        void log(Plan plan, Receipt receipt) {
            jdbc.update("insert into effect values (?)", plan.id() + " " + plan.revision() + " " + receipt.overtaken());
        }

        @WebhookListener(id = "dial", from = "phones", type = "*", when = "tenant!=trial")
        void dial(Receipt receipt, CloudEvent event) {
            jdbc.update(
                    "insert into effect values (?)",
                    event.getSubject() + " " + event.getExtension("tenant") + " " + receipt.source());
        }

        @WebhookListener(id = "fulfil", from = "stripe", type = "checkout.session.completed")
        void fulfil(Session session) {
            jdbc.update("insert into effect values (?)", session.getId());
        }

        record Thin(@At("/related_object/id") String meter) {}

        @WebhookListener(id = "meter", from = "stripe", type = "v1.billing.meter.*", versions = "*")
        void meter(Thin event) {
            jdbc.update("insert into effect values (?)", event.meter());
        }

        @WebhookListener(id = "triage", from = "github", type = "com.github.issues.opened")
        void triage() {}

        @WebhookListener(id = "pack", from = "shopify", type = "orders/paid", versions = "2026-*")
        void pack() {}

        @WebhookListener(id = "capture", from = "adyen", type = "CAPTURE")
        void capture(Payment payment) {
            jdbc.update("insert into effect values (?)", payment.pspReference());
        }

        @WebhookListener(
                id = "catch-all",
                from = {"telnyx", "twilio", "acme", "pubsub", "queue"},
                type = "*")
        void catchAll() {}

        @WebhookListener(
                id = "ship",
                from = {"with-token", "with-jwt", "with-public-key"},
                type = "order.placed")
        void ship(Order order, CloudEvent event) {
            jdbc.update("insert into effect values (?)", order.orderId() + event.getSubject());
        }
    }

    @EnableAutoConfiguration(exclude = DataJpaRepositoriesAutoConfiguration.class)
    @Import({Shop.class, WithoutValidator.class})
    static class Application {

        @Bean
        TenantSecrets tenantSecrets() {
            return (producer, tenant) -> tenant.equals("unknown") ? List.of() : List.of("secret-of-" + tenant);
        }
    }

    static class WithoutValidator implements WebMvcConfigurer {

        /** No request is validated here, and starting Hibernate Validator takes time. */
        @Override
        public Validator getValidator() {
            return Validator.forInstanceOf(Void.class, (value, errors) -> {});
        }
    }

    @Test
    void sendsForAnInProcessProducer() {
        assertThat(webhooks.send("queue", "com.acme.OrderPaid", "{\"eventId\":\"%s\"}".formatted(id)))
                .isDeliveredTo("catch-all");
    }

    /** Spring-test and the tester are on the class path, but this application is not started by a test context. */
    @Test
    void unsetSecretFailsStartupOutsideSpringTests() {
        var application = new SpringApplicationBuilder(Application.class)
                .properties(
                        "spring.config.name=none",
                        "spring.jpa.properties.jakarta.persistence.validation.mode=none",
                        "server.port=0",
                        "event-receipts.producers.stripe.secrets=${UNSET}");

        assertThatException()
                .isThrownBy(application::run)
                .withStackTraceContaining("has a placeholder or a variable that is not set");
    }

    @Test
    void sendReturnsWhenTheListenersHaveCommitted() {
        assertThat(webhooks.send("stripe", invoicePaid("cus_1", "1200"))).isDeliveredTo("book", "audit");

        assertThat(effects()).containsExactly(id);
    }

    @Test
    void listenerWithStripesClassesIsTestedWithTheVersionOfTheSdk() {
        String json = """
                {"id": "evt_%1$s", "type": "checkout.session.completed", "api_version": "%2$s",
                 "data": {"object": {"id": "%1$s", "object": "checkout.session"}}}""";

        assertThat(webhooks.send("stripe", json.formatted(id, "2999-01-01.next")))
                .isRejectedBy("fulfil", "Upgrade stripe-java");
        assertThat(webhooks.send("stripe", json.formatted(id, Stripe.API_VERSION)))
                .isDeliveredTo("fulfil");
        assertThat(effects()).containsExactly(id);
    }

    @Test
    void downloadOfAWebhookIsSentAsThatWebhook() {
        String download = """
                {"specversion": "1.0", "id": "evt_%s", "source": "urn:webhook:stripe-live", "type": "invoice.paid", "data": %s}""";

        assertThat(webhooks.send("stripe", download.formatted(id, invoicePaid("cus_1", "4900"))))
                .isDeliveredTo("book");
        assertThat(effects()).containsExactly(id);
    }

    @Test
    void recordReadsAThinEvent() {
        String json = """
                {"id": "evt_%1$s", "object": "v2.core.event", "type": "v1.billing.meter.no_meter_found",
                 "created": "2026-01-16T05:56:22.000Z", "related_object": {"id": "%1$s"}}""";

        assertThat(webhooks.send("stripe", json.formatted(id))).isDeliveredTo("meter");
        assertThat(effects()).containsExactly(id);
    }

    @Test
    void listenersAndFiltersReadTheTenant() {
        String body = "CallStatus=failed&CallSid=" + id;

        assertThat(webhooks.from("phones").tenant("acme").send(body)).isDeliveredTo("dial");
        assertThat(webhooks.from("phones").tenant("trial").send(body)).isFilteredBy("dial");
        assertFails(() -> assertThat(webhooks.from("phones").tenant("unknown").send(body))
                        .isDeliveredTo("dial"))
                .withMessageContaining("401");
        assertThat(effects()).containsExactly(id + " acme urn:webhook:phones/acme");
    }

    @Test
    void listenerGetsAWebhookWithManyValues() {
        String body = invoicePaid("cus_1", "1200, \"lines\": [" + "0,".repeat(200_000) + "0]");

        assertThat(webhooks.send("stripe", body)).isDeliveredTo("book");
    }

    @Test
    void resultIsKnownAlsoIfTheProviderGetsAnotherAnswer() {
        assertThat(webhooks.send("twilio", "SmsStatus=received&MessageSid=" + id))
                .isDeliveredTo("catch-all");
    }

    @Test
    void sameEventIsADuplicate() {
        DeliveryResult first = webhooks.send("stripe", invoicePaid("cus_1", "1200"));
        DeliveryResult second = webhooks.send("stripe", invoicePaid("cus_1", "1200"));

        assertThat(second).isDuplicate();
        assertFails(() -> assertThat(first).isDuplicate()).withMessageContaining("is delivered to book");
        assertFails(() -> assertThat(second).isDeliveredTo("book")).withMessageContaining("perhaps by another test");
        assertThat(effects()).hasSize(1);
    }

    @Test
    void eventThatDoesNotMeetTheConditionIsFiltered() {
        DeliveryResult result =
                webhooks.send("stripe", invoicePaid("cus_1", "1").replace("true", "false"));

        assertThat(result).isFilteredBy("book").isDeliveredTo("audit");
        assertFails(() -> assertThat(result).isDeliveredTo("book")).withMessageContaining("is filtered by book");
    }

    @Test
    void olderEventOfAKeyIsSupersededOrKnowsThatItIsOvertaken() {
        String event = """
                {"id": "evt_%1$s_%2$d", "type": "plan.updated", "api_version": "2025-09-30.clover",
                 "data": {"object": {"id": "%1$s", "revision": %2$d}}}""";
        assertThat(webhooks.send("stripe", event.formatted(id, 2))).isDeliveredTo("plan", "plan-log");

        DeliveryResult older = webhooks.send("stripe", event.formatted(id, 1));

        assertThat(older).isSupersededFor("plan").isDeliveredTo("plan-log");
        assertFails(() -> assertThat(older).isDeliveredTo("plan")).withMessageContaining("is superseded for plan");
        assertThat(effects()).containsExactlyInAnyOrder(id + " 2 false", id + " 1 true");
    }

    @Test
    void eachContractThatRejectsHasItsOwnReason() {
        DeliveryResult result =
                webhooks.send("stripe", invoicePaid("cus_1", "\"1200\"").replace("clover", "acacia"));

        assertThat(result).isRejectedBy("book", "amountPaid").isRejectedBy("audit", "schema-version-not-accepted");
        assertFails(() -> assertThat(result).isDeliveredTo("book")).withMessageContaining("invalid-data-amountPaid");
        assertFails(() -> assertThat(result).isRejectedBy("book", "customer"));
    }

    @Test
    void permanentFailureHasTheExceptionsMessage() {
        DeliveryResult result = webhooks.send("stripe", invoicePaid("unknown", "1"));

        assertThat(result).hasFailedIn("book", "no such customer");
        assertFails(() -> assertThat(result).isDeliveredTo("book"))
                .withMessageContainingAll("has failed in book: ", "no such customer");
        assertThat(effects()).isEmpty();
    }

    @Test
    void exceptionOfAListenerIsTheCause() {
        DeliveryResult result = webhooks.send("stripe", invoicePaid("broken", "1"));

        assertThat(result).isRetryingIn("book", IOException.class);
        assertFails(() -> assertThat(result).isDeliveredTo("book"))
                .havingCause()
                .isInstanceOf(IOException.class)
                .withMessage("the disk is full");
    }

    @Test
    void unhandledTypeIsNamed() {
        DeliveryResult result =
                webhooks.send("stripe", invoicePaid("cus_1", "1").replace(".paid", ".voided"));
        assertThat(result).isUnhandled();

        assertFails(() -> assertThat(result).isDeliveredTo("book"))
                .withMessageContainingAll("has not reached", "invoice.voided", "type-not-in-contract");
    }

    @Test
    void bodyThatIsNoEventHasItsReason() {
        assertFails(() -> assertThat(webhooks.send("stripe", "{}")).isDeliveredTo("book"))
                .withMessageContaining("missing-id");
    }

    @Test
    void eachRequestGetsADeliveryIdAndARetryKeepsIt() {
        String body = "{\"action\": \"opened\"}";
        assertThat(webhooks.send("github", "issues", body)).isDeliveredTo("triage");

        DeliveryResult second = webhooks.send("github", "issues", body);

        assertThat(second).isDeliveredTo("triage");
        assertThat(second.redeliver()).isDuplicate();
    }

    @Test
    void missingHeadersAreNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> webhooks.send("github", "{}"))
                .withMessageContaining("send(\"github\", \"<value of X-GitHub-Event>\", body)");
        assertFails(() -> assertThat(webhooks.send("shopify", "orders/paid", "{}"))
                        .isDeliveredTo("pack"))
                .withMessageContaining("header(\"X-Shopify-API-Version\"");

        assertThat(webhooks.from("shopify")
                        .type("orders/paid")
                        .header("X-Shopify-API-Version", "2026-01")
                        .send("{}"))
                .isDeliveredTo("pack");
    }

    @Test
    void unknownProducerIsNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> webhooks.send("strype", "{}"))
                .withMessageContainingAll("no producer strype", "stripe");
    }

    @Test
    void allEventsOfARequestAreAwaited() {
        String item = """
                {"NotificationRequestItem": {"pspReference": "%s", "eventCode": "CAPTURE", "success": "true"}}""";
        String body = "{\"notificationItems\": [%s, %s]}".formatted(item.formatted(id + 1), item.formatted(id + 2));

        assertThat(webhooks.send("adyen", body)).isDeliveredTo("capture");

        assertThat(effects()).hasSize(2);
    }

    @Test
    void providersWithPublicKeysFormsAndTokensAreSentFor() {
        String json = "{\"type\": \"%s\"}".formatted(id);

        String body = """
                {"data": {"id": "%s", "event_type": "a"}}""".formatted(id);
        assertThat(webhooks.send("telnyx", body)).isDeliveredTo("catch-all");
        assertThat(webhooks.send("twilio", "SmsStatus=sent&Body=K%C3%A4se")).isDeliveredTo("catch-all");
        assertThat(webhooks.send("acme", json)).isDeliveredTo("catch-all");
        assertThat(webhooks.send("pubsub", json)).isDeliveredTo("catch-all");
    }

    @ParameterizedTest
    @ValueSource(strings = {"with-token", "with-jwt", "with-public-key"})
    void cloudEventIsSentAsJsonText(String producer) {
        String json = """
                {"specversion": "1.0", "id": "%s", "source": "urn:shop", "type": "order.placed", "subject": "Käse",
                 "data": {"schemaVersion": 1, "orderId": "1"}}""".formatted(id);

        assertThat(webhooks.send(producer, json)).isDeliveredTo("ship");
    }

    @Test
    void dataOfACloudEventNeedsItsAttributesAsHeaders() {
        String data = "{\"schemaVersion\": 1, \"orderId\": \"1\"}";

        assertThatThrownBy(() -> assertThat(webhooks.send("with-token", data)).isDeliveredTo("ship"))
                .hasMessageContaining("must be the whole CloudEvent");
        assertThat(webhooks.from("with-token")
                        .header("ce-specversion", "1.0")
                        .header("ce-id", id)
                        .header("ce-source", "urn:shop")
                        .header("ce-type", "order.placed")
                        .send(data))
                .isDeliveredTo("ship");
    }

    @ParameterizedTest
    @ValueSource(strings = {"with-token", "with-jwt", "with-public-key"})
    void cloudEventsAreSentInBothModesWithAnyCredentials(String producer) {
        CloudEvent event = CloudEventBuilder.v1()
                .withId(id)
                .withSource(URI.create("urn:shop"))
                .withType("order.placed")
                .withSubject(" 100% Käse")
                .withData(
                        "application/json",
                        "{\"schemaVersion\": 1, \"orderId\": \"%s\"}"
                                .formatted(id)
                                .getBytes(UTF_8))
                .build();

        assertThat(webhooks.send(producer, event)).isDeliveredTo("ship");
        assertThat(webhooks.from(producer).structured().send(event)).isDuplicate();
        assertThat(effects()).containsExactly(id + " 100% Käse");
        assertFails(() -> assertThat(webhooks.send(event)).isDeliveredTo("ship"))
                .withMessageContaining("status 401");
    }

    @Test
    @Transactional
    void listenerHasItsOwnTransactionInATransactionalTest() {
        jdbc.update("insert into effect values (?)", id + " uncommitted");

        DeliveryResult result = webhooks.send("stripe", invoicePaid("cus_1", "1200"));

        assertThat(result).isDeliveredTo("book");
        assertThat(effects()).hasSize(2);
        assertFails(() -> assertThat(result).isDuplicate()).withMessageContaining("This test is @Transactional");
    }

    @Test
    void worksAgainAfterAPause(@Autowired ReceiverContext receiver) {
        receiver.stop();
        try {
            assertThatIllegalStateException()
                    .isThrownBy(() -> webhooks.send("stripe", invoicePaid("cus_1", "1")))
                    .withMessageContaining("paused");
        } finally {
            receiver.start();
        }

        assertThat(webhooks.send("stripe", invoicePaid("cus_1", "1"))).isDeliveredTo("book");
    }

    private static ThrowableAssertAlternative<AssertionError> assertFails(ThrowingCallable assertion) {
        return assertThatExceptionOfType(AssertionError.class).isThrownBy(assertion);
    }

    private String invoicePaid(String customer, String amount) {
        return """
                {"id": "evt_%1$s", "type": "invoice.paid", "api_version": "2025-09-30.clover", "livemode": true,
                 "data": {"object": {"id": "%1$s", "customer": "%2$s", "amount_paid": %3$s}}}""".formatted(id, customer, amount);
    }

    private List<String> effects() {
        return jdbc.queryForList("select subject from effect where subject like ?", String.class, id + "%");
    }
}
