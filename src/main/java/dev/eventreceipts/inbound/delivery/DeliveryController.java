package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.traffic.GapCause;
import dev.eventreceipts.inbound.delivery.BodyReader.Body;
import dev.eventreceipts.inbound.delivery.DeliveryResponseFactory.Response;
import dev.eventreceipts.inbound.delivery.ProducerAuthentication.PendingSender;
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
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

/**
 * Receives CloudEvents in binary, structured and batched mode. An event has one of four outcomes:
 *
 * <ul>
 *   <li><b>201</b> {@code effect-recorded}: it is new, and has got a receipt.
 *   <li><b>200</b> {@code duplicate-or-replay-suppressed}: it is already recorded, and has no second effect.
 *   <li><b>400</b> {@code rejected}: it is invalid, for a reason such as {@code missing-id}. A few reasons have a more
 *       specific status, such as 409 for a known id with other content.
 *   <li><b>422</b> {@code contract-update-required}: a consumer cannot read it, so it is stored for a replay.
 * </ul>
 *
 * <p>{@link DeliveryService#process} validates and records the event, and {@link DeliveryResponseFactory#respond} turns
 * the result into the response. The controller reads the raw request, because message converters would reject some
 * inputs before they are stored.
 */
@Hidden // deliveries.yaml describes this operation.
@RestController
class DeliveryController {

    private final ProducerRegistry producers;
    private final ProducerAuthentication authentication;
    private final DeliveryService deliveries;
    private final DeliveryMonitor monitor;
    private final BodyReader bodies;
    private final JsonMapper mapper;

    DeliveryController(
            ProducerRegistry producers,
            ProducerAuthentication authentication,
            DeliveryService deliveries,
            DeliveryMonitor monitor,
            BodyReader bodies,
            ResponseFormat format) {
        this.producers = producers;
        this.authentication = authentication;
        this.deliveries = deliveries;
        this.monitor = monitor;
        this.bodies = bodies;
        this.mapper = format.mapper();
    }

    @PostMapping("/events")
    void receive(HttpServletRequest request, HttpServletResponse out) throws IOException {
        Instant arrivedAt = monitor.now();
        PendingSender sender = authentication.checkHeaders(request);
        try {
            Response response = readAndProcess(request, sender, arrivedAt);
            write(response, Preferences.from(request), out);
        } catch (ProblemException e) {
            if (e.getBody().getStatus() == ProblemType.EVENT_TOO_LARGE.status()) {
                monitor.onNotStored(
                        sender.tokenOwner(),
                        GapCause.TOO_LARGE,
                        arrivedAt,
                        "413. " + e.getBody().getDetail());
            }
            throw e;
        }
    }

    private Response readAndProcess(HttpServletRequest request, PendingSender sender, Instant arrivedAt) {
        try (Body body = bodies.read(request)) {
            String producer = sender.verify(body.bytes());
            DeliveryMetrics.setProducer(request, producer);
            body.admit();

            DeliveryService.Result result = deliveries.process(toDelivery(producer, request, body.bytes()), arrivedAt);

            if (producers.acknowledgesRejected(producer) && result.isRejectedAndStored()) {
                return DeliveryResponseFactory.acknowledge(result);
            }
            return DeliveryResponseFactory.respond(result);
        }
    }

    private void write(Response response, Preferences preferences, HttpServletResponse out) throws IOException {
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

    static Delivery toDelivery(@Nullable String producer, HttpServletRequest request, byte[] body) {
        return new Delivery(producer, eventHeaders(request), body).withTrace(TraceContext.read(request::getHeader));
    }

    private static List<Header> eventHeaders(HttpServletRequest request) {
        List<Header> headers = new ArrayList<>();
        for (String name : Collections.list(request.getHeaderNames())) {
            if (Delivery.isEventHeader(name)) {
                Collections.list(request.getHeaders(name)).forEach(value -> headers.add(new Header(name, value)));
            }
        }
        return headers;
    }
}
