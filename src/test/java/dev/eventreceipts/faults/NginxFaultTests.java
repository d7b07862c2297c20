package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.eventreceipts.fixtures.LargeExport;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OpenIdProvider;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.RawHttp;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RoundRobin;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real nginx with the documented configuration. Only its ports and directories differ. */
class NginxFaultTests {

    @TempDir
    Path directory;

    /** The port for producers. The tests choose the operators' port. */
    private final int publicPort = PackagedReceiver.freePort();

    NginxFaultTests() throws IOException {}

    @Test
    void publicPortServesOnlyProducers() throws Exception {
        try (RunningReceiver receiver =
                RunningReceiver.start(OnH2.Database.newDatabase(), "--spring.config.import=classpath:secured.yaml")) {
            int port = PackagedReceiver.freePort();
            Process nginx = start(port, receiver.port());
            try {
                ReceiverClient inside = new ReceiverClient(port).asOperator("ada");
                ReceiverClient outside = new ReceiverClient(publicPort).withoutValidation();
                await().ignoreExceptions().until(() -> inside.get("/receipts").status() == 200);

                assertThat(List.of(
                                "/",
                                "/receipts",
                                "/events.jsonl",
                                "/console/login",
                                "/actuator/prometheus",
                                "/webhooks/../receipts"))
                        .allSatisfy(path -> assertThat(
                                        outside.asOperator("ada").get(path).status())
                                .isEqualTo(404));
                assertThat(List.of("/events", "/events/check", "/webhooks/nobody", "/api/stripe"))
                        .allSatisfy(path -> assertThat(
                                        outside.post(path, Map.of(), "{}").text())
                                .contains("urn:event-receipts:problem:"));
            } finally {
                nginx.destroy();
                nginx.waitFor();
            }
        }
    }

    @Test
    void slowHeadersBlockNobodyAndTokensAreNotLogged() throws Exception {
        List<RawHttp> attackers = new ArrayList<>();
        try (PackagedReceiver receiver = PackagedReceiver.start(directory, Map.of())) {
            int port = PackagedReceiver.freePort();
            Process nginx = start(port, receiver.port());
            try {
                ReceiverClient client = new ReceiverClient(publicPort);
                ReceiverClient operator = new ReceiverClient(port);
                String data = ReceiverClient.data(1, "paid");
                await().ignoreExceptions()
                        .until(() -> operator.get("/actuator/health/readiness").status() == 200);
                Map<String, String> headers = ReceiverClient.headers("long");
                headers.put("ce-note", "n".repeat(63 * 1024));
                assertThat(client.post("/events?access_token=secret", headers, data)
                                .line())
                        .isEqualTo("201 effect-recorded");
                headers.put("ce-trace_id", "1");
                assertThat(client.post("/events", headers, data).reason()).isEqualTo("invalid-attribute-name");
                assertThat(client.binary("large", "a".repeat(1_100_000)).text())
                        .as("the receiver answers an event that is too large, not nginx")
                        .contains("event-too-large");
                assertThat(client.post("/webhooks/nobody", Map.of(), "a".repeat(2_200_000))
                                .text())
                        .as("the receiver answers a large webhook, not nginx")
                        .contains("urn:event-receipts:problem:");
                // only X-Forwarded-For tells these two apart
                assertThat(receiver.client().get("/receipts").status()).isEqualTo(200);
                assertThat(operator.get("/receipts").status()).isEqualTo(403);

                for (int i = 0; i < 1_010; i++) {
                    attackers.add(new RawHttp(publicPort));
                    attackers.get(i).send("POST /events?access_token=secret HTTP/1.1\r\nHost: a\r\nSlow: ");
                }
                try (RawHttp newcomer = new RawHttp(port)) {
                    newcomer.send("GET /actuator/health/readiness HTTP/1.0\r\nHost: localhost\r\n\r\n");
                    assertThat(RawHttp.status(newcomer.response())).isEqualTo(200);
                }
                assertThat(directory.resolve("access.log"))
                        .content()
                        .as("no attacker has timed out yet")
                        .doesNotContain("\" 408 ");
                await().pollInterval(Duration.ofSeconds(2))
                        .atMost(Duration.ofSeconds(40))
                        .until(() -> {
                            assertThat(client.binary(ReceiverClient.newId(), data)
                                            .status())
                                    .isEqualTo(201);
                            return attackers.stream()
                                    .filter(attacker -> attacker.send("a"))
                                    .toList()
                                    .isEmpty();
                        });

                receiver.kill();
                receiver.exitCode();
                assertThat(client.withoutValidation()
                                .get("/events?access_token=secret")
                                .status())
                        .isEqualTo(502);
            } finally {
                attackers.forEach(RawHttp::close);
                nginx.destroy();
                nginx.waitFor();
            }
        }
        assertThat(Files.readAllLines(directory.resolve("access.log")))
                .noneMatch(line -> line.contains("secret"))
                .filteredOn(line -> line.contains("\"POST /events\" 408 "))
                .hasSize(1_010);
        assertThat(directory.resolve("error.log")).content().doesNotContain("secret");
    }

    /** The port in the browser's address may differ from nginx's own, as it does in a container. */
    @Test
    void redirectUriHasThePortThatTheBrowserUses() throws Exception {
        try (OpenIdProvider provider = new OpenIdProvider();
                RunningReceiver receiver =
                        RunningReceiver.start(OnH2.Database.newDatabase(), provider.settings(RoundRobin.TRUST_PROXY))) {
            int port = PackagedReceiver.freePort();
            Process nginx = start(port, receiver.port());
            try {
                await().ignoreExceptions()
                        .until(() ->
                                new ReceiverClient(port).get("/console/login").status() == 200);
                for (String host : List.of("receipts.example:9443", "receipts.example")) {
                    try (RawHttp browser = new RawHttp(port)) {
                        browser.send("GET /console/login/oidc HTTP/1.0\r\nHost: " + host + "\r\n\r\n");
                        assertThat(browser.response()).contains("redirect_uri=http://" + host + "/console/");
                    }
                }
            } finally {
                nginx.destroy();
                nginx.waitFor();
            }
        }
    }

    /** A stopping instance may close a connection on which nginx has already sent a request. */
    @Test
    void onlyDeliveriesAreRepeatedAtAnotherInstance() throws Exception {
        HttpServer stopping = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        stopping.createContext("/", HttpExchange::close);
        stopping.start();
        try (RunningReceiver receiver = RunningReceiver.start(OnH2.Database.newDatabase())) {
            int port = PackagedReceiver.freePort();
            // Each request goes to the stopping instance first.
            Process nginx = start(
                    port,
                    "127.0.0.1:%d max_fails=0; server 127.0.0.1:%d backup"
                            .formatted(stopping.getAddress().getPort(), receiver.port()));
            try {
                ReceiverClient client = new ReceiverClient(port);
                await().ignoreExceptions()
                        .until(() -> client.get("/actuator/health/readiness").status() == 200);

                ReceiverClient producer = new ReceiverClient(publicPort);
                assertThat(producer.binary(ReceiverClient.newId(), ReceiverClient.data(1, "paid"))
                                .status())
                        .isEqualTo(201);
                assertThat(producer.post("/webhooks/nobody", Map.of(), "{}").text())
                        .contains("urn:event-receipts:problem:");
                assertThat(client.withoutValidation()
                                .post("/replays", Map.of(), "{}")
                                .status())
                        .isEqualTo(502);
            } finally {
                nginx.destroy();
                nginx.waitFor();
            }
        } finally {
            stopping.stop(0);
        }
    }

    @Test
    void exportOutlastsAPauseThatEndsAnUpload() throws Exception {
        try (RunningReceiver receiver =
                RunningReceiver.start(OnH2.Database.newDatabase(), "--spring.config.import=classpath:secured.yaml")) {
            LargeExport.record(receiver.client().as("Bearer shop-token"));
            int port = PackagedReceiver.freePort();
            Process nginx = start(port, receiver.port());
            try {
                ReceiverClient client = new ReceiverClient(port);
                await().ignoreExceptions()
                        .until(() -> client.get("/actuator/health/readiness").status() == 200);

                try (LargeExport export = new LargeExport(client.asOperator("ada"), "/events.jsonl")) {
                    LargeExport.awaitRefusalOfStalledUpload(publicPort);
                    LargeExport.awaitRefusalOfStalledUpload(publicPort);

                    assertThat(export.countLines()).isEqualTo(LargeExport.EVENTS);
                }
            } finally {
                nginx.destroy();
                nginx.waitFor();
            }
        }
    }

    private Process start(int port, int receiverPort) throws IOException {
        return start(port, "127.0.0.1:" + receiverPort);
    }

    private Process start(int port, String servers) throws IOException {
        String configuration = Files.readString(Project.file("src/docs/nginx.conf"))
                .replace("127.0.0.1:8080", servers)
                .replace("listen 127.0.0.1:8081;", "listen 127.0.0.1:" + port + ";")
                .replace("listen 80;", "listen 127.0.0.1:" + publicPort + ";")
                .replace("# location = /api/stripe", "location = /api/stripe")
                .replace("/run/", directory + "/")
                .replace("/var/log/nginx/", directory + "/");
        Path file = Files.writeString(directory.resolve("nginx.conf"), configuration);
        return new ProcessBuilder("nginx", "-c", file.toString(), "-g", "daemon off;")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
