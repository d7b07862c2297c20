package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.ledger.Weight;
import dev.eventreceipts.support.host.HeapBudget;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import org.springframework.stereotype.Component;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Limits the memory for the receipts and rejections of all deliveries in progress to a share of the heap. The size of a
 * body says little about that memory, because it grows with events times consumers.
 *
 * <p>A delivery holds one {@linkplain CandidateSlicer slice} and its {@linkplain ResponseLimit results} at a time. Both
 * are limited, so every delivery fits the budget, and at worst waits for others.
 */
@Component
final class ReceiptBudget {

    /** How long a sender that retries after 503 waits for memory. */
    static final Duration SHORT_WAIT = Duration.ofSeconds(2);

    /** How long any other sender waits. It is below the five minutes that Kafka allows between two polls. */
    static final Duration LONG_WAIT = Duration.ofMinutes(2);

    /** How often a projection is in memory while it is recorded: as text, as bytes, in a statement, or read back. */
    private static final int COPIES = 4;

    /** Heap bytes for the part of an event's result that a response always has. */
    private static final int EVENT_BYTES = 1024;

    private final HeapShare share = new HeapShare(HeapBudget.OF_JVM.receipts());

    /** Opens an account that the caller must close. */
    Account open(Duration maxWait) {
        return new Account(maxWait);
    }

    /** Opens an account that is closed when the current request's response is written, which needs the results. */
    Account openForRequest(Duration maxWait) {
        Account account = open(maxWait);
        RequestContextHolder.currentRequestAttributes()
                .registerDestructionCallback(Account.class.getName(), account::close, RequestAttributes.SCOPE_REQUEST);
        return account;
    }

    /** What one request uses of the budget. Its methods throw {@link ProblemException} with 503 after the wait. */
    final class Account implements AutoCloseable {

        private final HeapShare.Reservation reservation = share.newReservation();
        private final Duration maxWait;
        private long events;
        private long expectedWeight;
        private long actualWeight;

        private Account(Duration maxWait) {
            this.maxWait = maxWait;
        }

        /** Reserves the memory for further events, given an estimate of their {@link Weight}. */
        void expect(int moreEvents, long weight) {
            events += moreEvents;
            expectedWeight = Math.max(expectedWeight, actualWeight + weight);
            reserve();
        }

        /** Counts an actual weight. It can exceed the estimate, for example because of a contract's large defaults. */
        void add(long weight) {
            actualWeight += weight;
            if (actualWeight > expectedWeight) {
                expectedWeight = 2 * actualWeight;
                reserve();
            }
        }

        /** Frees all but the memory for the response, which a client may read slowly. */
        void keepOnlyResults() {
            reservation.shrinkTo(bytesOfResults(actualWeight));
        }

        private void reserve() {
            long slice = COPIES * Math.min(expectedWeight, 2 * Weight.OF_SLICE);
            ProblemType.OVERLOADED.throwIf(
                    !reservation.tryGrowTo(slice + bytesOfResults(expectedWeight), maxWait),
                    "Other deliveries use the memory for receipts. Send the request again, or increase the heap size.");
        }

        private long bytesOfResults(long weight) {
            return Math.min(weight, ResponseLimit.MAX_BYTES) + events * EVENT_BYTES;
        }

        @Override
        public void close() {
            reservation.release();
        }
    }
}
