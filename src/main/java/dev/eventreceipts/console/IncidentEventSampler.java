package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.query.Paging;
import dev.eventreceipts.support.query.Search;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** Reads the open rejections of an incident, or a sample of them if there are many. */
@Component
class IncidentEventSampler {

    /** The most rejections that are validated again to predict the result of a replay. */
    static final int MAX_PREVIEW = 1000;

    private static final Paging NEWEST = Paging.first(10);

    /** The most event ids in the note that an operator can send to the producer of rejected events. */
    static final int MAX_IDS = 200;

    private final RejectionRepository rejections;
    private final CloudEventReader reader;

    IncidentEventSampler(RejectionRepository rejections, CloudEventReader reader) {
        this.rejections = rejections;
        this.reader = reader;
    }

    List<Rejection> newest(IncidentCause cause) {
        return searchOpen(cause.filter()).withPayloads("input").read(NEWEST).items();
    }

    /** Returns the oldest open rejections, which a replay would process first. */
    Stream<Rejection> oldest(IncidentCause cause) {
        return searchOpen(cause.wholeIncident()).withPayloads("input").oldestFirst().stream()
                .limit(MAX_PREVIEW);
    }

    private Search<Rejection> searchOpen(RejectionFilter filter) {
        return rejections.search().where(filter.openRejections());
    }

    boolean isBatch(Rejection rejection) {
        return reader.splitBatch(rejection.delivery()).size() > 1;
    }

    /** The ids of the incident's oldest rejected events. Events without an id are left out. */
    List<String> findIds(IncidentCause cause) {
        return searchOpen(cause.wholeIncident()).oldestFirst().stream()
                .limit(MAX_IDS)
                .flatMap(rejection ->
                        Stream.ofNullable(rejection.event().abbreviated().id()))
                .distinct()
                .toList();
    }

    /** Reads the event of the cause's type from a rejection; empty if the stored input is not a valid event. */
    Optional<ValidEvent> readEvent(IncidentCause cause, Rejection rejection) {
        return reader.read(rejection.delivery()).events().stream()
                .map(ReadResult.Item::event)
                .filter(event -> event.type().equals(cause.type()))
                .findFirst();
    }
}
