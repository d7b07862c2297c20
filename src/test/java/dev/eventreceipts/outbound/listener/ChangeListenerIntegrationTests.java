package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.support.database.DatabaseClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The recipes of the manual's page "Change a listener". */
@Tag("slow")
@Tag("slowest")
class ChangeListenerIntegrationTests {

    private static final List<String> LISTENERS = List.of("single", "list", "strict");
    private static final int KEYS = 10;

    /** Version 1 of the strict listener throws for these two events, which then block their keys. */
    private static final int RETRYING = 51;

    private static final int FAILED = 52;

    /** The first attempt of this event in the strict listener meets a rate limit. */
    private static final int RATE_LIMITED = 23;

    private static final String RESEND = "{\"reason\":\"fixed\",\"processAgain\":true}";

    private final String database = PostgresServer.newDatabase();
    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(database, "postgres", "postgres"));
    private final List<RunningReceiver> instances = new CopyOnWriteArrayList<>();
    private final AtomicInteger sent = new AtomicInteger();

    record Step(int number) {}

    static class Release {

        private final JdbcTemplate jdbc;
        private final int version;

        Release(JdbcTemplate jdbc, @Value("${version}") int version) {
            this.jdbc = jdbc;
            this.version = version;
        }

        @WebhookListener(id = "single", type = "step", resultVersion = "${version}")
        void single(Step step, Receipt receipt) {
            assertThat(receipt.resultVersion()).isEqualTo(version);
            jdbc.update("insert into effect values (?, ?, ?)", receipt.consumer(), step.number(), version);
        }

        @WebhookListener(id = "list", type = "step", resultVersion = "${version}", batchSize = "20")
        void list(List<Step> steps, List<Receipt> receipts) {
            IntStream.range(0, steps.size()).forEach(i -> single(steps.get(i), receipts.get(i)));
        }

        @WebhookListener(
                id = "strict",
                type = "step",
                resultVersion = "${version}",
                key = "subject",
                order = EventOrder.STRICT,
                backoff = "1h")
        void strict(Step step, Receipt receipt) {
            if (version == 1 && step.number() == RATE_LIMITED && receipt.attempt() == 1) {
                throw new RateLimitedException(Duration.ofHours(1));
            }
            if (version == 1 && step.number() == RETRYING) {
                throw new IllegalStateException();
            }
            if (version == 1 && step.number() == FAILED) {
                throw new NonRetryableEventException("A bug");
            }
            single(step, receipt);
        }
    }

    static class AfterRemoval {

        @WebhookListener(id = "remaining", type = "step")
        void remaining() {}
    }

    static class BeforeRemoval extends AfterRemoval {

        @WebhookListener(id = "forgotten", type = "step")
        void forgotten() {}

        @WebhookListener(id = "removed", type = "step", backoff = "1h")
        void removed(Step step) {
            throw step.number() == 0 ? new NonRetryableEventException("Obsolete") : new IllegalStateException();
        }
    }

    @AfterEach
    void stop() {
        instances.forEach(RunningReceiver::close);
    }

    @Test
    void correctionRepeatsExactlyTheEventsOfTheFaultyVersion() {
        jdbc.execute("create table effect (listener text, number integer, version integer, position serial)");
        start(Release.class, "--version=1");
        start(Release.class, "--version=1");
        int beforeBug = 2 * KEYS;
        sendSteps(beforeBug);
        awaitAllDelivered();
        Instant bug = instances.get(0).bean(DatabaseClock.class).instant();

        var isRepaired = new CompletableFuture<Boolean>();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> await().forever()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> sendStep() > 0 && isRepaired.isDone()));
        try {
            await().until(() -> findNumbers("strict", 1).size() > 100);
            LISTENERS.forEach(listener -> post("/consumers/" + listener + "/pause"));
            assertThat(resend("single", bug).status()).isEqualTo(409);
            replaceOldest(Release.class, "--version=2");
            replaceOldest(Release.class, "--version=2");
            assertThat(post("/messages/retry?consumer=strict&outcome=failed").at("/changed"))
                    .isEqualTo("1");
            for (String listener : LISTENERS) {
                assertThat(resend(listener, bug).line()).startsWith("200");
                assertThat(resend(listener, bug).at("/changed")).isEqualTo("0");
                post("/consumers/" + listener + "/resume");
            }
        } finally {
            isRepaired.complete(true);
        }
        load.join();
        awaitAllDelivered();

        List<Integer> sinceBug = IntStream.range(beforeBug, sent.get()).boxed().toList();
        for (String listener : LISTENERS) {
            assertThat(findNumbers(listener, 1)).doesNotHaveDuplicates().hasSizeBetween(beforeBug + 1, sent.get() - 1);
            assertThat(findNumbers(listener, 2)).as(listener).containsExactlyInAnyOrderElementsOf(sinceBug);
            assertThat(resend(listener, bug).at("/changed")).isEqualTo("0");
        }
        List<Integer> strict = findNumbers("strict", 2);
        IntStream.range(0, KEYS)
                .forEach(key -> assertThat(strict.stream().filter(number -> number % KEYS == key))
                        .as("the events of key %s", key)
                        .isSorted());
        Response resent = client().get("/messages?consumer=single&resultVersion=2&id=" + beforeBug);
        assertThat(client().get(resent.at("/items/0/receipt")).at("/resultVersion"))
                .as("the receipt never changes")
                .isEqualTo("1");
    }

    @Test
    void resentEventsRunBeforeANewerOneThatWaitsForARateLimit() {
        jdbc.execute("create table effect (listener text, number integer, version integer, position serial)");
        start(Release.class, "--version=1");
        sendSteps(RATE_LIMITED + 1);
        await().until(() ->
                countMessages("state <> 'confirmed'") == 1 && countMessages("result_code = 'postponed'") == 1);
        post("/consumers/strict/pause");
        String end = "&to=" + instances.get(0).bean(DatabaseClock.class).instant();

        assertThat(client().postJson("/messages/resend?consumer=strict" + end, RESEND)
                        .at("/changed"))
                .isEqualTo(String.valueOf(RATE_LIMITED));
        post("/consumers/strict/resume");

        awaitAllDelivered();
        assertThat(findNumbers("strict", 1).stream().filter(number -> number % KEYS == RATE_LIMITED % KEYS))
                .containsExactly(3, 13, 3, 13, RATE_LIMITED);
    }

    @Test
    void removalDuringAPauseOpensNoCriticalIncidentAndLeavesNoneOpen() throws IOException {
        var contracts = new ContractDirectory();
        contracts.write("archive", "{ id: archive, types: [step] }");
        start(
                BeforeRemoval.class,
                "--event-receipts.keep-undeclared-consumers=1h",
                "--event-receipts.contracts=" + contracts.path());
        sendSteps(2);
        await().until(() -> countMessages("failed_at is not null") == 2 && countMessages("state = 'confirmed'") == 4);
        post("/consumers/removed/pause");
        replaceOldest(AfterRemoval.class, "--event-receipts.keep-undeclared-consumers=1h");
        sendSteps(6);

        try (WebClient browser = Browsers.withoutScripts()) {
            await().until(() -> openIncident(browser, "removed is paused").querySelector("#removal") != null);
            HtmlPage paused = openIncident(browser, "removed is paused");
            Instant undeclared =
                    Instant.parse(client().get("/consumers/removed/revisions").at("/items/0/undeclaredSince"));
            assertThat(paused.asXml()).contains("datetime=\"" + undeclared.plus(Duration.ofHours(1)));
            assertThat(paused.asNormalizedText())
                    .contains("It is paused", "Wait until it has ended at")
                    .doesNotContain("Dismiss all");
            assertThat(openIncident(browser, "Events of forgotten cannot be delivered")
                            .asNormalizedText())
                    .containsOnlyOnce("restore its file, listener or setting")
                    .contains("Pause it now", "Wait until it has ended at", "change the id back")
                    .doesNotContain("Dismiss all");
            post("/consumers/forgotten/pause");
            assertThat(client().get("/console/consumer?id=archive").text())
                    .as("a consumer that only records cannot be paused")
                    .contains("It ends at")
                    .doesNotContain("Pause");

            jdbc.update("update event_receipts_revision set undeclared_since = undeclared_since - interval '1 hour'");
            await().untilAsserted(
                            () -> assertThat(client().get("/consumers").body().findValuesAsString("id"))
                                    .doesNotContain("removed", "forgotten"));
            dismissAllAndResume(openIncident(browser, "removed is paused"), 8);
            dismissAllAndResume(openIncident(browser, "forgotten is paused"), 6);
        }
        sendSteps(6);
        jdbc.update("update event_receipts_pause set changed_at = changed_at - interval '1 hour'");

        await().untilAsserted(
                        () -> assertThat(client().get("/incidents").items()).isEmpty());
        String critical =
                "select subject from event_receipts_incident where kind = 'target-unreachable' or escalated_at is not null";
        assertThat(jdbc.queryForList(critical, String.class)).containsExactly("forgotten");
    }

    private HtmlPage openIncident(WebClient browser, String title) throws IOException {
        String id = client().get("/incidents")
                .items()
                .valueStream()
                .filter(incident -> incident.path("title").asString().equals(title))
                .map(incident -> incident.path("id").asString())
                .findFirst()
                .orElseThrow();
        return browser.getPage("http://localhost:" + instances.get(0).port() + "/console/incidents/" + id);
    }

    private static void dismissAllAndResume(HtmlPage incident, int events) throws IOException {
        incident.<HtmlInput>querySelector("#removal [name=reason]").setValue("removed on purpose");
        HtmlPage count = incident.<HtmlButton>querySelector("#removal button").click();
        assertThat(count.asNormalizedText()).contains("Dismiss %s events?".formatted(events));
        HtmlPage consumer = count.<HtmlButton>querySelector("main button").click();
        assertThat(consumer.asNormalizedText()).contains("No events are left to dismiss.");
        consumer.<HtmlButton>querySelector(".pause button").click();
    }

    private void start(Class<?> release, String... settings) {
        instances.add(RunningReceiver.start(database, beans -> beans.registerBean(release), settings));
    }

    /** Takes the old instance out of the load before it stops, as a load balancer does. */
    private void replaceOldest(Class<?> release, String setting) {
        start(release, setting);
        RunningReceiver oldest;
        synchronized (sent) {
            oldest = instances.remove(0);
        }
        oldest.close();
    }

    private void sendSteps(int count) {
        IntStream.range(0, count).forEach(i -> sendStep());
    }

    /** Sends the next event to the next instance, and returns how many have been sent. */
    private int sendStep() {
        synchronized (sent) {
            int number = sent.get();
            Map<String, String> headers = EventBuilder.order()
                    .id(String.valueOf(number))
                    .type("step")
                    .subject("key-" + number % KEYS)
                    .headers();
            ReceiverClient instance = instances.get(number % instances.size()).client();
            assertThat(instance.post("/events", headers, "{\"schemaVersion\":1,\"number\":%s}".formatted(number))
                            .status())
                    .isEqualTo(201);
            return sent.incrementAndGet();
        }
    }

    private Response resend(String listener, Instant from) {
        return client().postJson(
                        "/messages/resend?consumer=%s&resultVersion=1&from=%s".formatted(listener, from), RESEND);
    }

    private Response post(String path) {
        Response response = client().postJson(path, "");
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response;
    }

    private ReceiverClient client() {
        return instances.get(0).client();
    }

    /** The events that one version of a listener has handled, in the order of its calls. */
    private List<Integer> findNumbers(String listener, int version) {
        String select = "select number from effect where listener = ? and version = ? order by position";
        return jdbc.query(select, (row, number) -> row.getInt(1), listener, version);
    }

    private void awaitAllDelivered() {
        await().until(() -> countMessages("state <> 'confirmed'") == 0);
    }

    private int countMessages(String condition) {
        return Objects.requireNonNull(
                jdbc.queryForObject("select count(*) from event_receipts_outbox where " + condition, Integer.class));
    }
}
