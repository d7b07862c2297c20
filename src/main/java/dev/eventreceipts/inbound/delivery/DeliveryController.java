package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.traffic.GapCause;
import dev.eventreceipts.inbound.delivery.BodyReader.Body;
import dev.eventreceipts.inbound.delivery.ProducerAuthentication.PendingSender;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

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

    DeliveryController(
            ProducerRegistry producers,
            ProducerAuthentication authentication,
            DeliveryService deliveries,
            DeliveryMonitor monitor,
            BodyReader bodies) {
        this.producers = producers;
        this.authentication = authentication;
        this.deliveries = deliveries;
        this.monitor = monitor;
        this.bodies = bodies;
    }

    @PostMapping("/events")
    ResponseEntity<Object> receive(HttpServletRequest request) {
        Instant arrivedAt = monitor.now();
        PendingSender sender = authentication.checkHeaders(request);
        try (Body body = bodies.read(request)) {
            String producer = sender.verify(body.bytes());
            DeliveryMetrics.setProducer(request, producer);
            body.admit();

            DeliveryService.Result result =
                    deliveries.process(toDelivery(producers, producer, request, body.bytes()), arrivedAt);

            ResponseEntity<Object> response = producers.acknowledgesRejected(producer) && result.isRejectedAndStored()
                    ? DeliveryResponseFactory.acknowledge(result) // 200, for a sender that cannot correct an event
                    : DeliveryResponseFactory.respond(result); // 201 new, 200 duplicate, 400 invalid, 422 unreadable
            return Preferences.from(request).applyTo(response);
        } catch (ProblemException e) {
            reportIfTooLarge(e.getBody(), sender, arrivedAt);
            throw e;
        }
    }

    private void reportIfTooLarge(ProblemDetail problem, PendingSender sender, Instant arrivedAt) {
        if (problem.getStatus() == ProblemType.EVENT_TOO_LARGE.status()) {
            monitor.onNotStored(sender.tokenOwner(), GapCause.TOO_LARGE, arrivedAt, "413. " + problem.getDetail());
        }
    }

    static Delivery toDelivery(
            ProducerRegistry producers, @Nullable String producer, HttpServletRequest request, byte[] body) {
        List<Header> headers = eventHeaders(request);
        if (producers.sendsRawHeaders(producer)) {
            headers.replaceAll(Header::encodedIfAttribute); // The stored input is then read like any other.
        }
        return new Delivery(producer, headers, body).withTrace(TraceContext.read(request::getHeader));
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
