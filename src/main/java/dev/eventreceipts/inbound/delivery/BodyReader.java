package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.AvroData;
import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.inbound.delivery.UploadBuffer.Upload;
import dev.eventreceipts.support.host.HeapBudget;
import dev.eventreceipts.support.web.LogLimit;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.http.HttpHeaders;
import org.springframework.stereotype.Component;

/**
 * Reads the bodies of deliveries within a size limit and a deadline. A body passes three stages, each with its own
 * share of the heap: it arrives, it is verified, and it is processed. Unverified bodies therefore cannot use the memory
 * in which verified ones are processed.
 */
@Component
final class BodyReader {

    /**
     * Bodies are read in chunks of this size. A smaller body reserves no heap until its sender has been authenticated.
     */
    private static final int CHUNK_SIZE = 16 * 1024;

    /** Heap bytes per body byte while a body of many short JSON tokens is processed (measured). */
    private static final int JSON_FACTOR = 20;

    /** Heap bytes per body byte for Avro, where a single byte can stand for a whole record with its field names. */
    private static final int AVRO_FACTOR = 250;

    /** The assumed minimum size of an event. The size limit divided by it limits the events in one webhook. */
    private static final int MIN_EVENT_BYTES = 64;

    /** The most events that one request may contain. No provider sends that many at once. */
    private static final int MAX_EVENTS = 20_000;

    /** The time limit for reading the whole body. The web server limits only the pause between two reads. */
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(BodyReader.class);

    private final DeliveryMetrics metrics;
    private final DeliveryProperties limits;
    private final Clock clock;
    private final HeapBudget budget;
    private final UploadBuffer uploads;
    private final HeapShare verifying;
    private final HeapShare processing;
    private final LogLimit logLimit = new LogLimit();

    @Autowired
    BodyReader(DeliveryProperties properties, DeliveryMetrics metrics, Clock clock) {
        this(properties, metrics, clock, HeapBudget.OF_JVM);
    }

    BodyReader(DeliveryProperties properties, DeliveryMetrics metrics, Clock clock, HeapBudget budget) {
        this.metrics = metrics;
        this.limits = properties;
        this.clock = clock;
        this.budget = budget;
        this.uploads = new UploadBuffer(budget.uploads());
        this.verifying = new HeapShare(budget.unverifiedBodies());
        this.processing = new HeapShare(budget.verifiedBodies());
    }

    /**
     * Reads the body of CloudEvents. The caller verifies the body, {@linkplain Body#admit admits} it, processes it, and
     * closes it.
     *
     * @throws ProblemException with 413, 408, 400 if the connection ends early, 500 if the application has read the
     *     body before, or 503 if there is no memory for it
     */
    Body read(HttpServletRequest request) {
        long factor = AvroData.isAvro(request.getContentType()) ? AVRO_FACTOR : JSON_FACTOR;
        return read(
                request,
                limits.maxBytesOfCloudEvents(),
                factor,
                ReceiptBudget.SHORT_WAIT,
                HeapBudget::estimateMemoryOfCloudEvents);
    }

    /** Reads the body of a webhook, like {@link #read}. */
    Body readWebhook(HttpServletRequest request, ProviderDefinition provider) {
        long limit = provider.parsesBeforeVerifying() ? limits.maxBytesParsedUnverified() : limits.maxBytesOfWebhooks();
        return read(request, limit, HeapBudget.COPIES_OF_BODY, ReceiptBudget.LONG_WAIT, HeapBudget::estimateMemory);
    }

    private Body read(
            HttpServletRequest request, long limit, long factor, Duration maxWait, ToLongFunction<byte[]> estimator) {
        Upload upload = uploads.begin();
        try {
            byte[] bytes = receive(request, limit, upload);
            long estimate = estimator.applyAsLong(bytes);
            return new Body(
                    bytes,
                    upload,
                    Math.max(factor * bytes.length, estimate),
                    estimate > budget.valuesOfOneBody(),
                    maxWait);
        } catch (RuntimeException | Error e) {
            upload.close();
            throw e;
        }
    }

    /**
     * Reads the body in chunks. Memory is allocated only as the bytes arrive, because a client can announce a length
     * and send nothing.
     */
    private byte[] receive(HttpServletRequest request, long limit, Upload upload) {
        long length = request.getContentLengthLong(); // -1 if unknown
        checkSize(length, limit);
        Instant deadline = clock.instant().plus(DEADLINE);
        try {
            ServletInputStream stream = open(request);
            // A chunked body that is already finished has been read by a filter.
            boolean wasFinished = request.getHeader(HttpHeaders.TRANSFER_ENCODING) != null && stream.isFinished();
            long size = 0;
            while (true) {
                byte[] chunk = readChunk(stream, length < 0 ? CHUNK_SIZE : length - size, deadline);
                size += chunk.length;
                checkSize(size, limit);
                if (chunk.length < CHUNK_SIZE) {
                    // A filter has read the missing bytes: a sender that stops early causes an IOException instead.
                    boolean lacksBytes = size < length || (wasFinished && size == 0);
                    if (lacksBytes) {
                        throw alreadyRead(request);
                    }
                    return upload.complete(chunk);
                }
                upload.add(chunk);
            }
        } catch (SocketTimeoutException _) {
            throw rejection(ProblemType.REQUEST_TIMEOUT, "The body did not arrive in time; send it again.");
        } catch (IOException _) {
            throw rejection(ProblemType.MALFORMED_EVENT, "The body ended before its announced end.");
        }
    }

    /**
     * Reads the next chunk. Unlike {@code readNBytes}, this method checks the deadline between two reads, each of which
     * may return a single byte.
     */
    private byte[] readChunk(ServletInputStream stream, long remaining, Instant deadline) throws IOException {
        byte[] chunk = new byte[(int) Math.min(remaining, CHUNK_SIZE)];
        for (int size = 0; size < chunk.length; ) {
            if (clock.instant().isAfter(deadline)) {
                throw new SocketTimeoutException();
            }
            int count = stream.read(chunk, size, chunk.length - size);
            if (count < 0) {
                return Arrays.copyOf(chunk, size);
            }
            size += count;
        }
        return chunk;
    }

    private void checkSize(long size, long limit) {
        if (size > limit) {
            throw rejection(
                    ProblemType.EVENT_TOO_LARGE,
                    "The body is larger than the %s bytes that event-receipts.max-event-size allows.".formatted(limit));
        }
        if (size > budget.uploads()) {
            throw rejection(ProblemType.EVENT_TOO_LARGE, "The body is too large for the receiver's heap.");
        }
    }

    private ServletInputStream open(HttpServletRequest request) throws IOException {
        try {
            return request.getInputStream();
        } catch (IllegalStateException _) { // A filter has called getReader().
            throw alreadyRead(request);
        }
    }

    private ProblemException alreadyRead(HttpServletRequest request) {
        metrics.countUnavailable(request, DeliveryMetrics.producerOf(request), ProblemType.BODY_ALREADY_READ);
        if (logLimit.tryAcquire()) {
            log.error("A delivery is answered 500, because a servlet filter of the application has read its body or its"
                    + " form parameters. Let that filter skip the addresses below event-receipts.path, or give it an order after"
                    + " Ordered.HIGHEST_PRECEDENCE + 100.");
        }
        return new ProblemException(
                ProblemType.BODY_ALREADY_READ, "Nothing was recorded. Send the delivery again later.");
    }

    /**
     * Limits the number of events in one request. Each event becomes a delivery, so a list of tiny events needs far
     * more memory than its size suggests.
     *
     * @throws ProblemException with 413 if the request has more events than the size limit allows for
     */
    void checkNumberOfEvents(int events) {
        long max = Math.min(limits.maxBytesOfWebhooks() / MIN_EVENT_BYTES, MAX_EVENTS);
        if (events > max) {
            throw rejection(ProblemType.EVENT_TOO_LARGE, "A request may have %s events at most.".formatted(max));
        }
    }

    private static ProblemException rejection(ProblemType type, String detail) {
        ProblemException rejection = new ProblemException(type, detail);
        rejection.getBody().setProperty("state", DeliveryState.REJECTED);
        rejection.getBody().setProperty("effect", false);
        return rejection;
    }

    /** A body that has arrived completely. It holds its share of the heap until it is closed. */
    final class Body implements AutoCloseable {

        private final byte[] bytes;
        private final Upload upload;
        private final long memory;
        private final boolean hasTooManyValues;
        private final Duration maxWait;
        private final HeapShare.Reservation forVerifying = verifying.newReservation();
        private final HeapShare.Reservation forProcessing = processing.newReservation();
        private boolean isAdmitted;

        /**
         * @param memory the heap bytes that the body is estimated to need
         * @param hasTooManyValues whether its values alone would need more of the heap than one body may have
         * @param maxWait how long {@link #admit} waits for memory
         */
        private Body(byte[] bytes, Upload upload, long memory, boolean hasTooManyValues, Duration maxWait) {
            this.bytes = bytes;
            this.upload = upload;
            this.memory = memory;
            this.hasTooManyValues = hasTooManyValues;
            this.maxWait = maxWait;
            if (bytes.length >= CHUNK_SIZE) {
                reserve(forVerifying, ReceiptBudget.SHORT_WAIT);
            }
        }

        byte[] bytes() {
            return bytes;
        }

        /**
         * Moves the body into the share of the heap in which bodies are processed. Call it once, after the body is
         * verified.
         *
         * @throws ProblemException with 413 if the body can never fit the heap, or 503 if there is no memory for it now
         */
        void admit() {
            forVerifying.release();
            if (hasTooManyValues) {
                throw rejection(ProblemType.EVENT_TOO_LARGE, "The body has more values than fit the receiver's heap.");
            }
            reserve(forProcessing, maxWait);
            isAdmitted = true;
            upload.close();
        }

        @Override
        public void close() {
            if (isAdmitted) {
                forProcessing.release();
            } else {
                forVerifying.release();
                upload.close();
            }
        }

        private void reserve(HeapShare.Reservation reservation, Duration timeout) {
            ProblemType.OVERLOADED.throwIf(
                    !reservation.tryGrowTo(memory, timeout),
                    "Other large requests use the share of the heap that request bodies may have. Send it again.");
        }
    }
}
