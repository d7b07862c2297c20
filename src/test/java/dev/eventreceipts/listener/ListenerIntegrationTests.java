package dev.eventreceipts.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventRefusedException;
import dev.eventreceipts.PostgresServer;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.WebhookListener;
import io.cloudevents.CloudEvent;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpHeaders;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.Validator;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.databind.JsonNode;

/** Listeners in an application on PostgreSQL, from the signed request to the row. */
class ListenerIntegrationTests {

    private static final String SECRET = "whsec_made-up-for-this-test";

    private static ConfigurableApplicationContext application;
    private static JdbcTemplate database;
    private static Receiver producer;
    private static Receiver operator;

    record Invoice(
            String id,
            String customer,
            long amountPaid,
            @Nullable String number) {}

    record Order(String orderId) {}

    /** It is behind a proxy, whose own fields are null. */
    @Transactional
    static class Books {

        private final JdbcTemplate jdbc;
        private final Set<String> failedOnce = ConcurrentHashMap.newKeySet();

        Books(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @WebhookListener(
                id = "book",
                from = "stripe",
                type = "invoice.paid",
                versions = "*.clover",
                when = "/livemode=true")
        void book(Invoice invoice) throws IOException {
            jdbc.update("insert into effect values (?, 'book', ?)", invoice.id(), "" + invoice.amountPaid());
            if (invoice.customer().equals("unknown")) {
                throw new EventRefusedException("no such customer");
            }
            if (invoice.customer().equals("flaky") && failedOnce.add(invoice.id())) {
                throw new IOException("the first attempt fails");
            }
        }

        @WebhookListener(id = "archive", from = "stripe", type = "invoice.*", versions = "*")
        void archive(String body, JsonNode json, CloudEvent event, Receipt receipt) {
            String all = String.join(
                    " ",
                    receipt.producer(),
                    event.getType(),
                    json.at("/api_version").asString(),
                    body);
            jdbc.update("insert into effect values (?, 'archive', ?)", event.getSubject(), all);
        }

        @WebhookListener(id = "ship", from = "shop", type = "order.placed")
        void ship(Order order) {
            jdbc.update("insert into effect values (?, 'ship', '')", order.orderId());
        }
    }

    @EnableAutoConfiguration(exclude = DataJpaRepositoriesAutoConfiguration.class)
    @Import(Books.class)
    static class Application implements WebMvcConfigurer {

        /** This build leaves out a dependency of Hibernate Validator. */
        @Override
        public Validator getValidator() {
            return Validator.forInstanceOf(Void.class, (value, errors) -> {});
        }
    }

    @BeforeAll
    static void start() {
        application = new SpringApplicationBuilder(Application.class)
                .properties(
                        "spring.config.name=none",
                        "server.port=0",
                        "logging.level.root=warn",
                        "logging.level.dev.eventreceipts=info",
                        "spring.datasource.url=" + PostgresServer.newDatabase(),
                        "spring.jpa.open-in-view=false",
                        "spring.jpa.properties.jakarta.persistence.validation.mode=none",
                        "event-receipts.producers.stripe.secrets=" + SECRET,
                        "event-receipts.producers.shop.sources=" + Receiver.SOURCE,
                        // the SHA-256 of "token"
                        "event-receipts.producers.shop.tokens=3c469e9d6c5875d37a43f353d4f88e61fcf812c66eee3457465a40b0da4153e0",
                        "event-receipts.operators.ada.role=act",
                        "event-receipts.operators.ada.password=" + BCrypt.hashpw("secret", BCrypt.gensalt(4)),
                        "event-receipts.targets.book.timeout=20s")
                .run();
        database = application.getBean(JdbcTemplate.class);
        database.execute("create table effect (subject varchar, listener varchar, detail varchar)");
        int port = application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        producer = new Receiver(port).below("/event-receipts");
        operator = producer.as("Basic " + HttpHeaders.encodeBasicAuth("ada", "secret", UTF_8));
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    @Test
    void eachListenerGetsAnEventOnce() throws GeneralSecurityException {
        String id = Receiver.newId();
        String body = invoicePaid(id, "cus_1", "1200", true);

        assertThat(send(body).state()).isEqualTo("effect-recorded");
        assertThat(send(body).state()).isEqualTo("duplicate-or-replay-suppressed");

        await().until(() -> stateOf(id, "book").equals("confirmed")
                && stateOf(id, "archive").equals("confirmed"));
        assertThat(effects(id, "book")).containsExactly("1200");
        assertThat(effects(id, "archive")).containsExactly("stripe invoice.paid 2025-09-30.clover " + body);
    }

    @Test
    void eventThatDoesNotFitTheRecordIsKeptWithTheField() throws GeneralSecurityException {
        String id = Receiver.newId();

        assertThat(send(invoicePaid(id, "cus_1", "\"1200\"", true)).reason()).isEqualTo("invalid-data-amountPaid");

        assertThat(operator.get("/rejections?subject=" + id).at("/items/0/consumer"))
                .isEqualTo("book");
        await().until(() -> stateOf(id, "archive").equals("confirmed"));
        assertThat(effects(id, "book")).isEmpty();
    }

    @Test
    void filteredEventIsRecordedWithoutAMessage() throws GeneralSecurityException {
        String id = Receiver.newId();

        assertThat(send(invoicePaid(id, "cus_1", "1200", false)).state()).isEqualTo("effect-recorded");

        assertThat(operator.get("/receipts?consumer=book&subject=" + id).body().path("items"))
                .hasSize(1);
        assertThat(stateOf(id, "book")).isEmpty();
    }

    @Test
    void refusalRollsBackAndWaitsForAPerson() throws GeneralSecurityException {
        String id = Receiver.newId();

        send(invoicePaid(id, "unknown", "1", true));

        await().until(() -> stateOf(id, "book").equals("refused"));
        assertThat(effects(id, "book")).isEmpty();
        assertThat(operator.get("/outbox?target=book&state=refused").text()).contains("no such customer");
    }

    @Test
    void otherExceptionRollsBackAndIsTriedAgain() throws GeneralSecurityException {
        String id = Receiver.newId();

        send(invoicePaid(id, "flaky", "1", true));

        await().until(() -> stateOf(id, "book").equals("confirmed"));
        assertThat(effects(id, "book")).containsExactly("1");
    }

    @Test
    void listenerGetsCloudEventsOnlyFromItsOwnProducer() {
        String id = Receiver.newId();
        Map<String, String> headers = new HashMap<>(Receiver.headers(id));
        headers.put("Authorization", "Bearer token");
        String data = "{\"schemaVersion\":1,\"orderId\":\"%s\"}".formatted(id);

        headers.put("ce-type", "invoice.paid");
        assertThat(producer.post("/events", headers, data).reason()).isEqualTo("type-not-in-contract");

        headers.put("ce-type", "order.placed");
        assertThat(producer.post("/events", headers, data).status()).isEqualTo(201);
        await().until(() -> effects(id, "ship").size() == 1);
    }

    private static String invoicePaid(String id, String customer, String amount, boolean isLive) {
        return """
                {"id":"evt_%1$s", "type":"invoice.paid", "api_version":"2025-09-30.clover", "livemode":%4$s,
                 "data":{"object":{"id":"%1$s", "customer":"%2$s", "amount_paid":%3$s}}}""".formatted(id, customer, amount, isLive);
    }

    private static Receiver.Response send(String body) throws GeneralSecurityException {
        long time = Instant.now().getEpochSecond();
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        String signature = HexFormat.of().formatHex(mac.doFinal((time + "." + body).getBytes(UTF_8)));
        var headers = Map.of("Content-Type", "application/json", "Stripe-Signature", "t=" + time + ",v1=" + signature);
        return producer.post("/webhooks/stripe", headers, body);
    }

    /** Empty if there is no message. */
    private static String stateOf(String subject, String listener) {
        JsonNode receipts = operator.get("/receipts?consumer=" + listener + "&subject=" + subject)
                .body();
        return receipts.at("/items/0/messageState").asString("");
    }

    private static List<@Nullable String> effects(String subject, String listener) {
        String sql = "select detail from effect where subject = ? and listener = ?";
        return database.queryForList(sql, String.class, subject, listener);
    }
}
