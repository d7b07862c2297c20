package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.LedgerQueries.Recording;
import dev.eventreceipts.core.ledger.LedgerReplay;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.ledger.Weight;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionStore;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.inbound.delivery.ValidationService;
import dev.eventreceipts.outbound.outbox.ArrivalKeeper;
import dev.eventreceipts.support.host.HeapBudget;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

/** Tests the stored inputs of rejections against the active contracts and the existing receipts. Writes nothing. */
@Service
public class DryRunService {

    /** The most inputs that one dry run processes together. It processes fewer if their payloads are large. */
    public static final int INPUTS_AT_ONCE = 10;

    /** The largest {@link Weight} of one input for several consumers, which is replayed as a whole. */
    private static final long MAX_WEIGHT = HeapBudget.OF_JVM.replayedInput();

    private static final String TOO_HEAVY = "The receipts of this input for all its consumers exceed an eighth of the"
            + " heap. Replay its events for one consumer at a time, or have them sent again.";

    private final ValidationService validation;
    private final CloudEventReader reader;
    private final ContractRegistry contracts;
    private final LedgerReplay ledgerReplay;
    private final LedgerQueries ledgerQueries;
    private final RejectionStore rejectionStore;
    private final ProducerRegistry producers;
    private final ArrivalKeeper arrivalKeeper;

    DryRunService(
            ValidationService validation,
            CloudEventReader reader,
            ContractRegistry contracts,
            LedgerReplay ledgerReplay,
            LedgerQueries ledgerQueries,
            RejectionStore rejectionStore,
            ProducerRegistry producers,
            ArrivalKeeper arrivalKeeper) {
        this.arrivalKeeper = arrivalKeeper;
        this.validation = validation;
        this.reader = reader;
        this.contracts = contracts;
        this.ledgerReplay = ledgerReplay;
        this.ledgerQueries = ledgerQueries;
        this.rejectionStore = rejectionStore;
        this.producers = producers;
    }

    /**
     * Tells what a replay would do.
     *
     * @param rejections loaded with their inputs
     * @return one dry run for each rejection, in the same order
     */
    public List<DryRun> tryReplay(List<Rejection> rejections) {
        Contracts snapshot = contracts.fresh();
        return run(rejections.stream()
                .map(rejection -> readForReplay(rejection, snapshot))
                .toList());
    }

    /** Like {@link #tryReplay(List)}, but keeps only one slice of the dry runs in memory. */
    public void tryReplay(List<Rejection> rejections, Consumer<DryRun> action) {
        forEachSlice(rejections, this::readForReplay, slice -> {
            Set<UUID> late = findLate(slice);
            for (DryRun run : run(slice)) {
                run.markAsLate(late);
                action.accept(run);
            }
        });
    }

    /** See {@link ArrivalKeeper#findLate}. */
    Set<UUID> findLate(List<StoredInput> inputs) {
        return arrivalKeeper.findLate(inputs.stream()
                .filter(StoredInput::isValid)
                .flatMap(StoredInput::eventsToRecord)
                .toList());
    }

    /** Reads the inputs in order, and passes them on whenever they reach {@link Weight#OF_SLICE}. */
    void forEachSlice(
            List<Rejection> rejections,
            BiFunction<Rejection, Contracts, StoredInput> read,
            Consumer<List<StoredInput>> action) {
        Contracts snapshot = contracts.fresh();
        Iterator<Rejection> remaining = rejections.iterator();
        while (remaining.hasNext()) {
            List<StoredInput> slice = new ArrayList<>();
            long weight = 0;
            while (remaining.hasNext() && weight < Weight.OF_SLICE) {
                StoredInput input = read.apply(remaining.next(), snapshot);
                slice.add(input);
                weight += input.validEvents().stream().mapToLong(Weight::of).sum();
            }
            action.accept(slice);
        }
    }

    /**
     * Reads an input with the verdicts of the consumers that a replay delivers to: the consumer that has rejected the
     * event, and the consumers that have subscribed to its type since. A consumer that {@linkplain #lacksRequest lacks
     * the request} is left out.
     */
    StoredInput readForReplay(Rejection rejection, Contracts snapshot) {
        return read(
                rejection,
                snapshot,
                event -> verdictsInReplay(rejection, event, snapshot)
                        .filter(verdict -> !lacksRequest(rejection, verdict.consumer(), snapshot)));
    }

    /**
     * Whether the consumer forwards requests, but the rejection was stored without its request. A receipt would then
     * make the provider's redelivery a duplicate.
     */
    private static boolean lacksRequest(Rejection rejection, String consumer, Contracts snapshot) {
        return snapshot.find(consumer).filter(ConsumerContract::forwards).isPresent()
                && rejection.delivery().request() == null;
    }

    /** Explains that {@link #readForReplay} has left out a consumer; null if it has not. */
    static @Nullable String describeLeftOut(StoredInput input) {
        Rejection rejection = input.rejection();
        return input.validEvents().stream()
                .flatMap(valid -> valid.contracts().subscribers(valid.event().type(), rejection.producer()).stream()
                        .map(ConsumerContract::id)
                        .filter(id ->
                                !rejection.offeredTo().contains(id) && lacksRequest(rejection, id, valid.contracts())))
                .findFirst()
                .map(
                        id -> id
                                + " was left out, because the event was stored without the original request that forward-to needs. Ask the provider to send the webhook again.")
                .orElse(null);
    }

    /**
     * Reads each input with the verdict of only the consumer that has rejected it, or of all subscribers if it reached
     * no consumer. Automatic replays and the {@link RejectionResolver} use this, so that the verdicts of other
     * consumers cannot keep a rejection open.
     */
    List<StoredInput> readForOwnConsumer(List<Rejection> rejections) {
        Contracts snapshot = contracts.fresh();
        return rejections.stream()
                .map(rejection -> readForOwnConsumer(rejection, snapshot))
                .toList();
    }

    StoredInput readForOwnConsumer(Rejection rejection, Contracts snapshot) {
        return read(rejection, snapshot, event -> ownVerdicts(rejection, event, snapshot));
    }

    /**
     * Reads the inputs with the verdict of the given consumer only. Another consumer's rejection is left out if its
     * event was also offered to the given consumer, which then got its own receipt or rejection.
     */
    List<StoredInput> readForConsumer(List<Rejection> rejections, ConsumerContract consumer, Contracts snapshot) {
        Contracts alone = new Contracts(List.of(consumer));
        return rejections.stream()
                .filter(rejection -> consumer.id().equals(rejection.consumer())
                        || !rejection.offeredTo().contains(consumer.id()))
                .map(rejection ->
                        read(rejection, snapshot, event -> alone.verdicts(event, rejection.producer()).stream()))
                .toList();
    }

    List<DryRun> run(List<StoredInput> inputs) {
        List<Candidate.Valid> events =
                inputs.stream().flatMap(input -> input.validEvents().stream()).toList();
        Iterator<RecordingResult> results = ledgerReplay.dryRun(events).iterator();
        Map<UUID, List<Recording>> recordings = findRecordings(inputs);
        List<DryRun> runs = new ArrayList<>();
        for (StoredInput input : inputs) {
            List<RecordingResult> own =
                    input.validEvents().stream().map(_ -> results.next()).toList();
            runs.add(new DryRun(input, own, recordings));
        }
        markStoredRejections(runs);
        return runs;
    }

    /** Looks up which of the dry runs' rejections by other consumers are stored, and tells the dry runs. */
    void markStoredRejections(List<DryRun> runs) {
        Set<UUID> stored = rejectionStore.findUnresolved(
                runs.stream().flatMap(run -> run.rejectedByOthers().stream()).toList());
        runs.forEach(run -> run.markAsStored(stored));
    }

    private StoredInput read(Rejection rejection, Contracts snapshot, Function<ValidEvent, Stream<Verdict>> evaluate) {
        ReadResult whole = validation.validate(rejection);
        List<Delivery> batch =
                whole instanceof ReadResult.Invalid ? reader.splitBatch(rejection.delivery()) : List.of();
        // Events are validated one at a time: the violations of thousands of tiny events take far more memory than
        // their batch.
        Iterator<ReadResult> parts = batch.isEmpty()
                ? List.of(whole).iterator()
                : batch.stream().map(validation::validate).iterator();
        ProviderDefinition provider = producers.definitionOf(rejection.producer());
        List<Candidate.Valid> validEvents = new ArrayList<>();
        List<EventSummary> invalidEvents = new ArrayList<>();
        long weight = 0;
        while (parts.hasNext()) {
            ReadResult part = parts.next();
            if (part instanceof ReadResult.Invalid invalid) {
                invalidEvents.add(invalid.event());
                if (invalid.event().source() == null || invalid.event().id() == null) {
                    break; // An event without a source or id can never be corrected, so the rejection stays open.
                }
            }
            for (ReadResult.Item item : part.events()) {
                List<Verdict> verdicts = new ArrayList<>(1);
                for (Iterator<Verdict> due = evaluate.apply(item.event()).iterator(); due.hasNext(); ) {
                    Verdict verdict = due.next();
                    verdicts.add(verdict);
                    weight += Weight.of(verdict, item.event(), item.delivery());
                    if (weight > MAX_WEIGHT && verdicts.size() > 1) {
                        return tooHeavy(rejection, whole, item.event().summary());
                    }
                }
                validEvents.add(new Candidate.Valid(item.event(), item.delivery(), verdicts, snapshot, provider));
            }
        }
        return new StoredInput(rejection, whole, validEvents, invalidEvents);
    }

    /** An invalid input with an unknown event, so that nothing is recorded and the rejection stays open. */
    private static StoredInput tooHeavy(Rejection rejection, ReadResult whole, EventSummary event) {
        ReadResult invalid = whole instanceof ReadResult.Invalid
                ? whole
                : new ReadResult.Invalid(Reason.EVENT_TOO_LARGE, TOO_HEAVY, event);
        return new StoredInput(rejection, invalid, List.of(), List.of(EventSummary.ofSource(null)));
    }

    /**
     * The verdicts of the rejection's consumer and of the subscribers to which the event has not been offered yet. If
     * the rejection's consumer no longer exists, those new subscribers take its place.
     *
     * <p>An identity conflict is not offered to new subscribers. Its id belongs to an earlier event, which they could
     * then no longer record.
     */
    private static Stream<Verdict> verdictsInReplay(Rejection rejection, ValidEvent event, Contracts snapshot) {
        if (rejection.reason().equals(Reason.IDENTITY_CONFLICT.code())) {
            return ownVerdicts(rejection, event, snapshot);
        }
        List<ConsumerContract> due = snapshot.all().stream()
                .filter(contract -> contract.id().equals(rejection.consumer())
                        ? contract.subscribesToOrAwaits(event.type(), rejection.producer())
                        : contract.subscribesTo(event.type(), rejection.producer())
                                && !rejection.offeredTo().contains(contract.id()))
                .toList();
        return due.isEmpty()
                ? ownVerdicts(rejection, event, snapshot)
                : due.stream().map(contract -> contract.verdict(event));
    }

    /** The verdict of the rejection's consumer, or the verdicts of all subscribers if the input reached no consumer. */
    private static Stream<Verdict> ownVerdicts(Rejection rejection, ValidEvent event, Contracts snapshot) {
        String consumer = rejection.consumer();
        if (consumer == null) {
            return snapshot.subscribers(event.type(), rejection.producer()).stream()
                    .map(contract -> contract.verdict(event));
        }
        return Stream.of(snapshot.find(consumer)
                .filter(contract -> contract.subscribesToOrAwaits(event.type(), rejection.producer()))
                .map(contract -> contract.verdict(event))
                .orElseGet(() -> noLongerSubscribed(consumer)));
    }

    private static Verdict noLongerSubscribed(String consumer) {
        String detail = consumer
                + " no longer subscribes to this type from this producer. Restore its contract, or dismiss the rejection.";
        return new Verdict.Rejected(consumer, List.of(new Violation(Reason.TYPE_NOT_IN_CONTRACT, detail)));
    }

    private Map<UUID, List<Recording>> findRecordings(List<StoredInput> inputs) {
        Set<UUID> keys = new HashSet<>();
        inputs.stream().flatMap(StoredInput::allEvents).forEach(event -> {
            if (event.source() != null && event.id() != null) {
                keys.add(Ids.lowest(event.source(), event.id()));
            }
        });
        return ledgerQueries.findRecordings(keys);
    }
}
