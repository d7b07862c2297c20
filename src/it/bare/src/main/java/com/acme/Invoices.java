package com.acme;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.Receipt;
import io.cloudevents.CloudEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

@Component("invoices")
record Invoices(JdbcTemplate jdbc) implements EventHandler {

    @Override
    public void handle(Receipt receipt, CloudEvent event) {
        jdbc.update("insert into invoice (order_id) values (?)", event.getSubject()); // exactly once
    }
}
