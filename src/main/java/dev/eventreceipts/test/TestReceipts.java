package dev.eventreceipts.test;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.ledger.ImmutableReceipt;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Creates receipts for unit tests that call a listener or an {@code EventHandler} directly.
 *
 * <pre>{@code
 * Receipt receipt = TestReceipts.of("invoices@1", Map.of("orderId", "order-1", "status", "paid"));
 * }</pre>
 */
public final class TestReceipts {

    private TestReceipts() {}

    /**
     * Creates a receipt with a random id, a random event id, the source {@code urn:test}, the type {@code test}, no
     * subject, and the current time. Its schema version, result version and attempt are 1.
     *
     * @param consumer the id of the listener or contract
     * @param projection the fields that the consumer reads; values may be maps and lists
     * @return a receipt that is not stored in any database
     */
    public static Receipt of(String consumer, Map<String, ?> projection) {
        return of(consumer, projection, 1);
    }

    /**
     * Like {@link #of(String, Map)}, but for a later attempt.
     *
     * @param consumer the id of the listener or contract
     * @param projection the fields that the consumer reads
     * @param attempt the value of {@link Receipt#attempt}, from 1
     * @return a receipt that is not stored in any database
     */
    public static Receipt of(String consumer, Map<String, ?> projection, int attempt) {
        return create(consumer, "test", null, projection, attempt);
    }

    /**
     * Like {@link #of(String, Map)}, but for an event with this type and subject.
     *
     * @param consumer the id of the listener or contract
     * @param projection the fields that the consumer reads
     * @param type the value of {@link Receipt#type}
     * @param subject the value of {@link Receipt#subject}
     * @return a receipt that is not stored in any database
     */
    public static Receipt of(String consumer, Map<String, ?> projection, String type, @Nullable String subject) {
        return create(consumer, type, subject, projection, 1);
    }

    private static Receipt create(
            String consumer, String type, @Nullable String subject, Map<String, ?> projection, int attempt) {
        return new ImmutableReceipt(
                UUID.randomUUID(),
                consumer,
                "urn:test",
                UUID.randomUUID().toString(),
                type,
                subject,
                null,
                1,
                null,
                1,
                JsonMapper.shared().valueToTree(projection),
                Instant.now(),
                false,
                attempt);
    }
}
