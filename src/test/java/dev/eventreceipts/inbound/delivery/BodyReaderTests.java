package dev.eventreceipts.inbound.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.inbound.delivery.BodyReader.Body;
import dev.eventreceipts.support.host.HeapBudget;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.servlet.ServletInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.web.DelegatingServletInputStream;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** A request is concurrent with another one if it is made while the other one waits for a byte, or is verified. */
class BodyReaderTests {

    private static final int HEAP = 16 << 20;
    private static final ProviderDefinition GITHUB = ProviderDefinition.valueOf("github");

    private final AtomicLong seconds = new AtomicLong();
    private final InstantSource time = () -> Instant.ofEpochSecond(seconds.get());
    private final Clock clock = time.withZone(ZoneOffset.UTC);
    private final BodyReader bodies = new BodyReader(
            new DeliveryProperties(null), new DeliveryMetrics(new SimpleMeterRegistry()), clock, new HeapBudget(HEAP));

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 16_383, 16_384, 16_385, 32_768, 100_000})
    void bodyArrivesUnchanged(int size) {
        byte[] body = new byte[size];
        new Random(size).nextBytes(body);
        for (boolean isChunked : List.of(false, true)) {
            try (Body read = bodies.read(request(body, isChunked, remaining -> {}))) {
                read.admit();

                assertThat(read.bytes()).isEqualTo(body);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"20, false, 200", "100, false, 408", "100, true, 408"})
    void bodyHasADeadlineEvenIfBytesKeepArriving(int size, boolean isChunked, int status) {
        assertThat(send(request(new byte[size], isChunked, remaining -> seconds.incrementAndGet())))
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"8, 800000, false", "8, 800000, true", "100, 60000, false"})
    void oldestIncompleteUploadMakesRoomForADelivery(int uploads, int size, boolean isChunked) {
        List<Integer> statuses = new ArrayList<>();

        holdBack(uploads, size, isChunked, statuses);

        assertThat(statuses)
                .as("the delivery, then the uploads from the newest")
                .startsWith(200, 200)
                .endsWith(503);
        assertThat(send(request(800_000))).as("all memory is free again").isEqualTo(200);
    }

    private void holdBack(int uploads, int size, boolean isChunked, List<Integer> statuses) {
        if (uploads == 0) {
            statuses.add(send(request(200_000)));
            return;
        }
        statuses.add(send(request(new byte[size], isChunked, remaining -> {
            if (remaining == 1) {
                holdBack(uploads - 1, size, isChunked, statuses);
            }
        })));
    }

    @Test
    void forgedBodyReservesNoMemoryForProcessing() {
        byte[] braces = new byte[100_000];
        Arrays.fill(braces, (byte) '{');
        byte[] manyValues = Arrays.copyOf(braces, 16_000);

        int status = send(request(braces, false, remaining -> {}), () -> {
            assertThat(send(request(manyValues, false, remaining -> {}))).isEqualTo(200);
            throw new ProblemException(ProblemType.UNAUTHORIZED, "Forged.");
        });

        assertThat(status).isEqualTo(401);
        assertThat(send(request(braces, false, remaining -> {})))
                .as("if it is authentic")
                .isEqualTo(413);
    }

    /** Each of the two bodies needs more than half of the memory for processing. */
    @Test
    @SuppressWarnings("NullAway") // A ping does not reach the collaborators that are null.
    void unauthenticatedPingReservesNoMemoryForProcessing() throws IOException {
        ProducerRegistry producers = TestProducers.of("slack.secrets=made-up-secret");
        var authentication = new ProducerAuthentication(producers, null, null, null, clock, null, null, null) {
            @Override
            List<String> findSecrets(Provider provider, @Nullable String tenant) {
                return provider.secrets();
            }
        };
        var application = new GenericApplicationContext();
        application.refresh();
        var monitor = new DeliveryMonitor(null, null, null, null, null, null, new Host(application)) {
            @Override
            Instant now() {
                return clock.instant();
            }
        };
        var controller = new WebhookController(producers, authentication, null, bodies, null, monitor, clock);
        byte[] braces = new byte[16_000];
        Arrays.fill(braces, (byte) '{');
        MockHttpServletRequest ping = request(braces, false, remaining -> {});
        ping.setMethod("POST");
        ping.setQueryString("ssl_check=1");

        try (Body verified = bodies.readWebhook(request(braces, false, remaining -> {}), GITHUB)) {
            verified.admit();

            var response = controller.receiveWebhook("slack", null, ping, new MockHttpServletResponse());
            assertThat(response.getStatusCode().value()).isEqualTo(200);
        }
    }

    @Test
    void cloudEventIsTooLargeOnlyIfItsValuesDoNotFitTheHeap() {
        byte[] braces = new byte[100_000];
        Arrays.fill(braces, (byte) '{');

        try (Body dense = bodies.read(request(braces, false, remaining -> {}))) {
            assertThatThrownBy(dense::admit).hasMessageContaining("413");
        }
        try (Body text = bodies.read(request(500_000))) {
            assertThatCode(text::admit).doesNotThrowAnyException();
        }
    }

    @Test
    void bodyThatCanNeverFitIsTooLargeAndNotWorthARetry() {
        assertThat(send(request(new byte[HEAP / 7], true, remaining -> {}))).isEqualTo(413);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void bodiesThatAFilterHasReadDoNotFillTheLog(CapturedOutput log) throws IOException {
        for (int i = 0; i < 30; i++) {
            var request = new MockHttpServletRequest();
            request.setContent(new byte[1]);
            request.getReader();
            assertThat(send(request)).isEqualTo(500);
        }

        assertThat(log.getAll().lines().filter(line -> line.contains("has read its body")))
                .hasSizeBetween(1, 15);
    }

    private int send(MockHttpServletRequest request) {
        return send(request, () -> {});
    }

    private int send(MockHttpServletRequest request, Runnable verify) {
        try (Body body = bodies.readWebhook(request, GITHUB)) {
            verify.run();
            body.admit();
            return 200;
        } catch (ProblemException e) {
            return e.getBody().getStatus();
        }
    }

    private static MockHttpServletRequest request(int size) {
        return request(new byte[size], false, remaining -> {});
    }

    /** @param beforeRead gets the number of remaining bytes. The last hundred arrive one by one */
    private static MockHttpServletRequest request(byte[] body, boolean isChunked, IntConsumer beforeRead) {
        var bytes = new ByteArrayInputStream(body);
        return new MockHttpServletRequest() {
            @Override
            public long getContentLengthLong() {
                return isChunked ? -1 : body.length;
            }

            @Override
            public ServletInputStream getInputStream() {
                return new DelegatingServletInputStream(bytes) {
                    @Override
                    public int read(byte[] buffer, int offset, int length) {
                        beforeRead.accept(bytes.available());
                        return bytes.read(buffer, offset, Math.min(length, Math.max(1, bytes.available() - 100)));
                    }
                };
            }
        };
    }
}
