package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.Weight;
import dev.eventreceipts.inbound.delivery.Verdicts.ContractCheck;
import dev.eventreceipts.inbound.delivery.Verdicts.UncheckedEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts events with their verdicts into slices for the ledger, in the order of the events, so that neither the memory
 * nor a statement grows with events times consumers.
 *
 * <p>A slice ends after the event with which it reaches {@link Weight#OF_SLICE}. At twice that weight, it ends within
 * the event, and the next slice has the same event with the verdicts of the remaining consumers.
 */
final class CandidateSlicer {

    /** @param continuesEvent whether the first candidate has the same event as the last one of the previous slice */
    record Slice(List<Candidate> candidates, boolean continuesEvent) {}

    private final Verdicts verdicts;
    private final Queue<UncheckedEvent> remaining;

    /** The event with which the previous slice has ended, if some of its verdicts are still to be taken. */
    private @Nullable ContractCheck begun;

    private long weightOfSlice;

    CandidateSlicer(Verdicts verdicts) {
        this.verdicts = verdicts;
        this.remaining = new ArrayDeque<>(verdicts.events());
    }

    /** Estimates the {@link Weight} of all events. */
    long estimateWeight(Contracts snapshot) {
        long weight = 0;
        for (UncheckedEvent each : verdicts.events()) {
            ContractCheck event = each.beginCheck(snapshot);
            weight += Math.max(1, event.unasked().size()) * Weight.estimate(event.delivery());
        }
        return weight;
    }

    boolean hasNext() {
        return begun != null || !remaining.isEmpty();
    }

    /**
     * @param snapshot the contracts for the events that begin in this slice
     * @param memory gets the {@link Weight} of each verdict, and may wait before the next one is taken
     */
    Slice next(Contracts snapshot, LongConsumer memory) {
        Slice slice = new Slice(new ArrayList<>(1), begun != null);
        weightOfSlice = 0;
        LongConsumer count = memory.andThen(weight -> weightOfSlice += weight);
        while (hasNext() && weightOfSlice < Weight.OF_SLICE) {
            slice.candidates()
                    .add(take(begun != null ? begun : remaining.remove().beginCheck(snapshot), count));
        }
        return slice;
    }

    private Candidate take(ContractCheck event, LongConsumer count) {
        if (event.unasked().isEmpty()) {
            count.accept(Weight.estimate(event.delivery()));
        }
        List<Verdict> taken = new ArrayList<>(1);
        while (!event.unasked().isEmpty() && weightOfSlice < 2 * Weight.OF_SLICE) {
            taken.add(event.askNextConsumer());
            count.accept(Weight.of(taken.getLast(), Objects.requireNonNull(event.event()), event.delivery()));
        }
        begun = event.unasked().isEmpty() ? null : event;
        return event.toCandidate().apply(taken);
    }
}
