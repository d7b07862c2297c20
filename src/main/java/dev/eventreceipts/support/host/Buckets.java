package dev.eventreceipts.support.host;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.Refill;
import java.time.Duration;

/**
 * Creates token buckets with the methods that Bucket4j 8.1 already has. Bucket4j has renamed its artifact but not its
 * packages, so an application's older version can come first on the class path.
 */
@SuppressWarnings("deprecation")
public final class Buckets {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private Buckets() {}

    /** A full bucket that regains its tokens one by one. */
    public static Bucket refilledGradually(long capacity, long tokensPerMinute) {
        return create(capacity, Refill.greedy(tokensPerMinute, MINUTE));
    }

    /** A full bucket that regains all its tokens at once, after each minute. */
    public static Bucket refilledEachMinute(long capacity) {
        return create(capacity, Refill.intervally(capacity, MINUTE));
    }

    private static Bucket create(long capacity, Refill refill) {
        return Bucket.builder().addLimit(Bandwidth.classic(capacity, refill)).build();
    }
}
