package com.acme;

import dev.eventreceipts.At;
import dev.eventreceipts.WebhookListener;
import org.springframework.jdbc.core.JdbcTemplate;

/** The listeners of the shop that the manual's pictures show. */
public class BackOffice {

    record Order(String orderId, @At("/customer/id") String customerId, long totalCents) {}

    record Invoice(String id, long amountPaid) {}

    record Goods(String article, int quantity) {}

    private final JdbcTemplate jdbc;

    BackOffice(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @WebhookListener(id = "ship-orders", from = "checkout", type = "com.acme.checkout.order.placed")
    void ship(Order order) {
        jdbc.update("insert into parcel values (?, ?)", order.orderId(), order.customerId());
    }

    @WebhookListener(id = "book-invoices", from = "stripe", type = "invoice.paid", versions = "*")
    void book(Invoice invoice) {
        jdbc.update("insert into booking values (?, ?)", invoice.id(), invoice.amountPaid());
    }

    @WebhookListener(id = "count-stock", from = "warehouse", type = "com.acme.warehouse.goods.arrived")
    void count(Goods goods) {
        jdbc.update("insert into stock_entry values (?, ?)", goods.article(), goods.quantity());
    }
}
