package dev.eventreceipts.core.cloudevent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeliveryTests {

    private static final Delivery WEBHOOK = new Delivery(
                    "shop",
                    List.of(),
                    new byte[0],
                    null,
                    WebhookContext.of(Map.of("../live", "true", "signed query", "order=7")))
            .withTenant("acme")
            .withRequest("{}")
            .asWholeBatch();

    @Test
    void webhookContextIsReadAsItWasStored() {
        assertThat(List.of(WEBHOOK.webhook(), Delivery.tooLarge("shop").webhook(), WebhookContext.NONE))
                .allMatch(context -> WebhookContext.fromJson(context.toJson()).equals(context));
    }

    @Test
    void erasureSearchesTheWebhookContext() {
        assertThat(WEBHOOK.textsOutsideBody()).containsExactlyInAnyOrder("true", "order=7", "acme", "{}");
    }

    @Test
    void quotaCountsTheWebhookContext() {
        assertThat(WEBHOOK.withRequest("x".repeat(60_000)).size()).isGreaterThan(60_000);
    }
}
