package dev.eventreceipts.inbound.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.ledger.Outcome;
import dev.eventreceipts.core.producer.Producers;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.provider.EndpointVerification;
import dev.eventreceipts.core.provider.IncomingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.security.SecurityRequirement;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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
@RestController
class WebhookController {

    private final Producers producers;
    private final ProducerAuthentication authentication;
    private final WebhookService webhooks;
    private final BodyReader bodies;
    private final OversizedWebhooks oversized;
    private final Clock clock;

    WebhookController(
            Producers producers,
            ProducerAuthentication authentication,
            WebhookService webhooks,
            BodyReader bodies,
            OversizedWebhooks oversized,
            Clock clock) {
        this.producers = producers;
        this.authentication = authentication;
        this.webhooks = webhooks;
        this.bodies = bodies;
        this.oversized = oversized;
        this.clock = clock;
    }

    @Operation(
            summary = "Receives a provider's webhook, or answers its verification request",
            description =
                    "200 if the webhook is recorded, a duplicate, or rejected and stored; the body has the state.",
            security = @SecurityRequirement(name = "producer"))
    @RequestMapping(
            path = {"/webhooks/{producer}", "/webhooks/{producer}/{tenant}"},
            method = {RequestMethod.POST, RequestMethod.GET})
    ResponseEntity<Object> receiveWebhook(
            @PathVariable("producer") String name,
            @PathVariable(name = "tenant", required = false) @Nullable String tenant,
            HttpServletRequest request) {
        Provider provider = producers
                .findProvider(name)
                .orElseThrow(() -> new ProblemException(
                        ProblemType.NOT_FOUND,
                        "The path must end in the name of a producer that is configured with a webhook."));
        DeliveryMetrics.setProducer(request, provider.name());
        ProblemType.NOT_FOUND.throwIf(
                tenant != null && !provider.hasTenants(),
                "The path must end in the name of this producer, which has no tenants.");
        if (request.getMethod().equals("HEAD")) { // some providers check that the address exists
            return ResponseEntity.ok().build();
        }
        List<String> secrets = authentication.findSecrets(provider, tenant);
        var isVerified = new AtomicBoolean();
        try {
            return bodies.readWebhook(
                    request,
                    provider.definition(),
                    body -> verify(provider, tenant, secrets, request, body, isVerified));
        } catch (DatabaseUnavailableException e) {
            webhooks.noteNotStored(provider, HttpStatus.SERVICE_UNAVAILABLE.value());
            throw e;
        } catch (ProblemException e) {
            int status = e.getBody().getStatus();
            boolean asksForRetry =
                    status == HttpStatus.SERVICE_UNAVAILABLE.value() || status == HttpStatus.TOO_MANY_REQUESTS.value();
            if (asksForRetry && isVerified.get()) {
                webhooks.noteNotStored(provider, status);
            } else if (status == ProblemType.EVENT_TOO_LARGE.status()) {
                oversized.store(provider, request.getContentLengthLong());
            }
            throw e;
        }
    }

    /** Returns the step that answers the request, and sets {@code isVerified} if it is an authentic webhook. */
    private Supplier<ResponseEntity<Object>> verify(
            Provider provider,
            @Nullable String tenant,
            List<String> secrets,
            HttpServletRequest request,
            byte[] body,
            AtomicBoolean isVerified) {
        ProviderDefinition webhook = provider.definition();
        var received = new IncomingWebhook(request::getHeader, request.getQueryString(), provider.urlOf(tenant), body);
        if (webhook.isPing(received)) {
            return () -> ResponseEntity.ok().build();
        }
        byte[] answer = webhook.answerVerification(
                request.getMethod(), received, secrets, provider.verifyToken(), clock.instant());
        if (answer != null) {
            EndpointVerification verification = Objects.requireNonNull(webhook.verification());
            return () -> ResponseEntity.status(verification.status())
                    .contentType(verification.isJson() ? MediaType.APPLICATION_JSON : MediaType.TEXT_PLAIN)
                    .header("X-Content-Type-Options", "nosniff") // The body may echo unauthenticated input.
                    .body(answer);
        }
        authentication.verifyWebhook(provider, secrets, request, received);
        ProblemType.NOT_FOUND.throwIf(!request.getMethod().equals("POST"), "Send webhooks with POST.");
        isVerified.set(true);
        return () -> receive(provider, tenant, secrets, request, received);
    }

    private ResponseEntity<Object> receive(
            Provider provider,
            @Nullable String tenant,
            List<String> secrets,
            HttpServletRequest request,
            IncomingWebhook received) {
        ProviderDefinition webhook = provider.definition();
        ProblemType.MALFORMED_EVENT.throwIf(
                webhook.isVerification("POST", received),
                "This verification request has a wrong token, or lacks a value that its answer needs.");
        bodies.checkNumberOfEvents(webhook.splitter().countEvents(received));
        List<Outcome> outcomes = webhooks.receive(
                provider, tenant, secrets, received, readHeaders(request), TraceContext.read(request::getHeader));
        ProviderDefinition.Answer expected = webhook.findAnswer(received);
        if (expected == null || Preferences.from(request).wantsFullResponse()) {
            return DeliveryResponses.respondToWebhook(outcomes);
        }
        return ResponseEntity.ok()
                .contentType(MediaType.valueOf(expected.contentType()))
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
