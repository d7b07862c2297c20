package dev.eventreceipts.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.outbound.listener.StripeEvents;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A receiver with only Stripe and GitHub as producers, the admin ada and the viewer bob. */
final class Shop implements AutoCloseable {

    static final String SECRET = "whsec_made0up0secret0for0tests";

    final RunningReceiver running;

    /** What the target billing answers. */
    volatile int billingStatus = 204;

    private final WebServer billing =
            new WebServer(exchange -> WebServer.answer(billingStatus).handle(exchange));

    Shop(String database) throws IOException {
        ContractDirectory contracts = new ContractDirectory();
        contracts.write("invoices", """
                id: book-invoices
                from: [stripe]
                types: [invoice.paid]
                accepts:
                  - { version: 1, name: "*.acacia" }
                reads:
                  - { field: customer, type: string, pointer: /data/object/customer }
                deliver-to: billing
                """);
        contracts.write("subscriptions", """
                id: extend-subscriptions
                from: [stripe]
                types: ["customer.subscription.*"]
                accepts:
                  - { version: 1, name: "*.acacia" }
                reads:
                  - { field: periodEnd, type: integer, pointer: /data/object/current_period_end }
                """);
        contracts.write("builds", "{ id: start-builds, from: [github], types: [com.github.push] }");
        running = RunningReceiver.start(
                database,
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.producers.stripe.secrets=" + SECRET,
                "--event-receipts.producers.github.secrets=" + SECRET,
                "--event-receipts.targets.billing.url=" + billing.url(),
                "--event-receipts.targets.billing.idempotent=true",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=$2a$04$Jfm9agZO2Rj5AD6RgO0jdueirOBvSWhavj64TJ.TC6Rd92effxSpW",
                "--event-receipts.operators.bob.password=$2a$04$4nXst8Xj/EoaWHN8h2Rdxuzyz53lCNWfSk7AxdhWg01V/RBf3oTpq");
    }

    String url(String path) {
        return "http://127.0.0.1:" + running.port() + path;
    }

    void payInvoice(String id) {
        sendStripe(StripeEvents.invoice(id, StripeEvents.ACACIA, "sub_1"), SECRET);
    }

    void updateSubscription(String version) {
        sendStripe(StripeEvents.subscription("customer.subscription.updated", ReceiverClient.newId(), version), SECRET);
    }

    void sendStripe(String body, String secret) {
        long now = Instant.now().getEpochSecond();
        String signature = "t=%d,v1=%s".formatted(now, sign(secret, now + "." + body));
        running.client()
                .post(
                        "/webhooks/stripe",
                        Map.of("Content-Type", "application/json", "Stripe-Signature", signature),
                        body);
    }

    void sendGitHub(String event, String secret) {
        String body = """
                {"ref":"%s","repository":{"full_name":"acme/shop"}}""".formatted(ReceiverClient.newId());
        Map<String, String> headers = Map.of(
                "Content-Type",
                "application/json",
                "X-GitHub-Event",
                event,
                "X-GitHub-Delivery",
                ReceiverClient.newId(),
                "X-Hub-Signature-256",
                "sha256=" + sign(secret, body));
        running.client().post("/webhooks/github", headers, body);
    }

    static String sign(String secret, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        running.close();
        billing.close();
    }
}
