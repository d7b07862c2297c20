package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.support.query.CappedCount.ZERO;

import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.support.query.CappedCount;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** How many unfinished events have each outcome. */
public record OutcomeCounts(CappedCount pending, CappedCount retrying, CappedCount failed, CappedCount uncertain) {

    public static final OutcomeCounts NONE = new OutcomeCounts(ZERO, ZERO, ZERO, ZERO);

    public static final List<EventOutcome> UNFINISHED =
            List.of(EventOutcome.PENDING, EventOutcome.RETRYING, EventOutcome.FAILED, EventOutcome.UNCERTAIN);

    /** The counts of events that all have the same outcome. */
    static OutcomeCounts of(EventOutcome outcome, CappedCount count) {
        return new OutcomeCounts(
                outcome == EventOutcome.PENDING ? count : ZERO,
                outcome == EventOutcome.RETRYING ? count : ZERO,
                outcome == EventOutcome.FAILED ? count : ZERO,
                outcome == EventOutcome.UNCERTAIN ? count : ZERO);
    }

    public OutcomeCounts plus(OutcomeCounts other) {
        return new OutcomeCounts(
                pending.plus(other.pending),
                retrying.plus(other.retrying),
                failed.plus(other.failed),
                uncertain.plus(other.uncertain));
    }

    /**
     * Returns these counts with the number of pending events. No index holds only pending events, so their number is
     * calculated by subtracting the retrying events from {@code onTheWay}.
     *
     * @param onTheWay how many events are pending or retrying
     */
    public OutcomeCounts withPendingAmong(CappedCount onTheWay) {
        boolean areCountless = onTheWay.isCapped() && !retrying.isCapped();
        CappedCount rest = areCountless ? onTheWay : new CappedCount(Math.max(0, onTheWay.value() - retrying.value()));
        return new OutcomeCounts(rest, retrying, failed, uncertain);
    }

    /** The events that are sent without an operator's help. */
    public CappedCount onTheWay() {
        return pending.plus(retrying);
    }

    /** The events that can be retried without a risk of repeating their effect. */
    public CappedCount retryable() {
        return retrying.plus(failed);
    }

    public CappedCount total() {
        return onTheWay().plus(failed).plus(uncertain);
    }

    /** The counts that are not zero. */
    public Map<EventOutcome, CappedCount> byOutcome() {
        List<CappedCount> counts = List.of(pending, retrying, failed, uncertain);
        Map<EventOutcome, CappedCount> result = new LinkedHashMap<>();
        for (int i = 0; i < counts.size(); i++) {
            result.put(UNFINISHED.get(i), counts.get(i));
        }
        result.values().removeIf(ZERO::equals);
        return result;
    }

    /** For example, "51 retrying, 14 failed". */
    public String describe() {
        return byOutcome().entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }
}
