package dev.eventreceipts.core.revision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;

/** Renames, deletes and restores contract files of the program, and counts the e-mails that their target sends. */
@ExtendWith(OutputCaptureExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class RemovedContractIntegrationTests {

    private static final String SHARED_TARGET = "may get those events twice";

    private final String database = PostgresServer.newDatabase();
    private final ContractDirectory contracts = new ContractDirectory();
    private final List<String> mails = new CopyOnWriteArrayList<>();
    private final Set<String> failingOrders = ConcurrentHashMap.newKeySet();
    private final WebServer mailer;

    private RunningReceiver receiver;
    private int testCount;

    /** The consumer of the current test. It is also the name of its file and of its event type. */
    private String oldId = "";

    private String newId = "";

    RemovedContractIntegrationTests() throws IOException {
        mailer = new WebServer(exchange -> {
            String order = exchange.getRequestHeaders().getFirst("ce-subject");
            boolean fails = failingOrders.remove(order);
            if (!fails) {
                mails.add(order);
            }
            WebServer.answer(fails ? 422 : 200).handle(exchange);
        });
        contracts.write("archive", "{ id: archive, types: [other] }"); // An empty directory would be an error.
        receiver = start(contracts);
    }

    @BeforeEach
    void addConsumer() {
        oldId = "order-mail-" + ++testCount;
        newId = oldId + "@2";
        mails.clear();
        changeIdTo(oldId);
    }

    @AfterAll
    void stop() {
        receiver.close();
        mailer.close();
    }

    @ParameterizedTest(name = "with a restart: {0}")
    @ValueSource(booleans = {false, true})
    void renamedContractSendsEachOrderOnce(boolean restarts, CapturedOutput log) {
        changeFiles(restarts, () -> contracts.write(oldId, contract(newId)));

        sendUntil("delivered", newId, "order-1");

        JsonNode incident = awaitIncident("target-unreachable");
        assertThat(mails).containsExactly("order-1");
        assertThat(incident.path("severity").asString()).isEqualTo("critical");
        assertThat(client().get("/console/incidents/" + incident.path("id").asString())
                        .text())
                .containsSubsequence(
                        "no running instance declares the contract " + oldId,
                        oldId + ".yaml",
                        "If you have changed the id",
                        "even those that another id has handled",
                        "If you have removed " + oldId + " on purpose");
        assertThat(log).doesNotContainPattern(newId + ".*" + SHARED_TARGET);
    }

    @ParameterizedTest(name = "with a restart: {0}")
    @ValueSource(booleans = {false, true})
    void eventsOfADeletedFileWaitUntilItIsRestored(boolean restarts) {
        changeFiles(restarts, () -> contracts.delete(oldId));
        send("order-1");
        awaitIncident("target-unreachable");
        assertThat(mails).isEmpty();

        changeFiles(restarts, () -> contracts.write(oldId, contract(oldId)));

        awaitNoBacklog();
        assertThat(mails).containsExactly("order-1");
        await().until(() -> findIncident("target-unreachable").isEmpty());
    }

    @Test
    void restartAndRolloutThatKeepTheFileOpenNoIncidentAboutItsTarget() {
        sendUntilItFails(oldId, "backlog");

        changeFiles(true, () -> {});
        sendUntil("delivered", oldId, "after-restart");
        try (RunningReceiver previous = receiver) {
            receiver = start(contracts);
            previous.runTasksOf("IncidentWatcher");
        }
        sendUntil("delivered", oldId, "after-rollout");
        receiver.runTasksOf("IncidentWatcher");

        assertThat(mails).containsExactly("after-restart", "after-rollout");
        String kinds = "select kind from event_receipts_incident where subject = ?";
        assertThat(receiver.bean(JdbcTemplate.class).queryForList(kinds, String.class, oldId))
                .containsExactly("events-failing");
    }

    @Test
    void rolloutOfANewIdWarnsThatBothIdsSend(CapturedOutput log) {
        var nextRelease = new ContractDirectory();
        nextRelease.write(oldId, contract(newId));

        try (RunningReceiver next = start(nextRelease)) {
            ContractDirectory.reload(next.bean(ContractRegistry.class));
            send("order-1");
            awaitNoBacklog();
        }

        assertThat(mails).containsExactly("order-1", "order-1");
        assertThat(log).containsPattern("WARN .*%s and %s .*mailer.*%s".formatted(oldId, newId, SHARED_TARGET));
    }

    /** Follows the advice of the incident's page. */
    @ParameterizedTest(name = "after the old id has ended: {0}")
    @ValueSource(booleans = {false, true})
    void changingTheIdBackSendsEachOrderOnce(boolean hasEnded) {
        sendUntil("delivered", oldId, "before");
        sendUntilItFails(oldId, "backlog");
        changeIdTo(newId);
        sendUntil("delivered", newId, "collected");
        if (hasEnded) {
            end(oldId);
        }
        sendUntil("delivered", newId, "before-failure");
        sendUntilItFails(newId, "failure");
        sendUntil("delivered", newId, "after-failure");

        post("/consumers/" + oldId + "/pause");
        post("/consumers/" + newId + "/pause");
        send("during-pause");
        changeIdTo(oldId);
        if (hasEnded) {
            assertThat(awaitIncident("events-missing").path("detail").asString())
                    .contains("went to " + newId, "confirm each waiting event");
            replay(oldId, Instant.EPOCH);
        }
        for (JsonNode delivered : messages(newId, "&outcome=delivered")) {
            post("/messages/confirm?consumer=%s&source=%s&id=%s"
                    .formatted(
                            oldId,
                            delivered.at("/event/source").asString(),
                            delivered.at("/event/id").asString()));
        }
        post("/consumers/" + oldId + "/resume");
        post("/messages/retry?consumer=" + oldId);
        finishRemoval(newId);

        awaitNoBacklog();
        assertThat(mails)
                .containsExactlyInAnyOrder(
                        "before", "backlog", "collected", "before-failure", "failure", "after-failure", "during-pause");
    }

    /** Follows the manual's recipe for a wrong projection. */
    @ParameterizedTest(name = "after the old id has ended: {0}")
    @ValueSource(booleans = {false, true})
    void replacingAConsumerRepeatsOnlyTheDeliveredEventsOfTheReplayedPeriod(boolean endsBeforeReplay) {
        sendUntil("delivered", oldId, "correct");
        sendUntilItFails(oldId, "backlog");
        sendUntil("delivered", oldId, "wrong");

        post("/consumers/" + oldId + "/pause");
        send("during-pause");
        changeFiles(false, () -> contracts.write(newId, contract(newId)));
        send("beside-old");
        if (endsBeforeReplay) {
            changeFiles(false, () -> contracts.delete(oldId));
            end(oldId);
        }
        replay(newId, arrivalOfOldestUndelivered(oldId));
        changeFiles(false, () -> contracts.delete(oldId));
        send("after-removal");
        finishRemoval(oldId);

        awaitNoBacklog();
        assertThat(mails)
                .containsExactlyInAnyOrder(
                        "correct", "backlog", "wrong", "wrong", "during-pause", "beside-old", "after-removal");
    }

    private RunningReceiver start(ContractDirectory directory) {
        return RunningReceiver.start(
                database,
                "--event-receipts.contracts=" + directory.path(),
                // Otherwise, the receiver would refuse each new id.
                IntStream.range(1, 20)
                        .mapToObj(number -> "order-mail-" + number)
                        .collect(Collectors.joining(",", "--event-receipts.removed-listeners=", "")),
                "--event-receipts.keep-undeclared-consumers=1h",
                "--event-receipts.targets.mailer.idempotent=false",
                "--event-receipts.targets.mailer.url=" + mailer.url());
    }

    private String contract(String id) {
        return "{ id: %s, types: [%s], deliver-to: mailer }".formatted(id, oldId);
    }

    private void changeIdTo(String id) {
        changeFiles(false, () -> contracts.write(oldId, contract(id)));
    }

    private void changeFiles(boolean restarts, Runnable change) {
        if (restarts) {
            receiver.close();
            change.run();
            receiver = start(contracts);
        } else {
            change.run();
            ContractDirectory.reload(receiver.bean(ContractRegistry.class));
        }
    }

    /** Lets the time pass for which an undeclared consumer collects events. */
    private void end(String consumer) {
        receiver.bean(JdbcTemplate.class)
                .update(
                        "update event_receipts_revision set undeclared_since = undeclared_since - interval '1 hour' where consumer = ?",
                        consumer);
        await().until(() ->
                receiver.bean(ContractRegistry.class).fresh().find(consumer).isEmpty());
    }

    private void finishRemoval(String consumer) {
        end(consumer);
        post("/messages/dismiss?outcome=pending&consumer=" + consumer);
        post("/messages/dismiss?outcome=failed&consumer=" + consumer);
        post("/consumers/" + consumer + "/resume");
    }

    private void replay(String consumer, Instant from) {
        Response replay = client().postJson("/replays", """
                {"events": {"consumer": "%s", "from": "%s"}}""".formatted(consumer, from));
        await().until(() -> client().get(replay.at("/href")).state().equals("finished"));
    }

    private Instant arrivalOfOldestUndelivered(String consumer) {
        return messages(consumer, "")
                .valueStream()
                .map(message -> client().get(message.path("receipt").asString()).at("/recordedAt"))
                .map(Instant::parse)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private String send(String order) {
        String id = ReceiverClient.newId();
        EventBuilder event = EventBuilder.order().id(id).type(oldId).subject(order);
        assertThat(client().post("/events", event.headers(), "{}").status()).isEqualTo(201);
        return id;
    }

    private void sendUntil(String outcome, String consumer, String order) {
        String id = send(order);
        await().until(() ->
                !messages(consumer, "&outcome=" + outcome + "&id=" + id).isEmpty());
    }

    private void sendUntilItFails(String consumer, String order) {
        failingOrders.add(order);
        sendUntil("failed", consumer, order);
    }

    private void awaitNoBacklog() {
        await().until(() -> messages(oldId, "").isEmpty() && messages(newId, "").isEmpty());
    }

    private JsonNode messages(String consumer, String filter) {
        return client().get("/messages?consumer=" + consumer + filter).items();
    }

    private JsonNode awaitIncident(String kind) {
        return await().until(() -> findIncident(kind), Optional::isPresent).orElseThrow();
    }

    private Optional<JsonNode> findIncident(String kind) {
        return client().get("/incidents")
                .items()
                .valueStream()
                .filter(incident -> incident.path("kind").asString().equals(kind)
                        && incident.path("subject").asString().equals(oldId))
                .findFirst();
    }

    private void post(String path) {
        Response response = client().postJson(path, """
                {"reason": "as advised"}""");
        assertThat(response.status()).as(response.text()).isEqualTo(200);
    }

    private ReceiverClient client() {
        return receiver.client();
    }
}
