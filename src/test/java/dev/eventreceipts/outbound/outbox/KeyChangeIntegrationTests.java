package dev.eventreceipts.outbound.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.AwaitDefaults;
import dev.eventreceipts.fixtures.MessageRows;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.RejectionResolver;
import dev.eventreceipts.outbound.outbox.Parcels.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Events keep their order when a release changes their key. A second consumer filters all of them. */
@Tag("slow")
class KeyChangeIntegrationTests {

    private static final String BY_PARCEL = "key: parcel, mode: strict";
    private static final String BY_TRUCK = "key: truck, mode: strict";

    @Nested
    class OnPostgresTests extends Cases {

        @Override
        String newDatabase() {
            return PostgresServer.newDatabase();
        }

        @Test
        @Tag("plan") // Citus has no such trigger.
        void consumerIsPausedIfAKeyCannotBeRenewed() {
            parcels.statuses.put(parcel + ".1", CompletableFuture.completedFuture(422));
            send(1);
            jdbc.execute("""
                    create function fail() returns trigger language plpgsql as 'begin raise exception ''broken''; end';
                    create trigger broken before update of ordering_key on event_receipts_outbox for each row execute function fail()""");

            try {
                parcels.orderBy(BY_TRUCK, "1", receiver);

                awaitRenewal();

                assertThat(client.get("/consumers/tracking").at("/pause/reason"))
                        .contains("have not got the keys");
            } finally {
                jdbc.execute("drop function fail cascade");
            }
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

        Parcels parcels;
        RunningReceiver receiver;
        ReceiverClient client;
        JdbcTemplate jdbc;
        String parcel;

        abstract String newDatabase();

        @BeforeAll
        void start() throws IOException {
            parcels = new Parcels();
            parcels.orderBy(BY_PARCEL, "1");
            parcels.contracts.write("lost", "{ id: lost, types: [step], versions: ['*'], when: ['/status?=lost'] }");
            receiver = parcels.start(newDatabase());
            receiver.cancelTasksOf(RejectionResolver.class);
            client = receiver.client();
            jdbc = receiver.bean(JdbcTemplate.class);
        }

        @AfterAll
        void stop() {
            receiver.close();
            parcels.close();
        }

        @BeforeEach
        void beginWithoutEvents() {
            parcel = "p" + UUID.randomUUID();
            MessageRows.delete(jdbc, "true");
            jdbc.update("delete from event_receipts_rejection");
            parcels.orderBy(BY_PARCEL, "1", receiver);
            awaitRenewal();
            decide("/consumers/tracking/resume");
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                key: parcel, mode: strict | key: truck, mode: strict
                key: parcel, mode: strict | key: parcel, mode: strict, scope: all
                key: parcel, mode: strict | key: parcel, by: number
                key: parcel               | key: parcel, mode: strict
                ''                        | key: parcel, mode: strict
                """)
        void newEventWaitsForTheBacklog(String before, String after) {
            parcels.orderBy(before, "1", receiver);
            decide("/consumers/tracking/pause");
            Parcels.sendBatch(client, Parcels.stepsOf(parcel, 20, 0));

            parcels.orderBy(after, "1", receiver);
            send(21);
            decide("/consumers/tracking/resume");

            awaitEffects(upTo(21));
        }

        @ParameterizedTest
        @ValueSource(strings = {BY_PARCEL, "key: parcel", ""})
        void rejectionHoldsItsNewKey(String before) {
            parcels.orderBy(before, "1", receiver);
            decide("/consumers/tracking/pause");
            List<Step> steps = Parcels.stepsOf(parcel, 3, 2);
            Parcels.sendBatch(client, steps);

            parcels.orderBy(BY_TRUCK, "1, 2", receiver);
            send(4);
            decide("/consumers/tracking/resume");

            awaitOnly("1");
            replay(steps.get(1));
            awaitEffects("1 2 3 4");
        }

        @Test
        void correctionTakesThePlaceOfItsRejectionInTheNewKey() {
            Parcels.sendBatch(client, Parcels.stepsOf(parcel, 2, 1));
            send(1);

            parcels.orderBy(BY_TRUCK, "1", receiver);
            awaitRenewal();
            receiver.runTasksOf(RejectionResolver.class);

            awaitEffects("1 2");
        }

        @Test
        void correctionDuringTheChangeToStrictOrderRunsInItsPlace() {
            parcels.orderBy("key: parcel", "1", receiver);
            awaitRenewal();
            decide("/consumers/tracking/pause");
            Parcels.sendBatch(client, Parcels.stepsOf(parcel, 2, 1));

            parcels.orderBy(BY_TRUCK, "1", receiver);
            send(1);
            receiver.runTasksOf(RejectionResolver.class);
            awaitRenewal();
            receiver.runTasksOf(RejectionResolver.class);
            decide("/consumers/tracking/resume");

            awaitEffects("1 2");
        }

        @Test
        void eventWithARenamedKeyIsNotOvertakenAfterTheFix() {
            send(1);
            Step renamed = sendRenamed(2);

            readRenamedKey();
            sendRenamed(3);

            awaitOnly("1");
            replay(renamed);
            awaitEffects("1 2 3");
        }

        @Test
        void rejectionGetsNoHoldIfALaterEventHasRun() {
            sendRenamed(1);
            send(2);
            awaitEffects("2");

            readRenamedKey();
            sendRenamed(3);

            awaitEffects("2 3");
        }

        @Test
        void reopenedRejectionGetsNoHold() {
            Step rejected = new Step(parcel, 1, 2);
            Parcels.send(client, rejected);
            Parcels.decide(client, Parcels.findRejections(client, rejected).getFirst(), "dismiss");
            Parcels.send(client, rejected);

            parcels.orderBy(BY_TRUCK, "1", receiver);
            send(2);

            awaitEffects("2");
        }

        @Test
        void holdEndsWithTheStrictOrder() {
            Parcels.sendBatch(client, Parcels.stepsOf(parcel, 2, 1));

            parcels.orderBy("key: parcel", "1", receiver);

            awaitEffects("2");
            awaitRows("event_receipts_rejection where holds is not null", 0);
        }

        /** With 422 a message has failed, and with 500 it is retrying. */
        @ParameterizedTest
        @ValueSource(ints = {422, 500})
        void eachFailureBlocksTheKeyThatTheyNowShare(int status) {
            parcels.orderBy("key: number, mode: strict", "1", receiver);
            parcels.statuses.put(parcel + ".1", CompletableFuture.completedFuture(status));
            parcels.statuses.put(parcel + ".2", CompletableFuture.completedFuture(422));
            String first = send(1);
            String second = send(2);
            awaitRows("event_receipts_outbox where failed_at is not null", 2);

            parcels.orderBy(BY_PARCEL, "1", receiver);
            send(3);

            awaitOnly("");
            await().until(() -> client.postJson("/messages/" + first + "/dismiss", "{\"reason\": \"test\"}")
                            .status()
                    == 200);
            awaitOnly("");
            parcels.statuses.clear();
            decide("/messages/" + second + "/retry");
            awaitEffects("2 3");
        }

        @Test
        void newEventWaitsForARunningAttempt() {
            var status = new CompletableFuture<Integer>();
            parcels.statuses.put(parcel + ".1", status);
            send(1);
            awaitRows("event_receipts_outbox where state = 'sending'", 1);

            parcels.orderBy(BY_TRUCK, "1", receiver);
            send(2);

            await().during(Duration.ofSeconds(2))
                    .until(() -> parcels.effectsOf(parcel).isEmpty());
            status.complete(200);
            awaitEffects("1 2");
        }

        /**
         * The events stand for deliveries that were validated before the change, and reach the database after the
         * renewal.
         */
        @ParameterizedTest
        @ValueSource(strings = {BY_PARCEL, "key: parcel", ""})
        void eventsThatAreStoredLateGetTheirNewKey(String before) {
            parcels.orderBy(before, "1", receiver);
            Contracts former = receiver.bean(ContractRegistry.class).fresh();
            List<Step> steps = Parcels.stepsOf(parcel, 3, 2);
            parcels.orderBy(BY_TRUCK, "1", receiver);
            awaitRenewal();

            for (Step step : steps) {
                var delivery = new Delivery(
                        null,
                        List.of(new Header("Content-Type", "application/cloudevents+json")),
                        step.toJson().getBytes(UTF_8));
                ValidEvent event = receiver.bean(CloudEventReader.class)
                        .read(delivery)
                        .events()
                        .getFirst()
                        .event();
                var late = new Candidate.Valid(event, delivery, former.verdicts(event, null), former, null);
                RecordingResult result = receiver.bean(ReceiptRepository.class)
                        .record(List.of(late), ReceiptRepository.TIMEOUT)
                        .getFirst();
                assertThat(result.receipts()).isNotEmpty().noneMatch(RecordingResult.Entry::duplicate);
            }
            send(4);

            awaitOnly("1");
            parcels.orderBy(BY_TRUCK, "1, 2", receiver);
            replay(steps.get(1));
            awaitEffects("1 2 3 4");
        }

        @Test
        void pausedConsumerStillShowsItsBlockedKey() {
            parcels.statuses.put(parcel + ".1", CompletableFuture.completedFuture(422));
            send(1);
            send(2);
            awaitRows("event_receipts_outbox where state = 'failed'", 1);
            decide("/consumers/tracking/pause");

            parcels.orderBy(BY_TRUCK, "1", receiver);
            awaitRenewal();

            assertThat(client.get("/backlogs").at("/items/0/blockedKeys/0/key")).isEqualTo("t-" + parcel);
        }

        @Test
        void resentEventsRunBeforeTheWaitingOnesOfTheirNewKey() {
            Parcels.sendBatch(client, Parcels.stepsOf(parcel, 20, 0));
            awaitRows("event_receipts_outbox where state = 'confirmed'", 20);
            decide("/consumers/tracking/pause");
            parcels.orderBy(BY_TRUCK, "1", receiver);
            awaitRenewal();
            send(21);

            client.postJson(
                    "/messages/resend?consumer=tracking&to="
                            + receiver.bean(MessageRepository.class).now(),
                    """
                    {"reason": "test", "processAgain": true}""");
            decide("/consumers/tracking/resume");

            awaitEffects(upTo(20) + " " + upTo(21));
        }

        @Test
        void outdatedEventIsStillSuperseded() {
            parcels.orderBy("key: parcel, mode: latest, by: number", "1", receiver);
            send(2);
            awaitRows("event_receipts_outbox where state = 'confirmed'", 1);
            decide("/consumers/tracking/pause");
            send(1);

            parcels.orderBy("key: truck, mode: latest, by: number", "1", receiver);
            decide("/consumers/tracking/resume");

            awaitRows("event_receipts_outbox where state = 'superseded'", 1);
            assertThat(parcels.effectsOf(parcel)).isEqualTo("2");
        }

        @Test
        void equalValueOfTheFormerKeySupersedesNothing() {
            parcels.orderBy("key: parcel, mode: latest, by: number", "1", receiver);
            send(50);
            send(51);
            awaitRows("event_receipts_outbox where state = 'confirmed'", 2);
            parcels.orderBy("key: truck, mode: latest, by: number", "1", receiver);
            IntConsumer sendInTruckOfThatName = number -> {
                Step step = new Step(parcel, number, 1);
                Parcels.send(client, step.withData(step.data().replace("t-p", "p")));
            };

            sendInTruckOfThatName.accept(2);
            awaitEffects("50 51 2");
            sendInTruckOfThatName.accept(1);

            awaitRows("event_receipts_outbox where state = 'superseded'", 1);
        }

        @Test
        void waitingCopyIsStillSkipped() {
            parcels.orderBy(
                    BY_TRUCK, "1",
                    receiver); // Only a known contract may leave the mode once with the same result version.
            parcels.orderBy("key: parcel, mode: once", "1", receiver);
            decide("/consumers/tracking/pause");
            send(1);
            send(2);

            parcels.orderBy(BY_PARCEL, "1", receiver);
            parcels.orderBy(BY_TRUCK, "1", receiver);
            decide("/consumers/tracking/resume");

            awaitRows("event_receipts_outbox where state = 'superseded'", 1);
            assertThat(parcels.effectsOf(parcel)).isEqualTo("1");
        }

        @Test
        void releaseWithTheSameKeyAndNoOpenRejectionCausesNoWait() {
            int jobs = count("event_receipts_job");

            parcels.orderBy(BY_PARCEL, "1, 2, 3", receiver);

            assertThat(count("event_receipts_job")).isEqualTo(jobs);
        }

        @Test
        void holdWithoutAConsumerDoesNotFailAReplay() {
            Step rejected = new Step(parcel, 1, 2);
            Parcels.send(client, rejected);
            String rejection = Parcels.findRejections(client, rejected).getFirst();
            jdbc.update("update event_receipts_rejection set consumer = null");
            parcels.orderBy(BY_PARCEL, "1, 2", receiver);

            assertThat(Parcels.decide(client, rejection, "replay").status()).isEqualTo(201);

            awaitEffects("1");
        }

        /** Returns the id of the message. */
        String send(int number) {
            return Parcels.send(client, new Step(parcel, number, 1))
                    .body()
                    .path("receipts")
                    .valueStream()
                    .filter(receipt -> receipt.path("consumer").asString().equals(Parcels.CONSUMER))
                    .findFirst()
                    .orElseThrow()
                    .path("id")
                    .asString();
        }

        private Step sendRenamed(int number) {
            Step step = new Step(parcel, number, 1);
            Step renamed = step.withData(step.data().replace("parcel", "code"));
            Parcels.send(client, renamed);
            return renamed;
        }

        private void readRenamedKey() {
            parcels.contracts.write(Parcels.CONSUMER, """
                    id: tracking
                    types: [step]
                    reads: [{ field: parcel, type: string, other-pointers: [/code] }]
                    order: { key: parcel, mode: strict }
                    deliver-to: depot""");
            Parcels.reload(receiver);
        }

        private void replay(Step step) {
            assertThat(Parcels.decide(
                                    client, Parcels.findRejections(client, step).getFirst(), "replay")
                            .status())
                    .isEqualTo(201);
        }

        void decide(String path) {
            assertThat(client.postJson(path, "{\"reason\": \"test\"}").status()).isEqualTo(200);
        }

        private static String upTo(int last) {
            return IntStream.rangeClosed(1, last).mapToObj(String::valueOf).collect(Collectors.joining(" "));
        }

        private void awaitEffects(String expected) {
            await().atMost(AwaitDefaults.BEFORE_LEASE_EXPIRES)
                    .until(() -> parcels.effectsOf(parcel).length() >= expected.length());
            assertThat(parcels.effectsOf(parcel)).isEqualTo(expected);
        }

        /**
         * Shows that the parcel's other events wait, while five later events of another key run one after the other.
         */
        private void awaitOnly(String expected) {
            String other = "q" + UUID.randomUUID();
            Parcels.sendBatch(client, Parcels.stepsOf(other, 5, 0));
            await().atMost(AwaitDefaults.BEFORE_LEASE_EXPIRES)
                    .until(() -> parcels.effectsOf(other).equals(upTo(5)));
            awaitEffects(expected);
        }

        void awaitRenewal() {
            awaitRows("event_receipts_job where ended_at is null", 0);
        }

        void awaitRows(String rows, int expected) {
            await().atMost(AwaitDefaults.BEFORE_LEASE_EXPIRES).until(() -> count(rows) == expected);
        }

        private int count(String rows) {
            return jdbc.queryForList("select 1 from " + rows).size();
        }
    }
}
