package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.support.query.CappedCount;
import java.util.Map;

/**
 * The messages of a consumer that have the same state. They are one range of the index {@code outbox_by_retention}.
 *
 * @param retainsData whether retention waits for these messages; it matters here only because the index begins with
 *     that column
 */
public record StateRange(boolean retainsData, MessageState state, String consumer) {

    static final String INDEX_KEY = "retains_data, state, consumer";

    /**
     * The SQL condition for the messages with this state and consumer. It uses {@code between}, because with
     * {@code consumer = …}, PostgreSQL would scan the table if many messages match.
     */
    static final String CONDITION =
            "retains_data = :retainsData and state = :state and consumer between :consumer and :consumer";

    /**
     * Ends a query for the messages that a count may read. The subquery hides the limit from PostgreSQL, which would
     * sort the whole backlog if it expects fewer messages than the limit.
     */
    static final String FROM_COUNTED = "from event_receipts_outbox where %s order by %s limit (select %s)"
            .formatted(CONDITION, INDEX_KEY, CappedCount.LIMIT);

    Map<String, Object> parameters() {
        return Map.of("retainsData", retainsData, "state", state.toString(), "consumer", consumer);
    }
}
