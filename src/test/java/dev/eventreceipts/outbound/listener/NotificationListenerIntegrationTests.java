package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.OnH2;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NotificationListenerIntegrationTests {

    private static final CompletableFuture<Incident> notified = new CompletableFuture<>();

    record Incident(String kind, String name, String title) {}

    static class Pager {
        @WebhookListener(id = "pager", type = "dev.eventreceipts.incident.opened")
        void page(Incident incident) {
            notified.complete(incident);
        }
    }

    @Test
    void listenerReceivesNotificationsWhateverRulesTheProducersHave() {
        try (Deployment application = new Deployment(
                OnH2.Database.newDatabase(),
                Pager.class,
                "event-receipts.schema-version.pointer=/type",
                "event-receipts.producers.stripe.expect-every=1s")) {
            assertThat(notified)
                    .succeedsWithin(Duration.ofSeconds(30))
                    .isEqualTo(new Incident("producer-silent", "stripe", "stripe has sent nothing for more than 1s"));
            assertThat(application.operator().get("/incidents").at("/total")).isEqualTo("1");
        }
    }
}
