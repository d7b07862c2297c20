package dev.eventreceipts.core.contract;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.cloudevent.Violation;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** What one consumer's contract says about an event. */
public sealed interface Verdict {

    /** The consumer's id. */
    String consumer();

    /**
     * The contract accepts the event, or skips it because of a {@code when} condition (see {@code filteredBy}).
     *
     * @param schemaVersion the contract's integer for the version of the data
     * @param resultVersion the version of the projection
     * @param projection the values that the consumer reads, as the text of a JSON object in the order of the contract
     * @param adaptations which defaults and adapters the projection contains, as the text of a JSON object; null where
     *     there are none
     * @param deliverTo the target that gets the recorded event; null if there is none
     * @param key the event's ordering key; null if it is delivered without order
     * @param filteredBy the condition of the contract's {@code when} that the event does not meet; null if it meets
     *     all. An event that fails a condition is <em>filtered</em>: it gets a receipt without values, and is not
     *     delivered
     * @param readValues the values that are hashed to tell a duplicate from a known id with different content; null if
     *     the event is filtered, and the pointers of those values are unknown
     * @param value the listener's record; null if the consumer has none
     */
    record Accepted(
            String consumer,
            long schemaVersion,
            int resultVersion,
            String projection,
            @Nullable String adaptations,
            @Nullable String deliverTo,
            Ordering.@Nullable Key key,
            @Nullable String filteredBy,
            @Nullable ReadValues readValues,
            @Nullable Object value)
            implements Verdict {

        static Accepted filtered(
                ConsumerContract contract, long schemaVersion, Condition unmet, @Nullable ReadValues rawValues) {
            return new Accepted(
                    contract.id(),
                    schemaVersion,
                    contract.resultVersion(),
                    "{}",
                    null,
                    null,
                    null,
                    unmet.toString(),
                    rawValues,
                    null);
        }

        /** The event's key, if the consumer sends its events in strict order. */
        public Optional<Ordering.Key> findStrictKey() {
            return Optional.ofNullable(key)
                    .filter(found -> deliverTo != null && found.order().mode() == EventOrder.STRICT);
        }

        public boolean isFiltered() {
            return filteredBy != null;
        }
    }

    /**
     * All that a consumer can read of an event's data.
     *
     * @param values the values of the fields that the consumer declares, or the whole data. For a filtered event, they
     *     are the unconverted values at the pointers of the fields and the conditions
     * @param isWholeData whether the values are the whole data, because the consumer declares no fields or reads the
     *     body itself
     */
    record ReadValues(JsonNode values, boolean isWholeData) {}

    /**
     * The contract does not cover the event.
     *
     * @param violations at least one, in the validation order
     */
    record Rejected(String consumer, List<Violation> violations) implements Verdict {}
}
