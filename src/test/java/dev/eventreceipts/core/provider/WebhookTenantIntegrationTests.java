package dev.eventreceipts.core.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;

/** Webhooks of producers that have a secret for each tenant. */
@Tag("slow")
class WebhookTenantIntegrationTests extends AbstractWebhookIntegrationTests {

    @Test
    void tenantsShareNeitherSecretsNorIds() throws Exception {
        String body = subscription("2025-02-24.acacia", "{\"current_period_end\":1}");

        assertThat(stripe("accounts/acme", "secret-of-acme", body).line()).isEqualTo(RECORDED);
        assertThat(stripe("accounts/acme/", "secret-of-acme", body).line()).isEqualTo(DUPLICATE);
        assertThat(stripe("accounts/b.example", "secret-of-acme", body).status())
                .isEqualTo(401);
        assertThat(stripe("accounts/b.example", "secret-of-b.example", body).line())
                .isEqualTo(RECORDED);
        assertThat(stripe("stripe/acme", "whsec_new-secret", body).status()).isEqualTo(404);

        assertThat(ada.get("/receipts?id=" + id).body().findValuesAsString("source"))
                .containsExactly("urn:webhook:accounts/b.example", "urn:webhook:accounts/acme");
        assertThat(ada.get("/receipts?source=urn:webhook:accounts/b.example").items())
                .hasSize(1);
        assertThat(running.bean(Traffic.class)
                        .flushAndFind(new Traffic.Filter(null, "accounts", null, null, null, null, null)))
                .extracting(row -> row.kind().source())
                .containsOnly("urn:webhook:accounts/*");
        assertThat(ada.get("/actuator/prometheus").text()).doesNotContain("b.example");
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "subject"})
    void erasureInTheSourceOfOneTenantLeavesTheOthersAlone(String criterion) throws Exception {
        String customer = "cus_" + id;
        String paid = subscription("2025-02-24.acacia", "{\"current_period_end\":1,\"id\":\"" + customer + "\"}");
        // One body is not JSON, and the other has no type.
        String invalid = criterion.equals("text")
                ? customer
                : paid.replace("\"type\"", "\"kind\"").replace(id + "\",", "other\",");
        List<String> rejections = new ArrayList<>();
        for (String tenant : List.of("a-" + criterion, "b-" + criterion)) {
            assertThat(stripe("accounts/" + tenant, "secret-of-" + tenant, paid).line())
                    .isEqualTo(RECORDED);
            rejections.add(
                    stripe("accounts/" + tenant, "secret-of-" + tenant, invalid).at("/rejection"));
        }
        ada.postJson(rejections.get(1) + "/dismiss", "{\"reason\":\"asked by " + customer + "\"}");

        Response started = ada.postJson("/erasures", """
                {"%s":"%s","source":"urn:webhook:accounts/a-%1$s","reason":"deleted"}""".formatted(criterion, customer));

        assertThat(started.status()).as(started.text()).isEqualTo(202);
        await().until(() -> ada.get(started.at("/href")).at("/state").equals("finished"));
        assertThat(ada.get(started.at("/href")).body().path("counts").toString())
                .isEqualTo("""
                        {"events":1,"undeliveredMessages":0,"rejections":1,"openRejections":1,"quotes":0}""");
        assertThat(rejections).map(path -> ada.get(path).status()).containsExactly(404, 200);
        assertThat(ada.get("/receipts?subject=" + customer).body().findValuesAsString("source"))
                .containsExactly("urn:webhook:accounts/b-" + criterion);
    }

    @Test
    void tenantCannotPutALinkIntoAnIncident() throws Exception {
        String body = subscription("pay.example/renew", "{}").replace("updated", "pay.example/renew");

        assertThat(stripe("accounts/acme", "secret-of-acme", body).at("/reason"))
                .isEqualTo("schema-version-not-accepted");

        stopWaitingForCopies();
        assertThat(ada.get("/incidents").items().valueStream())
                .map(incident -> incident.path("title").asString()
                        + incident.path("detail").asString())
                .anyMatch(text -> text.contains("schema version (not shown) from accounts"))
                .noneMatch(text -> text.contains("pay.example"));
    }

    @Test
    void wrongSecretOfATenantWhoHasHadAValidRequestIsAWarningUntilItIsDismissed() throws Exception {
        String body = subscription("2025-02-24.acacia", "{}");
        stripe("accounts/a-rotated", "secret-of-a-rotated", body);
        stripe("accounts/a-attacked", "secret-of-a-attacked", body);
        running.bean(ProducerActivity.class).run();

        for (int request = 0; request < 3; request++) {
            for (String tenant : List.of("a-rotated", "a-attacked", "a-never-valid")) {
                assertThat(stripe("accounts/" + tenant, "another", body).status())
                        .isEqualTo(401);
            }
        }
        stripe("accounts/a-attacked", "secret-of-a-attacked", body);
        running.bean(ProducerActivity.class).run();
        running.bean(JdbcTemplate.class)
                .update("update event_receipts_producer set failure_from = failure_from - interval '1' minute");

        await().untilAsserted(() -> assertThat(findSecretIncidents())
                .map(each -> each.path("severity").asString() + ": "
                        + each.path("title").asString())
                .containsExactly("warning: A wrong secret has blocked events from the tenant accounts/a-rotated"));
        stripe("accounts/a-rotated", "secret-of-a-rotated", body);
        await().until(() ->
                findSecretIncidents().getFirst().path("detail").asString().startsWith("Valid requests"));

        String incident =
                "/incidents/" + findSecretIncidents().getFirst().path("id").asString();
        assertThat(ada.postJson(incident + "/dismiss", """
                {"reason": "redelivered"}""").status()).isEqualTo(200);
        await().until(() -> findSecretIncidents().isEmpty());
    }

    private static List<JsonNode> findSecretIncidents() {
        return ada.get("/incidents")
                .items()
                .valueStream()
                .filter(incident -> incident.path("kind").asString().equals("secret-mismatch"))
                .toList();
    }

    @Test
    void unknownTenantLooksLikeAWrongSignature() throws Exception {
        String wrong = stripe("accounts/acme", "guess", "{}").at("/detail");

        for (String tenant : List.of("", "/unknown", "/a%20b", "/a:b", "/" + "a".repeat(101))) {
            Response response = stripe("accounts" + tenant, "secret-of-" + tenant.replace("/", ""), "{}");

            assertThat(response.status()).isEqualTo(401);
            assertThat(response.at("/detail")).isEqualTo(wrong);
        }
        assertThat(post("/webhooks/accounts/unknown", "{}").at("/detail"))
                .isEqualTo(post("/webhooks/accounts/acme", "{}").at("/detail"));
    }

    @Test
    void tenantsSecretThatIsNullOrEasyToGuessVerifiesNothing() throws Exception {
        for (String secret : List.of("x", "whsec_", "changeme")) {
            assertThat(stripe("accounts/invalid-" + secret, secret, "{}").status())
                    .isEqualTo(401);
        }
    }

    @Test
    void webhookMustBeSentAgainIfTheTenantsSecretsCannotBeFound(CapturedOutput log) throws Exception {
        Response response = stripe("accounts/failing", "secret-of-failing", "{}");

        assertThat(response.line()).isEqualTo("503  secrets-unavailable");
        assertThat(response.headers()).containsKey("Retry-After");
        assertThat(response.text()).doesNotContain("table");
        assertThat(log).contains("the table of accounts is away");
    }

    @Test
    void replayOfARejectionKeepsItsTenant() throws Exception {
        Response rejected = stripe("accounts/acme", "secret-of-acme", """
                {"id":"%s","type":"tenant.moved"}""".formatted(id));
        contracts.write(
                "moves",
                "{ id: moves@1, from: [accounts], types: [tenant.moved], when: [tenant=acme], reads: [{ field: type, type: string }] }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        Response replayed = ada.post(rejected.at("/rejection") + "/replay", Map.of(), "");

        assertThat(replayed.at("/event/source")).isEqualTo("urn:webhook:accounts/acme");
        assertThat(replayed.at("/receipts/0/projection/type")).isEqualTo("tenant.moved");
    }

    @Test
    void tenantsAddressIsSignedAndCanBeVerified() {
        String body = """
                {"event_id":"1","type":"payment.updated"}""";
        String signature = base64Signature("secret-of-acme", "https://hooks.example/webhooks/tills/acme" + body);
        String meta = "/webhooks/pages/acme?hub.mode=subscribe&hub.challenge=123&hub.verify_token=";

        assertThat(post("/webhooks/tills/acme", body, "x-square-hmacsha256-signature", signature)
                        .line())
                .isEqualTo(RECORDED);
        assertThat(running.client().get(meta + "chosen").text()).isEqualTo("123");
        assertThat(running.client().get(meta + "guess").status()).isEqualTo(401);
    }
}
