package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.traffic.KindUsage;
import org.springframework.stereotype.Component;

/** Supplies the ledger's part of the statements on the traffic table. */
@Component
class LedgerTrafficSql implements KindUsage {

    /**
     * Returns an SQL condition that is true if any receipt refers to the row of the traffic table whose id is in this
     * column. {@code order by} and {@code limit} force the database to use the index, however many matching receipts it
     * expects.
     */
    @Override
    public String hasReceiptsSql(String kindIdColumn) {
        return "((select kind from event_receipts_receipt where kind >= %1$s order by kind limit 1) is not distinct from %1$s)"
                .formatted(kindIdColumn);
    }
}
