package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.inbound.delivery.ValidationService.Checked;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consumers' verdicts on some events, in the order of the events. They are taken from the {@link ValidationService}
 * one slice at a time, so that neither the memory nor a statement grows with events times consumers. An invalid
 * delivery becomes a candidate without verdicts.
 *
 * <p>A slice ends after the event with which it reaches {@link Candidate#SLICE_WEIGHT}. At twice that weight, it ends
 * within the event, and the next slice has the same event with the verdicts of the remaining consumers.
 */
final class Verdicts {

    /** @param continuesEvent whether the first candidate has the same event as the last one of the previous slice */
    record Slice(List<Candidate> candidates, boolean continuesEvent) {}

    /** An event with the consumers that have not given their verdict yet. */
    private record Begun(ReadResult.Item item, Contracts snapshot, Queue<ConsumerContract> consumers) {}

    private final List<Checked> parts;
    private final ValidationService validation;

    /** Each element is one event or one invalid delivery. */
    private final Queue<Checked> remaining = new ArrayDeque<>(1);

    private @Nullable Begun begun;
    private long weightOfSlice;

    Verdicts(List<Checked> parts, ValidationService validation) {
        this.parts = parts;
        this.validation = validation;
        for (Checked part : parts) {
            if (part.read() instanceof ReadResult.Invalid) {
                remaining.add(part);
            }
            for (ReadResult.Item item : part.read().events()) {
                remaining.add(new Checked(item.delivery(), new ReadResult.Valid(List.of(item), false)));
            }
        }
    }

    Stream<Delivery> deliveries() {
        return parts.stream().map(Checked::delivery);
    }

    /** Counts the events and invalid deliveries that are not in a slice yet. */
    int countEvents() {
        return remaining.size();
    }

    /** Estimates the {@link Candidate#weight} of those events. */
    long estimateWeight(Contracts snapshot) {
        long weight = 0;
        for (Checked input : remaining) {
            int consumers = input.read() instanceof ReadResult.Valid valid
                    ? ValidationService.findSubscribers(valid.events().getFirst(), snapshot)
                            .size()
                    : 0;
            weight += Math.max(1, consumers) * Candidate.estimateWeight(input.delivery());
        }
        return weight;
    }

    boolean hasNext() {
        return begun != null || !remaining.isEmpty();
    }

    /**
     * @param snapshot the contracts for the events that begin in this slice
     * @param memory gets the {@link Candidate#weight} of each verdict, and may wait before the next one is taken
     */
    Slice next(Contracts snapshot, LongConsumer memory) {
        Slice slice = new Slice(new ArrayList<>(1), begun != null);
        weightOfSlice = 0;
        LongConsumer count = memory.andThen(weight -> weightOfSlice += weight);
        while (hasNext() && weightOfSlice < Candidate.SLICE_WEIGHT) {
            slice.candidates().add(begun != null ? take(begun, count) : begin(remaining.remove(), snapshot, count));
        }
        return slice;
    }

    private Candidate begin(Checked input, Contracts snapshot, LongConsumer count) {
        if (input.read() instanceof ReadResult.Invalid invalid) {
            count.accept(Candidate.estimateWeight(input.delivery()));
            return new Candidate.Invalid(input.delivery(), invalid);
        }
        ReadResult.Item item = input.read().events().getFirst();
        List<ConsumerContract> subscribers = ValidationService.findSubscribers(item, snapshot);
        if (subscribers.isEmpty()) {
            count.accept(Candidate.estimateWeight(item.delivery()));
        }
        return take(new Begun(item, snapshot, new ArrayDeque<>(subscribers)), count);
    }

    private Candidate take(Begun event, LongConsumer count) {
        ReadResult.Item item = event.item();
        List<Verdict> verdicts = new ArrayList<>(1);
        while (!event.consumers().isEmpty() && weightOfSlice < 2 * Candidate.SLICE_WEIGHT) {
            verdicts.add(validation.checkContract(item, event.consumers().remove()));
            count.accept(Candidate.weigh(verdicts.getLast(), item.event(), item.delivery()));
        }
        begun = event.consumers().isEmpty() ? null : event;
        return validation.toCandidate(item, verdicts, event.snapshot());
    }
}
