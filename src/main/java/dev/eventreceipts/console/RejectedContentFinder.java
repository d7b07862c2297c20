package dev.eventreceipts.console;

import dev.eventreceipts.console.EventPageModel.OpenRejection;
import dev.eventreceipts.console.EventPageModel.RejectedContent;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.operations.incident.RejectionGroupService;
import dev.eventreceipts.operations.search.EventHistoryService.History;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Groups the open rejections of an event by their content, for the event's page. */
@Component
class RejectedContentFinder {

    private static final int MAX_CONTENTS = 5;

    /** The input of each of these rejections is read, and a producer can send any number of contents with one id. */
    private static final int MAX_REJECTIONS = 20;

    private final RejectionDiagnosis diagnosis;
    private final PayloadComparison comparison;
    private final RejectionGroupService rejectionGroups;

    RejectedContentFinder(
            RejectionDiagnosis diagnosis, PayloadComparison comparison, RejectionGroupService rejectionGroups) {
        this.diagnosis = diagnosis;
        this.comparison = comparison;
        this.rejectionGroups = rejectionGroups;
    }

    /** @param opened the rejection whose input the page shows. If it is open, its content comes first */
    List<RejectedContent> find(History history, @Nullable Rejection opened) {
        UUID openedId = opened == null ? null : opened.id();
        UUID shownContent = opened == null ? null : contentIdOf(opened);
        Map<UUID, List<Rejection>> byContent = history.rejections().stream()
                .filter(Rejection::isOpen)
                .sorted(Comparator.comparing(rejection -> !rejection.id().equals(openedId)))
                .limit(MAX_REJECTIONS)
                .collect(Collectors.groupingBy(this::contentIdOf, LinkedHashMap::new, Collectors.toList()));
        return byContent.entrySet().stream()
                .limit(MAX_CONTENTS)
                .map(content ->
                        describe(content.getValue(), history, content.getKey().equals(shownContent)))
                .toList();
    }

    /**
     * Reads only the inputs of consumers that have several rejections.
     *
     * @param opened is always compared, however many rejections the event has
     */
    RelatedRejections findRelated(History history, @Nullable Rejection opened) {
        UUID openedId = opened == null ? null : opened.id();
        Map<String, List<Rejection>> byConsumer = history.rejections().stream()
                .filter(rejection -> rejection.consumer() != null)
                .sorted(Comparator.comparing(
                                (Rejection rejection) -> !rejection.id().equals(openedId))
                        .thenComparing(rejection -> !rejection.isOpen()))
                .collect(Collectors.groupingBy(Rejection::consumer, LinkedHashMap::new, Collectors.toList()));
        Map<List<Object>, List<Rejection>> groups = byConsumer.values().stream()
                .filter(rejections -> rejections.size() > 1)
                .flatMap(List::stream)
                .limit(MAX_REJECTIONS)
                .collect(Collectors.groupingBy(
                        rejection -> List.of(Objects.toString(rejection.consumer()), contentIdOf(rejection))));
        return new RelatedRejections(List.copyOf(groups.values()));
    }

    /** An input that no consumer has read counts as a content of its own. */
    private UUID contentIdOf(Rejection rejection) {
        ValidEvent event = rejection.consumer() == null ? null : diagnosis.readEvent(rejection);
        return event == null ? rejection.id() : Ids.contentId(event);
    }

    private RejectedContent describe(List<Rejection> rejections, History history, boolean isOpened) {
        // Of a consumer's rejections of this content, the page shows the one whose reason still applies.
        Comparator<OpenRejection> byRelevance = Comparator.comparing(OpenRejection::hasStoredReason)
                .thenComparing(open -> open.rejection().lastSeenAt());
        List<OpenRejection> described = List.copyOf(rejections.stream()
                .map(rejection -> describe(rejection, history))
                .collect(Collectors.toMap(
                        open -> Objects.toString(open.rejection().consumer(), ""),
                        open -> open,
                        BinaryOperator.maxBy(byRelevance),
                        TreeMap::new))
                .values());
        List<String> inConflict = described.stream()
                .filter(open -> open.why().reason().isConflict())
                .flatMap(open -> Stream.ofNullable(open.rejection().consumer()))
                .distinct()
                .toList();
        Rejection first = rejections.getFirst();
        ValidEvent event = inConflict.isEmpty() ? null : diagnosis.readEvent(first);
        return new RejectedContent(
                described,
                isOpened,
                event == null ? List.of() : comparison.compareWithRecorded(event, first.producer(), inConflict));
    }

    private OpenRejection describe(Rejection rejection, History history) {
        Optional<Violation> present = diagnosis.findViolation(rejection);
        Violation why = present.orElse(rejection.firstViolation());
        return new OpenRejection(
                rejection,
                why,
                present.isEmpty(),
                history.isLaterDelivery(rejection),
                present.isEmpty() ? null : diagnosis.value(rejection, why),
                why.reason().isConflict() && rejectionGroups.isProvider(rejection.producer()),
                present.isEmpty() || mayReplay(rejection, why));
    }

    /** A replay cannot help if the input was too large to store, or if it is wrong and would be rejected again. */
    private boolean mayReplay(Rejection rejection, Violation why) {
        return !why.reason().isTooLarge()
                && !why.reason().isConflict()
                && !rejectionGroups.fixedBy(why.code(), rejection.producer()).isProducer();
    }
}
