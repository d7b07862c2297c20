package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.support.web.ProblemType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Buffers the bodies that are still arriving. When the buffer is full, the oldest incomplete body is discarded. So a
 * sender that holds back its last bytes loses its memory to the next delivery, even while its thread is blocked in a
 * read that cannot be interrupted.
 */
final class UploadBuffer {

    private final long capacity;

    /**
     * The uploads that are still arriving, oldest first. This set is also the lock for all fields, including those of
     * each upload.
     */
    private final Set<Upload> incomplete = new LinkedHashSet<>();

    private long used;

    /** @param capacity in bytes */
    UploadBuffer(long capacity) {
        this.capacity = capacity;
    }

    Upload begin() {
        return new Upload();
    }

    /** One body. Its bytes count against the capacity until it is closed. */
    final class Upload implements AutoCloseable {

        private final List<byte[]> chunks = new ArrayList<>();
        private int size;
        private boolean isClosed;

        void add(byte[] chunk) {
            synchronized (incomplete) {
                requireOpen();
                incomplete.add(this);
                chunks.add(chunk);
                size += chunk.length;
                used += chunk.length;
                while (used > capacity) {
                    incomplete.iterator().next().close();
                }
                requireOpen();
            }
        }

        /**
         * Appends the last chunk, and returns the whole body. That chunk does not count against the capacity, so that a
         * body smaller than one chunk is accepted even if the buffer is full.
         */
        byte[] complete(byte[] last) {
            synchronized (incomplete) {
                requireOpen();
                incomplete.remove(this);
            }
            ByteBuffer body = ByteBuffer.allocate(size + last.length);
            chunks.forEach(body::put);
            chunks.clear();
            return body.put(last).array();
        }

        private void requireOpen() {
            ProblemType.OVERLOADED.throwIf(isClosed, "Too many large bodies are arriving at once; send it again.");
        }

        @Override
        public void close() {
            synchronized (incomplete) {
                incomplete.remove(this);
                chunks.clear();
                used -= size;
                size = 0;
                isClosed = true;
            }
        }
    }
}
