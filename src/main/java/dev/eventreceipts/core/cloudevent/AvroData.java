package dev.eventreceipts.core.cloudevent;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes Avro data, and reads the id of its schema. It does not decode the data, because the schema is part of a
 * consumer's contract.
 */
public final class AvroData {

    /**
     * The length of the prefix that precedes the data in the wire format of schema registries: a zero byte and the
     * schema's id.
     */
    public static final int PREFIX_LENGTH = 5;

    private static final Pattern MEDIA_TYPE = Pattern.compile("avro/binary|application/(.*[.+-])?avro([+-]binary)?");

    private AvroData() {}

    /** Whether a media type is that of Avro's binary encoding; there is no registered one. */
    public static boolean isAvro(@Nullable String datacontenttype) {
        if (datacontenttype == null || !datacontenttype.toLowerCase(Locale.ROOT).contains("avro")) {
            return false; // a shortcut, because this is called several times for each event
        }
        String mediaType = AttributeSyntax.parseMediaType(datacontenttype);
        return mediaType != null && MEDIA_TYPE.matcher(mediaType).matches();
    }

    /** The schema's id in a registry; null if the data does not begin with one. */
    public static @Nullable Integer schemaId(byte @Nullable [] data) {
        return data == null || data.length < PREFIX_LENGTH || data[0] != 0
                ? null
                : ByteBuffer.wrap(data).getInt(1);
    }

    /** The name, such as {@code avro-id 7}, that serves as the schema version of Avro data with this schema id. */
    public static @Nullable String label(@Nullable Integer schemaId) {
        return schemaId == null ? null : "avro-id " + schemaId;
    }
}
