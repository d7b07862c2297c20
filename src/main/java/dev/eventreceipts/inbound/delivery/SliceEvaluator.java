package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.inbound.delivery.ValidationService.Checked;
import dev.eventreceipts.inbound.delivery.ValidationService.Envelopes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates events against the contracts in their order, one slice at a time, so that neither the memory nor a
 * statement grows with events times consumers. An invalid delivery becomes a candidate without verdicts.
 *
 * <p>A slice ends after the event with which it reaches {@link Candidate#SLICE_WEIGHT}. At twice that weight, it ends
 * within the event, and the next slice has the same event with the verdicts of the remaining consumers.
 */
final class SliceEvaluator {

    /** @param continuesEvent whether the first candidate has the same event as the last one of the previous slice */
    record Slice(List<Candidate> candidates, boolean continuesEvent) {}

    /** An event with the consumers that have not given their verdict yet. */
    private record Begun(ReadResult.Item item, Contracts snapshot, Queue<ConsumerContract> consumers) {}

    private final ProducerRegistry producers;
    private final ReceiptBudget.Account account;

    /** Each element is one event or one invalid delivery. */
    private final Queue<Checked> remaining = new ArrayDeque<>(1);

    private @Nullable Begun begun;
    private long weightOfSlice;

    /** Waits until the account has the memory for these events. */
    SliceEvaluator(Envelopes envelopes, Contracts snapshot, ProducerRegistry producers, ReceiptBudget.Account account) {
        this.producers = producers;
        this.account = account;
        long estimate = 0;
        for (Checked part : envelopes.parts()) {
            if (part.read() instanceof ReadResult.Invalid) {
                remaining.add(part);
                estimate += Candidate.estimateWeight(part.delivery());
            }
            for (ReadResult.Item item : part.read().events()) {
                remaining.add(new Checked(item.delivery(), new ReadResult.Valid(List.of(item), false)));
                estimate +=
                        Math.max(1, findSubscribers(item, snapshot).size()) * Candidate.estimateWeight(item.delivery());
            }
        }
        account.expect(remaining.size(), estimate);
    }

    boolean hasNext() {
        return begun != null || !remaining.isEmpty();
    }

    /** @param snapshot the contracts for the events that begin in this slice */
    Slice next(Contracts snapshot) {
        Slice slice = new Slice(new ArrayList<>(1), begun != null);
        weightOfSlice = 0;
        while (hasNext() && weightOfSlice < Candidate.SLICE_WEIGHT) {
            slice.candidates().add(begun != null ? askConsumers(begun) : begin(remaining.remove(), snapshot));
        }
        return slice;
    }

    private Candidate begin(Checked input, Contracts snapshot) {
        if (input.read() instanceof ReadResult.Invalid invalid) {
            count(Candidate.estimateWeight(input.delivery()));
            return new Candidate.Invalid(input.delivery(), invalid);
        }
        ReadResult.Item item = input.read().events().getFirst();
        List<ConsumerContract> subscribers = findSubscribers(item, snapshot);
        if (subscribers.isEmpty()) {
            count(Candidate.estimateWeight(item.delivery()));
        }
        return askConsumers(new Begun(item, snapshot, new ArrayDeque<>(subscribers)));
    }

    private Candidate askConsumers(Begun event) {
        ReadResult.Item item = event.item();
        List<Verdict> verdicts = new ArrayList<>(1);
        while (!event.consumers().isEmpty() && weightOfSlice < 2 * Candidate.SLICE_WEIGHT) {
            Verdict verdict = event.consumers().remove().verdict(item.event());
            verdicts.add(verdict);
            count(Candidate.weigh(verdict, item.event(), item.delivery()));
        }
        begun = event.consumers().isEmpty() ? null : event;
        return new Candidate.Valid(
                item.event(),
                item.delivery(),
                verdicts,
                event.snapshot(),
                producers.definitionOf(item.delivery().producer()));
    }

    private void count(long weight) {
        weightOfSlice += weight;
        account.add(weight);
    }

    private static List<ConsumerContract> findSubscribers(ReadResult.Item item, Contracts snapshot) {
        return snapshot.subscribers(item.event().type(), item.delivery().producer());
    }
}
