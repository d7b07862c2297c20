package dev.eventreceipts.outbox;

import dev.eventreceipts.database.Database;
import dev.eventreceipts.database.Rows;
import dev.eventreceipts.database.SqlValues;
import dev.eventreceipts.database.SqlWriter;
import dev.eventreceipts.ledger.MessageTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.stereotype.Component;

/**
 * Where messages come from: the ledger inserts them through this class, in the transaction that records their receipts.
 */
@Component
class MessagesOfReceipts implements MessageTable {

    private static final String DELAY_BY_MICROSECONDS = """
            update event_receipts_outbox set due_at = due_at + cast(? as integer) * interval '0.000001' second
            where receipt = ? and due_at = current_timestamp""";

    private static final String RESEND = """
            update event_receipts_outbox set target = ?, consumer = ?, state = 'pending', due_at = current_timestamp,
                attempts = 0, retry = false, claim = null, result = null, failed_at = null, changed_at = current_timestamp
            where receipt = any(?) and target <> ? and state <> 'sending'
                and (state in ('pending', 'refused') or target = any(?))""";

    private final SqlWriter writer;

    private record Route(String consumer, String target) {}

    MessagesOfReceipts(Database database) {
        this.writer = database.shared();
    }

    /** All other columns have defaults, which make the message pending and due now. */
    @Override
    public Rows<?> toRows(List<NewMessage> messages) {
        return new Rows<>("event_receipts_outbox", messages, "receipt", NewMessage::receipt)
                .column("consumer", String.class, NewMessage::consumer)
                .column("target", String.class, NewMessage::target);
    }

    @Override
    public String initialState() {
        return MessageState.PENDING.toString();
    }

    /** The messages of one transaction would all be due at the same time. Each is delayed by its place in the list. */
    @Override
    public void addInOrder(List<NewMessage> messages) {
        writer.insertMissing(toRows(messages));
        List<UUID> receipts =
                messages.stream().map(NewMessage::receipt).distinct().toList();
        List<Object[]> delays = IntStream.range(1, receipts.size())
                .mapToObj(place -> new Object[] {place, receipts.get(place)})
                .toList();
        writer.jdbc().batchUpdate(DELAY_BY_MICROSECONDS, delays);
    }

    @Override
    public void resend(List<NewMessage> messages, Set<String> targets) {
        Map<Route, List<UUID>> receiptsByRoute = messages.stream()
                .collect(Collectors.groupingBy(
                        message -> new Route(message.consumer(), message.target()),
                        Collectors.mapping(NewMessage::receipt, Collectors.toList())));
        receiptsByRoute.forEach((route, receipts) -> writer.jdbc()
                .update(
                        RESEND,
                        route.target(),
                        route.consumer(),
                        SqlValues.ids(receipts),
                        route.target(),
                        SqlValues.array(String.class, targets)));
    }

    @Override
    public String stateSql(String receiptIdColumn) {
        return "(select m.state from event_receipts_outbox m where m.receipt = " + receiptIdColumn + ")";
    }

    @Override
    public String isUnfinishedSql(String receiptIdColumn) {
        return "(select not %s from event_receipts_outbox m where m.receipt = %s)"
                .formatted(MessageRetention.IS_FINISHED, receiptIdColumn);
    }
}
