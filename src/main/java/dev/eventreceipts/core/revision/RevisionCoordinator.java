package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.revision.InstanceTable.Instance;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.host.Schedulers;
import dev.eventreceipts.support.host.Stopwatch;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/**
 * Activates each new contract version ({@link Revision}) on all instances at the same moment: when it is committed.
 *
 * <p>Each instance caches the revisions, and announces that in its heartbeat. The announcement is a lease, which
 * expires after the instance timeout. An instance that wants to add a revision asks the others to release their leases,
 * and waits until none is left. An instance without a lease checks the table before it validates a delivery. Deliveries
 * therefore need no query, except around a change, and an instance that was paused or disconnected never validates
 * against an outdated revision.
 *
 * <p>An instance joins the others when its application is ready. Until then, it declares nothing and has no lease.
 */
@Component
class RevisionCoordinator implements SmartLifecycle {

    /**
     * How long a delivery that arrives during startup waits for {@link #start} to activate this instance's contracts.
     * It is short because GitHub gives up after ten seconds, and never retries.
     */
    private static final Duration MAX_WAIT_FOR_JOIN = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(RevisionCoordinator.class);

    private final LocalContractRegistry localContracts;
    private final RevisionTable revisions;
    private final RevisionWriter revisionWriter;
    private final InstanceTable instances;
    private final ListenerIdCheck listenerIds;
    private final SharedListenerCheck sharedListeners;
    private final Database database;
    private final Duration timeout;

    /**
     * Guards loading the contracts into the cache. Unlike this bean's monitor, it is never held while waiting for other
     * instances.
     */
    private final Lock loading = new ReentrantLock();

    private volatile ActiveRevisions cache;
    private Object cachedVersion = "";

    private volatile Deadline leaseEnd = Deadline.PASSED;
    private Stopwatch lastLoad = Stopwatch.started();
    private Stopwatch lastHeartbeat = Stopwatch.started();
    private Deadline othersAreBack = Deadline.PASSED;

    private final CountDownLatch joined = new CountDownLatch(1);
    private final AtomicBoolean hasWarnedOfEarlyDelivery = new AtomicBoolean();

    private volatile boolean isRunning;
    private volatile boolean isDisconnected;
    private boolean anyInstanceWantsChange;

    RevisionCoordinator(
            LocalContractRegistry localContracts,
            RevisionTable revisions,
            RevisionWriter revisionWriter,
            InstanceTable instances,
            ListenerIdCheck listenerIds,
            SharedListenerCheck sharedListeners,
            Database database,
            ContractProperties properties) {
        this.localContracts = localContracts;
        this.revisions = revisions;
        this.revisionWriter = revisionWriter;
        this.instances = instances;
        this.listenerIds = listenerIds;
        this.sharedListeners = sharedListeners;
        this.database = database;
        this.timeout = Duration.ofSeconds(properties.instanceTimeout().toSeconds());
        this.cache = new ActiveRevisions(Map.of(), localContracts.declarations(), revisions);
    }

    /**
     * Returns the active contracts for validating a delivery. The web server starts before the application is ready, so
     * an early delivery may be meant for a contract that is not active yet. If this instance declares such a contract,
     * the delivery waits until {@link #start} has finished.
     *
     * @see ContractRegistry#fresh
     */
    ActiveRevisions fresh() {
        if (!hasJoined()) {
            ActiveRevisions active = readActive();
            if (!hasInactiveDeclaration(active)) {
                return active;
            }
            awaitJoin();
        }
        return readActive();
    }

    private boolean hasJoined() {
        return joined.getCount() == 0;
    }

    private void awaitJoin() {
        try {
            if (joined.await(MAX_WAIT_FOR_JOIN.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        if (!hasWarnedOfEarlyDelivery.getAndSet(true)) {
            log.warn(
                    "Deliveries are not accepted until the application is ready, because its contracts are not active before."
                            + " Send traffic only to ready instances, and check that every ApplicationRunner returns");
        }
        throw new ProblemException(ProblemType.NOT_READY, "This instance is still starting. Send the request again.");
    }

    private ActiveRevisions readActive() {
        if (leaseEnd.hasPassed()) {
            try {
                refreshCache();
            } catch (DataAccessException | TransactionException e) {
                throw new DatabaseUnavailableException(false, e);
            }
        }
        return cache;
    }

    /** Returns the active contracts; if the database is unavailable, those that were loaded last. */
    ActiveRevisions freshIfAvailable() {
        try {
            return isDisconnected ? cache : readActive();
        } catch (DatabaseUnavailableException _) {
            return cache;
        }
    }

    /** Returns the contracts that were loaded last, without a query. */
    ActiveRevisions lastLoaded() {
        return cache;
    }

    /**
     * Refreshes the cache, unless a refresh has begun during this call. Callers that wait at the same moment therefore
     * share one query.
     */
    private void refreshCache() {
        Stopwatch request = Stopwatch.started();
        try {
            if (!loading.tryLock(2, TimeUnit.SECONDS)) {
                throw new DatabaseUnavailableException(false, null);
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        try {
            if (!lastLoad.startedAfter(request)) {
                Stopwatch thisLoad = Stopwatch.started();
                load();
                lastLoad = thisLoad;
            }
        } finally {
            loading.unlock();
        }
    }

    private void load() {
        Object version = List.of(revisions.readVersion(), localContracts.declarations());
        if (!version.equals(cachedVersion)) {
            ActiveRevisions next = new ActiveRevisions(revisions.readAll(), localContracts.declarations(), revisions);
            if (hasJoined() && !next.snapshot.equals(cache.snapshot)) {
                log.info("Active on all instances: {}", next.snapshot.describeChangesSince(cache.snapshot));
            }
            cache = next;
            cachedVersion = version;
        }
    }

    /**
     * Registers this instance and activates the contracts that it declares. If another instance has a newer contract,
     * that one stays active, and this method returns once new heartbeats show that the other instance is still alive.
     */
    @Override
    public synchronized void start() {
        if (isRunning) {
            return;
        }
        if (!hasJoined()) {
            listenerIds.check(); // Another release may have become ready while this one was starting.
            localContracts.checkAgainstHistory();
        }
        isRunning = true;
        while (!tryJoin()) {
            pause();
        }
        joined.countDown();
    }

    /** Returns false if it has waited in vain for another instance, which may be activating its own contracts. */
    private boolean tryJoin() {
        try {
            join();
            return true;
        } catch (DataAccessException | TransactionException e) {
            if (!Database.isLockConflict(e) && !Database.isStatementTimeout(e)) {
                throw e;
            }
            log.info(
                    "This instance is not ready yet, because another transaction has locked the contracts. Trying again");
            return false;
        }
    }

    private void join() {
        instances.removeDead();
        lastHeartbeat = Stopwatch.started();
        if (!hasJoined() && localContracts.declarations().values().stream().anyMatch(Declaration::isListener)) {
            heartbeat(false); // Of two applications that start at once, the later one then sees the other.
            sharedListeners.check();
        }
        List<Instance> running = synchronize();
        Instant start = running.stream()
                .map(Instance::heartbeatAt)
                .max(Instant::compareTo)
                .orElse(Instant.MIN);
        while (hasInactiveDeclaration(cache)
                && running.stream().anyMatch(instance -> !instance.heartbeatAt().isAfter(start))) {
            pause();
            running = synchronize();
        }
        listenerIds.storeRenamedMethods(cache);
    }

    private boolean hasInactiveDeclaration(ActiveRevisions known) {
        return localContracts.hashes().entrySet().stream()
                .anyMatch(declared -> known.history(declared.getKey())
                        .active()
                        .filter(revision -> revision.source().declaration().equals(declared.getValue()))
                        .isEmpty());
    }

    /** Applies changed files immediately, by running both scans that {@link FileContractSource#refresh} requires. */
    synchronized void reloadNow() {
        localContracts.reloadIfChanged(); // This scan finds the change, and the next one accepts it.
        reloadIfChanged();
    }

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS, scheduler = Schedulers.HEARTBEAT)
    synchronized void reloadIfChanged() {
        localContracts.reloadIfChanged();
        try {
            if (isRunning) {
                synchronize();
            }
            isDisconnected = false;
        } catch (DataAccessException | TransactionException e) {
            if (!isDisconnected) {
                log.warn(
                        "Contracts cannot change until the database answers again: {}",
                        e.getClass().getSimpleName());
            }
            log.debug("Sharing the contracts has failed; retrying in 1 s", e);
            isDisconnected = true;
        }
    }

    /** Sends a heartbeat, and updates the stored contracts to match what the running instances declare. */
    private List<Instance> synchronize() {
        List<Instance> running = heartbeat(false);
        ActiveRevisions known = cache;
        if (!findDueChanges(known.histories, running).isEmpty()) {
            writeDueChanges();
            cache.warnAboutSharedTargets(known);
        }
        return running;
    }

    private List<Runnable> findDueChanges(Map<String, History> histories, List<Instance> running) {
        return revisionWriter.findDue(histories, localContracts.declarations(), running, othersAreBack.hasPassed());
    }

    /**
     * Sends a heartbeat and returns the running instances. The heartbeat renews this instance's lease, its right to use
     * cached contracts without a query, or releases the lease if any instance wants to change a contract. Each instance
     * writes its own row before it reads the others, so of two concurrent instances, at least one sees the other.
     */
    private List<Instance> heartbeat(boolean wantsChange) {
        while (true) {
            Deadline renewedLeaseEnd = Deadline.after(timeout);
            boolean usesCache = !wantsChange && !anyInstanceWantsChange;
            if (!usesCache) {
                leaseEnd = Deadline.PASSED;
            }
            instances.sendHeartbeat(localContracts.hashes(), usesCache, wantsChange);
            List<Instance> running = instances.list();
            detectOutage();
            anyInstanceWantsChange = running.stream().anyMatch(Instance::wantsChange);
            boolean mayUseCache = !wantsChange && !anyInstanceWantsChange;
            if (usesCache == mayUseCache) { // Otherwise the heartbeat is already out of date, and is sent again.
                refreshCache();
                if (usesCache) {
                    leaseEnd = renewedLeaseEnd;
                }
                return running;
            }
        }
    }

    /**
     * Detects a long pause in this instance's heartbeats. The other instances may have been disconnected too, so they
     * get one instance timeout to return before they count as stopped. The threshold is a second below the timeout,
     * because their last heartbeats may be up to a second older than this instance's.
     */
    private void detectOutage() {
        if (lastHeartbeat.elapsed().compareTo(timeout.minusSeconds(1)) > 0) {
            othersAreBack = Deadline.after(timeout);
        }
        lastHeartbeat = Stopwatch.started();
    }

    /**
     * Writes the pending contract changes in a transaction, once no instance uses its cached contracts any more. The
     * wait takes a second at most, or the timeout of an instance that was just killed.
     */
    private void writeDueChanges() {
        try {
            while (hasLeases(heartbeat(true)) || !database.inWriteTransaction(this::tryChange)) {
                pause();
            }
        } finally {
            heartbeat(false);
        }
    }

    private boolean tryChange() {
        instances.lock();
        boolean mayChange = !hasLeases(instances.list());
        if (mayChange) {
            findDueChanges(revisions.readAll(), instances.list()).forEach(Runnable::run);
        }
        return mayChange;
    }

    private static boolean hasLeases(List<Instance> running) {
        return running.stream().anyMatch(Instance::usesCache);
    }

    static void pause() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static DatabaseUnavailableException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new DatabaseUnavailableException(false, cause);
    }

    /**
     * Deregisters this instance, which may then no longer rely on its cached contracts. Deliveries continue during the
     * web server's graceful shutdown, and check the database for contract changes.
     */
    @Override
    public synchronized void stop() {
        isRunning = false;
        leaseEnd = Deadline.PASSED;
        try {
            instances.leave();
        } catch (DataAccessException | TransactionException e) {
            log.debug("Could not deregister this instance. It counts as stopped after the instance timeout", e);
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Starts before everything that uses contracts, and stops after it. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}
