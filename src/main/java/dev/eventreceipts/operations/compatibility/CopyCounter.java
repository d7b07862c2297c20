package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.core.contract.Verdict;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Counts the events that one contract skips in the mode {@code once}. A <em>copy</em> has the source, type and key of
 * another event, but its own id. Only hashes are kept, because a key can be as long as an event.
 */
final class CopyCounter {

    private final Set<UUID> identities = new HashSet<>();
    private final Set<UUID> keys = new HashSet<>();

    /**
     * Adds an event, and returns whether it is a copy of one that was added before.
     *
     * @param verdict the contract's verdict; null if the contract does not subscribe to the event
     */
    boolean add(ValidEvent event, @Nullable Verdict verdict) {
        Ordering.Key key = verdict instanceof Verdict.Accepted accepted ? accepted.key() : null;
        if (key == null || key.order().mode() != EventOrder.ONCE) {
            return false;
        }
        boolean hasNewId = identities.add(Ids.identity(event.source(), event.id()));
        return hasNewId && !keys.add(Ids.orderingKeyId("", event.source(), key.value(), event.type()));
    }

    int count() {
        return identities.size() - keys.size();
    }
}
