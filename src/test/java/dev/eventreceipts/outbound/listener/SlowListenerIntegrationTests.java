package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.outbound.outbox.PauseService;
import dev.eventreceipts.outbound.worker.WorkerManager;
import dev.eventreceipts.support.host.Host;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What a listener that is slow, or never returns, does to its other events, to other listeners and to the probes. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Tag("slowest")
class SlowListenerIntegrationTests {

    private static final String SHORT_TIMEOUT = "slow.timeout=1s";
    private static final String ONE_SLOT = "slow.concurrency=1";

    private Deployment deployment;
    private Listeners listeners;

    enum Behavior {
        RETURNS,
        WAITS,
        IGNORES_INTERRUPTS,
        SPINS,
        WAITS_IN_NEW_TRANSACTION,
        WAITS_AFTER_COMMIT,
        WAITS_IN_FIRST_CALLBACK,
        FAILS_IN_FIRST_CALLBACK
    }

    record Call(String id, Behavior behavior) {}

    static class Listeners {

        private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
        private final AtomicInteger started = new AtomicInteger();
        private final AtomicInteger interrupted = new AtomicInteger();
        private final JdbcTemplate jdbc;
        private final TransactionTemplate requiresNew;
        private volatile boolean wasVirtual;

        Listeners(JdbcTemplate jdbc, PlatformTransactionManager transactions) {
            this.jdbc = jdbc;
            this.requiresNew = new TransactionTemplate(transactions);
            requiresNew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            jdbc.execute("create table handled (id varchar)");
        }

        @WebhookListener(
                id = "slow",
                from = "stripe",
                type = "slow",
                versions = "*",
                timeout = "${slow.timeout:10s}",
                concurrency = "${slow.concurrency:}")
        void slow(Call call) throws ExecutionException {
            jdbc.update("insert into handled values (?)", call.id());
            started.incrementAndGet();
            wasVirtual = Thread.currentThread().isVirtual();
            switch (call.behavior()) {
                case RETURNS -> {}
                case WAITS -> waitUntilInterrupted();
                case IGNORES_INTERRUPTS -> gate.join();
                case SPINS -> {
                    while (!gate.isDone()) {
                        Thread.onSpinWait();
                    }
                }
                case WAITS_IN_NEW_TRANSACTION -> requiresNew.executeWithoutResult(status -> gate.join());
                case WAITS_AFTER_COMMIT ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            gate.join();
                        }
                    });
                case WAITS_IN_FIRST_CALLBACK -> runFirstAfterCommit(gate::join);
                case FAILS_IN_FIRST_CALLBACK ->
                    runFirstAfterCommit(() -> {
                        throw new IllegalStateException("The mail server is down");
                    });
            }
        }

        private static void runFirstAfterCommit(Runnable callback) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public int getOrder() {
                    return HIGHEST_PRECEDENCE;
                }

                @Override
                public void afterCommit() {
                    callback.run();
                }
            });
        }

        /** Swallows the interrupt, and returns as if it had succeeded. */
        private void waitUntilInterrupted() throws ExecutionException {
            try {
                gate.get();
            } catch (InterruptedException e) {
                interrupted.incrementAndGet();
            }
        }

        @WebhookListener(id = "quick", from = "stripe", type = "quick", versions = "*")
        void quick(Call call) {
            jdbc.update("insert into handled values (?)", call.id());
        }
    }

    @AfterEach
    void stop() {
        listeners.gate.complete(true);
        deployment.close();
    }

    @ParameterizedTest
    @CsvSource({"PostgreSQL, true", "H2, false"})
    void callThatHasTimedOutFreesItsSlotAndNeverCommits(String database, boolean interrupts, CapturedOutput log)
            throws GeneralSecurityException {
        startOn(
                database.equals("H2") ? "jdbc:h2:mem:" + ReceiverClient.newId() : PostgresServer.newDatabase(),
                "event-receipts.database.allow-in-memory=true",
                "spring.datasource.hikari.maximum-pool-size=2",
                SHORT_TIMEOUT,
                ONE_SLOT);
        String waiting = send("slow", Behavior.WAITS);
        String ignoring = send("slow", Behavior.IGNORES_INTERRUPTS);
        patiently().until(() -> listeners.started.get() >= 2);

        String next = send("slow", Behavior.RETURNS);

        patiently().untilAsserted(() -> assertThat(handled()).containsExactly(next));
        assertThat(listeners.interrupted.get() > 0).isEqualTo(interrupts);
        assertThat(log).contains("has timed out", "Listeners.waitUntilInterrupted(");
        listeners.gate.complete(true);
        patiently().untilAsserted(() -> assertThat(handled()).containsExactlyInAnyOrder(waiting, ignoring, next));
    }

    @Test
    void callThatHangsAfterItsCommitLosesItsConnection() throws GeneralSecurityException {
        start("spring.datasource.hikari.maximum-pool-size=2", SHORT_TIMEOUT);
        String first = send("slow", Behavior.WAITS_AFTER_COMMIT);
        String second = send("slow", Behavior.WAITS_AFTER_COMMIT);
        patiently().until(() -> listeners.started.get() >= 2);

        String next = send("quick", Behavior.RETURNS);

        patiently().untilAsserted(() -> assertThat(handled()).containsExactlyInAnyOrder(first, second, next));
    }

    @Test
    void callbackAfterTheCommitIsNotReportedAsRolledBack(CapturedOutput log) throws GeneralSecurityException {
        start("slow.timeout=3s");

        List<String> ids = List.of(
                send("slow", Behavior.WAITS_AFTER_COMMIT),
                send("slow", Behavior.WAITS_IN_FIRST_CALLBACK),
                send("slow", Behavior.FAILS_IN_FIRST_CALLBACK));

        patiently().until(() -> ids.stream().allMatch(log.getOut()::contains));
        assertThat(log)
                .doesNotContain("is rolled back")
                .contains("after the commit has timed out", "after the commit has failed");
        assertThat(handled()).containsExactlyInAnyOrderElementsOf(ids);
    }

    @ParameterizedTest
    @CsvSource({"IGNORES_INTERRUPTS, 10", "WAITS_IN_NEW_TRANSACTION, 1"})
    void tooManyHangingCallsPauseTheListenerWithoutFailingLiveness(Behavior behavior, int limit)
            throws GeneralSecurityException {
        start(SHORT_TIMEOUT, ONE_SLOT);
        for (int i = 0; i <= limit; i++) {
            send("slow", behavior);
        }

        // The last call times out after 2.5 seconds, which frees its slot.
        patiently().during(Duration.ofSeconds(5)).until(() -> {
            deployment.bean(WorkerManager.class).probe("slow"); // The circuit breaker would make the test wait.
            return listeners.started.get() >= limit;
        });

        assertThat(probe("liveness")).isEqualTo(200);
        assertThat(listeners.started).hasValue(limit);
        deployment
                .database()
                .update(
                        "update event_receipts_outbox set due_at = now() - interval '2 minutes' where state = 'pending'");
        patiently()
                .untilAsserted(
                        () -> assertThat(deployment.operator().get("/incidents").text())
                                .containsAnyOf("consumer-stalled", "target-unreachable"));
        listeners.gate.complete(true);
        patiently().until(() -> {
            deployment.bean(WorkerManager.class).probe("slow");
            return !handled().isEmpty();
        });
    }

    @Test
    void slowListenerLeavesAConnectionToTheOthers() throws GeneralSecurityException {
        start("slow.timeout=10m");
        for (int i = 0; i < 8; i++) {
            send("slow", Behavior.WAITS);
        }
        patiently().during(Duration.ofSeconds(2)).until(() -> listeners.started.get() >= 3);

        String quick = send("quick", Behavior.RETURNS);

        patiently().untilAsserted(() -> assertThat(handled()).containsExactly(quick));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callHasAVirtualThreadOnlyIfTheApplicationAsksForIt(boolean isEnabled) throws GeneralSecurityException {
        start("spring.threads.virtual.enabled=" + isEnabled);

        String id = send("slow", Behavior.RETURNS);

        patiently().untilAsserted(() -> assertThat(handled()).containsExactly(id));
        assertThat(listeners.wasVirtual).isEqualTo(isEnabled);
    }

    /**
     * On two cores, no other virtual thread runs meanwhile, so the test sends no request after the loops have begun.
     */
    @Test
    void twoEndlessLoopsOnVirtualThreadsStillOpenAnIncident(CapturedOutput log) throws GeneralSecurityException {
        start("spring.threads.virtual.enabled=true", SHORT_TIMEOUT);
        PauseService pauses = deployment.bean(PauseService.class);
        pauses.pause("slow", "ada", null);
        send("slow", Behavior.SPINS);
        send("slow", Behavior.SPINS);
        pauses.resume("slow", "ada", null);
        deployment.database().update("delete from event_receipts_pause"); // A recent pause would excuse the failures.

        patiently().until(() -> listeners.started.get() == 2);

        String open = "select kind from event_receipts_incident where closed_at is null and kind <> 'consumer-paused'";
        patiently()
                .untilAsserted(() -> assertThat(deployment.database().queryForList(open, String.class))
                        .isNotEmpty());
        assertThat(log).contains("has timed out");
    }

    @Test
    void exhaustedPoolDoesNotFailReadiness() throws SQLException {
        start(
                "spring.datasource.hikari.maximum-pool-size=3",
                "spring.datasource.hikari.connection-timeout=3000",
                "management.endpoint.health.validate-group-membership=false",
                "management.endpoint.health.group.readiness.include=event-receipts-ledger,event-receipts-outbox");
        List<Connection> taken = new ArrayList<>();
        try {
            while (taken.size() < 3) {
                taken.add(application().getBean(DataSource.class).getConnection());
            }
            patiently()
                    .until(() -> !deployment
                            .bean(WorkerManager.class)
                            .health()
                            .getStatus()
                            .equals(Status.UP));

            patiently().during(Duration.ofSeconds(4)).until(() -> {
                send("quick", Behavior.RETURNS);
                return probe("readiness") == 200;
            });
        } finally {
            for (Connection connection : taken) {
                connection.close();
            }
        }
    }

    private void start(String... settings) {
        startOn(PostgresServer.newDatabase(), settings);
    }

    private void startOn(String database, String... settings) {
        deployment = new Deployment(database, Listeners.class, settings);
        listeners = application().getBean(Listeners.class);
    }

    private ApplicationContext application() {
        return deployment.bean(Host.class).context();
    }

    /** Returns the id that the listener inserts. */
    private String send(String type, Behavior behavior) throws GeneralSecurityException {
        String id = ReceiverClient.newId();
        String event = """
                {"id":"evt_%1$s", "api_version":"2025-03-31.basil", "created":1764547200, "type":"%2$s",
                 "data":{"object":{"id":"%1$s", "behavior":"%3$s"}}}""";
        assertThat(deployment.send(event.formatted(id, type, behavior)).status())
                .isEqualTo(200);
        return id;
    }

    private List<String> handled() {
        return deployment.database().query("select id from handled", (row, number) -> row.getString(1));
    }

    private int probe(String group) {
        int port = application().getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        return new ReceiverClient(port).get("/actuator/health/" + group).status();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90));
    }
}
