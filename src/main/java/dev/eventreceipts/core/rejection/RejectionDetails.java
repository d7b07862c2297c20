package dev.eventreceipts.core.rejection;

import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.cloudevent.Violation;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Who rejects an event and why, as a response reports it.
 *
 * @param consumer null if the event is invalid or no consumer subscribes to its type
 * @param violations at least one, in the validation order
 * @param rejectionId the id of the stored {@link Rejection}; null if the input is not stored, for example because its
 *     event was erased
 */
public record RejectionDetails(
        DeliveryState state,
        @Nullable String consumer,
        List<Violation> violations,
        @Nullable UUID rejectionId) {

    public RejectionDetails(DeliveryState state, @Nullable String consumer, List<Violation> violations) {
        this(state, consumer, violations, null);
    }

    /** The reason of the first violation. */
    public String reason() {
        return violations.getFirst().code();
    }
}
