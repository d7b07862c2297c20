package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import dev.eventreceipts.support.web.Paging;
import dev.eventreceipts.support.web.Search;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** Reads the open rejections of an incident, or a sample of them if there are many. */
@Component
class IncidentEventSampler {

    /** The most rejections that are validated again to predict the result of a replay. */
    static final int MAX_PREVIEW = 1000;

    private static final Paging NEWEST = Paging.first(10);
    private static final int MAX_SAMPLE_LENGTH = 50_000;

    /**
     * The number of periods into which a large incident is divided for sampling. A proposed change of the contract is
     * thus based on up to 500 events, spread over the duration of the incident.
     */
    private static final int PERIODS = 10;

    private static final int EVENTS_PER_PERIOD = 50;
    private static final int MAX_SHAPES = 50;

    /** The most event ids in the note that an operator can send to the producer of rejected events. */
    static final int MAX_IDS = 200;

    private final RejectionRepository rejections;
    private final CloudEventReader reader;

    IncidentEventSampler(RejectionRepository rejections, CloudEventReader reader) {
        this.rejections = rejections;
        this.reader = reader;
    }

    List<Rejection> newest(IncidentCause cause) {
        return searchOpen(cause).read(NEWEST).items();
    }

    /** Returns the oldest open rejections, which a replay would process first. */
    Stream<Rejection> oldest(IncidentCause cause) {
        return rejections
                .search()
                .where(cause.wholeIncident().openRejections())
                .withPayloads("input")
                .oldestFirst()
                .stream()
                .limit(MAX_PREVIEW);
    }

    private Search<Rejection> searchOpen(IncidentCause cause) {
        return rejections.search().where(cause.filter().openRejections()).withPayloads("input");
    }

    boolean isBatch(Rejection rejection) {
        return reader.splitBatch(rejection.delivery()).size() > 1;
    }

    /** The ids of the oldest rejected events. Events without an id are left out. */
    List<String> findIds(IncidentCause cause) {
        return rejections.search().where(cause.filter().openRejections()).oldestFirst().stream()
                .limit(MAX_IDS)
                .flatMap(rejection ->
                        Stream.ofNullable(rejection.event().abbreviated().id()))
                .distinct()
                .toList();
    }

    /**
     * Returns the newest event, and one event for each other shape (JSON structure). A parsed event needs many times
     * its size in memory, so large events other than the newest are skipped.
     */
    List<ValidEvent> readSamples(IncidentCause cause, Group incident, Rejection newest) {
        Set<Long> shapes = new HashSet<>();
        List<Rejection> different = Stream.concat(
                        Stream.of(newest),
                        sampleOverTime(cause, incident).filter(each -> each.length() <= MAX_SAMPLE_LENGTH))
                .filter(each -> shapes.addAll(readEvents(cause, Stream.of(each)).stream()
                        .map(ReceiptKind::shapeOf)
                        .toList()))
                .toList();
        int step = 1 + different.size() / MAX_SHAPES;
        return readEvents(
                cause,
                IntStream.iterate(0, i -> i < different.size(), i -> i + step).mapToObj(different::get));
    }

    /** All open rejections of an incident; for a large incident, a sample from each tenth of its duration. */
    private Stream<Rejection> sampleOverTime(IncidentCause cause, Group incident) {
        if (incident.count() <= PERIODS * EVENTS_PER_PERIOD) {
            return searchOpen(cause).stream();
        }
        Duration period = Duration.between(incident.firstSeenAt(), incident.lastSeenAt())
                .dividedBy(PERIODS)
                .plusMillis(1);
        return Stream.iterate(incident.firstSeenAt(), start -> start.plus(period))
                .limit(PERIODS)
                .map(start -> searchOpen(cause).between(start, start.plus(period)))
                .flatMap(search -> search.oldestFirst().read(Paging.first(EVENTS_PER_PERIOD)).items().stream());
    }

    List<ValidEvent> readEvents(IncidentCause cause, Stream<Rejection> rejected) {
        return rejected.map(rejection -> reader.read(rejection.delivery()))
                .flatMap(result -> result.events().stream().map(ReadResult.Item::event))
                .filter(event -> event.type().equals(cause.type()))
                .toList();
    }
}
