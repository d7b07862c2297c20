package handwritten;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The simplest right thing: the event and its row in one transaction, before the answer. The provider retries. With a
 * {@link PaymentQueue}, that transaction adds a task instead of the row.
 */
@Profile("stripe")
@RestController
class StripeController {

    private static final Pattern SIGNATURE = Pattern.compile("t=(\\d{1,12}),v1=([0-9a-f]{64})");

    private final JdbcTemplate jdbc;
    private final TransactionTemplate transactions;
    private final JsonMapper json;
    private final SecretKeySpec key;
    private final Optional<PaymentQueue> queue;

    StripeController(
            DataSource database,
            JsonMapper json,
            @Value("${WEBHOOK_SECRET}") String secret,
            Optional<PaymentQueue> queue) {
        this.queue = queue;
        this.jdbc = new JdbcTemplate(database);
        this.transactions = new TransactionTemplate(new JdbcTransactionManager(database)); // without the cost of JPA
        jdbc.execute("""
                create table stripe_event (id text primary key, type text not null,
                    received_at timestamptz not null default now(), payload text not null)""");
        this.json = json;
        this.key = new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256");
    }

    @PostMapping("/webhooks/stripe")
    ResponseEntity<Void> receive(@RequestHeader("Stripe-Signature") String signature, @RequestBody byte[] body)
            throws GeneralSecurityException {
        if (!isSigned(signature, body)) {
            return ResponseEntity.status(401).build();
        }
        JsonNode event = json.readTree(body);
        JsonNode invoice = event.at("/data/object");
        String id = event.get("id").asString();
        transactions.executeWithoutResult(status -> {
            int inserted = jdbc.update(
                    "insert into stripe_event (id, type, payload) values (?, ?, ?) on conflict do nothing",
                    id,
                    event.get("type").asString(),
                    new String(body, UTF_8));
            if (inserted == 1) {
                var payment = new Payment(
                        id,
                        invoice.get("id").asString(),
                        invoice.get("customer").asString(),
                        invoice.get("amount_paid").asLong());
                queue.ifPresentOrElse(tasks -> tasks.add(payment), () -> payment.insert(jdbc));
            }
        });
        return ResponseEntity.ok().build();
    }

    private boolean isSigned(String header, byte[] body) throws GeneralSecurityException {
        Matcher parts = SIGNATURE.matcher(header);
        if (!parts.lookingAt() || Math.abs(Instant.now().getEpochSecond() - Long.parseLong(parts.group(1))) > 300) {
            return false;
        }
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(key);
        mac.update((parts.group(1) + ".").getBytes(UTF_8));
        return MessageDigest.isEqual(mac.doFinal(body), HexFormat.of().parseHex(parts.group(2)));
    }
}
