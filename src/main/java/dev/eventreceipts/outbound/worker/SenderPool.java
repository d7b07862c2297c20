package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.Target;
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

    private final String consumer;
    private final Target target;
    private final Sender sender;
    private final LeasedMessages messages;
    private final LeasePlanner planner;
    private final AttemptRunner runner;
    private final ExecutorService threads;
    private final AtomicInteger busy = new AtomicInteger();

    SenderPool(
            String consumer,
            Target target,
            Sender sender,
            LeasedMessages messages,
            LeasePlanner planner,
            AttemptRunner runner) {
        this.consumer = consumer;
        this.target = target;
        this.sender = sender;
        this.messages = messages;
        this.planner = planner;
        this.runner = runner;

        var threadFactory = new CustomizableThreadFactory("outbox-" + consumer + "-slot-");
        threadFactory.setDaemon(true);
        this.threads = Executors.newCachedThreadPool(threadFactory);
    }

    int countFree() {
        return target.concurrency() - busy.get();
    }

    boolean isAnyBusy() {
        return busy.get() > 0;
    }

    /**
     * Starts a sending thread, using capacity that the sender has {@linkplain Sender#reserve reserved}. When the thread
     * is done, it releases the reservation and calls {@code whenFree}.
     */
    void start(Runnable whenFree) {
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
     * Sends one batch, and further batches as long as the handler is quick. Otherwise the thread returns, and the
     * {@link ConsumerWorker} decides what is sent next.
     */
    private void sendReady() {
        do {
            List<OutboxMessage> batch = messages.takeBatch(planner.batchLimit());
            if (batch.isEmpty()) {
                return;
            }
            runner.run(batch);
        } while (planner.isHandlerQuick());
    }
}
