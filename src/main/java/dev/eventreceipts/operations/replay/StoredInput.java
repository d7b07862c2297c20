package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.rejection.Rejection;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The input of a rejection, read with the current settings and contracts.
 *
 * @param read the input as a whole
 * @param validEvents with the verdicts of the consumers that they are for; an invalid batch may have some too
 * @param invalidEvents summaries, as far as the events can be read; a batch is read up to its first event without a
 *     source or id
 */
record StoredInput(
        Rejection rejection, ReadResult read, List<Candidate.Valid> validEvents, List<EventSummary> invalidEvents) {

    /** Whether the whole input is valid. Like a delivery, a replay records no event of an invalid input. */
    boolean isValid() {
        return read instanceof ReadResult.Valid;
    }

    /** Returns the valid events, each with the time at which it first arrived. */
    Stream<Candidate.Valid> eventsToRecord() {
        return IntStream.range(0, validEvents.size())
                .mapToObj(index -> validEvents.get(index).withArrival(arrivalOf(index)));
    }

    /**
     * The arrival time of the valid event at this index. The last event is dated when the input was first rejected, and
     * the earlier events of a batch just before that, which preserves their order.
     */
    Instant arrivalOf(int index) {
        return rejection.firstSeenAt().minus(RecordedEvent.SPACING.multipliedBy(validEvents.size() - 1L - index));
    }

    /** The ids of the keys in which the accepted events would be sent in strict order. */
    Stream<UUID> strictKeyIds() {
        return validEvents.stream()
                .flatMap(valid -> valid.acceptances().stream()
                        .flatMap(verdict -> verdict
                                .findStrictKey()
                                .map(key -> key.order().idOf(verdict.consumer(), valid.event(), key.value()))
                                .stream()));
    }

    Stream<EventSummary> allEvents() {
        return Stream.concat(validEvents.stream().map(valid -> valid.event().summary()), invalidEvents.stream());
    }
}
