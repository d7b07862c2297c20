package dev.eventreceipts.outbox;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.eventreceipts.cloudevent.CloudEventWriter;
import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.Header;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.host.InvalidSetupException;
import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.outbox.Attempt.Outcome;
import dev.eventreceipts.outbox.TargetProperties.Body;
import dev.eventreceipts.outbox.TargetProperties.Target;
import dev.eventreceipts.webhook.StandardWebhooks;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.io.DefaultHttpResponseParserFactory;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.DefaultHostnameVerifier;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.impl.io.DefaultClassicHttpResponseFactory;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.reactor.ssl.SSLBufferMode;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends messages as POST requests, each attempt once: Apache's client would otherwise send again on a broken
 * connection, on 429 and on 503. For targets that are not idempotent every request has a connection of its own, so that
 * none is lost on a connection that the target closes at the same moment.
 */
final class HttpSender implements TargetWorker.Sender {

    /** Only a new connection looks up the target's name. The JVM remembers an address for another 30 seconds. */
    private static final TimeValue CONNECTION_LIFETIME = TimeValue.ofSeconds(10);

    /** The response to this thread's request, as far as it has been read. */
    private static final ThreadLocal<HttpResponse> RESPONSE = new ThreadLocal<>();

    private final Target target;
    private final JsonMapper json;
    private final Clock clock;
    private final CloseableHttpClient client;

    /** What duplicates and attempts change: all requests for a message have the same body. */
    @JsonIgnoreProperties({"messageState", "repeats", "lastRepeatedAt", "inputDiffered"})
    private interface Unchanging {}

    /** The status counts, even if the headers or the body after it are too long, invalid or lost. */
    private static final class StatusKeeper extends DefaultClassicHttpResponseFactory {

        @Override
        public ClassicHttpResponse newHttpResponse(int status, String reason) {
            ClassicHttpResponse response = super.newHttpResponse(status, reason);
            RESPONSE.set(response);
            return response;
        }
    }

    HttpSender(Target target, SslBundles sslBundles, JsonMapper json, Clock clock) {
        this.target = target;
        this.json =
                json.rebuild().addMixIn(StoredReceipt.class, Unchanging.class).build();
        this.clock = clock;
        Timeout timeout = Timeout.of(target.timeout());
        HttpClientBuilder builder = HttpClientBuilder.create()
                .useSystemProperties()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setTlsSocketStrategy(tls(target.sslBundle(), sslBundles))
                        .setConnectionFactory(ManagedHttpClientConnectionFactory.builder()
                                .responseParserFactory(new DefaultHttpResponseParserFactory(new StatusKeeper()))
                                .build())
                        .setDefaultConnectionConfig(ConnectionConfig.custom()
                                .setConnectTimeout(timeout)
                                .setSocketTimeout(timeout)
                                .setTimeToLive(CONNECTION_LIFETIME)
                                .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS)
                                .build())
                        .setMaxConnPerRoute(target.concurrency())
                        .setMaxConnTotal(target.concurrency())
                        .build())
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableCookieManagement()
                .disableContentCompression()
                .setUserAgent("event-receipts");
        if (!target.isIdempotent()) {
            builder.setConnectionReuseStrategy((request, response, context) -> false);
        }
        this.client = builder.build();
    }

    private static DefaultClientTlsStrategy tls(@Nullable String name, SslBundles bundles) {
        if (name != null && !bundles.getBundleNames().contains(name)) {
            throw new InvalidSetupException(
                    "event-receipts.targets has the ssl-bundle " + name + ", which is not in spring.ssl.bundle");
        }
        SslBundle bundle = name == null ? SslBundle.systemDefault() : bundles.getBundle(name);
        return new DefaultClientTlsStrategy(
                bundle.createSslContext(),
                bundle.getOptions().getEnabledProtocols(),
                bundle.getOptions().getCiphers(),
                SSLBufferMode.STATIC,
                HostnameVerificationPolicy.CLIENT, // the JDK's own check refuses names with an underscore
                new DefaultHostnameVerifier());
    }

    @Override
    public Attempt send(OutboxMessage message) {
        StoredReceipt receipt = message.receipt();
        Delivery delivery = toDelivery(receipt);
        byte[] body = delivery.body();
        HttpPost request = new HttpPost(target.url());
        delivery.headers().forEach(header -> request.addHeader(header.name(), header.value()));
        request.addHeader("Idempotency-Key", "\"" + receipt.id() + "\"");
        String signingKey = target.signingKey();
        if (signingKey != null) { // Standard Webhooks 1.0.0, "Signature scheme"
            long timestamp = clock.instant().getEpochSecond();
            request.addHeader("webhook-id", receipt.id());
            request.addHeader("webhook-timestamp", timestamp);
            request.addHeader(
                    "webhook-signature", StandardWebhooks.sign(signingKey, receipt.id() + "." + timestamp + ".", body));
        }
        AtomicBoolean isBegun = new AtomicBoolean();
        request.setEntity(new EntityTemplate(body.length, null, null, stream -> {
            isBegun.set(true);
            RESPONSE.remove(); // a proxy's 200 for a tunnel confirms nothing
            stream.write(body);
        }));
        // The client's own timeouts are for one read each.
        CompletableFuture<?> timer = new CompletableFuture<>()
                .completeOnTimeout(null, target.timeout().toMillis(), TimeUnit.MILLISECONDS);
        CompletableFuture<?> unused = timer.thenRun(request::cancel);
        try {
            return client.execute(
                    request,
                    response -> isBegun.get()
                            ? toAttempt(response).withAnswer(readBeginning(response.getEntity()))
                            : Attempt.unanswered(
                                    Outcome.NOT_PROCESSED, "not sent: the proxy answered " + response.getCode()));
        } catch (IOException | RuntimeException | Error e) {
            HttpResponse response = RESPONSE.get();
            if (isBegun.get() && response != null && response.getCode() >= 200) {
                return toAttempt(response);
            }
            if (timer.isDone() || e instanceof InterruptedIOException) {
                return Attempt.timedOut(isBegun.get(), target.timeout());
            }
            String why = e instanceof UnknownHostException
                    ? "unknown host"
                    : e instanceof SSLException ? "TLS failed" : "no connection";
            Outcome outcome = isBegun.get() ? Outcome.UNKNOWN : Outcome.NOT_PROCESSED;
            String text = isBegun.get() ? "sent, no answer" : "not sent: " + why;
            return Attempt.unanswered(outcome, text).causedBy(e);
        } finally {
            timer.cancel(false);
            RESPONSE.remove();
        }
    }

    private static String readBeginning(@Nullable HttpEntity body) throws IOException {
        return body == null ? "" : new String(body.getContent().readNBytes(Attempt.MAX_ANSWER), StandardCharsets.UTF_8);
    }

    private Attempt toAttempt(HttpResponse response) {
        var retryAfter = response.getFirstHeader(HttpHeaders.RETRY_AFTER);
        return Attempt.ofResponse(
                response.getCode(), retryAfter == null ? null : retryAfter.getValue(), clock.instant());
    }

    private Delivery toDelivery(StoredReceipt receipt) {
        if (target.send() == Body.RECEIPT) {
            Header type = new Header(HttpHeaders.CONTENT_TYPE, "application/json");
            return new Delivery(null, List.of(type), json.writeValueAsBytes(receipt));
        }
        ValidEvent event = receipt.event().toCloudEvent();
        boolean isUnsigned = target.signingKey() == null; // a signature covers the body only
        return isUnsigned ? CloudEventWriter.toBinaryDelivery(event) : CloudEventWriter.toDelivery(event, null);
    }
}
