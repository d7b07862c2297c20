package dev.eventreceipts.core.rejection;

/** Tells the {@link RejectionStore} what is erased. The ledger implements it, because it owns the tombstones. */
public interface TombstoneFinder {

    /** The query for those ids in the array {@code :tombstones} under which an erasure has left a tombstone. */
    String selectTombstones();
}
