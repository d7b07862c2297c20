package dev.eventreceipts.operations.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes a delivery as a file for {@code curl -K}. The file has one character for each byte, like the values of stored
 * headers. Whatever a producer has sent stands in quotes, and never in a comment.
 */
public final class CurlFile {

    /** curl 7 has a buffer of 100 KiB for a line, its line break and a terminator. */
    private static final int MAX_LINE = 100 * 1024 - 2;

    /** A header of a Kafka record may have a name or a value that HTTP forbids (RFC 9110 sections 5.1 and 5.5). */
    private static final Pattern HTTP_HEADER = Pattern.compile("[-\\w!#$%&'*+.^`|~]++(;|: [\\t -~\\x80-\\xFF]++)");

    private static final String FOR_RECEIVER = """
            # Posts an event to a receiver on this machine, and fails unless the receiver accepts it:
            #   curl -K %1$s
            # If the receiver needs a producer's token:
            #   curl -K %1$s --oauth2-bearer "$TOKEN"
            # A pipeline should only check the event, which stores nothing and has no effect:
            #   curl -K %1$s --request-target %2$s/check
            # For another port, add --connect-to ::localhost:8081. For another machine, change the url.

            url = "http://localhost:8080%2$s"
            """;

    private static final String FOR_HANDLER = """
            # Posts a webhook to your handler, without a signature, so switch the handler's verification off for this trial:
            #   curl -K %1$s http://localhost:3000/hook
            # Add any header that is missing, because only a forwarded webhook is stored with all of them, and as a form.
            # For a listener, add ?part=body to this file's address, and pass the response to WebhookTester.send.
            """;

    private static final String OPTIONS = """

            fail-with-body
            include
            silent
            show-error
            write-out = "\\n"
            """;

    private final String introduction;
    private final List<Header> headers;
    private final String query;
    private final byte[] body;

    private CurlFile(String introduction, List<Header> headers, String query, byte[] body) {
        this.introduction = introduction;
        this.headers = headers;
        this.query = query;
        this.body = body;
    }

    static CurlFile ofEvent(Delivery delivery) {
        List<Header> headers = delivery.headers().stream()
                .filter(header -> Delivery.isEventHeader(header.name()) || TraceContext.isHeader(header.name()))
                .toList();
        return new CurlFile(FOR_RECEIVER, headers, "", delivery.body());
    }

    /** The file has no URL, because that of {@code forward-to} is the production's, and may have a secret. */
    static CurlFile ofWebhook(List<Header> headers, String query, byte[] body) {
        return new CurlFile(FOR_HANDLER, headers, query, body);
    }

    byte[] body() {
        return body;
    }

    /** Whether a file can carry this body, even if each byte must be escaped. */
    public static boolean fits(byte @Nullable [] body) {
        return body == null || (body.length < MAX_LINE / 3 && new String(body, ISO_8859_1).indexOf(0) < 0);
    }

    /**
     * @param id names the file, and the file of its body
     * @param download the link to this file, for the advice
     * @param hasBody whether the file contains the body, and does not read it from a file of its own
     * @throws ProblemException with 409 if the file cannot carry the delivery
     */
    byte[] write(UUID id, String download, boolean hasBody) {
        List<String> lines = new ArrayList<>();
        if (!query.isEmpty()) {
            lines.add("url-query = " + quote("+" + query)); // The plus keeps curl from encoding it again.
        }
        for (Header header : headers) {
            // curl removes a header that has no value after its colon.
            String text = header.name() + (header.value().isBlank() ? ";" : ": " + header.value());
            ProblemType.DOWNLOAD_NOT_POSSIBLE.throwIf(
                    !HTTP_HEADER.matcher(text).matches() || quote(text).length() > MAX_LINE / 2,
                    "A header of this event cannot be sent over HTTP. Send it through its broker again. GET %s?part=body has its body."
                            .formatted(download));
            lines.add("header = " + quote(text));
        }
        if (headers.stream().map(Header::name).noneMatch("Content-Type"::equalsIgnoreCase)) {
            lines.add("header = \"Content-Type:\""); // Otherwise, curl labels the body as a form.
        }
        // Unlike data-binary, data-raw does not read a file if the body begins with @.
        String data = hasBody ? "data-raw = " + quote(new String(body, ISO_8859_1)) : "data-binary = @" + id + ".body";
        ProblemType.DOWNLOAD_NOT_POSSIBLE.throwIf(
                data.contains("\0") || data.length() > MAX_LINE,
                "One file for curl cannot carry a body that has a NUL byte, or over 100 KB after escaping. Download %1$s?part=body and %1$s?part=request with curl -OJ, and run curl -K %2$s.curl."
                        .formatted(download, id));
        lines.add(data);
        lines.add(OPTIONS);
        return (introduction.formatted(id + ".curl", Links.withoutProxy("/events")) + String.join("\n", lines))
                .getBytes(ISO_8859_1);
    }

    private static String quote(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }
}
