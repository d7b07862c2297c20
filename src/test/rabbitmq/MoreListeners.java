package com.acme;

import dev.eventreceipts.WebhookListener;
import org.springframework.stereotype.Component;

/**
 * Is added to the example, because the receiver takes longer to stop without a database if it has several listeners.
 */
@Component
class MoreListeners {

    @WebhookListener(id = "refunds", from = "shop", type = "com.acme.shop.OrderRefunded")
    void refund() {}

    @WebhookListener(id = "returns", from = "shop", type = "com.acme.shop.OrderReturned")
    void takeBack() {}
}
