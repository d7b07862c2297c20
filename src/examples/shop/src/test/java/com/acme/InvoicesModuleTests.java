package com.acme;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.test.WebhookTester;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;

/** Starts one part of the shop with all of the shop's properties, as a module test of Spring Modulith does. */
@SpringBootTest(classes = InvoicesModuleTests.InvoicesModule.class)
class InvoicesModuleTests {

    @EnableAutoConfiguration
    @Import({Invoices.class, Books.class, Returns.Tenants.class}) // The JPA entity needs the tenant resolver.
    static class InvoicesModule {}

    @Autowired
    ApplicationContext context;

    @Autowired
    WebhookTester webhooks;

    @Test
    void moduleWorksWithoutTheListenerWhoseTimeoutIsConfigured() {
        assertThat(context.getEnvironment().getProperty("shop.returns.timeout")).isEqualTo("30s");
        assertThat(context.getBeanNamesForType(Returns.class)).isEmpty();

        assertThat(webhooks.send("stripe", """
                {"id": "evt_1", "type": "invoice.paid",
                 "data": {"object": {"id": "in_1", "customer": "cus_1", "amount_paid": 1200}}}""")).isDeliveredTo("book-invoices");
    }
}
