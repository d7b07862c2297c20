package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.ledger.ReceiptView;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.rejection.RejectionDetails;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemType;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import tools.jackson.databind.json.JsonMapper;

/**
 * Creates the responses to deliveries and replays. The content type is set explicitly, so that no {@code Accept} header
 * changes it.
 */
public final class DeliveryResponseFactory {

    private DeliveryResponseFactory() {}

    /**
     * The response to an event that every consumer has recorded, in this delivery or an earlier one.
     *
     * @param status the HTTP status, for an event of a batch only
     * @param effect whether at least one consumer has recorded the event for the first time
     * @param erased whether the event was erased, so that nothing of this delivery is stored
     */
    public record Recorded(
            @Nullable Integer status,
            DeliveryState state,
            boolean effect,
            EventSummary event,
            List<ReceiptView> receipts,
            boolean erased) {}

    /**
     * The response to a batch: each item is shaped like the response to a single event.
     *
     * @param items in the order of the events
     */
    public record BatchResponse(List<Object> items) {}

    /**
     * @param location the URL of the first new receipt, if any
     * @param contentType null for a response without a body
     * @param body bytes are sent as they are, and anything else as JSON
     */
    public record Response(
            int status, @Nullable String location, @Nullable String contentType, Object body) {

        Response(int status, @Nullable String location, Object body) {
            this(
                    status,
                    location,
                    status < 400 ? MediaType.APPLICATION_JSON_VALUE : MediaType.APPLICATION_PROBLEM_JSON_VALUE,
                    body);
        }

        Response withoutBody(int newStatus) {
            return new Response(newStatus, location, null, new byte[0]);
        }

        /** Sends the response in one write. Spring MVC's converters took 7 to 9 % of a delivery's processor time. */
        void writeTo(HttpServletResponse out, JsonMapper mapper) throws IOException {
            byte[] bytes = body instanceof byte[] raw ? raw : mapper.writeValueAsBytes(body);
            out.setStatus(status);
            if (location != null) {
                out.setHeader(HttpHeaders.LOCATION, location);
            }
            if (contentType != null) {
                out.setContentType(contentType);
                out.setContentLength(bytes.length);
                out.getOutputStream().write(bytes);
            }
        }

        public ResponseEntity<Object> toEntity() {
            var entity =
                    ResponseEntity.status(status).header(HttpHeaders.CONTENT_TYPE, Objects.requireNonNull(contentType));
            return (location == null ? entity : entity.header(HttpHeaders.LOCATION, location)).body(body);
        }
    }

    /** The response to a delivery or a replay. */
    public static Response respond(DeliveryService.Result result) {
        List<RecordingResult> outcomes = result.outcomes();
        return result.batch() ? batch(outcomes) : single(outcomes.get(0));
    }

    /**
     * Creates the response to a webhook, whose status is always 200. Several events are listed as items, as in a batch,
     * and {@code state} is the worst of their states.
     */
    static Response respondToWebhook(List<RecordingResult> outcomes) {
        if (outcomes.size() == 1) {
            return acknowledge(outcomes.get(0));
        }
        List<Object> items =
                outcomes.stream().map(outcome -> body(outcome, null)).toList();
        DeliveryState state = outcomes.stream()
                .map(RecordingResult::state)
                .max(Comparator.naturalOrder())
                .orElse(DeliveryState.DUPLICATE_OR_REPLAY_SUPPRESSED);
        return new Response(200, null, Map.of("state", state, "items", items));
    }

    /** Answers 200 to a delivery whose rejections are stored. The items of a batch keep their own status. */
    static Response acknowledge(DeliveryService.Result result) {
        List<RecordingResult> outcomes = result.outcomes();
        return result.batch()
                ? new Response(200, null, new BatchResponse(batchItems(outcomes)))
                : acknowledge(outcomes.get(0));
    }

    private static Response acknowledge(RecordingResult outcome) {
        Object body = body(outcome, null);
        if (body instanceof ProblemDetail problem) {
            problem.setStatus(200);
        }
        return new Response(200, null, body);
    }

    private static List<Object> batchItems(List<RecordingResult> outcomes) {
        return outcomes.stream()
                .map(outcome -> body(outcome, outcome.hasEffect() ? 201 : 200))
                .toList();
    }

    private static Response single(RecordingResult outcome) {
        Object body = body(outcome, null);
        if (body instanceof ProblemDetail problem) {
            return new Response(problem.getStatus(), null, problem);
        }
        for (RecordingResult.Entry entry : outcome.receipts()) {
            if (!entry.duplicate()) {
                return new Response(201, entry.receipt().href(), body);
            }
        }
        return new Response(200, null, body);
    }

    /**
     * Creates the response to a batch. The status is 200 if every event is recorded, the events' common status if all
     * are rejected with the same one, and 207 otherwise.
     */
    private static Response batch(List<RecordingResult> outcomes) {
        List<Object> items = batchItems(outcomes);
        Set<Integer> statuses = items.stream()
                .map(item -> item instanceof ProblemDetail problem ? problem.getStatus() : 200)
                .collect(Collectors.toSet());
        if (statuses.size() == 1 && !statuses.contains(200)) {
            RecordingResult first = outcomes.get(0);
            ProblemDetail problem = problem(first.rejections().get(0).violations());
            problem.setDetail("Every event of the batch is rejected; each item says why.");
            problem.setProperty("state", first.state());
            problem.setProperty("effect", outcomes.stream().anyMatch(RecordingResult::hasEffect));
            problem.setProperty("items", items);
            return new Response(problem.getStatus(), null, problem);
        }
        return new Response(statuses.size() > 1 ? 207 : 200, null, new BatchResponse(items));
    }

    /**
     * Creates the response body for one event: a {@link Recorded} with the given status or, if the event was rejected,
     * the problem detail of its first rejection.
     */
    private static Object body(RecordingResult outcome, @Nullable Integer status) {
        List<ReceiptView> receipts = new ArrayList<>(1);
        outcome.receipts().forEach(entry -> receipts.add(entry.receipt()));
        if (outcome.rejections().isEmpty()) {
            return new Recorded(
                    status, outcome.state(), outcome.hasEffect(), outcome.event(), receipts, outcome.erased());
        }
        RejectionDetails rejection = outcome.rejections().get(0);
        ProblemDetail problem = problem(rejection.violations());
        problem.setProperty("state", rejection.state());
        problem.setProperty("effect", outcome.hasEffect());
        problem.setProperty("event", outcome.event());
        problem.setProperty("violations", rejection.violations());
        if (rejection.rejectionId() != null) {
            problem.setProperty("rejection", Links.to("/rejections/" + rejection.rejectionId()));
        }
        if (!receipts.isEmpty()) {
            problem.setProperty("receipts", receipts);
        }
        return problem;
    }

    private static ProblemDetail problem(List<Violation> violations) {
        Violation first = violations.get(0);
        return ProblemType.valueOf(first.reason().name()).problem(first.detail(), first.code());
    }
}
