package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.LeaseQuota;
import dev.eventreceipts.outbound.outbox.MessageState;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.outbox.OutboxStore.Lease;
import dev.eventreceipts.outbound.outbox.OutboxStore.Round;
import dev.eventreceipts.outbound.outbox.Sequencer;
import dev.eventreceipts.outbound.outbox.Target;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Does the database work of a {@link ConsumerWorker}: it leases and loads messages, and stores their results. If a
 * statement fails, its work is repeated in the worker's next round. Only the worker's thread uses this class.
 */
final class LeaseManager {

    /**
     * The longest time between leasing and loading a message. After that, the message is not sent, because the attempt
     * could outlast the lease.
     */
    private static final Duration MAX_WAIT_AFTER_LEASE = OutboxStore.LEASE_GRACE.minusSeconds(5);

    private final String consumer;
    private final Target target;
    private final OutboxStore store;
    private final LeasedMessages messages;
    private final LeasePlanner planner;
    private final ApplicationEventPublisher publisher;
    private final InstantSource clock;

    // These lists hold what was drained from LeasedMessages until it is written to the database, so that a failed
    // statement can be repeated.
    private final List<Attempt> unstored = new ArrayList<>();
    private final List<OutboxMessage> unsent = new ArrayList<>();
    private final List<OutboxMessage> rolledBack = new ArrayList<>();

    /**
     * The lease whose messages are yet to be loaded. It stays set between two iterations of the worker's loop only
     * after a database failure. The lease may have been committed despite that failure, so the next iteration looks for
     * its messages.
     */
    private @Nullable OpenLease openLease;

    /** @param earliestEnd the end of the lease, once the database has confirmed it */
    private record OpenLease(UUID id, Instant at, Instant earliestEnd) {}

    LeaseManager(
            String consumer,
            Target target,
            OutboxStore store,
            LeasedMessages messages,
            LeasePlanner planner,
            ApplicationEventPublisher publisher,
            InstantSource clock) {
        this.consumer = consumer;
        this.target = target;
        this.store = store;
        this.messages = messages;
        this.planner = planner;
        this.publisher = publisher;
        this.clock = clock;
    }

    /**
     * Cancels the leases of messages that will not be sent under them. That includes the messages of a failed batch,
     * because the batch may have used up the time of their lease.
     */
    void cancelUnsent() {
        unsent.addAll(messages.drainUnsent());
        rolledBack.addAll(messages.drainRolledBack());
        cancel(unsent, store::cancelLease);
        cancel(rolledBack, store::dissolveBatch);
    }

    private void cancel(List<OutboxMessage> leased, Consumer<List<OutboxMessage>> update) {
        if (!leased.isEmpty()) {
            update.accept(leased);
            leased.forEach(message -> planner.attemptCancelled(message.id()));
            leased.clear();
        }
    }

    /**
     * Stores the results of finished attempts, and leases up to {@code wanted} messages, in one transaction.
     *
     * @return whether the {@link Sequencer} still has keys to check, and which messages it has superseded
     */
    Sequencer.Progress storeResultsAndLease(int wanted) {
        if (openLease != null) {
            return Sequencer.Progress.NONE;
        }
        unstored.addAll(messages.drainFinished());
        int limit = messages.wantsMore() ? wanted : 0;
        List<LeaseQuota> quotas = planner.planLease(limit);
        if (quotas.isEmpty() && unstored.isEmpty()) {
            return Sequencer.Progress.NONE;
        }
        Lease lease = new Lease(UUID.randomUUID(), limit, quotas);
        Instant start = clock.instant();
        if (!quotas.isEmpty()) { // Remember the lease first: the commit may succeed even if the call fails.
            openLease = new OpenLease(lease.id(), start, Instant.EPOCH);
        }
        Round round = store.storeResultsAndLease(consumer, target, unstored, lease);
        openLease = round.leaseEnd() == null ? null : new OpenLease(lease.id(), start, round.leaseEnd());

        unstored.forEach(each -> publisher.publishEvent(AttemptEnded.of(each)));
        unstored.clear();
        round.keys().superseded().forEach(this::publishSuperseded);
        return round.keys();
    }

    private void publishSuperseded(UUID message) {
        publisher.publishEvent(new AttemptEnded(message, MessageState.SUPERSEDED, "", "", null, false));
    }

    /** Loads the messages of the last lease, and queues them for the {@link SenderPool}. */
    void load() {
        OpenLease lease = openLease;
        if (lease == null) {
            return;
        }
        OutboxStore.Leased leased = store.findLeased(consumer, lease.id, lease.earliestEnd, messages.freeBytes());
        openLease = null; // Cleared now, so that these messages cannot be loaded and sent a second time.

        List<OutboxMessage> loaded = withoutRunning(leased.loaded());
        loaded.forEach(message -> planner.attemptStarted(message.id(), message.leasedFrom()));
        if (clock.instant().isBefore(lease.at.plus(MAX_WAIT_AFTER_LEASE))) {
            messages.addReady(loaded);
        } else {
            unsent.addAll(loaded);
        }
        unsent.addAll(withoutRunning(leased.excess()));
    }

    /**
     * Leaves out the messages that this instance is still sending. Such a message can be leased again if its attempt
     * has outlasted the earlier lease.
     */
    private List<OutboxMessage> withoutRunning(List<OutboxMessage> leased) {
        return leased.stream()
                .filter(message -> !planner.isSending(message.id()))
                .toList();
    }

    boolean hasWorkLeft() {
        boolean isAllStored = unstored.isEmpty() && unsent.isEmpty() && rolledBack.isEmpty();
        return openLease != null || !isAllStored || !messages.isEmpty();
    }
}
