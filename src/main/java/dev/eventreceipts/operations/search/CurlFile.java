package dev.eventreceipts.operations.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.TraceContext;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Writes a delivery as a file for {@code curl -K}. The file has one character for each byte, like the values of stored
 * headers. Whatever a producer has sent stands in quotes, and never in a comment.
 */
final class CurlFile {

    /** curl 7 has a buffer of 100 KiB for a line, its line break and a terminator. */
    private static final int MAX_LINE = 100 * 1024 - 2;

    /** A header of a Kafka record may have a name or a value that HTTP forbids (RFC 9110 sections 5.1 and 5.5). */
    private static final Pattern HTTP_HEADER = Pattern.compile("[-\\w!#$%&'*+.^`|~]++(;|: [\\t -~\\x80-\\xFF]++)");

    private static final String TEMPLATE = """
            # Posts an event to a receiver on this machine, and fails unless the receiver accepts it:
            #   curl -K %1$s
            # If the receiver needs a producer's token:
            #   curl -K %1$s --oauth2-bearer "$TOKEN"
            # A pipeline should only check the event, which stores nothing and has no effect:
            #   curl -K %1$s --request-target %2$s/check
            # For another port, add --connect-to ::localhost:8081. For another machine, change the url.

            url = "http://localhost:8080%2$s"
            %3$s

            fail-with-body
            include
            silent
            show-error
            write-out = "\\n"
            """;

    private CurlFile() {}

    /**
     * @param name the name of the file, for its comments
     * @param path where the receiver accepts events
     * @param alternative what to do if the file cannot carry the delivery
     * @throws ProblemException with 409 in that case
     */
    static byte[] write(String name, String path, Delivery delivery, String alternative) {
        List<String> lines = new ArrayList<>();
        for (Header header : delivery.headers()) {
            if (Delivery.isEventHeader(header.name()) || TraceContext.isHeader(header.name())) {
                // curl removes a header that has no value after its colon.
                String text = header.name() + (header.value().isBlank() ? ";" : ": " + header.value());
                refuseIf(!HTTP_HEADER.matcher(text).matches(), "a header that HTTP forbids", alternative);
                lines.add("header = " + quote(text));
            }
        }
        if (delivery.headers("Content-Type").isEmpty()) {
            lines.add("header = \"Content-Type:\""); // Otherwise, curl labels the body as a form.
        }
        // Unlike data-binary, this option does not read a file if the body begins with @.
        lines.add("data-raw = " + quote(new String(delivery.body(), ISO_8859_1)));
        refuseIf(lines.getLast().contains("\0"), "a NUL byte", alternative);
        refuseIf(lines.stream().anyMatch(line -> line.length() > MAX_LINE), "more than 100 KB", alternative);
        return TEMPLATE.formatted(name, path, String.join("\n", lines)).getBytes(ISO_8859_1);
    }

    private static void refuseIf(boolean isRefused, String cause, String alternative) {
        ProblemType.DOWNLOAD_NOT_POSSIBLE.throwIf(
                isRefused,
                "A file for curl cannot carry this event, because it has %s. %s".formatted(cause, alternative));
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
