package dev.eventreceipts.outbound.worker;

import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.outbox.Attempt;
import dev.eventreceipts.outbound.outbox.LeaseQuota;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxStore;
import dev.eventreceipts.outbound.outbox.OutboxStore.Lease;
import dev.eventreceipts.outbound.outbox.OutboxStore.Leased;
import dev.eventreceipts.outbound.outbox.OutboxStore.Round;
import dev.eventreceipts.outbound.outbox.Sequencer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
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

    /**
     * How long the worker looks for a lease whose commit is unknown. The commit travels with the statements, so the
     * database may still reach it after the connection has broken. A statement waits up to two seconds for a lock.
     */
    private static final Duration MAX_WAIT_FOR_COMMIT = Duration.ofSeconds(3);

    private final String consumer;
    private final Target target;
    private final OutboxStore outboxStore;
    private final LeasedMessages leasedMessages;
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

    /**
     * @param plannedAt a time before the lease was planned, and therefore before it began
     * @param isDurable whether the database has acknowledged the commit. Otherwise, the lease may exist on the primary
     *     alone, and its messages would be sent again after a failover. Such a lease is cancelled
     */
    private record OpenLease(Lease lease, Instant plannedAt, boolean isDurable) {}

    LeaseManager(
            String consumer,
            Target target,
            OutboxStore outboxStore,
            LeasedMessages leasedMessages,
            LeasePlanner planner,
            ApplicationEventPublisher publisher,
            InstantSource clock) {
        this.consumer = consumer;
        this.target = target;
        this.outboxStore = outboxStore;
        this.leasedMessages = leasedMessages;
        this.planner = planner;
        this.publisher = publisher;
        this.clock = clock;
    }

    /**
     * Cancels the leases of messages that will not be sent under them. That includes the messages of a failed batch,
     * because the batch may have used up the time of their lease.
     */
    void cancelUnsent() {
        unsent.addAll(leasedMessages.drainUnsent());
        rolledBack.addAll(leasedMessages.drainRolledBack());
        cancel(unsent, outboxStore::cancelLease);
        cancel(rolledBack, outboxStore::dissolveBatch);
    }

    private void cancel(List<OutboxMessage> leased, Consumer<List<OutboxMessage>> update) {
        if (!leased.isEmpty()) {
            update.accept(leased);
            leased.forEach(message -> planner.attemptCancelled(message.id()));
            leased.clear();
        }
    }

    /**
     * Stores the results of finished attempts, and leases up to {@code wanted} messages, in one transaction. The
     * messages usually come with the commit; call {@link #load} for those that do not.
     *
     * @param scope see {@link Sender#scopeOf}
     * @return whether the {@link Sequencer} still has keys to check, and which messages it has superseded
     */
    Sequencer.Progress storeResultsAndLease(int wanted, @Nullable Set<UUID> scope) {
        if (openLease != null) {
            return Sequencer.Progress.NONE;
        }
        unstored.addAll(leasedMessages.drainFinished());
        Instant plannedAt = clock.instant();
        int limit = leasedMessages.wantsMore() ? wanted : 0;
        List<LeaseQuota> quotas = planner.planLease(limit);
        if (quotas.isEmpty() && unstored.isEmpty()) {
            return Sequencer.Progress.NONE;
        }
        Lease lease = new Lease(UUID.randomUUID(), consumer, target, limit, quotas, leasedMessages.freeBytes(), scope);
        if (!quotas.isEmpty()) { // Remember the lease first: the commit may succeed even if the call fails.
            openLease = new OpenLease(lease, plannedAt, false);
        }
        Round round = outboxStore.storeResultsAndLease(unstored, lease);
        var committed = new OpenLease(lease, plannedAt, true);
        if (round.mustLoadLater()) {
            openLease = committed;
        } else {
            enqueue(round.leased(), committed);
        }

        unstored.forEach(attempt -> publisher.publishEvent(AttemptEnded.of(attempt)));
        unstored.clear();
        round.keys().superseded().forEach(this::publishSuperseded);
        return round.keys();
    }

    private void publishSuperseded(UUID message) {
        publisher.publishEvent(new AttemptEnded(message, MessageState.SUPERSEDED, "", "", null, false));
    }

    /** Loads the messages of the last lease, unless they have come with its commit. */
    void load() {
        OpenLease open = openLease;
        if (open == null) {
            return;
        }
        boolean mayStillCommit = clock.instant().isBefore(open.plannedAt.plus(MAX_WAIT_FOR_COMMIT));
        List<Leased> leased = outboxStore.findLeased(open.lease);
        if (!leased.isEmpty() || !mayStillCommit) {
            enqueue(leased, open);
        }
    }

    /**
     * Queues the messages of a lease for the {@link SenderPool}, or for {@link #cancelUnsent} if they must not be sent.
     */
    private void enqueue(List<Leased> leased, OpenLease open) {
        openLease = null; // Cleared now, so that these messages cannot be loaded and sent a second time.

        List<OutboxMessage> loaded = withoutRunning(leased.stream().filter(Leased::isLoaded));
        boolean isRecent = clock.instant().isBefore(open.plannedAt.plus(MAX_WAIT_AFTER_LEASE));
        if (open.isDurable && isRecent && !leasedMessages.isRevoked(open.plannedAt)) {
            loaded.forEach(message -> planner.attemptStarted(message.id(), message.leasedFrom()));
            leasedMessages.addReady(loaded, open.plannedAt);
        } else {
            unsent.addAll(loaded);
        }
        unsent.addAll(withoutRunning(leased.stream().filter(each -> !each.isLoaded())));
    }

    /**
     * Leaves out the messages that this instance is still sending. Such a message can be leased again if its attempt
     * has outlasted the earlier lease.
     */
    private List<OutboxMessage> withoutRunning(Stream<Leased> leased) {
        return leased.map(Leased::message)
                .filter(message -> !planner.isSending(message.id()))
                .toList();
    }

    boolean hasWorkLeft() {
        boolean isAllStored = unstored.isEmpty() && unsent.isEmpty() && rolledBack.isEmpty();
        return openLease != null || !isAllStored || !leasedMessages.isEmpty();
    }
}
