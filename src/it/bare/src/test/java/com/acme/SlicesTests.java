package com.acme;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.EventReceipts;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.ApplicationContext;

/** Tests of one layer start without the receiver, although the application has settings for it. */
class SlicesTests {

    private static final String SETTINGS = "event-receipts.contracts=classpath:contracts";

    @Nested
    @WebMvcTest(properties = SETTINGS)
    class Controllers {

        @Test
        void receiverIsOff(ApplicationContext application) {
            assertThat(application.getBeanNamesForType(EventReceipts.class)).isEmpty();
        }
    }

    @Nested
    @DataJpaTest(properties = SETTINGS)
    class Repositories {

        @Test
        void receiverIsOff(ApplicationContext application) {
            assertThat(application.getBeanNamesForType(EventReceipts.class)).isEmpty();
        }
    }
}
