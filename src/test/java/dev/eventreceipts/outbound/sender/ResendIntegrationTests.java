package dev.eventreceipts.outbound.sender;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A contract has converted an amount with a wrong factor, and its targets get the projection. */
@Tag("slow")
class ResendIntegrationTests {

    private static final List<String> TARGETS = List.of("url", "handler");

    private final ContractDirectory contracts = new ContractDirectory();
    private final List<String> effects = new CopyOnWriteArrayList<>();

    @Test
    void resendHasTheValuesOfTheActiveResultVersionIfTheEventStillFits() throws IOException {
        declare(1, "/amount", 10);
        EventHandler handler = (receipt, _) ->
                effects.add("handler %s in %s".formatted(receipt.projection().path("cents"), receipt.resultVersion()));
        try (WebServer url = new WebServer(exchange -> {
                    JsonNode receipt = JsonMapper.shared()
                            .readTree(exchange.getRequestBody().readAllBytes());
                    effects.add(
                            "url %s in %s".formatted(receipt.at("/projection/cents"), receipt.path("resultVersion")));
                    WebServer.answer(200).handle(exchange);
                });
                RunningReceiver receiver = RunningReceiver.start(
                        PostgresServer.newDatabase(),
                        beans -> beans.registerBean("handler", EventHandler.class, () -> handler),
                        "--event-receipts.contracts=" + contracts.path(),
                        "--event-receipts.targets.url.url=" + url.url(),
                        "--event-receipts.targets.url.idempotent=true",
                        "--event-receipts.targets.url.send=receipt")) {
            ReceiverClient client = receiver.client();
            client.post("/events", EventBuilder.order().type("paid").headers(), "{\"amount\": 7}");
            awaitEffects(client, "70 in 1");

            declare(2, "/amount", 100);
            assertThat(resend(receiver, 1))
                    .map(result -> result.at("/rejected"))
                    .containsExactly("0", "0");
            awaitEffects(client, "700 in 2");
            assertThat(findLastCodes(client)).containsExactly("", "");

            declare(3, "/total", 100);
            assertThat(resend(receiver, 2))
                    .map(result -> result.at("/rejected"))
                    .containsExactly("1", "1");
            awaitEffects(client, "70 in 1");
            assertThat(findLastCodes(client)).containsExactly("former-values", "former-values");

            assertThat(client.get("/receipts").items())
                    .extracting(receipt -> receipt.at("/projection/cents").asInt())
                    .containsExactly(70, 70);
        }
    }

    private void declare(int resultVersion, String pointer, int factor) {
        TARGETS.forEach(target -> contracts.write(target, """
                id: to-%1$s
                types: [paid]
                result-version: %2$s
                accepts: [{ version: 1, adapt: [{ field: cents, pointer: %3$s, multiply: %4$s }] }]
                reads: [{ field: cents, type: integer }]
                deliver-to: %1$s""".formatted(target, resultVersion, pointer, factor)));
    }

    private static List<Response> resend(RunningReceiver receiver, int resultVersion) {
        ContractDirectory.reload(receiver.bean(ContractRegistry.class));
        return TARGETS.stream()
                .map(target -> "/messages/resend?consumer=to-%s&resultVersion=%s".formatted(target, resultVersion))
                .map(path -> receiver.client().postJson(path, """
                        {"reason": "wrong factor", "processAgain": true}"""))
                .toList();
    }

    private static List<String> findLastCodes(ReceiverClient client) {
        return client.get("/messages?outcome=delivered")
                .items()
                .valueStream()
                .map(message -> message.at("/history/0/code").asString(""))
                .toList();
    }

    private void awaitEffects(ReceiverClient client, String expected) {
        await().until(() ->
                effects.size() == 2 && client.get("/backlogs").items().isEmpty());
        assertThat(effects).containsExactlyInAnyOrder("url " + expected, "handler " + expected);
        effects.clear();
    }
}
