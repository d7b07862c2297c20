package com.acme;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.EventReceipts;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;

/** Spring's Petclinic has tests that leave the database out, and still read the application's settings. */
@SpringBootTest(properties = "event-receipts.producers.stripe.secrets=${STRIPE_WEBHOOK_SECRET}")
class WithoutDatabaseTests {

    @Test
    void receiverStaysOffDespiteItsSettings(ApplicationContext application) {
        assertThat(application.getBeanNamesForType(EventReceipts.class)).isEmpty();
    }
}
