package dev.eventreceipts.core.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * A random contract, one event of its version 1, and the same event after the producer has changed its payload. The
 * contract repairs each change in its entry for version 2.
 */
final class GeneratedChange {

    /** How the producer announces a version. One from the data and one from an extension look alike to a contract. */
    enum Naming {
        NUMBER,
        NAME,
        PATTERN,
        DATASCHEMA,
        DATASCHEMA_OF_NEW_VERSION_ONLY,
        AVRO_ID,
        TYPE
    }

    /**
     * A field that a contract may read.
     *
     * @param values valid values, as JSON
     * @param comparisons the ends of conditions that begin with the field's pointer
     */
    private record Kind(String name, String type, List<String> values, List<String> comparisons) {}

    private static final List<Kind> KINDS = List.of(
            new Kind("status", "string", List.of("\"paid\"", "\"void\""), List.of("=paid", "!=void", "=p*")),
            new Kind("mode", "any", List.of("\"live\"", "\"test\""), List.of("=live", "!=test")),
            new Kind("cents", "integer", List.of("150", "150.0", "7", "2e2"), List.of("=150", "!=200", "=2*0")),
            new Kind("weight", "number", List.of("1.50", "1.5", "20"), List.of("=1.50", "!=1.5", "!=20")),
            new Kind("urgent", "boolean", List.of("true", "false"), List.of("=true", "!=true")),
            new Kind(
                    "customer",
                    "object",
                    List.of("{\"country\":\"DE\"}", "{\"country\":\"FR\"}", "{\"name\":\"Ada\"}"),
                    List.of("/country=DE", "/country!=FR", "/country=*", "/country!=*")));

    /** A field of the contract, its value in the event, and what version 2 changes about it. */
    final class GeneratedField {

        private final Kind kind;
        final String pointer;
        private String newPointer;
        private final @Nullable JsonNode defaultValue;
        private final boolean isRespelled;
        private final boolean hasNewUnit;
        private boolean usesOtherPointers;
        private JsonNode value;

        private GeneratedField(Kind kind, String prefix) {
            this.kind = kind;
            this.pointer = prefix + kind.name();
            this.newPointer = pick(pointer, "/new_" + kind.name(), "/moved/" + kind.name());
            this.defaultValue = pick(null, null, NullNode.getInstance(), validValue());
            this.isRespelled = validValue().isString() && random.nextBoolean();
            this.hasNewUnit = validValue().isNumber() && random.nextBoolean();
            this.value = random.nextInt(4) > 0
                    ? validValue()
                    : pick(
                            MissingNode.getInstance(),
                            MissingNode.getInstance(),
                            NullNode.getInstance(),
                            invalidValue());
        }

        private JsonNode validValue() {
            return JsonValues.parse(pick(kind.values().toArray(String[]::new)));
        }

        private JsonNode invalidValue() {
            return JsonValues.parse(kind.type().equals("boolean") ? "0" : "true");
        }

        /** Whether an event without this value must not reach the consumer. */
        boolean isNeeded() {
            boolean isRequired = fields.contains(this) && defaultValue == null;
            boolean hasDefault = fields.contains(this) && defaultValue != null && !defaultValue.isNull();
            return isRequired || (!hasDefault && conditions.containsValue(this));
        }

        /** Makes the value absent, or gives it another type. The contract has no repair for that. */
        void damage() {
            List<JsonNode> damaged = new ArrayList<>(List.of(MissingNode.getInstance()));
            if (fields.contains(this) || kind.type().equals("object")) {
                damaged.add(invalidValue());
            }
            if (conditions.containsValue(this)) { // A plain value becomes an object, and an object loses its member.
                damaged.add(object().set("wrapped", validValue()));
            }
            value = pick(damaged.toArray(JsonNode[]::new));
        }

        private JsonNode newValue() {
            if (isRespelled && value.isString()) {
                return StringNode.valueOf(value.stringValue().toUpperCase(Locale.ROOT));
            }
            return hasNewUnit && value.isNumber()
                    ? DecimalNode.valueOf(value.decimalValue().divide(BigDecimal.valueOf(100)))
                    : value;
        }

        private ObjectNode declare(boolean hasSince) {
            ObjectNode field = object().put("field", kind.name()).put("type", kind.type());
            field.put("pointer", pointer);
            if (usesOtherPointers) {
                field.putArray("other-pointers").add(newPointer);
            }
            if (kind.type().equals("any")) {
                field.set("values", JsonValues.parse(kind.values().toString()));
            }
            if (defaultValue != null) {
                field.set("default", defaultValue);
            }
            return defaultValue != null && hasSince ? field.put("since", 3) : field;
        }

        private ObjectNode adapter() {
            ObjectNode adapter = object().put("field", kind.name());
            if (!usesOtherPointers && !newPointer.equals(pointer)) {
                adapter.put("pointer", newPointer);
            }
            if (isRespelled) {
                ArrayNode mappings = adapter.putArray("values");
                for (String each : kind.values()) {
                    mappings.addObject()
                            .set("from", JsonValues.parse(each.toUpperCase(Locale.ROOT)))
                            .set("to", JsonValues.parse(each));
                }
            }
            return hasNewUnit ? adapter.put("multiply", 100) : adapter;
        }
    }

    private final Random random;
    private final Naming naming;
    private final boolean hasTwoDocuments;
    private final boolean hasSince;
    private final boolean keepsStaleValues;
    private final @Nullable ObjectNode order;
    private boolean copiesConditions;
    final List<GeneratedField> fields = new ArrayList<>();

    /** A value that only a condition looks at. It moves only if a second document can adapt that condition. */
    final GeneratedField unread;

    /** Each condition, with the value that it needs. A test for presence and a comparison with {@code ?} need none. */
    final Map<String, @Nullable GeneratedField> conditions = new LinkedHashMap<>();

    GeneratedChange(Random random) {
        this.random = random;
        this.naming = pick(Naming.values());
        this.hasTwoDocuments = naming == Naming.TYPE || random.nextBoolean();
        this.hasSince = random.nextBoolean();
        this.keepsStaleValues = random.nextBoolean();
        List<Kind> kinds = new ArrayList<>(KINDS);
        Collections.shuffle(kinds, random);
        kinds.subList(0, 2 + random.nextInt(3))
                .forEach(kind -> fields.add(new GeneratedField(kind, pick("/", "/", "/details/"))));
        choosePlaces();
        for (int i = random.nextInt(3); i > 0; i--) {
            addCondition(fields.get(random.nextInt(fields.size())));
        }
        this.unread = new GeneratedField(kinds.get(kinds.size() - 1), pick("/unread_", "/unread/deep/"));
        if (random.nextBoolean()) {
            addCondition(unread, unread.pointer);
        }
        this.order = random.nextBoolean() ? chooseOrder() : null;
    }

    /** Lets two fields swap their places, or one take the place of its parent, or some move without an adapter. */
    private void choosePlaces() {
        GeneratedField first = fields.get(0);
        switch (random.nextInt(4)) {
            case 0 -> {
                first.newPointer = fields.get(1).pointer;
                fields.get(1).newPointer = first.pointer;
            }
            case 1 -> {
                fields.forEach(field -> field.newPointer = "/new_" + field.kind.name());
                first.newPointer = first.pointer.startsWith("/details/") ? "/details" : first.newPointer;
            }
            default ->
                fields.forEach(field ->
                        field.usesOtherPointers = !field.newPointer.equals(field.pointer) && random.nextBoolean());
        }
    }

    private void addCondition(GeneratedField field) {
        boolean isNewPlaceUnambiguous = field.newPointer.endsWith(field.kind.name());
        boolean isNewPlaceDeclared = field.usesOtherPointers || !hasTwoDocuments;
        String place =
                isNewPlaceUnambiguous && isNewPlaceDeclared ? pick(field.pointer, field.newPointer) : field.pointer;
        addCondition(field, place);
    }

    private void addCondition(GeneratedField field, String place) {
        String comparison = random.nextInt(4) == 0
                ? pick("=*", "!=*")
                : pick(field.kind.comparisons().toArray(String[]::new));
        if (comparison.endsWith("=*")) {
            conditions.put(place + comparison, null);
        } else if (random.nextInt(4) == 0) {
            conditions.put(place + comparison.replaceFirst("!?=", "?$0"), null);
        } else {
            conditions.put(place + comparison, field);
        }
    }

    /** The value that a condition of either document needs; null if it needs none. */
    @Nullable
    GeneratedField findNeededValue(String condition) {
        return conditions.get(condition.replace("/renamed", "/unread"));
    }

    /** Lets the second document repeat the conditions of the first. Returns whether one then lacks its value. */
    boolean copyConditions() {
        copiesConditions = true;
        return hasTwoDocuments && unread.isNeeded();
    }

    private String moveUnread(String text) {
        return hasTwoDocuments ? text.replace("/unread", "/renamed") : text;
    }

    private ObjectNode chooseOrder() {
        List<String> names = fields.stream().map(field -> field.kind.name()).toList();
        String key = pick("status", "mode", "cents");
        ObjectNode chosen = object().put("key", names.contains(key) ? key : "subject");
        return names.contains("cents")
                ? chosen.put("mode", pick("latest", "one-at-a-time")).put("by", "cents")
                : chosen.put("mode", "strict");
    }

    ConsumerContract contract() {
        return new ContractYaml("", yaml())
                .read(name ->
                        avroSchema(data(name.equals("1.avsc") ? 1 : 2), "Data").toString());
    }

    private String yaml() {
        ObjectNode unrelated = document("refunded");
        unrelated.putArray("when").add("/never=true");
        Stream<ObjectNode> documents = hasTwoDocuments
                ? Stream.of(document("paid", 1), document(naming == Naming.TYPE ? "paid.v2" : "paid", 2))
                : Stream.of(document("paid", 1, 2));
        return Stream.concat(Stream.of(unrelated), documents)
                .map(JsonNode::toString)
                .collect(Collectors.joining("\n---\n"));
    }

    private ObjectNode document(String type, int... versions) {
        ObjectNode document = object().put("id", "books").put("deliver-to", "billing");
        document.putArray("types").add(type);
        boolean isAdapted = Arrays.equals(versions, new int[] {2}) && !copiesConditions;
        conditions.keySet().forEach(each -> document.withArray("when").add(isAdapted ? moveUnread(each) : each));
        for (int version : versions) {
            document.withArray("accepts").add(entry(version));
        }
        fields.forEach(field -> document.withArray("reads").add(field.declare(hasSince)));
        return order == null ? document : document.set("order", order);
    }

    private ObjectNode entry(int version) {
        ObjectNode entry = object().put("version", naming == Naming.TYPE ? 1 : version);
        switch (naming) {
            case NAME -> entry.put("name", "v" + version + ".0");
            case PATTERN -> entry.put("name", "v" + version + ".*");
            case DATASCHEMA -> entry.put("dataschema", "urn:paid:" + version);
            case DATASCHEMA_OF_NEW_VERSION_ONLY -> entry.put("dataschema", version == 1 ? null : "urn:paid:2");
            case AVRO_ID -> entry.put("avro", version + ".avsc").put("avro-id", version);
            case NUMBER, TYPE -> {}
        }
        if (version == 2) {
            fields.stream()
                    .map(GeneratedField::adapter)
                    .filter(adapter -> adapter.size() > 1)
                    .forEach(entry.putArray("adapt")::add);
        }
        return entry.removeNulls();
    }

    /** The event in version 1, in version 2, or in version 3, which the contract does not know. */
    ValidEvent event(int version) {
        JsonNode data = data(version);
        EventBuilder event = new EventBuilder()
                .type("paid")
                .subject("order-1")
                .datacontenttype("application/json")
                .data(data.toString().getBytes(UTF_8))
                .json(data);
        EventBuilder named = switch (naming) {
            case NUMBER -> event.schemaVersion(JsonValues.parse(Integer.toString(version)));
            case NAME, PATTERN -> event.schemaVersion(StringNode.valueOf("v" + version + ".0"));
            case DATASCHEMA -> event.dataschema("urn:paid:" + version);
            case DATASCHEMA_OF_NEW_VERSION_ONLY -> event.dataschema(version == 1 ? null : "urn:paid:" + version);
            case TYPE -> event.type(version == 1 ? "paid" : "paid.v" + version);
            case AVRO_ID ->
                event.datacontenttype("application/avro")
                        .data(toAvro(data, version))
                        .json(MissingNode.getInstance());
        };
        return named.build();
    }

    private JsonNode data(int version) {
        ObjectNode data = object();
        for (GeneratedField field : fields) {
            if (version == 2) {
                put(data, field.newPointer, field.newValue());
            } else {
                put(data, field.pointer, field.value);
            }
        }
        put(data, version == 2 ? moveUnread(unread.pointer) : unread.pointer, unread.value);
        if (version == 2 && keepsStaleValues) {
            fields.stream().filter(this::isOldPlaceFree).forEach(field -> addStaleValue(data, field));
        }
        return JsonValues.parse(data.toString());
    }

    private boolean isOldPlaceFree(GeneratedField field) {
        return !field.usesOtherPointers && fields.stream().noneMatch(each -> field.pointer.startsWith(each.newPointer));
    }

    /** Version 2 may use a field's old place for something else. */
    private static void addStaleValue(ObjectNode data, GeneratedField field) {
        put(data, field.pointer, JsonValues.parse(field.kind.values().get(0)));
    }

    private static void put(ObjectNode data, String pointer, JsonNode value) {
        if (!value.isMissingNode()) {
            JsonPointer place = JsonPointer.compile(pointer);
            data.withObject(place.head()).set(place.last().getMatchingProperty(), value);
        }
    }

    private static Schema avroSchema(JsonNode value, String name) {
        return switch (value.getNodeType()) {
            case STRING -> Schema.create(Schema.Type.STRING);
            case NUMBER -> Schema.create(Schema.Type.DOUBLE);
            case BOOLEAN -> Schema.create(Schema.Type.BOOLEAN);
            case NULL -> Schema.create(Schema.Type.NULL);
            default -> {
                List<Schema.Field> members = value.propertyNames().stream()
                        .map(member -> new Schema.Field(member, avroSchema(value.get(member), name + member)))
                        .toList();
                yield Schema.createRecord(name, null, null, false, members);
            }
        };
    }

    /** Encodes the data as a schema registry's client does: a zero, the schema's id, and the values. */
    private static byte[] toAvro(JsonNode data, int id) {
        Schema schema = avroSchema(data, "Data");
        var bytes = new ByteArrayOutputStream();
        try {
            bytes.write(ByteBuffer.allocate(5).put((byte) 0).putInt(id).array());
            Object values = new GenericDatumReader<>(schema)
                    .read(null, DecoderFactory.get().jsonDecoder(schema, data.toString()));
            new GenericDatumWriter<>(schema).write(values, EncoderFactory.get().directBinaryEncoder(bytes, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    @Override
    public String toString() {
        return "%s%nversion by %s%nbefore: %s%nafter:  %s".formatted(yaml(), naming, data(1), data(2));
    }
}
