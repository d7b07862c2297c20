package dev.eventreceipts.outbound.sender;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.Cache;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Evicts cache entries when a handler's transaction ends. It repeats the handler's evictions, because other threads may
 * have cached the old rows again before the commit. After a rollback, it also evicts what the handler has put.
 */
final class CacheEvictions implements TransactionSynchronization {

    private static final Logger log = LoggerFactory.getLogger(CacheEvictions.class);

    private final Set<Eviction> evicted = ConcurrentHashMap.newKeySet();

    /** A cache may call a loader on another thread. */
    private final Set<Eviction> written = ConcurrentHashMap.newKeySet();

    /** @param key null for all keys */
    private record Eviction(Cache cache, @Nullable Object key) {}

    /** Null unless the current transaction is a handler's. */
    static @Nullable CacheEvictions current() {
        List<TransactionSynchronization> all = TransactionSynchronizationManager.isSynchronizationActive()
                ? TransactionSynchronizationManager.getSynchronizations()
                : List.of();
        return (CacheEvictions) all.stream()
                .filter(CacheEvictions.class::isInstance)
                .findFirst()
                .orElse(null);
    }

    /** Returns a proxy that passes each call on at once. The application may keep it beyond the transaction. */
    static Cache watch(Cache cache) {
        var factory = new ProxyFactory(cache);
        factory.addAdvice((MethodInterceptor) call -> {
            CacheEvictions evictions = current();
            return evictions == null ? call.proceed() : evictions.proceed(cache, call);
        });
        return (Cache) factory.getProxy(cache.getClass().getClassLoader());
    }

    private @Nullable Object proceed(Cache cache, MethodInvocation call) throws Throwable {
        @Nullable Object[] arguments = call.getArguments();
        var entry = new Eviction(cache, arguments.length == 0 ? null : arguments[0]);
        switch (call.getMethod().getName()) {
            case "evict", "evictIfPresent", "clear", "invalidate" -> evicted.add(entry);
            case "put" -> written.add(entry);
            case "putIfAbsent" -> {
                Object existing = call.proceed(); // It may be another thread's lock, which must stay.
                if (existing == null) {
                    written.add(entry);
                }
                return existing;
            }
            case "get", "retrieve" -> {
                Object loader = arguments.length == 2 ? arguments[1] : null;
                if (loader instanceof Callable<?> callable) {
                    arguments[1] = (Callable<?>) () -> {
                        written.add(entry);
                        return callable.call();
                    };
                } else if (loader instanceof Supplier<?> supplier) {
                    arguments[1] = (Supplier<?>) () -> {
                        written.add(entry);
                        return supplier.get();
                    };
                }
            }
            default -> {}
        }
        return call.proceed();
    }

    @Override
    public void savepointRollback(Object savepoint) {
        evicted.addAll(written);
    }

    @Override
    public void afterCommit() {
        evict();
    }

    @Override
    public void afterCompletion(int status) {
        if (status != STATUS_COMMITTED) {
            evicted.addAll(written);
            evict();
        }
    }

    /** Runs after {@link HandlerTransaction}, and before the application's callbacks, which may read the caches. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1;
    }

    /** Uses the two methods that a cache must not defer. */
    private void evict() {
        for (Eviction entry : List.copyOf(evicted)) {
            try {
                if (entry.key == null) {
                    entry.cache.invalidate();
                } else {
                    entry.cache.evictIfPresent(entry.key);
                }
            } catch (RuntimeException e) { // The other evictions and the application's callbacks must still run.
                log.error(
                        "An entry of the cache {} could not be evicted after a handler's transaction, and may be stale",
                        entry.cache.getName(),
                        e);
            }
        }
    }
}
