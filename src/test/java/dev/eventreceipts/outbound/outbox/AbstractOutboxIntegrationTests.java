package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.fixtures.AwaitDefaults.BEFORE_LEASE_EXPIRES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.MessageRows;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.operations.message.BacklogService;
import dev.eventreceipts.outbound.outbox.ScriptedTargets.Reaction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.function.ThrowingSupplier;

/**
 * The targets and helpers of the outbox's integration tests. All subclasses share one Spring context per database. The
 * type of an event selects its target, and each test tells the {@link ScriptedTargets} how to react.
 */
@ContextConfiguration(initializers = AbstractOutboxIntegrationTests.Targets.class)
@ExtendWith(OutputCaptureExtension.class)
abstract class AbstractOutboxIntegrationTests {

    static final String SIGNING_KEY = "whsec_" + "c2VjcmV0".repeat(4);

    @Autowired
    ScriptedTargets targets;

    @LocalServerPort
    private int port;

    @ReceiverBean
    JdbcTemplate jdbc;

    @ReceiverBean
    BacklogService backlogs;

    ReceiverClient receiver;

    @AutoClose
    private final WebClient browser = Browsers.withoutScripts();

    /** Starts the targets with the context, because the receiver reads their URL before other beans exist. */
    static class Targets implements ApplicationContextInitializer<GenericApplicationContext> {

        @Override
        public void initialize(GenericApplicationContext context) {
            ScriptedTargets targets = ThrowingSupplier.of(ScriptedTargets::new).get();
            context.registerBean(ScriptedTargets.class, () -> targets);
            context.registerBean(
                    "invoiceHandler", EventHandler.class, () -> targets.handler(context.getBean(JdbcTemplate.class)));
            TestPropertyValues.of(Stream.of("billing", "mail", "impatient", "signed", "sealed", "verbatim", "serial")
                            .map(name -> "event-receipts.targets." + name + ".url=" + targets.url()))
                    .applyTo(context);
        }
    }

    @DynamicPropertySource
    static void targets(DynamicPropertyRegistry settings) throws IOException {
        var contracts = new ContractDirectory();
        FileSystemUtils.copyRecursively(Project.file("src/test/resources/outbox-contracts"), Path.of(contracts.path()));
        settings.add("event-receipts.contracts", contracts::path);
        settings.add("event-receipts.targets.billing.idempotent", () -> "true");
        settings.add("event-receipts.targets.mail.idempotent", () -> "false");
        settings.add("event-receipts.targets.invoices.handler", () -> "invoiceHandler");
        settings.add("event-receipts.targets.impatient.idempotent", () -> "false");
        settings.add("event-receipts.targets.impatient.timeout", () -> "2s");
        settings.add("event-receipts.targets.signed.idempotent", () -> "true");
        settings.add("event-receipts.targets.signed.send", () -> "receipt");
        settings.add("event-receipts.targets.signed.signing-key", () -> SIGNING_KEY);
        settings.add("event-receipts.targets.sealed.idempotent", () -> "true");
        settings.add("event-receipts.targets.sealed.signing-key", () -> SIGNING_KEY);
        settings.add("event-receipts.targets.verbatim.idempotent", () -> "true");
        settings.add("event-receipts.targets.verbatim.send", () -> "original");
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

    /** Posts an event, and returns the id of its message. Without reactions, the target succeeds. */
    String deliver(String id, String target, Reaction... reactions) {
        targets.script(id, reactions);
        return deliverData(id, target, ReceiverClient.data(1, "paid"));
    }

    String deliverData(String id, String target, String data) {
        Map<String, String> headers = EventBuilder.order().id(id).type(target).headers();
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

    List<String> deliverMany(int count, String target, Reaction... reactions) {
        return Stream.generate(() -> deliver(ReceiverClient.newId(), target, reactions))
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

    String deliverUntil(String outcome, String target, Reaction... reactions) {
        return awaitOutcome(deliver(ReceiverClient.newId(), target, reactions), outcome)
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
