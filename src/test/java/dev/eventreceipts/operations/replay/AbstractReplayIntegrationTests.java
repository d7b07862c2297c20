package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.job.Job;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The steps that the replay tests share. All subclasses on one database share one Spring context, so each test sends
 * its events from a source of its own.
 */
abstract class AbstractReplayIntegrationTests {

    static final ContractDirectory CONTRACTS = new ContractDirectory();

    @LocalServerPort
    private int port;

    @ReceiverBean
    ContractRegistry contracts;

    @ReceiverBean
    JdbcTemplate jdbc;

    @ReceiverBean
    DismissalService dismissals;

    @ReceiverBean
    RejectionResolver resolver;

    ReceiverClient receiver;
    String source;

    @DynamicPropertySource
    static void settings(DynamicPropertyRegistry registry) {
        writeContract("orders", 1, 2);
        registry.add("event-receipts.contracts", CONTRACTS::path);
        registry.add("event-receipts.require-schema-version", () -> true);
        registry.add("event-receipts.targets.nowhere.url", () -> "http://127.0.0.1:9/");
        registry.add("event-receipts.targets.nowhere.idempotent", () -> true);
    }

    @BeforeEach
    void begin() {
        receiver = new ReceiverClient(port);
        source = ReceiverClient.SOURCE + ":" + UUID.randomUUID();
        CONTRACTS.delete("invoices");
        CONTRACTS.delete("mail");
        acceptVersions(1, 2);
    }

    /** Delivers events of version 3, which the contract rejects. Returns the URLs of their rejections, sorted by id. */
    List<String> reject(int events) {
        return IntStream.range(0, events)
                .mapToObj(number -> deliver(3))
                .peek(response -> assertThat(response.status()).isEqualTo(422))
                .map(response -> response.at("/rejection"))
                .sorted()
                .toList();
    }

    Response deliver(int schemaVersion) {
        return deliver(ReceiverClient.newId(), ReceiverClient.TYPE, ReceiverClient.data(schemaVersion, "paid"));
    }

    Response deliver(String id, String type, String data) {
        Map<String, String> headers =
                EventBuilder.order().id(id).source(source).type(type).headers();
        return receiver.post("/events", headers, data);
    }

    /** The events have the ids 0, 1 and so on. */
    void deliverBatch(int events, int schemaVersion) {
        List<String> batch = IntStream.range(0, events)
                .mapToObj(number -> json(Integer.toString(number), ReceiverClient.data(schemaVersion, "paid")))
                .toList();
        Map<String, String> headers = Map.of("Content-Type", "application/cloudevents-batch+json");
        assertThat(receiver.post("/events", headers, batch.toString()).body().required("items"))
                .hasSize(events);
    }

    String json(String id, String data) {
        String template = """
                    {"specversion":"1.0","id":"%s","source":"%s","type":"%s","subject":"order-104","data":%s}""";
        return template.formatted(id, source, ReceiverClient.TYPE, data);
    }

    Job dismissAll(String reason) {
        return dismissals.dismissAll(JsonMapper.shared().readValue(ofThisTest(), RejectionFilter.class), "ada", reason);
    }

    String ofThisTest() {
        return "{\"source\":\"%s\"}".formatted(source);
    }

    JsonNode openRejections() {
        return openRejections("");
    }

    JsonNode openRejections(String filter) {
        return receiver.get("/rejections?resolution=open&source=" + source + filter)
                .items();
    }

    void acceptVersions(int... versions) {
        writeContract("orders", versions);
        ContractDirectory.reload(contracts);
    }

    static void writeContract(String consumer, int... versions) {
        writeContract(consumer, ReceiverClient.TYPE, versions);
    }

    static void writeContract(String consumer, String type, int... versions) {
        StringBuilder yaml = new StringBuilder("""
                    id: %s
                    types: [%s]
                    result-version: 1
                    reads: [{ field: status, type: string }]
                    accepts:
                    """.formatted(consumer, type));
        for (int version : versions) {
            yaml.append("  - version: ").append(version).append('\n');
        }
        CONTRACTS.write(consumer, yaml.toString());
    }

    /** Starts a replay and returns its URL. */
    String start(String body) {
        Response started = act("/replays", body);
        assertThat(started.status()).as(started.text()).isEqualTo(202);
        assertThat(started.headers()).containsEntry("Location", started.at("/href"));
        return started.at("/href");
    }

    JsonNode awaitState(String replay, String state) {
        Predicate<JsonNode> reached = job -> job.path("state").stringValue().equals(state);
        return await().until(() -> receiver.get(replay).body(), reached);
    }

    Response act(String path, String body) {
        return receiver.postJson(path, body);
    }
}
