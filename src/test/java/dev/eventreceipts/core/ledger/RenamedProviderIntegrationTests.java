package dev.eventreceipts.core.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.support.database.DatabaseClock;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The producer {@code ci} has recorded an event of GitHub, and the next release has other producers. */
@Tag("slow")
class RenamedProviderIntegrationTests {

    private static final String SECRET = "the secret of this webhook";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyARenameWithoutSourcesFailsStartup(boolean isPostgres, @TempDir Path contracts, @TempDir Path data)
            throws Exception {
        String url = isPostgres
                ? PostgresServer.newDatabase()
                : "jdbc:h2:file:" + data.resolve("receiver") + ";WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE";
        Files.writeString(contracts.resolve("pushes.yaml"), "{ id: pushes@1, from: [ci], types: [com.github.push] }");
        try (var running = RunningReceiver.start(
                url,
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.producers.ci.webhook=github",
                "--event-receipts.producers.ci.secrets=" + SECRET)) {
            assertThat(sendPush(running)).isEqualTo(200);
            running.bean(Traffic.class).flushAndFind(Traffic.Filter.ofProducer("ci", null));

            assertThatException()
                    .isThrownBy(() -> check(running, "code=github"))
                    .withMessageContainingAll(
                            "event-receipts.producers.code.sources=urn:webhook:ci",
                            "event-receipts.producers.code.sources=urn:webhook:code");
            assertThatNoException().isThrownBy(() -> {
                check(running, "renamed=github=urn:webhook:ci");
                check(running, "renamed=github=urn:webhook:ci", "third=github");
                check(running, "account=github=urn:webhook:account");
                check(running, "shop=shopify");
                check(running, "ci=github", "second=github");
                check(running, "second=github");
            });
            if (isPostgres) {
                assertThatException()
                        .isThrownBy(() -> RunningReceiver.start(
                                        url,
                                        "--event-receipts.producers.code.webhook=github",
                                        "--event-receipts.producers.code.secrets=" + SECRET)
                                .close())
                        .withStackTraceContaining("code.sources=urn:webhook:ci");
            }

            running.bean(JdbcClient.class)
                    .sql("update event_receipts_traffic set last_at = last_at - interval '31' day")
                    .update();
            assertThatNoException().isThrownBy(() -> check(running, "code=github"));
        }
    }

    /** The id of the forwarding consumer has the producer's name in it, so the old source would not be enough. */
    @Test
    void producerWithForwardToMustKeepItsName() throws Exception {
        String url = PostgresServer.newDatabase();
        try (var running = startForwarding(url, "ci", "urn:webhook:ci")) {
            assertThat(sendPush(running)).isEqualTo(200);
            running.bean(Traffic.class).flushAndFind(Traffic.Filter.ofProducer("ci", null));
        }

        assertThatException()
                .isThrownBy(() -> startForwarding(url, "code", "urn:webhook:ci").close())
                .withStackTraceContaining("Keep the name ci");
        startForwarding(url, "code", "urn:webhook:code").close();
    }

    private static RunningReceiver startForwarding(String url, String name, String source) {
        String prefix = "--event-receipts.producers." + name;
        return RunningReceiver.start(
                url,
                prefix + ".webhook=github",
                prefix + ".secrets=" + SECRET,
                prefix + ".sources=" + source,
                prefix + ".forward-to=http://localhost:1/");
    }

    /** Runs the check of a release with these producers, each as its name, its provider and optionally its source. */
    private static void check(RunningReceiver running, String... producers) {
        Map<String, String> settings = new HashMap<>();
        for (String producer : producers) {
            String[] parts = producer.split("=", 3);
            String prefix = "producers." + parts[0];
            settings.putAll(
                    Map.of(prefix + ".name", parts[0], prefix + ".webhook", parts[1], prefix + ".secrets", SECRET));
            if (parts.length > 2) {
                settings.put(prefix + ".sources", parts[2]);
            }
        }
        var properties =
                new Binder(new MapConfigurationPropertySource(settings)).bindOrCreate("", ProducerProperties.class);
        new RenamedProviderCheck(
                        new ProducerRegistry(properties),
                        running.bean(ProducerActivity.class),
                        running.bean(ContractRegistry.class),
                        running.bean(Traffic.class),
                        running.bean(DatabaseClock.class),
                        running.bean(JdbcClient.class))
                .afterSingletonsInstantiated();
    }

    private static int sendPush(RunningReceiver running) throws Exception {
        String body = "{\"ref\":\"refs/heads/main\",\"repository\":{\"full_name\":\"acme/shop\"}}";
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        var request = HttpRequest.newBuilder(URI.create("http://localhost:" + running.port() + "/webhooks/ci"))
                .header("X-GitHub-Event", "push")
                .header("X-GitHub-Delivery", "1")
                .header("X-Hub-Signature-256", "sha256=" + HexFormat.of().formatHex(mac.doFinal(body.getBytes(UTF_8))))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
