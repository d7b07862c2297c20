package dev.eventreceipts.core.cloudevent;

import io.swagger.v3.oas.annotations.media.Schema;
import java.nio.charset.StandardCharsets;

/** One header line of a request, exactly as received. */
@Schema(name = "DeliveryHeader")
public record Header(String name, String value) {

    /**
     * Percent-encodes the bytes that a header value must not contain (CloudEvents HTTP binding 1.0.2 section 3.1.3.2).
     */
    public static Header encode(String name, byte[] value) {
        StringBuilder encoded = new StringBuilder(value.length);
        for (byte b : value) {
            if (b > ' ' && b <= '~' && b != '"' && b != '%') {
                encoded.append((char) b);
            } else {
                encoded.append("%%%02X".formatted(b));
            }
        }
        return new Header(name, encoded.toString());
    }

    /** This header, with its value percent-encoded if it is an attribute. Tomcat reads each byte as one character. */
    public Header encodedIfAttribute() {
        return name.regionMatches(true, 0, "ce-", 0, 3)
                ? encode(name, value.strip().getBytes(StandardCharsets.ISO_8859_1))
                : this;
    }

    /** Like {@link #encode}, for a value that is text. */
    public static String encodeValue(String value) {
        return encode("", value.getBytes(StandardCharsets.UTF_8)).value();
    }
}
