package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.AdaptedData;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.ReceiptView;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.sender.TargetProperties.Body;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;
import dev.eventreceipts.support.host.HeapBudget;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Adapts a message's event to its consumer's contract, for the senders to URLs, topics and handlers. */
final class EventAdapter {

    private static final int LARGE_DATA = 16 << 10;

    /**
     * The tree of an event's data can have 25 times the size of its bytes, and the threads of all consumers may send
     * the same event at once. They take turns, across the whole JVM.
     */
    private static final Semaphore LARGE_TREES = new Semaphore(HeapBudget.OF_JVM.largeTrees(), /* fair= */ true);

    private EventAdapter() {}

    /**
     * Converts the {@linkplain #eventFor adapted event} to what a sender transmits.
     *
     * @param writer must not wait for anything, and its result must not refer to the event
     */
    static <T> T write(
            TargetSettings target, OutboxMessage message, Contracts contracts, Function<ValidEvent, T> writer) {
        return takeTurn(message, () -> writer.apply(eventFor(target, message, contracts)));
    }

    private static <T> T takeTurn(OutboxMessage message, Supplier<T> reading) {
        byte[] data = message.receipt().event().data();
        if (data == null || data.length < LARGE_DATA) {
            return reading.get();
        }
        LARGE_TREES.acquireUninterruptibly();
        try {
            return reading.get();
        } finally {
            LARGE_TREES.release();
        }
    }

    /**
     * Returns the receipt as the target gets it. If the active contract has another result version, the receipt has the
     * values that this contract reads, unless it no longer accepts the event.
     */
    static ReceiptView receiptFor(OutboxMessage message, Contracts contracts) {
        ReceiptView stored = message.receipt().view();
        return message.hasFormerResult(contracts)
                ? takeTurn(
                        message,
                        () -> message.readAgain(contracts)
                                .map(stored::withValuesOf)
                                .orElse(stored))
                : stored;
    }

    /**
     * Returns what to apply to the result of an attempt, so that it says if the target gets the values of a former
     * result version. Call it before the attempt, because it may throw.
     */
    static UnaryOperator<AttemptResult> noteFormerValues(
            TargetSettings target, OutboxMessage message, Contracts contracts) {
        boolean getsFormerValues = target.send() != Body.ORIGINAL
                && message.hasFormerResult(contracts)
                && takeTurn(message, () -> message.isRejectedByResultVersion(contracts));
        return result -> getsFormerValues && result.isConfirmed()
                ? result.withValuesOf(message.receipt().resultVersion())
                : result;
    }

    /**
     * Returns the event as the target gets it. Moved fields, defaults and converted values are written where the
     * contract reads them, unless the target is configured with {@code send: original}.
     */
    static ValidEvent eventFor(TargetSettings target, OutboxMessage message, Contracts contracts) {
        StoredReceipt receipt = message.receipt();
        ValidEvent original = receipt.event().toValidEvent();
        if (target.send() == Body.ORIGINAL) {
            return original;
        }
        ConsumerContract contract = contracts
                .find(message.consumer())
                .filter(active -> !active.mistakesVersion(original, receipt.schemaVersion()))
                .orElse(null);
        return AdaptedData.adapt(original, contract, receipt.projection(), receipt.adaptations());
    }
}
