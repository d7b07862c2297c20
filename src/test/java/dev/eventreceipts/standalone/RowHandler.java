package dev.eventreceipts.standalone;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.Receipt;
import io.cloudevents.CloudEvent;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Inserts a row for each event. {@code OutboxFaultTests} enables this handler. */
@Component("rows")
@Profile("faults")
class RowHandler implements EventHandler {

    private final JdbcTemplate jdbc;

    RowHandler(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Override
    public void handle(Receipt receipt, CloudEvent event) {
        jdbc.update("insert into handled values (?)", receipt.id());
    }
}
