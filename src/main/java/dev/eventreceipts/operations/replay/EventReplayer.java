package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.Ledger;
import dev.eventreceipts.core.ledger.Outcome;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.WebhookRetries;
import dev.eventreceipts.core.rejection.NewRejection;
import dev.eventreceipts.core.rejection.RejectionDetails;
import dev.eventreceipts.core.rejection.RejectionStore;
import dev.eventreceipts.inbound.delivery.DeliveryService.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Service;

/**
 * Replays recorded events into a consumer. Its contract gets each event as it was recorded. The envelope is not
 * validated again, so settings that have changed since do not affect the event.
 */
@Service
class EventReplayer {

    private final Ledger ledger;
    private final RejectionStore rejectionStore;
    private final WebhookRetries webhookRetries;

    EventReplayer(Ledger ledger, RejectionStore rejectionStore, WebhookRetries webhookRetries) {
        this.ledger = ledger;
        this.rejectionStore = rejectionStore;
        this.webhookRetries = webhookRetries;
    }

    /**
     * Records the events in the caller's transaction, and stores a rejection for each event that the consumer rejects.
     *
     * @param deliver whether the events are sent to the consumer's target
     */
    List<Result> replay(List<RecordedEvent> events, ConsumerContract consumer, Contracts snapshot, boolean deliver) {
        List<Candidate.Valid> candidates = toCandidates(events, consumer, snapshot);
        List<Outcome> outcomes = ledger.replay(candidates, deliver);
        List<NewRejection> rejected = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            RecordedEvent event = events.get(i);
            for (RejectionDetails rejection : outcomes.get(i).rejections()) {
                // The rejection names all consumers, so that its replay reaches only this consumer.
                List<String> offeredTo = consumersOf(event, snapshot);
                Candidate.Valid input = withInput(candidates.get(i));
                rejected.add(NewRejection.fromValid(
                        input.event(),
                        input.delivery(),
                        rejection,
                        offeredTo,
                        event.arrivedAt(),
                        webhookRetries.findDefinition(event.producer())));
            }
        }
        rejectionStore.storeFromReplay(rejected);
        return outcomes.stream()
                .map(outcome -> new Result(List.of(outcome), false))
                .toList();
    }

    /** The events with the consumer's verdicts, in the same order. */
    List<Candidate.Valid> toCandidates(List<RecordedEvent> events, ConsumerContract consumer, Contracts snapshot) {
        return withKnownIds(events.stream()
                .map(event -> toCandidate(event, consumer, snapshot))
                .toList());
    }

    /**
     * A webhook that an operator has {@linkplain Replayer#recordAsNew recorded as new} has a generated id besides the
     * provider's. It is replayed under the provider's id if this consumer has already recorded it under that id, or
     * does so in the same step. Otherwise the consumer would get it twice.
     */
    private List<Candidate.Valid> withKnownIds(List<Candidate.Valid> events) {
        List<Candidate.Valid> originals =
                events.stream().map(webhookRetries::withOriginalId).toList();
        List<UUID> ids = events.stream().map(Candidate.Valid::contentId).toList();
        if (originals.stream().map(Candidate.Valid::contentId).toList().equals(ids)) {
            return events;
        }
        List<Outcome> outcomes = ledger.dryRun(originals);
        List<Candidate.Valid> result = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            Outcome outcome = outcomes.get(i);
            boolean isKnown = !outcome.receipts().isEmpty()
                    && (!outcome.hasEffect() || ids.contains(originals.get(i).contentId()));
            result.add((isKnown ? originals : events).get(i));
        }
        return result;
    }

    /** Recording needs only the producer and the trace of a delivery, so the rest stays empty. */
    private static Candidate.Valid toCandidate(RecordedEvent recorded, ConsumerContract consumer, Contracts snapshot) {
        ValidEvent event = recorded.toCloudEvent();
        Delivery empty = new Delivery(recorded.producer(), List.of(), new byte[0]).withTrace(recorded.trace());
        return new Candidate.Valid(event, empty, List.of(consumer.verdict(event)), snapshot)
                .withArrival(recorded.arrivedAt());
    }

    /** A rejection stores a delivery, so the rejected event is converted back into one. */
    private static Candidate.Valid withInput(Candidate.Valid rejected) {
        Delivery input = CloudEventWriter.toReadableDelivery(
                        rejected.event(), rejected.delivery().producer())
                .withTrace(rejected.delivery().trace());
        return new Candidate.Valid(rejected.event(), input, rejected.verdicts(), rejected.contracts());
    }

    private static List<String> consumersOf(RecordedEvent event, Contracts snapshot) {
        return snapshot.all().stream()
                .filter(contract -> contract.subscribesTo(event.type(), event.producer()))
                .map(ConsumerContract::id)
                .toList();
    }
}
