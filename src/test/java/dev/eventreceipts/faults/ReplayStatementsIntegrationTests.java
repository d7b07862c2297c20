package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RejectionFilters;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.DismissalService;
import dev.eventreceipts.operations.search.RejectionFilter;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/**
 * The statements of work on many rejections grow with its pages, and not with its events. Only the test's own thread
 * reaches the database through the proxy, and runs the jobs, so the proxy sees no background statements.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ReplayStatementsIntegrationTests {

    /** They fit into one page. */
    private static final int EVENTS = 190;

    private static final int MAX_STATEMENTS_OF_PAGE = 120;

    private final String url = PostgresServer.newDatabase();
    private final ContractDirectory contracts = new ContractDirectory();
    private final AtomicInteger consumers = new AtomicInteger();
    private final ThreadLocal<Boolean> isRecorded = ThreadLocal.withInitial(() -> false);
    private final Proxy proxy;
    private final HikariDataSource direct;
    private final HikariDataSource proxied;
    private final RunningReceiver running;
    private final JdbcTemplate observer;

    ReplayStatementsIntegrationTests() throws IOException {
        int port = URI.create(url.substring("jdbc:".length())).getPort();
        proxy = new Proxy(port);
        direct = RoundTripIntegrationTests.createPool(url, 10);
        proxied = RoundTripIntegrationTests.createPool(
                url.replace(":" + port, ":" + proxy.port()) + "&sslmode=disable&gssEncMode=disable", 2);
        observer = new JdbcTemplate(direct);
        var byThread = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return isRecorded.get();
            }
        };
        byThread.setTargetDataSources(Map.of(true, proxied, false, direct));
        declare("first", "1", "");
        running = RunningReceiver.start(
                url,
                beans -> beans.registerBean(DataSource.class, () -> byThread),
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.service.url=http://localhost:" + proxy.port(), // Consumers are paused.
                "--event-receipts.targets.service.idempotent=true");
        running.cancelTasksOf("JobRunner");
        running.cancelTasksOf("RejectionResolver");
    }

    @AfterAll
    void stop() {
        running.close();
        proxied.close();
        direct.close();
        proxy.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "order: { key: order, mode: strict }"})
    void replayOfRejectionsWorksOnPages(String order) {
        String consumer = holdEvents(order);
        accept(consumer, "1, 2", order);

        assertWorksOnPages(() -> replay("rejections", consumer));

        assertThat(countRejections(consumer, "resolved")).isEqualTo(EVENTS);
        if (!order.isEmpty()) {
            String first = """
                    select distinct on (m.ordering_key) e.event_id from event_receipts_outbox m
                        join event_receipts_receipt r on r.id = m.receipt join event_receipts_event e on e.id = r.event
                    where m.consumer = ? order by m.ordering_key, m.arrived_at, m.place""";
            assertThat(observer.queryForList(first, String.class, consumer))
                    .hasSize(EVENTS)
                    .allMatch(id -> id.startsWith("version-2-"));
        }
    }

    @Test
    void replayThatIsRejectedAgainWorksOnPages() {
        String consumer = holdEvents("");

        assertWorksOnPages(() -> replay("rejections", consumer));

        assertThat(observer.queryForList(
                        "select tries from event_receipts_rejection where consumer = ?", Integer.class, consumer))
                .hasSize(EVENTS)
                .containsOnly(1);
    }

    @Test
    void replayOfAPeriodWorksOnPages() {
        String order = "order: { key: order, mode: strict }";
        String consumer = holdEvents(order);
        accept(consumer, "1, 2", order);

        assertWorksOnPages(() -> replay("events", consumer));

        assertThat(countRejections(consumer, "resolved")).isEqualTo(EVENTS);
    }

    @Test
    void dismissalWorksOnPages() {
        String consumer = holdEvents("order: { key: order, mode: strict }");
        RejectionFilter filter = RejectionFilters.of(Map.of("consumer", consumer));

        assertWorksOnPages(() -> running.bean(DismissalService.class).dismissAll(filter, "ada", "test"));

        assertThat(countRejections(consumer, "dismissed")).isEqualTo(EVENTS);
    }

    @Test
    void erasureSearchesRejectionsInPages() {
        holdEvents("");
        running.client().postJson("/erasures", "{\"subject\": \"nobody\", \"reason\": \"test\"}");

        Map<String, Long> counts = countStatements(this::runJobs);

        counts.keySet().removeIf(sql -> !sql.contains("from event_receipts_rejection"));
        assertThat(counts.values().stream().mapToLong(Long::longValue).sum()).isBetween(1L, 100L);
    }

    /** Lets a new, paused consumer reject an event of each order, and then accept a later one. Returns its id. */
    private String holdEvents(String order) {
        String consumer = "consumer-" + consumers.incrementAndGet();
        accept(consumer, "1", order);
        running.client().postJson("/consumers/" + consumer + "/pause", "{}");
        for (int version : List.of(2, 1)) {
            String batch = IntStream.range(0, EVENTS)
                    .mapToObj(number -> """
                            {"specversion": "1.0", "id": "version-%2$d-%3$d", "source": "urn:%1$s", "type": "%1$s",
                             "data": {"schemaVersion": %2$d, "order": "%3$d"}}""".formatted(consumer, version, number))
                    .collect(Collectors.joining(",", "[", "]"));
            running.client().post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch);
        }
        assertThat(countRejections(consumer, "open")).isEqualTo(EVENTS);
        return consumer;
    }

    private void accept(String consumer, String versions, String order) {
        declare(consumer, versions, order);
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        runJobs(); // A changed contract renews its keys.
    }

    private void declare(String consumer, String versions, String order) {
        contracts.write(consumer, """
                id: %1$s
                types: [%1$s]
                versions: [%2$s]
                reads: [{ field: order, type: string }]
                deliver-to: service
                %3$s
                """.formatted(consumer, versions, order));
    }

    private void replay(String selection, String consumer) {
        String request = "{\"%s\": {\"consumer\": \"%s\"}, \"rate\": 10000}".formatted(selection, consumer);
        assertThat(running.client().postJson("/replays", request).status()).isLessThan(300);
        runJobs();
    }

    private void runJobs() {
        await().pollInSameThread().until(() -> {
            running.runTasksOf("JobRunner");
            return observer.queryForList("select 1 from event_receipts_job where state <> 'FINISHED'")
                    .isEmpty();
        });
    }

    private Map<String, Long> countStatements(Runnable work) {
        List<String> roundTrips = proxy.recordRoundTrips();
        isRecorded.set(true);
        try {
            work.run();
        } finally {
            isRecorded.remove();
        }
        return roundTrips.stream()
                .flatMap(sql -> Stream.of(sql.split(";")))
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }

    private void assertWorksOnPages(Runnable work) {
        Map<String, Long> counts = countStatements(work);
        assertThat(counts.keySet()).anyMatch(sql -> sql.startsWith("update event_receipts_rejection"));
        assertThat(counts.values().stream().mapToLong(Long::longValue).sum())
                .as("%s", counts)
                .isLessThan(MAX_STATEMENTS_OF_PAGE);
    }

    private int countRejections(String consumer, String resolution) {
        String select = "select id from event_receipts_rejection where consumer = ? and resolution = ?";
        return observer.queryForList(select, consumer, resolution).size();
    }
}
