package dev.eventreceipts.ledger;

import dev.eventreceipts.database.DatabaseUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets deliveries that wait at the same moment share a transaction. One writer takes all that wait, group after group:
 * larger groups are cheaper. Another takes over when it is held up by a lock or a distant database. A delivery that
 * comes alone waits for nobody.
 */
final class GroupCommit implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    /** Deliveries that may wait. */
    private static final int CAPACITY = 4_096;

    /** Events in a group; a batch is never divided. */
    private static final int MAX_EVENTS = 256;

    /** Bytes of input in a group: they are in memory several times while it is written. */
    private static final int MAX_BYTES = 1 << 20;

    /** After how many nanoseconds a group counts as held up. */
    private static final long HELD_UP = TimeUnit.MILLISECONDS.toNanos(5);

    /** How often threads without work look for some, in nanoseconds. */
    private static final long TICK = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long NOT_WRITING = Long.MIN_VALUE;

    private final BlockingQueue<Pending> waiting = new ArrayBlockingQueue<>(CAPACITY);
    private final Set<Pending> unanswered = ConcurrentHashMap.newKeySet();

    private final Consumer<List<Pending>> write;
    private final List<Thread> writers;
    private final Thread timeouts = new Thread(this::watchTimes, "ledger-timeouts");
    private volatile boolean idle;

    /** Only the writer that has this permit takes deliveries. */
    private final Semaphore lead = new Semaphore(1);

    /** When that writer began its group. Whoever resets it decides who takes the next one. */
    private final AtomicLong writingSince = new AtomicLong(NOT_WRITING);

    private volatile boolean open = true;

    /**
     * @param writers how many groups may be written at the same time
     * @param write completes each delivery of a group
     * @param watch gets each thread before it starts
     */
    GroupCommit(int writers, Consumer<List<Pending>> write, Consumer<Thread> watch) {
        this.write = write;
        this.writers = IntStream.rangeClosed(1, writers)
                .mapToObj(number -> new Thread(this::writeGroups, "ledger-writer-" + number))
                .toList();
        Stream.concat(this.writers.stream(), Stream.of(timeouts)).forEach(thread -> {
            thread.setDaemon(true);
            watch.accept(thread);
            thread.start();
        });
    }

    /** A delivery that somebody waits for. */
    static final class Pending extends CompletableFuture<List<Outcome>> {

        final List<? extends Candidate> candidates;
        private final long deadline;
        private volatile boolean begun;

        Pending(List<? extends Candidate> candidates, Duration timeout) {
            this.deadline = System.nanoTime() + timeout.toNanos();
            this.candidates = candidates;
        }
    }

    /**
     * Waits until a delivery is recorded.
     *
     * @throws DatabaseUnavailableException if it failed, if too many wait, or if it takes too long
     */
    List<Outcome> record(List<? extends Candidate> candidates, Duration timeout) {
        Pending pending = new Pending(candidates, timeout);
        unanswered.add(pending);
        if (idle) {
            LockSupport.unpark(timeouts);
        }
        try {
            if (!open || !waiting.offer(pending)) {
                throw new DatabaseUnavailableException(true, null);
            }
            return pending.join();
        } catch (CompletionException e) {
            throw new DatabaseUnavailableException(!pending.begun, e.getCause());
        } finally {
            unanswered.remove(pending);
        }
    }

    /** Lets another writer take the next group, if the group that began at this time is still being written. */
    private void passLead(long since) {
        if (since != NOT_WRITING && writingSince.compareAndSet(since, NOT_WRITING)) {
            lead.release();
        }
    }

    /** Takes no more deliveries, and records those that wait. */
    @Override
    public void close() {
        open = false;
        for (Thread writer : writers) {
            try {
                writer.join(Ledger.TIMEOUT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void writeGroups() {
        boolean leads = false;
        while (open || !waiting.isEmpty()) {
            List<Pending> group = List.of();
            long start = NOT_WRITING;
            try {
                leads = leads || lead.tryAcquire(TICK, TimeUnit.NANOSECONDS);
                group = leads ? next() : group;
                if (!group.isEmpty()) {
                    start = System.nanoTime();
                    writingSince.set(start);
                    write.accept(group);
                }
            } catch (Throwable e) { // those who wait are told, and the thread goes on
                LOG.error("A group of deliveries has failed", e);
                group.forEach(pending -> pending.completeExceptionally(e));
            }
            leads = leads && writingSince.compareAndSet(start, NOT_WRITING);
        }
        lead.release(); // a last delivery may have come while this writer ended
    }

    /** Waits for the next group; empty if there is none yet. */
    private List<Pending> next() throws InterruptedException {
        List<Pending> group = new ArrayList<>();
        int events = 0;
        int bytes = 0;
        Pending next = waiting.poll(TICK, TimeUnit.NANOSECONDS);
        while (next != null) {
            if (!next.isDone()) {
                next.begun = true;
                group.add(next);
                events += next.candidates.size();
                for (Candidate candidate : next.candidates) {
                    bytes += candidate.delivery().size();
                }
            }
            next = events < MAX_EVENTS && bytes < MAX_BYTES ? waiting.poll() : null;
        }
        return group;
    }

    /**
     * Replaces a writer that is held up, and fails deliveries that take too long. Request threads do not look at the
     * time: on Java 25 a timed wait of a virtual thread wakes another thread twice.
     */
    private void watchTimes() {
        while (open || !unanswered.isEmpty()) {
            long since = writingSince.get();
            long left = since == NOT_WRITING ? HELD_UP : since + HELD_UP - System.nanoTime();
            if (left <= 0) {
                passLead(since);
            }
            idle = unanswered.isEmpty();
            LockSupport.parkNanos(idle ? TICK : left);
            for (Pending pending : unanswered) {
                if (System.nanoTime() - pending.deadline > 0) {
                    pending.completeExceptionally(new TimeoutException());
                }
            }
        }
    }
}
