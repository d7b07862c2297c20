package com.acme;

import com.stripe.model.Event;
import com.stripe.model.checkout.Session;
import dev.eventreceipts.WebhookListener;
import org.springframework.stereotype.Component;

/** Replaces {@link StripeController}. */
@Component
class Checkouts {

    private final Fulfilment fulfilment;

    Checkouts(Fulfilment fulfilment) {
        this.fulfilment = fulfilment;
    }

    @WebhookListener(id = "fulfil", from = "stripe", type = "checkout.session.completed", key = "subject")
    void fulfil(Event event, Session session) {
        fulfilment.fulfil(event.getId(), session);
    }
}
