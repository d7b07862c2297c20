package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.rejection.NewRejection;
import dev.eventreceipts.core.rejection.RejectionDetails;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An event, or an invalid delivery, that waits to be recorded. The constructors compute the {@link Ids}, so that the
 * request threads do the hashing instead of the writer thread.
 */
public sealed interface Candidate {

    /** The delivery that carried the event. It is stored if the event is rejected. */
    Delivery delivery();

    /** The verdict of each consumer that subscribes to the event; empty for an invalid delivery. */
    List<Verdict> verdicts();

    /** This candidate with the trace context that is stored with it; null keeps the one of its delivery. */
    Candidate withTrace(@Nullable TraceContext trace);

    /** If a tombstone with any of these ids exists, the candidate was erased and must not be stored again. */
    List<UUID> tombstoneIds();

    /**
     * The rejection that stores this candidate's delivery.
     *
     * @param provider null unless the producer is a provider
     */
    NewRejection toRejection(RejectionDetails details, Instant seenAt, @Nullable ProviderDefinition provider);

    /**
     * A valid event.
     *
     * @param verdicts the verdict of each consumer that subscribes to the event's type; empty if none does
     * @param contracts the snapshot that has given the verdicts
     * @param receiptIds for each verdict, the id that its consumer's receipt has or would have
     * @param arrivedAt in a replay, when the event was first delivered; null for a delivery
     */
    record Valid(
            ValidEvent event,
            Delivery delivery,
            List<Verdict> verdicts,
            Contracts contracts,
            UUID contentId,
            List<UUID> receiptIds,
            @Nullable Instant arrivedAt)
            implements Candidate {

        public Valid(ValidEvent event, Delivery delivery, List<Verdict> verdicts, Contracts contracts) {
            this(
                    event,
                    delivery,
                    List.copyOf(verdicts),
                    contracts,
                    Ids.contentId(event),
                    receiptIds(event, verdicts),
                    null);
        }

        @Override
        public Valid withTrace(@Nullable TraceContext trace) {
            return new Valid(event, delivery.withTrace(trace), verdicts, contracts, contentId, receiptIds, arrivedAt);
        }

        /** This event for a replay. A consumer that orders events by arrival sorts it by its first delivery. */
        public Valid withArrival(Instant firstDelivered) {
            return new Valid(event, delivery, verdicts, contracts, contentId, receiptIds, firstDelivered);
        }

        /** This event with another {@code id} attribute, and therefore with other receipt ids. */
        Valid withId(String id) {
            ValidEvent other = event.withId(id);
            return new Valid(
                    other, delivery, verdicts, contracts, Ids.contentId(other), receiptIds(other, verdicts), arrivedAt);
        }

        private static List<UUID> receiptIds(ValidEvent event, List<Verdict> verdicts) {
            return verdicts.stream()
                    .map(verdict -> Ids.receiptId(event.source(), event.id(), verdict.consumer()))
                    .toList();
        }

        @Override
        public List<UUID> tombstoneIds() {
            return List.of(contentId, Ids.identity(event.source(), event.id()));
        }

        /**
         * A replay checks only the content's tombstone. If an erasure of the same source and id has not removed this
         * stored input, the input did not match, so it belongs to another person.
         */
        List<UUID> tombstoneIdsForReplay() {
            return List.of(contentId);
        }

        @Override
        public NewRejection toRejection(
                RejectionDetails details, Instant seenAt, @Nullable ProviderDefinition provider) {
            return NewRejection.fromValid(event, delivery, details, consumers(), seenAt, provider);
        }

        /** The consumers that have given a verdict. */
        public List<String> consumers() {
            return verdicts.stream().map(Verdict::consumer).toList();
        }

        /** The verdicts of the consumers that accept the event. */
        List<Verdict.Accepted> acceptances() {
            return verdicts.stream()
                    .filter(Verdict.Accepted.class::isInstance)
                    .map(Verdict.Accepted.class::cast)
                    .toList();
        }

        boolean isAcceptedByOnlyConsumer() {
            return verdicts.size() == 1 && verdicts.get(0) instanceof Verdict.Accepted;
        }

        UUID receiptId(Verdict verdict) {
            return receiptIds.get(verdicts.indexOf(verdict));
        }

        long contentHash() {
            return Ids.contentHash(contentId);
        }
    }

    /** A delivery that is not a valid event. It is stored as a rejection. */
    record Invalid(Delivery delivery, ReadResult.Invalid result, UUID rejectionId) implements Candidate {

        public Invalid(Delivery delivery, ReadResult.Invalid result) {
            this(delivery, result, Ids.rejectionId(delivery, result));
        }

        @Override
        public List<Verdict> verdicts() {
            return List.of();
        }

        @Override
        public Invalid withTrace(@Nullable TraceContext trace) {
            return new Invalid(delivery.withTrace(trace), result, rejectionId);
        }

        /** An invalid batch carries the source and id of one event, whose tombstone must not suppress the others. */
        @Override
        public List<UUID> tombstoneIds() {
            String source = result.event().source();
            String id = result.event().id();
            if (source == null || id == null || mayBeBatch()) {
                return List.of(rejectionId);
            }
            return List.of(rejectionId, Ids.identity(source, id));
        }

        @Override
        public NewRejection toRejection(
                RejectionDetails details, Instant seenAt, @Nullable ProviderDefinition provider) {
            return new NewRejection(rejectionId, details, result.event(), null, delivery, List.of(), seenAt);
        }

        private boolean mayBeBatch() {
            for (byte each : delivery.body()) {
                if (!Character.isWhitespace(each)) {
                    return each == '[';
                }
            }
            return false;
        }
    }
}
