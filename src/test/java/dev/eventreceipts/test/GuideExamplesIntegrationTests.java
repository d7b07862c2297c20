package dev.eventreceipts.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.stripe.Stripe;
import com.stripe.StripeClient;
import com.stripe.exception.StripeException;
import com.stripe.model.Subscription;
import com.stripe.model.checkout.Session;
import com.sun.net.httpserver.HttpServer;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.TenantSecrets;
import dev.eventreceipts.WebhookListener;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.OffsetDateTime;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.jdbc.Sql;

/** Runs the manual's examples that no application in {@code src/examples} contains. */
@DirtiesContext
@SpringBootTest(
        classes = GuideExamplesIntegrationTests.Application.class,
        properties = {
            "spring.config.name=none",
            "spring.jpa.open-in-view=false",
            "logging.level.root=warn",
            "event-receipts.producers.stripe.secrets[0]=${STRIPE_WEBHOOK_SECRET}",
            "event-receipts.producers.stripe.secrets[1]=${STRIPE_THIN_SECRET}",
            "event-receipts.producers.connect.webhook=stripe",
            "event-receipts.producers.connect.tenants=true",
            "event-receipts.producers.catalog.sources=urn:acme:catalog",
            "event-receipts.producers.catalog.tokens=${CATALOG_TOKEN_SHA256}"
        })
@Tag("slow")
class GuideExamplesIntegrationTests {

    @Autowired
    WebhookTester webhooks;

    @Autowired
    JdbcTemplate jdbc;

    static class Listeners {

        private final JdbcTemplate jdbc;
        private final StripeClient stripe;

        Listeners(JdbcTemplate jdbc, HttpServer stripeApi) {
            this.jdbc = jdbc;
            this.stripe = StripeClient.builder()
                    .setApiKey("sk_test_1")
                    .setApiBase("http://127.0.0.1:" + stripeApi.getAddress().getPort())
                    .build();
        }

        record Price(String article, long cents) {}

        @WebhookListener(
                id = "prices",
                from = "catalog",
                type = "com.acme.price.changed",
                key = "article",
                order = EventOrder.LATEST)
        void update(Price price) {
            jdbc.update("update article set cents = ? where id = ?", price.cents(), price.article());
        }

        record Invoice(String id, long amountPaid) {}

        @WebhookListener(
                id = "payments",
                from = "stripe",
                type = "invoice.paid",
                versions = "*",
                key = "subject",
                order = EventOrder.ONCE)
        void book(Invoice invoice) {
            jdbc.update("insert into payment values (?, ?)", invoice.id(), invoice.amountPaid());
        }

        record Changed(String id) {}

        @WebhookListener(
                id = "sync",
                from = "stripe",
                type = "customer.subscription.*",
                versions = "*",
                key = "subject")
        void sync(Changed changed) throws StripeException {
            Subscription current = stripe.v1().subscriptions().retrieve(changed.id());
            jdbc.update("update subscription set status = ? where id = ?", current.getStatus(), current.getId());
        }

        @WebhookListener(id = "fulfil", from = "stripe", type = "checkout.session.completed")
        void fulfil(Session session) {}

        @WebhookListener(id = "accounts", from = "connect", type = "account.updated", versions = "*")
        void updateAccount() {}
    }

    @EnableAutoConfiguration(exclude = DataJpaRepositoriesAutoConfiguration.class)
    @Import(Listeners.class)
    static class Application {

        @Bean
        TenantSecrets tenantSecrets(JdbcClient jdbc) {
            return (producer, tenant) -> jdbc.sql("select secret from account where provider = ? and tenant = ?")
                    .params(producer, tenant)
                    .query(String.class)
                    .list();
        }

        @Bean
        HttpServer stripeApi() throws IOException {
            byte[] body = """
                    {"id": "sub_1", "object": "subscription", "status": "canceled"}""".getBytes(UTF_8);
            HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
            server.createContext("/v1/subscriptions/sub_1", exchange -> {
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
                exchange.close();
            });
            server.start();
            return server;
        }

        @Bean
        DisposableBean stripeApiStopper(HttpServer stripeApi) {
            return () -> stripeApi.stop(0);
        }
    }

    @Test
    @Sql(statements = "create table article as select 'anvil' as id, 0 as cents")
    void olderPriceDoesNotOverwriteANewerOne() {
        assertThat(webhooks.send("catalog", priceChanged(900, "2026-01-02T00:00:00Z")))
                .isDeliveredTo("prices");
        assertThat(webhooks.send("catalog", priceChanged(800, "2026-01-01T00:00:00Z")))
                .isSupersededFor("prices");

        assertThat(jdbc.queryForList("select cents from article", Long.class)).containsExactly(900L);
    }

    @Test
    @Sql(statements = "create table payment (invoice varchar(20), cents bigint)")
    void invoiceIsBookedOnceAlthoughStripeSendsTwoEvents() {
        String json = """
                {"id": "%s", "type": "invoice.paid", "data": {"object": {"id": "in_1", "amount_paid": 1200}}}""";

        assertThat(webhooks.send("stripe", json.formatted("evt_4"))).isDeliveredTo("payments");
        assertThat(webhooks.send("stripe", json.formatted("evt_5"))).isSupersededFor("payments");

        assertThat(jdbc.queryForList("select cents from payment", Long.class)).containsExactly(1200L);
    }

    @Test
    @Sql(statements = "create table subscription as select 'sub_1' as id, 'trialing' as status")
    void subscriptionGetsItsCurrentStatusFromStripe() {
        String json = """
                {"id": "evt_1", "type": "customer.subscription.updated",
                 "data": {"object": {"id": "sub_1", "status": "active"}}}""";

        assertThat(webhooks.send("stripe", json)).isDeliveredTo("sync");

        assertThat(jdbc.queryForList("select status from subscription", String.class))
                .containsExactly("canceled");
    }

    @Test
    void eventWithTheVersionOfTheSdkReachesItsListener() {
        String json = """
                {"id": "evt_%s", "type": "checkout.session.completed", "api_version": "%s",
                 "data": {"object": {"id": "cs_1", "object": "checkout.session"}}}""".formatted(UUID.randomUUID(), Stripe.API_VERSION);

        assertThat(webhooks.send("stripe", json)).isDeliveredTo("fulfil");
    }

    @Test
    @Sql(
            statements =
                    "create table account as select 'connect' as provider, 'acme' as tenant, 'whsec_of-acme-1' as secret")
    void secretOfATenantComesFromTheDatabase() {
        String json = """
                {"id": "evt_3", "type": "account.updated"}""";

        assertThat(webhooks.from("connect").tenant("acme").send(json)).isDeliveredTo("accounts");
    }

    private static CloudEvent priceChanged(int cents, String time) {
        String data = "{\"article\": \"anvil\", \"cents\": %d}".formatted(cents);
        return CloudEventBuilder.v1()
                .withId("price-" + cents)
                .withSource(URI.create("urn:acme:catalog"))
                .withType("com.acme.price.changed")
                .withSubject("anvil")
                .withTime(OffsetDateTime.parse(time))
                .withData("application/json", data.getBytes(UTF_8))
                .build();
    }
}
