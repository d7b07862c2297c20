package dev.eventreceipts.outbox;

import dev.eventreceipts.host.VitalThreads;
import dev.eventreceipts.outbox.Attempt.Outcome;
import dev.eventreceipts.outbox.OutboxStore.Queue;
import dev.eventreceipts.outbox.OutboxStore.Result;
import dev.eventreceipts.outbox.OutboxStore.Share;
import dev.eventreceipts.outbox.TargetProperties.Target;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/**
 * Sends the messages of one target. One thread stores results and claims a message for each free slot; the messages are
 * sent by threads of their own. A worker runs once: after a pause of the application, a new one takes its place.
 *
 * <p>A target that is unavailable for {@value #MAX_FAILURES} different messages in a row is paused: single messages are
 * tried until it answers, and the others wait without using up attempts. New messages and retries are tried
 * independently then, because the fault may lie in the messages that have failed.
 */
final class TargetWorker {

    private static final int MAX_FAILURES = 5;

    /** Seconds until the next new message is tried while the target is paused; the last one repeats. */
    private static final List<Integer> PAUSES = List.of(1, 5, 30);

    private static final long RETRY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** In one of so many claims, retries go before new messages. */
    private static final int RETRY_TURN = 4;

    /** How long a claimed message may wait for its thread, so that its request ends before the claim does. */
    private static final long MAX_WAIT_NANOS = OutboxStore.GRACE.minusSeconds(5).toNanos();

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Results that arrive within this time share a transaction. */
    private static final long MIN_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final Logger log = LoggerFactory.getLogger(TargetWorker.class);

    private final Target target;
    private final Sender sender;
    private final OutboxStore store;
    private final OutboxMessages messages;
    private final Executor senders;
    private final Thread thread;
    private final BlockingQueue<Result> done = new LinkedBlockingQueue<>();

    /** Results that wait for the database; like all that follows, only the loop's own thread uses it. */
    private final List<Result> results = new ArrayList<>();

    /** The messages that are being sent, and whether each is a retry. */
    private final Map<UUID, Boolean> sending = new HashMap<>();

    /** Whose messages are still to be sent; also if it is unknown whether it was committed. */
    private @Nullable UUID claim;

    /** The slots that the sender has reserved for the messages of the next claim. */
    private int reserved;

    private long claimedAt;
    private long claims;

    private final Set<UUID> failedInARow = new HashSet<>();
    private int probes;
    private long nextProbe;
    private long nextRetry;

    private volatile long nextStackTrace = System.nanoTime();
    private volatile long exchangedAt = System.nanoTime();
    private volatile boolean eventsCome;
    private volatile boolean paused;
    private volatile boolean probeRequested;
    private volatile boolean open = true;
    private volatile boolean abandoned;

    /** Delivers a message. If it throws an exception, the target has not processed the message. */
    interface Sender {
        Attempt send(OutboxMessage message) throws InterruptedException, ExecutionException;

        /**
         * Reserves what this sender shares with others, before messages are claimed. May wait for a second.
         *
         * @return how many messages it can send now, at most {@code wanted}
         */
        default int reserve(int wanted) throws InterruptedException {
            return wanted;
        }

        /** Gives back reserved slots, after their messages were sent or if there were none. */
        default void release(int slots) {}

        default void close() {}
    }

    TargetWorker(Target target, Sender sender, OutboxStore store, OutboxMessages messages, Executor senders) {
        this.target = target;
        this.sender = sender;
        this.store = store;
        this.messages = messages;
        this.senders = senders;
        this.thread = new Thread(this::run, "outbox-" + target.name());
        thread.setDaemon(true);
    }

    void start(VitalThreads vital) {
        vital.watch(thread);
        thread.start();
    }

    /** There are new messages. */
    void wake() {
        eventsCome = true;
        LockSupport.unpark(thread);
    }

    void probe() {
        probeRequested = true;
        wake();
    }

    boolean isPaused() {
        return paused;
    }

    /** Whether the database has kept this worker from its work for some seconds. */
    boolean isStuck() {
        return System.nanoTime() - exchangedAt > 10 * POLL_NANOS;
    }

    /** Claims no more messages. */
    void stop() {
        open = false;
        wake();
    }

    /** Waits until the results of all requests are stored; requests end with their timeout. */
    void join() throws InterruptedException {
        thread.join(target.timeout().plusSeconds(3).toMillis());
        abandoned = true;
    }

    private void run() {
        long expiredAt = System.nanoTime() - POLL_NANOS;
        while (open || (!abandoned && !(claim == null && sending.isEmpty() && results.isEmpty()))) {
            long start = System.nanoTime();
            try {
                takeResults();
                reserveSlots();
                start = System.nanoTime(); // the wait for slots is no work
                if (start - expiredAt >= POLL_NANOS) {
                    store.expire(target);
                    expiredAt = start;
                }
                exchange();
                exchangedAt = System.nanoTime();
            } catch (DataAccessException | TransactionException e) {
                log.debug("The outbox waits for the database", e);
            } catch (Throwable e) { // without this thread, the target would get nothing until a restart
                log.error("The outbox of {} has failed and goes on", target, e);
            }
            if (claim == null) {
                releaseSlots();
            }
            // while events come, it rests for as long as the exchange took: deliveries go first
            long took = System.nanoTime() - start;
            long period = Math.max(MIN_PERIOD_NANOS, eventsCome ? 2 * took : took);
            long next = start + Math.min(period, took + POLL_NANOS);
            eventsCome = false;
            if (done.isEmpty()) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            while (next - System.nanoTime() > 0) {
                LockSupport.parkNanos(next - System.nanoTime());
            }
        }
        releaseSlots();
    }

    private void takeResults() {
        for (Result result = done.poll(); result != null; result = done.poll()) {
            sending.remove(result.message().id());
            count(result);
            results.add(result);
        }
    }

    private void reserveSlots() throws InterruptedException {
        if (open && claim == null) {
            reserved = sender.reserve(target.concurrency() - sending.size());
        }
    }

    private void releaseSlots() {
        sender.release(reserved);
        reserved = 0;
    }

    private void exchange() {
        if (probeRequested) {
            probeRequested = false;
            probes = 0;
            nextProbe = System.nanoTime();
        }
        int slots = open ? reserved : 0;
        List<Share> shares = shares(slots);
        boolean mayClaim = slots > 0 && shares.stream().anyMatch(share -> share.limit() > 0);
        if (claim == null && (mayClaim || !results.isEmpty())) {
            claims++;
            claim = UUID.randomUUID();
            claimedAt = System.nanoTime();
            store.exchange(target, results, slots, shares, claim);
            results.clear();
        }
        if (claim != null) {
            List<OutboxMessage> claimed = messages.findClaimed(target.name(), claim);
            claim = null; // before the first is sent: none may be found again
            long since = claimedAt;
            for (OutboxMessage message : claimed) {
                boolean isRetry = message.attempts() > 1;
                if (!sending.containsKey(message.id())) { // an attempt may outlast its claim
                    senders.execute(() -> send(message, since));
                    reserved--;
                    sending.put(message.id(), isRetry);
                    if (paused) {
                        postponeNext(isRetry);
                    }
                }
            }
        }
    }

    /** Retries take at most half of all slots, so that those that time out leave room for new messages. */
    private List<Share> shares(int slots) {
        int retrySlots = Math.max(1, target.concurrency() / 2) - Collections.frequency(sending.values(), true);
        if (paused) {
            long now = System.nanoTime();
            // from both ends in turn: events that a target cannot process often come together
            return List.of(
                    new Share(probes % 2 == 0 ? Queue.NEW : Queue.NEWEST, now - nextProbe >= 0 ? 1 : 0),
                    new Share(Queue.RETRIES, now - nextRetry >= 0 ? Math.min(1, retrySlots) : 0));
        }
        Share fresh = new Share(Queue.NEW, slots);
        Share retries = new Share(Queue.RETRIES, retrySlots);
        return claims % RETRY_TURN == 0 ? List.of(retries, fresh) : List.of(fresh, retries);
    }

    private void postponeNext(boolean isRetry) {
        if (isRetry) {
            nextRetry = System.nanoTime() + RETRY_PAUSE_NANOS;
        } else {
            nextProbe = System.nanoTime() + TimeUnit.SECONDS.toNanos(PAUSES.get(Math.min(probes++, PAUSES.size() - 1)));
        }
    }

    /** Always reports a result, even if an exception throws another one when it is described. */
    private void send(OutboxMessage message, long since) {
        Instant start = Instant.now();
        Attempt attempt = target.handler() == null
                ? Attempt.unanswered(Outcome.NOT_PROCESSED, "not sent")
                : new Attempt(Outcome.NOT_PROCESSED, "the handler failed");
        try {
            if (System.nanoTime() - since > MAX_WAIT_NANOS) {
                attempt = new Attempt(Outcome.NOT_PROCESSED, "not sent: the receiver was too slow");
            } else if (message.receipt().event().dataRemoved()) { // a dismissed message that somebody retries
                attempt = new Attempt(Outcome.REFUSED, "not sent: retention has removed the event's data");
            } else {
                attempt = sender.send(message);
            }
        } catch (Throwable e) {
            // A handler's exception is its answer.
            attempt = target.handler() == null
                    ? attempt.causedBy(e)
                    : attempt.withAnswer(Attempt.findRootCause(e).toString());
            logFailure(message, attempt, e);
        } finally {
            sender.release(1);
            done.add(new Result(message, attempt, message.historyWith(attempt, start)));
            LockSupport.unpark(thread);
        }
    }

    /** A handler may throw for every event, so only one line in ten seconds has a stack trace. */
    private void logFailure(OutboxMessage message, Attempt attempt, Throwable failure) {
        var line = log.atWarn();
        if (System.nanoTime() - nextStackTrace >= 0) {
            nextStackTrace = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
            line = line.setCause(failure);
        }
        line.log(
                "Attempt {} to deliver {} to {} has failed: {}",
                message.attempts(),
                message.describeEvent(),
                target,
                attempt.answer().replaceAll("\\p{Cntrl}", " "));
    }

    /** Pauses the target while it is unavailable. */
    private void count(Result result) {
        if (!result.attempt().unavailable()) {
            failedInARow.clear();
            probes = 0;
            if (paused) {
                paused = false;
                log.info("The target {} answers again", target);
            }
            return;
        }
        if (!paused && failedInARow.add(result.message().id()) && failedInARow.size() >= MAX_FAILURES) {
            paused = true;
            postponeNext(false);
            postponeNext(true);
            log.warn("The target {} is paused, because it is unavailable; GET /outbox shows the results", target);
        }
    }
}
