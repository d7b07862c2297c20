package dev.eventreceipts.support.web;

import dev.eventreceipts.support.host.Buckets;
import io.github.bucket4j.Bucket;

/**
 * Rate-limits a log message that unauthenticated requests can cause, so that they cannot fill the log. After the first
 * ten entries, it allows one per minute.
 */
public final class LogLimit {

    private final Bucket entries = Buckets.refilledGradually(10, 1);

    public boolean tryAcquire() {
        return entries.tryConsume(1);
    }
}
