package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Returns recorded events as CloudEvents, so that operators can save their data and developers can send them again. */
@RestController
class EventDownloadController {

    /** Half of the 8 KB that Tomcat allows for all headers of a request or a response. */
    private static final int MAX_HEADER_BYTES = 4_096;

    private final ReceiptRepository receipts;

    EventDownloadController(ReceiptRepository receipts) {
        this.receipts = receipts;
    }

    /**
     * Downloads a receipt's event in binary mode. The attributes are {@code ce-} headers, and the body is the data
     * exactly as received. The event comes in structured mode instead if binary mode cannot carry its media type, or if
     * its headers would exceed 4 KB. If the data has expired or was erased, the response is 410.
     */
    @ApiResponse(
            responseCode = "200",
            description = "OK",
            content = @Content(mediaType = MediaType.ALL_VALUE, schema = @Schema(type = "string", format = "binary")))
    @GetMapping("/receipts/{id}/event")
    ResponseEntity<Object> downloadEvent(@PathVariable UUID id) {
        RecordedEvent recorded = receipts.findById(id)
                .orElseThrow(() -> ProblemException.notFound("receipt"))
                .event();
        ProblemType.DATA_REMOVED.throwIf(
                recorded.dataRemoved(),
                "Retention or an erasure has removed this event's data. Only its receipt remains.");
        ValidEvent event = recorded.toValidEvent();
        List<Header> headers = CloudEventWriter.toBinaryDelivery(event).headers();
        if (!fitsBinaryMode(event.datacontenttype()) || sizeOf(headers) > MAX_HEADER_BYTES) {
            return attachment(id + ".json")
                    .contentType(MediaType.valueOf(CloudEventWriter.MEDIA_TYPE))
                    .body(CloudEventWriter.toReadableDelivery(event, null).body());
        }
        return attachment(id + (event.json().isMissingNode() ? ".bin" : ".json"))
                .contentType(MediaType.APPLICATION_OCTET_STREAM) // The event's own media type replaces this one.
                .body(CloudEventWriter.toHttpEvent(event));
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
