package dev.eventreceipts.core.ledger;

import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.host.BackgroundThread;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets deliveries that wait at the same moment share their statements and commits. A single delivery is written
 * immediately. Deliveries that arrive during that write form the next group.
 *
 * <p>Normally one group is written at a time, because few large groups are cheaper than many small ones. If a group is
 * held up, by a locked row or a distant database, another writer begins the next one.
 */
final class GroupCommit implements AutoCloseable {

    private static final int MAX_WAITING_DELIVERIES = 4_096;

    /** The most events in a group. A group also ends at {@link #MAX_BYTES}. A delivery is never split. */
    private static final int MAX_EVENTS = 256;

    private static final int MAX_BYTES = 1 << 20;

    /**
     * How long one thread may take to commit its group of deliveries before a second thread starts on the next group.
     * This limits the wait behind a locked row or a distant database. A shorter time would also start a second thread
     * when the first merely waits for a CPU core, which gains nothing and makes the groups smaller.
     */
    private static final Duration HELD_UP_AFTER = Duration.ofMillis(15);

    private static final Logger log = LoggerFactory.getLogger(GroupCommit.class);

    private final Consumer<List<Pending>> write;
    private final List<Thread> writers = new ArrayList<>();

    /** Guards all fields below. */
    private final Lock lock = new ReentrantLock();

    private final Condition hasWork = lock.newCondition();
    private final Queue<Pending> waiting = new ArrayDeque<>();
    private boolean open = true;

    /** The writer that began the newest group; null once that group is written. */
    private @Nullable Thread busyWriter;

    /**
     * The {@link System#nanoTime} from which another writer may begin a group although the newest one is not written
     * yet.
     */
    private long heldUpAt;

    /** A delivery whose request waits for the outcomes. */
    static final class Pending {

        final List<? extends Candidate> candidates;
        final CompletableFuture<List<RecordingResult>> outcomes = new CompletableFuture<>();
        private volatile boolean isBegun;

        private Pending(List<? extends Candidate> candidates) {
            this.candidates = candidates;
        }
    }

    /**
     * @param maxWriters how many groups may be written at the same time
     * @param write writes a group, and completes the outcomes of each delivery in it
     * @param watch is called with each writer thread before it starts
     */
    GroupCommit(int maxWriters, Consumer<List<Pending>> write, Consumer<Thread> watch) {
        this.write = write;
        for (int number = 1; number <= maxWriters; number++) {
            Thread writer = new BackgroundThread(this::writeUntilClosed, "ledger-writer-" + number);
            writer.setDaemon(true);
            watch.accept(writer);
            writers.add(writer);
        }
        writers.forEach(Thread::start);
    }

    /**
     * Waits until a delivery is written.
     *
     * @throws DatabaseUnavailableException if that fails, if it takes too long, or if too many deliveries wait
     */
    List<RecordingResult> record(List<? extends Candidate> candidates, Duration timeout) {
        Pending delivery = new Pending(candidates);
        enqueue(delivery);
        try {
            return delivery.outcomes.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new DatabaseUnavailableException(false, e.getCause());
        } catch (TimeoutException e) {
            throw new DatabaseUnavailableException(!delivery.isBegun, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DatabaseUnavailableException(false, e);
        } finally {
            delivery.outcomes.cancel(false); // Writers skip a delivery that nobody waits for.
        }
    }

    /** Stops accepting deliveries, and writes those that are waiting. */
    @Override
    public void close() {
        lock.lock();
        try {
            open = false;
            hasWork.signalAll();
        } finally {
            lock.unlock();
        }
        try {
            for (Thread writer : writers) {
                writer.join(Ledger.TIMEOUT.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void enqueue(Pending delivery) {
        lock.lock();
        try {
            if (!open || waiting.size() == MAX_WAITING_DELIVERIES) {
                throw new DatabaseUnavailableException(true, null);
            }
            waiting.add(delivery);
            if (waiting.size() == 1) { // If more are waiting, the first of them has already woken a writer.
                hasWork.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    private void writeUntilClosed() {
        for (List<Pending> group = awaitGroup(); !group.isEmpty(); group = awaitGroup()) {
            try {
                write.accept(group);
            } catch (RuntimeException | Error e) {
                log.error("A group of deliveries has failed", e);
                group.forEach(delivery -> delivery.outcomes.completeExceptionally(e));
            }
            group.clear(); // Otherwise an idle writer would keep the payloads of its last group in memory.
        }
    }

    /** Waits until this writer may begin a group. Returns an empty group after closing, once no delivery waits. */
    private List<Pending> awaitGroup() {
        lock.lock();
        try {
            if (Thread.currentThread().equals(busyWriter)) {
                busyWriter = null;
            }
            List<Pending> group = List.of();
            while (group.isEmpty() && (open || !waiting.isEmpty())) {
                long nanosUntilHeldUp = busyWriter == null ? 0 : heldUpAt - System.nanoTime();
                if (waiting.isEmpty()) {
                    hasWork.await();
                } else if (nanosUntilHeldUp > 0) {
                    hasWork.awaitNanos(nanosUntilHeldUp);
                } else {
                    group = takeGroup();
                }
            }
            busyWriter = Thread.currentThread();
            heldUpAt = System.nanoTime() + HELD_UP_AFTER.toNanos();
            if (!waiting.isEmpty()) { // Wakes another writer, which takes the rest if this group is slow.
                hasWork.signal();
            }
            return group;
        } catch (InterruptedException e) {
            throw new IllegalStateException("A writer of the ledger was interrupted", e);
        } finally {
            lock.unlock();
        }
    }

    private List<Pending> takeGroup() {
        List<Pending> group = new ArrayList<>();
        int events = 0;
        long bytes = 0;
        while (!waiting.isEmpty() && events < MAX_EVENTS && bytes < MAX_BYTES) {
            Pending delivery = waiting.remove();
            if (!delivery.outcomes.isDone()) {
                delivery.isBegun = true;
                group.add(delivery);
                events += delivery.candidates.size();
                for (Candidate candidate : delivery.candidates) {
                    bytes += candidate.delivery().size();
                }
            }
        }
        return group;
    }
}
