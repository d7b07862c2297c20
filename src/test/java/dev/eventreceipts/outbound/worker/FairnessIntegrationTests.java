package dev.eventreceipts.outbound.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.outbound.outbox.PauseService;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;

/** A quick listener's queue is refilled before it is empty, so it would never stop by itself during a backlog. */
@Tag("slow")
class FairnessIntegrationTests {

    private static final int BACKLOG = 400;
    private static final int OTHER_EVENTS = 100;

    /** The number of calls, by the instance's name and the listener's id. */
    private static final Map<String, Integer> CALLS = new ConcurrentHashMap<>();

    static class Listeners {

        private final JdbcTemplate jdbc;
        private final String instance;

        Listeners(JdbcTemplate jdbc, @Value("${instance}") String instance) {
            this.jdbc = jdbc;
            this.instance = instance;
        }

        /** Each call makes one of the earlier messages pending again. */
        @WebhookListener(id = "endless", type = "endless")
        void endless(Receipt receipt) {
            jdbc.update("""
                    update event_receipts_outbox set state = 'pending', attempts = 0, due_at = now(), changed_at = now()
                    where receipt = (select receipt from event_receipts_outbox where consumer = 'endless' and state = 'confirmed'
                        order by changed_at desc offset 100 limit 1 for update skip locked)""");
            count(receipt);
        }

        @WebhookListener(id = "unordered", type = "other")
        void unordered(Receipt receipt) {
            count(receipt);
        }

        @WebhookListener(id = "ordered", type = "other", key = "subject")
        void ordered(Receipt receipt) {
            count(receipt);
        }

        private void count(Receipt receipt) {
            CALLS.merge(instance + " " + receipt.consumer(), 1, Integer::sum);
        }
    }

    @Test
    void endlessBacklogStarvesNeitherOtherListenersNorAnotherInstance() {
        String url = PostgresServer.newDatabase();
        try (RunningReceiver first = start(url, "first")) {
            first.bean(PauseService.class).pause("endless", "ada", null);
            deliver(first, "endless", BACKLOG);
            first.bean(PauseService.class).resume("endless", "ada", null);
            awaitCalls("first endless", BACKLOG);

            deliver(first, "other", OTHER_EVENTS);
            awaitCalls("first unordered", OTHER_EVENTS);
            awaitCalls("first ordered", OTHER_EVENTS);

            try (RunningReceiver second = start(url, "second")) {
                second.runTasksOf(WorkerManager.class);
                awaitCalls("second endless", BACKLOG);
                awaitCalls("first endless", CALLS.get("first endless") + BACKLOG);
            }
        }
    }

    private static RunningReceiver start(String url, String instance) {
        return RunningReceiver.start(
                url, "--spring.main.sources=" + Listeners.class.getName(), "--instance=" + instance);
    }

    private static void deliver(RunningReceiver running, String type, int count) {
        for (int i = 0; i < count; i++) {
            Map<String, String> headers = EventBuilder.order().type(type).headers();
            assertThat(running.client()
                            .post("/events", headers, ReceiverClient.data(1, "paid"))
                            .status())
                    .isEqualTo(201);
        }
    }

    private static void awaitCalls(String instanceAndListener, int count) {
        await().untilAsserted(() -> assertThat(CALLS.getOrDefault(instanceAndListener, 0))
                .as(instanceAndListener)
                .isGreaterThanOrEqualTo(count));
    }
}
