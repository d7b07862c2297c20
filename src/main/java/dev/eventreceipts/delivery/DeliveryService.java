package dev.eventreceipts.delivery;

import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.ReadResult;
import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.Contracts;
import dev.eventreceipts.database.DatabaseUnavailableException;
import dev.eventreceipts.ledger.Candidate;
import dev.eventreceipts.ledger.Ledger;
import dev.eventreceipts.ledger.Outcome;
import dev.eventreceipts.security.ProducerAuthentication;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.springframework.stereotype.Component;

/** The path of a delivery: validate the event, ask the consumers' contracts, record the result. */
@Component
public class DeliveryService {

    private final ValidationService validation;
    private final ContractRegistry contracts;
    private final Ledger ledger;
    private final ProducerAuthentication producers;
    private final DeliveryMetrics metrics;

    DeliveryService(
            ValidationService validation,
            ContractRegistry contracts,
            Ledger ledger,
            ProducerAuthentication producers,
            DeliveryMetrics metrics) {
        this.validation = validation;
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
     * @throws DatabaseUnavailableException if nothing is known to be recorded
     */
    public Result process(Delivery delivery) {
        Contracts snapshot = contracts.current();
        ReadResult read = validation.validate(delivery, snapshot);
        producers.countEvents(delivery.producer(), Math.max(1, read.events().size()));
        if (read instanceof ReadResult.Invalid invalid
                && invalid.violations().get(0).kind() == Reason.SOURCE_NOT_ALLOWED) {
            // not kept: the source may belong to another producer, who would find it there
            Outcome outcome = new Outcome(invalid);
            metrics.count(outcome);
            return new Result(List.of(outcome), false);
        }
        return new Result(
                record(validation.askConsumers(delivery, read, snapshot), Ledger.TIMEOUT),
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
                        .flatMap(delivery ->
                                validation
                                        .askConsumers(delivery, validation.validate(delivery, snapshot), snapshot)
                                        .stream())
                        .toList(),
                timeout);
        if (outcomes.stream().flatMap(each -> each.refusals().stream()).anyMatch(each -> each.rejection() == null)) {
            throw new ProblemException(
                    ProblemType.OVERLOADED,
                    "There is no space for refused events: dismiss some, or raise event-receipts.rejections.max-size and max-size-per-producer.");
        }
        return outcomes;
    }

    private List<Outcome> record(List<? extends Candidate> candidates, Duration timeout) {
        try {
            List<Outcome> outcomes = ledger.record(candidates, timeout);
            outcomes.forEach(metrics::count);
            return outcomes;
        } catch (DatabaseUnavailableException e) {
            candidates.forEach(each -> metrics.countUnavailable(
                    each instanceof Candidate.Valid request ? request.verdicts() : List.of(), e));
            throw e;
        }
    }
}
