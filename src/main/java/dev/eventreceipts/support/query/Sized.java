package dev.eventreceipts.support.query;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A row whose size depends on what a producer has sent. A page of large rows ends early. */
public interface Sized {

    /**
     * The total size of payloads at which a page ends. A parsed payload needs twenty times its size in memory, and a
     * replay parses it several times.
     */
    long MAX_PAYLOAD_BYTES = 256 * 1024;

    /** About how many characters and bytes of the row are in memory. It must not load anything. */
    long length();

    /** About how many bytes the row's payload has, even if it is not loaded: an event's data, or a stored input. */
    long payloadBytes();

    /**
     * Whether the payloads of these rows add up to {@link #MAX_PAYLOAD_BYTES} or more, so that no further payload may
     * be loaded or parsed together with them.
     */
    static boolean reachPayloadLimit(List<? extends Sized> rows) {
        return rows.stream().mapToLong(Sized::payloadBytes).sum() >= MAX_PAYLOAD_BYTES;
    }

    /** The characters of all strings together. */
    static long lengthOf(@Nullable String... strings) {
        long length = 0;
        for (String string : strings) {
            length += string == null ? 0 : string.length();
        }
        return length;
    }
}
