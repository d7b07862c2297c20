package dev.eventreceipts.operations.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.LargeExport;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.RawHttp;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("slow")
@Tag("slowest")
@ExtendWith(OutputCaptureExtension.class)
class SlowExportIntegrationTests {

    private static RunningReceiver receiver;

    @BeforeAll
    static void start() {
        receiver = RunningReceiver.start(OnH2.Database.newDatabase(), "--server.tomcat.connection-timeout=1s");
        LargeExport.record(receiver.client());
    }

    @AfterAll
    static void stop() {
        receiver.close();
    }

    @Test
    void exportOutlastsAPauseThatEndsStalledRequests() throws Exception {
        try (LargeExport export = new LargeExport(receiver.client(), "/events.jsonl");
                RawHttp stalledHeaders = new RawHttp(receiver.port())) {
            stalledHeaders.send("GET /receipts HTTP/1.1\r\nHost: localhost\r\nSlow: ");
            for (int i = 0; i < 3; i++) {
                LargeExport.awaitRefusalOfStalledUpload(receiver.port());
            }

            assertThat(stalledHeaders.isEndedByServer()).isTrue();
            assertThat(export.countLines()).isEqualTo(LargeExport.EVENTS);
        }
    }

    /** The responses are larger than the sockets' buffers, and follow an export on the same connection. */
    @Test
    void unreadResponseThatIsNoExportEndsItsConnection() {
        String request = "GET %s HTTP/1.1\r\nHost: localhost\r\n\r\n";
        String download = receiver.client().get("/receipts?limit=1").at("/items/0/href") + "/event";
        try (RawHttp reader = new RawHttp(receiver.port())) {
            reader.send(request.formatted("/events.jsonl?type=none")
                    + request.formatted(download).repeat(LargeExport.EVENTS));
            for (int i = 0; i < 4; i++) {
                LargeExport.awaitRefusalOfStalledUpload(receiver.port());
            }

            assertThat(reader.countBytesUntilEnd()).isLessThan(LargeExport.EVENTS * 100_000L);
        }
    }

    @Test
    void stalledExportsLeaveOtherRequestsAloneAndAFurtherOneIsRefused(@TempDir Path home) throws Exception {
        List<LargeExport> stalled = new ArrayList<>();
        try (PackagedReceiver small = PackagedReceiver.startFromClasses(home, Map.of("JDK_JAVA_OPTIONS", "-Xmx256m"))) {
            ReceiverClient client = small.client();
            LargeExport.record(client);
            stalled.add(new LargeExport(client, "/events.jsonl"));
            stalled.add(new LargeExport(client, "/events.jsonl"));

            for (String export : List.of("/events.jsonl", "/console/events?export=csv")) {
                Response refused = client.withoutValidation().get(export);
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.text()).contains("Too many exports");
            }
            assertThat(client.get("/receipts").status()).isEqualTo(200);

            assertThat(stalled.getFirst().countLines()).isEqualTo(LargeExport.EVENTS);
            await().until(() -> client.get("/events.jsonl?type=none").status() == 200);
        } finally {
            for (LargeExport export : stalled) {
                export.close();
            }
        }
    }

    @Test
    void headRequestStartsNoExportOfAList() {
        ReceiverClient client = receiver.client().withoutValidation();

        assertThat(client.send(client.request("/console/events?export=csv")
                                .HEAD()
                                .build())
                        .status())
                .isEqualTo(200);

        assertThat(client.get("/audit").text()).doesNotContain("/console/events");
    }

    @Test
    void brokenExportIsLoggedWithoutItsFilter(CapturedOutput log) throws Exception {
        new LargeExport(receiver.client(), "/events.jsonl?from=2001-02-03T00:00:00Z").close();

        await().untilAsserted(() -> assertThat(log.getAll()).containsPattern("export of /events.jsonl .* broke off"));
        assertThat(log.getAll()).doesNotContain("2001-02-03");
    }
}
