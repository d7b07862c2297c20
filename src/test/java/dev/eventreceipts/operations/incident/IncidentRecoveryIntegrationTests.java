package dev.eventreceipts.operations.incident;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.inbound.redelivery.GitHubStandIn;
import dev.eventreceipts.inbound.redelivery.RedeliveryChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.awaitility.core.ThrowingRunnable;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlAnchor;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One bad night on two instances. Each problem is reported once in the console, the log, the metric and the chat. The
 * operator follows the chat's links and uses only the console's forms, and in the morning each event has had its effect
 * exactly once. The test changes the database only to let time pass.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class IncidentRecoveryIntegrationTests {

    private static final String STRIPE_SECRET = "whsec_made-up-secret-of-the-endpoint";
    private static final String LINK = "https://receipts.example";
    private static final String PAYMENTS =
            "id: payments\nfrom: [stripe]\ntypes: [invoice.paid]\naccepts: [{ version: 1, name: '2024-06-20' }]\ndeliver-to: billing\n";

    /** What the target billing does with a message. It does not deduplicate. */
    private enum Billing {
        WORKS,
        FAILS_BEFORE_ITS_EFFECT,
        FAILS_AFTER_ITS_EFFECT,
        REJECTS,
        IS_DOWN
    }

    // The ids of the events that the providers have sent, and of those that have had an effect.
    private final List<String> sent = new ArrayList<>();
    private final List<String> effects = new CopyOnWriteArrayList<>();

    private final List<String> chat = new CopyOnWriteArrayList<>();
    private final List<String> reported = new ArrayList<>();
    private final List<String> unacknowledgedPayments = new ArrayList<>();
    private final List<RunningReceiver> instances = new ArrayList<>();
    private final CompletableFuture<Void> billingMayRespond = new CompletableFuture<>();
    private final WebClient browser = Browsers.withoutScripts();

    private volatile Billing billing = Billing.WORKS;
    private String stripeSecret = STRIPE_SECRET;
    private String apiVersion = "2024-06-20";
    private int turn;

    @TempDir
    private Path contracts;

    private WebServer targets;
    private GitHubStandIn github;
    private String database;
    private CapturedOutput log;

    @BeforeEach
    void start(CapturedOutput output) throws IOException {
        log = output;
        targets = new WebServer(this::receive);
        github = new GitHubStandIn(GitHubStandIn.REPOSITORY_HOOK);
        database = PostgresServer.newDatabase();
        Files.writeString(contracts.resolve("payments.yaml"), PAYMENTS);
        Files.writeString(
                contracts.resolve("issues.yaml"),
                "{ id: issues, from: [github], types: [com.github.issues.*], deliver-to: tracker }");
        Files.writeString(contracts.resolve("incidents.yaml"), """
                id: incidents
                types: [dev.eventreceipts.incident.*]
                order: { key: subject, mode: strict }
                deliver-to: chat""");
        List<String> settings = new ArrayList<>(github.settings());
        settings.addAll(List.of(
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.console-url=" + LINK + "/console",
                "--event-receipts.producers.stripe.secrets=" + STRIPE_SECRET,
                "--event-receipts.targets.billing.concurrency=1"));
        for (String target : List.of("billing", "tracker", "chat")) {
            settings.add("--event-receipts.targets.%s.url=%s/%s".formatted(target, targets.url(), target));
            settings.add("--event-receipts.targets.%s.idempotent=false".formatted(target));
            settings.add("--event-receipts.targets.%s.timeout=2m".formatted(target));
        }
        for (int i = 0; i < 2; i++) {
            instances.add(RunningReceiver.start(database, settings.toArray(String[]::new)));
            RedeliveryChecks.awaitFirstUse(instances.get(i));
            instances.get(i).cancelTasksOf("Redeliverer");
        }
        HtmlPage login = open("/console/incidents");
        login.<HtmlInput>getElementByName("username").setValue("ada");
        login.<HtmlInput>getElementByName("password").setValue("ada-password");
        login.<HtmlInput>getElementByName("password")
                .getEnclosingForm()
                .<HtmlButton>querySelector("button")
                .click();
    }

    @AfterEach
    void stop() {
        billingMayRespond.complete(null);
        browser.close();
        instances.forEach(RunningReceiver::close);
        github.close();
        targets.close();
    }

    @Test
    void eachProblemIsReportedOnceAndEachEventHasItsEffectOnce() throws Exception {
        billingHangs();
        secretsAreRotatedOnlyAtTheProviders();
        billingGoesDownBesideUncertainMessages();
        wrongFilterIsDeployedAndRolledBack();

        awaitAllEffects();
        assertThat(chat).hasSize(2 * reported.size());
        assertThat(log.getOut().split("Incident (opened|closed): ", -1)).hasSize(2 * reported.size() + 1);
        String closed = open("/console/incidents").asNormalizedText();
        assertThat(reported).allSatisfy(title -> assertThat(closed).containsOnlyOnce(title));
        for (RunningReceiver each : instances) {
            assertThat(asAda(each).get("/incidents").items()).isEmpty();
            assertThat(asAda(each).get("/incidents/closed").body().findValuesAsString("title"))
                    .containsExactlyInAnyOrderElementsOf(reported);
            assertThat(asAda(each).get("/actuator/prometheus").text()).doesNotContain("event_receipts_incidents_open{");
        }
    }

    @Test
    void warningsBecomeCriticalOnceWhenAllPaymentsStop() throws Exception {
        billingMayRespond.complete(null);

        String undecided = "Events of payments are failing";
        billing = Billing.REJECTS;
        pay(1);
        awaitOpened(undecided, "events-failing", "warning", "payments");
        billing = Billing.FAILS_BEFORE_ITS_EFFECT;
        pay(5);
        awaitCritical(undecided, "events-failing", "payments");

        billing = Billing.WORKS;
        pay(1);
        eventually(() -> assertThat(
                        asAda(next()).get("/messages?outcome=delivered").text())
                .contains(sent.get(sent.size() - 1)));

        String rejected = "payments does not accept schema version 2025-03-31.basil from stripe";
        apiVersion = "2025-03-31.basil";
        pay(1);
        awaitOpened(rejected, "events-rejected", "warning", "payments");
        pay(5);
        awaitCritical(rejected, "events-rejected", "payments");

        assertThat(chat).hasSize(4);
    }

    private void awaitCritical(String title, String kind, String subject) {
        passTime("outbox", "changed_at", "state = 'confirmed'");
        passTime("outbox", "first_failed_at", "first_failed_at is not null");
        passTime("rejection", "first_seen_at", "true");
        assertThat(awaitReport("Incident is now critical: " + title)).contains("No event succeeds.");
        assertLogged("ERROR", "Incident is now critical: " + title);
        eventually(() -> assertThat(instances)
                .allSatisfy(each -> assertThat(
                                asAda(each).get("/actuator/prometheus").text())
                        .contains("kind=\"%s\",severity=\"critical\",subject=\"%s\"} 1".formatted(kind, subject))
                        .doesNotContain("severity=\"warning\"")));
    }

    private String readRowOfPayments() throws IOException {
        return open("/console")
                .getAnchorByHref("/console/consumer?id=payments")
                .getEnclosingElement("tr")
                .asNormalizedText();
    }

    private void billingHangs() throws Exception {
        String title = "Events for payments are overdue";
        pay(4);
        openIssues(1);
        passTime("outbox", "due_at", "consumer = 'payments' and state = 'pending'");
        eventually(() -> {
            passTime("incident", "started_at", "kind = 'consumer-stalled'");
            assertThat(findInChat(title)).isNotEmpty();
        });

        assertThat(awaitOpened(title, "consumer-stalled", "critical", "payments")
                        .asNormalizedText())
                .contains(title, "An event of the consumer payments is still not delivered");

        billingMayRespond.complete(null);
        awaitAllEffects();
        awaitClosed(title);
    }

    private void secretsAreRotatedOnlyAtTheProviders() throws Exception {
        String wrongSecret = "A wrong secret has blocked events from %s";
        flushActivity();
        stripeSecret = "whsec_another-made-up-secret";
        github.signWith("another-made-up-secret");
        pay(1);
        openIssues(1);
        flushActivity();
        passTime("producer", "failure_from", "failure_count > 0");
        passTime("redelivery", "reliable_from", "true");
        pay(2);
        openIssues(2);
        for (String producer : List.of("stripe", "github")) {
            assertThat(awaitOpened(wrongSecret.formatted(producer), "secret-mismatch", "critical", producer)
                            .asNormalizedText())
                    .contains("Configure the current secret", "event-receipts.producers." + producer, "restart");
        }
        RedeliveryChecks.run(next());

        stripeSecret = STRIPE_SECRET;
        github.signWith(GitHubStandIn.SECRET);
        pay(1);
        openIssues(1);
        flushActivity();

        // GitHub's events come back by themselves. One check asks for them, and the next sees that they have arrived.
        assertThat(follow(wrongSecret.formatted("github")).asNormalizedText()).contains("redelivered automatically");
        RedeliveryChecks.run(next());
        RedeliveryChecks.run(next());
        awaitClosed(wrongSecret.formatted("github"));

        // Stripe retries by itself, but only a person can say that it has.
        HtmlPage page = follow(wrongSecret.formatted("stripe"));
        assertThat(unacknowledgedPayments).hasSize(3).allMatch(this::deliverPayment);
        assertThat(unacknowledgedPayments).as("duplicates").allMatch(this::deliverPayment);
        press(page, "Dismiss");
        awaitClosed(wrongSecret.formatted("stripe"));
        awaitAllEffects();
    }

    private void billingGoesDownBesideUncertainMessages() throws Exception {
        String undecided = "Events of payments are failing";
        String outage = "Events of payments do not reach billing";
        String withEffect = payUntilUncertain(Billing.FAILS_AFTER_ITS_EFFECT);
        String withoutEffect = payUntilUncertain(Billing.FAILS_BEFORE_ITS_EFFECT);
        awaitOpened(undecided, "events-failing", "warning", "payments");
        assertThat(log.getOut()).doesNotContain(outage);

        billing = Billing.IS_DOWN;
        pay(6);
        eventually(() -> {
            passTime("incident", "started_at", "kind = 'target-unreachable'");
            assertThat(chat).anyMatch(text -> text.contains(outage));
        });
        HtmlPage page = awaitOpened(outage, "target-unreachable", "critical", "payments");
        assertThat(page.asNormalizedText()).contains("status 407", "2 uncertain");

        billing = Billing.WORKS;
        press(page, "Retry all");
        eventually(() -> assertThat(effects).hasSize(sent.size() - 1));
        awaitClosed(outage);

        decide(follow(undecided), withEffect, "Confirm");
        decide(follow(undecided), withoutEffect, "Retry");
        awaitClosed(undecided);
        awaitAllEffects();
    }

    private void wrongFilterIsDeployedAndRolledBack() throws Exception {
        Files.writeString(contracts.resolve("payments.yaml"), PAYMENTS + "when: [/livemode=false]");
        awaitRevision(2);
        pay(20);
        eventually(() -> assertThat(readRowOfPayments())
                .contains("filters all events", " delivered", "20 filtered")
                .doesNotContain("healthy"));
        eventually(() -> assertThat(open("/console/consumer?id=payments").asNormalizedText())
                .contains("All its events", "replay the filtered events"));
        assertThat(asAda(next()).get("/actuator/prometheus").text())
                .contains("consumer=\"payments\",producer=\"stripe\",reason=\"filtered\"");

        Files.writeString(contracts.resolve("payments.yaml"), PAYMENTS);
        awaitRevision(3);
        assertThat(readRowOfPayments()).contains("healthy");
        pay(2);

        eventually(() -> assertThat(effects).hasSize(sent.size() - 20));
        press(press(open("/console/consumer?id=payments"), "Count events"), "Replay 20 events");
        awaitAllEffects();
    }

    /** Returns the page to which the chat links. */
    private HtmlPage awaitOpened(String title, String kind, String severity, String subject) throws IOException {
        reported.add(title);
        awaitReport("Incident opened: " + title);
        assertLogged(severity.equals("critical") ? "ERROR" : "WARN", "Incident opened: " + title);
        for (RunningReceiver each : instances) {
            assertThat(asAda(each).get("/incidents").items())
                    .map(item -> item.path("title").asString())
                    .containsOnlyOnce(title);
            assertThat(asAda(each).get("/actuator/prometheus").text())
                    .contains("event_receipts_incidents_open{kind=\"%s\",severity=\"%s\",subject=\"%s\"} 1"
                            .formatted(kind, severity, subject));
        }
        return follow(title);
    }

    private void assertLogged(String level, String text) {
        assertThat(log.getOut().lines().filter(line -> line.contains(text)))
                .singleElement()
                .asString()
                .contains(" " + level + " ");
    }

    private String awaitClosed(String title) {
        return awaitReport("Incident closed: " + title);
    }

    private String awaitReport(String start) {
        eventually(() -> assertThat(chat).anyMatch(text -> text.startsWith(start)));
        assertThat(log.getOut()).containsOnlyOnce(start);
        assertThat(findInChat(start)).hasSize(1);
        return findInChat(start).get(0);
    }

    private List<String> findInChat(String part) {
        return chat.stream().filter(text -> text.contains(part)).toList();
    }

    private void awaitAllEffects() {
        eventually(() -> assertThat(effects).containsExactlyInAnyOrderElementsOf(sent));
    }

    private void awaitRevision(long number) {
        eventually(() -> assertThat(instances)
                .allMatch(each -> each.bean(ContractRegistry.class).periods().stream()
                        .anyMatch(period -> period.consumer().equals("payments") && period.number() == number)));
    }

    /** Both instances check for incidents at the same moment, so that each change is a race between them. */
    private void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(250)).untilAsserted(() -> {
            flushActivity();
            var other = CompletableFuture.runAsync(instances.get(1).bean(IncidentWatcher.class)::run);
            instances.get(0).bean(IncidentWatcher.class).run();
            other.join();
            assertion.run();
        });
    }

    private void flushActivity() {
        instances.forEach(each -> each.bean(ProducerActivity.class).run());
    }

    private void passTime(String table, String column, String condition) {
        PostgresServer.execute(
                database,
                "update event_receipts_%s set %s = %s - interval '61 seconds' where %s"
                        .formatted(table, column, column, condition));
    }

    private HtmlPage follow(String title) throws IOException {
        return open(findInChat(title).get(0).split(LINK, -1)[1]);
    }

    private HtmlPage open(String path) throws IOException {
        return browser.getPage("http://localhost:" + next().port() + path);
    }

    private static HtmlPage press(HtmlPage page, String label) throws IOException {
        return press(page, "//main//button[starts-with(normalize-space(), '%s')]", label);
    }

    private static void decide(HtmlPage page, String event, String label) throws IOException {
        HtmlPage list = page.<HtmlAnchor>getFirstByXPath("//a[contains(@href, 'outcome=uncertain')]")
                .click();
        list.<HtmlInput>getFirstByXPath("//tr[contains(., '" + event + "')]//input")
                .setChecked(true);
        press(list, label + " selected");
    }

    private static HtmlPage press(HtmlPage page, String xpath, String label) throws IOException {
        HtmlButton button = page.getFirstByXPath(xpath.formatted(label));
        assertThat(button).as("%s on %s", label, page.asNormalizedText()).isNotNull();
        button.getEnclosingForm()
                .querySelectorAll("input[name=reason], input[name=why]")
                .forEach(input -> ((HtmlInput) input).setValue("on call"));
        return button.click();
    }

    /** A load balancer takes the instances in turn. */
    private RunningReceiver next() {
        return instances.get(turn++ % instances.size());
    }

    private static ReceiverClient asAda(RunningReceiver instance) {
        return instance.client().asOperator("ada");
    }

    private void openIssues(int count) {
        for (int i = 0; i < count; i++) {
            github.deliverTo(next().client());
            sent.add(github.send("issues", """
                    {"action":"opened","issue":{"number":%d},"repository":{"full_name":"acme/shop"}}""".formatted(sent.size())));
        }
    }

    private void pay(int count) {
        for (int i = 0; i < count; i++) {
            String id = "evt_%03d".formatted(sent.size());
            sent.add(id);
            if (!deliverPayment(id)) {
                unacknowledgedPayments.add(id);
            }
        }
    }

    private String payUntilUncertain(Billing behaviour) {
        billing = behaviour;
        pay(1);
        String id = sent.get(sent.size() - 1);
        eventually(() -> assertThat(
                        asAda(next()).get("/messages?outcome=uncertain").text())
                .contains(id));
        return id;
    }

    /** Returns whether the receiver has acknowledged it. */
    private boolean deliverPayment(String id) {
        String body = """
                {"id":"%s","type":"invoice.paid","created":1764547200,"api_version":"%s","livemode":true,"data":{"object":{"id":"in_1"}}}""".formatted(id, apiVersion);
        long now = Instant.now().getEpochSecond();
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(stripeSecret.getBytes(UTF_8), "HmacSHA256"));
            String signature = HexFormat.of().formatHex(mac.doFinal((now + "." + body).getBytes(UTF_8)));
            var headers =
                    Map.of("Content-Type", "application/json", "Stripe-Signature", "t=" + now + ",v1=" + signature);
            return next().client().post("/webhooks/stripe", headers, body).status() == 200;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void receive(HttpExchange request) throws IOException {
        JsonNode body = JsonMapper.shared().readTree(request.getRequestBody());
        String target = request.getRequestURI().getPath();
        Billing behaviour = target.equals("/billing") ? billing : Billing.WORKS;
        if (target.equals("/billing")) {
            billingMayRespond.join();
        }
        if (target.equals("/chat")) {
            chat.add(body.path("text").stringValue());
        } else if (behaviour == Billing.WORKS || behaviour == Billing.FAILS_AFTER_ITS_EFFECT) {
            effects.add(request.getRequestHeaders().getFirst("ce-id"));
        }
        int status = switch (behaviour) {
            case WORKS -> 200;
            case REJECTS -> 422;
            case IS_DOWN -> 407; // Unlike 503, this says that the event has not been processed.
            case FAILS_BEFORE_ITS_EFFECT, FAILS_AFTER_ITS_EFFECT -> 500;
        };
        request.sendResponseHeaders(status, -1);
        request.close();
    }
}
