package dev.eventreceipts.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * An invented webhook of 4 KB in the form of Stripe's {@code invoice.paid}.
 *
 * @param request the whole HTTP request; its signature is valid for five minutes
 * @param status the status with which it must be answered
 */
@SuppressWarnings("ArrayRecordComponent")
record Webhook(String eventId, byte[] request, int status) {

    static final String SECRET = "whsec_Zq81kTn4vXc7LmB2pRw9HdY5sJe3GfA6";

    static final String TOKEN = "shop-token-for-the-samples";
    static final String HASH_OF_TOKEN = "a1af48b70a83e02c9f426754d3461431f6459db53e00bc77f1b197d9daacbcf5";

    private static final String REQUEST = """
            POST %s HTTP/1.1\r
            Host: localhost\r
            Content-Type: application/json; charset=utf-8\r
            Stripe-Signature: t=%s,v1=%s\r
            Content-Length: %d\r
            \r
            %s""";

    /** New events, each about a random one of the customers. */
    static List<Webhook> create(String path, int count, int customers) throws IOException, GeneralSecurityException {
        String now = Long.toString(Instant.now().getEpochSecond());
        String template =
                Files.readString(Path.of("src/bench/invoice-paid.json")).replace("$now", now);
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        List<Webhook> webhooks = new ArrayList<>();
        while (webhooks.size() < count) {
            String id = "evt_" + UUID.randomUUID();
            String body = template.replace("$event", id)
                    .replace("$invoice", "in_" + UUID.randomUUID())
                    .replace("$customer", "cus_" + ThreadLocalRandom.current().nextInt(customers));
            String signature = HexFormat.of().formatHex(mac.doFinal((now + "." + body).getBytes(UTF_8)));
            String request = REQUEST.formatted(path, now, signature, body.length(), body);
            webhooks.add(new Webhook(id, request.getBytes(UTF_8), 200));
        }
        return webhooks;
    }

    /** A CloudEvent like the README's first one, in binary mode. */
    static Webhook createCloudEvent(String path, String id, int schemaVersion, int status) {
        String request = """
                POST %2$s HTTP/1.1\r
                Host: localhost\r
                Content-Type: application/json\r
                ce-specversion: 1.0\r
                ce-id: %1$s\r
                ce-source: urn:checkout:orders\r
                ce-type: com.example.order.status.changed\r
                ce-subject: order-%1$.8s\r
                Content-Length: 62\r
                \r
                {"schemaVersion":%3$s,"orderId":"order-%1$.8s","status":"paid"}""";
        return new Webhook(id, request.formatted(id, path, schemaVersion).getBytes(UTF_8), status);
    }
}
