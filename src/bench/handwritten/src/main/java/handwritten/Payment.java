package handwritten;

import java.io.Serializable;
import org.springframework.jdbc.core.JdbcTemplate;

/** The row that each event causes. */
record Payment(String eventId, String invoice, String customer, long amount) implements Serializable {

    void insert(JdbcTemplate jdbc) {
        jdbc.update(
                "insert into payment (event_id, invoice, customer, amount) values (?, ?, ?, ?)",
                eventId,
                invoice,
                customer,
                amount);
    }
}
