package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.rejection.Rejection;
import java.util.ArrayList;
import java.util.List;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

/**
 * Runs the checks that need no database: whether an event is valid (otherwise 400), and whether the consumers'
 * contracts accept it (otherwise 422). A rejection is returned, not thrown.
 */
@Component
public class ValidationService {

    /** A lower bound for the size of a valid event in JSON. */
    private static final int MIN_EVENT_BYTES = 50;

    private final CloudEventReader reader;
    private final ProducerRegistry producers;

    ValidationService(CloudEventReader reader, ProducerRegistry producers) {
        this.reader = reader;
        this.producers = producers;
    }

    /**
     * Reads the events of a delivery, or tells why it is invalid. Also checks that the producer may use their sources.
     */
    public ReadResult validate(Delivery delivery) {
        return checkSources(delivery, reader.read(delivery));
    }

    /**
     * Validates the stored input of a rejection like a new delivery. If the event was valid and its producer has been
     * removed since, the source is not checked again, because it was checked on arrival.
     */
    public ReadResult validate(Rejection rejection) {
        boolean keepsSource =
                rejection.isValidEvent() && producers.find(rejection.producer()).isEmpty();
        return keepsSource ? reader.read(rejection.delivery()) : validate(rejection.delivery());
    }

    /**
     * Splits an invalid batch into single events if its producer has {@code acknowledge-rejected}. That producer will
     * not send the batch again, so one invalid event must not hold back the valid ones. A list of objects that are too
     * small to be events is not split, because each would become a rejection.
     *
     * @return empty if the delivery is to be processed as a whole
     */
    List<Delivery> splitIfAcknowledged(Delivery delivery, ReadResult read) {
        if (read instanceof ReadResult.Valid || !producers.acknowledgesRejected(delivery.producer())) {
            return List.of();
        }
        boolean isBatch = delivery.headers("Content-Type").stream()
                .anyMatch(type -> StringUtils.startsWithIgnoreCase(type, "application/cloudevents-batch+json"));
        if (!isBatch) {
            return List.of();
        }
        List<Delivery> events = reader.splitBatch(delivery);
        boolean hasTinyObjects = events.size() > delivery.body().length / MIN_EVENT_BYTES;
        if (hasTinyObjects) {
            return List.of();
        }
        return events.stream().map(event -> event.withTrace(delivery.trace())).toList();
    }

    /**
     * Evaluates each valid event against the contracts that subscribe to its type, and returns a {@link Candidate} with
     * their verdicts for the ledger to record. An invalid delivery becomes a single candidate without verdicts.
     */
    List<? extends Candidate> askConsumers(Delivery delivery, ReadResult read, Contracts snapshot) {
        if (read instanceof ReadResult.Invalid invalid) {
            return List.of(new Candidate.Invalid(delivery, invalid));
        }
        ProviderDefinition provider = producers.findDefinition(delivery.producer());
        List<Candidate> candidates = new ArrayList<>();
        for (ReadResult.Item item : read.events()) {
            List<Verdict> verdicts = snapshot.verdicts(item.event(), delivery.producer());
            candidates.add(new Candidate.Valid(item.event(), item.delivery(), verdicts, snapshot, provider));
        }
        return candidates;
    }

    private ReadResult checkSources(Delivery delivery, ReadResult read) {
        if (read instanceof ReadResult.Invalid invalid
                && !producers.maySend(delivery.producer(), invalid.event().source())) {
            return foreignSource(invalid.event());
        }
        for (ReadResult.Item item : read.events()) {
            if (!producers.maySend(delivery.producer(), item.event().source())) {
                return foreignSource(item.event().summary());
            }
        }
        return read;
    }

    private static ReadResult.Invalid foreignSource(EventSummary event) {
        return new ReadResult.Invalid(
                Reason.SOURCE_NOT_ALLOWED,
                "This producer may not send events of this source. See event-receipts.producers.<name>.sources.",
                event);
    }
}
