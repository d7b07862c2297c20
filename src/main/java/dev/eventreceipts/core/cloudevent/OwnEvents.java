package dev.eventreceipts.core.cloudevent;

import java.nio.charset.StandardCharsets;

/** Identifies the events that the receiver itself produces, such as notifications about incidents. */
public final class OwnEvents {

    /** The producer name of these events. It contains a space, so no configured producer can have the same name. */
    public static final String PRODUCER = "Event Receipts";

    public static final String SOURCE = "urn:event-receipts";

    public static final String TYPE_PREFIX = "dev.eventreceipts.";

    private OwnEvents() {}

    /** Whether a type, or a contract's pattern of types, is reserved for these events. */
    public static boolean isOwnType(String type) {
        return type.startsWith(TYPE_PREFIX);
    }

    /** @param event a CloudEvent as JSON */
    public static Delivery toDelivery(String event) {
        return Delivery.structured(PRODUCER, event.getBytes(StandardCharsets.UTF_8));
    }
}
