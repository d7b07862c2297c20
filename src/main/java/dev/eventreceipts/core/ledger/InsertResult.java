package dev.eventreceipts.core.ledger;

import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * What one insert of receipts has done and seen.
 *
 * @param newIds the ids of the inserted receipts
 * @param existing some or all of the wanted receipts that existed when the statement began. Empty on H2 and Citus, and
 *     if a tombstone has stopped the insert
 * @param hasAllExisting whether {@code existing} is known to have all of those
 */
record InsertResult(Set<UUID> newIds, List<KnownReceipt> existing, boolean hasAllExisting) {

    /** The result of an insert that has read no existing receipts. */
    static InsertResult of(Set<UUID> newIds) {
        return new InsertResult(newIds, List.of(), /* hasAllExisting= */ false);
    }
}
