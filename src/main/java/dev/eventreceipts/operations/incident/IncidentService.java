package dev.eventreceipts.operations.incident;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.operations.incident.RejectionGroupService.Group;
import dev.eventreceipts.operations.incident.RejectionGroupService.Totals;
import dev.eventreceipts.operations.replay.LaterTypeService;
import dev.eventreceipts.operations.replay.MissedEventService;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.query.OffsetPaging;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.TextFilter;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;
import org.springframework.util.StringUtils;

/** Reads the incident table for the console and the API. */
@Service
public class IncidentService {

    private static final int MAX_CLOSED = 1_000;

    private static final Comparator<Incident> BY_URGENCY =
            Comparator.comparing(Incident::isCritical).reversed().thenComparing(Incident::kind);

    private final IncidentTable table;
    private final IncidentWatcher watcher;
    private final RejectionGroupService rejectionGroups;
    private final ProducerActivity activity;
    private final AuditLog audit;
    private final Database database;
    private final MissedEventService missed;
    private final LaterTypeService laterTypes;

    IncidentService(
            IncidentTable table,
            IncidentWatcher watcher,
            RejectionGroupService rejectionGroups,
            ProducerActivity activity,
            AuditLog audit,
            Database database,
            MissedEventService missed,
            LaterTypeService laterTypes) {
        this.laterTypes = laterTypes;
        this.table = table;
        this.watcher = watcher;
        this.rejectionGroups = rejectionGroups;
        this.activity = activity;
        this.audit = audit;
        this.database = database;
        this.missed = missed;
    }

    /**
     * An incident with its open rejections.
     *
     * @param rejections up to ten groups, the largest first; empty if the incident is not about rejections
     * @param rejectionList the link to the list of its open rejections; absent if it has none
     */
    @Schema(name = "IncidentDetails")
    public record Item(
            @JsonUnwrapped Incident incident,
            List<Group> rejections,
            @Nullable String rejectionList) {}

    /**
     * One page of the open incidents, and the totals of all pages.
     *
     * @param total how many incidents there are
     */
    public record OpenIncidents(
            @JsonUnwrapped Page<Item> page,
            int total,
            @JsonUnwrapped Totals rejected) {}

    /**
     * Checks for incidents, and returns a page of the open ones, the most urgent first. Among incidents about
     * rejections, those that name a consumer and those with the most events come first.
     */
    public OpenIncidents findOpen(OffsetPaging paging) {
        watcher.refresh();
        List<Incident> open = findOpenAsLastChecked();
        Page<Incident> page = paging.cut(open);
        return new OpenIncidents(
                new Page<>(page.items().stream().map(this::toItem).toList(), page.next()),
                open.size(),
                rejectionGroups.sumUp());
    }

    /** Checks for incidents now, so that a page shows the effect of a repair at once. */
    public void refresh() {
        watcher.refresh();
    }

    /** The open incidents as the last check has stored them, the most urgent first. */
    public List<Incident> findOpenAsLastChecked() {
        return table.findOpen().stream()
                .sorted(BY_URGENCY
                        .thenComparing(rejectionGroups.order())
                        .thenComparing(Incident::startedAt)
                        .thenComparing(Incident::id))
                .toList();
    }

    /** Up to 1,000 incidents that have closed since this time, the latest first. */
    public List<Incident> findClosedSince(Instant time) {
        return table.findClosedSince(time, MAX_CLOSED);
    }

    /** @throws ProblemException with 404 if there is no such incident */
    public Item get(UUID id) {
        watcher.refresh();
        return toItem(table.find(id).orElseThrow(() -> ProblemException.notFound("incident")));
    }

    /**
     * Finds the open incident to which rejections with this cause belong. There is none for a provider's event type
     * that counts as unhandled, which means that it is expected to have no subscriber.
     */
    public Optional<Incident> findOpen(RejectionCause cause) {
        watcher.refresh();
        return table.findOpen().stream()
                .filter(incident -> incident.cause().equals(RejectionGroupService.incidentOf(cause)))
                .findFirst();
    }

    private Item toItem(Incident incident) {
        List<RejectionCause> causes = findOpenCauses(incident);
        return causes.isEmpty()
                ? new Item(incident, List.of(), null)
                : new Item(incident, rejectionGroups.findOf(incident), linkTo(causes.getFirst()));
    }

    private List<RejectionCause> findOpenCauses(Incident incident) {
        return incident.isOpen() ? rejectionGroups.findCauses(incident) : List.of();
    }

    private static String linkTo(RejectionCause cause) {
        Map<String, @Nullable String> filter = new LinkedHashMap<>();
        filter.put("reason", cause.reason());
        filter.put("consumer", cause.consumer());
        filter.put("producer", cause.producer());
        filter.put("schemaVersion", cause.schemaVersion());
        filter.put("type", cause.sharesIncidentWithOtherTypes() ? null : TextFilter.escape(cause.type()));
        return Links.to("/rejections?resolution=open&" + Links.toQuery(filter));
    }

    /** Answers the question of an incident about a later type: the producer sends each fact in both types. */
    public void answerSendsBoth(UUID id, String operator, @Nullable String reason) {
        laterTypes.answerSendsBoth(findOpenCauses(get(id).incident()), "/incidents/" + id, operator, reason);
    }

    /**
     * Closes an incident about deliveries that were not stored (see {@link Incident#isAboutGap}) or about events that a
     * consumer has missed, because an operator states that no events are missing any more.
     *
     * @param shownCount the incident's count when the person decided; null for any count
     * @return false if the incident has grown or closed since
     */
    public boolean dismiss(UUID id, @Nullable Long shownCount, String operator, @Nullable String reason) {
        Incident incident = get(id).incident();
        ProblemType.INVALID_PARAMETER.throwIf(!StringUtils.hasText(reason), "Give a reason.");
        ProblemType.INVALID_PARAMETER.throwIf(
                !incident.isAboutGap() && !incident.isAboutMissedEvents(),
                "This incident closes by itself. Repair its cause, or dismiss its rejections or messages.");
        return incident.isOpen()
                && database.inWriteTransaction(() -> {
                    boolean isClosed = close(incident, shownCount);
                    if (isClosed) {
                        audit.add(
                                operator,
                                "dismiss-incident",
                                "/incidents/" + incident.id(),
                                reason,
                                incident.subject());
                    }
                    return isClosed;
                });
    }

    private boolean close(Incident incident, @Nullable Long shownCount) {
        if (incident.isAboutMissedEvents()) {
            return (shownCount == null || shownCount == incident.count())
                    && missed.dismiss(incident.subject(), incident.cause());
        }
        return activity.findGaps(ProducerActivity.nameOf(incident.subject(), incident.cause())).stream()
                .filter(gap -> gap.kind() == incident.kind())
                .filter(gap -> shownCount == null || gap.deliveries() == shownCount)
                .findFirst()
                .map(activity::closeGap)
                .orElse(false);
    }
}
