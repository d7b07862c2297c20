package dev.eventreceipts.outbound.listener;

import static dev.eventreceipts.outbound.listener.StripeEvents.ACACIA;
import static dev.eventreceipts.outbound.listener.StripeEvents.BASIL;
import static dev.eventreceipts.outbound.listener.StripeEvents.subscription;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.At;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.operations.replay.DeploymentReplay;
import dev.eventreceipts.operations.replay.RejectionResolver;
import dev.eventreceipts.outbound.worker.WorkerManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomNode;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.Assert;
import tools.jackson.databind.JsonNode;

/** What happens when Stripe changes a payload: in the log, by a deployment, and in the console. */
@ExtendWith(OutputCaptureExtension.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@Tag("slowest")
class PayloadChangeIntegrationTests {

    private static final String UPDATED = "customer.subscription.updated";
    private static final String CREATED = "customer.subscription.created";
    private static final String DELETED = "customer.subscription.deleted";
    private static final String OLD_PLACE = "/data/object/current_period_end";
    private static final String NEW_PLACE = "/data/object/items/data/0/current_period_end";

    /** More than one page of a replay. */
    private static final List<String> IDS =
            IntStream.range(0, 25).mapToObj(number -> "sub_" + number).toList();

    private static Deployment shared;

    record Subscription(String id, Instant currentPeriodEnd) {}

    record Moved(String id, @At({NEW_PLACE, OLD_PLACE}) Instant currentPeriodEnd) {}

    record Active(String id, String status, Plan plan) {
        Active {
            Assert.isTrue(status.equals("active"), "The status is " + status);
        }
    }

    record Plan(String product) {}

    /** The same contract as {@link Active}, with other checks. */
    record Any(String id, String status, Plan plan) {}

    abstract static class Rows {

        private final JdbcTemplate jdbc;

        Rows(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
            jdbc.execute("create table if not exists effect (number int generated always as identity, text varchar)");
        }

        void add(String listener, String id, Object value) {
            jdbc.update("insert into effect (text) values (?)", listener + " " + id + " " + value);
        }
    }

    static class Before extends Rows {

        Before(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "renew", from = "stripe", type = UPDATED, versions = "*.acacia")
        void renew(Subscription subscription) {
            add("renew", subscription.id(), subscription.currentPeriodEnd().getEpochSecond());
        }

        @WebhookListener(id = "greet", from = "stripe", type = "customer.subscription.resumed", versions = "*")
        void greet(Active subscription) {
            add("greet", subscription.id(), subscription.status());
        }

        @WebhookListener(
                id = "pause",
                from = "stripe",
                type = "customer.subscription.paused",
                versions = "*",
                key = "id",
                order = EventOrder.LATEST)
        void pause(Subscription subscription) {
            add("pause", subscription.id(), subscription.currentPeriodEnd().getEpochSecond());
        }
    }

    static class After extends Rows {

        After(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(
                id = "renew",
                from = "stripe",
                type = {UPDATED, CREATED},
                versions = {"*.acacia", "*.basil"},
                concurrency = "${renew.concurrency:}")
        void renew(Moved subscription) {
            add("renew", subscription.id(), subscription.currentPeriodEnd().getEpochSecond());
        }

        @WebhookListener(id = "greet", from = "stripe", type = "customer.subscription.resumed", versions = "*")
        void greet(Any subscription) {
            add("greet", subscription.id(), subscription.status());
        }

        @WebhookListener(
                id = "new",
                from = "stripe",
                type = {CREATED, DELETED},
                versions = "*")
        void added(Any subscription) {
            add("new", subscription.id(), subscription.status());
        }
    }

    /** Two listeners of {@link Before} subscribe to another type now, and one of them reads a field that has moved. */
    static class Wider extends Rows {

        Wider(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "greet", from = "stripe", type = CREATED, versions = "*")
        void greet(Any subscription) {
            add("greet", subscription.id(), subscription.status());
        }

        @WebhookListener(id = "pause", from = "stripe", type = CREATED, versions = "*")
        void pause(Subscription subscription) {
            add("pause", subscription.id(), subscription.currentPeriodEnd());
        }
    }

    @BeforeAll
    static void start() {
        shared = new Deployment(PostgresServer.newDatabase(), Before.class);
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @Test
    void startupLogNamesTheListenersAndOnlyTheProvidersAddress(CapturedOutput log) {
        assertThat(log)
                .containsPattern("Contracts: .*renew.* from the listeners")
                .containsPattern("Producers send to [^ ]+/event-receipts/webhooks/stripe\\. Console")
                .doesNotContain("each CloudEvent needs");
    }

    @Test
    void firstEventOfAnIncidentIsOneWarningThatNamesTheMethod(CapturedOutput log) throws GeneralSecurityException {
        String version = "2025-09-30.clover";
        shared.send(subscription(UPDATED, "sub_first", version));
        assertThat(awaitWarning(log, "evt_sub_first"))
                .contains("renew rejects", UPDATED, version, "Before.renew")
                .doesNotContain(NEW_PLACE);

        shared.send(subscription(UPDATED, "sub_second", version));
        shared.send(subscription(UPDATED, "sub_other", "2025-10-29.clover"));
        awaitWarning(log, "evt_sub_other");
        assertThat(log).doesNotContain("evt_sub_second", "cus_secret");

        for (JsonNode rejection :
                shared.operator().get("/rejections?schemaVersion=" + version).items()) {
            post(shared, "/rejections/" + rejection.path("id").asString() + "/dismiss", "{\"reason\":\"a test\"}");
        }
        assertThat(shared.operator().get("/incidents").text()).doesNotContain(version);
        shared.send(subscription(UPDATED, "sub_again", version));
        awaitWarning(log, "evt_sub_again");
    }

    @Test
    void warningQuotesNoValuesAndIsOneLine(CapturedOutput log) throws GeneralSecurityException {
        String event = subscription("customer.subscription.resumed", "sub_%s", ACACIA);

        shared.send(event.replace("%s", "checked").replace(":\"active\"", ":\"cus_secret\""));
        shared.send(event.replace("%s", "absent").replace("\"product\":\"prod_1\",", ""));
        shared.send(subscription("customer.subscription.paused", "sub_keyless", ACACIA)
                .replace("\"sub_keyless\"", "null"));
        shared.send(event.replace("%s", "number").replace(":\"active\"", ":7"));
        shared.send(subscription("odd\\u2028\\\"type", "sub_odd", BASIL));

        assertThat(awaitWarning(log, "evt_sub_checked")).contains("the constructor of Active rejects");
        assertThat(awaitWarning(log, "evt_sub_absent"))
                .contains("/plan/product")
                .doesNotContain("@Nullable");
        assertThat(awaitWarning(log, "evt_sub_keyless"))
                .contains("pause rejects")
                .doesNotContain("@Nullable");
        assertThat(awaitWarning(log, "evt_sub_number")).contains("must be a string");
        assertThat(awaitLine(log, "INFO", "evt_sub_odd")).contains("No consumer subscribes to", "(odd?\"type, ");
        assertThat(log).doesNotContain("cus_secret");
    }

    @Test
    @Order(Integer.MAX_VALUE) // uses up the log's lines of this minute
    void floodOfIncidentsIsNotLoggedWhole(CapturedOutput log) throws GeneralSecurityException {
        for (int version = 0; version < 50; version++) {
            shared.send(subscription("customer.subscription.paused", "sub_flood" + version, "v" + version));
        }

        eventually(() -> log.getOut().contains("more new incidents than this log lists"));
        // The limit is 20 lines a minute, and a new minute may begin during the flood.
        assertThat(log.getOut().lines().filter(line -> line.contains("evt_sub_flood")))
                .hasSizeLessThanOrEqualTo(40);
    }

    @Test
    void warningForAContractFileNamesItAndItsEventsWaitForAPerson(CapturedOutput log, @TempDir Path directory)
            throws IOException, GeneralSecurityException {
        Path contracts = Files.createDirectory(directory.resolve("contracts"));
        Files.writeString(contracts.resolve("report.yaml"), """
                id: report
                types: [%s]
                versions: ["*.acacia"]
                reads: [{ field: end, type: integer, pointer: %s }]
                """.formatted(UPDATED, OLD_PLACE));
        String h2 = "jdbc:h2:file:" + directory.resolve("database") + ";WRITE_DELAY=0";

        try (Deployment old = new Deployment(h2, Before.class, "event-receipts.contracts=" + contracts)) {
            old.send(subscription(UPDATED, "sub_file", BASIL));
            eventually(() -> log.getOut().contains("report rejects"));
            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlPage page = old.open(browser, incident("schema-version-not-accepted", "report", UPDATED));
                assertThat(text(page, "#fix")).contains("report.yaml").doesNotContain("@At");
            }
        }
        assertThat(log)
                .containsPattern("The consumer is declared in .*report.yaml")
                .doesNotContain("adapt:");

        try (Deployment next = new Deployment(h2, After.class, "event-receipts.contracts=" + contracts)) {
            eventually(() -> rows(next).size() == 1);
            assertThat(next.operator().get("/rejections?resolution=open").body().findValuesAsString("consumer"))
                    .containsExactly("report");
        }
    }

    @Test
    void consoleShowsWhatChangedThenTheMethodThenReplay() throws IOException, GeneralSecurityException {
        shared.send(subscription(UPDATED, "sub_old", ACACIA));
        assertThat(shared.send(subscription(UPDATED, "sub_1", BASIL)).reason())
                .isEqualTo("schema-version-not-accepted");

        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage page = shared.open(browser, incident("schema-version-not-accepted", "renew", UPDATED));
            assertThat(text(page, ".steps"))
                    .containsSubsequence(
                            "See what changed",
                            OLD_PLACE,
                            NEW_PLACE,
                            "Before.renew",
                            "Write a second method",
                            "Replay 1 event");
            assertThat(text(shared.open(browser, "/consumer?id=renew"), "#listener p"))
                    .contains("Before.renew");
        }
    }

    @Test
    void logAnd401NameUrlsThatWorkInAnApplication(CapturedOutput log) {
        assertThat(log).containsPattern("Producers send to http://localhost:\\d+/event-receipts/webhooks/stripe");
        assertThat(shared.operator()
                        .as("Bearer wrong")
                        .postJson("/events", "{}")
                        .at("/detail"))
                .endsWith(" /event-receipts/webhooks/<producer>.");
    }

    @Test
    void missingFieldOfAnAcceptedVersionIsMarked() throws IOException, GeneralSecurityException {
        String type = "customer.subscription.paused";
        shared.send(subscription(type, "sub_4", BASIL));

        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage page = shared.open(browser, incident("missing-data-currentPeriodEnd", "pause", type));
            assertThat(text(page, ".diff .missing")).contains(OLD_PLACE, "missing read as currentPeriodEnd");
        }
    }

    @Test
    void missingNestedFieldIsMarkedEvenIfNoEventWasAccepted() throws IOException, GeneralSecurityException {
        String type = "customer.subscription.resumed";
        shared.send(subscription(type, "sub_5", BASIL).replace("\"product\"", "\"article\""));

        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage page = shared.open(browser, incident("missing-data-plan.product", "greet", type));
            assertThat(page.querySelectorAll(".diff .missing th"))
                    .map(DomNode::getTextContent)
                    .containsExactly("/data/object/plan/product");
        }
    }

    @Test
    void consoleAsksForAListenerForAnUnhandledType() throws IOException, GeneralSecurityException {
        shared.send(subscription(DELETED, "sub_9", BASIL));

        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage page = shared.open(browser, incident("type-not-in-contract", "", DELETED));

            assertThat(text(page, "#fix")).contains("@WebhookListener", DELETED, BASIL);
        }
    }

    @Test
    void eventsOfAnAddedTypeRunOnlyIfAPersonReplaysThem() throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Before.class)) {
            old.send(subscription(CREATED, "sub_both", BASIL));

            try (Deployment next = new Deployment(database, Wider.class)) {
                next.bean(DeploymentReplay.class).run();
                assertThat(next.operator().get("/receipts").items()).isEmpty();

                post(next, "/replays", "{\"events\": {\"consumer\": \"greet\"}}");
                eventually(() -> rows(next).contains("greet sub_both active"));
                String replay = post(next, "/replays", "{\"events\": {\"consumer\": \"pause\"}}")
                        .at("/id");
                eventually(
                        () -> next.operator().get("/replays/" + replay).state().equals("finished"));
                old.bean(RejectionResolver.class).run();

                JsonNode open =
                        next.operator().get("/rejections?resolution=open").body();
                assertThat(open.findValuesAsString("consumer")).containsExactly("pause");
                assertThat(open.at("/items/0/reason").asString()).isEqualTo("missing-data-currentPeriodEnd");
            }
        }
    }

    @Test
    void deploymentReplaysWhatItsListenersAcceptNow(CapturedOutput log) throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Before.class)) {
            for (String id : IDS) {
                old.send(subscription(UPDATED, id, BASIL));
            }
            old.send(subscription(UPDATED, "sub_clover", "2025-09-30.clover"));
            old.send(subscription("customer.subscription.resumed", "sub_trial", BASIL)
                    .replace(":\"active\"", ":\"trialing\""));
            old.send(subscription(CREATED, "sub_created", BASIL));
            old.send(subscription(DELETED, "sub_deleted", BASIL));
            old.bean(DeploymentReplay.class).run();
        }
        try (Deployment off = new Deployment(database, After.class, "event-receipts.replay-on-deployment=false")) {
            off.bean(DeploymentReplay.class).run();
            assertThat(deploymentsInAuditLog(off)).isEmpty();
            assertThat(replayedEvents(off)).isZero();
            assertThat(log).contains("The consumer new is new");
        }
        try (Deployment next = new Deployment(database, After.class, "renew.concurrency=1")) {
            eventually(() -> rows(next).size() == IDS.size() + 1);
            assertThat(rows(next)).contains("greet sub_trial trialing");
            assertThat(rows(next))
                    .filteredOn(row -> row.startsWith("renew"))
                    .map(row -> row.split(" ", -1)[1])
                    .isEqualTo(IDS);
            assertThat(deploymentsInAuditLog(next)).contains("replay-start");

            next.bean(RejectionResolver.class).run();
            JsonNode open = next.operator().get("/rejections?resolution=open").body();
            assertThat(open.findValuesAsString("subject"))
                    .containsExactlyInAnyOrder("sub_clover", "sub_created", "sub_deleted");
            assertThat(open.findValuesAsString("tries")).containsOnly("0");

            post(next, "/replays", "{\"rejections\": {\"reason\": \"type-not-in-contract\"}}");
            eventually(() -> rows(next).containsAll(List.of("new sub_created active", "new sub_deleted active")));
        }
    }

    @Test
    void inARolloutEachStoredEventIsReplayedOnce() throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Before.class)) {
            for (String id : IDS) {
                old.send(subscription(UPDATED, id, BASIL));
            }
            try (Deployment next = new Deployment(database, After.class);
                    Deployment other = new Deployment(database, After.class)) {
                eventually(() -> next.operator()
                        .get("/rejections?resolution=open")
                        .items()
                        .isEmpty());
                assertThat(old.send(subscription(UPDATED, "sub_late", BASIL)).state())
                        .isEqualTo("effect-recorded");

                eventually(() -> rows(next).size() == IDS.size() + 1);
                assertThat(rows(next)).doesNotHaveDuplicates();
                assertThat(replayedEvents(other)).isEqualTo(IDS.size());
            }
        }
    }

    @Test
    void instanceWithoutTheListenerValidatesItsFieldsAndLeavesTheRestToItsCode() throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        String resumed = "customer.subscription.resumed";
        try (Deployment with = new Deployment(database, Before.class);
                Deployment without = new Deployment(database, Object.class)) {
            assertThat(without.send(subscription(UPDATED, "sub_basil", BASIL)).reason())
                    .isEqualTo("schema-version-not-accepted");
            String event = subscription(resumed, "sub_1", ACACIA);
            assertThat(without.send(event).state()).isEqualTo("effect-recorded");
            assertThat(with.send(event).state()).isEqualTo("duplicate-or-replay-suppressed");
            without.send(subscription(resumed, "sub_2", ACACIA).replace(":\"active\"", ":\"paused\""));

            eventually(() -> rows(with).equals(List.of("greet sub_1 active")));
            eventually(() ->
                    without.operator().get("/messages?outcome=failed").text().contains("no longer fits"));
        }
    }

    @Test
    void oldInstanceThatRestartsEndsNoChangeAndReplaysNothing() throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Before.class)) {
            for (String id : IDS) {
                old.send(subscription(UPDATED, id, BASIL));
            }
        }
        try (Deployment next = new Deployment(database, After.class)) {
            eventually(() -> rows(next).size() == IDS.size());

            try (Deployment old = new Deployment(database, Before.class)) {
                old.bean(DeploymentReplay.class).run();
                assertThat(contractOf(old, "renew")).contains("basil");
                assertThat(deploymentsInAuditLog(old)).containsExactly("replay-start");
            }
        }
    }

    @Test
    void messageThatNoLongerFittedIsDeliveredOnceItFits() throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Before.class)) {
            try (Deployment next = new Deployment(database, After.class)) {
                next.bean(WorkerManager.class).stop();
                next.send(subscription(UPDATED, "sub_1", BASIL));
            }
            eventually(
                    () -> old.operator().get("/messages?outcome=failed").text().contains("no longer fits"));
            old.bean(DeploymentReplay.class).run();
            assertThat(deploymentsInAuditLog(old)).isEmpty();
        }
        try (Deployment next = new Deployment(database, After.class)) {
            eventually(() -> rows(next).size() == 1);
            assertThat(deploymentsInAuditLog(next)).containsExactly("retry-message");
        }
    }

    @Test
    void eventThatAlwaysFailsDoesNotStartOneReplayAfterAnother(CapturedOutput log)
            throws IOException, GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Before.class)) {
            old.send(subscription(UPDATED, "sub_bad", BASIL));
            old.send(subscription(UPDATED, "sub_good", BASIL));
            old.database().execute("alter table event_receipts_event add check (subject <> 'sub_bad')");
        }
        try (Deployment next = new Deployment(database, After.class)) {
            eventually(() -> rows(next).size() == 1);

            next.bean(DeploymentReplay.class).run();

            assertThat(deploymentsInAuditLog(next)).containsExactly("replay-start");
            assertThat(next.operator().get("/rejections?resolution=open").body().findValuesAsString("subject"))
                    .containsExactly("sub_bad");
            assertThat(log).containsPattern("WARN .*The replay of the rejection .* keeps failing");
            try (WebClient browser = Browsers.withoutScripts()) {
                assertThat(text(next.open(browser, "/activity"), ".timeline"))
                        .contains("started a replay", "the listener renew now accepts stored events");
            }
        }
    }

    private static void eventually(Callable<Boolean> condition) {
        await().until(condition);
    }

    /** The line is an error if earlier tests have left the shared consumer without a recent success. */
    private static String awaitWarning(CapturedOutput log, String event) {
        return awaitLine(log, "WARN|ERROR", event);
    }

    private static String awaitLine(CapturedOutput log, String level, String event) {
        String rejection = "the event " + event + " (";
        eventually(() -> log.getOut().contains(rejection));
        List<String> lines =
                log.getOut().lines().filter(line -> line.contains(rejection)).toList();
        assertThat(lines).singleElement().asString().containsPattern(level);
        return lines.get(0);
    }

    private static String incident(String reason, String consumer, String type) {
        return "/incident?producer=stripe&schemaVersion=%s&reason=%s&consumer=%s&type=%s"
                .formatted(BASIL, reason, consumer, type);
    }

    private static String text(HtmlPage page, String selector) {
        return page.<DomNode>querySelector(selector).getTextContent();
    }

    private static String contractOf(Deployment deployment, String listener) {
        ContractRegistry contracts = deployment.bean(ContractRegistry.class);
        return contracts.findDeclaration(listener).orElseThrow().text();
    }

    private static ReceiverClient.Response post(Deployment deployment, String path, String json) {
        return deployment.operator().postJson(path, json);
    }

    private static List<String> deploymentsInAuditLog(Deployment deployment) {
        ReceiverClient.Response entries = deployment.operator().get("/audit?operator=deployment");
        assertThat(entries.status()).isEqualTo(200);
        return entries.body().findValuesAsString("action").stream()
                .filter(action -> !action.equals("declare-contract"))
                .toList();
    }

    private static long replayedEvents(Deployment deployment) {
        return deployment
                .database()
                .queryForList("select id from event_receipts_audit_item")
                .size();
    }

    private static List<String> rows(Deployment deployment) {
        return deployment
                .database()
                .query("select text from effect order by number", (row, number) -> row.getString(1));
    }
}
