package dev.eventreceipts.outbound.sender;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.core.message.Encoding;
import io.cloudevents.http.HttpMessageFactory;
import io.cloudevents.jackson.JsonFormat;
import io.cloudevents.spring.mvc.CloudEventHttpMessageConverter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpStatus;
import org.springframework.web.client.RestClient;

/** The CloudEvents SDK for Java sends events in both modes, and reads what the targets get. */
@Tag("slow")
class CloudEventsSdkIntegrationTests {

    private static final Map<String, CloudEvent> delivered = new ConcurrentHashMap<>();

    private static HttpServer service;
    private static RunningReceiver running;

    @BeforeAll
    static void start(@TempDir Path contracts) throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            CloudEvent event = HttpMessageFactory.createReaderFromMultimap(exchange.getRequestHeaders(), body)
                    .toEvent();
            delivered.put(event.getId(), event);
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        service.start();
        for (String name : List.of("plain", "signed")) {
            Files.writeString(
                    contracts.resolve(name + ".yaml"), "{ id: %1$s, types: [%1$s], deliver-to: %1$s }".formatted(name));
        }
        String url = "http://127.0.0.1:" + service.getAddress().getPort();
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--event-receipts.contracts=" + contracts,
                "--event-receipts.targets.plain.url=" + url,
                "--event-receipts.targets.plain.idempotent=true",
                "--event-receipts.targets.signed.url=" + url,
                "--event-receipts.targets.signed.idempotent=true",
                "--event-receipts.targets.signed.signing-key=whsec_" + "madeUp00".repeat(5));
    }

    @AfterAll
    static void stop() {
        running.close();
        service.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"application/json, {\"amount\":10}", "text/plain, Käse", "application/octet-stream, abc", ","})
    void eventIsDeliveredUnchangedAndIsADuplicateInBothModes(String contentType, String data) {
        for (Encoding mode : Encoding.values()) {
            CloudEvent event = data == null
                    ? newEvent().build()
                    : newEvent().withData(contentType, data.getBytes(UTF_8)).build();

            assertThat(deliver(event, mode)).isEqualTo(event);
            assertThat(send(event, Encoding.BINARY)).isEqualTo("200 duplicate-or-replay-suppressed");
            assertThat(send(event, Encoding.STRUCTURED)).isEqualTo("200 duplicate-or-replay-suppressed");
        }
    }

    @ParameterizedTest
    @EnumSource
    void subjectWithAPercentSignReachesTheTarget(Encoding mode) {
        CloudEvent signed =
                newEvent().withType("signed").withSubject("sale 50%.pdf").build();
        CloudEvent plain = newEvent().withSubject("sale 50%.pdf").build();

        assertThat(deliver(signed, mode)).isEqualTo(signed);
        // The SDK does not decode the headers of binary mode.
        assertThat(deliver(plain, mode).getSubject()).isEqualTo("sale%2050%25.pdf");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/cloudevents+json",
                "application/CloudEvents+json; charset=utf-8",
                "application/cloudevents+protobuf"
            })
    void envelopeInTheDataDoesNotReplaceTheEvent(String contentType) {
        CloudEvent forged = newEvent().withSource(URI.create("urn:payments")).build();
        byte[] envelope = new JsonFormat().serialize(forged);
        CloudEvent event = newEvent()
                .withId(forged.getId())
                .withData(contentType, envelope)
                .build();

        CloudEvent read = deliver(event, Encoding.STRUCTURED);

        assertThat(read.getSource()).hasToString("urn:shop");
        assertThat(read.getDataContentType()).isEqualTo(contentType);
        assertThat(read.getData().toBytes()).isEqualTo(envelope);
    }

    @Test
    void restClientSendsItsHeadersOnlyIfItBuffersTheBody() {
        CloudEvent event =
                newEvent().withData("application/json", "{}".getBytes(UTF_8)).build();
        RestClient.Builder builder = RestClient.builder().baseUrl("http://localhost:" + running.port());
        RestClient unbuffered = builder.clone()
                .configureMessageConverters(
                        converters -> converters.addCustomConverter(new CloudEventHttpMessageConverter()))
                .build();

        RestClient shop = builder.configureMessageConverters(
                        converters -> converters.addCustomConverter(new CloudEventHttpMessageConverter()))
                .bufferContent((uri, method) -> true)
                .build();

        assertThatThrownBy(() ->
                        unbuffered.post().uri("/events").body(event).retrieve().toBodilessEntity())
                .hasMessageContainingAll("400", "No header that begins with ce- has arrived", "bufferContent");
        assertThat(shop.post()
                        .uri("/events")
                        .body(event)
                        .retrieve()
                        .toBodilessEntity()
                        .getStatusCode())
                .isEqualTo(HttpStatus.CREATED);
    }

    private static CloudEventBuilder newEvent() {
        return CloudEventBuilder.v1()
                .withId(ReceiverClient.newId())
                .withSource(URI.create("urn:shop"))
                .withType("plain");
    }

    /** Returns the event as the target has read it. */
    private static CloudEvent deliver(CloudEvent event, Encoding mode) {
        assertThat(send(event, mode)).isEqualTo("201 effect-recorded");
        await().until(() -> delivered.containsKey(event.getId()));
        return delivered.get(event.getId());
    }

    private static String send(CloudEvent event, Encoding mode) {
        Map<String, String> headers = new HashMap<>();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        var writer = HttpMessageFactory.createWriter(
                headers::put, bytes -> body.writeBytes(bytes == null ? new byte[0] : bytes));
        if (mode == Encoding.BINARY) {
            writer.writeBinary(event);
        } else {
            writer.writeStructured(event, new JsonFormat());
        }
        return running.client().post("/events", headers, body.toByteArray()).line();
    }
}
