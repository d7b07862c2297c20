package dev.eventreceipts.core.traffic;

/** What this package needs from the receipt table. The ledger owns that table, and supplies the SQL. */
public interface KindUsage {

    /** Returns an SQL condition: whether any receipt has the {@link ReceiptKind} whose id is in this column. */
    String hasReceiptsSql(String kindIdColumn);
}
