package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.RetryLaterException;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.outbound.worker.Sender;
import dev.eventreceipts.test.TestReceipts;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Pausing, waiting, giving up, and listeners without a transaction. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class OtherSystemsIntegrationTests {

    private static final List<String> calls = new CopyOnWriteArrayList<>();
    private static final CountDownLatch twentyCalls = new CountDownLatch(20);
    private static final CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();

    private static WebServer server;
    private static RunningReceiver running;
    private static ReceiverClient client;
    private static JdbcTemplate jdbc;

    record Step(int number) {}

    static class Listeners {

        @Autowired
        JdbcTemplate own;

        @Autowired
        TransactionTemplate transactions;

        @WebhookListener(
                id = "busy",
                type = "busy",
                maxAttempts = "1",
                noRetryFor = RuntimeException.class,
                concurrency = "1")
        void busy() {
            throw new IllegalStateException(new RateLimitedException(Duration.ofDays(1)));
        }

        @WebhookListener(id = "limited", type = "limited")
        void limited() {
            throw new RateLimitedException(Duration.ofMinutes(1));
        }

        @WebhookListener(id = "hopeless", type = "hopeless", maxAttempts = "${attempts:2}")
        void hopeless(Receipt receipt) {
            calls.add("attempt " + receipt.attempt());
            throw new IllegalStateException();
        }

        @WebhookListener(id = "calm", type = "calm", backoff = "${backoff:10m,5h}")
        void calm() {
            throw new IllegalStateException();
        }

        @WebhookListener(id = "late", type = "late", timeout = "100ms", backoff = "10m")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void late() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @WebhookListener(id = "stray", type = "stray")
        void stray(Receipt receipt) {
            throw receipt.attempt() == 1 ? new RetryLaterException(Duration.ofHours(1)) : new IllegalStateException();
        }

        @WebhookListener(id = "deaf", type = "deaf", timeout = "100ms", concurrency = "1")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void ignoreInterrupts() {
            mayReturn.join();
        }

        @WebhookListener(id = "broken", type = "broken")
        void broken() {
            throw new IllegalStateException();
        }

        @WebhookListener(id = "lists", type = "lists", batchSize = "20")
        void first(List<Receipt> receipts) {
            calls.add(receipts.size() + " of version 1");
        }

        @WebhookListener(id = "quota", type = "quota", batchSize = "20")
        void refuseLists(List<Step> steps) {
            if (steps.size() > 1) {
                throw new RateLimitedException(Duration.ZERO);
            }
        }

        @WebhookListener(id = "split", type = "split", batchSize = "20")
        void postponeFirstStep(List<Step> steps) {
            if (steps.contains(new Step(0))) {
                throw new RetryLaterException(Duration.ofHours(1));
            }
        }

        @WebhookListener(id = "tenants", type = "tenants", concurrency = "1")
        void postponeTenSteps(Step step) {
            if (step.number() < 10) {
                throw new RetryLaterException(Duration.ofHours(1));
            }
        }

        @WebhookListener(id = "patient", type = "patient", maxAttempts = "2")
        void failAfterWaiting(Receipt receipt) {
            stray(receipt);
        }

        @WebhookListener(id = "mixed", type = "mixed")
        void postponeOrFail(Step step) {
            throw step.number() == 0 ? new RetryLaterException(Duration.ofHours(1)) : new IllegalStateException();
        }

        @WebhookListener(id = "strict", type = "strict", key = "subject", order = EventOrder.STRICT)
        void postponeHead() {
            throw new RetryLaterException(Duration.ofHours(1));
        }

        @WebhookListener(id = "moving", type = "moving")
        void moving(Step step) {
            postponeTenSteps(step);
        }

        @WebhookListener(id = "resumed", type = "resumed")
        void resumed() {
            postponeHead();
        }

        @WebhookListener(id = "lists", type = "lists", versions = "2", batchSize = "20")
        void second(List<Step> steps) {
            calls.add(steps.size() + " of version 2");
        }

        @WebhookListener(id = "slow", type = "slow", concurrency = "20", timeout = "1m")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void slow() throws InterruptedException {
            transactions.executeWithoutResult(status -> own.execute("select 1"));
            twentyCalls.countDown();
            twentyCalls.await();
            own.execute("select 1");
            calls.add("transaction %s, holds the connection of a plain query %s"
                    .formatted(
                            TransactionSynchronizationManager.isActualTransactionActive(),
                            TransactionSynchronizationManager.hasResource(own.getDataSource())));
        }

        @WebhookListener(id = "hanging", type = "hanging", key = "subject", timeout = "2s", maxAttempts = "1")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void hang(Step step) throws InterruptedException {
            new CountDownLatch(step.number()).await();
        }
    }

    @BeforeAll
    static void start(@TempDir Path contracts) throws IOException {
        server = new WebServer(exchange -> WebServer.answer(
                        Integer.parseInt(exchange.getRequestURI().getPath().substring(1)))
                .handle(exchange));
        Files.writeString(contracts.resolve("a.yaml"), "{ id: a, types: [shared], deliver-to: works }");
        Files.writeString(contracts.resolve("b.yaml"), "{ id: b, types: [shared], deliver-to: works }");
        Files.writeString(contracts.resolve("c.yaml"), "{ id: archive, types: [shared] }");
        Files.writeString(contracts.resolve("d.yaml"), "{ id: url, types: [url], deliver-to: url }");
        Files.writeString(contracts.resolve("e.yaml"), "{ id: shown, types: [shown], deliver-to: shown }");
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                beans -> beans.registerBean(Listeners.class),
                "--spring.datasource.hikari.maximum-pool-size=10",
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.targets.works.url=" + server.url() + "/204",
                "--event-receipts.targets.works.idempotent=true",
                "--event-receipts.targets.shown.url=" + server.url() + "/429",
                "--event-receipts.targets.shown.idempotent=true",
                "--event-receipts.targets.url.url=" + server.url() + "/429",
                "--event-receipts.targets.url.idempotent=true");
        client = running.client();
        jdbc = running.bean(JdbcTemplate.class);
    }

    @BeforeEach
    void forgetCalls() {
        calls.clear();
    }

    @AfterAll
    static void stop() {
        running.close();
        server.close();
    }

    @Test
    void pausedConsumerWaitsWithOneWarningWhileAnotherOfItsTargetGoesOn() throws IOException {
        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage page = browser.getPage("http://localhost:" + running.port() + "/console/consumer?id=a");
            page = page.<HtmlButton>querySelector(".pause button").click();
            assertThat(post(client, "/consumers/a/pause")).isEqualTo(200);

            sendMany("shared", 3);
            awaitMessages("b", "state = 'confirmed'", 3);
            passAnHour("a");

            assertThat(incidentsOf("a")).containsExactly("consumer-paused warning");
            assertThat(incidentsOf("b")).isEmpty();
            String waiting = client.get("/receipts?consumer=a").at("/items/0/id");
            assertThat(client.get("/console/receipts/" + waiting).text()).contains("because a is paused");
            HtmlPage incident = page.getAnchorByText("a is paused").click();
            assertThat(incident.asNormalizedText()).contains("anonymous paused it", "3 events are waiting");

            incident.<HtmlButton>querySelector(".pause button").click();
        }
        awaitMessages("a", "state = 'confirmed'", 3);
        assertThat(incidentsOf("a")).isEmpty();
        assertThat(client.get("/audit?target=/consumers/a").body().findValuesAsString("action"))
                .containsExactly("resume", "pause", "pause");
    }

    @Test
    void pauseSilencesAFailingListenerUntilAMinuteAfterItsEnd() {
        sendMany("broken", 5);
        awaitMessages("broken", "failed_at is not null", 5);
        passAnHour("broken");
        eventually(() -> incidentsOf("broken").contains("events-failing critical"));

        post(client, "/consumers/broken/pause");
        assertThat(incidentsOf("broken")).containsExactly("consumer-paused warning");
        post(client, "/consumers/broken/resume");
        assertThat(incidentsOf("broken")).isEmpty();

        jdbc.update("update event_receipts_pause set changed_at = changed_at - interval '1 minute'");
        assertThat(incidentsOf("broken")).contains("events-failing critical");
    }

    @Test
    void consumerThatIsUnknownOrSendsNothingCannotBePaused() {
        assertThat(post(client, "/consumers/nobody/pause")).isEqualTo(404);
        assertThat(post(client, "/consumers/archive/pause")).isEqualTo(400);
    }

    @Test
    void wrappedRateLimitWinsOverAllLimitsAndOpensTheCircuitBreaker(CapturedOutput log) {
        sendMany("busy", 5);

        awaitMessages("busy", "state = 'pending' and due_at = failed_at + interval '1 hour'", 5);
        assertThat(log)
                .contains("busy has postponed the event", "The target of busy is unavailable")
                .doesNotContain("RateLimitedException");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited", "url"})
    void busyTargetHasOneWarningUntilNothingHasGotThroughForLong(String consumer) {
        sendMany(consumer, 5);
        awaitMessages(consumer, "failed_at is not null", 5);
        assertThat(incidentsOf(consumer)).isEmpty();

        waitMinutes(consumer, 2);
        assertThat(incidentsOf(consumer)).containsExactly("consumer-stalled warning");

        waitMinutes(consumer, 12);
        assertThat(incidentsOf(consumer)).containsExactly("consumer-stalled warning");

        waitMinutes(consumer, 1);
        assertThat(incidentsOf(consumer)).containsExactly("consumer-stalled critical");
    }

    @Test
    void retryLaterHoldsUpNoOtherEvent(CapturedOutput log) {
        sendMany("tenants", 11);

        awaitMessages("tenants", "state = 'confirmed'", 1);
        assertThat(log).doesNotContain("The target of tenants is unavailable");
    }

    @Test
    void postponementsUseUpNeitherMaxAttemptsNorBackoff() {
        sendMany("patient", 1);
        awaitMessages("patient", "result_code = 'postponed'", 1);

        updateMessages("patient", "attempts = 10, due_at = now()");

        awaitMessages("patient", "state = 'failed' and attempts = 12 and failures = 2", 1);
    }

    @Test
    void listenerChoosesItsBackoffWhoseLastDelayRepeats() {
        sendMany("calm", 1);
        awaitBackoff("calm", 1, "10 minutes");

        updateMessages("calm", "due_at = now()");
        awaitBackoff("calm", 2, "5 hours");

        post(client, "/consumers/calm/pause");
        post(client, "/consumers/calm/resume");
        awaitBackoff("calm", 3, "5 hours");

        updateMessages("calm", "state = 'sending', retry = false, lease = gen_random_uuid(), due_at = now()");
        awaitBackoff("calm", 4, "2 minutes"); // A lost attempt keeps the default.
    }

    @Test
    void backoffAppliesAfterATimeout() {
        sendMany("late", 1);

        awaitBackoff("late", 1, "10 minutes");
    }

    private static void awaitBackoff(String consumer, int failures, String delay) {
        String condition =
                "failures = %s and due_at - failed_at between 0.8 * interval '%2$s' and 1.2 * interval '%2$s'";
        awaitMessages(consumer, condition.formatted(failures, delay), 1);
    }

    @Test
    void listIsSplitAtOnceAfterRetryLater() {
        sendAsOneList("split", 6);

        awaitMessages("split", "state = 'confirmed' and attempts = 1", 5);
        awaitMessages("split", "result_code = 'postponed' and attempts = 1", 1);
    }

    @Test
    void rateLimitedListIsOneRefusalAndGoesOnSingly(CapturedOutput log) {
        sendAsOneList("quota", 6);

        awaitMessages("quota", "state = 'confirmed' and attempts = 2", 6);
        assertThat(log).doesNotContain("The target of quota is unavailable");
    }

    @Test
    void status429IsShownAsPostponed(CapturedOutput log) {
        sendMany("shown", 1);
        awaitMessages("shown", "failed_at is not null and failures = 0", 1);

        String id = client.get("/receipts?consumer=shown").at("/items/0/id");
        assertThat(client.get("/receipts/" + id).at("/outcome")).isEqualTo("retrying");
        assertThat(client.get("/console/receipts/" + id).text())
                .contains("postponed in shown")
                .doesNotContain("failed in");
        assertThat(client.get("/console/consumer?id=shown").text()).contains("The newest postponement");
        assertThat(log).contains("shown has postponed the event");
        eventually(() -> client.get("/console/chart?consumer=shown").text().contains("postponed attempts"));
        assertThat(running.bean(MeterRegistry.class)
                        .get("event_receipts.outbox.attempts")
                        .tag("consumer", "shown")
                        .timers())
                .extracting(timer -> timer.getId().getTag("outcome"))
                .containsExactly("postponed");
    }

    @Test
    void postponedEventHidesNoFailures() {
        sendMany("mixed", 6);
        awaitMessages("mixed", "failed_at is not null", 6);

        passAnHour("mixed");

        assertThat(incidentsOf("mixed")).contains("events-failing critical");
    }

    @Test
    void eventsBehindAPostponedHeadCountTowardsTheFiveThatWait() {
        sendMany("strict", 4);
        awaitMessages("strict", "result_code = 'postponed'", 1);
        updateMessages("strict", "result = 'the wording of another release'");
        waitMinutes("strict", 15);
        assertThat(incidentsOf("strict")).containsExactly("consumer-stalled warning");

        sendMany("strict", 1);
        awaitMessages("strict", "state = 'waiting'", 4);
        waitMinutes("strict", 15);

        assertThat(incidentsOf("strict")).containsExactly("consumer-stalled critical");
    }

    @Test
    void longWaitStaysAWarningWhileOtherEventsSucceed() {
        sendMany("moving", 5);
        awaitMessages("moving", "result_code = 'postponed'", 5);
        send(client, "moving", 1, 10);
        awaitMessages("moving", "state = 'confirmed'", 1);

        updateMessages(
                "moving", "changed_at = now() - interval '1 minute' * case state when 'confirmed' then 10 else 60 end");

        assertThat(incidentsOf("moving")).containsExactly("consumer-stalled warning");
    }

    @Test
    void pauseDoesNotCountAsWaiting() {
        sendAsOneList("resumed", 5);
        awaitMessages("resumed", "result_code = 'postponed'", 5);

        waitMinutes("resumed", 60);
        jdbc.update(
                "update event_receipts_pause set changed_at = now() - interval '10 minutes' where consumer = 'resumed'");

        assertThat(incidentsOf("resumed")).containsExactly("consumer-stalled warning");
    }

    @Test
    void fewRefusalsAndOneErrorAmongThemAreNoIncidentAndStartTheBackoffAgain() {
        sendMany("stray", 2);
        awaitMessages("stray", "failed_at is not null", 2);
        jdbc.update(
                "update event_receipts_outbox set attempts = 9, changed_at = now() - interval '2 minutes' where consumer = 'stray'");

        jdbc.update(
                "update event_receipts_outbox set due_at = now() where receipt = (select receipt from event_receipts_outbox where consumer = 'stray' limit 1)");

        awaitMessages("stray", "attempts > 10", 1);
        assertThat(incidentsOf("stray")).isEmpty();
    }

    @Test
    void hangingCallWithoutATransactionKeepsItsSlotBecauseItMayHoldAConnection() throws InterruptedException {
        Sender sender = running.bean(Sender.Source.class).byTarget().values().stream()
                .filter(each -> each.destination().endsWith("ignoreInterrupts"))
                .findFirst()
                .orElseThrow();
        sendMany("deaf", 1);
        awaitMessages("deaf", "failed_at is not null", 1);

        assertThat(sender.reserve("deaf", 1)).isZero();

        mayReturn.complete(true);
        awaitMessages("deaf", "state = 'confirmed'", 1);
    }

    @Test
    void eventFailsInItsLastAttemptAndRetryRestartsTheCount() {
        sendMany("hopeless", 1);
        awaitMessages("hopeless", "state = 'failed'", 1);

        post(client, "/messages/retry?consumer=hopeless");

        awaitMessages("hopeless", "state = 'failed'", 1);
        assertThat(calls).containsExactly("attempt 1", "attempt 2", "attempt 1", "attempt 2");
        assertThat(TestReceipts.of("hopeless", Map.of(), 7).attempt()).isEqualTo(7);
    }

    @Test
    void eachMethodGetsItsOwnList() {
        post(client, "/consumers/lists/pause");
        IntStream.range(0, 12).forEach(i -> send(client, "lists", i % 3 == 0 ? 2 : 1, i));

        post(client, "/consumers/lists/resume");

        awaitMessages("lists", "state = 'confirmed' and attempts = 1", 12);
        assertThat(calls).containsOnly("8 of version 1", "4 of version 2");
    }

    @Test
    void twentyCallsWithoutATransactionRunAtOnceOnTenConnections(CapturedOutput log) {
        sendMany("slow", 20);

        awaitMessages("slow", "state = 'confirmed' and attempts = 1", 20);
        assertThat(calls).containsOnly("transaction false, holds the connection of a plain query true");
        assertThat(log)
                .containsPattern("slow runs without a transaction.*at least once")
                .doesNotContain("maximum-pool-size");
    }

    @Test
    void keyWaitsOneMoreTimeoutAfterACallWithoutATransaction(CapturedOutput log) {
        send(client, "hanging", 1, 1);
        send(client, "hanging", 1, 0);

        awaitMessages("hanging", "state = 'failed' and history like '%may still finish%'", 1);
        awaitMessages(
                "hanging",
                "state = 'confirmed' and changed_at >= interval '2 s' + (select max(failed_at) from event_receipts_outbox where consumer = 'hanging')",
                1);
        assertThat(log).contains("hanging has timed out").doesNotContain("rolled back");
    }

    static class FirstRelease {

        @Autowired
        JdbcTemplate own;

        @WebhookListener(id = "steps", type = "step", key = "subject", order = EventOrder.STRICT)
        void first(Step step) {
            own.update("insert into effect (number) values (?)", step.number());
        }
    }

    static class SecondRelease extends FirstRelease {

        @WebhookListener(id = "steps", type = "step", versions = "2", key = "subject", order = EventOrder.STRICT)
        void second(Step step) {
            first(step);
        }
    }

    /** Follows the guide's recipe on two instances. Version 2 arrives before its method. */
    @Test
    void pauseUnderLoadSurvivesADeploymentAndKeepsReplayedEventsInOrder() {
        String database = PostgresServer.newDatabase();
        PostgresServer.execute(database, "create table effect (position serial, number integer)");
        try (RunningReceiver one = deploy(database, FirstRelease.class);
                RunningReceiver two = deploy(database, FirstRelease.class)) {
            var load = CompletableFuture.runAsync(() ->
                    IntStream.range(0, 100).forEach(i -> sendStep(i % 2 == 0 ? one : two, 1, i)));
            eventually(() -> readEffects(one).size() >= 20);
            post(one.client(), "/consumers/steps/pause");
            load.join();
            IntStream.range(100, 160).forEach(i -> sendStep(two, 2, i));
        }
        try (RunningReceiver one =
                deploy(database, SecondRelease.class, "--event-receipts.replay-on-deployment=false")) {
            List<Integer> beforeResume = readEffects(one);
            IntStream.range(160, 200).forEach(i -> sendStep(one, 2, i));
            try (RunningReceiver two = deploy(database, SecondRelease.class)) {
                eventually(() ->
                        two.client().get("/rejections?resolution=open").items().isEmpty());
                assertThat(readEffects(one)).isEqualTo(beforeResume);

                post(two.client(), "/consumers/steps/resume");

                eventually(() -> readEffects(one).size() >= 200);
                List<Integer> effects = readEffects(one);
                assertThat(effects).hasSize(200).doesNotHaveDuplicates();
                IntStream.range(0, 20)
                        .forEach(key -> assertThat(effects)
                                .filteredOn(number -> keyOf(number) == key)
                                .isSorted());
            }
        }
    }

    /** Half of the keys begin with version 2, so that they have no head from before the pause. */
    private static int keyOf(int number) {
        return number % (number < 100 ? 10 : 20);
    }

    private static RunningReceiver deploy(String database, Class<?> release, String... settings) {
        return RunningReceiver.start(database, beans -> beans.registerBean(release), settings);
    }

    private static List<Integer> readEffects(RunningReceiver instance) {
        return instance.bean(JdbcTemplate.class)
                .queryForList("select number from effect order by position", Integer.class);
    }

    private static void sendStep(RunningReceiver instance, int version, int number) {
        send(instance.client(), "step", version, number);
    }

    private static void sendMany(String type, int count) {
        IntStream.range(0, count).forEach(i -> send(client, type, 1, i));
    }

    private static void send(ReceiverClient receiver, String type, int version, int number) {
        Map<String, String> headers = EventBuilder.order()
                .type(type)
                .subject(type.equals("step") ? "key-" + keyOf(number) : "key")
                .headers();
        assertThat(receiver.post("/events", headers, "{\"schemaVersion\":%s,\"number\":%s}".formatted(version, number))
                        .status())
                .isIn(201, 422);
    }

    private static int post(ReceiverClient receiver, String path) {
        return receiver.postJson(path, "").status();
    }

    private static void sendAsOneList(String consumer, int count) {
        post(client, "/consumers/" + consumer + "/pause");
        sendMany(consumer, count);
        post(client, "/consumers/" + consumer + "/resume");
    }

    private static void waitMinutes(String consumer, int minutes) {
        updateMessages(consumer, "changed_at = changed_at - interval '%s minutes'".formatted(minutes));
    }

    private static void passAnHour(String consumer) {
        updateMessages(consumer, """
                changed_at = changed_at - interval '1 hour', first_failed_at = first_failed_at - interval '1 hour',
                due_at = case when attempts = 0 then due_at - interval '1 hour' else due_at end""");
    }

    /** Updates one row at a time, because one statement for all could deadlock with a worker. */
    private static void updateMessages(String consumer, String assignments) {
        for (UUID id : jdbc.queryForList(
                "select receipt from event_receipts_outbox where consumer = ?", UUID.class, consumer)) {
            jdbc.update("update event_receipts_outbox set " + assignments + " where receipt = ?", id);
        }
    }

    private static List<String> incidentsOf(String subject) {
        return client.get("/incidents")
                .items()
                .valueStream()
                .filter(each -> each.path("subject").asString().equals(subject))
                .map(each -> each.path("kind").asString() + " "
                        + each.path("severity").asString())
                .toList();
    }

    private static void awaitMessages(String consumer, String condition, int count) {
        eventually(() ->
                jdbc.queryForList("select 1 from event_receipts_outbox where consumer = ? and " + condition, consumer)
                                .size()
                        == count);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().until(condition);
    }
}
