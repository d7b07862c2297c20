package dev.eventreceipts.outbound.listener;

import static dev.eventreceipts.outbound.listener.StripeEvents.BASIL;
import static dev.eventreceipts.outbound.listener.StripeEvents.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import java.io.IOException;
import java.security.GeneralSecurityException;
import org.htmlunit.WebClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A listener's id and method were renamed together in a class that still exists, so a replay would repeat its work. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RenamedListenerIntegrationTests {

    private static final String UPDATED = "customer.subscription.updated";
    private static final String WARNING =
            "book used to get the same type of events, and no longer does. If bill has taken over";

    static class Before {
        @WebhookListener(id = "book", type = UPDATED, versions = "*")
        void book() {}

        @WebhookListener(id = "archive", type = "customer.*", versions = "*")
        void archive() {}
    }

    static class After {
        @WebhookListener(id = "bill", type = UPDATED, versions = "*")
        void bill() {}

        @WebhookListener(id = "archive", type = "customer.*", versions = "*")
        void archive() {}

        @WebhookListener(id = "greet", type = "customer.created", versions = "*")
        void greet() {}
    }

    @Test
    void logAndPreviewNameTheConsumerThatHasDisappeared(CapturedOutput log)
            throws GeneralSecurityException, IOException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Before.class)) {
            assertThat(old.send(subscription(UPDATED, "sub_1", BASIL)).line()).isEqualTo("200 effect-recorded");

            try (Deployment next = new Deployment(database, After.class);
                    WebClient browser = Browsers.withoutScripts()) {
                assertThat(log)
                        .containsPattern("WARN .*The consumer bill is new.*" + WARNING)
                        .doesNotContainPattern("The consumer bill is new.*choose Replay")
                        .containsPattern("INFO .*The consumer greet is new.*choose Replay");
                assertThat(previewWarning(next, "bill")).startsWith(WARNING);
                assertThat(previewWarning(next, "greet")).isEmpty();
                assertThat(next.open(browser, "/replay?consumer=bill").asNormalizedText())
                        .contains(WARNING);

                next.database()
                        .update("update event_receipts_revision set created_at = created_at - interval '30 days'");
                try (Deployment later = new Deployment(database, After.class)) {
                    assertThat(previewWarning(later, "bill"))
                            .as("a consumer that has worked beside the old one for a month")
                            .isEmpty();
                }
            }
        }
    }

    private static String previewWarning(Deployment deployment, String consumer) {
        String request = "{\"events\": {\"consumer\": \"%s\"}}".formatted(consumer);
        var preview = deployment.operator().postJson("/replays/preview", request);
        assertThat(preview.status()).isEqualTo(200);
        return preview.find("/warning").orElse("");
    }
}
