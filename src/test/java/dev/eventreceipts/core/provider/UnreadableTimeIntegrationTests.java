package dev.eventreceipts.core.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A webhook's time without an offset, for a consumer that skips outdated events and for two that do not need it. */
@Tag("slow")
class UnreadableTimeIntegrationTests {

    private final String database = PostgresServer.newDatabase();
    private final ContractDirectory contracts = new ContractDirectory();
    private final List<String> states = new CopyOnWriteArrayList<>();

    @Test
    void latestRejectsTheEventUntilTheDefinitionHasAnOffset() throws IOException {
        declare("latest", "mode: latest", "deliver-to: states");
        declare("counted", "mode: latest, by: revision", "");
        declare("all", "mode: one-at-a-time", "");
        try (WebServer target = new WebServer(exchange -> {
            states.add(exchange.getRequestHeaders().getFirst("ce-id"));
            WebServer.answer(200).handle(exchange);
        })) {
            String older;
            try (RunningReceiver receiver = start(target, "{/at}")) {
                ReceiverClient operator = receiver.client().asOperator("ada");
                send(receiver, "newer", "2026-03-01T09:02:00.000");
                send(receiver, "older", "2026-03-01T09:01:00.000");

                JsonNode rejections = operator.get("/rejections").items();
                assertThat(rejections).hasSize(2).allSatisfy(rejection -> {
                    assertThat(rejection.path("consumer").asString()).isEqualTo("latest");
                    assertThat(rejection.at("/violations/0/detail").asString()).contains("append that to webhook.time");
                });
                assertThat(operator.get("/receipts").items()).hasSize(4);
                older = rejections.at("/0/id").asString();
            }
            try (RunningReceiver receiver = start(target, "{/at}Z")) {
                ReceiverClient operator = receiver.client().asOperator("ada");
                send(receiver, "newer", "2026-03-01T09:02:00.000");
                await().until(() -> states.contains("newer"));

                String receipt = operator.postJson("/rejections/" + older + "/replay", "{}")
                        .at("/receipts/0/id");

                await().until(() ->
                        operator.get("/messages/" + receipt).at("/outcome").equals("superseded"));
                assertThat(states).containsExactly("newer");

                send(receiver, "with-offset", "2026-03-01T11:03:00+02:00");
                await().until(() -> states.contains("with-offset"));
            }
        }
    }

    /** Razorpay's definition gives some events no time in this way. */
    @Test
    void templateThatYieldsNothingIsNoUnreadableTime() throws IOException {
        declare("latest", "mode: latest", "");
        try (WebServer target = new WebServer(WebServer.answer(200));
                RunningReceiver receiver = start(target, "[{/missing}]")) {
            send(receiver, "first", "");

            assertThat(receiver.client().asOperator("ada").get("/receipts").items())
                    .hasSize(1);
        }
    }

    @Test
    void timeThatIsAnObjectOrAListIsUnreadable() throws IOException {
        declare("latest", "mode: latest", "");
        try (WebServer target = new WebServer(WebServer.answer(200));
                RunningReceiver receiver = start(target, "{/at}")) {
            for (String time : List.of("{\"seconds\": 1}", "[2026, 3, 1]", "null")) {
                String json = """
                        {"id": "%s", "type": "changed", "at": %s, "contact": "c", "revision": 1}""".formatted(time.length(), time);
                receiver.receipts().receive("crm", Map.of(), json.getBytes(StandardCharsets.UTF_8));
            }

            ReceiverClient operator = receiver.client().asOperator("ada");
            assertThat(operator.get("/rejections?reason=invalid-data-time").items())
                    .hasSize(2);
            assertThat(operator.get("/receipts").items()).hasSize(1);
        }
    }

    private void declare(String id, String order, String target) {
        contracts.write(id, """
                id: %s
                from: [crm]
                types: [changed]
                reads: [{ field: contact, type: string }, { field: revision, type: integer }]
                order: { key: contact, %s }
                %s
                """.formatted(id, order, target));
    }

    private RunningReceiver start(WebServer target, String time) {
        return RunningReceiver.start(
                database,
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.producers.crm.in-process=true",
                "--event-receipts.producers.crm.webhook.id={/id}",
                "--event-receipts.producers.crm.webhook.time=" + time,
                "--event-receipts.targets.states.url=" + target.url(),
                "--event-receipts.targets.states.idempotent=true");
    }

    private static void send(RunningReceiver receiver, String id, String time) {
        String json = """
                {"id": "%s", "type": "changed", "at": "%s", "contact": "c", "revision": 1}""".formatted(id, time);
        receiver.receipts().receive("crm", Map.of(), json.getBytes(StandardCharsets.UTF_8));
    }
}
