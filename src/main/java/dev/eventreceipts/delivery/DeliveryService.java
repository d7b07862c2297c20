package dev.eventreceipts.delivery;

import dev.eventreceipts.cloudevent.CloudEventReader;
import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.EventSummary;
import dev.eventreceipts.cloudevent.ReadResult;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.Contracts;
import dev.eventreceipts.ledger.Candidate;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.ledger.LedgerUnavailableException;
import dev.eventreceipts.ledger.Outcome;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.security.ProducerAuthentication;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.springframework.stereotype.Component;

/** The path of a delivery: validate the event, ask the consumers' contracts, record the result. */
@Component
public class DeliveryService {

    private final CloudEventReader reader;
    private final ContractFiles contracts;
    private final Ledger ledger;
    private final ProducerAuthentication producers;
    private final DeliveryMetrics metrics;

    DeliveryService(
            CloudEventReader reader,
            ContractFiles contracts,
            Ledger ledger,
            ProducerAuthentication producers,
            DeliveryMetrics metrics) {
        this.reader = reader;
        this.contracts = contracts;
        this.ledger = ledger;
        this.producers = producers;
        this.metrics = metrics;
    }

    /**
     * The committed result of a delivery.
     *
     * @param outcomes one for each event; one alone where the whole delivery is invalid
     * @param batch whether the events came in batched mode and are answered one by one
     */
    public record Result(List<Outcome> outcomes, boolean batch) {

        /** The reason of a refusal; without one, the state. Of a batch, the worst event counts. */
        public String summary() {
            Outcome worst = Collections.max(outcomes, Comparator.comparing(Outcome::state));
            return worst.refusals().isEmpty()
                    ? worst.state().text()
                    : worst.refusals().get(0).violations().get(0).reason();
        }

        /** Whether every consumer has recorded every event, now or before. */
        public boolean isAccepted() {
            return outcomes.stream().allMatch(outcome -> outcome.refusals().isEmpty());
        }
    }

    /**
     * Processes a delivery.
     *
     * @throws LedgerUnavailableException if nothing is known to be recorded
     */
    public Result process(Delivery delivery) {
        Contracts snapshot = contracts.current();
        ReadResult read = read(delivery, snapshot);
        producers.countEvents(delivery.producer(), Math.max(1, read.events().size()));
        if (read instanceof ReadResult.Invalid invalid
                && invalid.violations().get(0).reason().equals(ProblemType.SOURCE_NOT_ALLOWED.code())) {
            // not kept: the source may belong to another producer, who would find it there
            Outcome outcome = new Outcome(invalid);
            metrics.count(outcome);
            return new Result(List.of(outcome), false);
        }
        return new Result(
                record(candidates(delivery, read, snapshot), Ledger.TIMEOUT),
                read instanceof ReadResult.Valid valid && valid.batch());
    }

    /**
     * Processes deliveries together whose sender will not send a refused one again: those of a topic or a provider.
     *
     * @return the outcomes of all their events
     * @throws ProblemException with 503 unless each is recorded, or kept as a rejection
     */
    List<Outcome> keepAll(List<Delivery> deliveries, Duration timeout) {
        Contracts snapshot = contracts.current();
        List<Outcome> outcomes = record(
                deliveries.stream()
                        .flatMap(delivery -> candidates(delivery, read(delivery, snapshot), snapshot).stream())
                        .toList(),
                timeout);
        if (outcomes.stream().flatMap(each -> each.refusals().stream()).anyMatch(each -> each.rejection() == null)) {
            throw new ProblemException(
                    ProblemType.OVERLOADED,
                    "There is no space for refused events: dismiss some, or raise receiver.rejections.max-size and max-size-per-producer.");
        }
        return outcomes;
    }

    /** Step 6: each event gets the verdicts of its consumers. */
    private static List<? extends Candidate> candidates(Delivery delivery, ReadResult read, Contracts snapshot) {
        if (read instanceof ReadResult.Invalid invalid) {
            return List.of(new Candidate.Invalid(delivery, invalid));
        }
        List<Candidate> candidates = new ArrayList<>();
        for (ReadResult.Item item : read.events()) {
            candidates.add(new Candidate.Valid(item.event(), item.delivery(), snapshot.verdicts(item.event())));
        }
        return candidates;
    }

    private List<Outcome> record(List<? extends Candidate> candidates, Duration timeout) {
        try {
            List<Outcome> outcomes = ledger.record(candidates, timeout);
            outcomes.forEach(metrics::count);
            return outcomes;
        } catch (LedgerUnavailableException e) {
            candidates.forEach(each -> metrics.countUnavailable(
                    each instanceof Candidate.Valid request ? request.verdicts() : List.of(), e));
            throw e;
        }
    }

    /** Steps 1 to 5 of the validation order, and whether the producer may use the source. */
    public ReadResult read(Delivery delivery, Contracts snapshot) {
        return checkSources(delivery, reader.read(delivery, snapshot));
    }

    /** The same for the input of a rejection. */
    public ReadResult read(Rejection rejection, Contracts snapshot) {
        return checkSources(rejection.delivery(), rejection.read(reader, snapshot));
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
                ProblemType.SOURCE_NOT_ALLOWED.code(), "This producer may not send events of this source.", event);
    }
}
