package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.outbound.worker.WorkerManager;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** A listener that calls a service with cache annotations. */
class CacheIntegrationTests {

    /** What the listener has seen during its transaction. */
    private static final List<Object> seen = new CopyOnWriteArrayList<>();

    private static volatile Consumer<String> behavior = name -> {};

    private static Deployment shop;
    private static Prices prices;
    private static Map<Object, Object> stored;

    static class Prices {

        @Cacheable(cacheNames = "prices", key = "#p0")
        public String read(String key, String loaded) {
            return loaded;
        }

        @Cacheable(cacheNames = "prices", key = "#p0", sync = true)
        public String readSynchronized(String key, String loaded) {
            return loaded;
        }

        @Cacheable(cacheNames = "prices", key = "#p0", sync = true)
        public String load(String key, Supplier<String> loader) {
            return loader.get();
        }

        @CachePut(cacheNames = "prices", key = "#p0")
        public @Nullable String put(String key, @Nullable String value) {
            return value;
        }

        @CachePut(cacheNames = "prices", key = "#p0", cacheManager = "transactionAware")
        public String putTransactionAware(String key, String value) {
            return value;
        }

        @CacheEvict("prices")
        public void evict(String key) {}

        @CacheEvict(cacheNames = "prices", beforeInvocation = true)
        public void evictBefore(String key) {}

        @CacheEvict(cacheNames = "prices", cacheManager = "transactionAware")
        public void evictTransactionAware(String key) {}

        @CacheEvict(cacheNames = "prices", allEntries = true)
        public void evictAll() {}

        @CacheEvict(cacheNames = "prices", allEntries = true, beforeInvocation = true)
        public void evictAllBefore() {}
    }

    static final class FinalManager extends ConcurrentMapCacheManager {}

    static class ManagerWithFinalMethod extends ConcurrentMapCacheManager {

        @Override
        public final @Nullable Cache getCache(String name) {
            return super.getCache(name);
        }
    }

    record Change(String name) {}

    @EnableCaching
    @Import({Prices.class, FinalManager.class, ManagerWithFinalMethod.class})
    static class Shop {

        @Bean
        @Primary
        CaffeineCacheManager cacheManager() {
            return new CaffeineCacheManager();
        }

        @Bean
        CacheManager transactionAware(CaffeineCacheManager target) {
            return new TransactionAwareCacheManagerProxy(target);
        }

        /** Supports savepoints, unlike JPA's manager. */
        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @WebhookListener(id = "prices", from = "stripe", type = "changed", versions = "*", batchSize = "4")
        void change(List<Change> changes) {
            changes.forEach(change -> behavior.accept(change.name()));
        }
    }

    @BeforeAll
    static void start() {
        shop = new Deployment(PostgresServer.newDatabase(), Shop.class);
        prices = shop.application().getBean(Prices.class);
        stored = ((CaffeineCache) cacheOf(CaffeineCacheManager.class))
                .getNativeCache()
                .asMap();
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    @BeforeEach
    void reset() {
        shop.database().execute("delete from event_receipts_outbox");
        stored.clear();
        seen.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "key before", "all", "all before", "transaction-aware", "in code"})
    void evictionHappensAtOnceAndAgainAfterTheCommit(String kind) throws Exception {
        prices.put("a", "old");

        handle(() -> {
            switch (kind) {
                case "key" -> prices.evict("a");
                case "key before" -> prices.evictBefore("a");
                case "all" -> prices.evictAll();
                case "all before" -> prices.evictAllBefore();
                case "transaction-aware" -> prices.evictTransactionAware("a");
                default -> cacheOf(CaffeineCacheManager.class).evict("a");
            }
            seen.add(Map.copyOf(stored));
            cacheOldValueOnAnotherThread();
            seen.add(Map.copyOf(stored));
        });

        assertThat(seen)
                .containsExactly(kind.equals("transaction-aware") ? Map.of("a", "old") : Map.of(), Map.of("a", "old"));
        assertThat(stored).isEmpty();
    }

    /** The listener reads 1, and a controller then writes 2 and evicts, before the listener commits. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void evictionOfAnotherThreadIsNotUndone(boolean isListener) throws Exception {
        runInTransaction(isListener, () -> {
            seen.add(prices.read("a", "1"));
            onAnotherThread(() -> prices.evict("a")).join();
        });

        assertThat(seen).containsExactly("1");
        assertThat(prices.read("a", "2")).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void synchronizedReadKeepsItsLock(boolean isListener) throws Exception {
        var other = new FutureTask<>(() -> prices.readSynchronized("a", "second"));
        var thread = new Thread(other);

        runInTransaction(
                isListener,
                () -> prices.load("a", () -> {
                    thread.start();
                    await().until(() -> other.isDone() || thread.getState() == Thread.State.BLOCKED);
                    return "first";
                }));

        assertThat(other.get()).isEqualTo("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "if absent", "transaction-aware", "read", "synchronized"})
    void rollbackEvictsOnlyWhatTheListenerHasPut(String kind) throws Exception {
        prices.put("kept", "old");

        handle(() -> {
            Cache cache = cacheOf(CaffeineCacheManager.class);
            cache.putIfAbsent("kept", "new");
            prices.readSynchronized("kept", "new");
            switch (kind) {
                case "put" -> prices.put("a", "new");
                case "if absent" -> cache.putIfAbsent("a", "new");
                case "transaction-aware" -> prices.putTransactionAware("a", "new");
                case "read" -> prices.read("a", "new");
                default -> prices.readSynchronized("a", "new");
            }
            seen.add(stored.containsKey("a"));
            throw new NonRetryableEventException("no such price");
        });

        assertThat(seen).containsOnly(!kind.equals("transaction-aware"));
        assertThat(stored).isEqualTo(Map.of("kept", "old"));
    }

    @Test
    void rollbackKeepsThePutOfAnotherTransaction() throws Exception {
        handle(() -> {
            transaction(TransactionDefinition.PROPAGATION_REQUIRES_NEW)
                    .executeWithoutResult(inner -> prices.put("a", "new"));
            throw new NonRetryableEventException("no such price");
        });

        assertThat(stored).containsOnlyKeys("a");
    }

    @Test
    void rollbackToASavepointEvictsItsPuts() throws Exception {
        handle(() -> {
            transaction(TransactionDefinition.PROPAGATION_NESTED).executeWithoutResult(nested -> {
                prices.put("rolled back", "new");
                nested.setRollbackOnly();
            });
            transaction(TransactionDefinition.PROPAGATION_NESTED)
                    .executeWithoutResult(nested -> prices.put("released", "new"));
        });

        assertThat(stored).containsOnlyKeys("released");
    }

    @Test
    void failedBatchStoresOnlyThePutsOfEventsThatCommitLater() throws Exception {
        behavior = name -> {
            seen.add(prices.read(name, "call " + seen.size()));
            if (name.equals("bad")) {
                throw new NonRetryableEventException("no such price");
            }
        };

        deliver("good", "bad");

        assertThat(seen).hasSizeGreaterThan(2).doesNotHaveDuplicates();
        assertThat(stored).containsOnlyKeys("good").doesNotContainValue("call 0");
    }

    @Test
    void otherTransactionsChangeTheCacheAtOnce() {
        transaction(TransactionDefinition.PROPAGATION_REQUIRED).executeWithoutResult(status -> {
            prices.put("a", "new");
            assertThat(stored).containsOnlyKeys("a");
            assertThat(cacheOf(CaffeineCacheManager.class)).isInstanceOf(CaffeineCache.class);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {FinalManager.class, ManagerWithFinalMethod.class})
    void managerThatCannotBeProxiedKeepsWorking(Class<? extends CacheManager> type) {
        assertThat(cacheOf(type).getName()).isEqualTo("prices");
    }

    private static Cache cacheOf(Class<? extends CacheManager> manager) {
        return Objects.requireNonNull(shop.application().getBean(manager).getCache("prices"));
    }

    private static void cacheOldValueOnAnotherThread() {
        onAnotherThread(() -> prices.read("a", "old")).join();
    }

    private static CompletableFuture<Void> onAnotherThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    private static void runInTransaction(boolean isListener, Runnable work) throws GeneralSecurityException {
        if (isListener) {
            handle(work);
        } else {
            transaction(TransactionDefinition.PROPAGATION_REQUIRED).executeWithoutResult(status -> work.run());
        }
    }

    private static TransactionTemplate transaction(int propagation) {
        var template = new TransactionTemplate(shop.application().getBean(JdbcTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    private static void handle(Runnable listener) throws GeneralSecurityException {
        behavior = name -> listener.run();
        deliver("any");
    }

    /** Lets the listener get these events as one batch, and waits until its calls have ended. */
    private static void deliver(String... names) throws GeneralSecurityException {
        WorkerManager workers = shop.bean(WorkerManager.class);
        workers.stop();
        for (String name : names) {
            shop.send("""
                    {"id": "%s", "type": "changed", "created": 1700000000, "api_version": "%s",
                     "data": {"object": {"name": "%s"}}}""".formatted(UUID.randomUUID(), StripeEvents.BASIL, name));
        }
        workers.start();
        await().pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertThat(Stream.of("delivered", "failed")
                                .flatMap(outcome -> shop.operator()
                                        .get("/messages?outcome=" + outcome)
                                        .items()
                                        .valueStream()))
                        .hasSize(names.length));
        workers.stop(); // Waits for the work after the commit.
    }
}
