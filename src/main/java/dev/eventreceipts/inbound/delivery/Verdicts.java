package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The consumers' verdicts on the events of some deliveries. Each is decided when it is taken, so that those of a large
 * batch are never all in memory.
 */
record Verdicts(List<Delivery> deliveries, List<UncheckedEvent> events) {

    /** An event or an invalid delivery. It is checked against the contracts that are active at its turn. */
    interface UncheckedEvent {

        ContractCheck beginCheck(Contracts snapshot);
    }

    /**
     * Asks the consumers of one event, one at a time.
     *
     * @param event null if the delivery is invalid
     * @param unasked the consumers that have yet to give their verdict
     * @param toCandidate combines the event with some of its verdicts, as the ledger takes it
     */
    record ContractCheck(
            Delivery delivery,
            @Nullable ValidEvent event,
            Queue<ConsumerContract> unasked,
            Function<List<Verdict>, Candidate> toCandidate) {

        static ContractCheck withoutConsumers(Candidate.Invalid rejected) {
            return new ContractCheck(rejected.delivery(), /* event= */ null, new ArrayDeque<>(0), _ -> rejected);
        }

        Verdict askNextConsumer() {
            return unasked.remove().verdict(Objects.requireNonNull(event));
        }
    }
}
