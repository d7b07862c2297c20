package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.traffic.KindUsage;
import org.springframework.stereotype.Component;

/** Supplies the ledger's part of the statements on the traffic table. */
@Component
class LedgerTrafficSql implements KindUsage {

    /**
     * Looks for the first receipt of the kind. {@code order by} and {@code limit} force the database to use the index,
     * however many receipts it expects the kind to have.
     */
    @Override
    public String hasReceiptsSql(String kindIdColumn) {
        return "((select kind from event_receipts_receipt where kind >= %1$s order by kind limit 1) is not distinct from %1$s)"
                .formatted(kindIdColumn);
    }
}
