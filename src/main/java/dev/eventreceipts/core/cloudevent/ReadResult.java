package dev.eventreceipts.core.cloudevent;

import java.util.List;

/** The result of reading a delivery: its events, or why it is rejected as a whole. */
public sealed interface ReadResult {

    /** The valid events; empty if the delivery is invalid. */
    default List<Item> events() {
        return List.of();
    }

    /** Whether the events came in batched mode. False if the delivery is invalid, because it is rejected as a whole. */
    default boolean batch() {
        return false;
    }

    /**
     * Valid events.
     *
     * @param events one, or those of a batch in their order
     * @param batch whether they came in batched mode
     */
    record Valid(List<Item> events, boolean batch) implements ReadResult {

        static Valid ofSingleEvent(Item event) {
            return new Valid(List.of(event), false);
        }

        static Valid ofBatch(List<Item> events) {
            return new Valid(events, true);
        }
    }

    /**
     * A valid event.
     *
     * @param delivery a delivery of only this event: the delivery itself, or for an event of a batch the same event in
     *     structured mode
     */
    record Item(ValidEvent event, Delivery delivery) {}

    /**
     * The delivery is invalid, so it is rejected before any contract is applied.
     *
     * @param violations at least one, in the validation order
     * @param event the attributes that could be read; of a batch, those of the first invalid event
     */
    record Invalid(List<Violation> violations, EventSummary event) implements ReadResult {

        public Invalid(Reason reason, String detail, EventSummary event) {
            this(List.of(new Violation(reason, detail)), event);
        }

        /** Whether the reason is that the producer may not use the event's source. */
        public boolean hasForeignSource() {
            return violations.getFirst().reason() == Reason.SOURCE_NOT_ALLOWED;
        }
    }
}
