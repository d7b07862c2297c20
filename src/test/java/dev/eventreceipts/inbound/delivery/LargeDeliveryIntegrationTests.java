package dev.eventreceipts.inbound.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.Together;
import dev.eventreceipts.support.host.HeapBudget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Deliveries whose cost comes from their many consumers. */
class LargeDeliveryIntegrationTests {

    private static final int CONSUMERS = 50;
    private static final String STRUCTURED = "application/cloudevents+json";
    private static final String LARGE = "\"" + "x".repeat(250_000) + "\"";

    private static RunningReceiver running;

    @BeforeAll
    static void start() {
        var contracts = new ContractDirectory();
        for (int i = 0; i < CONSUMERS; i++) {
            contracts.write("c" + i, "{ id: c%s, types: [note], reads: [{ field: text, type: string }] }".formatted(i));
        }
        contracts.write("one", "{ id: one, types: [small] }");
        running = RunningReceiver.start(PostgresServer.newDatabase(), "--event-receipts.contracts=" + contracts.path());
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @Test
    void batchIsCommittedInSlicesAndKeepsItsOrder() {
        List<String> ids = IntStream.range(0, 60).mapToObj(i -> "batch-" + i).toList();
        String batch = ids.stream().map(id -> event(id, "note", "\"a\"")).collect(Collectors.joining(",", "[", "]"));

        Response response = post("/events", "application/cloudevents-batch+json", batch);

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.items())
                .hasSize(60)
                .allMatch(item -> item.get("receipts").size() == CONSUMERS);
        String events = "from event_receipts_event where event_id like 'batch-%'";
        assertThat(jdbc().queryForList("select event_id " + events + " order by received_at", String.class))
                .isEqualTo(ids);
        assertThat(count("select count(distinct xmin::text) " + events)).isEqualTo(3);
    }

    @Test
    void largeEventReachesEveryConsumerButItsResponseIsLimited() {
        for (int status : new int[] {201, 200}) {
            Response response = post("/events", STRUCTURED, event("large", "note", LARGE));

            assertThat(response.status()).isEqualTo(status);
            assertThat(response.text().length()).isLessThan(9 << 20);
            assertThat(response.body().get("receipts").size() + Integer.parseInt(response.at("/omitted")))
                    .isEqualTo(CONSUMERS);
        }
        assertThat(count("""
                        select count(*) from event_receipts_receipt r join event_receipts_event e on e.id = r.event
                        where e.event_id = 'large' and r.duplicates = 1""")).isEqualTo(CONSUMERS);
        assertThat(running.client()
                        .get("/event-history?source=urn:test&id=large")
                        .body()
                        .get("receipts"))
                .hasSize(CONSUMERS);
    }

    /** The slices of concurrent events alternate, and together they have more receipts than a page. */
    @Test
    void eventThatIsCommittedInSeveralSlicesIsExportedOnce() throws InterruptedException {
        List<String> ids = IntStream.range(0, 5).mapToObj(i -> "sliced-" + i).toList();
        Together.times(ids.size(), i -> post("/events", STRUCTURED, event(ids.get(i), "note", LARGE)));
        assertThat(count("select count(*) from event_receipts_event where event_id like 'sliced-%'"))
                .isGreaterThan(ids.size());

        for (String path : List.of("/events.jsonl", "/events.jsonl?type=note")) {
            assertThat(running.client().get(path).text().lines())
                    .map(line -> JsonMapper.shared().readTree(line).get("id").asString())
                    .filteredOn(id -> id.startsWith("sliced-"))
                    .containsExactlyInAnyOrderElementsOf(ids);
        }
    }

    @Test
    void responseOfACheckIsLimited() {
        Response response = post("/events/check", STRUCTURED, event("checked", "note", LARGE));

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.text().length()).isLessThan(9 << 20);
        assertThat(response.body().get("consumers").size() + Integer.parseInt(response.at("/omitted")))
                .isEqualTo(CONSUMERS);
    }

    @Test
    void rejectionsOfALargeEventAreStoredInSlicesAndNameAllConsumers() {
        Response response = post("/events", STRUCTURED, event("rejected", "note", "[" + LARGE + "]"));

        assertThat(response.status()).isEqualTo(422);
        String rejections = "from event_receipts_rejection where event_id = 'rejected'";
        assertThat(count("select count(*) " + rejections + " and cardinality(offered_to) = 50"))
                .isEqualTo(CONSUMERS);
    }

    @Test
    void whileTheBudgetIsUsedLargeRequestsGet503AndBrokersWaitAndSmallEventsGoOn() throws Exception {
        List<ReceiptBudget.Account> others = new ArrayList<>();
        byte[] body = event("waiting", "note", LARGE).getBytes(StandardCharsets.UTF_8);
        var message = new Delivery(null, List.of(new Header("Content-Type", STRUCTURED)), body);
        FutureTask<List<RecordingResult>> stored = new FutureTask<>(
                () -> running.bean(DeliveryService.class).storeAll(List.of(message), ReceiptRepository.TIMEOUT));
        try {
            // Two thirds and one twelfth of the budget are all that large deliveries get.
            long kilobytes = HeapBudget.OF_JVM.receipts() / 1024;
            for (long events : new long[] {kilobytes, kilobytes / 12 - 2}) {
                var account = running.bean(ReceiptBudget.class).open(Duration.ofMinutes(1));
                others.add(account);
                account.expect((int) events, 0);
            }
            Thread broker = new Thread(stored);
            broker.start();
            await().until(() -> broker.getState() == Thread.State.TIMED_WAITING);

            Response refused = post("/events", STRUCTURED, event("refused", "note", LARGE));

            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.at("/detail")).contains("memory for receipts", "increase the heap size");
            assertThat(post("/events", STRUCTURED, event("small", "small", "1")).status())
                    .isEqualTo(201);
            assertThat(stored).isNotDone();
        } finally {
            others.forEach(ReceiptBudget.Account::close);
        }
        assertThat(stored.get()).singleElement().matches(RecordingResult::hasEffect);
    }

    private static String event(String id, String type, String text) {
        return """
                {"specversion":"1.0","source":"urn:test","id":"%s","type":"%s","data":{"text":%s}}""".formatted(id, type, text);
    }

    private static Response post(String path, String contentType, String body) {
        return running.client().post(path, Map.of("Content-Type", contentType), body);
    }

    private static JdbcTemplate jdbc() {
        return running.bean(JdbcTemplate.class);
    }

    private static Long count(String select) {
        return jdbc().queryForList(select, Long.class).get(0);
    }
}
