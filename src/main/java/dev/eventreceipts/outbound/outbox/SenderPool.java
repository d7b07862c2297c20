package dev.eventreceipts.outbound.outbox;

import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * The threads that send the leased messages of one target. A <em>slot</em> is the capacity for one attempt at a time,
 * and uses one thread while it is busy. A target has as many slots as its {@code concurrency}.
 */
final class SenderPool {

    private static final Duration QUICK_ATTEMPT = Duration.ofMillis(50);

    /** The timeout applies to a whole batch, so a batch is planned to take at most a quarter of it. */
    private static final int BATCHES_PER_TIMEOUT = 4;

    private final Target target;
    private final Sender sender;
    private final LeasedMessages messages;
    private final LeasePlanner planner;
    private final AttemptRunner attempts;
    private final ApplicationEventPublisher publisher;
    private final AttemptMetrics timers;
    private final ExecutorService threads;
    private final AtomicInteger busy = new AtomicInteger();

    SenderPool(
            Target target,
            Sender sender,
            LeasedMessages messages,
            LeasePlanner planner,
            ApplicationEventPublisher publisher,
            ObservationRegistry observations,
            AttemptMetrics timers) {
        this.target = target;
        this.sender = sender;
        this.messages = messages;
        this.planner = planner;
        this.publisher = publisher;
        this.attempts = new AttemptRunner(target, sender, observations, this::batchEnded);
        this.timers = timers;

        var threadFactory = new CustomizableThreadFactory("outbox-" + target.name() + "-slot-");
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
            sender.release(1);
            busy.decrementAndGet();
            whenFree.run();
        }
    }

    /**
     * Sends one batch, and further batches as long as the handler is quick. Otherwise the thread returns, and the
     * {@link TargetWorker} decides what is sent next.
     */
    private void sendReady() {
        do {
            List<OutboxMessage> batch = messages.takeBatch(planner.batchLimit());
            if (batch.isEmpty()) {
                return;
            }
            attempts.run(batch);
        } while (planner.isHandlerQuick());
    }

    /** @param results one for each message. They all have the same attempt and the same duration */
    private void batchEnded(MessageBatch batch, List<FinishedAttempt> results) {
        List<OutboxMessage> sent = batch.messages();
        sent.forEach(messages::unload);
        FinishedAttempt first = results.get(0);
        adaptBatchLimit(Objects.requireNonNull(first.duration()));
        if (batch.isRolledBackBy(first.attempt())) {
            messages.addRolledBack(sent);
        } else {
            reportToPlanner(results);
            handOver(results);
            results.forEach(result -> timers.record(target, result));
        }
    }

    private void adaptBatchLimit(Duration timePerMessage) {
        long fitting = target.timeout().toNanos() / BATCHES_PER_TIMEOUT / Math.max(1, timePerMessage.toNanos());
        planner.limitBatches(fitting);
    }

    /** Passes the results on together, so that postponed messages become due at the same time. */
    private void handOver(List<FinishedAttempt> results) {
        boolean isAlreadyStored =
                sender.confirmsInOwnTransaction() && results.get(0).attempt().isConfirmed();
        if (isAlreadyStored) {
            results.forEach(ended -> publisher.publishEvent(ended.toEvent(target)));
        } else {
            messages.addFinished(results);
        }
    }

    /** Counts a postponed batch as one refusal, and gives up the prefetched messages if the circuit breaker opens. */
    private void reportToPlanner(List<FinishedAttempt> results) {

        FinishedAttempt first = results.get(0);
        if (first.attempt().isPostponed()) {
            planner.leaseRetriesInBatchesOf(sender.batchSize());
        } else if (!first.attempt().isConfirmed()) { // Other failures are retried one by one.
            planner.leaseRetriesInBatchesOf(1);
        }
        int counted = first.attempt().isPostponed() ? 1 : results.size();
        results.stream().limit(counted).forEach(this::reportToPlanner);
        results.stream()
                .skip(counted)
                .forEach(each -> planner.attemptCancelled(each.message().id()));
    }

    private void reportToPlanner(FinishedAttempt ended) {
        boolean isConfirmed = ended.attempt().isConfirmed();
        boolean hasOpenedBreaker =
                planner.attemptEnded(ended.message().id(), ended.attempt().availability());
        if (hasOpenedBreaker) {
            messages.expireReady();
        }
        planner.countResult(ended.message().leasedFrom(), isConfirmed);
        if (sender.confirmsInOwnTransaction()) {
            boolean isQuickSuccess = isConfirmed && ended.isShorterThan(QUICK_ATTEMPT);
            planner.handlerEnded(isQuickSuccess);
        }
    }
}
