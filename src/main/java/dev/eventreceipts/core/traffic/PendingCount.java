package dev.eventreceipts.core.traffic;

import java.time.Instant;
import java.util.Collection;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Holds the number of new receipts of one {@link ReceiptKind} and a sample of their ids, until they are written to the
 * traffic table. Not thread-safe.
 */
final class PendingCount {

    /** How many receipt ids the sample keeps. Ids come from SHA-256, so the smallest ones are a random sample. */
    private static final int SAMPLE_SIZE = 100;

    private final RegisteredKind kind;
    private final TreeSet<UUID> sample = new TreeSet<>();
    private long receipts;
    private Instant last;

    PendingCount(RegisteredKind kind, Instant now) {
        this.kind = kind;
        this.last = now;
    }

    void add(UUID receipt, Instant now) {
        receipts++;
        last = now.isAfter(last) ? now : last;
        addToSample(receipt);
    }

    /** Adds an earlier count of the same kind to this one, and returns this one. */
    PendingCount addEarlier(PendingCount earlier) {
        receipts += earlier.receipts;
        earlier.sample.forEach(this::addToSample);
        return this;
    }

    void addToSample(UUID receipt) {
        sample.add(receipt);
        if (sample.size() > SAMPLE_SIZE) {
            sample.pollLast();
        }
    }

    RegisteredKind kind() {
        return kind;
    }

    long receipts() {
        return receipts;
    }

    Instant last() {
        return last;
    }

    Collection<UUID> sample() {
        return sample;
    }
}
