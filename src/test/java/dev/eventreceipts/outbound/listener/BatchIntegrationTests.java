package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventInterceptor;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.outbound.worker.WorkerManager;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

/**
 * A listener that takes lists of up to four events. An event's name, such as {@code a1}, begins with its ordering key.
 */
@ExtendWith(OutputCaptureExtension.class)
class BatchIntegrationTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final List<Call> calls = new CopyOnWriteArrayList<>();
    private static volatile ThrowingConsumer<Call> behavior = call -> {};

    private static String database;
    private static Deployment shared;

    record Booking(String name, String account) {}

    /** @param thread identifies the transaction, because each has a new thread */
    record Call(String name, Receipt receipt, Thread thread, JdbcTemplate jdbc, EntityManager entities) {

        Account account() {
            return entities.find(Account.class, "a");
        }
    }

    /** An entity; see batch-orm.xml. */
    static class Account {
        String id = "";
        int balance;
    }

    record Shop(JdbcTemplate jdbc, EntityManagerFactory factory) {

        @WebhookListener(
                id = "shop",
                from = "stripe",
                type = "booked",
                versions = "*",
                key = "account",
                order = EventOrder.STRICT,
                batchSize = "4",
                timeout = "${shop.timeout}",
                noRetryFor = IOException.class)
        void bookAll(List<Booking> bookings, List<Receipt> receipts) {
            assertThat(receipts).hasSameSizeAs(bookings);
            for (int i = 0; i < bookings.size(); i++) {
                book(bookings.get(i), receipts.get(i));
            }
        }

        @WebhookListener(
                id = "single",
                from = "stripe",
                type = "booked-alone",
                versions = "*",
                concurrency = "1",
                noRetryFor = RuntimeException.class)
        void book(Booking booking, Receipt receipt) {
            EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
            Call call = new Call(booking.name(), receipt, Thread.currentThread(), jdbc, entities);
            calls.add(call);
            jdbc.update("insert into booking (name) values (?)", call.name);
            behavior.accept(call);
        }
    }

    @Import(Shop.class)
    static class InterceptedShop {

        @Bean
        EventInterceptor interceptor() {
            return (receipt, event, transaction) -> transaction.run();
        }
    }

    @BeforeAll
    static void start() {
        database = PostgresServer.newDatabase();
        shared = deploy(database, Shop.class);
        shared.database().execute("""
                create table account (id text primary key, balance int check (balance >= 0));
                create table booking (name text, account text references account deferrable initially deferred)""");
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @BeforeEach
    void reset() {
        shared.bean(WorkerManager.class).stop();
        shared.database().execute("""
                delete from event_receipts_outbox;
                delete from booking;
                delete from account;
                insert into account values ('a', 0), ('b', 0)""");
        calls.clear();
        behavior = call -> {};
    }

    @Test
    void waitingEventsShareATransactionAndALoneEventDoesNotWait() throws Exception {
        handle("a", "b", "c", "d", "e", "f");
        send(shared, "g");

        awaitBooked(shared, "a", "b", "c", "d", "e", "f", "g");
        String sizes = "select count(*) from booking group by xmin::text";
        assertThat(shared.database().queryForList(sizes, Integer.class)).containsExactlyInAnyOrder(4, 2, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exception", "non-retryable", "given-up", "listed", "swallowed", "flush", "commit"})
    void badEventDoesNotFailItsNeighbors(String fault, CapturedOutput log) throws Exception {
        behavior = call -> {
            if (isSecondEvent(call)) {
                switch (fault) {
                    case "non-retryable" -> throw new NonRetryableEventException("no such order");
                    case "given-up" ->
                        throw new NonRetryableEventException("too late", new RateLimitedException(Duration.ofHours(1)));
                    case "listed" -> throw new UncheckedIOException(new FileNotFoundException("no form"));
                    case "swallowed" ->
                        assertThat(catchException(() -> call.jdbc.execute("select 1 / 0")))
                                .isNotNull();
                    case "flush" -> call.account().balance = -1;
                    case "commit" -> call.jdbc.update("insert into booking values ('orphan', 'unknown')");
                    default -> throw new IllegalStateException("no paper");
                }
            }
        };

        sendBacklog(shared, "a", "b", "c");

        awaitOnlyNeighborsBooked(shared);
        String failure = List.of("non-retryable", "given-up", "listed").contains(fault)
                ? "cannot process"
                : "Attempt 1 to deliver";
        patiently()
                .untilAsserted(() -> assertThat(log)
                        .containsPattern(failure + " .*" + calls.get(1).receipt.eventId()));
    }

    @Test
    @Tag("slow")
    void batchesRollBackAndCommitOnH2() throws Exception {
        try (Deployment h2 = deploy("jdbc:h2:mem:" + UUID.randomUUID(), Shop.class)) {
            h2.database().execute("create table booking (name varchar)");
            behavior = call -> {
                if (isSecondEvent(call)) {
                    throw new NonRetryableEventException("no such order");
                }
            };
            sendBacklog(h2, "a", "b", "c");
            awaitOnlyNeighborsBooked(h2);
            h2.database().execute("delete from booking");

            sendBacklog(h2, "d", "e");

            awaitBooked(h2, "d", "e");
            assertThat(batches()).anySatisfy(batch -> assertThat(batch).contains("d", "e"));
        }
    }

    @Test
    void entitiesOfABatchAreWrittenInItsTransaction() throws Exception {
        behavior = call -> call.account().balance += 10;

        handle("a", "b", "c");

        assertThat(batches()).hasSize(1);
        assertThat(balances()).containsExactly(30, 0);
    }

    /** In a shared transaction, the cached entity would overwrite the later updates, and leave a balance of 11. */
    @Test
    void listenerWithoutAListHasATransactionForEachEvent() throws Exception {
        behavior = call -> {
            call.jdbc.update("update account set balance = balance + 10 where id = 'a'");
            Account account = call.account();
            runBeforeCommit(() -> account.balance++);
        };
        for (String name : List.of("a", "b", "c")) {
            send(shared, "booked-alone", name);
        }

        shared.bean(WorkerManager.class).start();

        awaitBooked(shared, "a", "b", "c");
        assertThat(shared.database().queryForList("select distinct xmin::text from booking"))
                .hasSize(3);
        assertThat(balances()).containsExactly(33, 0);
    }

    @Test
    void caughtExceptionOfATransactionalServiceIsExplained() throws Exception {
        var service = new TransactionTemplate(shared.application().getBean(PlatformTransactionManager.class));
        behavior = call -> catchException(() -> service.executeWithoutResult(status -> {
            throw new IllegalStateException("no such order");
        }));

        sendBacklog(shared, "a");

        patiently()
                .untilAsserted(() -> assertThat(
                                shared.operator().get("/messages").text())
                        .contains("your code caught an exception of a @Transactional method", "Let the exception pass")
                        .doesNotContain("noRollbackFor"));
        assertThat(booked(shared)).isEmpty();
    }

    @Test
    void lostConnectionIsRetriedAlthoughNoRetryForCoversIt() throws Exception {
        behavior = call -> {
            if (calls.size() == 1) {
                call.jdbc.execute("select pg_terminate_backend(pg_backend_pid())");
            }
        };
        send(shared, "booked-alone", "a");

        shared.bean(WorkerManager.class).start();

        patiently().untilAsserted(() -> assertThat(booked(shared)).containsExactly("a"));
        assertThat(calls).hasSize(2);
    }

    @Test
    void eventsOfAKeyKeepTheirOrderAndShareNoBatch() throws Exception {
        handle("a1", "a2", "a3", "b1", "b2", "b3");

        assertThat(calls).map(Call::name).containsSubsequence("a1", "a2", "a3").containsSubsequence("b1", "b2", "b3");
        assertThat(batches())
                .anyMatch(batch -> batch.size() == 2)
                .allSatisfy(
                        batch -> assertThat(batch).map(name -> name.charAt(0)).doesNotHaveDuplicates());
    }

    @Test
    void loggingContextOfABatchNamesNoSingleEvent() throws Exception {
        behavior = call -> assertThat(MDC.getCopyOfContextMap())
                .containsEntry("consumer", "shop")
                .doesNotContainKeys("eventId", "schemaVersion");

        handle("a", "b", "c");

        assertThat(batches()).hasSize(1);
    }

    @Test
    @Tag("slow")
    void deadlockBetweenTwoInstancesCostsNoAttempt(CapturedOutput log) throws Exception {
        CountDownLatch firstLocks = new CountDownLatch(2);
        behavior = call -> {
            boolean isFirstBatch = call.thread.equals(calls.get(0).thread);
            boolean isFirstCall = firstLocks.getCount() > 0;
            call.jdbc.update(
                    "update account set balance = balance + 1 where id = ?", isFirstBatch == isFirstCall ? "a" : "b");
            firstLocks.countDown();
            firstLocks.await();
        };
        try (Deployment other = deploy(database, Shop.class)) {
            other.bean(WorkerManager.class).stop();
            String[] names = {"a", "b", "c", "d", "e", "f"};
            sendBacklog(shared, names);
            patiently().until(() -> firstLocks.getCount() == 1);
            other.bean(WorkerManager.class).start();

            awaitBooked(shared, names);
            assertThat(log).containsPattern("A batch of .* has failed.*deadlock detected");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"call", "callback"})
    @Tag("slow")
    void hangDoesNotFailItsNeighbors(String place) throws Exception {
        CompletableFuture<Boolean> release = new CompletableFuture<>(); // Its join ignores interrupts.
        behavior = call -> {
            if (isSecondEvent(call)) {
                if (place.equals("call")) {
                    release.join();
                } else {
                    runBeforeCommit(release::join);
                }
            }
        };
        try {
            sendBacklog(shared, "a", "b", "c");
            awaitOnlyNeighborsBooked(shared);
        } finally {
            release.complete(true);
        }

        calls.get(0).thread.join();
        assertThat(batches().iterator().next()).hasSize(3);
        patiently().untilAsserted(() -> assertThat(booked(shared)).containsExactlyInAnyOrder("a", "b", "c"));
    }

    @Test
    @Tag("slow")
    void slowListenerGetsSmallerBatches() throws Exception {
        behavior = call -> Thread.sleep(TIMEOUT.dividedBy(10).toMillis()); // The duration is the test's input.

        handle("a", "b", "c", "d", "e", "f", "g");

        assertThat(batches())
                .map(List::size)
                .startsWith(4)
                .filteredOn(size -> size > 2)
                .hasSize(1);
    }

    @Test
    @Tag("slow")
    void batchSizeBesideAnInterceptorFailsStartup() {
        assertThatThrownBy(() -> deploy(PostgresServer.newDatabase(), InterceptedShop.class))
                .hasStackTraceContaining("the EventInterceptor needs a transaction for each event");
    }

    private static Deployment deploy(String url, Class<?> listeners) {
        return new Deployment(
                url,
                listeners,
                "spring.jpa.mapping-resources=batch-orm.xml",
                "event-receipts.database.allow-in-memory=true",
                "shop.timeout=" + TIMEOUT);
    }

    private static void handle(String... names) throws Exception {
        sendBacklog(shared, names);
        awaitBooked(shared, names);
    }

    private static void sendBacklog(Deployment deployment, String... names) throws Exception {
        deployment.bean(WorkerManager.class).stop();
        for (String name : names) {
            send(deployment, name);
        }
        deployment.bean(WorkerManager.class).start();
    }

    private static void send(Deployment deployment, String name) throws Exception {
        send(deployment, "booked", name);
    }

    private static void send(Deployment deployment, String type, String name) throws Exception {
        String event = """
                {"id": "%s", "type": "%s", "created": 1700000000, "api_version": "2024-06-20",
                 "data": {"object": {"name": "%s", "account": "%s"}}}""".formatted(UUID.randomUUID(), type, name, name.charAt(0));
        assertThat(deployment.send(event).status()).isBetween(200, 202);
    }

    /** A batch has no order, so the bad event is whichever is in the middle of the first batch. */
    private static boolean isSecondEvent(Call call) {
        return calls.size() > 1 && calls.get(1).name.equals(call.name);
    }

    private static void awaitOnlyNeighborsBooked(Deployment deployment) {
        patiently().until(() -> calls.size() > 1);
        assertThat(calls.get(1).thread).isSameAs(calls.get(0).thread);
        String bad = calls.get(1).name;
        awaitBooked(
                deployment,
                Stream.of("a", "b", "c").filter(name -> !name.equals(bad)).toArray(String[]::new));
    }

    /** Each event must be booked once, by its first attempt. */
    private static void awaitBooked(Deployment deployment, String... names) {
        patiently().untilAsserted(() -> assertThat(booked(deployment)).containsExactlyInAnyOrder(names));
        String attempts = "select attempts from event_receipts_outbox where state = 'confirmed'";
        assertThat(deployment.database().queryForList(attempts, Integer.class)).containsOnly(1);
    }

    private static List<String> booked(Deployment deployment) {
        return deployment.database().query("select name from booking", (row, index) -> row.getString(1));
    }

    private static List<Integer> balances() {
        return shared.database().query("select balance from account order by id", (row, index) -> row.getInt(1));
    }

    private static Collection<List<String>> batches() {
        return calls.stream()
                .collect(Collectors.groupingBy(
                        Call::thread, LinkedHashMap::new, Collectors.mapping(Call::name, Collectors.toList())))
                .values();
    }

    private static void runBeforeCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                callback.run();
            }
        });
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(20));
    }
}
