package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.SchemaFiles;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The Avro writer schema of one schema version. Avro data is decoded to the JSON that a person would write: decimals
 * are exact numbers, dates and times are ISO 8601 strings, bytes are Base64, and a field that is null is left out.
 *
 * @param location as the contract names it: a path relative to the contracts, or a list of paths. Each file may use the
 *     types of those before it, and the last is the schema
 * @param texts the documents as they were written
 * @param schema the parsed {@link Schema}. It is declared as {@code Object}, because Jackson inspects this record even
 *     if Avro is not on the class path
 */
public record AvroSchema(@JsonValue JsonNode location, List<String> texts, Object schema) {

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /**
     * Recognizes {@code Infinity} and {@code NaN} by their lower-case letters. A finite number has none, because Java
     * prints its exponent with a capital {@code E}.
     */
    private static final Pattern NOT_FINITE = Pattern.compile(".*[a-z].*");

    private static final Pattern SMALL_INTEGER = Pattern.compile("-?\\d{1,9}");

    private static final int MAX_DEPTH = 64;

    /**
     * The most digits of a decimal, and its largest scale. The values that are stored in a receipt are parsed again
     * later, and Jackson limits a number to 1,000 digits.
     */
    private static final int MAX_DIGITS = 900;

    /** @throws InvalidContractException if there is no such schema, or it cannot be used */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static AvroSchema load(JsonNode location, @JacksonInject("schemas") SchemaFiles files) {
        ContractChecks.require(ClassUtils.isPresent("org.apache.avro.Schema", null), "", "needs the dependency avro");
        List<String> texts = (location.isArray() ? location.valueStream() : Stream.of(location))
                .map(path -> files.text(path.asString("")))
                .toList();
        ContractChecks.require(!texts.isEmpty(), "", "must name a file");
        AvroCost.spend(texts, files.budget());
        // Names and defaults are not validated, as in Avro's own file reader, because neither affects decoding.
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        try {
            texts.subList(0, texts.size() - 1).forEach(parser::parse);
            return new AvroSchema(location, texts, parser.parse(texts.getLast()));
        } catch (RuntimeException e) { // an unknown type may be a NullPointerException
            String problem = e.getCause() instanceof JsonProcessingException invalid
                    ? invalid.getOriginalMessage()
                    : String.valueOf(e.getMessage());
            throw new InvalidContractException("", "is not an Avro schema: " + problem);
        }
    }

    /** The path of the file that has the schema itself. */
    String file() {
        return (location.isArray() ? location.get(location.size() - 1) : location).asString("");
    }

    /**
     * Decodes data in Avro's binary encoding. Returns null if the data does not match the schema, is nested too deeply,
     * or expands to far more values than it has bytes.
     */
    @Nullable
    JsonNode read(byte[] data, int from) {
        try {
            BinaryDecoder decoder = DecoderFactory.get().binaryDecoder(data, from, data.length - from, null);
            JsonNode value = new Reader(decoder, 1_000 + 2 * data.length).read((Schema) schema, 0);
            return decoder.isEnd() ? value : null;
        } catch (IOException | RuntimeException _) { // Avro throws many kinds for invalid data
            return null;
        }
    }

    /**
     * The locations whose logical type differs from an earlier schema, such as another scale or unit of time. Avro's
     * own rules call this compatible, although the same bytes have another meaning.
     *
     * @return one sentence for each change
     */
    public List<String> changesOfMeaning(AvroSchema before) {
        Map<String, String> types = new TreeMap<>();
        Map<String, String> earlier = new TreeMap<>();
        Reader.collect((Schema) schema, "", types, new HashSet<>());
        Reader.collect((Schema) before.schema, "", earlier, new HashSet<>());
        types.keySet().retainAll(earlier.keySet());
        types.entrySet().removeAll(earlier.entrySet());
        return types.entrySet().stream()
                .map(type -> "%s is %s, not %s as before"
                        .formatted(type.getKey(), type.getValue(), earlier.get(type.getKey())))
                .toList();
    }

    private static final class Reader {

        private final BinaryDecoder decoder;

        /** How many more values may be read. Without this limit, six bytes could make an array of a billion nulls. */
        private int budget;

        Reader(BinaryDecoder decoder, int budget) {
            this.decoder = decoder;
            this.budget = budget;
        }

        JsonNode read(Schema schema, int depth) throws IOException {
            if (budget-- == 0 || depth > MAX_DEPTH) {
                throw new IOException("too large");
            }
            LogicalType logical = schema.getLogicalType();
            return switch (schema.getType()) {
                case RECORD -> {
                    ObjectNode record = JSON.objectNode();
                    for (Schema.Field field : schema.getFields()) {
                        JsonNode value = read(field.schema(), depth + 1);
                        if (!value.isNull()) {
                            record.set(field.name(), value);
                        }
                    }
                    yield record;
                }
                case ARRAY -> {
                    ArrayNode array = JSON.arrayNode();
                    for (long n = decoder.readArrayStart(); n > 0; n = decoder.arrayNext()) {
                        for (long i = 0; i < n; i++) {
                            array.add(read(schema.getElementType(), depth + 1));
                        }
                    }
                    yield array;
                }
                case MAP -> {
                    ObjectNode map = JSON.objectNode();
                    for (long n = decoder.readMapStart(); n > 0; n = decoder.mapNext()) {
                        for (long i = 0; i < n; i++) {
                            map.set(readText(), read(schema.getValueType(), depth + 1));
                        }
                    }
                    yield map;
                }
                case UNION ->
                    read(schema.getTypes().get(decoder.readIndex()), depth); // a union adds no nesting to the JSON
                case ENUM -> JSON.stringNode(schema.getEnumSymbols().get(decoder.readEnum()));
                case STRING -> JSON.stringNode(readText());
                case BYTES -> toJson(decoder.readBytes(null), schema);
                case FIXED -> {
                    byte[] bytes = new byte[schema.getFixedSize()];
                    decoder.readFixed(bytes);
                    yield toJson(ByteBuffer.wrap(bytes), schema);
                }
                case INT -> toJson(decoder.readInt(), logical);
                case LONG -> toJson(decoder.readLong(), logical);
                case FLOAT -> toJson(Float.toString(decoder.readFloat()));
                case DOUBLE -> toJson(Double.toString(decoder.readDouble()));
                case BOOLEAN -> JSON.booleanNode(decoder.readBoolean());
                case NULL -> JSON.nullNode();
            };
        }

        private String readText() throws IOException {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(decoder.readBytes(null))
                    .toString();
        }

        /**
         * Converts a printed float or double. Infinity and NaN become strings, because JSON has no numbers for them.
         */
        private static JsonNode toJson(String number) {
            return NOT_FINITE.matcher(number).matches()
                    ? JSON.stringNode(number)
                    : JSON.numberNode(new BigDecimal(number));
        }

        /**
         * The scale of a decimal; null for other types. It is read from the schema's raw properties, because Avro drops
         * the logical type if the precision does not fit, as in Oracle's NUMBER(2,5).
         */
        private static @Nullable Integer decimalScale(Schema schema) {
            String scale = Objects.toString(schema.getObjectProp("scale"), "0");
            return "decimal".equals(schema.getProp("logicalType"))
                            && SMALL_INTEGER.matcher(scale).matches()
                    ? Integer.valueOf(scale)
                    : null;
        }

        private static JsonNode toJson(ByteBuffer bytes, Schema schema) {
            byte[] array = new byte[bytes.remaining()];
            bytes.duplicate().get(array);
            LogicalType logical = schema.getLogicalType();
            Integer scale = decimalScale(schema);
            if (scale != null || logical instanceof LogicalTypes.BigDecimal) {
                BigDecimal number = scale != null
                        ? new BigDecimal(new BigInteger(array), scale)
                        : new Conversions.BigDecimalConversion().fromBytes(ByteBuffer.wrap(array), schema, logical);
                if (array.length > MAX_DIGITS
                        || number.precision() > MAX_DIGITS
                        || Math.abs((long) number.scale()) > MAX_DIGITS) {
                    throw new ArithmeticException("too many digits");
                }
                return JSON.numberNode(number);
            }
            return JSON.stringNode(
                    switch (logical == null ? "" : logical.getName()) {
                        case "uuid" -> new UUID(bytes.getLong(), bytes.getLong()).toString();
                        case "duration" -> {
                            bytes.order(ByteOrder.LITTLE_ENDIAN);
                            long months = Integer.toUnsignedLong(bytes.getInt());
                            long days = Integer.toUnsignedLong(bytes.getInt());
                            long millis = Integer.toUnsignedLong(bytes.getInt());
                            yield "P%sM%sDT%sS".formatted(months, days, BigDecimal.valueOf(millis, 3));
                        }
                        default -> Base64.getEncoder().encodeToString(array);
                    });
        }

        private static JsonNode toJson(long number, @Nullable LogicalType logical) {
            String name = logical == null ? "" : logical.getName();
            ChronoUnit unit = name.endsWith("-millis")
                    ? ChronoUnit.MILLIS
                    : name.endsWith("-micros") ? ChronoUnit.MICROS : ChronoUnit.NANOS;
            if (name.equals("date")) {
                return JSON.stringNode(LocalDate.ofEpochDay(number).toString());
            } else if (name.startsWith("time-")) {
                LocalTime time = LocalTime.ofNanoOfDay(
                        Math.multiplyExact(number, unit.getDuration().toNanos()));
                return JSON.stringNode(DateTimeFormatter.ISO_LOCAL_TIME.format(time));
            } else if (name.startsWith("timestamp-")) {
                return JSON.stringNode(Instant.EPOCH.plus(number, unit).toString());
            } else if (name.startsWith("local-timestamp-")) {
                Instant time = Instant.EPOCH.plus(number, unit);
                return JSON.stringNode(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time.atOffset(ZoneOffset.UTC)));
            }
            return JSON.numberNode(number);
        }

        /**
         * Collects the logical type of each int, long, bytes and fixed value, by its path. A value without a logical
         * type is listed with its Avro type.
         */
        private static void collect(Schema schema, String pointer, Map<String, String> types, Set<String> seen) {
            if (schema.getType() == Schema.Type.RECORD && !seen.add(schema.getFullName())) { // it may contain itself
                return;
            }
            switch (schema.getType()) {
                case RECORD ->
                    schema.getFields()
                            .forEach(field -> collect(field.schema(), pointer + "/" + field.name(), types, seen));
                case ARRAY -> collect(schema.getElementType(), pointer + "/0", types, seen);
                case MAP -> collect(schema.getValueType(), pointer + "/*", types, seen);
                case UNION -> schema.getTypes().forEach(type -> collect(type, pointer, types, seen));
                case BYTES, FIXED, INT, LONG -> {
                    LogicalType logical = schema.getLogicalType();
                    Integer scale = decimalScale(schema);
                    String name = logical == null ? "plain " + schema.getType().getName() : logical.getName();
                    types.put(pointer, scale == null ? name : "a decimal with scale " + scale);
                }
                default -> {}
            }
        }
    }
}
