package dev.eventreceipts.outbound.worker;

import static dev.eventreceipts.fixtures.AwaitDefaults.BEFORE_LEASE_EXPIRES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.EventHandler;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Each consumer has its own worker, which follows the consumer's contract. Two instances have different targets, as in
 * a rollout. Each test has consumers of its own, named as their type.
 *
 * <p>The old instance's URLs do what an event's subject says: {@code down} is answered with 503, and {@code held} waits
 * until the test releases the consumer. The new instance's targets accept every event.
 */
@Tag("slow")
class ConsumerWorkerIntegrationTests {

    /** An event that a target has got. */
    record Call(String target, String consumer, String id) {}

    private static final String IN_LONG_BACKOFF =
            "failed_at = now() - interval '5 minutes', due_at = now() + interval '1 hour'";

    private static final List<Call> CALLS = new CopyOnWriteArrayList<>();
    private static final Map<String, CompletableFuture<Void>> RELEASES = new ConcurrentHashMap<>();
    private static final ContractDirectory CONTRACTS = new ContractDirectory();

    private static WebServer server;
    private static RunningReceiver old;
    private static RunningReceiver next;
    private static ReceiverClient client;

    @BeforeAll
    static void start() throws IOException {
        server = new WebServer(ConsumerWorkerIntegrationTests::answer);
        CONTRACTS.write("other", "{ id: other, types: [other] }");
        String database = PostgresServer.newDatabase();
        old = start(database, "old");
        next = start(database, "new");
        client = old.client();
    }

    /**
     * The instance has the targets {@code <release>-billing}, which is idempotent, {@code <release>-mail} and
     * {@code <release>-handler}.
     */
    private static RunningReceiver start(String database, String release) {
        String handlerName = release + "-handler";
        EventHandler handler =
                (receipt, event) -> receive(handlerName, receipt.consumer(), event.getId(), event.getSubject());
        List<String> settings = new ArrayList<>(List.of(
                "--event-receipts.contracts=" + CONTRACTS.path(), "--event-receipts.keep-undeclared-consumers=1s"));
        for (String name : List.of("billing", "mail")) {
            String target = "--event-receipts.targets.%s-%s.".formatted(release, name);
            settings.add(target + "url=%s/%s-%s".formatted(server.url(), release, name));
            settings.add(target + "idempotent=" + name.equals("billing"));
            settings.add(target + "timeout=1m");
        }
        return RunningReceiver.start(
                database,
                beans -> beans.registerBean(handlerName, EventHandler.class, () -> handler),
                settings.toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        RELEASES.values().forEach(release -> release.complete(null));
        old.close();
        next.close();
        server.close();
    }

    private static void answer(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        String target = exchange.getRequestURI().getPath().substring(1);
        String subject = headers.getFirst("ce-subject");
        receive(target, headers.getFirst("ce-type"), headers.getFirst("ce-id"), subject);
        WebServer.answer(target.startsWith("old") && subject.endsWith("down") ? 503 : 204)
                .handle(exchange);
    }

    private static void receive(String target, String consumer, String id, String subject) {
        CALLS.add(new Call(target, consumer, id));
        if (target.startsWith("old") && subject.startsWith("held")) {
            releaseOf(consumer).join();
        }
    }

    @Test
    void backlogFollowsItsConsumerInOrderAfterRetryAll() {
        String order = "order: { key: subject, mode: strict }";
        declare("moving", "old-billing", order);
        List<String> ids = IntStream.range(0, 20).mapToObj(i -> "moving-" + i).toList();
        List<String> messages =
                ids.stream().map(id -> send("moving", id, "down")).toList();
        await().until(() -> update(IN_LONG_BACKOFF, "moving", "state = 'pending' and retry") == 1);

        declare("moving", "new-mail", order);
        retryAll("moving");

        messages.forEach(message -> awaitOutcome(message, "delivered"));
        assertThat(findIds("new-mail", "moving")).isEqualTo(ids);
        assertThat(findIds("old-billing", "moving")).containsOnly("moving-0");
    }

    @Test
    void retriesThatFailedAtATargetOfStoppedInstancesKeepTheirBackoffAndCountUntilRetryAll() {
        declare("stranded", "gone", "");
        String message = send("stranded", "stranded-1", "any");
        update(
                "retry = true, attempts = 9, failures = 9, result = 'status 503', " + IN_LONG_BACKOFF,
                "stranded",
                "true");
        await().untilAsserted(() -> assertThat(client.get("/incidents").text())
                .contains("no running instance has gone for the consumer stranded"));

        declare("stranded", "new-mail", "");

        awaitOutcome(send("stranded", "stranded-2", "any"), "delivered");
        assertThat(client.get("/messages/" + message).at("/attempts")).isEqualTo("9");
        retryAll("stranded");
        awaitOutcome(message, "delivered");
        assertThat(findIds("new-mail", "stranded")).containsExactly("stranded-2", "stranded-1");
    }

    @Test
    void attemptThatFailsAtTheFormerTargetAfterTheChangeStillCounts() {
        declare("late", "old-billing", "");
        String message = send("late", "late-1", "held-and-down");
        await().until(() -> findIds("old-billing", "late").size() == 1);
        declare("late", "new-mail", "");
        next.runTasksOf(WorkerManager.class);

        releaseOf("late").complete(null);

        awaitOutcome(message, "delivered");
        assertThat(client.get("/messages/" + message).at("/attempts")).isEqualTo("2");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            old-mail,    new-billing, uncertain, 0
            old-mail,    new-handler, uncertain, 0
            old-billing, new-mail,    delivered, 1
            old-handler, new-mail,    delivered, 1
            """)
    void lostAttemptIsRepeatedOnlyIfTheTargetToWhichItWentWasIdempotent(
            String former, String present, String outcome, int repetitions) {
        String consumer = former + "-to-" + present;
        declare(consumer, former, "");
        String message = send(consumer, consumer, "held");
        await().until(() -> findIds(former, consumer).size() == 1);
        declare(consumer, present, "");
        old.runTasksOf(WorkerManager.class);

        assertThat(update("due_at = now()", consumer, "state = 'sending'")).isOne(); // The lease expires.

        awaitOutcome(message, outcome);
        assertThat(findIds(present, consumer)).hasSize(repetitions);
        releaseOf(consumer).complete(null);
    }

    @Test
    void changedContractWithTheSameTargetKeepsTheAttemptAndTheCircuitBreaker() {
        declare("steady", "old-mail", "");
        String held = send("steady", "steady-held", "held");
        await().until(() -> findIds("old-mail", "steady").size() == 1);
        IntStream.range(0, CircuitBreaker.FAILURES_UNTIL_OPEN).forEach(i -> send("steady", "steady-" + i, "down"));
        await().until(() -> workers().isCircuitBreakerOpen("steady"));

        declare("steady", "old-mail", "versions: [1, 2]");
        old.runTasksOf(WorkerManager.class);

        assertThat(workers().isCircuitBreakerOpen("steady")).isTrue();
        releaseOf("steady").complete(null);
        awaitOutcome(held, "delivered");
        assertThat(findIds("old-mail", "steady")).containsOnlyOnce("steady-held");
    }

    @Test
    void consumersOfOneUrlHaveTheirOwnCircuitBreakersAndIncidents() {
        declare("failing", "old-billing", "");
        declare("working", "old-billing", "");
        IntStream.range(0, CircuitBreaker.FAILURES_UNTIL_OPEN).forEach(i -> send("failing", "failing-" + i, "down"));
        await().until(() -> workers().isCircuitBreakerOpen("failing"));

        awaitOutcome(send("working", "working-1", "any"), "delivered");

        assertThat(workers().isCircuitBreakerOpen("failing")).isTrue();
        await().untilAsserted(() -> assertThat(client.get("/incidents").text())
                .contains("Events of failing do not reach old-billing")
                .doesNotContain("Events of working"));
    }

    @Test
    void slowConsumerDoesNotStarveAnotherOfTheSameHandler() {
        declare("slow", "old-handler", "");
        declare("quick", "old-handler", "");
        List<String> slow = IntStream.range(0, 6)
                .mapToObj(i -> send("slow", "slow-" + i, "held"))
                .toList();
        old.runTasksOf(WorkerManager.class);
        await().until(() -> findIds("old-handler", "slow").size() >= 2);

        awaitOutcome(send("quick", "quick-1", "any"), "delivered");

        assertThat(findIds("old-handler", "slow"))
                .as("two of the three connections for handlers")
                .hasSize(2);
        releaseOf("slow").complete(null);
        slow.forEach(message -> awaitOutcome(message, "delivered"));
    }

    @Test
    void removedConsumerLeavesNoThreadBehind() {
        declare("removed", "old-billing", "");
        awaitOutcome(send("removed", "removed-1", "any"), "delivered");
        assertThat(findThreads("outbox-removed")).contains("outbox-removed", "outbox-removed-slot-1");

        CONTRACTS.delete("removed");
        reload();

        await().atMost(BEFORE_LEASE_EXPIRES)
                .untilAsserted(() -> assertThat(findThreads("outbox-removed")).isEmpty());
    }

    private static void declare(String consumer, String target, String furtherKeys) {
        CONTRACTS.write(
                consumer, "id: %1$s\ntypes: [%1$s]\ndeliver-to: %2$s\n%3$s".formatted(consumer, target, furtherKeys));
        reload();
    }

    private static void retryAll(String consumer) {
        assertThat(client.postJson("/messages/retry?consumer=" + consumer, "{}").status())
                .isBetween(200, 202);
    }

    private static void reload() {
        ContractDirectory.reload(old.bean(ContractRegistry.class));
        ContractDirectory.reload(next.bean(ContractRegistry.class));
    }

    /** Returns the id of the event's message. */
    private static String send(String consumer, String id, String subject) {
        Map<String, String> headers =
                EventBuilder.order().id(id).type(consumer).subject(subject).headers();
        return client.post("/events", headers, "{}").at("/receipts/0/id");
    }

    private static void awaitOutcome(String message, String outcome) {
        await().atMost(BEFORE_LEASE_EXPIRES)
                .untilAsserted(
                        () -> assertThat(client.get("/messages/" + message).at("/outcome"))
                                .isEqualTo(outcome));
    }

    private static int update(String assignments, String consumer, String condition) {
        String sql = "update event_receipts_outbox set %s where consumer = ? and %s".formatted(assignments, condition);
        return old.bean(JdbcTemplate.class).update(sql, consumer);
    }

    private static List<String> findIds(String target, String consumer) {
        return CALLS.stream()
                .filter(call -> call.target().equals(target) && call.consumer().equals(consumer))
                .map(Call::id)
                .toList();
    }

    private static CompletableFuture<Void> releaseOf(String consumer) {
        return RELEASES.computeIfAbsent(consumer, any -> new CompletableFuture<>());
    }

    private static WorkerManager workers() {
        return old.bean(WorkerManager.class);
    }

    private static List<String> findThreads(String prefix) {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith(prefix))
                .toList();
    }
}
