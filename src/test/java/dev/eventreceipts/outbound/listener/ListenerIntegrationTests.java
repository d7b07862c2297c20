package dev.eventreceipts.outbound.listener;

import static dev.eventreceipts.fixtures.AwaitDefaults.PROMPTLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.EventReceipts;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.test.DeliveryResult;
import dev.eventreceipts.test.WebhookTester;
import io.cloudevents.CloudEvent;
import jakarta.validation.constraints.Positive;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.validation.Validator;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.databind.JsonNode;

/** Listeners in an application on PostgreSQL, from the signed request to the row. */
@SpringBootTest(
        classes = ListenerIntegrationTests.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.config.name=none",
            "logging.level.root=warn",
            "logging.level.dev.eventreceipts=info",
            "spring.jpa.open-in-view=false",
            "spring.jpa.properties.jakarta.persistence.validation.mode=none",
            "event-receipts.producers.stripe.secrets=${UNSET_STRIPE_SECRET}",
            "event-receipts.producers.shop.sources=" + ReceiverClient.SOURCE,
            // the SHA-256 of "token"
            "event-receipts.producers.shop.tokens=3c469e9d6c5875d37a43f353d4f88e61fcf812c66eee3457465a40b0da4153e0",
            "event-receipts.operators.ada.role=admin",
            "book.timeout=20s"
        })
@DirtiesContext
class ListenerIntegrationTests {

    @Autowired
    WebhookTester webhooks;

    @Autowired
    JdbcTemplate database;

    @LocalServerPort
    int port;

    private ReceiverClient producer;
    private ReceiverClient operator;

    record Invoice(
            String id,
            String customer,
            long amountPaid,
            @Nullable String number) {}

    record Refund(
            String id,
            @Positive(message = "may quote the payload") long amountPaid) {}

    record Order(String orderId) {}

    /** It is behind a proxy, whose own fields are null. */
    @Transactional
    static class Books {

        private final JdbcTemplate jdbc;
        private final EventReceipts receipts;
        private final Set<String> failedOnce = ConcurrentHashMap.newKeySet();

        Books(JdbcTemplate jdbc, EventReceipts receipts) {
            this.receipts = receipts;
            this.jdbc = jdbc;
        }

        @WebhookListener(
                id = "book",
                from = "stripe",
                type = "invoice.paid",
                versions = "*.clover",
                when = "/livemode=true",
                timeout = "${book.timeout}")
        void book(Invoice invoice) throws IOException {
            jdbc.update("insert into effect values (?, 'book', ?)", invoice.id(), "" + invoice.amountPaid());
            if (invoice.customer().equals("unknown")) {
                throw new NonRetryableEventException("no such customer");
            }
            if (invoice.customer().equals("closed")) {
                throw new CompletionException(new NonRetryableEventException("the account is closed"));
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

        @Transactional(isolation = Isolation.SERIALIZABLE, timeout = 7)
        @WebhookListener(id = "refund", from = "stripe", type = "refund.created", versions = "*")
        void refund(Refund refund) {
            var holder = (ConnectionHolder)
                    TransactionSynchronizationManager.getResource(Objects.requireNonNull(jdbc.getDataSource()));
            jdbc.update(
                    "insert into effect values (?, 'refund', current_setting('transaction_isolation') || ' ' || ?)",
                    refund.id(),
                    Objects.requireNonNull(holder).getTimeToLiveInSeconds() <= 7 ? "within 7 s" : "later");
        }

        @WebhookListener(id = "ship", from = "shop", type = "order.placed")
        void ship(Order order) {
            jdbc.update("insert into effect values (?, 'ship', '')", order.orderId());
            if (order.orderId().startsWith("private-")) {
                UUID erasure = receipts.erase(Erasure.Scope.byText(order.orderId()), "the buyer has asked");
                jdbc.update("insert into effect values (?, 'erase', ?)", order.orderId(), erasure.toString());
            }
        }
    }

    @EnableAutoConfiguration(exclude = DataJpaRepositoriesAutoConfiguration.class)
    @Import({Books.class, LocalValidatorFactoryBean.class})
    static class Application implements WebMvcConfigurer {

        /** No request is validated here, and starting Hibernate Validator takes time. */
        @Override
        public Validator getValidator() {
            return Validator.forInstanceOf(Void.class, (value, errors) -> {});
        }
    }

    @DynamicPropertySource
    static void addSettings(DynamicPropertyRegistry settings) {
        String url = PostgresServer.newDatabase();
        String password = BCrypt.hashpw("secret", BCrypt.gensalt(4));
        settings.add("spring.datasource.url", () -> url);
        settings.add("event-receipts.operators.ada.password", () -> password);
    }

    @BeforeEach
    void connect() {
        database.execute("create table if not exists effect (subject varchar, listener varchar, detail varchar)");
        producer = new ReceiverClient(port).below("/event-receipts");
        operator = producer.asOperator("ada", "secret");
    }

    @Test
    void eachListenerGetsAnEventOnce() {
        String id = ReceiverClient.newId();
        String body = invoicePaid(id, "cus_1", "1200", true);

        assertThat(send(body)).isDeliveredTo("book", "archive");
        assertThat(send(body)).isDuplicate();

        assertThat(effects(id, "book")).containsExactly("1200");
        assertThat(effects(id, "archive")).containsExactly("stripe invoice.paid 2025-09-30.clover " + body);
    }

    @Test
    void listenerErasesItsOwnEventAfterItsCommit() {
        String id = "private-" + ReceiverClient.newId();
        Map<String, String> headers = ReceiverClient.headers(ReceiverClient.newId());
        headers.put("ce-type", "order.placed");
        headers.put("Authorization", "Bearer token");
        String data = "{\"schemaVersion\":1,\"orderId\":\"%s\"}".formatted(id);

        producer.post("/events", headers, data);

        await().until(() -> !effects(id, "erase").isEmpty());
        String erasure = "/erasures/" + effects(id, "erase").get(0);
        await().until(() -> operator.get(erasure).state().equals("finished"));
        assertThat(operator.get(erasure).body().path("counts")).hasToString("""
                {"events":1,"undeliveredMessages":0,"rejections":0,"openRejections":0,"quotes":0}""");
        assertThat(producer.post("/events", headers, data).at("/erased")).isEqualTo("true");
        assertThat(effects(id, "ship")).hasSize(1);
    }

    @Test
    void erasureIsRolledBackWithTheCallersTransaction(
            @Autowired EventReceipts receipts, @Autowired TransactionTemplate transactions) {
        Erasure.Scope scope = Erasure.Scope.byText("cus_staying");
        assertThat(send(invoicePaid(ReceiverClient.newId(), "cus_staying", "1200", true)))
                .isDeliveredTo("book", "archive");

        UUID erasure = transactions.execute(status -> {
            status.setRollbackOnly();
            return receipts.erase(scope, "a mistake");
        });

        assertThat(operator.get("/erasures/" + erasure).status()).isEqualTo(404);
    }

    @Test
    void eventThatDoesNotFitTheRecordIsRejectedWithTheField() {
        String id = ReceiverClient.newId();

        assertThat(send(invoicePaid(id, "cus_1", "\"1200\"", true)))
                .isRejectedBy("book", "invalid-data-amountPaid")
                .isDeliveredTo("archive");

        assertThat(operator.get("/rejections?subject=" + id).at("/items/0/consumer"))
                .isEqualTo("book");
        assertThat(effects(id, "book")).isEmpty();
    }

    @Test
    void listenerRunsWithTheIsolationAndTheTimeoutOfItsAnnotation() {
        String id = ReceiverClient.newId();

        assertThat(send(invoicePaid(id, "cus_1", "5", true).replace("invoice.paid", "refund.created")))
                .isDeliveredTo("refund");

        assertThat(effects(id, "refund")).containsExactly("serializable within 7 s");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void eventThatViolatesAConstraintIsRejectedAndStored(CapturedOutput log) {
        String id = ReceiverClient.newId();

        assertThat(send(invoicePaid(id, "cus_1", "-5", true).replace("invoice.paid", "refund.created")))
                .isRejectedBy("refund", "invalid-data-amountPaid");

        assertThat(operator.get("/rejections?subject=" + id).at("/items/0/consumer"))
                .isEqualTo("refund");
        await().untilAsserted(() -> assertThat(log).contains("violates @Positive"));
        assertThat(log).doesNotContain("may quote the payload");
    }

    @Test
    void filteredEventIsRecordedWithoutAMessage(@Autowired EventReceipts receipts) {
        String id = ReceiverClient.newId();

        assertThat(send(invoicePaid(id, "cus_1", "1200", false))).isFilteredBy("book");

        ReceiverClient.Response filtered =
                operator.get("/receipts?filtered=true&schemaVersionName=2025-09-30.clover&subject=" + id);
        assertThat(filtered.body().findValuesAsString("filteredBy")).containsExactly("/livemode=true");
        assertThat(filtered.at("/items/0/inputSchemaVersionName")).isEqualTo("2025-09-30.clover");
        assertThat(receipts.findByEvent(filtered.at("/items/0/event/source"), "evt_" + id))
                .extracting(Receipt::consumer, Receipt::schemaVersionName)
                .containsExactly(tuple("archive", "2025-09-30.clover"));
        assertThat(outcomeOf(id, "book")).isEqualTo("filtered");
    }

    @Test
    void versionIsShownAsItCame() {
        send(invoicePaid(ReceiverClient.newId(), "cus_1", "1", true));

        assertThat(operator.get("/types?type=invoice.paid").body().findValuesAsString("schemaVersion"))
                .contains("2025-09-30.clover")
                .doesNotContain("0", "1", "*.clover");
    }

    @Test
    void nonRetryableExceptionRollsBackAndFailsTheMessage() {
        String id = ReceiverClient.newId();

        assertThat(send(invoicePaid(id, "unknown", "1", true))).hasFailedIn("book", "no such customer");

        assertThat(outcomeOf(id, "book")).isEqualTo("failed");
        assertThat(effects(id, "book")).isEmpty();
        assertThat(operator.get("/messages?consumer=book&outcome=failed").text())
                .contains("no such customer");
    }

    @Test
    void nonRetryableCauseFailsTheMessageToo() {
        String id = ReceiverClient.newId();

        assertThat(send(invoicePaid(id, "closed", "1", true))).hasFailedIn("book", "the account is closed");

        assertThat(effects(id, "book")).isEmpty();
    }

    @Test
    void otherExceptionRollsBackAndIsRetried() {
        String id = ReceiverClient.newId();

        assertThat(send(invoicePaid(id, "flaky", "1", true))).isRetryingIn("book", IOException.class);

        await().atMost(PROMPTLY).until(() -> outcomeOf(id, "book").equals("delivered"));
        assertThat(effects(id, "book")).containsExactly("1");
    }

    @Test
    void listenerGetsCloudEventsOnlyFromItsOwnProducer() {
        String id = ReceiverClient.newId();
        Map<String, String> headers = new HashMap<>(ReceiverClient.headers(id));
        headers.put("Authorization", "Bearer token");
        String data = "{\"schemaVersion\":1,\"orderId\":\"%s\"}".formatted(id);

        headers.put("ce-type", "invoice.paid");
        ReceiverClient.Response rejected = producer.post("/events", headers, ReceiverClient.data(2, "paid"));
        assertThat(rejected.reason()).isEqualTo("type-not-in-contract");
        assertThat(rejected.at("/detail")).endsWith("subscribes to this event type, but not from this producer.");
        assertThat(operator.get("/incidents").text()).contains(" subscribes to invoice.paid, but not from shop");

        headers.put("ce-type", "order.placed");
        assertThat(producer.post("/events", headers, data).status()).isEqualTo(201);
        await().until(() -> effects(id, "ship").size() == 1);
    }

    private static String invoicePaid(String id, String customer, String amount, boolean isLive) {
        return """
                {"id":"evt_%1$s", "type":"invoice.paid", "api_version":"2025-09-30.clover", "livemode":%4$s,
                 "data":{"object":{"id":"%1$s", "customer":"%2$s", "amount_paid":%3$s}}}""".formatted(id, customer, amount, isLive);
    }

    private DeliveryResult send(String body) {
        return webhooks.send("stripe", body);
    }

    /** Empty if there is no message. */
    private String outcomeOf(String subject, String listener) {
        JsonNode receipts = operator.get("/receipts?consumer=" + listener + "&subject=" + subject)
                .body();
        return receipts.at("/items/0/outcome").asString("");
    }

    private List<@Nullable String> effects(String subject, String listener) {
        String sql = "select detail from effect where subject = ? and listener = ?";
        return database.queryForList(sql, String.class, subject, listener);
    }
}
