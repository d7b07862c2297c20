package dev.eventreceipts.support.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.stripe.net.Webhook;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The basic access rules over HTTP, which every build checks. {@link SecurityIntegrationTests} has the details. */
class AccessTests {

    private static final String SECRET = "whsec_made-up-secret";

    private static RunningReceiver running;
    private static ReceiverClient client;

    @BeforeAll
    static void start() {
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--spring.config.additional-location=classpath:secured.yaml",
                "--event-receipts.producers.stripe.secrets=" + SECRET);
        client = running.client();
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @Test
    void wrongTokenIsRejected() {
        assertThat(sendWithToken("wrong-token")).isEqualTo(401);
        assertThat(sendWithToken("shop-token")).isEqualTo(201);
    }

    @Test
    void wrongSignatureIsRejected() throws Exception {
        assertThat(sendSignedWith("whsec_wrong-secret")).isEqualTo(401);
        assertThat(sendSignedWith(SECRET)).isEqualTo(200);
    }

    @Test
    void viewerMayRead() {
        assertThat(client.asOperator("bob").get("/receipts").status()).isEqualTo(200);
        assertThat(client.get("/receipts").status()).isEqualTo(401);
    }

    @Test
    void viewerMayNotStartAReplay() {
        String replay = "{\"rejections\":{}}";

        assertThat(client.asOperator("bob").postJson("/replays", replay).status())
                .isEqualTo(403);
        assertThat(client.asOperator("ada").postJson("/replays", replay).status())
                .isEqualTo(202);
    }

    private static int sendWithToken(String token) {
        Map<String, String> headers =
                EventBuilder.order().source("urn:checkout:shop:1").headers();
        return client.as("Bearer " + token)
                .post("/events", headers, ReceiverClient.data(1, "paid"))
                .status();
    }

    private static int sendSignedWith(String secret) throws Exception {
        String body = """
                {"id":"evt_1","type":"invoice.paid"}""";
        long now = Instant.now().getEpochSecond();
        String signature = "t=" + now + ",v1=" + Webhook.Util.computeHmacSha256(secret, now + "." + body);
        return client.post(
                        "/webhooks/stripe",
                        Map.of("Content-Type", "application/json", "Stripe-Signature", signature),
                        body)
                .status();
    }
}
