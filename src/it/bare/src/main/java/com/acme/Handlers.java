package com.acme;

import dev.eventreceipts.EventHandler;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

@Configuration
class Handlers {

    @Bean
    EventHandler invoices(JdbcTemplate jdbc) {
        return (receipt, event) -> {
            if (receipt.projection().get("status").asString().equals("paid")) {
                jdbc.update("insert into invoice (order_id) values (?)", event.getSubject());
            }
        };
    }
}
