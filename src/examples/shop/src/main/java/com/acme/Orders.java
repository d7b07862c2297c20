package com.acme;

import dev.eventreceipts.WebhookListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/** Sends a parcel for each order that has been paid. */
@Service
class Orders {

    private final JdbcTemplate jdbc;

    Orders(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    record Checkout(String clientReferenceId, Customer customerDetails) {}

    record Customer(String email) {}

    @WebhookListener(
            id = "ship-orders",
            from = "stripe",
            type = {"checkout.session.completed", "checkout.session.async_payment_succeeded"},
            versions = "*",
            when = {"/data/object/mode=payment", "/data/object/payment_status=paid"})
    void ship(Checkout checkout) {
        String sql = "insert into parcel select id, ? from orders where id = ?";
        if (jdbc.update(sql, checkout.customerDetails().email(), checkout.clientReferenceId()) == 0) {
            throw new IllegalStateException("no such order yet"); // the event is retried
        }
    }
}
