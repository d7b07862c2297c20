package dev.eventreceipts.operations.retention;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.rejection.RejectionRetention;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.operations.replay.Replayer;
import dev.eventreceipts.outbound.listener.StripeEvents;
import dev.eventreceipts.support.database.Database;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomElement;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;

/** After an erasure, a dump of the database does not contain the erased texts, and a retry is a duplicate. */
@Tag("slow")
class ErasureIntegrationTests {

    private static final Map<String, String> BATCH = Map.of("Content-Type", "application/cloudevents-batch+json");
    private static final String DUPLICATE = "200 duplicate-or-replay-suppressed";

    @Test
    void erasedInputOfOneProducerDoesNotSuppressTheEventOfAnother() {
        String id = ReceiverClient.newId();
        String batch = """
                [{"specversion":"1.0","id":"no type","source":"urn:other"},
                 {"specversion":"1.0","id":"%s","source":"%s","type":"any","subject":"eve"}]""".formatted(id, ReceiverClient.SOURCE);
        try (RunningReceiver running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--event-receipts.producers.shop.sources=" + ReceiverClient.SOURCE,
                "--event-receipts.producers.shop.tokens=" + Fingerprint.sha256("shop".getBytes(UTF_8)),
                "--event-receipts.producers.other.sources=urn:other",
                "--event-receipts.producers.other.tokens=" + Fingerprint.sha256("other".getBytes(UTF_8)))) {
            running.client().as("Bearer other").post("/events", BATCH, batch);
            ErasureService erasures = running.bean(ErasureService.class);
            UUID job = erasures.start(Erasure.Scope.bySubject("eve"), "ada", "a request");
            await().until(() -> erasures.find(job).orElseThrow().counts().rejections() == 1);

            Response answer = running.client().as("Bearer shop").binary(id, ReceiverClient.data(1, "paid"));

            assertThat(answer.line()).isEqualTo("201 effect-recorded");
        }
    }

    @Nested
    @Tag("h2")
    class OnH2Tests extends ErasureBehaviour {

        OnH2Tests() {
            super(OnH2.Database.newDatabase());
        }

        @Override
        String dump() {
            return String.join("\n", running.bean(JdbcTemplate.class).queryForList("script", String.class));
        }
    }

    @Nested
    class OnPostgresTests extends ErasureBehaviour {

        private static final String ABSENT_FIELD = "{ field: absent, type: string }";

        OnPostgresTests() {
            super(PostgresServer.newDatabase());
        }

        @Override
        String dump() {
            return PostgresServer.dump(database);
        }

        @ParameterizedTest
        @CsvSource({"unknown, 200", "conflict, 200", "invalid, 400", "batch, 200", "invalid batch, 400"})
        void rejectionThatIsRepeatedDuringItsErasureIsNotStoredAgain(String kind, int status) {
            String name = newName();
            String id = ReceiverClient.newId();
            String batch = "[%s]".formatted(json(id, "charge", name).replace("filed", "unknown"));
            Supplier<Response> delivery = switch (kind) {
                case "unknown" -> () -> send(id, "unknown", "charge", stripe(name));
                case "conflict" -> () -> send(id, "filed", "charge", stripe(name));
                case "invalid" -> () -> send(id, "filed", "", stripe(name));
                case "batch" -> () -> running.client().post("/events", BATCH, batch);
                default -> () -> running.client().post("/events", BATCH, batch.replace("charge", ""));
            };
            if (kind.equals("conflict")) {
                send(id, "filed", "charge", stripe("somebody else"));
            }
            assertThat(delivery.get().text()).contains("/rejections/");

            Response answer = whileCommitWaits(() -> eraseInOneStep(Eraser.Table.REJECTIONS, name), delivery);

            assertIsGone(name);
            assertThat(answer.status()).isEqualTo(status);
            assertThat(answer.text()).doesNotContain("/rejections/");
            Response later = delivery.get();
            for (String member : List.of("/state", "/erased", "/receipts/0/id", "/items/0/erased")) {
                assertThat(answer.body().at(member)).isEqualTo(later.body().at(member));
            }
        }

        @Test
        void replayLeavesNoRejectionOfAnEventThatIsBeingErased() {
            String name = newName();
            addConsumer("early", "aged", "");
            assertThat(send(ReceiverClient.newId(), "aged", "charge", stripe(name))
                            .status())
                    .isEqualTo(201);
            addConsumer("late", "aged", ABSENT_FIELD);
            String selection = """
                    {"events":{"consumer":"late"}}""";

            Response replay = whileCommitWaits(() -> eraseInOneStep(Eraser.Table.EVENTS, name), () -> {
                Response started = running.client().postJson("/replays", selection);
                assertThat(started.status()).as(started.text()).isEqualTo(202);
                return started;
            });

            awaitEnd(replay.at("/href"));
            assertIsGone(name);
        }

        @Test
        void erasureRemovesTheRejectionThatAReplayStoresMeanwhile() {
            String name = newName();
            String href = send(ReceiverClient.newId(), "moved", "charge", stripe(name))
                    .at("/rejection");
            UUID rejection = UUID.fromString(href.substring(href.lastIndexOf('/') + 1));
            addConsumer("mover", "moved", ABSENT_FIELD);

            ErasureView.Counts counts = whileCommitWaits(
                    () -> running.bean(Replayer.class).replay(rejection, "ada", null),
                    () -> running.bean(Database.class)
                            .inWriteTransaction(() -> eraseInOneStep(Eraser.Table.REJECTIONS, name)));

            assertIsGone(name);
            assertThat(counts.rejections()).isEqualTo(2);
        }

        @Test
        void activitySaysThatAnErasureHasFailed() {
            String name = newName();
            send(ReceiverClient.newId(), "filed", "locked", stripe(name));
            JdbcTemplate jdbc = running.bean(JdbcTemplate.class);
            jdbc.execute("""
                    alter table event_receipts_event
                    add constraint keeps_data check (id <> '%s') not valid""".formatted(jdbc.queryForObject(
                    "select id from event_receipts_event where subject = 'locked'", UUID.class)));
            ReceiverClient client = running.client();

            String erasure =
                    client.postJson("/erasures", """
                            {"text": "%s", "reason": "a request"}""".formatted(name)).headers().get("Location");
            await().until(() -> client.get(erasure).at("/state").equals("failed"));
            jdbc.execute("alter table event_receipts_event drop constraint keeps_data");

            String path = erasure.substring(erasure.indexOf("/erasures/"));
            assertThat(client.get("/audit?target=" + path).text())
                    .contains("erase-fail", "start it again")
                    .doesNotContain("running");
        }

        private void addConsumer(String id, String type, String reads) {
            contracts.write(id, "{ id: %s, types: [%s], reads: [%s] }".formatted(id, type, reads));
            ContractDirectory.reload(running.bean(ContractRegistry.class));
        }

        private ErasureView.Counts eraseInOneStep(Eraser.Table table, String text) {
            Eraser eraser = running.bean(Eraser.class);
            var found = new Eraser.Findings(Criterion.from(Erasure.Scope.byText(text)));
            eraser.search(table, Eraser.HIGHEST_KEY, found, Duration.ofMinutes(1), 100);
            return eraser.erase(found);
        }

        /** Runs {@code first} in a transaction, which commits only when {@code second} waits for one of its locks. */
        private <T> T whileCommitWaits(Runnable first, Supplier<T> second) {
            return running.bean(Database.class)
                    .inWriteTransaction(() -> {
                        first.run();
                        CompletableFuture<T> result = CompletableFuture.supplyAsync(second);
                        await().pollInterval(Duration.ofMillis(10))
                                .until(() -> result.isCompletedExceptionally() || PostgresServer.hasLockWait(database));
                        return result;
                    })
                    .join();
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class ErasureBehaviour {

        private static final String CONTRACT = """
                id: %s
                types: [%s]
                reads: [{ field: customer, type: string, pointer: /data/object/customer }]
                """;

        final String database;
        RunningReceiver running;
        final ContractDirectory contracts = new ContractDirectory();

        private final Queue<String> delivered = new ConcurrentLinkedQueue<>();
        private WebServer target;
        private ReceiverClient receiver;

        ErasureBehaviour(String database) {
            this.database = database;
        }

        abstract String dump();

        /** The target rejects every event, and quotes its customer forwards and backwards. */
        @BeforeAll
        void start() throws IOException {
            target = new WebServer(exchange -> {
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                delivered.add(exchange.getRequestHeaders().getFirst("ce-id"));
                String customer = body.replaceFirst("(?s).*\"customer\":\"(.*?)\".*", "$1");
                byte[] answer = ("%s is %s".formatted(customer, new StringBuilder(customer).reverse())).getBytes(UTF_8);
                exchange.sendResponseHeaders(422, answer.length);
                exchange.getResponseBody().write(answer);
                exchange.close();
            });
            contracts.write("billing", CONTRACT.formatted("billing", "paid") + "deliver-to: billing");
            contracts.write("archive", CONTRACT.formatted("archive", "paid, filed"));
            startReceiver();
        }

        private void startReceiver() {
            running = RunningReceiver.start(
                    database,
                    "--event-receipts.contracts=" + contracts.path(),
                    "--event-receipts.targets.billing.idempotent=true",
                    "--event-receipts.targets.billing.url=" + target.url());
            receiver = running.client();
        }

        @AfterAll
        void stop() {
            running.close();
            target.close();
        }

        @Test
        void textIsGoneFromEveryPlaceAndRetriesDoNotBringItBack() throws IOException {
            String name = newName();
            String address = name + "@example.com";
            String other = newName();
            String body = stripe(address);
            String paid = ReceiverClient.newId();
            String rejected = ReceiverClient.newId();
            String base64 = Base64.getEncoder().encodeToString(body.getBytes(UTF_8));
            byte[] compressed = SearchTextTests.gzip(body.getBytes(UTF_8));
            List<Runnable> deliveries = List.of(
                    () -> send(paid, "paid", "charge", body),
                    () -> send(paid, "paid", "conflict", body),
                    () -> send(rejected, "unknown", "charge", body),
                    () -> send("escaped-" + paid, "filed", "charge", body.replace("@", "\\u0040")),
                    () -> send("subject-" + paid, "filed", address, stripe("nobody")),
                    () -> send("extension-" + paid, "filed", "charge", stripe("nobody"), "ce-user", address),
                    () -> send("invalid-" + paid, "paid", "", body),
                    () -> receiver.postJson("/events", body.substring(0, body.length() - 1)),
                    () -> receiver.post("/events", Map.of("Content-Encoding", "gzip"), compressed),
                    () -> receiver.post("/events", BATCH, "[{\"data_base64\":\"" + base64 + "\"}]"));
            deliveries.forEach(Runnable::run);
            String untouched = send(ReceiverClient.newId(), "filed", "charge", stripe(other))
                    .at("/receipts/0/href");
            String closed =
                    send(ReceiverClient.newId(), "unknown", "charge", body).at("/rejection");
            receiver.postJson(closed + "/dismiss", "{\"reason\":\"asked by " + address + "\"}");
            receiver.postJson("/replays", "{\"rejections\":{\"subject\":\"" + address + "\"}}");
            await().until(() -> receiver.items("/messages", paid)
                    .at("/0/outcome")
                    .asString("")
                    .equals("failed"));
            assertThat(dump()).contains(address, hex(address));

            String meantAsPreview = """
                    {"preview":true,"reason":"test","text":"%s"}""".formatted(address);
            assertThat(receiver.postJson("/erasures", meantAsPreview).at("/detail"))
                    .endsWith("unknown member; allowed are id, operator, reason, source, subject, text.");
            Response preview = receiver.postJson("/erasures/preview", "{\"text\":\"" + address + "\"}");
            Response erasure = erase("\"text\":\"%s\"".formatted(address.toUpperCase(Locale.ROOT)), "for " + address);

            assertThat(preview.at("/complete")).isEqualTo("true");
            assertThat(preview.body().path("examples")).hasSize(4);
            for (Response each : List.of(preview, erasure)) {
                assertThat(each.body().path("counts").toString()).startsWith("""
                        {"events":4,"undeliveredMessages":1,"rejections":8,"openRejections":7,""");
            }
            assertThat(preview.at("/counts/quotes"))
                    .isEqualTo(erasure.at("/counts/quotes"))
                    .isEqualTo("2");
            assertThat(erasure.at("/reason")).isEqualTo("for [erased]");
            assertThat(receiver.get("/audit?target=" + erasure.at("/href")).text())
                    .contains("undelivered messages dismissed: 1", "open rejections deleted");
            assertThat(receiver.get(untouched).at("/projection/customer")).isEqualTo(other);

            deliveries.forEach(Runnable::run);

            assertThat(send(paid, "paid", "charge", stripe(address + ".changed"))
                            .line())
                    .isEqualTo(DUPLICATE);
            assertThat(send(paid, "paid", "charge", body).body().path("receipts"))
                    .hasSize(2);
            assertThat(send(rejected, "unknown", "charge", body).at("/erased")).isEqualTo("true");
            assertThat(delivered).containsOnlyOnce(paid);
            assertIsGone(name);
            assertThat(dump().toLowerCase(Locale.ROOT))
                    .doesNotContain(hex(base64.substring(0, 40)), HexFormat.of().formatHex(compressed, 10, 40));
        }

        /** Each place has an event of its own, so that no place is cleaned only because another one has matched. */
        @Test
        void textIsGoneWhereverAProducerATargetOrAnOperatorHasPutIt() {
            String name = newName();
            String nobody = stripe("nobody");
            String reason = "{\"reason\":\"asked by %s\"}".formatted(name);
            String trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
            for (String type : List.of("filed", "unknown")) {
                send(ReceiverClient.newId(), type, "charge", stripe(name));
                send(ReceiverClient.newId(), type, "charge", nobody.replaceFirst("\\{", "{\"" + name + "\":1,"));
                send(ReceiverClient.newId(), type, name, nobody);
                send(ReceiverClient.newId(), type, "charge", nobody, "ce-user", name);
                send(ReceiverClient.newId(), type, "charge", nobody, "User-Agent", name);
                send(ReceiverClient.newId(), type, "charge", nobody, "Content-Type", "application/json; for=" + name);
                send(ReceiverClient.newId(), type, "charge", nobody, "traceparent", trace, "tracestate", "a=" + name);
                send(ReceiverClient.newId(), type, "charge", nobody, "ce-time", name);
                String version = "{\"schemaVersion\":\"" + name + "\",";
                send(ReceiverClient.newId(), type, "charge", nobody.replaceFirst("\\{", version));
            }
            send(ReceiverClient.newId(), name, "charge", nobody);
            String quoted = ReceiverClient.newId();
            send(
                    quoted,
                    "paid",
                    "charge",
                    stripe(new StringBuilder(name).reverse().toString()));
            await().until(() -> receiver.items("/messages", quoted)
                    .at("/0/outcome")
                    .asString("")
                    .equals("failed"));
            receiver.get("/incidents");
            String message = receiver.items("/messages", quoted).at("/0/href").asString();
            String rejection =
                    send(ReceiverClient.newId(), "unknown", "charge", nobody).at("/rejection");
            for (String action : List.of(
                    message + "/dismiss",
                    rejection + "/replay",
                    rejection + "/dismiss",
                    "/consumers/billing/pause",
                    "/consumers/billing/resume",
                    "/consumers/billing/pause")) {
                assertThat(receiver.postJson(action, reason).status())
                        .as(action)
                        .isIn(200, 204, 422);
                receiver.get("/incidents"); // Opens and closes the incident of the pause.
            }
            receiver.postJson("/replays", "{\"rejections\":{\"subject\":\"%s\"}}".formatted(name));
            receiver.get("/console/events?export=csv&subject=" + name);
            try {
                assertThat(receiver.get("/incidents").text()).contains("asked by " + name);

                erase("\"text\":\"%s\"".formatted(name), "for " + name);

                assertIsGone(name);
                assertThat(receiver.get("/incidents").text()).contains("asked by [erased]");
                assertThat(receiver.get("/consumers/billing").text()).contains("asked by [erased]");
            } finally {
                receiver.postJson("/consumers/billing/resume", "{}");
            }
        }

        @Test
        void waitingNotificationLosesTheTextAndRemainsAnEvent() {
            String name = newName();
            UUID id = UUID.randomUUID();
            String event = """
                    {"id":"1","data":{"title":"%1$s","attachments":[{"text":"for %1$s"}]}}""";
            JdbcTemplate jdbc = running.bean(JdbcTemplate.class);
            // No watcher sends the notification of an incident whose kind only a later release knows.
            jdbc.update("""
                    insert into event_receipts_incident (id, started_at, event_count, max_count, kind, subject, cause,
                        title, detail, notified, unsent_event)
                    values (?, current_timestamp, 1, 1, 'later', '', '', '', '', 'OPENED', ?)""", id, event.formatted(name));

            erase("\"text\":\"%s\"".formatted(name), "a request");

            assertThat(jdbc.queryForList(
                            "select unsent_event from event_receipts_incident where id = ?", String.class, id))
                    .containsExactly(event.formatted("[erased]"));
        }

        @Test
        void pastedTextIsTrimmed() {
            String name = newName();
            send(ReceiverClient.newId(), "filed", "charge", stripe(name));

            Response erasure = erase("\"text\":\" %s\\u00a0\\u200b \\n\"".formatted(name), "a request");

            assertThat(erasure.at("/counts/events")).isEqualTo("1");
            assertIsGone(name);
        }

        @Test
        void reasonOfAResumeIsOnlyInTheAuditLog() {
            String name = newName();
            receiver.postJson("/consumers/billing/pause", "{}");
            receiver.postJson("/consumers/billing/resume", "{\"reason\":\"asked by " + name + "\"}");
            assertThat(receiver.get("/audit?target=/consumers/billing").text()).contains("asked by " + name);

            erase("\"text\":\"%s\"".formatted(name), "a test");

            assertIsGone(name);
        }

        @Test
        void retryReachesNoFurtherConsumer() {
            String name = newName();
            String id = ReceiverClient.newId();
            send(
                    id,
                    "filed",
                    "charge",
                    stripe(name),
                    "ce-traceparent",
                    "00-%s-00f067aa0ba902b7-01".formatted(name.substring(1)));

            erase("\"source\":\"%s\",\"id\":\"%s\"".formatted(ReceiverClient.SOURCE, id), "about " + id);

            assertThat(send(id, "paid", "charge", stripe(name)).line()).isEqualTo(DUPLICATE);
            assertThat(receiver.items("/receipts", id)).hasSize(1);
            assertThat(receiver.get("/audit").text()).doesNotContain(id);
            assertIsGone(name.substring(1));
        }

        @Test
        void subjectIsFoundInsideBatchesAndSparesOtherEventsWithTheSameId() {
            String subject = newName();
            String name = newName();
            String shared = ReceiverClient.newId();
            String neighbour = ReceiverClient.newId();
            String receipt =
                    send(shared, "filed", subject + "1", stripe("other")).at("/receipts/0/href");
            assertThat(send(shared, "filed", subject, stripe(name)).status()).isEqualTo(409);
            send(ReceiverClient.newId(), "filed", subject, stripe(name));
            String batch =
                    "[%s,%s]".formatted(json(neighbour, "", "other"), json(ReceiverClient.newId(), subject, name));
            assertThat(receiver.post("/events", BATCH, batch).status()).isEqualTo(400);

            String search = "/console/events?q=" + subject;
            assertThat(receiver.get(search).text()).contains("class=\"row\"");
            String inPayloads = "/console/events?q=" + name;
            assertThat(receiver.get(inPayloads).text()).contains("/console/receipts/", "/console/rejections/");
            receiver.get("/console/events?export=csv&subject=" + subject);
            assertThat(receiver.get("/audit?action=export").text()).contains(subject);

            Response erasure = erase("\"subject\":\"%s\"".formatted(subject), "a request");

            assertThat(erasure.at("/counts/events") + erasure.at("/counts/rejections"))
                    .isEqualTo("12");
            assertThat(receiver.get(search).text()).doesNotContain("class=\"row\"");
            assertThat(receiver.get(inPayloads).text()).doesNotContain("class=\"row\"");
            assertThat(receiver.get(receipt).at("/event/subject")).isEqualTo(subject + "1");
            assertThat(send(shared, "filed", subject, stripe(name)).line()).isEqualTo(DUPLICATE);
            assertThat(receiver.post("/events", BATCH, batch).status()).isEqualTo(400);
            assertThat(send(neighbour, "filed", "corrected", stripe("other")).status())
                    .isEqualTo(201);
            assertIsGone(name);
            assertThat(dump().replace(subject + "1", "")).doesNotContain(subject);
        }

        @Test
        void textThatOnlyATargetsResponseContainsIsRemovedWithoutItsEvent() {
            String name = newName();
            String id = ReceiverClient.newId();
            send(id, "paid", "charge", stripe(new StringBuilder(name).reverse().toString()));
            await().until(() -> dump().contains(name));

            Response erasure = erase("\"text\":\"%s\"".formatted(name), "a request");

            assertThat(erasure.at("/counts/events") + erasure.at("/counts/quotes"))
                    .isEqualTo("01");
            assertThat(receiver.items("/messages", id).at("/0/outcome").asString())
                    .isEqualTo("failed");
            assertIsGone(name);
        }

        @Test
        void subjectIsFoundInQuotesIfTheInputCannotBeParsed() {
            String name = newName();
            String other = newName();
            String truncated = """
                    [{"subject":"%s","data":"%s",""";
            assertThat(receiver.post("/events", BATCH, truncated.formatted("order-31", name))
                            .status())
                    .isEqualTo(400);
            String kept = receiver.post("/events", BATCH, truncated.formatted("order-312", other))
                    .at("/rejection");

            erase("\"subject\":\"order-31\"", "a request");

            assertIsGone(name);
            assertThat(receiver.get(kept).text()).contains(other);
        }

        @Test
        void erasureContinuesAfterARestartAndNeverStoresItsText() {
            String name = newName();
            String unknown = newName();
            for (int batch = 0; batch < 10; batch++) {
                String events = IntStream.range(0, 30)
                        .mapToObj(i -> json(ReceiverClient.newId(), "charge", name))
                        .collect(Collectors.joining(",", "[", "]"));
                assertThat(receiver.post("/events", BATCH, events).status()).isEqualTo(200);
            }
            String cancelled = start("\"text\":\"%s\"".formatted(unknown), "a mistake");
            assertThat(dump()).doesNotContain(unknown);
            assertThat(receiver.postJson(cancelled + "/cancel", "{}").at("/endedAt"))
                    .isNotEmpty();
            String erasure = start("\"text\":\"%s\"".formatted(name), "a request");

            running.close();
            startReceiver();

            assertThat(awaitEnd(erasure).at("/counts/events")).isEqualTo("300");
            assertIsGone(name);
            assertThat(dump()).doesNotContain("salt");
        }

        @Test
        void retentionRemovesTheSameAndStillTellsRetriesFromConflicts() {
            String name = newName();
            String id = ReceiverClient.newId();
            send(id, "filed", name, stripe(name), "ce-user", name);

            await().untilAsserted(
                            () -> { // Retention waits while a job of another test runs.
                                ManualRetention.removeAll(running, false);
                                assertIsGone(name);
                            });

            assertThat(send(id, "filed", name, stripe(name).replace("eur", "usd"))
                            .line())
                    .isEqualTo(DUPLICATE);
            assertIsGone(name);
            assertThat(send(id, "filed", name, stripe("other")).status()).isEqualTo(409);
            assertThat(send(id, "filed", "other", stripe(name)).status()).isEqualTo(409);
        }

        @Test
        void requestNeedsAReasonAndOneThingToSearchFor() {
            for (String body : List.of(
                    "{\"subject\":\"a\"}",
                    "{\"reason\":\"a\"}",
                    "{\"reason\":\"a\",\"text\":\"abc\"}",
                    "{\"reason\":\"a\",\"id\":\"a\"}",
                    "{\"reason\":\"a\",\"subject\":\"a\",\"text\":\"abcd\"}")) {
                assertThat(receiver.postJson("/erasures", body).line()).isEqualTo("400  invalid-parameter");
            }
        }

        @Test
        void previewThatRunsOutOfTimeStillCountsAllUndeliveredMessagesAndOpenRejections() throws IOException {
            String name = newName();
            send(ReceiverClient.newId(), "paid", "old", stripe(name));
            for (int i = 0; i < 30; i++) { // more than the first statement of a search reads
                send(ReceiverClient.newId(), "filed", "new", stripe("somebody else"));
                send(ReceiverClient.newId(), "unknown", "rejected", stripe(name));
            }
            ErasureService erasures = running.bean(ErasureService.class);
            Object times = ReflectionTestUtils.getField(erasures, "searchInPreview");
            var noTime = Map.of(Eraser.Table.EVENTS, Duration.ZERO, Eraser.Table.REJECTIONS, Duration.ZERO);
            ReflectionTestUtils.setField(erasures, "searchInPreview", noTime);
            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlPage page = browser.getPage("http://127.0.0.1:" + running.port() + "/console/erasures");
                page.<HtmlInput>getElementByName("text").setValue(name);

                assertThat(click(page, "Preview").asNormalizedText())
                        .contains("Undelivered\t1 message will never be delivered", "of which 30 could still")
                        .contains("at least 1 lose their data", "at least 30 are deleted");
            } finally {
                ReflectionTestUtils.setField(erasures, "searchInPreview", times);
                awaitEnd(ErasureService.path(erasures.start(Erasure.Scope.byText(name), "ada", "clean up")));
            }
        }

        @Test
        void previewGivesTheTimeThatOneTableLeavesToTheNext() {
            String name = newName();
            for (int i = 0; i < 3; i++) {
                send(ReceiverClient.newId(), "unknown", "charge", stripe(name));
            }
            ErasureService erasures = running.bean(ErasureService.class);
            Object times = ReflectionTestUtils.getField(erasures, "searchInPreview");
            var onlyEvents = Map.of(Eraser.Table.EVENTS, Duration.ofMinutes(1), Eraser.Table.REJECTIONS, Duration.ZERO);
            ReflectionTestUtils.setField(erasures, "searchInPreview", onlyEvents);
            try {
                ErasureView.Preview preview = erasures.preview(Erasure.Scope.byText(name));

                assertThat(preview.complete()).as("complete").isTrue();
                assertThat(preview.counts().rejections()).isEqualTo(3);
            } finally {
                ReflectionTestUtils.setField(erasures, "searchInPreview", times);
            }
        }

        @Test
        void slowFirstRowDoesNotUseUpTheTimeOfASearch() {
            String name = newName();
            for (int i = 0; i < 2; i++) {
                send(ReceiverClient.newId(), "unknown", "charge", stripe(name));
            }
            Duration time = Duration.ofMillis(500);
            Eraser eraser = running.bean(Eraser.class);
            Object rejections = running.bean(RejectionRepository.class);
            AtomicInteger rowsRead = new AtomicInteger();
            ProxyFactory slowAtFirst = new ProxyFactory(rejections);
            slowAtFirst.addAdvice((MethodInterceptor) call -> {
                if (rowsRead.incrementAndGet() == 1) {
                    Thread.sleep(time.toMillis()); // The time limit itself must pass.
                }
                return call.proceed();
            });
            ReflectionTestUtils.setField(eraser, "rejections", slowAtFirst.getProxy());
            try {
                var found = new Eraser.Findings(Criterion.from(Erasure.Scope.byText(name)));
                UUID reached = eraser.search(Eraser.Table.REJECTIONS, Eraser.HIGHEST_KEY, found, time, 100);

                List<UUID> firstRow = running.bean(RejectionRetention.class).findIdsBefore(Eraser.HIGHEST_KEY, 1);
                assertThat(rowsRead).hasPositiveValue();
                assertThat(reached).isNotEqualTo(firstRow.getFirst());
            } finally {
                ReflectionTestUtils.setField(eraser, "rejections", rejections);
            }
        }

        @Test
        void searchWithoutTimeStopsAfterEachRowAndSkipsNone() {
            String name = newName();
            for (int i = 0; i < 3; i++) {
                send(ReceiverClient.newId(), "filed", "charge", stripe(name));
                String rejection = send(ReceiverClient.newId(), "unknown", "charge", stripe(name))
                        .at("/rejection");
                receiver.postJson(rejection + "/dismiss", """
                        {"reason": "asked by %s"}""".formatted(name));
            }
            Eraser eraser = running.bean(Eraser.class);

            for (var table : List.of(Eraser.Table.EVENTS, Eraser.Table.REJECTIONS, Eraser.Table.AUDIT_LOG)) {
                List<Integer> findingsPerStep = new ArrayList<>();
                for (UUID key = Eraser.HIGHEST_KEY; key != null; ) {
                    var found = new Eraser.Findings(Criterion.from(Erasure.Scope.byText(name)));
                    key = eraser.search(table, key, found, Duration.ZERO, 100);
                    findingsPerStep.add(found.size());
                }
                assertThat(findingsPerStep)
                        .as(table.name())
                        .filteredOn(size -> size > 0)
                        .containsExactly(1, 1, 1);
            }
        }

        @Test
        void searchOfUndeliveredRowsStopsWhenItsTimeIsUp() {
            String name = newName();
            for (String type : List.of("paid", "paid", "unknown", "unknown")) {
                send(ReceiverClient.newId(), type, "charge", stripe(name));
            }

            for (var table : List.of(Eraser.Table.EVENTS, Eraser.Table.REJECTIONS)) {
                var found = new Eraser.Findings(Criterion.from(Erasure.Scope.byText(name)));

                assertThat(running.bean(Eraser.class).searchUndelivered(table, found, Duration.ZERO))
                        .isFalse();
                assertThat(found.size()).isLessThan(2);
            }
        }

        @Test
        void erasureFinishesBehindAPageOfCompressionBombsAndSparesThem() throws IOException {
            String name = newName();
            String bomb = SearchTextTests.compress((SearchTextTests.compress(" ".repeat(8 << 20)) + " ").repeat(40));
            String data = """
                    {"data": {"object": {"customer": "%s"}}}""";
            send(ReceiverClient.newId(), "filed", "charge", data.formatted(bomb + " " + name));
            send(ReceiverClient.newId(), "unknown", "charge", data.formatted(bomb + " " + name));
            send(ReceiverClient.newId(), "unknown", "bomb", data.formatted(bomb));
            for (int i = 0; i < 25; i++) {
                send(ReceiverClient.newId(), "filed", "bomb", data.formatted(bomb));
            }

            Response erasure = erase("\"text\":\"%s\"".formatted(name), "a request");

            assertThat(erasure.at("/counts/events")).isEqualTo("1");
            assertThat(erasure.at("/counts/rejections")).isEqualTo("1");
            assertIsGone(name);
            erase("\"subject\":\"bomb\"", "They would slow down the other tests.");
        }

        @Test
        void eventsOfARejectedBatchShareOneInflationLimit() throws IOException {
            String name = newName();
            String large = SearchTextTests.compress(" ".repeat(3 << 20)) + " ".repeat(1_000);
            String batch = Stream.of(large, large, large, SearchTextTests.compress(name))
                    .map(customer -> json(ReceiverClient.newId(), "", customer))
                    .collect(Collectors.joining(",", "[", "]"));
            assertThat(receiver.post("/events", BATCH, batch).status()).isEqualTo(400);

            assertThat(erase("\"text\":\"%s\"".formatted(name), "a request").at("/counts/rejections"))
                    .isEqualTo("0");
            erase("\"text\":\"%s\"".formatted(large.substring(0, 40)), "It would slow down the other tests.");
        }

        @Test
        void consoleErasesAnEventAndStillShowsIt() throws IOException {
            String name = newName();
            String id = ReceiverClient.newId();
            String receipt = send(id, "paid", name, stripe(name)).at("/receipts/0/href");
            try (WebClient browser = Browsers.withoutScripts()) {
                HtmlPage event = browser.getPage("http://127.0.0.1:" + running.port() + "/console" + receipt);
                HtmlPage preview = click(event, "Erase this event…");
                assertThat(preview.asNormalizedText()).contains("1 message will never be delivered", id);
                preview.<HtmlInput>getElementByName("reason").setValue("ticket 4711");

                assertThat(click(preview, "Erase the event “%s” in %s".formatted(id, ReceiverClient.SOURCE))
                                .asNormalizedText())
                        .contains("“ticket 4711”");
            }
            awaitEnd(receiver.get("/erasures").at("/items/0/href"));

            assertIsGone(name);
            assertThat(receiver.get("/console" + receipt).text()).contains("An erasure", "dismissed it for ");
            String query = "?source=" + ReceiverClient.SOURCE + "&id=" + id;
            for (String path : List.of(
                    receipt,
                    "/event-history" + query,
                    "/events.jsonl",
                    "/console" + receipt,
                    "/console/events",
                    "/console/events?export=csv",
                    "/console/activity",
                    "/console/erasures")) {
                assertThat(receiver.get(path).status()).as(path).isEqualTo(200);
            }
            String message =
                    receiver.get("/messages" + query + "&outcome=dismissed").at("/items/0/href");
            receiver.postJson(message + "/retry", "{\"reason\":\"a test\"}");
            await().until(() -> receiver.get(message).at("/result").startsWith("not sent"));
        }

        private static HtmlPage click(HtmlPage page, String button) throws IOException {
            return page.<DomElement>getFirstByXPath("//button[.='" + button + "']")
                    .click();
        }

        void assertIsGone(String text) {
            assertThat(dump().toLowerCase(Locale.ROOT).lines())
                    .noneMatch(line -> line.contains(text) || line.contains(hex(text)));
        }

        private Response erase(String scope, String reason) {
            return awaitEnd(start(scope, reason));
        }

        private String start(String scope, String reason) {
            Response started = receiver.postJson("/erasures", "{%s,\"reason\":\"%s\"}".formatted(scope, reason));
            assertThat(started.status()).as(started.text()).isEqualTo(202);
            return started.headers().get("Location");
        }

        Response awaitEnd(String erasure) {
            await().until(() -> !receiver.get(erasure).at("/state").equals("running"));
            Response ended = receiver.get(erasure);
            assertThat(ended.at("/state")).isEqualTo("finished");
            return ended;
        }

        Response send(String id, String type, String subject, String data, String... extension) {
            Map<String, String> headers =
                    EventBuilder.order().id(id).type(type).subject(subject).headers();
            for (int i = 0; i < extension.length; i += 2) {
                headers.put(extension[i], extension[i + 1]);
            }
            return receiver.post("/events", headers, data);
        }

        static String json(String id, String subject, String customer) {
            return """
                    {"specversion":"1.0","id":"%s","source":"%s","type":"filed","subject":"%s","data":%s}""".formatted(id, ReceiverClient.SOURCE, subject, stripe(customer));
        }

        static String stripe(String customer) {
            return StripeEvents.subscription("customer.subscription.updated", "sub_1", StripeEvents.BASIL)
                    .replace("cus_secret", customer);
        }

        static String newName() {
            return "n" + UUID.randomUUID().toString().replace("-", "");
        }

        private static String hex(String text) {
            return HexFormat.of().formatHex(text.getBytes(UTF_8));
        }
    }
}
