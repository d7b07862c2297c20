package dev.eventreceipts.test;

import dev.eventreceipts.core.rejection.ArrivalTable;
import dev.eventreceipts.operations.message.TestKitOperations;
import dev.eventreceipts.operations.replay.DismissalService;
import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;
import org.springframework.util.Assert;

/**
 * After each test, dismisses the unfinished events that the test has sent and its rejections that hold a key, and
 * closes their circuit breakers. Spring finds this class in {@code spring.factories}. It declares no order, so it runs
 * before Spring resets mocks or closes a dirty context.
 */
final class SentEventsCleaner implements TestExecutionListener {

    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /**
     * The ids of the current test's receipts and rejections. They belong to its threads, because tests may run in
     * parallel.
     */
    private static final ThreadLocal<Map<TestedReceiver, Set<UUID>>> SENT = new InheritableThreadLocal<>();

    /** Does nothing outside a test, for example in a {@code @BeforeAll} method. */
    static void register(TestedReceiver receiver, UUID id) {
        Map<TestedReceiver, Set<UUID>> sent = SENT.get();
        if (sent != null) {
            sent.computeIfAbsent(receiver, _ -> ConcurrentHashMap.newKeySet()).add(id);
        }
    }

    @Override
    public void beforeTestMethod(TestContext context) {
        SENT.set(new ConcurrentHashMap<>());
    }

    @Override
    public void afterTestMethod(TestContext context) {
        Map<TestedReceiver, Set<UUID>> sent = SENT.get();
        SENT.remove();
        if (sent != null) {
            sent.keySet().removeIf(TestedReceiver::isClosed);
            sent.forEach(
                    (receiver, receipts) -> Assert.state(
                            Exchange.outsideTransaction(() -> cleanUp(receiver, List.copyOf(receipts))),
                            "An event cannot be dismissed, because its attempt is still running a minute after the test. Let the listener return before the test ends."));
        }
    }

    /** Waits for running attempts, because they could open a circuit breaker again. Returns whether all have ended. */
    private static boolean cleanUp(TestedReceiver receiver, List<UUID> receipts) throws InterruptedException {
        TestKitOperations outbox = receiver.getBean(TestKitOperations.class);
        Deadline deadline = Deadline.after(MAX_WAIT);
        while (!outbox.tryDismiss(receipts)) {
            if (deadline.hasPassed()) {
                return false;
            }
            Thread.sleep(Exchange.CHECK_INTERVAL);
        }
        outbox.closeCircuitBreakers(receipts);
        dismissHolding(receiver, receipts); // This comes last, or the events that wait for them would run.
        return true;
    }

    private static void dismissHolding(TestedReceiver receiver, List<UUID> ids) {
        List<UUID> holding = receiver.getBean(ArrivalTable.class).findOpen(ids).stream()
                .filter(arrival -> arrival.key() != null)
                .map(ArrivalTable.Arrival::rejection)
                .toList();
        if (!holding.isEmpty()) {
            receiver.getBean(DismissalService.class)
                    .dismiss(holding.getFirst(), holding, "test-kit", "The test has ended.");
        }
    }
}
