package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventInterceptor;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What surrounds the call of a listener: its thread, the interceptor, the log, and retries after a deployment. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ListenerCallIntegrationTests {

    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private static Deployment shared;

    record Call(String id) {}

    static class Shop {

        private final Map<String, String> seen = new ConcurrentHashMap<>();

        @WebhookListener(id = "shop", from = "stripe", type = "call.*", versions = "*")
        void handle(Call call) {
            var context = SecurityContextHolder.getContext();
            seen.put(call.id(), "tenant " + TENANT.get() + ", login " + context.getAuthentication());
            context.setAuthentication(new TestingAuthenticationToken("ada", "", "ROLE_ADMIN"));
            if (call.id().startsWith("broken")) {
                throw new IllegalStateException("no paper for " + call.id());
            }
            if (call.id().startsWith("hopeless")) {
                throw new NonRetryableEventException("no such order");
            }
        }

        @Bean
        static EventInterceptor interceptor(PlatformTransactionManager manager) {
            return (receipt, event, transaction) -> {
                boolean isOutside = !TransactionSynchronizationManager.isActualTransactionActive();
                TENANT.set(isOutside ? receipt.consumer() : "set too late");
                switch (event.getType()) {
                    case "call.skipped" -> {}
                    case "call.nested" ->
                        new TransactionTemplate(manager).executeWithoutResult(outer -> {
                            transaction.run();
                            outer.setRollbackOnly();
                        });
                    case "call.swallowed" -> {
                        try {
                            transaction.run();
                        } catch (IllegalStateException e) {
                            TENANT.remove();
                        }
                    }
                    default -> transaction.run();
                }
            };
        }
    }

    static class RepairedShop {

        @WebhookListener(id = "shop", from = "stripe", type = "call.*", versions = "*")
        void handle(Call call) {}
    }

    static class TwoInterceptors extends Shop {

        @Bean
        static EventInterceptor another() {
            return (receipt, event, transaction) -> transaction.run();
        }
    }

    @BeforeAll
    static void start() {
        shared = new Deployment(PostgresServer.newDatabase(), Shop.class);
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @Test
    void listenerSeesWhatTheInterceptorSetsAndNothingOfEarlierCalls() throws GeneralSecurityException {
        for (String id : List.of("first", "second", "third")) {
            send(shared, "call.plain", id);

            awaitState(shared, id, "confirmed");
            assertThat(shared.application().getBean(Shop.class).seen).containsEntry(id, "tenant shop, login null");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "call.skipped, skipped, The EventInterceptor has returned without running the transaction",
        "call.nested, nested, The EventInterceptor must not run the transaction inside another one",
        "call.swallowed, broken-and-swallowed, no paper for broken-and-swallowed"
    })
    void interceptorCannotConfirmAnEventThatWasNotHandled(String type, String id, String error, CapturedOutput log)
            throws GeneralSecurityException {
        send(shared, type, id);

        patiently().untilAsserted(() -> assertThat(log).containsPattern("Attempt 2 .* has failed: .*" + error));
    }

    @Test
    void severalInterceptorsFailStartup() {
        assertThatThrownBy(() -> new Deployment(PostgresServer.newDatabase(), TwoInterceptors.class))
                .rootCause()
                .hasMessageContainingAll("several EventInterceptor beans", "another");
    }

    @Test
    void thirdFailureIsAnErrorWithTheException(CapturedOutput log) throws GeneralSecurityException {
        send(shared, "call.plain", "broken-thrice");

        patiently()
                .untilAsserted(() -> assertThat(log)
                        .containsPattern(
                                "ERROR .*Attempt 3 .*\\s+java.lang.IllegalStateException: no paper for broken-thrice"));
        assertThat(log).containsPattern("WARN .*Attempt 2 .*no paper for broken-thrice");
    }

    @Test
    void failureWithoutRetryIsAnErrorAtOnce(CapturedOutput log) throws GeneralSecurityException {
        send(shared, "call.plain", "hopeless");

        awaitState(shared, "hopeless", "failed");
        assertThat(log).containsPattern("ERROR .*cannot process .*\\s+.*NonRetryableEventException: no such order");
    }

    @Test
    void deploymentRetriesFailingMessagesAtOnceExceptThoseThatMayHaveCrashedTheirInstance()
            throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(database));
        try (Deployment old = new Deployment(database, Shop.class)) {
            send(old, "call.plain", "broken-once");
            send(old, "call.plain", "broken-and-lost");
        }
        failAllNight(jdbc, "broken-once", "code-of-a-later-release");
        failAllNight(jdbc, "broken-and-lost", "lost");

        try (Deployment repaired = new Deployment(database, RepairedShop.class)) {
            awaitState(repaired, "broken-once", "confirmed");
            assertThat(stateOf(repaired, "broken-and-lost")).isEqualTo("pending");
        }
    }

    @Test
    void messageThatAnOldInstanceHasFailedDuringTheRolloutIsRetriedWhenThatInstanceStops()
            throws GeneralSecurityException {
        String database = PostgresServer.newDatabase();
        try (Deployment repaired = new Deployment(database, RepairedShop.class)) {
            try (Deployment old = new Deployment(database, Shop.class)) {
                send(repaired, "call.plain", "late");
                awaitState(old, "late", "confirmed");
                failAllNight(old.database(), "late", null);
            }

            awaitState(repaired, "late", "confirmed");
        }
    }

    /** Puts a message into the state that it has after failing all night. */
    private static void failAllNight(JdbcTemplate jdbc, String id, @Nullable String code) {
        int updated = jdbc.update("""
                update event_receipts_outbox
                set state = 'pending', retry = true, attempts = 9, failures = 9, result = 'any text', result_code = ?,
                    due_at = now() + interval '1 hour'
                where receipt = (select id from event_receipts_receipt where projection like ?)""", code, "%\"" + id + "\"%");
        assertThat(updated).isEqualTo(1);
    }

    private static void send(Deployment deployment, String type, String id) throws GeneralSecurityException {
        String event = """
                {"id":"evt_%s", "api_version":"2025-03-31.basil", "created":1764547200, "type":"%s",
                 "data":{"object":{"id":"%s"}}}""";
        assertThat(deployment
                        .send(event.formatted(ReceiverClient.newId(), type, id))
                        .status())
                .isEqualTo(200);
    }

    private static void awaitState(Deployment deployment, String id, String state) {
        patiently().until(() -> stateOf(deployment, id), state::equals);
    }

    private static String stateOf(Deployment deployment, String id) {
        return Objects.requireNonNull(deployment.database().queryForObject("""
                select state from event_receipts_outbox
                where receipt = (select id from event_receipts_receipt where projection like ?)""", String.class, "%\"" + id + "\"%"));
    }

    private static ConditionFactory patiently() {
        return await();
    }
}
