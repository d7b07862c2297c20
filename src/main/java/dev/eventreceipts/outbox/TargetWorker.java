package dev.eventreceipts.outbox;

import dev.eventreceipts.host.VitalThreads;
import dev.eventreceipts.outbox.ClaimQuota.Queue;
import dev.eventreceipts.outbox.TargetProperties.Target;
import dev.eventreceipts.trace.EventSpan;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/**
 * Sends the messages of one target. Its thread works in rounds: it stores the results of the attempts that have ended,
 * claims as many messages as the {@link TargetGate} allows, and starts a thread for each. A round begins when an
 * attempt has ended or new messages were recorded, and otherwise after a second.
 *
 * <p>A worker runs once. After a pause of the application, a new one takes its place.
 */
final class TargetWorker {

    /** Nothing wakes the worker when a retry becomes due, or when another receiver records a message. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Lets attempts that end at about the same time share a transaction. */
    private static final Duration MIN_ROUND = Duration.ofMillis(5);

    /** A message that has waited longer since its claim is not sent, because the attempt could outlast the claim. */
    private static final Duration MAX_WAIT_AFTER_CLAIM = OutboxStore.CLAIM_GRACE.minusSeconds(5);

    private static final Duration STUCK_AFTER = Duration.ofSeconds(10);
    private static final Duration STACK_TRACE_INTERVAL = Duration.ofSeconds(10);

    /** Measures intervals only. Unlike the system's clock, it never jumps. */
    private static final InstantSource STEADY_CLOCK = () -> Instant.EPOCH.plusNanos(System.nanoTime());

    private static final Logger log = LoggerFactory.getLogger(TargetWorker.class);

    private final Target target;
    private final Sender sender;
    private final OutboxStore store;
    private final Executor senderThreads;
    private final ApplicationEventPublisher publisher;
    private final ObservationRegistry observations;
    private final TargetGate gate;
    private final Thread thread;

    private final Semaphore wakeUps = new Semaphore(0);

    /** The senders' threads hand their results to the worker's thread here. */
    private final BlockingQueue<FinishedAttempt> finished = new LinkedBlockingQueue<>();

    // Only the worker's thread uses the next three fields.

    /** Results stay here until the database has taken them. */
    private final List<FinishedAttempt> unstored = new ArrayList<>();

    /**
     * Outlives its round only if the database has failed. It may have been committed then, so its messages are sent.
     */
    private @Nullable Claim openClaim;

    private Instant expiredAt = Instant.MIN;

    private volatile Instant lastRoundAt = STEADY_CLOCK.instant();
    private volatile Instant nextStackTraceAt = Instant.MIN;
    private volatile boolean isStopping;
    private volatile boolean isAbandoned;

    /** @param slots what the sender has reserved for the claim's messages */
    private record Claim(UUID id, Instant at, int slots) {}

    TargetWorker(
            Target target,
            Sender sender,
            OutboxStore store,
            Executor senderThreads,
            ApplicationEventPublisher publisher,
            ObservationRegistry observations) {
        this.publisher = publisher;
        this.observations = observations;
        this.target = target;
        this.sender = sender;
        this.store = store;
        this.senderThreads = senderThreads;
        this.gate = new TargetGate(target.name(), target.concurrency(), STEADY_CLOCK);
        this.thread = new Thread(this::run, "outbox-" + target.name());
        thread.setDaemon(true);
    }

    void start(VitalThreads vitalThreads) {
        vitalThreads.watch(thread);
        thread.start();
    }

    void wakeUp() {
        wakeUps.release();
    }

    void probeNow() {
        gate.probeNow();
        wakeUp();
    }

    boolean isPaused() {
        return gate.isPaused();
    }

    /** Whether the database has kept this worker from its work for ten seconds. */
    boolean isStuck() {
        return hasPassed(STUCK_AFTER, lastRoundAt);
    }

    /** Claims no more messages. Attempts that have begun go on. */
    void stop() {
        isStopping = true;
        wakeUp();
    }

    /** Waits until the last results are stored, but only a little longer than the target's timeout. */
    void awaitEnd() throws InterruptedException {
        thread.join(target.timeout().plusSeconds(3).toMillis());
        isAbandoned = true;
    }

    private void run() {
        while (!isDone()) {
            Instant start = STEADY_CLOCK.instant();
            runRound();
            if (!isDone()) {
                awaitNextRound(start);
            }
        }
        if (openClaim != null) {
            sender.release(openClaim.slots);
        }
    }

    private boolean isDone() {
        boolean hasWorkLeft = gate.freeSlots() < target.concurrency() || !unstored.isEmpty() || openClaim != null;
        return isAbandoned || (isStopping && !hasWorkLeft);
    }

    private void runRound() {
        try {
            collectResults();
            expireLostAttempts();
            if (openClaim == null) {
                storeResultsAndClaim();
            }
            if (openClaim != null) {
                startAttempts(openClaim);
            }
            lastRoundAt = STEADY_CLOCK.instant();
        } catch (DataAccessException | TransactionException e) {
            log.debug("The outbox cannot use the database, and tries again", e);
        } catch (Throwable e) { // Without this thread, the target would get nothing until a restart.
            log.error("The outbox of {} has failed and goes on", target, e);
        }
    }

    private void awaitNextRound(Instant lastStart) {
        try {
            boolean unused = wakeUps.tryAcquire(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            TimeUnit.MILLISECONDS.sleep(Duration.between(STEADY_CLOCK.instant(), lastStart.plus(MIN_ROUND))
                    .toMillis());
            wakeUps.drainPermits();
        } catch (InterruptedException e) { // The flag stays cleared: H2 closes its file under an interrupted thread.
            log.debug("The outbox of {} was interrupted, and goes on until it is stopped", target, e);
        }
    }

    private void collectResults() {
        for (FinishedAttempt each = finished.poll(); each != null; each = finished.poll()) {
            gate.attemptEnded(each.message().id(), each.attempt().availability());
            unstored.add(each);
        }
    }

    private void expireLostAttempts() {
        if (hasPassed(POLL_INTERVAL, expiredAt)) {
            store.expireClaims(target, sender.resultOfLostAttempt());
            expiredAt = STEADY_CLOCK.instant();
        }
    }

    private void storeResultsAndClaim() throws InterruptedException {
        int slots = isStopping ? 0 : sender.reserve(gate.freeSlots());
        // The worker may have been stopped while the sender waited for a slot.
        List<ClaimQuota> quotas = isStopping ? List.of() : gate.planClaim(slots);
        if (quotas.isEmpty() && unstored.isEmpty()) {
            sender.release(slots);
            return;
        }
        openClaim = new Claim(UUID.randomUUID(), STEADY_CLOCK.instant(), slots);
        store.storeResultsAndClaim(target, unstored, openClaim.id, slots, quotas);
        unstored.forEach(each -> publisher.publishEvent(each.toEvent(target)));
        unstored.clear();
    }

    private void startAttempts(Claim claim) {
        List<OutboxMessage> claimed = store.findClaimed(target, claim.id);
        openClaim = null; // From now on, no later round may find these messages and send them again.
        int unusedSlots = claim.slots;
        try {
            for (OutboxMessage message : claimed) {
                if (!gate.isSending(message.id())) { // An earlier attempt may have outlasted its claim.
                    EventSpan span = startSpan(message);
                    senderThreads.execute(() -> span.run(() -> send(message, claim, span)));
                    gate.attemptStarted(message.id(), message.attempts() > 1 ? Queue.RETRIES : Queue.NEW);
                    unusedSlots--;
                }
            }
        } finally {
            sender.release(unusedSlots);
        }
    }

    private EventSpan startSpan(OutboxMessage message) {
        return new EventSpan(
                        observations,
                        "attempt",
                        message.event(),
                        message.consumer(),
                        message.receipt().event().trace())
                .with("target", target.name())
                .with("attempt", String.valueOf(message.attempts()));
    }

    /** Runs on a sender's thread. It always hands over a result, even if an exception cannot be described. */
    private void send(OutboxMessage message, Claim claim, EventSpan span) {
        Instant start = Instant.now();
        Attempt attempt = sender.resultOfException().toAttempt();
        Throwable failure = null;
        try {
            if (hasPassed(MAX_WAIT_AFTER_CLAIM, claim.at)) {
                attempt = AttemptResult.TOO_SLOW.toAttempt();
            } else if (message.receipt().lacksData()) { // Somebody has retried an old, dismissed message.
                attempt = AttemptResult.DATA_REMOVED.toAttempt();
            } else {
                attempt = sender.send(message, span);
            }
        } catch (Throwable e) {
            failure = e;
            attempt = attempt.withAnswer(sender.describe(Attempt.findRootCause(e)));
            logFailure(message, attempt, e);
        } finally {
            sender.release(1);
            finished.add(FinishedAttempt.endingNow(message, attempt, start, failure));
            wakeUp();
            boolean isConfirmed = attempt.outcome() == Attempt.Outcome.CONFIRMED;
            log.atLevel(isConfirmed || failure != null ? Level.DEBUG : Level.INFO)
                    .log("Attempt {} to deliver to {}: {}", message.attempts(), target, attempt.result());
            span.end(attempt.result(), isConfirmed);
        }
    }

    /** A handler may throw for every event, so only one line in ten seconds has a stack trace. */
    private void logFailure(OutboxMessage message, Attempt attempt, Throwable failure) {
        LoggingEventBuilder line = log.atWarn();
        Instant now = STEADY_CLOCK.instant();
        if (now.isAfter(nextStackTraceAt)) {
            nextStackTraceAt = now.plus(STACK_TRACE_INTERVAL);
            line = line.setCause(failure);
        }
        line.log(
                "Attempt {} to deliver {} to {} has failed: {}",
                message.attempts(),
                message.describeEvent(),
                target,
                attempt.answer().replaceAll("\\p{Cntrl}", " "));
    }

    private static boolean hasPassed(Duration duration, Instant since) {
        return !STEADY_CLOCK.instant().isBefore(since.plus(duration));
    }
}
