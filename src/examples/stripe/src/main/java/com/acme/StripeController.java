package com.acme;

import com.stripe.exception.SignatureVerificationException;
import com.stripe.model.Event;
import com.stripe.model.checkout.Session;
import com.stripe.net.Webhook;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** The hand-written controller that {@link Checkouts} replaces. */
@Profile("!receiver")
@RestController
class StripeController {

    private final Fulfilment fulfilment;
    private final String secret;

    StripeController(Fulfilment fulfilment, @Value("${STRIPE_WEBHOOK_SECRET}") String secret) {
        this.fulfilment = fulfilment;
        this.secret = secret;
    }

    @PostMapping("/api/stripe")
    void receive(@RequestBody String body, @RequestHeader("Stripe-Signature") String signature)
            throws SignatureVerificationException {
        Event event = Webhook.constructEvent(body, signature, secret);
        if (event.getType().equals("checkout.session.completed")) {
            var session =
                    (Session) event.getDataObjectDeserializer().getObject().orElseThrow();
            fulfilment.fulfil(event.getId(), session);
        }
    }
}
