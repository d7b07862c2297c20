package com.acme;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.util.Assert;

/** Counts the goods that arrive at the warehouse. */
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
    void count(Goods goods, Receipt receipt) {
        jdbc.update("insert into stock_entry values (?, ?, ?)", receipt.eventId(), goods.article(), goods.quantity());
    }

    record GoodsV2(String article, int boxes, int perBox) {}

    @WebhookListener(id = "count-stock", from = "warehouse", type = "com.acme.goods.arrived", versions = "2")
    void count(GoodsV2 goods, Receipt receipt) {
        count(new Goods(goods.article(), goods.boxes() * goods.perBox()), receipt);
    }
}
