package dev.eventreceipts.operations.incident;

import dev.eventreceipts.support.query.OffsetPaging;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Operation;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class IncidentController {

    private final IncidentService incidents;
    private final RejectionGroupService rejectionGroups;

    IncidentController(IncidentService incidents, RejectionGroupService rejectionGroups) {
        this.incidents = incidents;
        this.rejectionGroups = rejectionGroups;
    }

    /** Open incidents with their totals, the most urgent first. */
    @GetMapping("/incidents")
    IncidentService.OpenIncidents listIncidents(OffsetPaging paging) {
        return incidents.findOpen(paging);
    }

    /** Up to 1,000 closed incidents of the last 30 days, the latest first. */
    @GetMapping("/incidents/closed")
    Page<Incident> listClosedIncidents(OffsetPaging paging) {
        return paging.cut(incidents.findClosedSince(Instant.EPOCH));
    }

    /** One incident, open or closed. */
    @GetMapping("/incidents/{id}")
    IncidentService.Item getIncident(@PathVariable UUID id) {
        return incidents.get(id);
    }

    /**
     * Who dismisses an incident, and why.
     *
     * @param count if set, the incident is dismissed only if this is still its count
     */
    record IncidentDismissal(
            @Nullable String operator,
            @Nullable String reason,
            @Nullable Long count) {}

    /** Closes an incident about a wrong secret, missing events or a missed version; requires a reason. */
    @PostMapping("/incidents/{id}/dismiss")
    IncidentService.Item dismissIncident(@PathVariable UUID id, @RequestBody IncidentDismissal request) {
        boolean isDismissed =
                incidents.dismiss(id, request.count(), CurrentOperator.actingAs(request.operator()), request.reason());
        ProblemType.INVALID_PARAMETER.throwIf(
                !isDismissed, "The incident has closed, or its count has changed. Read it again.");
        return incidents.get(id);
    }

    /**
     * Who answers, and why.
     *
     * @param operator not needed if the operator is logged in
     */
    record IncidentAnswer(
            @Nullable String operator, @Nullable String reason) {}

    /**
     * The consumer's rejections of the later type are dismissed, and it rejects that type no more. This cannot be
     * undone.
     */
    @Operation(
            summary =
                    "Answers an incident about a later type such as x.v2: the producer sends each event in both types")
    @PostMapping("/incidents/{id}/sends-both")
    IncidentService.Item answerSendsBoth(
            @PathVariable UUID id, @RequestBody(required = false) @Nullable IncidentAnswer request) {
        IncidentAnswer answer = request == null ? new IncidentAnswer(null, null) : request;
        incidents.answerSendsBoth(id, CurrentOperator.actingAs(answer.operator()), answer.reason());
        return incidents.get(id);
    }

    /** The stored events of a provider's unhandled types, by type and schema version. They are not incidents. */
    @GetMapping("/unhandled-types")
    Page<RejectionGroupService.Group> listUnhandledTypes(@RequestParam String producer, OffsetPaging paging) {
        return rejectionGroups.read(rejectionGroups.findUnhandled(producer), paging);
    }
}
