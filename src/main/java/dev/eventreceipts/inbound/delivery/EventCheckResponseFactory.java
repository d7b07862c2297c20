package dev.eventreceipts.inbound.delivery;

import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;

/**
 * Creates the responses of {@code POST /events/check}. The status is 200 only if every consumer accepts every event.
 */
final class EventCheckResponseFactory {

    private EventCheckResponseFactory() {}

    /** The response for an event that every consumer accepts. */
    record Accepted(boolean effect, EventSummary event, List<ConsumerResult> consumers) {}

    /** The response for a batch whose events are all accepted. */
    record AcceptedBatch(boolean effect, List<Object> items) {}

    /** What one consumer would do with the event. Exactly one of the last three components is present. */
    record ConsumerResult(
            String consumer,
            @JsonRawValue @Nullable String projection,
            @Nullable String filteredBy,
            @Nullable List<Violation> violations) {

        static ConsumerResult of(Verdict verdict) {
            if (verdict instanceof Verdict.Rejected rejected) {
                return new ConsumerResult(rejected.consumer(), null, null, rejected.violations());
            }
            Verdict.Accepted accepted = (Verdict.Accepted) verdict;
            String projection = accepted.isFiltered() ? null : accepted.projection();
            return new ConsumerResult(accepted.consumer(), projection, accepted.filteredBy(), null);
        }
    }

    static ResponseEntity<Object> respond(Candidate candidate) {
        if (candidate instanceof Candidate.Invalid invalid) {
            ProblemDetail problem =
                    problem(DeliveryState.REJECTED, invalid.result().violations());
            problem.setProperty("event", invalid.result().event());
            return DeliveryResponseFactory.respondWith(problem);
        }
        Candidate.Valid valid = (Candidate.Valid) candidate;
        EventSummary event = valid.event().summary();
        List<ConsumerResult> consumers =
                valid.verdicts().stream().map(ConsumerResult::of).toList();
        List<Violation> violations = valid.violations();
        if (violations.isEmpty()) {
            return DeliveryResponseFactory.json(200).body(new Accepted(false, event, consumers));
        }
        ProblemDetail problem = problem(DeliveryState.CONTRACT_UPDATE_REQUIRED, violations);
        problem.setProperty("event", event);
        problem.setProperty("consumers", consumers);
        return DeliveryResponseFactory.respondWith(problem);
    }

    /** Answers a batch of valid events. If any is rejected, the problem has the violations of the first such event. */
    static ResponseEntity<Object> respondToBatch(List<Candidate> candidates) {
        List<Object> items = candidates.stream()
                .map(candidate -> respond(candidate).getBody())
                .toList();
        Optional<List<Violation>> firstRejection = candidates.stream()
                .map(candidate -> ((Candidate.Valid) candidate).violations())
                .filter(violations -> !violations.isEmpty())
                .findFirst();
        if (firstRejection.isEmpty()) {
            return DeliveryResponseFactory.json(200).body(new AcceptedBatch(false, items));
        }
        ProblemDetail problem = problem(DeliveryState.CONTRACT_UPDATE_REQUIRED, firstRejection.get());
        problem.setDetail("At least one event of the batch would be rejected; its item says why.");
        problem.setProperty("items", items);
        return DeliveryResponseFactory.respondWith(problem);
    }

    private static ProblemDetail problem(DeliveryState state, List<Violation> violations) {
        ProblemDetail problem = DeliveryResponseFactory.problem(violations);
        problem.setProperty("state", state);
        problem.setProperty("effect", false);
        problem.setProperty("violations", violations);
        return problem;
    }
}
