package dev.eventreceipts.ledger;

import dev.eventreceipts.ledger.Outcome.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/** Published on the thread of a delivery, after its refused input was kept. Listeners must return at once. */
public record InputKept(UUID rejection, Refusal refusal, RejectionCause cause) {

    /** Returns one for each refusal whose input was kept. */
    public static List<InputKept> fromOutcome(Candidate candidate, Outcome outcome) {
        List<InputKept> kept = new ArrayList<>();
        for (Refusal refusal : outcome.refusals()) {
            if (refusal.rejection() != null) {
                JsonNode version = candidate instanceof Candidate.Valid valid
                        ? valid.event().schemaVersion()
                        : null;
                RejectionCause cause = new RejectionCause(
                        refusal.violations().get(0).reason(),
                        refusal.consumer(),
                        candidate.delivery().producer(),
                        version == null ? null : version.asString(),
                        outcome.event().type());
                kept.add(new InputKept(refusal.rejection(), refusal, cause));
            }
        }
        return kept;
    }
}
