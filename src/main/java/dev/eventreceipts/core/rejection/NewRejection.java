package dev.eventreceipts.core.rejection;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.provider.ProviderDefinition;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A rejected input that is about to be stored.
 *
 * @param schemaVersion see {@link Rejection#schemaVersion}
 * @param offeredTo the consumers that subscribe to the event's type; each gets a receipt or a rejection of its own
 * @param firstSeenAt when the input was first delivered, which determines its position in a replay
 * @param tombstoneIds the ids under which an erasure may have left a tombstone for the input, besides {@code id}
 * @param arrival null unless the event keeps its arrival in a consumer's strict order
 */
public record NewRejection(
        UUID id,
        RejectionDetails details,
        EventSummary event,
        @Nullable String schemaVersion,
        Delivery delivery,
        List<String> offeredTo,
        Instant firstSeenAt,
        List<UUID> tombstoneIds,
        ArrivalTable.@Nullable NewArrival arrival) {

    /**
     * Computes the rejection id for a valid event: one that a consumer rejects, or to whose type no consumer
     * subscribes.
     *
     * @param provider null unless the producer is a provider. A provider's retries share one rejection
     */
    public static UUID idOf(
            ValidEvent event,
            @Nullable String producer,
            RejectionDetails details,
            @Nullable ProviderDefinition provider) {
        if (provider == null) {
            return Ids.rejectionId(producer, event, details.consumer(), details.violations());
        }
        return Ids.rejectionId(
                producer,
                event,
                details.consumer(),
                details.violations(),
                provider.withoutChanges(event.json()),
                provider.stableExtensionsBesideData());
    }

    public NewRejection withArrival(ArrivalTable.NewArrival kept) {
        return new NewRejection(
                id, details, event, schemaVersion, delivery, offeredTo, firstSeenAt, tombstoneIds, kept);
    }

    Stream<UUID> allTombstoneIds() {
        return Stream.concat(Stream.of(id), tombstoneIds.stream());
    }

    /** The value for {@code last_seen_at}: {@code now}, but never earlier than {@link #firstSeenAt}. */
    Instant lastSeenAt(Instant now) {
        return firstSeenAt.isAfter(now) ? firstSeenAt : now;
    }

    /** The details with this rejection's id, for use after it has been stored. */
    public RejectionDetails asStored() {
        return new RejectionDetails(details.state(), details.consumer(), details.violations(), id);
    }
}
