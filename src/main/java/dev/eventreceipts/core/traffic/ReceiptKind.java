package dev.eventreceipts.core.traffic;

import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The attributes by which receipts are grouped and counted. Each kind has one row in the traffic table.
 *
 * @param period the first day of the month, in UTC
 * @param source empty, like the type, in an {@linkplain #isOverflow overflow} kind; see also {@link #sourceOf} and
 *     {@link #OTHER_SOURCES}
 * @param schemaVersion the contract's integer for the version of the data
 * @param versionName the producer's name for the version; null if the version was not given as text
 * @param filtered whether the contract's {@code when} condition has skipped the events
 * @param shape a hash of the JSON structure, see {@link #shapeOf}; 0 beyond the limits of {@link KindsOfMonth}
 */
public record ReceiptKind(
        LocalDate period,
        String source,
        String type,
        long schemaVersion,
        @Nullable String versionName,
        @Nullable String producer,
        String consumer,
        boolean filtered,
        long shape) {

    /**
     * Stands for the sources that are too many or too long to count separately. No valid source has a space. This value
     * is stored, so it must not change.
     */
    public static final String OTHER_SOURCES = "(other sources)";

    /** The most bytes that source, type and version may have together, because a month's kinds are kept in memory. */
    private static final int MAX_NAME_BYTES = 1_000;

    static final String COLUMNS =
            "period, source, type, schema_version, version_name, producer, consumer, filtered, shape";

    static ReceiptKind fromRow(ResultSet row, int number) throws SQLException {
        return new ReceiptKind(
                row.getObject("period", LocalDate.class),
                row.getString("source"),
                row.getString("type"),
                row.getLong("schema_version"),
                row.getString("version_name"),
                row.getString("producer"),
                row.getString("consumer"),
                row.getBoolean("filtered"),
                row.getLong("shape"));
    }

    boolean hasLongNames() {
        return (source + type + Objects.toString(versionName, "")).getBytes(StandardCharsets.UTF_8).length
                > MAX_NAME_BYTES;
    }

    ReceiptKind withoutSource() {
        return new ReceiptKind(
                period, OTHER_SOURCES, type, schemaVersion, versionName, producer, consumer, filtered, 0);
    }

    /**
     * Returns the catch-all kind of this consumer and month, which has no source, type, version or producer. It counts
     * the events that exceed the limits of {@link KindsOfMonth}.
     */
    ReceiptKind toOverflow() {
        return new ReceiptKind(period, "", "", 0, null, null, consumer, filtered, 0);
    }

    /** The primary key of this kind's row in the traffic table, a hash of all components. */
    public long id() {
        Fingerprint hash = new Fingerprint().text(period + " " + schemaVersion + " " + shape);
        hash.text(source).text(type).text(producer).text(consumer);
        hash.text(Boolean.toString(filtered)).text(versionName);
        return ByteBuffer.wrap(hash.digest()).getLong();
    }

    /** The schema version as delivered: its name, or else its integer. */
    public String version() {
        return versionName != null ? versionName : Long.toString(schemaVersion);
    }

    /**
     * Whether this is the catch-all row for events that are not counted separately, because their producer has too many
     * types and versions, or these names are too long. Such events may have any source, type, schema version and
     * producer.
     */
    public boolean isOverflow() {
        return source.isEmpty();
    }

    /** This kind without its consumer-specific values, so that it is equal for all consumers of the same events. */
    public ReceiptKind withoutConsumer() {
        return new ReceiptKind(
                period, source, type, versionName == null ? schemaVersion : 0, versionName, producer, "", false, shape);
    }

    ReceiptKind withoutShape() {
        return new ReceiptKind(period, source, type, schemaVersion, versionName, producer, consumer, filtered, 0);
    }

    /**
     * Returns the source under which the traffic statistics count an event. All tenants of a producer share one, such
     * as {@code urn:webhook:stripe/*}, because thousands of tenants would exceed the monthly limit of rows.
     */
    public static String sourceOf(ValidEvent event) {
        String tenant = event.attribute(ValidEvent.TENANT);
        return tenant != null && event.source().endsWith("/" + tenant) ? forAllTenants(event.source()) : event.source();
    }

    static String forAllTenants(String source) {
        return source.substring(0, source.lastIndexOf('/') + 1) + "*";
    }

    /** Whether {@link #source} is the actual source of all events of this kind, and not a placeholder. */
    boolean hasOneSource() {
        return !isOverflow() && !source.equals(OTHER_SOURCES) && !source.endsWith("/*");
    }

    public static LocalDate periodOf(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC).withDayOfMonth(1);
    }

    /**
     * Hashes the structure of an event's data: its {@code dataschema}, member names and JSON types. The values, their
     * order and the length of arrays do not affect the hash.
     */
    public static long shapeOf(ValidEvent event) {
        return shape(event.json()) + Objects.hashCode(event.dataschema());
    }

    private static long shape(JsonNode node) {
        long sum = node.getNodeType().name().hashCode();
        for (Map.Entry<String, JsonNode> member : node.properties()) {
            sum += mix(member.getKey().hashCode() + shape(member.getValue()));
        }
        if (node.isArray() && !node.isEmpty()) {
            sum += node.valueStream().mapToLong(ReceiptKind::shape).distinct().sum();
        }
        return mix(sum);
    }

    private static long mix(long value) {
        long product = value * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 32);
    }
}
