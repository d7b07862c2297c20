package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.cloudevent.ReadResult;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.contract.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** What waits to be written. The constructors compute keys, so that the threads that write need not. */
public sealed interface Candidate {

    /** What carried it; kept if it is refused. */
    Delivery delivery();

    /**
     * A valid event to be recorded.
     *
     * @param verdicts the verdict of each consumer that takes the event's type; empty if none does
     * @param eventId tells the event and its content
     * @param receiptIds the key of each verdict's receipt, whether there is one or not
     */
    record Valid(ValidEvent event, Delivery delivery, List<Verdict> verdicts, UUID eventId, List<UUID> receiptIds)
            implements Candidate {

        public Valid(ValidEvent event, Delivery delivery, List<Verdict> verdicts) {
            this(event, delivery, List.copyOf(verdicts), Ids.eventId(event), receiptIds(event, verdicts));
        }

        private static List<UUID> receiptIds(ValidEvent event, List<Verdict> verdicts) {
            List<UUID> ids = new ArrayList<>(verdicts.size());
            for (Verdict verdict : verdicts) {
                ids.add(Ids.receiptId(event.source(), event.id(), verdict.consumer()));
            }
            return ids;
        }

        /** The consumers that have given a verdict. */
        public List<String> consumers() {
            return verdicts.stream().map(Verdict::consumer).toList();
        }

        long contentHash() {
            return eventId.getLeastSignificantBits();
        }
    }

    /**
     * A delivery that is not a valid event, to be kept with its reason.
     *
     * @param rejectionId the key of its row
     */
    record Invalid(Delivery delivery, ReadResult.Invalid result, UUID rejectionId) implements Candidate {

        public Invalid(Delivery delivery, ReadResult.Invalid result) {
            this(delivery, result, Ids.rejectionId(delivery, result));
        }
    }
}
