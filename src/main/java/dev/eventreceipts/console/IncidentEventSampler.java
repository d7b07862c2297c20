package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Search;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.stereotype.Component;

/** Reads those open rejections of an incident that its page names. */
@Component
class IncidentEventSampler {

    /** The most event ids in the note that an operator can send to the producer of rejected events. */
    static final int MAX_IDS = 200;

    private final RejectionRepository rejections;
    private final CloudEventReader reader;

    IncidentEventSampler(RejectionRepository rejections, CloudEventReader reader) {
        this.rejections = rejections;
        this.reader = reader;
    }

    /** Finds the id of the newest open rejection of the cause's event type. */
    Optional<UUID> findNewest(IncidentCause cause) {
        return searchOpen(cause.filter()).read(Paging.first(1)).items().stream()
                .map(Rejection::id)
                .findFirst();
    }

    /** Loads a rejection with its input; empty if an erasure has just removed it. */
    Optional<Rejection> load(UUID id) {
        return rejections.findById(id);
    }

    private Search<Rejection> searchOpen(RejectionFilter filter) {
        return rejections.search().where(filter.openRejections());
    }

    boolean isBatch(Rejection rejection) {
        return reader.splitBatch(rejection.delivery()).size() > 1;
    }

    /** The incident's oldest rejected events, abbreviated. */
    List<EventSummary> findOldest(IncidentCause cause) {
        return searchOpen(cause.wholeIncident()).oldestFirst().stream()
                .limit(MAX_IDS)
                .map(rejection -> rejection.event().abbreviated())
                .toList();
    }

    /** Reads the event that was rejected; empty if the stored input is not a valid event. */
    Optional<ValidEvent> readEvent(Rejection rejection) {
        return reader.read(rejection.delivery()).events().stream()
                .map(ReadResult.Item::event)
                .filter(event -> rejection.hasType(event.type()))
                .findFirst();
    }
}
