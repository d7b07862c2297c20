package com.acme;

import dev.eventreceipts.WebhookListener;
import io.cloudevents.CloudEvent;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.util.Assert;

/** Counts the goods that arrive at the warehouse. */
@Profile("!batches")
@Service
class Stock {

    private final JdbcTemplate jdbc;

    Stock(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    record Goods(String article, int quantity) {
        Goods {
            Assert.isTrue(quantity > 0, "quantity must be positive");
        }
    }

    @WebhookListener(id = "count-stock", from = "warehouse", type = "com.acme.goods.arrived")
    void count(Goods goods, CloudEvent event) {
        jdbc.update("insert into stock_entry values (?, ?, ?)", event.getSubject(), goods.article(), goods.quantity());
    }
}
