package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.At;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.KafkaBrokers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.DeploymentReplay;
import dev.eventreceipts.outbound.outbox.Parcels.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** The second of four events arrives in a new version, before the release that reads it. */
@Tag("slow")
class HeldKeyDeploymentIntegrationTests {

    private final String database = PostgresServer.newDatabase();
    private final Parcels parcels = new Parcels();
    private final List<AutoCloseable> running = new ArrayList<>(List.of(parcels));
    private final List<String> settings = new ArrayList<>();

    record Moved(String parcel, String status) {}

    record Renamed(@At("/code") String parcel, String status) {}

    public class OldRelease {

        @WebhookListener(id = "tracking", type = "step", key = "parcel", order = EventOrder.STRICT)
        void on(Moved moved, Receipt receipt) {
            parcels.add(receipt.eventId(), receipt.overtaken());
        }
    }

    public class NewRelease extends OldRelease {

        @WebhookListener(id = "tracking", type = "step", versions = "2", key = "parcel", order = EventOrder.STRICT)
        void onVersion2(Moved moved, Receipt receipt) {
            on(moved, receipt);
        }
    }

    public class ReleaseForRenamedKey extends OldRelease {

        @WebhookListener(id = "tracking", type = "step", versions = "2", key = "parcel", order = EventOrder.STRICT)
        void onVersion2(Renamed moved, Receipt receipt) {
            parcels.add(receipt.eventId(), receipt.overtaken());
        }
    }

    HeldKeyDeploymentIntegrationTests() throws IOException {}

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : running.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void parcelsKeepTheirOrderThroughARolloutAndARollback(boolean isListener) {
        var broker = new EmbeddedKafkaKraftBroker(1, 1, "steps");
        broker.brokerProperties(Map.of("group.initial.rebalance.delay.ms", "0"));
        KafkaBrokers.start(broker);
        running.add(broker::destroy);
        settings.add("--spring.kafka.bootstrap-servers=" + broker.getBrokersAsString());
        settings.add("--event-receipts.topics.steps.group=tracking");
        RunningReceiver first = deploy(isListener, false);
        RunningReceiver second = deploy(isListener, false);

        sendInAllWays("before", List.of(first.client(), second.client()), broker);
        awaitAll("before", "1");
        second.close();
        RunningReceiver repaired = deployFixAndAwait(isListener, "before");

        repaired.close();
        await().until(() -> Parcels.send(first.client(), new Step(ReceiverClient.newId(), 1, 2))
                        .status()
                == 422);
        sendInAllWays("after", List.of(first.client()), broker);
        awaitAll("after", "1");
        deployFixAndAwait(isListener, "after");
    }

    @Test
    void automaticReplayLeavesOutAnEventWhoseSuccessorHasRun() {
        RunningReceiver old = start(new OldRelease());
        List<Step> steps = new ArrayList<>(Parcels.stepsOf("passed", 3, 2));
        steps.addAll(Parcels.stepsOf("last", 2, 2));
        steps.addAll(Parcels.stepsOf("earlierBuild", 2, 2));
        steps.replaceAll(step -> step.version() == 2 ? step.withData(step.data().replace("parcel", "code")) : step);
        Parcels.sendBatch(old.client(), steps);
        await().until(() -> parcels.effectsOf("passed").equals("1 3")
                && old.client().get("/backlogs").items().isEmpty());
        old.bean(JdbcTemplate.class)
                .update(
                        "update event_receipts_rejection set arrived_at = null, place = null where event_id = 'earlierBuild.2'");
        old.close();

        RunningReceiver fixed = start(new ReleaseForRenamedKey());
        fixed.runTasksOf(DeploymentReplay.class);

        await().until(() -> parcels.effectsOf("last").equals("1 2")
                && parcels.effectsOf("earlierBuild").startsWith("1 2"));
        String rejection = Parcels.findRejections(fixed.client(), steps.get(1)).getFirst();
        assertThat(Parcels.findIncidents(fixed))
                .singleElement()
                .satisfies(incident -> assertThat(incident.path("detail").asString())
                        .contains(rejection + ", because a later event of its key has already run"));
        assertThat(fixed.client().get("/console/rejections/" + rejection).text())
                .contains("The automatic replay has left it out");
        assertThat(parcels.effectsOf("passed")).isEqualTo("1 3");

        Parcels.decide(fixed.client(), rejection, "replay");
        await().until(() -> parcels.effectsOf("passed").equals("1 3 2!"));
    }

    private RunningReceiver deployFixAndAwait(boolean isListener, String name) {
        RunningReceiver repaired = deploy(isListener, true);
        if (!isListener) {
            repaired.client().postJson("/replays", "{\"rejections\": {\"consumer\": \"tracking\"}}");
        }
        awaitAll(name, "1 2 3 4");
        return repaired;
    }

    private RunningReceiver deploy(boolean isListener, boolean readsVersion2) {
        if (isListener) {
            return start(readsVersion2 ? new NewRelease() : new OldRelease());
        }
        parcels.useNewDirectory();
        parcels.accept(readsVersion2 ? "1, 2" : "1");
        running.add(parcels.start(database, settings.toArray(String[]::new)));
        return (RunningReceiver) running.getLast();
    }

    private RunningReceiver start(OldRelease release) {
        List<String> all = new ArrayList<>(settings);
        all.add("--standalone.program=false"); // It has no sample contract then.
        running.add(RunningReceiver.start(
                database,
                context -> context.getBeanFactory().registerSingleton("release", release),
                all.toArray(String[]::new)));
        return (RunningReceiver) running.getLast();
    }

    private static void sendInAllWays(String name, List<ReceiverClient> clients, EmbeddedKafkaKraftBroker broker) {
        stepsOf(name + "Single").forEach(step -> Parcels.send(clients.get(step.number() % clients.size()), step));
        Parcels.sendBatch(clients.getFirst(), stepsOf(name + "Batch"));
        try (var records = new KafkaProducer<>(
                KafkaTestUtils.producerProps(broker), new StringSerializer(), new StringSerializer())) {
            for (Step step : stepsOf(name + "Kafka")) {
                var record = new ProducerRecord<>("steps", step.parcel(), step.toJson());
                record.headers().add("content-type", "application/cloudevents+json".getBytes(StandardCharsets.UTF_8));
                records.send(record);
            }
        }
    }

    private static List<Step> stepsOf(String prefix) {
        return parcelsOf(prefix)
                .flatMap(parcel -> Parcels.stepsOf(parcel, 4, 2).stream())
                .toList();
    }

    private static Stream<String> parcelsOf(String prefix) {
        return IntStream.range(0, 20).mapToObj(number -> prefix + number);
    }

    private void awaitAll(String name, String expected) {
        List<String> all = Stream.of("Single", "Batch", "Kafka")
                .flatMap(way -> parcelsOf(name + way))
                .toList();
        await().until(() ->
                all.stream().allMatch(parcel -> parcels.effectsOf(parcel).length() >= expected.length()));
        assertThat(all)
                .allSatisfy(parcel ->
                        assertThat(parcels.effectsOf(parcel)).as(parcel).isEqualTo(expected));
    }
}
