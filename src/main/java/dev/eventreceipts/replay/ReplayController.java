package dev.eventreceipts.replay;

import dev.eventreceipts.delivery.DeliveryResponses;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.query.RejectionFilter;
import dev.eventreceipts.replay.Replay.State;
import dev.eventreceipts.replay.Selection.EventFilter;
import dev.eventreceipts.security.Operators;
import dev.eventreceipts.web.Links;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import io.swagger.v3.oas.annotations.Operation;
import java.net.URI;
import java.util.Map;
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

    private static final int DEFAULT_RATE = 500;
    private static final int MAX_RATE = 10_000;

    private final RejectionReplays rejections;
    private final BulkReplays bulk;
    private final Replays replays;

    ReplayController(RejectionReplays rejections, BulkReplays bulk, Replays replays) {
        this.rejections = rejections;
        this.bulk = bulk;
        this.replays = replays;
    }

    /**
     * Who acts, and why.
     *
     * @param operator not needed by operators who are logged in
     */
    record ActionRequest(
            @Nullable String operator, @Nullable String reason) {}

    @Operation(summary = "Processes the stored input of a rejection again; answered like a delivery")
    @PostMapping("/rejections/{id}/replay")
    ResponseEntity<Object> replay(
            @PathVariable UUID id, @RequestBody(required = false) @Nullable ActionRequest request) {
        ResponseEntity<Object> response = DeliveryResponses.respond(
                        rejections.replay(id, operator(request), reason(request)))
                .toEntity();
        if (response.getBody() instanceof ProblemDetail problem && !namesRejection(problem)) {
            problem.setProperty("rejection", Links.to(RejectionReplays.path(id)));
        }
        return response;
    }

    /** It does if another consumer refuses the event, and has a rejection of its own. */
    private static boolean namesRejection(ProblemDetail problem) {
        return problem.getProperties() != null && problem.getProperties().containsKey("rejection");
    }

    @Operation(summary = "Closes a rejection without an effect; needs a reason")
    @PostMapping("/rejections/{id}/dismiss")
    Rejection dismiss(@PathVariable UUID id, @RequestBody ActionRequest request) {
        if (request.reason == null || request.reason.isBlank()) {
            throw new ProblemException(ProblemType.INVALID_PARAMETER, "reason is required.");
        }
        return rejections.dismiss(id, operator(request), request.reason);
    }

    /**
     * Either {@code rejections} or {@code events}.
     *
     * @param rate how many inputs a second at most
     * @param preview whether to count the inputs and start nothing
     */
    record ReplayRequest(
            @Nullable RejectionFilter rejections,
            @Nullable EventFilter events,
            @Nullable Boolean deliver,
            @Nullable Integer rate,
            @Nullable Boolean preview,
            @Nullable String operator,
            @Nullable String reason) {}

    @Operation(summary = "Replays many inputs in the background, or counts them")
    @PostMapping("/replays")
    ResponseEntity<Object> start(@RequestBody ReplayRequest request) {
        Selection selection = new Selection(request.rejections, request.events, request.deliver);
        int rate = request.rate == null ? DEFAULT_RATE : request.rate;
        ProblemType.INVALID_PARAMETER.throwIf(rate < 1 || rate > MAX_RATE, "rate must be from 1 to 10,000.");
        if (Boolean.TRUE.equals(request.preview)) {
            return ResponseEntity.ok(Map.of("total", bulk.count(selection)));
        }
        Replay started = bulk.start(selection, rate, Operators.actingAs(request.operator), request.reason);
        return ResponseEntity.accepted().location(URI.create(started.href())).body(started);
    }

    @Operation(summary = "The latest fifty replays, newest first")
    @GetMapping("/replays")
    Page<Replay> latest() {
        return new Page<>(replays.findTop50ByOrderByCreatedAtDesc(), null);
    }

    @Operation(summary = "A replay and its progress")
    @GetMapping("/replays/{id}")
    Replay find(@PathVariable UUID id) {
        return replays.findById(id).orElseThrow(() -> ProblemException.notFound("replay"));
    }

    @Operation(summary = "Pauses a replay after its current page")
    @PostMapping("/replays/{id}/pause")
    Replay pause(@PathVariable UUID id, @RequestBody(required = false) @Nullable ActionRequest request) {
        return bulk.change(id, State.PAUSED, operator(request), reason(request));
    }

    @Operation(summary = "Continues a paused replay")
    @PostMapping("/replays/{id}/resume")
    Replay resume(@PathVariable UUID id, @RequestBody(required = false) @Nullable ActionRequest request) {
        return bulk.change(id, State.RUNNING, operator(request), reason(request));
    }

    @Operation(summary = "Ends a replay after its current page")
    @PostMapping("/replays/{id}/cancel")
    Replay cancel(@PathVariable UUID id, @RequestBody(required = false) @Nullable ActionRequest request) {
        return bulk.change(id, State.CANCELLED, operator(request), reason(request));
    }

    private static String operator(@Nullable ActionRequest request) {
        return Operators.actingAs(request == null ? null : request.operator);
    }

    private static @Nullable String reason(@Nullable ActionRequest request) {
        return request == null ? null : request.reason;
    }
}
