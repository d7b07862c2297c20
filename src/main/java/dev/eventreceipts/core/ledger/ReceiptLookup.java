package dev.eventreceipts.core.ledger;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.support.database.Database;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Finds receipts for the application, often inside one of its transactions. The receiver's JPA cannot join such a
 * transaction, so this class uses JDBC. It names the schema, because the application may have changed the search path.
 */
@Component
public class ReceiptLookup {

    private static final String SELECT_RANGE = """
            select %s, cast(null as varchar) as message_outcome
            from %s.event_receipts_receipt r join %s e on e.id = r.event
            where r.id between ? and ? and r.filtered_by is null""";

    private final JdbcTemplate jdbc;
    private final String selectRange;

    ReceiptLookup(JdbcTemplate jdbc, Database database) {
        String events = database.dialect().tableForJoin(database.schema() + ".event_receipts_event", "r.event");
        this.jdbc = jdbc;
        this.selectRange = SELECT_RANGE.formatted(ReceiptTable.VIEW_COLUMNS, database.schema(), events);
    }

    public Optional<Receipt> findById(UUID id) {
        return findBetween(id, id).stream().findFirst();
    }

    /**
     * Finds all consumers' receipts of an event. They have adjacent ids, but the result is filtered, because very
     * rarely another event's receipts lie in the same range.
     */
    public List<Receipt> findByEvent(String source, String eventId) {
        return findBetween(Ids.lowest(source, eventId), Ids.highest(source, eventId)).stream()
                .filter(receipt ->
                        receipt.source().equals(source) && receipt.eventId().equals(eventId))
                .sorted(Comparator.comparing(Receipt::consumer))
                .toList();
    }

    private List<Receipt> findBetween(UUID lowest, UUID highest) {
        return jdbc.query(selectRange, (row, _) -> toReceipt(ReceiptTable.readView(row)), lowest, highest);
    }

    private static Receipt toReceipt(ReceiptView view) {
        return ImmutableReceipt.of(view, JsonValues.parse(view.projection()), /* overtaken= */ false, /* attempt= */ 0);
    }
}
