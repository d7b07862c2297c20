package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.fixtures.AwaitDefaults.BEFORE_LEASE_EXPIRES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.EventHandler;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.MessageRows;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.operations.message.BacklogService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.util.FileSystemUtils;

/**
 * The targets and helpers of the outbox's integration tests. All subclasses share one Spring context per database. The
 * type of an event selects its target, and the subject tells the target how to behave.
 */
@Import(AbstractOutboxIntegrationTests.Handlers.class)
@ExtendWith(OutputCaptureExtension.class)
abstract class AbstractOutboxIntegrationTests {

    static final String SIGNING_KEY = "whsec_" + "c2VjcmV0".repeat(4);

    static final Map<String, List<Request>> REQUESTS = new ConcurrentHashMap<>();

    /** The data that the handler has got, by the id of their event. */
    static final Map<String, String> HANDLED = new ConcurrentHashMap<>();
    /** Requests and handlers that wait, by the id of their event. */
    static final Map<String, CountDownLatch> HELD = new ConcurrentHashMap<>();

    /** Serves all URLs. It is never stopped, because the cached contexts outlive each test class. */
    private static final WebServer SERVER = startServer();

    @LocalServerPort
    private int port;

    @ReceiverBean
    JdbcTemplate jdbc;

    @ReceiverBean
    BacklogService reports;

    ReceiverClient receiver;

    @AutoClose
    private final WebClient browser = Browsers.withoutScripts();

    /** What a target has received. */
    record Request(Map<String, String> headers, String body) {}

    /** Answers each event with the statuses that its subject lists: {@code 503-200} is first 503, then 200. */
    private static void answer(HttpExchange exchange) throws IOException {
        Map<String, String> headers = new HashMap<>();
        exchange.getRequestHeaders()
                .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.get(0)));
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String id = headers.getOrDefault("ce-id", headers.getOrDefault("idempotency-key", ""));
        List<Request> requests = REQUESTS.computeIfAbsent(id, key -> new CopyOnWriteArrayList<>());
        requests.add(new Request(headers, body));
        String[] statuses = headers.getOrDefault("ce-subject", "200").split("-", -1);
        String status = statuses[Math.min(requests.size(), statuses.length) - 1];
        switch (status) {
            case "broken" -> exchange.close();
            case "wordy" -> {
                exchange.sendResponseHeaders(422, 0);
                exchange.getResponseBody()
                        .write(("<b>" + id + " #" + requests.size() + " \0" + "x".repeat(9000) + " the cause")
                                .getBytes(StandardCharsets.UTF_8));
                exchange.close();
            }
            case "endless" -> {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write('x');
                exchange.getResponseBody().flush();
            }
            case "held" -> {
                hold(id);
                exchange.sendResponseHeaders(200, -1);
            }
            default -> exchange.sendResponseHeaders(Integer.parseInt(status), -1);
        }
    }

    private static void hold(String id) {
        try {
            latch(id).await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void holdUninterruptibly(String id) {
        CompletableFuture.runAsync(() -> hold(id), task -> new Thread(task).start())
                .join();
    }

    static void release(String id) {
        latch(id).countDown();
    }

    private static CountDownLatch latch(String id) {
        return HELD.computeIfAbsent(id, key -> new CountDownLatch(1));
    }

    private static WebServer startServer() {
        try {
            return new WebServer(AbstractOutboxIntegrationTests::answer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class UnprintableError extends Error {

        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new AssertionError("no message");
        }
    }

    static class Handlers {

        /** An event with the subject {@code fail} fails once, with a checked exception. */
        @Bean
        EventHandler invoiceHandler(JdbcTemplate jdbc) {
            jdbc.execute("create table if not exists invoice (event varchar primary key)");
            Map<String, Boolean> failed = new ConcurrentHashMap<>();
            return (receipt, event) -> {
                jdbc.update("insert into invoice values (?)", event.getId());
                HANDLED.put(event.getId(), new String(event.getData().toBytes(), StandardCharsets.UTF_8));
                if ("held".equals(event.getSubject())) {
                    holdUninterruptibly(event.getId());
                }
                if ("poison".equals(event.getSubject())) {
                    throw new IllegalStateException("never");
                }
                if ("interrupted".equals(event.getSubject())) {
                    Thread.currentThread().interrupt();
                }
                if ("unprintable".equals(event.getSubject())) {
                    throw new UnprintableError();
                }
                if ("fail".equals(event.getSubject()) && failed.putIfAbsent(event.getId(), true) == null) {
                    throw new IOException("printing has failed", new IOException("no \0 paper"));
                }
            };
        }
    }

    @DynamicPropertySource
    static void targets(DynamicPropertyRegistry settings) throws IOException {
        var contracts = new ContractDirectory();
        FileSystemUtils.copyRecursively(Project.file("src/test/resources/outbox-contracts"), Path.of(contracts.path()));
        String url = SERVER.url() + "/";
        settings.add("event-receipts.contracts", contracts::path);
        settings.add("event-receipts.targets.billing.url", () -> url);
        settings.add("event-receipts.targets.billing.idempotent", () -> "true");
        settings.add("event-receipts.targets.mail.url", () -> url);
        settings.add("event-receipts.targets.mail.idempotent", () -> "false");
        settings.add("event-receipts.targets.invoices.handler", () -> "invoiceHandler");
        settings.add("event-receipts.targets.impatient.url", () -> url);
        settings.add("event-receipts.targets.impatient.idempotent", () -> "false");
        settings.add("event-receipts.targets.impatient.timeout", () -> "2s");
        settings.add("event-receipts.targets.signed.url", () -> url);
        settings.add("event-receipts.targets.signed.idempotent", () -> "true");
        settings.add("event-receipts.targets.signed.send", () -> "receipt");
        settings.add("event-receipts.targets.signed.signing-key", () -> SIGNING_KEY);
        settings.add("event-receipts.targets.sealed.url", () -> url);
        settings.add("event-receipts.targets.sealed.idempotent", () -> "true");
        settings.add("event-receipts.targets.sealed.signing-key", () -> SIGNING_KEY);
        settings.add("event-receipts.targets.verbatim.url", () -> url);
        settings.add("event-receipts.targets.verbatim.idempotent", () -> "true");
        settings.add("event-receipts.targets.verbatim.send", () -> "original");
        settings.add("event-receipts.targets.serial.url", () -> url);
        settings.add("event-receipts.targets.serial.idempotent", () -> "true");
        settings.add("event-receipts.targets.serial.concurrency", () -> "1");
        settings.add("event-receipts.targets.hasty.handler", () -> "invoiceHandler");
        settings.add("event-receipts.targets.hasty.timeout", () -> "2s");
        settings.add("event-receipts.targets.hasty.concurrency", () -> "3");
    }

    @BeforeEach
    void connect() {
        receiver = new ReceiverClient(port);
    }

    /** @param subject the statuses that the target answers */
    String deliver(String id, String target, String subject) {
        return deliver(id, target, subject, ReceiverClient.data(1, "paid"));
    }

    String deliver(String id, String target, String subject, String data) {
        Map<String, String> headers =
                EventBuilder.order().id(id).type(target).subject(subject).headers();
        Response response = receiver.post("/events", headers, data);
        assertThat(response.status()).isLessThan(300);
        return response.at("/receipts/0/id");
    }

    Response awaitOutcome(String message, String outcome) {
        return await().atMost(BEFORE_LEASE_EXPIRES)
                .until(
                        () -> receiver.get("/messages/" + message),
                        response -> response.at("/outcome").equals(outcome));
    }

    List<String> deliverMany(int count, String target, String subject) {
        return Stream.generate(() -> deliver(ReceiverClient.newId(), target, subject))
                .limit(count)
                .toList();
    }

    /** Counts messages of the consumer {@code name@1}. */
    int count(String name, String condition) {
        return jdbc.queryForList("select 1 from event_receipts_outbox where consumer = ? and " + condition, name + "@1")
                .size();
    }

    /** Takes all messages away from the consumer {@code name@1}. */
    void removeMessages(String name) {
        MessageRows.update(
                jdbc,
                "consumer = 'removed', state = 'dismissed', lease = null, failed_at = null",
                "consumer = '%s@1'".formatted(name));
    }

    HtmlPage open(String path) throws IOException {
        return browser.getPage("http://127.0.0.1:" + port + path);
    }

    static String submit(HtmlPage page, String label) throws IOException {
        return press(page, label).asNormalizedText();
    }

    static HtmlPage press(HtmlPage page, String label) throws IOException {
        HtmlButton button = page.getFirstByXPath("//button[normalize-space()='" + label + "']");
        assertThat(button).as(page.asNormalizedText()).isNotNull();
        button.getEnclosingForm().getInputsByName("reason").forEach(reason -> reason.setValue("repaired"));
        return button.click();
    }

    String deliverUntil(String outcome, String target, String subject) {
        return awaitOutcome(deliver(ReceiverClient.newId(), target, subject), outcome)
                .at("/id");
    }

    String readEvent(String message) throws IOException {
        return open("/console/receipts/" + message).asNormalizedText();
    }

    Response resend(String path) {
        return receiver.postJson(path, "{\"reason\":\"test\",\"processAgain\":true}");
    }

    /** Pretends that an earlier configuration has left a message behind. */
    void leaveBehind(String message, String columns) {
        jdbc.update("update event_receipts_outbox set " + columns + " where receipt = ?", UUID.fromString(message));
    }

    Response decide(String message, String decision) {
        return receiver.postJson("/messages/" + message + "/" + decision, "{\"reason\":\"test\"}");
    }
}
