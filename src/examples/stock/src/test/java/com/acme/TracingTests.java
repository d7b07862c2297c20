package com.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.test.context.SpringBootTest.WebEnvironment.RANDOM_PORT;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;

/** The application traces each JDBC statement with datasource-micrometer. Each event's id is also its trace's id. */
@SpringBootTest(
        webEnvironment = RANDOM_PORT,
        properties = {
            "WAREHOUSE_TOKEN_SHA256=744927abfbf44ae3861ddfda0dfd8d24cfa74bcc3f26aa75026655e0d42fb770",
            "management.tracing.sampling.probability=1.0"
        })
class TracingTests {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** There is one heartbeat a second, and most other periodic tasks run at least every five seconds. */
    private static final int IDLE_HEARTBEATS = 7;

    private static final InMemorySpanExporter spans = InMemorySpanExporter.create();

    @TestConfiguration(proxyBeanMethods = false)
    static class Additions {

        @Bean
        SpanProcessor spanCollector() {
            return SimpleSpanProcessor.create(spans);
        }

        @Bean
        Departures departures(JdbcTemplate jdbc) {
            return new Departures(jdbc);
        }
    }

    /** A list listener that blocks until it is released, so that events can pile up. */
    static class Departures {

        final CountDownLatch release = new CountDownLatch(1);
        final List<List<String>> batches = new CopyOnWriteArrayList<>();
        private final JdbcTemplate jdbc;

        Departures(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @WebhookListener(id = "remove-stock", type = "com.acme.goods.left", batchSize = "10", timeout = "10m")
        void remove(List<Receipt> receipts) throws InterruptedException {
            batches.add(receipts.stream().map(Receipt::eventId).toList());
            release.await();
            jdbc.update("delete from stock_entry");
        }
    }

    @LocalServerPort
    int port;

    @Autowired
    Departures departures;

    /** For the test's own queries. */
    private JdbcTemplate untraced;

    @BeforeEach
    void forgetEarlierSpans(@Autowired DataSource traced) throws SQLException {
        untraced = new JdbcTemplate(traced.unwrap(HikariDataSource.class));
        spans.reset();
    }

    @Test
    void idleApplicationStartsNoTrace() {
        awaitHeartbeats(IDLE_HEARTBEATS);

        assertThat(traceIds()).as("traces").hasSize(0);
    }

    @Test
    void statementsOfAListenerAreInTheTraceOfItsEvent() {
        String event = send("com.acme.goods.arrived");

        awaitAttempts(1);

        assertThat(traceIdsOfStatement("insert into stock_entry")).containsExactly(event);
        assertThat(traceIds()).containsExactly(event);
    }

    @Test
    void statementsOfABatchAreInTheTraceOfItsFirstEvent() {
        String blocking = send("com.acme.goods.left");
        await().atMost(PATIENCE).until(() -> !departures.batches.isEmpty());
        String second = send("com.acme.goods.left");
        String third = send("com.acme.goods.left");

        departures.release.countDown();
        awaitAttempts(3);

        assertThat(departures.batches).map(List::size).containsExactly(1, 2);
        assertThat(traceIdsOfStatement("delete from stock_entry"))
                .containsExactly(blocking, departures.batches.get(1).get(0));
        assertThat(traceIds()).containsExactlyInAnyOrder(blocking, second, third);
    }

    /** Returns the id of the event and of its trace. */
    private String send(String type) {
        String id = IdGenerator.random().generateTraceId();
        String event = """
                {"specversion": "1.0", "id": "%s", "source": "urn:acme:warehouse", "type": "%s",
                 "data": {"article": "anvil", "quantity": 12}}""".formatted(id, type);
        RestClient.create("http://localhost:" + port)
                .post()
                .uri("/event-receipts/events")
                .header("Authorization", "Bearer warehouse-token")
                .header("Content-Type", "application/cloudevents+json")
                .header("traceparent", "00-" + id + "-00f067aa0ba902b7-01")
                .body(event.getBytes(UTF_8))
                .retrieve()
                .toBodilessEntity();
        return id;
    }

    /** Also waits for the receiver's bookkeeping after the attempts, which must start no trace either. */
    private void awaitAttempts(int count) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(spans.getFinishedSpanItems())
                        .filteredOn(span -> span.getName().equals("event_receipts.attempt"))
                        .hasSize(count));
        awaitHeartbeats(2);
    }

    private void awaitHeartbeats(int count) {
        Set<Instant> seen = new HashSet<>();
        await().atMost(PATIENCE).until(() -> {
            seen.addAll(untraced.queryForList("select heartbeat_at from event_receipts_instance", Instant.class));
            return seen.size() > count;
        });
    }

    private static Set<String> traceIds() {
        return spans.getFinishedSpanItems().stream().map(SpanData::getTraceId).collect(Collectors.toSet());
    }

    private static List<String> traceIdsOfStatement(String sql) {
        return spans.getFinishedSpanItems().stream()
                .filter(span -> span.getAttributes().toString().contains(sql))
                .map(SpanData::getTraceId)
                .toList();
    }
}
