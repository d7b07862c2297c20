package dev.eventreceipts.inbound.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.provider.EndpointVerification;
import dev.eventreceipts.core.provider.IncomingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.traffic.GapCause;
import dev.eventreceipts.inbound.delivery.BodyReader.Body;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Clock;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.RestController;

/**
 * Receives the webhooks of providers. Every stored event is answered 200, even a rejected one, because a provider
 * cannot correct a contract and disables an endpoint after repeated errors.
 */
@Hidden // deliveries.yaml describes these operations.
@RestController
class WebhookController {

    /**
     * The URL that a request was sent to, with the secrets that are valid there.
     *
     * @param tenant null for the provider's own URL
     */
    private record Endpoint(Provider provider, @Nullable String tenant, List<String> secrets) {

        ProviderDefinition definition() {
            return provider.definition();
        }

        @Nullable
        String url() {
            return provider.urlOf(tenant);
        }

        /** Omits the secrets, so that they cannot appear in a log. */
        @Override
        public String toString() {
            return provider.sourceOf(tenant);
        }
    }

    private final ProducerRegistry producers;
    private final ProducerAuthentication authentication;
    private final WebhookService webhooks;
    private final BodyReader bodies;
    private final OversizedWebhookRecorder oversized;
    private final DeliveryMonitor monitor;
    private final Clock clock;

    WebhookController(
            ProducerRegistry producers,
            ProducerAuthentication authentication,
            WebhookService webhooks,
            BodyReader bodies,
            OversizedWebhookRecorder oversized,
            DeliveryMonitor monitor,
            Clock clock) {
        this.producers = producers;
        this.authentication = authentication;
        this.webhooks = webhooks;
        this.bodies = bodies;
        this.oversized = oversized;
        this.monitor = monitor;
        this.clock = clock;
    }

    @RequestMapping(
            path = {"/webhooks/{producer}", "/webhooks/{producer}/{tenant}"},
            method = {RequestMethod.POST, RequestMethod.GET})
    ResponseEntity<Object> receiveWebhook(
            @PathVariable("producer") String name,
            @PathVariable(name = "tenant", required = false) @Nullable String tenant,
            HttpServletRequest request,
            HttpServletResponse servletResponse) {
        Instant arrivedAt = monitor.now();
        Provider provider = findProvider(name, tenant, request);
        if (request.getMethod().equals("HEAD")) { // Some providers check that the URL exists.
            return ResponseEntity.ok().build();
        }
        var endpoint = new Endpoint(provider, tenant, authentication.findSecrets(provider, tenant));
        // A handshake may echo unauthenticated input. The header is set here, so that errors have it too.
        servletResponse.setHeader("X-Content-Type-Options", "nosniff");
        try {
            return readAndProcess(endpoint, request, arrivedAt);
        } catch (DatabaseUnavailableException e) {
            webhooks.onNotStored(provider, GapCause.DATABASE_UNAVAILABLE, arrivedAt);
            throw e;
        } catch (ProblemException e) {
            if (e.getBody().getStatus() == ProblemType.EVENT_TOO_LARGE.status()) {
                oversized.store(provider, request.getContentLengthLong());
            }
            throw e;
        }
    }

    private Provider findProvider(String name, @Nullable String tenant, HttpServletRequest request) {
        Provider provider = producers
                .findProvider(name)
                .filter(Provider::hasCredentials)
                .orElseThrow(
                        () -> new ProblemException(
                                ProblemType.NOT_FOUND,
                                "The path must end in the name of a producer that is configured with a webhook, and with secrets or tokens."));
        DeliveryMetrics.setProducer(request, provider.name());
        ProblemType.NOT_FOUND.throwIf(
                tenant != null && !provider.hasTenants(),
                "The path must end in the name of this producer, which has no tenants.");
        return provider;
    }

    private ResponseEntity<Object> readAndProcess(Endpoint endpoint, HttpServletRequest request, Instant arrivedAt) {
        try (Body body = bodies.readWebhook(request, endpoint.definition())) {
            var webhook =
                    new IncomingWebhook(request::getHeader, request.getQueryString(), endpoint.url(), body.bytes());
            ResponseEntity<Object> handshake = answerHandshake(endpoint, request, webhook);
            if (handshake != null) { // A handshake may be unauthenticated, so it gets no memory for processing.
                return handshake;
            }
            authentication.verifyWebhook(endpoint.provider(), endpoint.tenant(), endpoint.secrets(), request, webhook);
            ProblemType.NOT_FOUND.throwIf(!request.getMethod().equals("POST"), "Send webhooks with POST.");
            try {
                body.admit();
                return process(endpoint, request, webhook);
            } catch (ProblemException e) {
                // Reports the webhook as not stored, which may open an incident. This is done only after
                // authentication, so that a forged request cannot open an incident by causing one of these errors.
                int status = e.getBody().getStatus();
                if (status == ProblemType.OVERLOADED.status()) {
                    webhooks.onNotStored(endpoint.provider(), GapCause.OVERLOADED, arrivedAt);
                } else if (status == HttpStatus.TOO_MANY_REQUESTS.value()) {
                    webhooks.onNotStored(endpoint.provider(), GapCause.RATE_EXCEEDED, arrivedAt);
                }
                throw e;
            }
        }
    }

    /** The response to a ping, or to a provider's request to verify the endpoint; null for any other request. */
    private @Nullable ResponseEntity<Object> answerHandshake(
            Endpoint endpoint, HttpServletRequest request, IncomingWebhook webhook) {
        ProviderDefinition definition = endpoint.definition();
        if (definition.isPing(webhook)) {
            return ResponseEntity.ok().build();
        }
        byte[] answer = definition.answerVerification(
                request.getMethod(),
                webhook,
                endpoint.secrets(),
                endpoint.provider().verifyToken(),
                clock.instant());
        if (answer == null) {
            return null;
        }
        EndpointVerification verification = Objects.requireNonNull(definition.verification());
        return ResponseEntity.status(verification.status())
                .contentType(verification.isJson() ? MediaType.APPLICATION_JSON : MediaType.TEXT_PLAIN)
                .body(answer);
    }

    private ResponseEntity<Object> process(Endpoint endpoint, HttpServletRequest request, IncomingWebhook webhook) {
        ProviderDefinition definition = endpoint.definition();
        ProblemType.MALFORMED_EVENT.throwIf(
                definition.isVerification("POST", webhook),
                "This verification request has a wrong token, or lacks a value that its answer needs.");
        bodies.checkNumberOfEvents(definition.splitter().countEvents(webhook));

        TraceContext trace = TraceContext.read(request::getHeader);
        List<RecordingResult> results = webhooks.receive(
                endpoint.provider(), endpoint.tenant(), endpoint.secrets(), webhook, readHeaders(request), trace);

        ProviderDefinition.Answer expected = definition.answerTo(webhook);
        if (expected == null || Preferences.from(request).wantsFullResponse()) {
            return DeliveryResponseFactory.respondToWebhook(results);
        }
        return ResponseEntity.ok()
                .header(HttpHeaders.CONTENT_TYPE, expected.contentType())
                .body(expected.body().getBytes(UTF_8));
    }

    private static Map<String, List<String>> readHeaders(HttpServletRequest request) {
        Map<String, List<String>> headers = new LinkedCaseInsensitiveMap<>(Locale.ROOT);
        for (String name : Collections.list(request.getHeaderNames())) {
            headers.put(name, Collections.list(request.getHeaders(name)));
        }
        return headers;
    }
}
