package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * The threads that send the leased messages of one consumer. A <em>slot</em> is the capacity for one attempt at a time,
 * and uses one thread while it is busy. A consumer has as many slots as its target's {@code concurrency}.
 */
final class SenderPool {

    /**
     * After this many attempts, a slot ends and returns its connection to the pool's share. Other consumers then get
     * their turn, and this consumer's worker refills its queue.
     */
    private static final int MAX_ATTEMPTS_IN_A_ROW = 8;

    private final String consumer;
    private final Target target;
    private final Sender sender;
    private final LeasedMessages leasedMessages;
    private final LeasePlanner planner;
    private final AttemptRunner attemptRunner;
    private final ExecutorService threads;
    private final AtomicInteger busy = new AtomicInteger();

    /** The slots that are reserved and not yet started. Only the worker's thread uses this field. */
    private int reserved;

    SenderPool(
            String consumer,
            Target target,
            Sender sender,
            LeasedMessages leasedMessages,
            LeasePlanner planner,
            AttemptRunner attemptRunner) {
        this.consumer = consumer;
        this.target = target;
        this.sender = sender;
        this.leasedMessages = leasedMessages;
        this.planner = planner;
        this.attemptRunner = attemptRunner;

        var threadFactory = new CustomizableThreadFactory("outbox-" + consumer + "-slot-");
        threadFactory.setDaemon(true);
        this.threads = Executors.newCachedThreadPool(threadFactory);
    }

    /**
     * Reserves as many free slots as the sender {@linkplain Sender#reserve allows}. Call {@link #releaseUnused} later.
     */
    void reserve() throws InterruptedException {
        reserved = sender.reserve(consumer, target.concurrency() - busy.get());
    }

    void releaseUnused() {
        sender.release(consumer, reserved);
        reserved = 0;
    }

    /** How many messages should be leased for the reserved and the busy slots. */
    int countWanted() {
        return planner.countWanted(reserved, busy.get(), leasedMessages.countReady());
    }

    boolean isAnyBusy() {
        return busy.get() > 0;
    }

    /**
     * Starts a reserved slot for each message that is ready. When a slot's thread is done, it releases the reservation
     * and calls {@code whenFree}.
     */
    void startForReady(Runnable whenFree) {
        int needed = Math.min(reserved, leasedMessages.countReady());
        for (int i = 0; i < needed; i++) {
            start(whenFree);
            reserved--;
        }
    }

    private void start(Runnable whenFree) {
        busy.incrementAndGet();
        try {
            threads.execute(() -> run(whenFree));
        } catch (RuntimeException | Error e) { // The JVM cannot create another thread.
            busy.decrementAndGet();
            throw e;
        }
    }

    void shutDown() {
        threads.shutdown();
    }

    private void run(Runnable whenFree) {
        try {
            sendReady();
        } finally {
            sender.release(consumer, 1);
            busy.decrementAndGet();
            whenFree.run();
        }
    }

    /**
     * Sends one batch, and some further batches as long as the handler is quick. Otherwise the thread returns, and the
     * {@link ConsumerWorker} decides what is sent next.
     */
    private void sendReady() {
        int attempts = 0;
        do {
            List<OutboxMessage> batch = leasedMessages.takeBatch(planner.batchLimit());
            if (batch.isEmpty()) {
                return;
            }
            attemptRunner.run(batch);
            attempts++;
        } while (planner.isHandlerQuick() && attempts < MAX_ATTEMPTS_IN_A_ROW);
    }
}
