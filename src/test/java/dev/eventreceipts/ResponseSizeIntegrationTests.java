package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.support.host.VitalThreadMonitor;
import java.io.ByteArrayInputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;

/** Whatever producers and operators send, what is loaded and shown stays small. On both databases. */
@Tag("slow")
class ResponseSizeIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends ResponseSizes {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends ResponseSizes {}

    /** The setting gives these tests a receiver of their own: long sources change how all its searches work. */
    @TestPropertySource(properties = "event-receipts.max-event-size=256KB")
    @DirtiesContext
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    abstract static class ResponseSizes {

        private static final String LONG = "x".repeat(50_000);

        @LocalServerPort
        private int port;

        @ReceiverBean
        private Traffic traffic;

        private final String id = ReceiverClient.newId();
        private ReceiverClient receiver;

        @BeforeEach
        void connect() {
            receiver = new ReceiverClient(port);
        }

        private static String event(String source, String id, String subject, String data) {
            return """
                    {"specversion":"1.0","source":"%s","id":"%s","type":"%s","subject":"%s","data":%s}""".formatted(source, id, ReceiverClient.TYPE, subject, data);
        }

        private Response deliver(String source, String id, String subject, int version) {
            return send("/events", event(source, id, subject, ReceiverClient.data(version, "paid")));
        }

        private Response send(String path, String event) {
            return receiver.post(path, Map.of("Content-Type", "application/cloudevents+json"), event);
        }

        /** 60 levels of long names, with many members at the bottom. */
        private static String deepData(int version) {
            String members = IntStream.range(0, 3_000)
                    .mapToObj(n -> "\"" + n + "\":0")
                    .collect(Collectors.joining(",", "{", "}"));
            String level = "{\"" + "n".repeat(1_000) + "\":";
            return ReceiverClient.data(version, "paid")
                    .replace("}", ",\"deep\":" + level.repeat(59) + members + "}".repeat(60));
        }

        @Test
        void longSourcesShareOneRowOfTraffic(@ReceiverBean JdbcTemplate jdbc) {
            for (int i = 0; i < 3; i++) {
                assertThat(deliver("urn:checkout:" + i + LONG, id, "order", 1).status())
                        .isEqualTo(201);
            }

            assertThat(jdbc.queryForList("select id from event_receipts_traffic where length(source) > 10000"))
                    .isEmpty();
            assertThat(receiver.get("/receipts?id=" + id).items()).hasSize(3);
        }

        @ParameterizedTest
        @CsvSource({"1, /receipts", "3, /rejections"})
        void pageOfLargeRowsEndsEarlyAndNoRowIsLeftOut(int version, String list) {
            String source = "urn:checkout:" + id;
            for (int i = 0; i < 30; i++) {
                deliver(source, i + LONG, id, version);
            }
            String query = "?limit=200&subject=" + id;

            Response first = receiver.get(list + query);
            Response second = receiver.get(list + query + "&cursor=" + first.at("/next"));

            assertThat(first.items()).hasSize(20);
            assertThat(second.items()).hasSize(10);
            assertThat(second.at("/items/9/event/id")).isEqualTo(0 + LONG);
            assertThat(receiver.get("/console/events" + query).text()).hasSizeLessThan(50_000);
            assertThat(receiver.get("/console/events" + query + "&export=jsonl")
                            .text()
                            .lines())
                    .hasSize(30);
        }

        @Test
        void listWithoutAFilterEndsEarlyToo() {
            for (int i = 0; i < 30; i++) {
                deliver(ReceiverClient.SOURCE, i + id, LONG, 1);
            }

            assertThat(receiver.get("/receipts").items()).hasSize(20);
        }

        @Test
        void eventWithALongIdOpensFromTheSearch() {
            deliver(ReceiverClient.SOURCE, LONG + LONG, id, 1);

            String link = receiver.get("/console/events?q=" + id)
                    .text()
                    .replaceFirst("(?s).*?class=\"row\"\\s+href=\"([^\"]*).*", "$1");

            assertThat(link).startsWith("/console/receipts/");
            assertThat(receiver.get(link).text()).contains("accepted it").hasSizeLessThan(20_000);
        }

        @Test
        void typesCutLongSourcesOfRejectedEvents() {
            deliver("urn:checkout:" + LONG, id, "order", 4);

            assertThat(receiver.get("/types").body().findParents("source"))
                    .filteredOn(
                            sender -> sender.path("schemaVersion").asString("").equals("4"))
                    .extracting(sender -> sender.path("source").stringValue().length())
                    .containsExactly(1_000);
        }

        @Test
        void reportOfACheckCutsLongAttributes() {
            deliver("urn:checkout:" + id, LONG, LONG, 1);

            Response report = receiver.post(
                    "/contracts/check?source=urn:checkout:" + id,
                    Map.of(),
                    "{ id: new, types: ['*'], result-version: 1, accepts: [{ version: 9 }] }");

            assertThat(report.at("/newlyRejected/count")).isEqualTo("1");
            assertThat(report.text()).hasSizeLessThan(5_000);
            assertThat(receiver.get(report.at("/newlyRejected/samples/0/href")).status())
                    .isEqualTo(200);
        }

        @Test
        void pagesOfADeepRejectedEventStaySmall() {
            String data = deepData(5);
            String rejection = receiver.structured(id, data).at("/rejection");
            String incident = "/console/incident?reason=schema-version-not-accepted&consumer=orders-projection@1"
                    + "&schemaVersion=5&type=" + ReceiverClient.TYPE;

            // The page has the input twice: to read, and in the command that sends it again.
            assertThat(receiver.get("/console" + rejection).text()).hasSizeBetween(data.length(), 4 * data.length());
            assertThat(receiver.get(incident).text())
                    .contains("Newest rejected", "The sample is built in")
                    .hasSizeLessThan(30_000);
        }

        @ParameterizedTest
        @ValueSource(strings = {"/contracts/check", "/replays"})
        void largeBodyOfAnOperatorIsRejectedWithOrWithoutALength(String path) {
            byte[] body = ("{\"reason\":\"" + LONG.repeat(6) + "\"}").getBytes(StandardCharsets.UTF_8);
            for (var publisher : List.of(
                    BodyPublishers.ofByteArray(body),
                    BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)))) {
                Response response = receiver.send(receiver.request(path)
                        .header("Content-Type", "application/json")
                        .POST(publisher)
                        .build());

                assertThat(response.status()).isEqualTo(413);
                assertThat(response.reason()).isEqualTo("request-too-large");
            }
        }

        /** Comes last, because a receiver does not recover. */
        @Test
        @Order(Integer.MAX_VALUE)
        void livenessFailsWhenAThreadHasDied(@ReceiverBean VitalThreadMonitor threads) {
            List<String> watched = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !(thread.getUncaughtExceptionHandler() instanceof ThreadGroup))
                    .map(Thread::getName)
                    .toList();
            assertThat(watched)
                    .contains("ledger-writer-1")
                    .anyMatch(name -> name.endsWith("-Acceptor"))
                    .anyMatch(name -> name.endsWith("-Poller"));
            assertThat(receiver.get("/actuator/health/liveness").status()).isEqualTo(200);

            Thread dying = new Thread(() -> {
                throw new OutOfMemoryError("in a test");
            });
            threads.watch(dying);
            dying.start();

            await().until(() -> receiver.get("/actuator/health/liveness").status() == 503);
        }
    }
}
