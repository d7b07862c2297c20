package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The consumers' verdicts on the events of some deliveries. Each is decided when it is taken, so that those of a large
 * batch are never all in memory.
 *
 * @param events for each event or invalid delivery, its verdicts under the contracts that are active at its turn
 */
record Verdicts(List<Delivery> deliveries, List<Function<Contracts, OfEvent>> events) {

    /**
     * @param event null if the delivery is invalid
     * @param verdicts one for each subscriber
     * @param toCandidate combines the event with some of its verdicts, as the ledger takes it
     */
    record OfEvent(
            Delivery delivery,
            @Nullable ValidEvent event,
            Queue<Supplier<Verdict>> verdicts,
            Function<List<Verdict>, Candidate> toCandidate) {}
}
