package dev.eventreceipts.core.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class TraceIntegrationTests {

    private static final String PRODUCERS_SPAN = "00f067aa0ba902b7";

    private static final List<SpanData> SPANS = new CopyOnWriteArrayList<>();

    /** The headers of the target's requests, by the id of the event. */
    private static final Map<String, List<Headers>> REQUESTS = new ConcurrentHashMap<>();

    /** The logging context of the listener and its current span, by the id of the event. */
    private static final Map<String, Map<String, String>> CALLS = new ConcurrentHashMap<>();

    static class Exporter implements SpanExporter {

        @Override
        public CompletableResultCode export(Collection<SpanData> spans) {
            SPANS.addAll(spans);
            return flush();
        }

        @Override
        public CompletableResultCode flush() {
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode shutdown() {
            return flush();
        }
    }

    static class Stock {

        record Order(String orderId) {}

        @WebhookListener(id = "stock", type = "order.packed")
        void on(Order order) {
            MDC.put("current", Span.current().getSpanContext().getSpanId());
            CALLS.put(MDC.get("eventId"), MDC.getCopyOfContextMap());
        }
    }

    /** A receiver whose target fails the first attempt of each event whose id begins with {@code retry}. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {

        private WebServer target;
        private RunningReceiver running;
        private Path contracts;
        ReceiverClient receiver;

        abstract RunningReceiver start(List<String> settings) throws IOException;

        @BeforeAll
        void start(@TempDir Path directory) throws IOException {
            target = new WebServer(exchange -> {
                String id = exchange.getRequestHeaders().getFirst("ce-id");
                List<Headers> requests = REQUESTS.computeIfAbsent(id, key -> new CopyOnWriteArrayList<>());
                requests.add(exchange.getRequestHeaders());
                WebServer.answer(id.startsWith("retry") && requests.size() == 1 ? 500 : 204)
                        .handle(exchange);
            });
            contracts = directory;
            Files.writeString(contracts.resolve("billing.yaml"), contract("billing", ReceiverClient.TYPE));
            running = start(new ArrayList<>(List.of(
                    "--event-receipts.contracts=" + contracts,
                    "--event-receipts.targets.billing.url=" + target.url(),
                    "--event-receipts.targets.billing.idempotent=true")));
            receiver = running.client();
        }

        @AfterAll
        void stop() {
            running.close();
            target.close();
        }

        private static String contract(String id, String type) {
            return "{ id: %s, types: [%s], reads: [{ field: orderId, type: string }], deliver-to: billing }"
                    .formatted(id, type);
        }

        void addConsumer(String id, String type) throws IOException {
            Files.writeString(contracts.resolve(id + ".yaml"), contract(id, type));
            ContractDirectory.reload(running.bean(ContractRegistry.class));
        }

        /** @param more names and values of headers */
        ReceiverClient.Response deliver(String id, String... more) {
            Map<String, String> headers = ReceiverClient.headers(id);
            for (int i = 0; i < more.length; i += 2) {
                headers.put(more[i], more[i + 1]);
            }
            return receiver.post("/events", headers, ReceiverClient.data(1, "paid"));
        }

        @Test
        void targetGetsTheTraceAndItsStateButNoBaggage() {
            String id = ReceiverClient.newId();
            String trace = newTrace();
            deliver(id, "traceparent", parent(trace), "tracestate", "shop=7", "baggage", "user=ann");

            Headers request = awaitRequests(id, 1).get(0);
            assertThat(request.get("traceparent")).singleElement().asString().contains(trace);
            assertThat(request.getFirst("tracestate")).isEqualTo("shop=7");
            assertThat(request.getFirst("baggage")).isNull();
        }

        @Test
        void eventsOfABatchFollowTheirExtensionOrElseTheHeader() {
            String own = ReceiverClient.newId();
            String other = ReceiverClient.newId();
            String producers = newTrace();
            String brokers = newTrace();
            String event = """
                    {"specversion":"1.0","source":"%s","type":"%s","subject":"order-104","data":%s,""".formatted(ReceiverClient.SOURCE, ReceiverClient.TYPE, ReceiverClient.data(1, "paid"));
            receiver.post(
                    "/events",
                    Map.of("Content-Type", "application/cloudevents-batch+json", "traceparent", parent(brokers)),
                    """
                    [%s"id":"%s","traceparent":"%s"}, %s"id":"%s"}]""".formatted(event, own, parent(producers), event, other));

            Headers request = awaitRequests(own, 1).get(0);
            assertThat(request.getFirst("traceparent")).contains(producers);
            assertThat(request.getFirst("ce-traceparent")).isEqualTo(parent(producers));
            assertThat(awaitRequests(other, 1).get(0).getFirst("traceparent")).contains(brokers);
        }

        @Test
        void replayOfRecordedEventsContinuesTheirTraces() throws IOException {
            String id = ReceiverClient.newId();
            String trace = newTrace();
            addConsumer("first", "order.sent");
            deliver(id, "traceparent", parent(trace), "ce-type", "order.sent");
            addConsumer("second", "order.sent");

            receiver.postJson("/replays", """
                    {"events": {"consumer": "second"}, "operator": "ann"}""");

            assertThat(awaitRequests(id, 2))
                    .allMatch(request -> request.getFirst("traceparent").contains(trace));
        }

        @Test
        void invalidDeliveryInAnotherTraceIsTheSameRejection() {
            String id = ReceiverClient.newId();
            deliver(id, "ce-time", "never", "traceparent", parent(newTrace()));
            deliver(id, "ce-time", "never", "traceparent", parent(newTrace()));

            assertThat(receiver.items("/rejections", id)).hasSize(1);
        }

        @Test
        void listenerHasEventConsumerAndTraceInItsLoggingContext() {
            String id = ReceiverClient.newId();
            String trace = newTrace();
            deliver(id, "ce-type", "order.packed", "traceparent", parent(trace));

            assertThat(awaitCall(id))
                    .containsEntry("eventSource", ReceiverClient.SOURCE)
                    .containsEntry("schemaVersion", "1")
                    .containsEntry("consumer", "stock")
                    .containsEntry("traceId", trace);
        }
    }

    @Nested
    class WithoutExport extends Cases {

        @Override
        RunningReceiver start(List<String> settings) {
            settings.add("--spring.main.sources=" + Stock.class.getName());
            return RunningReceiver.start(OnH2.Database.newDatabase(), settings.toArray(String[]::new));
        }

        @Test
        void producersTraceparentIsPassedOnUnchangedAndAFailedAttemptIsLoggedWithIt(CapturedOutput output) {
            String id = "retry-" + ReceiverClient.newId();
            String trace = newTrace();
            deliver(id, "traceparent", parent(trace));

            assertThat(awaitRequests(id, 2))
                    .extracting(request -> request.getFirst("traceparent"))
                    .containsOnly(parent(trace));
            assertThat(output.getOut().lines().filter(line -> line.contains("eventId=" + id)))
                    .singleElement()
                    .asString()
                    .contains("consumer=billing", "traceId=" + trace, "Attempt 1 to deliver to billing: status 500");
        }

        @Test
        void loggerThatTheManualNamesShowsEachDeliveryWithItsSourceIdAndVersion(CapturedOutput output) {
            String logger = "dev.eventreceipts.inbound.delivery.DeliverySpan";
            String id = ReceiverClient.newId();
            LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
            logging.setLogLevel(logger, LogLevel.DEBUG);
            try {
                receiver.post("/events", ReceiverClient.headers(id), ReceiverClient.data(7, "paid"));
            } finally {
                logging.setLogLevel(logger, null);
            }

            assertThat(Project.file("src/docs/monitoring.md")).content().contains(logger);
            assertThat(output.getOut().lines().filter(line -> line.contains("eventId=" + id)))
                    .singleElement()
                    .asString()
                    .contains("eventSource=" + ReceiverClient.SOURCE, "schemaVersion=7", "schema-version-not-accepted");
        }

        @ParameterizedTest
        @ValueSource(strings = {"", "00-x-y-z", "00-00000000000000000000000000000000-00f067aa0ba902b7-01"})
        void invalidTraceparentIsIgnored(String traceparent) {
            String id = ReceiverClient.newId();

            assertThat(deliver(id, "traceparent", traceparent).status()).isEqualTo(201);
            assertThat(awaitRequests(id, 1).get(0).getFirst("traceparent")).isNull();
        }
    }

    @Nested
    class WithExport extends Cases {

        private final List<String> exported = new CopyOnWriteArrayList<>();
        private WebServer collector;

        @Override
        RunningReceiver start(List<String> settings) throws IOException {
            collector = new WebServer(exchange -> {
                exported.add(HexFormat.of().formatHex(exchange.getRequestBody().readAllBytes()));
                WebServer.answer(200).handle(exchange);
            });
            settings.addAll(List.of(
                    "--spring.main.sources=" + Stock.class.getName() + "," + Exporter.class.getName(),
                    "--management.opentelemetry.tracing.export.otlp.endpoint=" + collector.url() + "/v1/traces",
                    "--management.opentelemetry.tracing.export.schedule-delay=50ms",
                    "--management.tracing.sampling.probability=1"));
            return RunningReceiver.start(PostgresServer.newDatabase(), settings.toArray(String[]::new));
        }

        @AfterAll
        void stopCollector() {
            collector.close();
        }

        @Test
        void oneTraceLeadsFromProducerToTargetOverAReplayAndARetry() throws IOException {
            String id = "retry-" + ReceiverClient.newId();
            String trace = newTrace();
            var response = deliver(id, "traceparent", parent(trace), "ce-type", "order.paid");
            assertThat(response.status()).isEqualTo(422);
            addConsumer("payments", "order.paid");

            String rejection =
                    receiver.items("/rejections", id).get(0).path("id").asString();
            receiver.postJson("/rejections/" + rejection + "/replay", "{}");

            List<Headers> requests = awaitRequests(id, 2);
            List<SpanData> spans = awaitSpans(trace, 6);
            assertThat(requests)
                    .extracting(
                            request -> pathTo(request.getFirst("traceparent").split("-")[2], spans))
                    .containsExactly(
                            PRODUCERS_SPAN + " > delivery (failed) > record > attempt (failed) > send",
                            PRODUCERS_SPAN + " > delivery (failed) > record > attempt > send");
            assertThat(spans)
                    .filteredOn(span -> span.getName().endsWith("attempt"))
                    .allSatisfy(span ->
                            assertThat(span.getAttributes().asMap().values()).contains(id, "payments", "billing"));
            String name = HexFormat.of().formatHex("event_receipts.send".getBytes(StandardCharsets.UTF_8));
            await().untilAsserted(() -> assertThat(String.join("", exported)).contains(trace, name));
        }

        /** Prometheus 2.42 drops a scrape that has an exemplar on any other series. */
        @Test
        void onlyBucketsAndCountersHaveExemplars() {
            deliver(ReceiverClient.newId());
            var scrape = receiver.request("/actuator/prometheus")
                    .header("Accept", "application/openmetrics-text;version=1.0.0")
                    .build();

            await().untilAsserted(() -> assertThat(receiver.send(scrape).text().lines())
                    .filteredOn(line -> line.contains("trace_id="))
                    .anyMatch(line -> line.startsWith("event_receipts_outbox_attempts_seconds_bucket"))
                    .allMatch(line -> line.matches("\\w+_(bucket|total)\\b.*")));
        }

        @Test
        void listenerRunsInTheSpanOfItsAttempt() {
            String id = ReceiverClient.newId();
            String trace = newTrace();
            deliver(id, "ce-type", "order.packed", "ce-traceparent", parent(trace));

            assertThat(pathTo(awaitCall(id).get("current"), awaitSpans(trace, 3)))
                    .isEqualTo(PRODUCERS_SPAN + " > delivery > record > attempt");
        }

        @Test
        void eventWithoutATraceBeginsOneAndPollingMakesNoSpans() {
            receiver.get("/actuator/health/readiness");
            receiver.get("/actuator/prometheus");
            String id = ReceiverClient.newId();
            deliver(id);

            awaitSpans(awaitRequests(id, 1).get(0).getFirst("traceparent").split("-")[1], 4);
            assertThat(SPANS)
                    .extracting(SpanData::getName)
                    .allMatch(name -> name.matches("event_receipts\\..*|http \\w+ /(rejections|replays).*"));
        }
    }

    private static String newTrace() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    private static String parent(String trace) {
        return "00-" + trace + "-" + PRODUCERS_SPAN + "-01";
    }

    private static List<Headers> awaitRequests(String id, int count) {
        return await().until(() -> REQUESTS.getOrDefault(id, List.of()), requests -> requests.size() == count);
    }

    private static Map<String, String> awaitCall(String id) {
        return await().until(() -> CALLS.getOrDefault(id, Map.of()), call -> !call.isEmpty());
    }

    private static List<SpanData> awaitSpans(String trace, int count) {
        return await().until(
                        () -> SPANS.stream()
                                .filter(span -> span.getTraceId().equals(trace))
                                .toList(),
                        spans -> spans.size() == count);
    }

    /** The names of a span's ancestors and its own, after the id of the first one that is not among these. */
    private static String pathTo(String id, List<SpanData> spans) {
        for (SpanData span : spans) {
            if (span.getSpanId().equals(id)) {
                String name = span.getName().replace(EventSpan.PREFIX, "");
                boolean hasFailed = span.getStatus().getStatusCode() == StatusCode.ERROR;
                return pathTo(span.getParentSpanId(), spans) + " > " + name + (hasFailed ? " (failed)" : "");
            }
        }
        return id;
    }
}
