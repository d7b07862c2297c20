package com.acme;

import com.stripe.model.checkout.Session;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The service that both the controller and the listener call. */
@Service
class Fulfilment {

    private final JdbcTemplate jdbc;

    Fulfilment(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Transactional
    public void fulfil(String eventId, Session session) {
        if (jdbc.update("insert into handled_stripe_event values (?) on conflict do nothing", eventId) == 0) {
            return; // the controller or the listener has handled this event
        }
        String orderId = session.getMetadata().get("order_id");
        if (jdbc.update("insert into parcel select id from orders where id = ?", orderId) == 0) {
            throw new IllegalStateException("Order " + orderId + " does not exist yet");
        }
    }
}
