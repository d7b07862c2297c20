package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.producer.ProducerRegistry;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.RestController;

/**
 * Answers the validation handshake of CloudEvents webhooks. The URL in {@code WebHook-Request-Callback} is neither
 * called nor logged, because anybody can send this request.
 */
@Hidden // deliveries.yaml describes this operation.
@RestController
class HandshakeController {

    private final ProducerRegistry producers;

    HandshakeController(ProducerRegistry producers) {
        this.producers = producers;
    }

    @RequestMapping(path = "/events", method = RequestMethod.OPTIONS)
    ResponseEntity<Void> allowOrigin(
            HttpServletRequest request, // Allows any query, which may contain the sender's token.
            @RequestHeader(name = "WebHook-Request-Origin", required = false) @Nullable String origin) {
        // Azure Event Grid sends this handshake. The response headers grant the permission, not the status
        // (CloudEvents webhooks 1.0.2 section 4).
        ResponseEntity.HeadersBuilder<?> response = ResponseEntity.ok().header(HttpHeaders.ALLOW, "POST, OPTIONS");
        if (origin != null) {
            producers.findByOrigin(origin).ifPresent(producer -> {
                response.header("WebHook-Allowed-Origin", origin);
                response.header(
                        "WebHook-Allowed-Rate",
                        Objects.toString(producer.access().eventsPerMinute(), "*"));
            });
        }
        return response.build();
    }
}
