package dev.eventreceipts.core.rejection;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.StrictJson;
import dev.eventreceipts.core.cloudevent.ViolationView;
import dev.eventreceipts.core.cloudevent.WebhookContext;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A rejected delivery with its reason, as responses show it.
 *
 * @param outcome {@code rejected}, or {@code unhandled} while it is stored only because nobody subscribes to its type
 * @param state as in the response to the delivery: {@code rejected} or {@code contract-update-required}
 * @param reason the reason of the first violation on arrival. It stays the same if the contracts change
 * @param consumer absent if the event is invalid, or no consumer subscribes to its type
 * @param violations the rules that the event breaks
 * @param count how often the same input was rejected for this reason
 * @param receipts the links to the receipts that have resolved it
 * @param tries how many replays of this input were rejected
 * @param input the request as received; only in the response about a single rejection
 */
@Schema(name = "Rejection")
public record RejectionView(
        UUID id,
        @Schema(allowableValues = {"rejected", "unhandled"}) String outcome,

        @Schema(allowableValues = {"rejected", "contract-update-required"})
        String state,

        String reason,
        @Nullable String consumer,
        EventSummary event,
        List<ViolationView> violations,
        @Nullable String producer,
        Instant firstSeenAt,
        Instant lastSeenAt,
        long count,
        Resolution resolution,
        @Nullable Instant closedAt,
        List<String> receipts,
        long tries,
        @Nullable Instant lastTriedAt,
        @Nullable String lastTryReason,
        String href,
        @Nullable Input input) {

    /**
     * A request as received.
     *
     * @param body the body as text, if it is UTF-8
     * @param bodyBase64 any other body
     */
    @Schema(name = "RejectedInput")
    public record Input(
            List<Header> headers,
            @Nullable WebhookContext webhook,
            @Nullable String body,
            byte @Nullable [] bodyBase64) {

        static Input of(Delivery stored) {
            Delivery delivery = stored.withRequest(null);
            String text = StrictJson.decodeUtf8(delivery.body());
            WebhookContext webhook = delivery.webhook().equals(WebhookContext.NONE) ? null : delivery.webhook();
            return new Input(delivery.headers(), webhook, text, text == null ? delivery.body() : null);
        }
    }
}
