package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A share of the heap, from which deliveries reserve the memory that they need. Large reservations are served in order
 * of arrival, and together get at most three quarters of the share, so that ordinary deliveries go on beside them.
 */
final class HeapShare {

    private static final int KILOBYTE = 1024;

    /** In kilobytes, like the permits. */
    private final int total;

    private final Semaphore free;
    private final Semaphore freeForLarge;

    HeapShare(long bytes) {
        this.total = (int) Math.min(Integer.MAX_VALUE, bytes / KILOBYTE);
        this.free = new Semaphore(total);
        this.freeForLarge = new Semaphore(total - total / 4, true);
    }

    /** The memory that one delivery holds, at first none. Only one thread may use it. */
    final class Reservation {

        private int held;
        private int heldAsLarge;

        /**
         * Raises the reservation to this size, but at most to two thirds of the share, so that a huge delivery still
         * gets its turn. What was held is released first, because two deliveries could otherwise wait for each other.
         *
         * @return false if the memory has not become free in time. Nothing is held then
         */
        boolean tryGrowTo(long bytes, Duration timeout) {
            int wanted = (int) Math.min(bytes / KILOBYTE, 2L * total / 3);
            if (wanted <= held) {
                return true;
            }
            release();
            Deadline deadline = Deadline.after(timeout);
            try {
                if (wanted > total / 64) {
                    if (!freeForLarge.tryAcquire(wanted, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                        return false;
                    }
                    heldAsLarge = wanted;
                }
                if (free.tryAcquire(wanted, deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
                    held = wanted;
                    return true;
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            release();
            return false;
        }

        void shrinkTo(long bytes) {
            int kept = (int) Math.min(bytes / KILOBYTE, held);
            if (held > kept) {
                free.release(held - kept);
                held = kept;
            }
            if (heldAsLarge > kept) {
                freeForLarge.release(heldAsLarge - kept);
                heldAsLarge = kept;
            }
        }

        void release() {
            shrinkTo(0);
        }
    }

    Reservation newReservation() {
        return new Reservation();
    }
}
