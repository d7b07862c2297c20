package dev.eventreceipts.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.EventHandler;
import dev.eventreceipts.EventReceipts;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.outbound.worker.WorkerManager;
import dev.eventreceipts.test.TestReceipts;
import io.cloudevents.CloudEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;
import org.springframework.validation.Validator;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Handlers in an application with JPA on PostgreSQL, whose pool of ten connections is behind a
 * {@link TransactionAwareDataSourceProxy}. The last test shuts the application down.
 */
@ExtendWith(OutputCaptureExtension.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class HostApplicationIntegrationTests {

    private static final List<String> HANDLERS = List.of("first", "second", "third");

    /** Handlers of events with the subject {@code held}, {@code nested} or {@code hangs} wait for a permit. */
    private static final Semaphore GATE = new Semaphore(0);

    private static final CompletableFuture<List<Receipt>> FOUND_BY_RUNNER = new CompletableFuture<>();

    @TempDir
    private static Path contracts;

    private static String url;
    private static JdbcTemplate database;
    private static ConfigurableApplicationContext application;
    private static ReceiverClient receiver;

    /** A bean that handlers need, in the phase that a {@link SmartLifecycle} has by default. */
    static class Mailer implements SmartLifecycle {

        private volatile boolean running;
        private volatile Runnable afterStop = () -> {};

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            afterStop.run();
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    /** Gets {@link EventReceipts} by its constructor, and looks up the receipt of each event in its transaction. */
    static class Auditor implements EventHandler {

        private final EventReceipts receipts;
        private final JdbcTemplate jdbc;

        /** By the event's id: the receipt that the handler got, then those that it has found. */
        private final Map<String, List<Receipt>> seen = new ConcurrentHashMap<>();

        Auditor(EventReceipts receipts, JdbcTemplate jdbc) {
            this.receipts = receipts;
            this.jdbc = jdbc;
        }

        @Override
        public void handle(Receipt receipt, CloudEvent event) {
            jdbc.execute("set local search_path to tenant");
            List<Receipt> all = new ArrayList<>(List.of(receipt));
            all.add(receipts.findById(receipt.id()).orElseThrow());
            all.addAll(receipts.findByEvent(event.getSource().toString(), event.getId()));
            seen.put(event.getId(), all);
        }
    }

    @EnableAutoConfiguration(exclude = DataJpaRepositoriesAutoConfiguration.class)
    static class Application implements WebMvcConfigurer {

        @Bean
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url.replaceFirst("user=postgres&?", ""));
            pool.setUsername("postgres");
            return pool;
        }

        @Bean
        @Primary
        DataSource dataSource(HikariDataSource pool) {
            return new TransactionAwareDataSourceProxy(pool);
        }

        @Bean
        @Primary
        PlatformTransactionManager transactionManager() {
            return new JpaTransactionManager();
        }

        @Bean
        PlatformTransactionManager batchTransactions(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        /** Books each event through the JDBC manager, and fails in its first attempt. */
        @Bean
        EventHandler batch(JdbcTemplate jdbc, @Qualifier("batchTransactions") PlatformTransactionManager manager) {
            var joining = new TransactionTemplate(manager);
            var separate = new TransactionTemplate(manager);
            separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            return (receipt, event) -> {
                Consumer<String> add =
                        name -> jdbc.update("insert into handled values (?, ?, true)", event.getId(), name);
                add.accept("own");
                separate.executeWithoutResult(_ -> add.accept("audit"));
                boolean isFirst = receipt.attempt() == 1;
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        joining.executeWithoutResult(transaction -> {
                            add.accept("before the commit");
                            if (isFirst && "rolls back late".equals(event.getSubject())) {
                                transaction.setRollbackOnly();
                            }
                        });
                        Assert.state(!(isFirst && "throws late".equals(event.getSubject())), "the first attempt fails");
                    }

                    @Override
                    public void afterCommit() {
                        joining.executeWithoutResult(_ -> add.accept("after the commit"));
                    }
                });
                joining.executeWithoutResult(transaction -> {
                    add.accept("joined");
                    if (isFirst && "rolls back".equals(event.getSubject())) {
                        transaction.setRollbackOnly();
                    }
                });
                Assert.state(!(isFirst && "throws".equals(event.getSubject())), "the first attempt fails");
            };
        }

        @Bean
        Mailer mailer() {
            return new Mailer();
        }

        @Bean
        Auditor auditor(EventReceipts receipts, JdbcTemplate jdbc) {
            return new Auditor(receipts, jdbc);
        }

        @Bean
        ApplicationRunner lookUpAtStart(EventReceipts receipts) {
            return arguments -> FOUND_BY_RUNNER.complete(receipts.findByEvent("urn:nobody", "evt-1"));
        }

        @Bean
        EventHandler first(JdbcTemplate jdbc, PlatformTransactionManager transactions, Mailer mailer) {
            return handler("first", jdbc, transactions, mailer);
        }

        @Bean
        EventHandler second(JdbcTemplate jdbc, PlatformTransactionManager transactions, Mailer mailer) {
            return handler("second", jdbc, transactions, mailer);
        }

        @Bean
        EventHandler third(JdbcTemplate jdbc, PlatformTransactionManager transactions, Mailer mailer) {
            return handler("third", jdbc, transactions, mailer);
        }

        private static EventHandler handler(
                String name, JdbcTemplate jdbc, PlatformTransactionManager transactions, Mailer mailer) {
            var requiresNew = new TransactionTemplate(transactions);
            requiresNew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            return (receipt, event) -> {
                switch (String.valueOf(event.getSubject())) {
                    case "tenant" -> jdbc.execute("set local search_path to tenant");
                    case "held" -> GATE.acquireUninterruptibly();
                    case "nested" -> requiresNew.executeWithoutResult(status -> GATE.acquireUninterruptibly());
                    default -> {}
                }
                jdbc.update("insert into handled values (?, ?, ?)", event.getId(), name, mailer.isRunning());
                if ("hangs".equals(event.getSubject())) {
                    GATE.acquireUninterruptibly();
                }
            };
        }

        /** No request is validated here, and starting Hibernate Validator takes time. */
        @Override
        public Validator getValidator() {
            return Validator.forInstanceOf(Void.class, (value, errors) -> {});
        }
    }

    @BeforeAll
    static void start() throws IOException {
        url = PostgresServer.newDatabase();
        database = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
        database.execute("""
                create table handled (event varchar, handler varchar, had_mailer boolean);
                create schema tenant;
                create table tenant.handled (like handled)""");
        for (String handler : HANDLERS) {
            writeContract(handler, handler);
        }
        writeContract("audit", "auditor");
        writeContract("batch", "batch");
        writeContract("hasty", "hasty");
        writeContract("moving", "second");
        application = new SpringApplicationBuilder(Application.class)
                .properties("spring.config.name=none", "server.port=0")
                .properties("logging.level.root=warn", "logging.level.dev.eventreceipts=info")
                .properties(
                        "spring.jpa.open-in-view=false",
                        "spring.jpa.properties.jakarta.persistence.validation.mode=none")
                .properties("event-receipts.trust-localhost=true", "event-receipts.contracts=" + contracts)
                .properties("event-receipts.targets.third.handler=third")
                .properties("event-receipts.targets.hasty.handler=third")
                .properties("event-receipts.targets.hasty.timeout=2s")
                .run();
        int port = application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        receiver = new ReceiverClient(port).below("/event-receipts");
    }

    @AfterAll
    static void stop() {
        GATE.release(100);
        application.close();
    }

    private static void writeContract(String consumer, String target) throws IOException {
        Files.writeString(contracts.resolve(consumer + ".yaml"), """
                id: %1$s
                types: [%1$s]
                result-version: 1
                accepts: [{ version: 1 }]
                reads: [{ field: status, type: string }]
                deliver-to: %2$s
                """.formatted(consumer, target));
    }

    /** Returns the event's id. */
    private static String deliver(String consumer, String subject) {
        String id = ReceiverClient.newId();
        assertThat(post(id, consumer, subject).status()).isEqualTo(201);
        return id;
    }

    private static Response post(String id, String consumer, String subject) {
        Map<String, String> headers =
                EventBuilder.order().id(id).type(consumer).subject(subject).headers();
        return receiver.post("/events", headers, ReceiverClient.data(1, "paid"));
    }

    private static List<String> handlersOf(String event) {
        return database.queryForList("select handler from handled where event = ?", String.class, event);
    }

    private static void awaitHandlers(String event, String... handlers) {
        await().untilAsserted(() -> assertThat(handlersOf(event)).containsExactlyInAnyOrder(handlers));
    }

    @ParameterizedTest
    @ValueSource(strings = {"throws", "rolls back", "throws late", "rolls back late"})
    void secondTransactionManagerJoinsUnlessItRequiresANewTransaction(String firstAttempt) {
        String event = deliver("batch", firstAttempt);

        await().until(() -> handlersOf(event).contains("after the commit"));
        assertThat(handlersOf(event))
                .containsExactlyInAnyOrder("own", "joined", "audit", "audit", "before the commit", "after the commit");
        var pool = application.getBean(HikariDataSource.class).getHikariPoolMXBean();
        await().until(() -> pool.getActiveConnections() == 0);
    }

    @Test
    void handlerFindsTheReceiptThatItGetsFromWithinItsTransaction() {
        String event = deliver("audit", "order");

        Auditor auditor = application.getBean(Auditor.class);
        await().until(() -> auditor.seen.containsKey(event));
        List<Receipt> seen = auditor.seen.getOrDefault(event, List.of());
        assertThat(seen).extracting(Receipt::attempt).containsExactly(1, 0, 0);
        assertThat(seen)
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("attempt")
                .containsOnly(seen.get(0));
        Receipt receipt = seen.get(0);
        assertThat(receipt.consumer()).isEqualTo("audit");
        assertThat(receipt.source()).isEqualTo(ReceiverClient.SOURCE);
        assertThat(receipt.eventId()).isEqualTo(event);
        assertThat(receipt.type()).isEqualTo("audit");
        assertThat(receipt.subject()).isEqualTo("order");
        assertThat(receipt.projection())
                .isEqualTo(TestReceipts.of("audit", Map.of("status", "paid")).projection());
    }

    @Test
    void applicationFindsReceiptsOutsideATransaction() {
        String event = ReceiverClient.newId();
        UUID id = UUID.fromString(post(event, "first", "order").at("/receipts/0/id"));
        EventReceipts receipts = application.getBean(EventReceipts.class);

        assertThat(receipts.findById(id)).map(Receipt::eventId).contains(event);
        assertThat(receipts.findByEvent(ReceiverClient.SOURCE, event))
                .map(Receipt::id)
                .containsExactly(id);
        assertThat(receipts.findById(UUID.randomUUID())).isEmpty();
        assertThat(receipts.findByEvent("urn:other", event)).isEmpty();
    }

    @Test
    void runnerMayLookReceiptsUp() {
        assertThat(FOUND_BY_RUNNER).isCompletedWithValue(List.of());
    }

    @Test
    void handlerMayChangeTheSearchPath() {
        String event = deliver("first", "tenant");

        await().untilAsserted(() -> assertThat(database.queryForList("select event from tenant.handled", String.class))
                .containsExactly(event));
    }

    @Test
    void handlersThatNeedASecondConnectionLeaveSomeForTheApplication() {
        List<String> events = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            events.add(deliver(HANDLERS.get(i % 3), "nested"));
        }

        // The fourth connection goes only to a handler that has none.
        await().during(Duration.ofSeconds(1)).until(GATE::getQueueLength, calls -> calls == 3 || calls == 4);
        assertThat(application.getBean(JdbcTemplate.class).queryForObject("select 1", Integer.class))
                .isEqualTo(1);

        GATE.release(12);
        for (int i = 0; i < 12; i++) {
            awaitHandlers(events.get(i), HANDLERS.get(i % 3));
        }
    }

    @Test
    void handlersThatHangLoseTheirConnectionsToOtherHandlers() {
        List<String> events =
                Stream.generate(() -> deliver("hasty", "hangs")).limit(4).toList();
        await().until(() -> GATE.getQueueLength() == 4);

        awaitHandlers(deliver("first", "order"), "first");
        var pool = application.getBean(HikariDataSource.class).getHikariPoolMXBean();
        await().until(() -> pool.getActiveConnections() == 0);
        await().untilAsserted(() -> assertThat(
                        database.queryForList(
                                "select pid from pg_stat_activity where datname = current_database() and state = 'idle in transaction'"))
                .isEmpty());

        GATE.release(8); // for these calls, and for the next attempts
        events.forEach(event -> awaitHandlers(event, "third"));
    }

    @Test
    void replayDoesNotDeliverAgainAfterTheTargetHasChanged() throws IOException {
        String event = deliver("moving", "order");
        awaitHandlers(event, "second");
        changeTarget("moving", "first");

        replayWithDelivery();
        await().until(() -> receiver.get("/messages?consumer=moving").items().isEmpty());
        assertThat(handlersOf(event)).containsExactly("second");
    }

    private static void changeTarget(String consumer, String target) throws IOException {
        writeContract(consumer, target);
        var files = application.getBean(ReceiverContext.class).context().getBean(ContractRegistry.class);
        await().until(() -> target.equals(
                files.freshIfAvailable().find(consumer).orElseThrow().deliverTo()));
    }

    private static void replayWithDelivery() {
        Response started = receiver.postJson("/replays", "{\"events\": {\"consumer\": \"moving\"}}");
        await().until(() ->
                receiver.get("/replays/" + started.at("/id")).state().equals("finished"));
    }

    @Test
    void deliveriesUseThePoolsNewCredentials() {
        String user = "rotated_" + UUID.randomUUID().toString().substring(0, 8);
        database.execute("create role %s superuser login password 'new'".formatted(user));
        database.execute("alter role %s set search_path = postgres, public".formatted(user));
        var pool = application.getBean(HikariDataSource.class).getHikariConfigMXBean();
        pool.setUsername(user);
        pool.setPassword("new");

        String others = "from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()";
        database.queryForList("select pg_terminate_backend(pid) " + others);

        await().until(() -> post(ReceiverClient.newId(), "first", "order").status() == 201);
        assertThat(database.queryForList(
                        "select usename " + others + " and backend_type = 'client backend'", String.class))
                .containsOnly(user);
        await().until(() -> receiver.get("/messages").text().contains("\"items\":[]"));
    }

    @Test
    void pausedApplicationRunsNoHandlersAndNoJobsUntilItIsRestarted() {
        var beans = application.getBean(ReceiverContext.class).context();
        AtomicBoolean hasJobRun = new AtomicBoolean();
        application.pause();
        String event;
        try {
            event = deliver("first", "order");
            var unused = beans.getBean(TaskScheduler.class).schedule(() -> hasJobRun.set(true), Instant.now());

            await().during(Duration.ofSeconds(2)).until(() -> handlersOf(event).isEmpty() && !hasJobRun.get());
        } finally {
            application.restart();
        }

        awaitHandlers(event, "first");
        await().untilTrue(hasJobRun);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shutdownEndsHandlersBeforeTheBeansTheyNeedAndStillRecordsRequests() {
        String running = deliver("first", "held");
        await().until(GATE::hasQueuedThreads);
        CompletableFuture<String> late = new CompletableFuture<>();
        application.getBean(Mailer.class).afterStop = () -> late.complete(deliver("first", "order"));
        WorkerManager outbox =
                application.getBean(ReceiverContext.class).context().getBean(WorkerManager.class);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(application::close);
        await().until(() -> !outbox.isRunning());
        GATE.release();

        assertThat(closed).succeedsWithin(Duration.ofMinutes(1));
        assertThat(database.queryForList("select had_mailer from handled where event = ?", Boolean.class, running))
                .containsExactly(true);
        assertThat(late).isCompleted();
        assertThat(handlersOf(late.join())).isEmpty();
    }
}
