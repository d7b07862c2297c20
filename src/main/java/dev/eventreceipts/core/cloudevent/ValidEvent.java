package dev.eventreceipts.core.cloudevent;

import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.LongNode;

/**
 * An event that has passed validation. No contract has been applied yet. All strings are as the producer wrote them.
 *
 * @param subject null if the event has none
 * @param time an RFC 3339 timestamp
 * @param dataschema an absolute URI
 * @param datacontenttype a media type; in binary mode the {@code Content-Type}
 * @param extensions the extension attributes by name, in the producer's order. Each value is a String, an Integer or a
 *     Boolean
 * @param data the bytes of the data as received; null where the event has none
 * @param json the data as JSON; a missing node where it is not JSON or absent
 * @param schemaVersion the schema version that the event names: an integer, or any other value as a string. Null if it
 *     names none. It then has the {@link #FIRST_VERSION}, unless a contract identifies its version by the
 *     {@code dataschema} or an Avro id
 * @param isVersionFromExtension whether the version comes from the extension that {@link EventRules.SchemaVersion}
 *     names
 * @param recordKey the key of the Kafka record that has carried the event; empty if that record has no key, and null if
 *     the event did not come from Kafka
 * @param strayVersion null if the event has none, or is a webhook. It is not stored with a recorded event
 * @param hasUnreadableTime whether a webhook has a value for its time that is not one. It is not stored either
 * @param unlabelled the cache of {@link UnlabelledJson#read}
 */
public record ValidEvent(
        String id,
        String source,
        String type,
        @Nullable String subject,
        @Nullable String time,
        @Nullable String dataschema,
        @Nullable String datacontenttype,
        Map<String, Object> extensions,
        byte @Nullable [] data,
        JsonNode json,
        @Nullable JsonNode schemaVersion,
        boolean isVersionFromExtension,
        byte @Nullable [] recordKey,
        @Nullable StrayVersion strayVersion,
        boolean hasUnreadableTime,
        UnlabelledJson unlabelled) {

    /** The schema version of an event that names none, because few producers number their first version. */
    public static final JsonNode FIRST_VERSION = LongNode.valueOf(1);

    /**
     * The extension that holds the provider's API version in a webhook's event, and by default a CloudEvent's version.
     */
    public static final String SCHEMA_VERSION = "schemaversion";

    /** The extension that holds the tenant in a webhook's event. The source also ends with the tenant. */
    public static final String TENANT = "tenant";

    /** The extension that names an event's partition (CloudEvents partitioning extension 1.0.2). */
    public static final String PARTITION_KEY = "partitionkey";

    /** An integer without a sign or leading zeros that fits a {@code long}. */
    private static final Pattern VERSION_NUMBER = Pattern.compile("0|[1-9]\\d{0,17}");

    private static final Pattern OFFSET_TOO_LARGE = Pattern.compile(".*[+-](18:(?!00)|19:|2.:)..");
    private static final Pattern BEYOND_NANOSECONDS = Pattern.compile("(?<=\\.\\d{9})\\d+");

    /** Whether a schema version that is written as a string is a number, and not a name. */
    public static boolean isVersionNumber(String version) {
        return VERSION_NUMBER.matcher(version).matches();
    }

    /**
     * The key of a Kafka record as the value of {@link #PARTITION_KEY}: the key itself if it is text, and otherwise
     * {@code 0x} and its bytes in hexadecimal digits. Null if there is no key.
     */
    public static @Nullable String toPartitionKey(byte @Nullable [] recordKey) {
        if (recordKey == null || recordKey.length == 0) {
            return null;
        }
        String text = StrictJson.decodeUtf8(recordKey);
        return text != null && AttributeSyntax.isText(text)
                ? text
                : "0x" + HexFormat.of().formatHex(recordKey);
    }

    /** An attribute or extension as a string; null if the event has none of this name. */
    public @Nullable String attribute(String name) {
        return switch (name) {
            case "specversion" -> "1.0";
            case "id" -> id;
            case "source" -> source;
            case "type" -> type;
            case "subject" -> subject;
            case "time" -> time;
            case "dataschema" -> dataschema;
            case "datacontenttype" -> datacontenttype;
            default -> extensions.containsKey(name) ? String.valueOf(extensions.get(name)) : null;
        };
    }

    /**
     * Parses the {@code time}; null if there is none. Java cannot represent every RFC 3339 time: a leap second becomes
     * second 59, and an offset above 18 hours yields null.
     */
    public @Nullable OffsetDateTime parseTime() {
        if (time == null || OFFSET_TOO_LARGE.matcher(time).matches()) {
            return null;
        }
        String withoutLeapSecond = time.replace(":60", ":59");
        return OffsetDateTime.parse(
                BEYOND_NANOSECONDS.matcher(withoutLeapSecond).replaceFirst(""));
    }

    /** The schema version that the event names, or else the {@link #FIRST_VERSION}. */
    public JsonNode versionOrFirst() {
        return schemaVersion == null ? FIRST_VERSION : schemaVersion;
    }

    /** The schema version if the event names one that is not an integer; otherwise null. */
    public @Nullable String versionName() {
        return versionName(schemaVersion);
    }

    /** Like {@link #versionName()}, for an event with this {@link #schemaVersion}. */
    public static @Nullable String versionName(@Nullable JsonNode schemaVersion) {
        return schemaVersion == null ? null : schemaVersion.stringValue(null);
    }

    /** This event with other data, as bytes and as JSON. */
    public ValidEvent withData(byte[] bytes, JsonNode value) {
        return with(id, bytes, value, strayVersion);
    }

    public ValidEvent withId(String id) {
        return with(id, data, json, strayVersion);
    }

    ValidEvent withStrayVersion(EventRules.SchemaVersion rules) {
        StrayVersion found = StrayVersion.of(this, rules);
        return found == null ? this : with(id, data, json, found);
    }

    private ValidEvent with(String id, byte @Nullable [] data, JsonNode json, @Nullable StrayVersion strayVersion) {
        return new ValidEvent(
                id,
                source,
                type,
                subject,
                time,
                dataschema,
                datacontenttype,
                extensions,
                data,
                json,
                schemaVersion,
                isVersionFromExtension,
                recordKey,
                strayVersion,
                hasUnreadableTime,
                Arrays.equals(data, this.data) ? unlabelled : new UnlabelledJson());
    }

    public EventSummary summary() {
        return new EventSummary(source, id, type, subject);
    }
}
