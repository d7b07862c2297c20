package listener;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Inserts a row for each paid invoice; with the profile "keys", one at a time for each customer, and with "batches",
 * many at once. The profile "concurrent" only raises the concurrency and the size of the connection pool.
 */
@SpringBootApplication
public class Payments {

    private static final String INSERT =
            "insert into payment (event_id, invoice, customer, amount) values (?, ?, ?, ?)";

    record Invoice(String id, String customer, long amountPaid) {}

    @Component
    @Profile("!keys & !batches")
    record Unordered(JdbcTemplate jdbc) {

        @WebhookListener(
                id = "payments",
                from = "stripe",
                type = "invoice.paid",
                versions = "*.basil",
                concurrency = "${payments.concurrency:}")
        void book(Invoice invoice, Receipt receipt) {
            jdbc.update(INSERT, receipt.eventId(), invoice.id(), invoice.customer(), invoice.amountPaid());
        }
    }

    @Component
    @Profile("keys")
    record Ordered(JdbcTemplate jdbc) {

        @WebhookListener(
                id = "payments",
                from = "stripe",
                type = "invoice.paid",
                versions = "*.basil",
                key = "customer")
        void book(Invoice invoice, Receipt receipt) {
            jdbc.update(INSERT, receipt.eventId(), invoice.id(), invoice.customer(), invoice.amountPaid());
        }
    }

    @Component
    @Profile("batches")
    record Batched(JdbcTemplate jdbc) {

        private static final String INSERT_ALL = """
                insert into payment (event_id, invoice, customer, amount)
                select * from unnest(?::text[], ?::text[], ?::text[], ?::bigint[])""";

        @WebhookListener(
                id = "payments",
                from = "stripe",
                type = "invoice.paid",
                versions = "*.basil",
                batchSize = "200")
        void book(List<Invoice> invoices, List<Receipt> receipts) {
            jdbc.update(
                    INSERT_ALL,
                    receipts.stream().map(Receipt::eventId).toArray(String[]::new),
                    invoices.stream().map(Invoice::id).toArray(String[]::new),
                    invoices.stream().map(Invoice::customer).toArray(String[]::new),
                    invoices.stream().mapToLong(Invoice::amountPaid).toArray());
        }
    }

    public static void main(String[] args) {
        SpringApplication.run(Payments.class, args);
    }
}
