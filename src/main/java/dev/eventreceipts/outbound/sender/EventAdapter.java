package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.AdaptedData;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.sender.TargetProperties.Body;
import dev.eventreceipts.outbound.sender.TargetProperties.TargetSettings;

/** Adapts a message's event to its consumer's contract, for the senders to URLs, topics and handlers. */
final class EventAdapter {

    private EventAdapter() {}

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
