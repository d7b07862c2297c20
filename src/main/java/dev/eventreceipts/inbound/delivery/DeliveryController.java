package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.traffic.GapCause;
import dev.eventreceipts.inbound.delivery.BodyReader.Body;
import dev.eventreceipts.inbound.delivery.ProducerAuthentication.PendingSender;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;
import tools.jackson.databind.json.JsonMapper;

/**
 * Receives events in binary, structured and batched mode. Reads the raw request: message converters would reject media
 * types on their own and negotiate by {@code Accept}.
 */
@Hidden // deliveries.yaml describes these operations.
@RestController
class DeliveryController {

    private final ProducerRegistry producers;
    private final ProducerAuthentication authentication;
    private final RateLimiter rateLimits;
    private final DeliveryService deliveries;
    private final DeliveryMonitor monitor;
    private final BodyReader bodies;
    private final JsonMapper mapper;

    DeliveryController(
            ProducerRegistry producers,
            ProducerAuthentication authentication,
            RateLimiter rateLimits,
            DeliveryService deliveries,
            DeliveryMonitor monitor,
            BodyReader bodies,
            JsonMapper mapper) {
        this.producers = producers;
        this.authentication = authentication;
        this.rateLimits = rateLimits;
        this.deliveries = deliveries;
        this.monitor = monitor;
        this.bodies = bodies;
        this.mapper = mapper;
    }

    @PostMapping("/events")
    void receive(HttpServletRequest request, HttpServletResponse out) throws IOException {
        Instant arrivedAt = monitor.now();
        PendingSender sender = authentication.checkHeaders(request);
        try {
            DeliveryResponseFactory.Response response = readAndProcess(request, sender, arrivedAt);
            write(response, Preferences.from(request), out);
        } catch (ProblemException e) {
            if (e.getBody().getStatus() == ProblemType.EVENT_TOO_LARGE.status()) {
                monitor.noteNotStored(
                        sender.tokenOwner(),
                        GapCause.TOO_LARGE,
                        arrivedAt,
                        "413. " + e.getBody().getDetail());
            }
            throw e;
        }
    }

    private DeliveryResponseFactory.Response readAndProcess(
            HttpServletRequest request, PendingSender sender, Instant arrivedAt) {
        try (Body body = bodies.read(request)) {
            String producer = sender.verify(body.bytes());
            DeliveryMetrics.setProducer(request, producer);
            body.admit();
            return process(toDelivery(producer, request, body.bytes()), arrivedAt);
        }
    }

    private DeliveryResponseFactory.Response process(Delivery delivery, Instant arrivedAt) {
        String producer = delivery.producer();
        DeliveryService.Result result =
                deliveries.process(delivery, arrivedAt, events -> rateLimits.consume(producer, events));
        if (producers.acknowledgesRejected(producer) && result.isRejectedAndStored()) {
            return DeliveryResponseFactory.acknowledge(result);
        }
        return DeliveryResponseFactory.respond(result);
    }

    private void write(DeliveryResponseFactory.Response response, Preferences preferences, HttpServletResponse out)
            throws IOException {
        boolean mayOmitBody = response.status() == 200 || response.status() == 201;
        if (mayOmitBody && preferences.wantsNoBody()) {
            if (preferences.wantsMinimalResponse()) {
                out.setHeader("Preference-Applied", "return=minimal");
            }
            // A response without a body must be 201 or 204, not 200 (CloudEvents webhooks 1.0.2 section 2.2).
            response.withoutBody(response.status() == 200 ? 204 : 201).writeTo(out, mapper);
        } else {
            response.writeTo(out, mapper);
        }
    }

    /**
     * Answers {@code POST /} with 405 and the correct URLs. The status is not 404, because Dapr drops an event after a
     * 404. This is a router function, because a {@code @PostMapping} would hide the redirect from {@code GET /} to the
     * console.
     */
    @Bean
    static RouterFunction<ServerResponse> explainPostToRoot() {
        return RouterFunctions.route(
                request -> ProducerAuthentication.isPostToRoot(request.servletRequest()), request -> {
                    String detail = "Send CloudEvents to %s, and the webhooks of a provider to %s."
                            .formatted(Links.to("/events"), Links.to("/webhooks/<producer>"));
                    return ServerResponse.status(HttpStatus.METHOD_NOT_ALLOWED)
                            .allow(HttpMethod.GET, HttpMethod.HEAD)
                            .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                            .body(ProblemDetail.forStatusAndDetail(HttpStatus.METHOD_NOT_ALLOWED, detail));
                });
    }

    /**
     * Answers the validation handshake of CloudEvents webhooks. The URL in {@code WebHook-Request-Callback} is neither
     * called nor logged, because anybody can send this request.
     */
    @RequestMapping(path = "/events", method = RequestMethod.OPTIONS)
    ResponseEntity<Void> validate(
            HttpServletRequest request, // Allows any query, which may contain the sender's token.
            @RequestHeader(name = "WebHook-Request-Origin", required = false) @Nullable String origin) {
        // Azure Event Grid sends this handshake. The response headers grant the permission, not the status
        // (CloudEvents webhooks 1.0.2 section 4).
        ResponseEntity.HeadersBuilder<?> response = ResponseEntity.ok().header(HttpHeaders.ALLOW, "POST, OPTIONS");
        Producer producer =
                origin == null ? null : producers.findByOrigin(origin).orElse(null);
        if (origin != null && producer != null) {
            response.header("WebHook-Allowed-Origin", origin);
            response.header(
                    "WebHook-Allowed-Rate", Objects.toString(producer.access().eventsPerMinute(), "*"));
        }
        return response.build();
    }

    private static Delivery toDelivery(@Nullable String producer, HttpServletRequest request, byte[] body) {
        return new Delivery(producer, eventHeaders(request), body).withTrace(TraceContext.read(request::getHeader));
    }

    private static List<Header> eventHeaders(HttpServletRequest request) {
        List<Header> headers = new ArrayList<>();
        for (String name : Collections.list(request.getHeaderNames())) {
            if (Delivery.isEventHeader(name)) {
                for (var values = request.getHeaders(name); values.hasMoreElements(); ) {
                    headers.add(new Header(name, values.nextElement()));
                }
            }
        }
        return headers;
    }
}
