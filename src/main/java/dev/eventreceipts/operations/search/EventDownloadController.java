package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.WebhookContext;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.provider.StoredRequest;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.inbound.delivery.ValidationService;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * Returns recorded and rejected events as files, so that operators can save their data and developers can send them
 * again.
 */
@RestController
class EventDownloadController {

    /** Half of the 8 KB that Tomcat allows for all headers of a request or a response. */
    private static final int MAX_HEADER_BYTES = 4_096;

    private final ReceiptRepository receipts;
    private final RejectionRepository rejections;
    private final ValidationService validation;
    private final ProducerRegistry producers;

    EventDownloadController(
            ReceiptRepository receipts,
            RejectionRepository rejections,
            ValidationService validation,
            ProducerRegistry producers) {
        this.receipts = receipts;
        this.rejections = rejections;
        this.validation = validation;
        this.producers = producers;
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ApiResponse(
            responseCode = "200",
            description = "OK",
            content = @Content(mediaType = MediaType.ALL_VALUE, schema = @Schema(type = "string", format = "binary")))
    private @interface ReturnsFile {}

    /**
     * Downloads a receipt's event in binary mode. The attributes are {@code ce-} headers, and the body is the data
     * exactly as received. The event comes in structured mode instead if binary mode cannot carry its media type, or if
     * its headers would exceed 4 KB. If the data has expired or was erased, the response is 410.
     */
    @ReturnsFile
    @GetMapping("/receipts/{id}/event")
    ResponseEntity<Object> downloadEvent(@PathVariable UUID id) {
        ValidEvent event = loadRecorded(id).toValidEvent();
        if (!fitsBinaryMode(event)) {
            return toJsonFile(id, event);
        }
        return attachment(id + (event.json().isMissingNode() ? ".bin" : ".json"))
                .contentType(MediaType.APPLICATION_OCTET_STREAM) // The event's own media type replaces this one.
                .body(CloudEventWriter.toHttpEvent(event));
    }

    /** Downloads a receipt's event in structured mode, which a test can pass to {@code WebhookTester.send}. */
    @ReturnsFile
    @GetMapping("/receipts/{id}/cloudevent")
    ResponseEntity<Object> downloadRecordedAsJson(@PathVariable UUID id) {
        return toJsonFile(id, loadRecorded(id).toValidEvent());
    }

    /**
     * Downloads a rejected event in structured mode, which a test can pass to {@code WebhookTester.send}. If the input
     * is not a valid event, the response is 409.
     */
    @ReturnsFile
    @GetMapping("/rejections/{id}/cloudevent")
    ResponseEntity<Object> downloadRejectedAsJson(@PathVariable UUID id) {
        Rejection rejection = rejections.require(id);
        return toJsonFile(
                id,
                findEvent(rejection)
                        .orElseThrow(() -> new ProblemException(
                                ProblemType.DOWNLOAD_NOT_POSSIBLE,
                                "The input is not one valid CloudEvent. GET %s/curl sends it as it was received."
                                        .formatted(rejection.href()))));
    }

    /**
     * Downloads a file for {@code curl -K}, which posts a receipt's event to a receiver on the same machine, or a
     * provider's webhook, without its signature, to a handler. The response is 409 if the file cannot carry the body.
     *
     * @param part for a body that is large or has a NUL byte: {@code body} for the body alone, and {@code request} for
     *     a file that sends it
     */
    @ReturnsFile
    @GetMapping("/receipts/{id}/curl")
    ResponseEntity<Object> downloadRecordedForCurl(
            @PathVariable UUID id, @RequestParam(required = false) @Nullable String part) {
        RecordedEvent recorded = loadRecorded(id);
        if (!producers.isProvider(recorded.producer())) {
            return toCurlFile("/receipts/", id, CurlFile.ofEvent(toRequest(recorded.toValidEvent())), part);
        }
        List<Header> json = List.of(new Header(HttpHeaders.CONTENT_TYPE, MediaType.APPLICATION_JSON_VALUE));
        var webhook = new Delivery(recorded.producer(), json, Objects.requireNonNullElse(recorded.data(), new byte[0]));
        return toCurlFile("/receipts/", id, toCurlFile(webhook.withRequest(recorded.request())), part);
    }

    /**
     * Downloads a file for {@code curl -K}, which posts a rejection's headers and body, byte for byte, to a receiver on
     * the same machine, or a provider's webhook, without its signature, to a handler. The response is 409 if the file
     * cannot carry the body.
     *
     * @param part for a body that is large or has a NUL byte: {@code body} for the body alone, and {@code request} for
     *     a file that sends it
     */
    @ReturnsFile
    @GetMapping("/rejections/{id}/curl")
    ResponseEntity<Object> downloadRejectedForCurl(
            @PathVariable UUID id, @RequestParam(required = false) @Nullable String part) {
        Rejection rejection = rejections.require(id);
        Delivery input = rejection.delivery();
        ProblemType.DOWNLOAD_NOT_POSSIBLE.throwIf(
                input.webhook().oversized(), "This webhook was too large to be stored.");
        if (producers.isProvider(input.producer()) || !input.webhook().equals(WebhookContext.NONE)) {
            return toCurlFile("/rejections/", id, toCurlFile(input), part);
        }
        Delivery request = withRecordKey(input, rejection);
        if (hasEscapes(request)) {
            request =
                    findEvent(rejection).map(EventDownloadController::toRequest).orElse(request);
        }
        return toCurlFile("/rejections/", id, CurlFile.ofEvent(request), part);
    }

    /** Only a webhook that is forwarded has its whole request. Any other has the headers that attributes come from. */
    private CurlFile toCurlFile(Delivery webhook) {
        String request = webhook.request();
        Optional<Provider> provider = producers.findProvider(webhook.producer());
        if (request == null || provider.isEmpty()) {
            return CurlFile.ofWebhook(webhook.headers(), webhook.webhook().query(), webhook.body());
        }
        StoredRequest stored = StoredRequest.parse(request, webhook.body());
        return CurlFile.ofWebhook(
                stored.unsignedHeaders(provider.get().definition()),
                Objects.toString(stored.query(), ""),
                Objects.requireNonNull(stored.body()));
    }

    private RecordedEvent loadRecorded(UUID receipt) {
        RecordedEvent recorded = receipts.findById(receipt)
                .orElseThrow(() -> ProblemException.notFound("receipt"))
                .event();
        ProblemType.DATA_REMOVED.throwIf(
                recorded.dataRemoved(),
                "Retention or an erasure has removed this event's data. Only its receipt remains.");
        return recorded;
    }

    private Optional<ValidEvent> findEvent(Rejection rejection) {
        List<ReadResult.Item> events = validation.validate(rejection).events();
        return events.size() == 1 ? Optional.of(events.getFirst().event()) : Optional.empty();
    }

    /** Lets the key of a Kafka record arrive over HTTP, as the attribute that the receiver has made of it. */
    private Delivery withRecordKey(Delivery input, Rejection rejection) {
        String key = ValidEvent.toPartitionKey(input.recordKey());
        String name = "ce-" + ValidEvent.PARTITION_KEY;
        if (key == null || !input.headers(name).isEmpty()) {
            return input;
        }
        if (input.headers("Content-Type").stream().anyMatch(CloudEventReader::isEventFormat)) {
            // A receiver ignores that header in structured mode.
            return findEvent(rejection)
                    .filter(event -> key.equals(event.attribute(ValidEvent.PARTITION_KEY)))
                    .map(EventDownloadController::toRequest)
                    .orElse(input);
        }
        List<Header> headers = new ArrayList<>(input.headers());
        headers.add(new Header(name, Header.encodeValue(key)));
        return new Delivery(null, headers, input.body());
    }

    private static Delivery toRequest(ValidEvent event) {
        return fitsBinaryMode(event) && !hasEscapes(CloudEventWriter.toBinaryDelivery(event))
                ? CloudEventWriter.toBinaryDelivery(event)
                : CloudEventWriter.toReadableDelivery(event, null);
    }

    /** The meaning of such a header depends on the sender's setting {@code decode-headers}. */
    private static boolean hasEscapes(Delivery request) {
        return request.headers().stream()
                .anyMatch(header -> header.name().regionMatches(true, 0, "ce-", 0, 3)
                        && header.value().contains("%"));
    }

    private static ResponseEntity<Object> toJsonFile(UUID id, ValidEvent event) {
        return attachment(id + ".json")
                .contentType(MediaType.valueOf(CloudEventWriter.MEDIA_TYPE))
                .body(CloudEventWriter.toReadableDelivery(event, null).body());
    }

    private static ResponseEntity<Object> toCurlFile(String resource, UUID id, CurlFile file, @Nullable String part) {
        ProblemType.INVALID_PARAMETER.throwIf(
                part != null && !part.matches("body|request"), "part must be body or request.");
        if ("body".equals(part)) {
            return attachment(id + ".body")
                    .contentType(MediaType.APPLICATION_OCTET_STREAM)
                    .body(file.body());
        }
        return attachment(id + ".curl")
                .contentType(MediaType.APPLICATION_OCTET_STREAM)
                .body(file.write(id, Links.to(resource + id + "/curl"), part == null));
    }

    /**
     * Begins a response that a browser saves and never runs, because the producer has chosen its bytes and its media
     * type. Without a file name, the browser would derive an extension such as {@code .html} from that type.
     */
    private static ResponseEntity.BodyBuilder attachment(String fileName) {
        return ResponseEntity.ok()
                .header(HttpHeaders.CONTENT_DISPOSITION, "attachment; filename=" + fileName)
                .header("X-Content-Type-Options", "nosniff")
                .header("Content-Security-Policy", "sandbox; default-src 'none'");
    }

    private static boolean fitsBinaryMode(ValidEvent event) {
        return fitsBinaryMode(event.datacontenttype())
                && sizeOf(CloudEventWriter.toBinaryDelivery(event).headers()) <= MAX_HEADER_BYTES;
    }

    private static boolean fitsBinaryMode(@Nullable String mediaType) {
        try {
            return mediaType == null
                    || !CloudEventWriter.needsStructuredMode(
                            MediaType.valueOf(mediaType).toString());
        } catch (InvalidMediaTypeException _) {
            return false; // For example, Spring MVC cannot send a charset that Java does not know.
        }
    }

    private static int sizeOf(List<Header> headers) {
        return headers.stream()
                .mapToInt(header -> (header.name() + ": " + header.value() + "\r\n").length())
                .sum();
    }
}
