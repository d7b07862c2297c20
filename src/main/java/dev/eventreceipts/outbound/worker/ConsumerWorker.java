package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.outbox.Sequencer;
import dev.eventreceipts.support.host.BackgroundThread;
import dev.eventreceipts.support.host.Stopwatch;
import dev.eventreceipts.support.host.VitalThreadMonitor;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/**
 * Sends the messages of one consumer to its target. Its thread runs a loop, whose iterations are called
 * <em>rounds</em>. In each round, {@link LeaseManager} stores the results of finished attempts, and leases as many
 * messages as the {@link LeasePlanner} allows. The free slots of the {@link SenderPool} then send them. A round begins
 * when a slot has become free, or when {@link WorkerManager} has learnt of due messages. An idle worker runs no SQL.
 *
 * <p>A worker cannot be restarted. When a paused application resumes, or the consumer gets another target,
 * {@link WorkerManager} creates a new one.
 */
final class ConsumerWorker {

    private static final Logger log = LoggerFactory.getLogger(ConsumerWorker.class);

    private final String consumer;
    private final Target target;
    private final Sender sender;
    private final OutboxStore outboxStore;
    private final CircuitBreaker breaker;
    private final LeasePlanner planner;
    private final LeasedMessages leasedMessages = new LeasedMessages(Stopwatch.STEADY_CLOCK);
    private final LeaseManager leases;
    private final SenderPool senderPool;
    private final RoundScheduler rounds = new RoundScheduler(Stopwatch.STEADY_CLOCK);
    private final Thread thread;

    // Other threads signal the worker through these fields.
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean wasResumed;
    private volatile boolean isRetired;
    private volatile boolean hasExpiredLeases;
    private volatile boolean isStopping;

    /** Whether {@link #awaitEnd} has stopped waiting, so that the worker must end even if it has work left. */
    private volatile boolean isAbandoned;

    ConsumerWorker(
            String consumer,
            Target target,
            Sender sender,
            OutboxStore outboxStore,
            ApplicationEventPublisher publisher,
            ObservationRegistry observations,
            AttemptMetrics metrics) {
        this.consumer = consumer;
        this.target = target;
        this.sender = sender;
        this.outboxStore = outboxStore;
        this.breaker = new CircuitBreaker(consumer, Stopwatch.STEADY_CLOCK);
        this.planner = new LeasePlanner(target.concurrency(), sender.batchSize(), breaker);
        this.leases = new LeaseManager(
                consumer, target, outboxStore, leasedMessages, planner, publisher, Stopwatch.STEADY_CLOCK);
        var attemptRunner =
                new AttemptRunner(target, sender, leasedMessages, planner, publisher, observations, metrics);
        this.senderPool = new SenderPool(consumer, target, sender, leasedMessages, planner, attemptRunner);
        this.thread = new BackgroundThread(this::run, "outbox-" + consumer);
        thread.setDaemon(true);
    }

    Target target() {
        return target;
    }

    boolean hasEnded() {
        return !thread.isAlive();
    }

    void start(VitalThreadMonitor vitalThreads) {
        vitalThreads.watch(thread);
        thread.start();
    }

    void wakeUp() {
        wakeUps.release();
    }

    void retryAfterResume() {
        wasResumed = true;
        breaker.probeNow();
        wakeUp();
    }

    void expireLeases() {
        hasExpiredLeases = true;
        wakeUp();
    }

    void probeNow() {
        sender.admitRetriedMessages();
        breaker.endHold();
        breaker.probeNow();
        wakeUp();
    }

    Duration remainingHold() {
        return breaker.remainingHold();
    }

    boolean isCircuitBreakerOpen() {
        return breaker.isOpen();
    }

    void resetCircuitBreaker() {
        sender.resetCircuitBreakers();
        breaker.reset();
        wakeUp();
    }

    boolean isStuck() {
        return rounds.isStuck();
    }

    boolean isFailing() {
        return rounds.isFailing();
    }

    /** Leases no more messages. Attempts that have begun go on. */
    void stop() {
        leasedMessages.close();
        isStopping = true;
        wakeUp();
    }

    /** Like {@link #stop}, for a worker whose consumer no longer has this target. */
    void retire() {
        isRetired = true;
        stop();
    }

    /** Waits until the last results are stored, but only a little longer than the target's timeout since the stop. */
    void awaitEnd(Stopwatch sinceStop) throws InterruptedException {
        Duration remaining = target.timeout().plusSeconds(3).minus(sinceStop.elapsed());
        TimeUnit.NANOSECONDS.timedJoin(thread, remaining.toNanos());
        isAbandoned = true;
    }

    private void run() {
        skipBackoffOfHandler();
        while (!isDone()) {
            runRound();
            if (!isDone()) {
                awaitNextRound();
            }
        }
        senderPool.shutDown();
        skipBackoffOfHandler();
    }

    /**
     * Makes a handler's retries due now. This happens at startup, because the deployment may have fixed the handler. It
     * happens again at shutdown, because during a rolling deployment an old instance may have made that extra attempt
     * with the old code.
     */
    private void skipBackoffOfHandler() {
        if (!sender.isHandler() || isRetired || isAbandoned) {
            return;
        }
        try {
            outboxStore.skipBackoff(consumer, quietTime());
        } catch (DataAccessException | TransactionException e) {
            log.warn("The failing messages of {} are retried only after their backoff", consumer, e);
        }
    }

    /** How long a call may still have effects after it has timed out. */
    private Duration quietTime() {
        return sender.confirmsInOwnTransaction() ? Duration.ZERO : target.timeout();
    }

    private boolean isDone() {
        return isAbandoned || (isStopping && !hasWorkLeft());
    }

    /**
     * Whether an attempt is running, or a message is still to be sent or stored. The sending threads are checked first,
     * because a thread hands over its result before it stops counting as busy; the reverse order could miss that
     * result.
     */
    private boolean hasWorkLeft() {
        return senderPool.isAnyBusy() || leases.hasWorkLeft();
    }

    private void runRound() {
        rounds.begin();
        try {
            leases.cancelUnsent();
            if (sender.scopeOf(consumer) == null) {
                recoverMessages();
            }
            Sequencer.Progress keys = fillSlots();
            rounds.succeed(keys);
        } catch (DataAccessException | TransactionException e) {
            rounds.fail(e);
            log.debug("The outbox cannot use the database, and will try again", e);
        } catch (Throwable e) { // Keep the thread alive, or the consumer would get no messages until a restart.
            rounds.fail(e);
            log.error("The outbox worker of {} has hit an unexpected error, and continues", consumer, e);
        }
    }

    /** Ends expired leases, and the backoffs from before a resume. Both change the messages of any instance. */
    private void recoverMessages() {
        if (hasExpiredLeases) {
            hasExpiredLeases = false; // If expired leases remain, the next poll sets this flag again.
            outboxStore.expireLeases(consumer, target, sender.resultOfLostAttempt());
        }
        if (wasResumed) {
            wasResumed = false; // After a failure, the next poll sets this flag again.
            outboxStore.skipBackoffAfterResume(consumer, quietTime());
        }
    }

    /**
     * Stores the results of finished attempts, leases messages for the target's unused concurrency, and starts the
     * threads that send them. Prefetched messages start first, so that they run while the worker waits for the
     * database.
     */
    private Sequencer.Progress fillSlots() throws InterruptedException {
        if (!isStopping) {
            senderPool.reserve();
        }
        try {
            senderPool.startForReady(this::wakeUp);
            Sequencer.Progress keys = leases.storeResultsAndLease(senderPool.countWanted(), sender.scopeOf(consumer));
            leases.load();
            senderPool.startForReady(this::wakeUp);
            return keys;
        } finally {
            senderPool.releaseUnused();
        }
    }

    private void awaitNextRound() {
        try {
            if (hasWorkLeft() || rounds.needsRepetition()) {
                var _ = wakeUps.tryAcquire(rounds.pause().toMillis(), TimeUnit.MILLISECONDS);
            } else {
                wakeUps.acquire();
            }
            wakeUps.drainPermits();
        } catch (InterruptedException e) {
            // The interrupt flag is not restored, because H2 closes its file when an interrupted thread uses it.
            log.debug("The outbox worker of {} was interrupted, and continues until it is stopped", consumer, e);
        }
    }
}
