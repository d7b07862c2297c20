package dev.eventreceipts.standalone;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Two listeners that insert a row for each event. {@code PgBouncerFaultTests} enables them. */
@Component
@Profile("booking")
class BookingListeners {

    private final JdbcTemplate jdbc;

    BookingListeners(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
        jdbc.execute("create table if not exists booking (listener text not null, event text not null)");
    }

    @WebhookListener(id = "book-unordered", type = "booking")
    void unordered(Receipt receipt) {
        book(receipt);
    }

    @WebhookListener(id = "book-ordered", type = "booking", key = "subject")
    void ordered(Receipt receipt) {
        book(receipt);
    }

    private void book(Receipt receipt) {
        jdbc.update("insert into booking values (?, ?)", receipt.consumer(), receipt.eventId());
    }
}
