package com.acme;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.WebhookListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/** Records every status that an order has had. */
@Service
class OrderHistory {

    private final JdbcTemplate jdbc;

    OrderHistory(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    record OrderChanged(String orderId, String status) {}

    @WebhookListener(
            id = "order-history",
            from = "shop",
            type = "com.acme.shop.OrderChanged",
            key = "orderId",
            order = EventOrder.STRICT)
    void add(OrderChanged change) {
        jdbc.update("insert into order_history (order_id, status) values (?, ?)", change.orderId(), change.status());
    }
}
