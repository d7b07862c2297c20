package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.core.ledger.MessageTable.NewMessage;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.test.util.ReflectionTestUtils;

/** Computes the outbox's keys without a database, for the test of the stored format. */
public final class OutboxKeys {

    private OutboxKeys() {}

    /** The message's ordering key, and the number by which the messages of that key are sorted. */
    public static String describeOrder(NewMessage message) {
        Ordering.Key key = message.verdict().key();
        return OutboxMessageTable.orderingKeyOf(message, key) + " " + OutboxMessageTable.sortValueOf(message, key);
    }

    public static UUID idempotencyKey(UUID receipt, @Nullable Integer resends) {
        var message = new OutboxMessage();
        ReflectionTestUtils.setField(message, "id", receipt);
        ReflectionTestUtils.setField(message, "resends", resends);
        return message.idempotencyKey();
    }
}
