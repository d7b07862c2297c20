package dev.eventreceipts.support.host;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of the heap that the receiver may use, in bytes or in threads. The heap belongs to the application, which
 * may keep half of it filled. The shares are separate, so that unverified requests cannot starve verified ones.
 */
public record HeapBudget(long heap) {

    public static final HeapBudget OF_JVM = new HeapBudget(Runtime.getRuntime().maxMemory());

    /** Heap bytes per body byte for the copies of a body that are made while it is processed. */
    public static final int COPIES_OF_BODY = 6;

    /** Heap bytes for an object or array in a JSON tree. */
    private static final int CONTAINER_BYTES = 160;

    /** Estimated heap bytes for each parsed value, which is counted by a separator such as a comma or a colon. */
    private static final int NODE_BYTES = 60;

    private static final Pattern ENCODED_DATA = Pattern.compile("\"data_base64\"\\s*+:\\s*+\"([A-Za-z0-9+/\\\\]*+)");

    /** For the bodies that are arriving or waiting. No single body may be larger. */
    public long uploads() {
        return heap / 8;
    }

    /** For the bodies whose signature is being verified. */
    public long unverifiedBodies() {
        return heap / 32;
    }

    /** For the bodies that are being parsed and processed. */
    public long verifiedBodies() {
        return shareOfDeliveries();
    }

    /** For the receipts and rejections of all deliveries in progress. */
    public long receipts() {
        return shareOfDeliveries();
    }

    /** A small heap gives up to a quarter, because its large events would otherwise all run one after the other. */
    private long shareOfDeliveries() {
        return Math.clamp(64L << 20, heap / 8, heap / 4);
    }

    /** The largest {@link #estimateMemory estimate} for one body. A body that exceeds its share is processed alone. */
    public long valuesOfOneBody() {
        return heap / 3;
    }

    /** For the receipts of one rejected input for several consumers, which is replayed as a whole. */
    public long replayedInput() {
        return heap / 8;
    }

    /** For the JSON Schemas of one check of contracts. An instance runs one such check at a time. */
    public long checkedSchemas() {
        return heap / 2;
    }

    /** How many requests of operators run at once, apart from exports. Each holds a page of a few megabytes. */
    public int queries() {
        return Math.clamp(heap >> 26, 4, 1_000);
    }

    /** How many exports run at once. */
    public int exports() {
        return queries() / 2;
    }

    /** How many senders, and how many of the operators' queries, may each hold the tree of a large event at once. */
    public int largeTrees() {
        return Math.clamp(heap >> 28, 1, 1_000);
    }

    /**
     * Estimates the heap bytes that a body needs, by counting the characters that can begin a node in JSON or a form.
     * The body is not parsed, because its sender may not be authenticated yet.
     */
    public static long estimateMemory(byte[] body) {
        long bytes = (long) COPIES_OF_BODY * body.length;
        for (byte each : body) {
            bytes += switch (each) {
                case '{', '[' -> CONTAINER_BYTES;
                case ',', ':', '&', '=', '%' -> NODE_BYTES;
                default -> 0;
            };
        }
        return bytes;
    }

    /** Like {@link #estimateMemory}, but decodes each {@code data_base64}, because that data may be JSON too. */
    public static long estimateMemoryOfCloudEvents(byte[] body) {
        long bytes = estimateMemory(body);
        Matcher encoded = ENCODED_DATA.matcher(new String(body, StandardCharsets.ISO_8859_1));
        while (encoded.find()) {
            // Whole groups of four characters can always be decoded.
            String digits = encoded.group(1).replace("\\", "");
            byte[] data = Base64.getDecoder().decode(digits.substring(0, digits.length() & ~3));
            bytes += estimateMemory(data) - (long) COPIES_OF_BODY * data.length;
        }
        return bytes;
    }
}
