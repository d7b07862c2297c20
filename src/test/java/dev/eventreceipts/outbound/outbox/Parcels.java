package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The numbered steps of parcels, the contracts of a strict consumer, and a target that notes the order of the steps.
 */
final class Parcels implements AutoCloseable {

    static final String CONSUMER = "tracking";
    static final String SOURCE = "urn:carrier";

    ContractDirectory contracts = new ContractDirectory();

    /** The target's status for an event's id, if it is not 200. An attempt waits until the status is known. */
    final Map<String, CompletableFuture<Integer>> statuses = new ConcurrentHashMap<>();

    private final Map<String, List<String>> effects = new ConcurrentHashMap<>();
    private final WebServer target = new WebServer(exchange -> {
        String id = exchange.getRequestHeaders().getFirst("ce-id");
        int status = statuses.getOrDefault(id, CompletableFuture.completedFuture(200))
                .join();
        if (status == 200) {
            add(id, exchange.getRequestHeaders().containsKey("receipt-overtaken"));
        }
        WebServer.answer(status).handle(exchange);
    });

    /** One event. Its id is the parcel and the number. */
    record Step(String parcel, int number, int version, String source, String data) {

        Step(String parcel, int number, int version) {
            this(parcel, number, version, SOURCE, """
                    "parcel": "%1$s", "truck": "t-%1$s", "number": %2$d, "status": "moved\"""".formatted(parcel, number));
        }

        Step withData(String members) {
            return new Step(parcel, number, version, source, members);
        }

        Step from(String otherSource) {
            return new Step(parcel, number, version, otherSource, data);
        }

        String id() {
            return parcel + "." + number;
        }

        String toJson() {
            return """
                    {"specversion": "1.0", "id": "%s", "source": "%s", "type": "step", "data": {"schemaVersion": %d, %s}}""".formatted(id(), source, version, data);
        }
    }

    Parcels() throws IOException {}

    /** The step with this number has version 2, and the others have version 1. */
    static List<Step> stepsOf(String parcel, int count, int numberInVersion2) {
        return Stream.iterate(1, number -> number + 1)
                .limit(count)
                .map(number -> new Step(parcel, number, number == numberInVersion2 ? 2 : 1))
                .toList();
    }

    void add(String eventId, boolean isOvertaken) {
        String[] parts = eventId.split("\\.");
        effects.computeIfAbsent(parts[0], _ -> new CopyOnWriteArrayList<>()).add(parts[1] + (isOvertaken ? "!" : ""));
    }

    /** The numbers in the order in which they have run, such as {@code 1 3 2!} if the second was overtaken. */
    String effectsOf(String parcel) {
        return String.join(" ", effects.getOrDefault(parcel, List.of()));
    }

    /** Keeps the running instances on their contracts, as in a rollout. */
    void useNewDirectory() {
        contracts = new ContractDirectory();
    }

    void declare(String consumer, String versions, String order) {
        contracts.write(consumer, """
                id: %s
                types: [step]
                versions: [%s]
                reads: [{ field: parcel, type: string }, { field: status, type: string }]
                order: { key: parcel, %s }
                deliver-to: depot
                """.formatted(consumer, versions, order));
    }

    /**
     * Lets the consumer also read each parcel's truck and the step's number, and activates that on the instances.
     *
     * @param order such as {@code key: truck}; empty for none
     */
    void orderBy(String order, String versions, RunningReceiver... instances) {
        contracts.write(CONSUMER, """
                id: tracking
                types: [step]
                versions: [%s]
                reads: [{ field: parcel, type: string }, { field: truck, type: string }, { field: number, type: integer }]
                deliver-to: depot
                %s
                """.formatted(versions, order.isEmpty() ? "" : "order: { " + order + " }"));
        reload(instances);
    }

    /** Lets the consumer accept these versions, and activates that on the instances. */
    void accept(String versions, RunningReceiver... instances) {
        declare(CONSUMER, versions, "mode: strict");
        reload(instances);
    }

    static void reload(RunningReceiver... instances) {
        Stream.of(instances).forEach(each -> ContractDirectory.reload(each.bean(ContractRegistry.class)));
    }

    RunningReceiver start(String database, String... settings) {
        Stream<String> own = Stream.of(
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.depot.url=" + target.url(),
                "--event-receipts.targets.depot.idempotent=true");
        return RunningReceiver.start(
                database, Stream.concat(own, Stream.of(settings)).toArray(String[]::new));
    }

    static Response send(ReceiverClient client, Step step) {
        return client.post("/events", Map.of("Content-Type", "application/cloudevents+json"), step.toJson());
    }

    static void sendBatch(ReceiverClient client, List<Step> steps) {
        String batch = steps.stream().map(Step::toJson).collect(Collectors.joining(",", "[", "]"));
        assertThat(client.post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch)
                        .status())
                .isIn(200, 207, 422);
    }

    /** The ids of the open rejections of a step. */
    static List<String> findRejections(ReceiverClient client, Step step) {
        JsonNode items = client.get("/rejections?resolution=open&consumer=tracking&source=%s&id=%s"
                        .formatted(step.source, step.id()))
                .items();
        return items.valueStream().map(item -> item.path("id").asString()).toList();
    }

    static Response decide(ReceiverClient client, String rejection, String action) {
        return client.postJson("/rejections/%s/%s".formatted(rejection, action), "{\"reason\": \"test\"}");
    }

    static List<JsonNode> findIncidents(RunningReceiver receiver) {
        receiver.runTasksOf("IncidentWatcher");
        return receiver.client().get("/incidents").items().valueStream().toList();
    }

    @Override
    public void close() {
        target.close();
    }
}
