package dev.eventreceipts.operations.retention;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses the parts of one stored value, to at most 1,000 times the value's size and 8 MB in all. The limit covers
 * all parts and layers together, because nested compression turns a kilobyte of a stranger's text into gigabytes.
 */
final class LimitedInflater {

    private static final int MAX_RATIO = 1_000;
    private static final int MAX_BYTES = 8 << 20;

    /** What damaged data counts towards the limit. It may yield no bytes, but its exception takes time. */
    private static final int BYTES_PER_FAILURE = 1_000;

    private int remainingBytes;

    LimitedInflater(int storedSize) {
        remainingBytes = (int) Math.min(MAX_BYTES, (long) storedSize * MAX_RATIO);
    }

    /**
     * Decompresses gzip (RFC 1952) or zlib (RFC 1950) data, or as much of its beginning as the limit allows.
     *
     * @return null if the first byte fits neither format, or if the limit has been reached before
     */
    byte @Nullable [] inflate(byte[] bytes) {
        if (remainingBytes <= 0 || bytes.length == 0 || (bytes[0] != 0x1f && bytes[0] != 0x78)) {
            return null;
        }
        ByteArrayOutputStream inflated = new ByteArrayOutputStream();
        InputStream compressed = new ByteArrayInputStream(bytes);
        try (InputStream in = bytes[0] == 0x1f ? new GzipStream(compressed) : new InflaterInputStream(compressed)) {
            byte[] buffer = new byte[4096];
            while (remainingBytes > 0) {
                int count = in.read(buffer, 0, Math.min(buffer.length, remainingBytes));
                if (count < 0) {
                    break;
                }
                inflated.write(buffer, 0, count);
                remainingBytes -= count;
            }
        } catch (IOException _) { // The beginning of damaged data is still readable, and is searched.
            remainingBytes -= BYTES_PER_FAILURE;
        }
        return inflated.toByteArray();
    }

    /**
     * Reads zero bytes at the end of each gzip member. The superclass calls {@code read} recursively there, so that a
     * few thousand empty members would overflow the stack.
     */
    private static final class GzipStream extends GZIPInputStream {

        private boolean isReading;

        GzipStream(InputStream compressed) throws IOException {
            super(compressed);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (isReading) {
                return 0;
            }
            isReading = true;
            try {
                return super.read(buffer, offset, length);
            } finally {
                isReading = false;
            }
        }
    }
}
