package listener;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Inserts a row for each paid invoice; with the profile "keys", one at a time for each customer. */
@SpringBootApplication
public class Payments {

    private static final String INSERT =
            "insert into payment (event_id, invoice, customer, amount) values (?, ?, ?, ?)";

    record Invoice(String id, String customer, long amountPaid) {}

    @Component
    @Profile("!keys")
    record Unordered(JdbcTemplate jdbc) {

        @WebhookListener(id = "payments", from = "stripe", type = "invoice.paid", versions = "*.basil")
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

    public static void main(String[] args) {
        SpringApplication.run(Payments.class, args);
    }
}
