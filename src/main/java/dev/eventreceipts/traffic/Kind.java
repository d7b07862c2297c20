package dev.eventreceipts.traffic;

import dev.eventreceipts.cloudevent.CloudEvent;
import dev.eventreceipts.cloudevent.Fingerprint;
import java.nio.ByteBuffer;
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
 * What similar receipts have in common.
 *
 * @param period the first day of the month, in UTC
 * @param source empty, like the type, for the rest beyond the limit of kinds
 * @param schemaVersion the contract's integer for the version of the data
 * @param shape see {@link #shapeOf}; 0 for the rest beyond the limit of shapes
 */
public record Kind(
        LocalDate period,
        String source,
        String type,
        long schemaVersion,
        @Nullable String producer,
        String consumer,
        long shape) {

    static Kind fromRow(ResultSet row, int number) throws SQLException {
        return new Kind(
                row.getObject("period", LocalDate.class),
                row.getString("source"),
                row.getString("type"),
                row.getLong("schema_version"),
                row.getString("producer"),
                row.getString("consumer"),
                row.getLong("shape"));
    }

    /** The key of its row. */
    public long id() {
        Fingerprint hash = new Fingerprint().text(period + " " + schemaVersion + " " + shape);
        byte[] digest =
                hash.text(source).text(type).text(producer).text(consumer).digest();
        return ByteBuffer.wrap(digest).getLong();
    }

    /** Whether it stands for events of any source, type, schema version and producer. */
    public boolean isRest() {
        return source.isEmpty();
    }

    /** What the receipts of all consumers for the same events have in common. */
    public Kind withoutConsumer() {
        return new Kind(period, source, type, schemaVersion, producer, "", shape);
    }

    Kind withoutShape() {
        return new Kind(period, source, type, schemaVersion, producer, consumer, 0);
    }

    public static LocalDate periodOf(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC).withDayOfMonth(1);
    }

    /** A hash of the {@code dataschema}, member names and JSON types. Order and the length of lists do not count. */
    public static long shapeOf(CloudEvent event) {
        return shape(event.json()) + Objects.hashCode(event.dataschema());
    }

    private static long shape(JsonNode node) {
        long sum = node.getNodeType().name().hashCode();
        for (Map.Entry<String, JsonNode> member : node.properties()) {
            sum += mix(member.getKey().hashCode() + shape(member.getValue()));
        }
        if (node.isArray()) {
            sum += node.valueStream().mapToLong(Kind::shape).distinct().sum();
        }
        return mix(sum);
    }

    private static long mix(long value) {
        long product = value * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 32);
    }
}
