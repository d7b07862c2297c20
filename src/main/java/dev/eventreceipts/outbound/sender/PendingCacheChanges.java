package dev.eventreceipts.outbound.sender;

import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The evictions and puts of one handler's transaction, which are applied when it ends. Until the commit, other threads
 * read the old rows and may cache them again. Only the handler's thread uses an instance.
 */
final class PendingCacheChanges implements TransactionSynchronization {

    /** The key that stands for all entries of a cache. */
    static final Object ALL_KEYS = new Object();

    private static final Logger log = LoggerFactory.getLogger(PendingCacheChanges.class);

    private static final ThreadLocal<PendingCacheChanges> CURRENT = new ThreadLocal<>();

    /** The last change of each entry, in the order in which they were made. */
    private final Map<Entry, Change> changes = new LinkedHashMap<>();

    /** The number of the first change after each savepoint. */
    private final IdentityHashMap<Object, Long> savepoints = new IdentityHashMap<>();

    private long nextNumber;
    private boolean isSuspended;

    private record Entry(Cache cache, Object key) {}

    /** @param value null for an eviction */
    private record Change(long number, @Nullable ValueWrapper value) {}

    private PendingCacheChanges() {}

    /** Starts to collect the changes of the current transaction. */
    static void begin() {
        var changes = new PendingCacheChanges();
        TransactionSynchronizationManager.registerSynchronization(changes);
        CURRENT.set(changes);
    }

    /** Null unless this thread has a handler's transaction, which may be suspended. */
    static @Nullable PendingCacheChanges current() {
        return CURRENT.get();
    }

    /** Evicts an entry, or {@link #ALL_KEYS}, with the methods that a cache must not defer. */
    private static void evictNow(Cache cache, Object key) {
        if (ALL_KEYS.equals(key)) {
            cache.invalidate();
        } else {
            cache.evictIfPresent(key);
        }
    }

    /** @param value null for an eviction */
    void add(Cache cache, Object key, @Nullable ValueWrapper value) {
        if (ALL_KEYS.equals(key)) {
            changes.keySet().removeIf(entry -> entry.cache().equals(cache));
        }
        var entry = new Entry(cache, key);
        changes.remove(entry); // Moves the entry to the end.
        changes.put(entry, new Change(nextNumber++, value));
    }

    boolean hasChanged(Cache cache, Object key) {
        return changes.containsKey(new Entry(cache, key)) || changes.containsKey(new Entry(cache, ALL_KEYS));
    }

    /** Returns the value that the commit will store, or null if there is none. */
    @Nullable
    ValueWrapper valueOf(Cache cache, Object key) {
        Change change = changes.get(new Entry(cache, key));
        return change == null ? null : change.value();
    }

    /** Turns the put of an entry, or those of {@link #ALL_KEYS}, into an eviction. */
    void discardPut(Cache cache, Object key) {
        if (ALL_KEYS.equals(key)) {
            discardPuts((entry, _) -> entry.cache().equals(cache));
        } else {
            changes.computeIfPresent(new Entry(cache, key), (_, change) -> new Change(change.number(), null));
        }
    }

    private void discardPuts(BiPredicate<Entry, Change> filter) {
        changes.replaceAll((entry, change) -> filter.test(entry, change) ? new Change(change.number(), null) : change);
    }

    boolean isSuspended() {
        return isSuspended;
    }

    @Override
    public void suspend() {
        isSuspended = true;
    }

    @Override
    public void resume() {
        isSuspended = false;
    }

    @Override
    public void savepoint(Object savepoint) {
        savepoints.put(savepoint, nextNumber);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        long first = savepoints.getOrDefault(savepoint, 0L);
        discardPuts((_, change) -> change.number() >= first);
    }

    @Override
    public void afterCommit() {
        apply();
    }

    /** Evicts after a failure too, because the database may have committed although its response was lost. */
    @Override
    public void afterCompletion(int status) {
        if (status != STATUS_COMMITTED) {
            discardPuts((_, _) -> true);
            apply();
        }
    }

    /** Runs after {@link HandlerTransaction}, and before the application's callbacks, which may read the caches. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1;
    }

    private void apply() {
        CURRENT.remove();
        changes.forEach((entry, change) -> {
            try {
                evictNow(entry.cache(), entry.key()); // Also before a put, so that no old value stays if the put fails.
                if (change.value() != null) {
                    entry.cache().put(entry.key(), change.value().get());
                }
            } catch (RuntimeException e) { // The other changes and the application's callbacks must still run.
                log.error(
                        "The cache {} could not be updated after a handler's transaction, so an entry may be stale",
                        entry.cache().getName(),
                        e);
            }
        });
    }
}
