package dev.eventreceipts.outbound.outbox;

import static dev.eventreceipts.outbound.outbox.Parcels.CONSUMER;
import static dev.eventreceipts.outbound.outbox.Parcels.stepsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.rejection.OpenRejectionTable;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RejectionFilters;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.DismissalService;
import dev.eventreceipts.operations.replay.RejectionResolver;
import dev.eventreceipts.operations.replay.ReplayService;
import dev.eventreceipts.outbound.outbox.Parcels.Step;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.job.Job;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** In strict order, a rejected event holds its key and keeps its place. The consumer is a contract file with a URL. */
class HeldKeyIntegrationTests {

    @Nested
    class OnPostgresTests extends Cases {

        @Override
        String newDatabase() {
            return PostgresServer.newDatabase();
        }

        /**
         * The dismissal finds no message to wake, and the message sees a rejection that is still open. H2 has only one
         * writer.
         */
        @ParameterizedTest
        @Tag("slow")
        @ValueSource(strings = {"", "key: truck, mode: strict", "key: parcel"})
        void keyGoesOnIfItsHoldEndsWhileAMessageArrives(String earlierOrder) throws Exception {
            endHoldWhileAMessageArrives(earlierOrder);
        }
    }

    @Nested
    @Tag("h2")
    class OnH2Tests extends Cases {

        @Override
        String newDatabase() {
            return OnH2.Database.newDatabase();
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {

        private Parcels parcels;
        private RunningReceiver receiver;
        private ReceiverClient client;
        private JdbcTemplate jdbc;
        private String parcel;

        abstract String newDatabase();

        @BeforeAll
        void start() throws IOException {
            parcels = new Parcels();
            parcels.accept("1");
            parcels.contracts.write(
                    "archive", "{ id: archive, types: [step], versions: ['*'], when: [/status!=lost] }");
            receiver = parcels.start(newDatabase());
            client = receiver.client();
            jdbc = receiver.bean(JdbcTemplate.class);
        }

        @AfterAll
        void stop() {
            receiver.close();
            parcels.close();
        }

        /** Otherwise, a test that fails during a pause would make each later one wait until it fails too. */
        @AfterEach
        void endPause() {
            client.postJson("/consumers/tracking/resume", "{}");
        }

        @BeforeEach
        void beginWithVersion1() {
            parcel = "p" + UUID.randomUUID();
            parcels.accept("1", receiver);
            client.get("/rejections?resolution=open")
                    .items()
                    .forEach(open -> Parcels.decide(client, open.path("id").asString(), "dismiss"));
            await().until(() -> jdbc.queryForList("select 1 from event_receipts_outbox where state <> 'confirmed'")
                    .isEmpty());
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void replayedEventRunsInItsPlace(boolean isBatch) {
            pause("pause"); // The first step is still waiting when the second gets its place.
            List<Step> steps = stepsOf(parcel, 4, 2);
            if (isBatch) {
                Parcels.sendBatch(client, steps);
            } else {
                steps.forEach(this::send);
            }
            parcels.accept("1, 2", receiver);

            assertThat(decide(steps.get(1), "replay").status()).isEqualTo(201);
            pause("resume");

            awaitEffects("1 2 3 4");
        }

        @Test
        void waitingMessageLinksToTheRejectionAndThenToTheFailedMessage() {
            Step rejected = sendUntilHeld();
            String waiting = client.get("/messages?id=" + step(3, 1).id()).at("/items/0/href");
            assertThat(client.get(waiting).at("/waitsFor"))
                    .isEqualTo("/rejections/"
                            + Parcels.findRejections(client, rejected).getFirst());

            parcels.statuses.put(rejected.id(), CompletableFuture.completedFuture(422));
            parcels.accept("1, 2", receiver);
            decide(rejected, "replay");
            String failed = client.get("/messages?id=" + rejected.id()).at("/items/0/href");
            await().until(() -> client.get(failed).at("/outcome").equals("failed"));
            assertThat(client.get(waiting).at("/waitsFor")).isEqualTo(failed);
            assertThat(client.get(failed).find("/waitsFor")).isEmpty();

            parcels.statuses.clear();
            client.postJson(failed + "/retry", "{}");
            awaitEffects("1 2 3");
            assertThat(client.get(waiting).find("/waitsFor")).isEmpty();
        }

        @Test
        void messageDoesNotWaitForOneThatWasDismissedDuringAPause() {
            parcels.statuses.put(step(1, 1).id(), CompletableFuture.completedFuture(422));
            Parcels.sendBatch(client, stepsOf(parcel, 2, 0));
            String failed = client.get("/messages?id=" + step(1, 1).id()).at("/items/0/href");
            await().until(() -> client.get(failed).at("/outcome").equals("failed"));
            pause("pause");

            client.postJson(failed + "/dismiss", "{\"reason\": \"test\"}");

            Response waiting =
                    client.get(client.get("/messages?id=" + step(2, 1).id()).at("/items/0/href"));
            pause("resume");
            assertThat(waiting.find("/waitsFor")).isEmpty();
            awaitEffects("2");
            jdbc.update("delete from event_receipts_outbox where state = 'dismissed'");
        }

        @Test
        void retryOfTheProducerRunsInItsPlace() {
            Step rejected = sendUntilHeld();
            parcels.accept("1, 2", receiver);

            assertThat(send(rejected).status()).isEqualTo(201);

            resolveAndAwait("1 2 3");
        }

        @Test
        void correctionInTheSameBatchRunsInItsPlace() {
            Parcels.sendBatch(client, List.of(step(1, 2), step(2, 1), step(1, 1)));

            resolveAndAwait("1 2");
        }

        @Test
        void correctionKeepsItsPlaceIfTheRejectionIsDismissedFirst() {
            Step rejected = sendUntilHeld();
            String rejection = Parcels.findRejections(client, rejected).getFirst();

            send(step(2, 1));
            Parcels.decide(client, rejection, "dismiss");

            awaitEffects("1 2 3");
        }

        @Test
        void correctionRunsAlthoughItsRejectedVersionComesAgain() {
            List.of(step(1, 2), step(2, 1), step(1, 1), step(1, 2), step(3, 1)).forEach(this::send);

            resolveAndAwait("1 2 3");
        }

        @Test
        void eventThatWasRejectedTwiceRunsInItsFirstPlace() {
            pause("pause");
            send(step(1, 2));
            send(step(2, 1));
            send(step(1, 3));
            send(step(1, 1));

            await().until(() -> {
                receiver.runTasksOf(RejectionResolver.class);
                return Parcels.findRejections(client, step(1, 1)).isEmpty();
            });
            pause("resume");

            awaitEffects("1 2");
        }

        @Test
        void dismissalReleasesTheKeyAndARetryDoesNotHoldItAgain() {
            Step rejected = sendUntilHeld();

            decide(rejected, "dismiss");
            awaitEffects("1 3");
            assertThat(send(rejected).status()).isEqualTo(422);
            send(step(4, 1));
            awaitEffects("1 3 4");

            parcels.accept("1, 2", receiver);
            decide(rejected, "replay");
            awaitEffects("1 3 4 2!");
        }

        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void dismissedEventThatIsCorrectedOrRetriedIsMarked(int version) {
            decide(sendUntilHeld(), "dismiss");
            awaitEffects("1 3");
            parcels.accept("1, 2", receiver);

            send(step(2, version));
            send(step(4, 1));

            awaitEffects("1 3 2! 4");
        }

        @Test
        void returningEventsAreMarkedOnlyIfALaterOneHasRun() {
            Parcels.sendBatch(client, List.of(step(1, 2), step(2, 2), step(3, 2).withData("\"code\": 1")));
            decide(step(1, 2), "dismiss");
            decide(step(2, 2), "dismiss");

            List.of(step(1, 1), step(2, 1), step(4, 1), step(3, 1)).forEach(this::send);

            awaitEffects("1 2 4 3!");
        }

        /** Each write would change the time of the check. The watcher runs at least once in this time. */
        @Test
        @Tag("slow")
        void heldKeyIsNotWrittenAgain() {
            sendUntilHeld();
            String select = "select check_at from event_receipts_outbox where state = 'waiting'";
            OffsetDateTime mark = jdbc.queryForObject(select, OffsetDateTime.class);

            await().during(Duration.ofSeconds(6))
                    .atMost(Duration.ofSeconds(12))
                    .until(() -> mark.equals(jdbc.queryForObject(select, OffsetDateTime.class)));
        }

        void endHoldWhileAMessageArrives(String earlierOrder) throws Exception {
            if (!earlierOrder.isEmpty()) {
                parcels.orderBy(earlierOrder, "1", receiver);
            }
            send(step(1, 2));
            parcels.accept("1", receiver);
            await().until(() -> jdbc.queryForList("select 1 from event_receipts_pause where renewals > 0")
                    .isEmpty());
            UUID rejection =
                    UUID.fromString(Parcels.findRejections(client, step(1, 2)).getFirst());
            var isDismissed = new CountDownLatch(1);
            var mayCommit = new CompletableFuture<Void>();
            var dismissal = CompletableFuture.runAsync(() -> receiver.bean(Database.class)
                    .runInWriteTransaction(() -> {
                        receiver.bean(OpenRejectionTable.class).dismiss(List.of(rejection));
                        isDismissed.countDown();
                        mayCommit.join();
                    }));
            try {
                assertThat(isDismissed.await(1, TimeUnit.MINUTES)).isTrue();
                send(step(2, 1));
                await().until(() -> !jdbc.queryForList(
                                "select 1 from event_receipts_outbox where state = 'waiting' and check_at > current_timestamp")
                        .isEmpty());
            } finally {
                mayCommit.complete(null);
            }
            dismissal.join();

            await().atMost(Duration.ofSeconds(10))
                    .until(() -> parcels.effectsOf(parcel).equals("2"));
        }

        @Test
        void keyThatWasJustReleasedExcusesOnlyItself() {
            Step rejected = sendUntilHeld();
            send(step(4, 1));
            var slowTarget = new CompletableFuture<Integer>();
            parcels.statuses.put(step(3, 1).id(), slowTarget);
            parcels.statuses.put("slow" + parcel + ".1", slowTarget);
            try {
                decide(rejected, "dismiss");
                assertThat(isStalledAfterFiveMinutes()).isFalse();

                Parcels.sendBatch(client, stepsOf("slow" + parcel, 2, 0));
                await().atMost(Duration.ofSeconds(8)).until(this::isStalledAfterFiveMinutes);
            } finally {
                slowTarget.complete(200);
            }
        }

        @Test
        @Tag("slow")
        void olderHeldMessagesHideNoStalledKey() {
            Parcels.sendBatch(client, stepsOf(parcel, 1_001, 1));
            jdbc.update(
                    "update event_receipts_rejection set closed_at = current_timestamp - interval '5' minute where closed_at is not null");
            assertThat(isStalledAfterFiveMinutes()).isFalse();
            var slowTarget = new CompletableFuture<Integer>();
            parcels.statuses.put("slow" + parcel + ".1", slowTarget);
            try {
                Parcels.sendBatch(client, stepsOf("slow" + parcel, 2, 0));

                await().atMost(Duration.ofSeconds(8)).until(this::isStalledAfterFiveMinutes);
            } finally {
                slowTarget.complete(200);
                jdbc.update("delete from event_receipts_outbox where state = 'waiting'");
            }
        }

        private boolean isStalledAfterFiveMinutes() {
            jdbc.update("delete from event_receipts_pause");
            jdbc.update("""
                    update event_receipts_outbox set changed_at = current_timestamp - interval '5' minute
                    where state = 'waiting' and changed_at > current_timestamp - interval '1' minute""");
            return Parcels.findIncidents(receiver).stream()
                    .anyMatch(incident -> incident.path("kind").asString().equals("consumer-stalled"));
        }

        @Test
        void erasureReleasesTheKey() {
            Step rejected = sendUntilHeld();

            String erasure = "{\"source\": \"%s\", \"id\": \"%s\", \"reason\": \"test\"}";
            assertThat(client.postJson("/erasures", erasure.formatted(Parcels.SOURCE, rejected.id()))
                            .status())
                    .isLessThan(300);

            awaitEffects("1 3");
        }

        @Test
        void keyGoesOnIfAnEarlierBuildClosesTheRejection() {
            Step rejected = sendUntilHeld();

            jdbc.update(
                    "update event_receipts_rejection set resolution = 'dismissed' where event_id = ?", rejected.id());

            awaitEffects("1 3");
        }

        @Test
        void unreadableKeyInvalidEventAndConflictHoldNothing() {
            send(step(1, 1));
            assertThat(send(step(2, 2).withData("\"code\": \"" + parcel + "\"")).status())
                    .isEqualTo(422);
            assertThat(send(step(3, 1).from("not a URI")).status()).isEqualTo(400);
            assertThat(send(step(1, 1).withData("\"parcel\": \"" + parcel + "\", \"status\": \"other\""))
                            .status())
                    .isEqualTo(409);
            assertThat(send(step(1, 2)).status()).isIn(409, 422);

            send(step(4, 1));

            awaitEffects("1 4");
        }

        @Test
        void rejectionOfAnEarlierBuildHoldsNothingEvenAfterARetry() {
            send(step(1, 2));
            jdbc.update("update event_receipts_rejection set holds = null, arrived_at = null, place = null");

            send(step(1, 2));
            send(step(2, 1));

            awaitEffects("2");
        }

        @Test
        void rejectionThatABackfillCreatesHoldsItsKey() {
            parcels.contracts.write(CONSUMER, "{ id: tracking, types: [other] }");
            Parcels.reload(receiver);
            String from = receiver.bean(MessageRepository.class).now().toString();
            stepsOf(parcel, 3, 2).forEach(this::send);
            parcels.accept("1", receiver);

            client.postJson("/replays", "{\"events\": {\"consumer\": \"tracking\", \"from\": \"%s\"}}".formatted(from));

            awaitHeld();
            parcels.accept("1, 2", receiver);
            decide(step(2, 2), "replay");
            awaitEffects("1 2 3");
        }

        @Test
        void operatorsSeeTheRejectionAndNoSecondIncident() {
            String rejection = Parcels.findRejections(client, sendUntilHeld()).getFirst();
            String link = "/console/rejections/" + rejection;
            jdbc.update(
                    "update event_receipts_outbox set changed_at = current_timestamp - interval '5' minute where state = 'waiting'");
            jdbc.update(
                    "update event_receipts_rejection set closed_at = current_timestamp - interval '5' minute where closed_at is not null");
            jdbc.update("delete from event_receipts_pause");

            var incidents = Parcels.findIncidents(receiver).stream()
                    .filter(incident -> !incident.path("kind").asString().equals("events-missing"))
                    .toList();

            assertThat(incidents).singleElement().satisfies(incident -> {
                assertThat(incident.path("detail").asString()).contains("Later events of the same key wait", rejection);
                assertThat(client.get("/console/incidents/"
                                        + incident.path("id").asString())
                                .text())
                        .contains(link);
            });
            Response backlog = client.get("/backlogs");
            assertThat(backlog.at("/items/0/blockedKeys/0/key")).isEqualTo(parcel);
            assertThat(backlog.at("/items/0/blockedKeys/0/rejection")).isEqualTo(rejection);
            assertThat(client.get("/console/consumer?id=" + CONSUMER).text()).contains(link);
            assertThat(client.get("/console/receipts/" + backlog.at("/items/0/blockedKeys/0/head/id"))
                            .text())
                    .contains(link);
        }

        @Test
        void resumeIsRefusedWhileAPeriodIsReplayed() {
            Instant from = receiver.bean(MessageRepository.class).now().minusSeconds(1);
            // A replay with nothing to do ends in its first step. With these, it takes more than three minutes.
            Parcels.sendBatch(
                    client,
                    IntStream.range(0, 200).mapToObj(number -> step(number, 2)).toList());
            pause("pause");
            String replay = client.postJson(
                            "/replays",
                            "{\"events\": {\"consumer\": \"tracking\", \"source\": \"urn:carrier\", \"from\": \"%s\"}, \"rate\": 1}"
                                    .formatted(from))
                    .at("/id");

            Response refusal = client.postJson("/consumers/tracking/resume", "{}");

            assertThat(refusal.line()).isEqualTo("409  job-running");
            assertThat(refusal.at("/detail")).contains("/replays/" + replay);
            ReplayService replays = receiver.bean(ReplayService.class);
            replays.changeState(UUID.fromString(replay), Job.State.PAUSED, "ada", null);
            assertThat(client.postJson("/consumers/tracking/resume", "{}").status())
                    .isEqualTo(409);
            replays.changeState(UUID.fromString(replay), Job.State.CANCELLED, "ada", null);
            pause("resume");
            receiver.bean(DismissalService.class).dismissAll(RejectionFilters.ALL, "ada", "test");
        }

        @Test
        void resumeIsRefusedWhileEventsAreResent() {
            send(step(1, 1));
            awaitEffects("1");
            await().until(() -> client.get("/backlogs").items().isEmpty());
            pause("pause");
            String resend = "/messages/resend?consumer=tracking&source=urn:carrier&id="
                    + step(1, 1).id();
            assertThat(client.postJson(resend, "{\"reason\": \"test\", \"processAgain\": true}")
                            .status())
                    .isEqualTo(200);
            String ofResend = " where kind = 'decision'";
            jdbc.update(
                    "update event_receipts_job set state = 'RUNNING', next_step_at = current_timestamp + interval '1' hour"
                            + ofResend);

            Response refusal = client.postJson("/consumers/tracking/resume", "{}");

            assertThat(refusal.status()).isEqualTo(409);
            assertThat(refusal.at("/detail"))
                    .contains(jdbc.queryForObject("select id from event_receipts_job" + ofResend, String.class));
            jdbc.update("delete from event_receipts_job" + ofResend);
            pause("resume");
            awaitEffects("1 1");
        }

        @Test
        void keyWithTheScopeAllSpansSources() {
            parcels.declare(CONSUMER, "1", "mode: strict, scope: all");
            Parcels.reload(receiver);
            send(step(1, 1));
            send(step(2, 2).from("urn:depot"));
            send(step(3, 1));
            awaitHeld();

            send(step(2, 1).from("urn:depot"));

            resolveAndAwait("1 2 3");
        }

        /** Sends three steps, of which the second is rejected and returned. Another parcel goes on meanwhile. */
        private Step sendUntilHeld() {
            stepsOf(parcel, 3, 2).forEach(this::send);
            awaitHeld();
            send(new Step("other" + parcel, 1, 1));
            await().until(() -> parcels.effectsOf("other" + parcel).equals("1"));
            return step(2, 2);
        }

        /** Waits until the first step has run, and the key has been checked again without a result. */
        private void awaitHeld() {
            String later =
                    "select 1 from event_receipts_outbox where state = 'waiting' and check_at > current_timestamp";
            await().until(() -> parcels.effectsOf(parcel).length() > 1
                    || (parcels.effectsOf(parcel).equals("1")
                            && !jdbc.queryForList(later).isEmpty()));
            assertThat(parcels.effectsOf(parcel)).isEqualTo("1");
        }

        private void resolveAndAwait(String expected) {
            receiver.runTasksOf(RejectionResolver.class);
            awaitEffects(expected);
        }

        private void awaitEffects(String expected) {
            await().until(() -> parcels.effectsOf(parcel).length() >= expected.length());
            assertThat(parcels.effectsOf(parcel)).isEqualTo(expected);
        }

        private Step step(int number, int version) {
            return new Step(parcel, number, version);
        }

        private Response send(Step step) {
            return Parcels.send(client, step);
        }

        private Response decide(Step step, String action) {
            return Parcels.decide(client, Parcels.findRejections(client, step).getFirst(), action);
        }

        private void pause(String action) {
            assertThat(client.postJson("/consumers/tracking/" + action, "{}").status())
                    .isEqualTo(200);
        }
    }
}
