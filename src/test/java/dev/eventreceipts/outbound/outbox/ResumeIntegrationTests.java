package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.RetryLaterException;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.MessageRows;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** A listener is resumed on an instance that does not have it. */
@Tag("slow")
class ResumeIntegrationTests {

    private static final List<Integer> handled = new CopyOnWriteArrayList<>();

    private static RunningReceiver worker;
    private static RunningReceiver web;
    private static JdbcTemplate jdbc;

    record Step(int number) {}

    static class Listeners {

        @WebhookListener(id = "steps", type = "step", key = "subject", order = EventOrder.STRICT, timeout = "1m")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void handle(Step step, Receipt receipt) {
            if (step.number() == 0 && receipt.attempt() == 1) {
                throw new RetryLaterException(Duration.ofHours(1));
            }
            handled.add(step.number());
        }
    }

    @BeforeAll
    static void start() {
        String database = PostgresServer.newDatabase();
        worker = RunningReceiver.start(database, beans -> beans.registerBean(Listeners.class));
        web = RunningReceiver.start(database);
        jdbc = web.bean(JdbcTemplate.class);
    }

    @AfterAll
    static void stop() {
        web.close();
        worker.close();
    }

    @BeforeEach
    void pauseWhileAnEventWaitsForAnHour() {
        handled.clear();
        MessageRows.delete(jdbc, "true");
        send(0);
        eventually(() -> exists("event_receipts_outbox where retry"));
        web.bean(PauseService.class).pause("steps", "ada", null);
    }

    @Test
    void resumeRetriesAtOnceAndInOrder() {
        send(1);
        send(2);

        resume();

        eventually(() -> handled.size() == 3);
        assertThat(handled).containsExactly(0, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "state = 'failed'",
                "consumer = 'another'",
                "result_code = 'lost'",
                "failed_at = now() + interval '1 minute'" // The attempt has failed after the resume.
            })
    void resumeLeavesAMessageAloneThatHas(String assignment) {
        jdbc.update("update event_receipts_outbox set " + assignment);

        resume();

        assertThat(exists("event_receipts_outbox where due_at > now() + interval '30 minutes'"))
                .isTrue();
    }

    @Test
    void callThatMayStillBeRunningWaitsOnlyForItsTimeout() {
        jdbc.update("update event_receipts_outbox set unavailable = true, result_code = null");

        resume();

        assertThat(exists("event_receipts_outbox where retry and due_at - now() between '30 seconds' and '1 minute'"))
                .isTrue();
    }

    private static void resume() {
        web.bean(PauseService.class).resume("steps", "ada", null);
        eventually(() -> !exists("event_receipts_pause where retry_due"));
    }

    private static void send(int number) {
        Map<String, String> headers =
                EventBuilder.order().type("step").subject("key").headers();
        assertThat(worker.client()
                        .post("/events", headers, "{\"schemaVersion\":1,\"number\":%s}".formatted(number))
                        .status())
                .isEqualTo(201);
    }

    private static boolean exists(String rows) {
        return !jdbc.queryForList("select 1 from " + rows).isEmpty();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(20)).until(condition);
    }
}
