package dev.eventreceipts.core.cloudevent;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Computes the ids of stored events, receipts and rejections. All are {@link UUID}s, so names tell them apart:
 *
 * <ul>
 *   <li>{@link #contentId}: an event's source, id and content.
 *   <li>{@link #receiptId}: an event's source and id, and a consumer. The primary key of a receipt.
 *   <li>{@code rejectionId}: a rejected input and the reasons. The primary key of a rejection.
 *   <li>{@code tombstoneId}: what an erasure has removed. It is an {@link #identity}, a content id, or the rejection id
 *       of an invalid input.
 *   <li>{@link #eventKey}: the time of recording and a hash of the content. The primary key of an event's row.
 * </ul>
 *
 * <p>An {@code eventId} is none of these: it is the producer's {@code id} attribute, a string.
 *
 * <p>All but the event key are UUIDs of version 8 (RFC 9562 section 5.8). Their first half depends only on the event's
 * {@code source} and {@code id}, so the rows about one event are adjacent, from {@link #lowest(UUID)} to
 * {@link #highest(UUID)}. The second half depends on everything. {@link UUID#compareTo} sorts these ids as PostgreSQL
 * does, because the first bit of each half is the same in all of them.
 */
public final class Ids {

    private static final long VERSION = 0x8000L;
    private static final long VARIANT = 0x8000_0000_0000_0000L;

    private Ids() {}

    /**
     * The id of an event with this content: type, subject, schema version and data, compared by value. Time, extensions
     * and HTTP mode do not count. Only what was sent is hashed, so no contract can change the id.
     */
    public static UUID contentId(ValidEvent event) {
        return id(event.source(), event.id(), parts -> addContent(event, event.json(), parts));
    }

    /** Identifies an event by source and id alone, whatever its content. */
    public static UUID identity(String source, String id) {
        return id(source, id, parts -> parts.text(null));
    }

    /** The id of the receipt that a consumer has for an event. */
    public static UUID receiptId(String source, String id, String consumer) {
        return id(source, id, parts -> parts.text(consumer));
    }

    /**
     * The id of the rejection of a valid event.
     *
     * @param producer null where no producers are configured
     * @param consumer the consumer that rejects it; null if no consumer subscribes to the type
     * @param violations their reasons are part of the id, so an event that is rejected for other reasons gets a
     *     separate rejection
     */
    public static UUID rejectionId(
            @Nullable String producer, ValidEvent event, @Nullable String consumer, List<Violation> violations) {
        return rejectionId(producer, event, consumer, violations, event.json(), Stream.empty());
    }

    /**
     * The id of the rejection of a valid event, computed from the given data instead of the event's own data. The
     * values of the named extensions are also part of the id.
     */
    public static UUID rejectionId(
            @Nullable String producer,
            ValidEvent event,
            @Nullable String consumer,
            List<Violation> violations,
            JsonNode data,
            Stream<String> extensions) {
        return id(event.source(), event.id(), parts -> {
            addContent(event, data, parts.text(producer).text(consumer).text(event.dataschema()));
            // How many violations a JSON Schema reports may change with a release, so each reason counts once.
            violations.stream().map(Violation::code).distinct().forEach(parts::text);
            if (event.isVersionFromExtension()) {
                parts.json(event.versionOrFirst());
            }
            extensions
                    .filter(event.extensions()::containsKey)
                    .forEach(name -> parts.text(name).text(event.attribute(name)));
        });
    }

    /**
     * The id of the rejection of an invalid delivery. A retry has the same id, even if the producer or a gateway has
     * changed the time or extensions such as {@code traceparent}.
     */
    public static UUID rejectionId(Delivery delivery, ReadResult.Invalid invalid) {
        List<String> reasons =
                invalid.violations().stream().map(Violation::code).toList();
        Predicate<String> mayChange = name ->
                (name.equals("time") || AttributeSyntax.isExtension(name)) && !reasons.contains("invalid-" + name);
        return id(invalid.event().source(), invalid.event().id(), parts -> {
            // The request that is stored for forward-to is not hashed, because its headers may differ in a retry.
            parts.text(delivery.producer())
                    .text(delivery.withRequest(null).webhook().toJson());
            reasons.forEach(parts::text);
            boolean isEventFormat = false;
            for (Header header : delivery.headers()) {
                String name = header.name().toLowerCase(Locale.ROOT);
                boolean mayChangeInRetry = name.startsWith("ce-")
                        ? mayChange.test(name.substring(3))
                        : TraceContext.isHeader(name) || RecordPosition.isHeader(name);
                if (!mayChangeInRetry) {
                    parts.text(name).text(header.value());
                }
                if (name.equals("content-type") && CloudEventReader.isEventFormat(header.value())) {
                    isEventFormat = true;
                }
            }
            JsonNode body = StrictJson.parseForId(delivery.body());
            if (isEventFormat && body instanceof ObjectNode event) {
                event.remove(event.propertyNames().stream().filter(mayChange).toList());
            }
            addJson(body, delivery.body(), parts);
        });
    }

    /**
     * The lower bound of all ids that are derived from this source and event id. Another event may share the first half
     * of the UUID, so the range up to the highest id can include rows of that event, which the caller must filter out.
     */
    public static UUID lowest(String source, String id) {
        return new UUID(toFirstHalf(new Fingerprint().text(source).text(id)), VARIANT);
    }

    /** The upper bound of all ids that are derived from this source and event id. */
    public static UUID highest(String source, String id) {
        return highest(lowest(source, id));
    }

    /** The lower bound of all ids that belong to the same event as the given id. */
    public static UUID lowest(UUID id) {
        return new UUID(id.getMostSignificantBits(), VARIANT);
    }

    /** The upper bound of all ids that belong to the same event as the given id. */
    public static UUID highest(UUID id) {
        return new UUID(id.getMostSignificantBits(), VARIANT | (-1L >>> 2));
    }

    /** The hash of source, id and content in a {@link #contentId} or an {@link #eventKey}. */
    public static long contentHash(UUID contentIdOrEventKey) {
        return contentIdOrEventKey.getLeastSignificantBits();
    }

    /** The {@link #contentHash(UUID)} that the event would have with this data. */
    public static long contentHash(ValidEvent event, JsonNode data) {
        return contentHash(id(event.source(), event.id(), parts -> addContent(event, data, parts)));
    }

    /**
     * A hash of the event's source, id, type and subject, and of the values that a consumer reads (the projection). It
     * differs from {@link #fingerprintOfData} even if those values are the whole data.
     */
    public static long fingerprintOfProjection(ValidEvent event, JsonNode projection) {
        return contentHash(id(
                event.source(),
                event.id(),
                parts -> parts.text(event.type()).text(event.subject()).json(projection)));
    }

    /**
     * A hash of the event's source, id, type and subject, and of its whole data.
     *
     * @param contentId the event's {@link #contentId}, which saves hashing its whole data a second time
     * @param values the data as JSON, decoded if it is Avro. For a missing node, the event's raw bytes are hashed
     *     instead
     */
    @SuppressWarnings("ReferenceEquality") // Comparing the trees would cost as much as hashing them.
    public static long fingerprintOfData(ValidEvent event, UUID contentId, JsonNode values) {
        if (values == event.json() && versionBesideData(event) == null) {
            return contentHash(contentId);
        }
        return contentHash(id(event.source(), event.id(), parts -> addValues(event, values, parts.text(null))));
    }

    /**
     * A hash of a filtered event's source, id, type and subject, and of the values that a consumer reads or filters by.
     * It differs from both other fingerprints, because only its parts begin with bytes.
     *
     * @param values for a missing node, the event's raw bytes are hashed instead
     */
    public static long fingerprintOfFiltered(ValidEvent event, JsonNode values, boolean isWholeData) {
        byte[] marker = {(byte) (isWholeData ? 1 : 0)};
        return contentHash(id(event.source(), event.id(), parts -> addValues(event, values, parts.bytes(marker))));
    }

    /**
     * The primary key of an event's row. Unlike the other ids of this class, its first half is the time in
     * microseconds, so that new rows are adjacent in the index, and so are the old rows that retention deletes. Unlike
     * a sequence, it is known before the transaction.
     *
     * @param contentHash see {@link #contentHash(UUID)}
     */
    public static UUID eventKey(Instant receivedAt, long contentHash) {
        long microseconds = receivedAt.getEpochSecond() * 1_000_000 + receivedAt.getNano() / 1_000;
        return new UUID(Math.max(0, microseconds), contentHash);
    }

    /** The time in an {@link #eventKey}. */
    public static Instant timeOf(UUID eventKey) {
        return Instant.EPOCH.plus(eventKey.getMostSignificantBits(), ChronoUnit.MICROS);
    }

    /**
     * The id that groups the messages that are ordered together: those with the same consumer, source and ordering key,
     * such as a customer's id.
     *
     * @param measure what the messages are sorted by. It is part of the id, because event times, counters and arrival
     *     order cannot be compared with each other
     */
    public static UUID orderingKeyId(String consumer, String source, String key, String measure) {
        return id(source, key, rest -> rest.text(consumer).text(measure));
    }

    private static void addContent(ValidEvent event, JsonNode data, Fingerprint parts) {
        addValues(event, data, parts.text(versionBesideData(event)));
    }

    /**
     * What identifies the schema version outside the data: the extension {@code schemaversion}, and the
     * {@code dataschema} unless the data or a provider names the version. The result is the same for every value of
     * {@code schema-version.extension}, so that a retry stays a duplicate when that setting changes.
     */
    private static @Nullable String versionBesideData(ValidEvent event) {
        String extension = event.attribute(ValidEvent.SCHEMA_VERSION);
        String dataschema = event.schemaVersion() == null || event.isVersionFromExtension() ? event.dataschema() : null;
        if (dataschema == null) {
            return extension;
        }
        return extension == null ? dataschema : dataschema + " " + extension;
    }

    private static void addValues(ValidEvent event, JsonNode data, Fingerprint parts) {
        parts.text(event.type()).text(event.subject());
        addJson(data.isMissingNode() ? null : data, event.data(), parts);
    }

    private static void addJson(@Nullable JsonNode json, byte @Nullable [] bytes, Fingerprint parts) {
        if (json == null) {
            parts.bytes(bytes);
        } else {
            parts.json(json);
        }
    }

    private static UUID id(@Nullable String source, @Nullable String id, Consumer<Fingerprint> rest) {
        Fingerprint parts = new Fingerprint().text(source).text(id);
        long firstHalf = toFirstHalf(parts);
        rest.accept(parts);
        return new UUID(firstHalf, VARIANT | (toLong(parts) >>> 2));
    }

    private static long toFirstHalf(Fingerprint sourceAndId) {
        return (toLong(sourceAndId) & 0x7FFF_FFFF_FFFF_0FFFL) | VERSION;
    }

    private static long toLong(Fingerprint parts) {
        return ByteBuffer.wrap(parts.digest()).getLong();
    }
}
