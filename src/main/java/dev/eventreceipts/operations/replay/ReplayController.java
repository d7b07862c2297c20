package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.rejection.RejectionView;
import dev.eventreceipts.inbound.delivery.DeliveryResponseFactory;
import dev.eventreceipts.operations.replay.Selection.EventFilter;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.Job.State;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ReplayController {

    private final Replayer replayer;
    private final DismissalService dismissals;
    private final ReplayService replays;

    ReplayController(Replayer replayer, DismissalService dismissals, ReplayService replays) {
        this.replayer = replayer;
        this.dismissals = dismissals;
        this.replays = replays;
    }

    /**
     * Who acts, and why.
     *
     * @param operator not needed if the operator is logged in
     */
    record ActionRequest(
            @Nullable String operator, @Nullable String reason) {}

    @Operation(summary = "Processes the stored input of a rejection again; the response is the same as to a delivery")
    @ApiResponse(responseCode = "200", ref = "Acknowledged")
    @ApiResponse(responseCode = "201", ref = "Recorded")
    @ApiResponse(responseCode = "207", ref = "PartlyRejected")
    @PostMapping("/rejections/{id}/replay")
    ResponseEntity<Object> replayRejection(
            @PathVariable UUID id, @RequestBody(required = false) @Nullable ActionRequest request) {
        ResponseEntity<Object> response =
                DeliveryResponseFactory.respond(replayer.replay(id, operator(request), reason(request)));
        if (response.getBody() instanceof ProblemDetail problem && !namesRejection(problem)) {
            problem.setProperty("rejection", Links.to(Replayer.path(id)));
        }
        return response;
    }

    /** Whether the problem response already links to a rejection, as it does if another consumer rejects the event. */
    private static boolean namesRejection(ProblemDetail problem) {
        return problem.getProperties() != null && problem.getProperties().containsKey("rejection");
    }

    @Operation(summary = "Closes a rejection without recording its event; requires a reason")
    @PostMapping("/rejections/{id}/dismiss")
    RejectionView dismissRejection(@PathVariable UUID id, @RequestBody ActionRequest request) {
        return dismissals
                .dismiss(id, List.of(), operator(request), requireReason(request))
                .view();
    }

    @Operation(summary = "Records a provider's webhook that is an identity conflict under a new id; requires a reason")
    @ApiResponse(responseCode = "200", ref = "Acknowledged")
    @ApiResponse(responseCode = "201", ref = "Recorded")
    @PostMapping("/rejections/{id}/record-as-new")
    ResponseEntity<Object> recordRejectionAsNew(@PathVariable UUID id, @RequestBody ActionRequest request) {
        return DeliveryResponseFactory.respond(replayer.recordAsNew(id, operator(request), requireReason(request)));
    }

    private static String requireReason(ActionRequest request) {
        if (request.reason == null || request.reason.isBlank()) {
            throw new ProblemException(ProblemType.INVALID_PARAMETER, "reason is required.");
        }
        return request.reason;
    }

    /**
     * Either {@code rejections} or {@code events}.
     *
     * @param rejections replays the open rejections that match these filters; set either this or {@code events}
     * @param events replays the stored events to which a consumer subscribes, and which it has not processed
     * @param rate the maximum number of inputs per second
     */
    record ReplayRequest(
            @Nullable RejectionFilter rejections,
            @Nullable EventFilter events,
            @Nullable Integer rate,
            @Nullable String operator,
            @Nullable String reason) {}

    @Operation(summary = "Counts what a replay would process, without starting it")
    @PostMapping("/replays/preview")
    ReplayPreview previewReplay(@RequestBody ReplayRequest request) {
        return replays.preview(new Selection(request.rejections, request.events));
    }

    @Operation(summary = "Replays a consumer's unprocessed events, or many rejections, in the background")
    @ApiResponse(
            responseCode = "202",
            description = "Started",
            headers = @Header(name = "Location", description = "the replay", schema = @Schema(type = "string")))
    @PostMapping("/replays")
    ResponseEntity<ReplayJob> startReplay(@RequestBody ReplayRequest request) {
        Selection selection = new Selection(request.rejections, request.events);
        int rate = request.rate == null ? ReplayService.DEFAULT_RATE : request.rate;
        ProblemType.INVALID_PARAMETER.throwIf(rate < 1 || rate > Job.MAX_RATE, "rate must be from 1 to 10,000.");

        ReplayJob started = replays.start(selection, rate, CurrentOperator.actingAs(request.operator), request.reason);
        return ResponseEntity.accepted().location(URI.create(started.href())).body(started);
    }

    @Operation(summary = "The latest fifty replays, newest first")
    @GetMapping("/replays")
    Page<ReplayJob> listReplays() {
        return new Page<>(replays.findLatest(), null);
    }

    @Operation(summary = "A replay and its progress")
    @GetMapping("/replays/{id}")
    ReplayJob getReplay(@PathVariable UUID id) {
        return replays.find(id).orElseThrow(() -> ProblemException.notFound("replay"));
    }

    @Operation(summary = "Pauses a replay after its current step")
    @PostMapping("/replays/{id}/pause")
    ReplayJob pauseReplay(@PathVariable UUID id, @RequestBody(required = false) @Nullable ActionRequest request) {
        return replays.changeState(id, State.PAUSED, operator(request), reason(request));
    }

    @Operation(summary = "Resumes a paused replay")
    @PostMapping("/replays/{id}/resume")
    ReplayJob resumeReplay(@PathVariable UUID id, @RequestBody(required = false) @Nullable ActionRequest request) {
        return replays.changeState(id, State.RUNNING, operator(request), reason(request));
    }

    @Operation(summary = "Cancels a replay after its current step")
    @PostMapping("/replays/{id}/cancel")
    ReplayJob cancelReplay(@PathVariable UUID id, @RequestBody(required = false) @Nullable ActionRequest request) {
        return replays.changeState(id, State.CANCELLED, operator(request), reason(request));
    }

    private static String operator(@Nullable ActionRequest request) {
        return CurrentOperator.actingAs(request == null ? null : request.operator);
    }

    private static @Nullable String reason(@Nullable ActionRequest request) {
        return request == null ? null : request.reason;
    }
}
