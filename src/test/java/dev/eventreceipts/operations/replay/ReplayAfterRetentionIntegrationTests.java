package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.operations.retention.ManualRetention;
import dev.eventreceipts.operations.retention.RetentionLimits;
import dev.eventreceipts.support.database.Database;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A replay can meet a receipt whose data retention has removed, because a rejection or another consumer still has the
 * event. A message about that receipt could never be sent, and would block its key.
 */
@Tag("slow")
class ReplayAfterRetentionIntegrationTests {

    private static final ContractDirectory contracts = new ContractDirectory();

    private static WebServer target;
    private static RunningReceiver running;
    private static ReceiverClient receiver;

    private final String id = ReceiverClient.newId();

    @BeforeAll
    static void start() throws IOException {
        target = new WebServer(WebServer.answer(204));
        contracts.write("mail", yaml("mail", "versions: [1]"));
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.retention.receipts=90d",
                "--event-receipts.targets.old.idempotent=true",
                "--event-receipts.targets.old.url=" + target.url(),
                "--event-receipts.targets.new.idempotent=true",
                "--event-receipts.targets.new.url=" + target.url());
        receiver = running.client();
        running.cancelTasksOf("RetentionJob");
        running.cancelTasksOf(RejectionResolver.class);
    }

    @AfterAll
    static void stop() {
        running.close();
        target.close();
    }

    /** Each test begins with an empty ledger, and with "mail" as the only consumer of the type. */
    @BeforeEach
    void reset() {
        running.bean(JdbcTemplate.class).execute("""
                delete from event_receipts_outbox; delete from event_receipts_receipt;
                delete from event_receipts_rejection; delete from event_receipts_event;
                update event_receipts_retention set recorded_at = 'epoch'""");
        contracts.write("billing", "{ id: billing, types: [other] }");
        changeContract("mail", "versions: [1]");
    }

    @Test
    void replayedRejectionAddsNoMessage() {
        receiver.binary(id, ReceiverClient.data(1, "paid"));
        String rejection = receiver.binary(id, ReceiverClient.data(2, "paid")).at("/rejection");
        ManualRetention.removeAll(running, false);
        changeContract("mail", "versions: [1, 2]\ndeliver-to: new");

        Response replayed = receiver.postJson(rejection + "/replay", "{}");

        assertThat(replayed.line()).isEqualTo("200 duplicate-or-replay-suppressed");
        assertThat(receiver.get(rejection).at("/resolution")).isEqualTo("resolved");
        assertThat(receiver.get("/messages").items()).isEmpty();
    }

    @Test
    void replayedEventIsNotSentAgainAfterTheTargetHasChanged() {
        changeContract("mail", "versions: [1]\ndeliver-to: old");
        String message = "/messages/"
                + receiver.binary(id, ReceiverClient.data(1, "paid")).at("/receipts/0/id");
        await().until(() -> receiver.get(message).at("/outcome").equals("delivered"));
        ManualRetention.removeAll(running, false);
        changeContract("billing", "versions: [1]");
        assertThat(receiver.binary(id, ReceiverClient.data(1, "paid")).line()).isEqualTo("201 effect-recorded");
        changeContract("mail", "versions: [1]\ndeliver-to: new");
        String delivered = receiver.get(message).text();

        String replay = receiver.postJson("/replays", "{\"events\":{\"consumer\":\"mail\"}}")
                .at("/href");
        await().until(() -> receiver.get(replay).state().equals("finished"));

        assertThat(receiver.get(message).at("/outcome")).isEqualTo("delivered");
        assertThat(receiver.get(message).text()).isEqualTo(delivered);
    }

    @Test
    void eventThatHasOutlivedTheConsumersReceiptIsNotReplayed() {
        changeContract("billing", "versions: [2]");
        String rejection = receiver.binary(id, ReceiverClient.data(1, "paid")).at("/rejection");
        ManualRetention.removeAll(running, true);
        running.bean(JdbcTemplate.class)
                .update("update event_receipts_rejection set first_seen_at = now() - interval '100 days'");
        changeContract("billing", "versions: [1]");
        assertThat(receiver.postJson(rejection + "/replay", "{}").status()).isEqualTo(201);

        Response preview = receiver.postJson("/replays/preview", "{\"events\":{\"consumer\":\"mail\"}}");

        assertThat(preview.at("/total")).isEqualTo("0");
    }

    /** Like the replay on deployment, the replay of one rejection is not a job, for which retention would pause. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionLeavesTheEventThatAReplayIsSharing(boolean expiresReceipts) {
        changeContract("billing", "versions: [2]");
        receiver.binary(id, ReceiverClient.data(1, "paid"));
        UUID rejection = UUID.fromString(receiver.get("/rejections").at("/items/0/id"));
        changeContract("billing", "versions: [1]\ndeliver-to: new");
        Duration day = Duration.ofDays(1);
        var limits = new RetentionLimits(expiresReceipts ? null : day, expiresReceipts ? day : null, null, day);
        JdbcTemplate jdbc = running.bean(JdbcTemplate.class);
        String blocked =
                "select pid from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'";

        CompletableFuture<Void> retention = running.bean(Database.class).inWriteTransaction(() -> {
            running.bean(Replayer.class).replay(rejection, "ada", null);
            var started = CompletableFuture.runAsync(() ->
                    ManualRetention.removeBatch(running, limits, Instant.now().plus(Duration.ofDays(2))));
            await().until(() -> started.isDone() || !jdbc.queryForList(blocked).isEmpty());
            return started;
        });
        retention.join();

        assertThat(jdbc.queryForList("select data_removed from event_receipts_event", Boolean.class))
                .containsExactly(false);
        String message = "/messages/" + Ids.receiptId(ReceiverClient.SOURCE, id, "billing");
        await().until(() -> receiver.get(message).at("/outcome").equals("delivered"));
    }

    @Test
    void rejectionOfAnotherConsumerIsNotReplayedAgainAfterTheReceiptHasExpired() {
        receiver.binary(id, ReceiverClient.data(2, "paid"));
        changeContract("billing", "versions: [2]");
        String request = "{\"events\":{\"consumer\":\"billing\"}}";
        String replay = receiver.postJson("/replays", request).at("/href");
        await().until(() -> receiver.get(replay).state().equals("finished"));
        assertThat(receiver.items("/receipts", id)).hasSize(1);

        ManualRetention.removeAll(running, true);
        running.bean(JdbcTemplate.class)
                .update("update event_receipts_rejection set first_seen_at = now() - interval '100 days'");

        assertThat(receiver.postJson("/replays", request).at("/total")).isEqualTo("0");
    }

    private void changeContract(String consumer, String settings) {
        contracts.write(consumer, yaml(consumer, settings));
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    private static String yaml(String consumer, String settings) {
        return """
                id: %s
                types: [%s]
                reads: [{ field: status, type: string }]
                %s
                """.formatted(consumer, ReceiverClient.TYPE, settings);
    }
}
