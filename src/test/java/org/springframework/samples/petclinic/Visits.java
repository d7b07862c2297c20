package org.springframework.samples.petclinic;

import dev.eventreceipts.WebhookListener;

/** A bean in the package of Spring's Petclinic, where many people try a library first. */
public class Visits {

    @WebhookListener(id = "pay-visits", from = "stripe", type = "invoice.paid", versions = "*")
    void pay() {}
}
