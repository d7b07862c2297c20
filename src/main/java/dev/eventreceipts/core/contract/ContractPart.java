package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.contract.AcceptedVersion.Adapter;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.JsonValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.IntNode;

/**
 * What a consumer accepts and reads for some event types and versions. One document of a contract file, or one method
 * of a listener, declares a part.
 *
 * @param types the event types that it subscribes to; one that ends in {@code *} is a prefix
 * @param when the conditions that an event must meet to be read and delivered; any other event is <em>filtered</em>: it
 *     gets a receipt, but is not delivered
 * @param accepts the schema versions that it lists; empty for version 1
 * @param reads the fields that it reads, in the order of the projection
 * @param binding builds the record of a listener; null for other consumers
 * @param readsBody whether a listener reads the whole body, in addition to any fields that it declares
 */
public record ContractPart(
        List<String> types,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Condition> when,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AcceptedVersion> accepts,
        List<Field> reads,
        @JsonIgnore @Nullable Binding binding,
        @JsonIgnore boolean readsBody) {

    private static final Pattern TYPE_OR_PREFIX = Pattern.compile("[^*]*+\\*?");

    /** @throws InvalidContractException if the part contradicts itself */
    public ContractPart {
        types = ContractChecks.copyOf("/types", types);
        when = ContractChecks.copyOf("/when", when);
        accepts = ContractChecks.copyOf("/accepts", accepts);
        reads = ContractChecks.copyOf("/reads", reads);
        ContractChecks.require(!types.isEmpty(), "/types", "must list at least one event type; \"*\" is any");
        for (int i = 0; i < types.size(); i++) {
            ContractChecks.name("/types/" + i, types.get(i));
            ContractChecks.require(
                    TYPE_OR_PREFIX.matcher(types.get(i)).matches(),
                    "/types/" + i,
                    "may have a * only at the end, as in com.github.*");
        }
        ContractChecks.distinct("/types", types, "", type -> type);
        ContractChecks.distinct("/accepts", accepts, "/version", each -> each.hasNumber() ? each.version() : null);
        ContractChecks.distinct("/accepts", accepts, "/name", AcceptedVersion::name);
        ContractChecks.distinct("/reads", reads, "/field", Field::name);
        for (int i = 0; i < accepts.size(); i++) {
            List<Adapter> adapters = accepts.get(i).adapt();
            for (int j = 0; j < adapters.size(); j++) {
                checkAdapter("/accepts/" + i + "/adapt/" + j, accepts.get(i), adapters.get(j), reads);
            }
        }
    }

    private static void checkAdapter(String location, AcceptedVersion version, Adapter adapter, List<Field> reads) {
        List<String> names = reads.stream().map(Field::name).toList();
        ContractChecks.require(
                names.contains(adapter.field()),
                location + "/field",
                "must be one of the fields that the consumer reads: " + String.join(", ", names));
        Field field = reads.get(names.indexOf(adapter.field()));
        ContractChecks.require(
                adapter.multiply() == null || field.type().includes(IntNode.valueOf(1)),
                location + "/multiply",
                "needs a field of the type integer or number, but %s has the type %s"
                        .formatted(field.name(), field.type()));
        for (int i = 0; i < adapter.values().size(); i++) {
            JsonNode to = adapter.values().get(i).to();
            ContractChecks.require(
                    field.allows(to, version.version()) && JsonValues.isStorable(to),
                    location + "/values/" + i + "/to",
                    "must be %s, not %s".formatted(field.expectation(version.version()), to));
        }
    }

    /** The listed versions. A part that lists none accepts version 1. */
    public List<AcceptedVersion> acceptedVersions() {
        return accepts.isEmpty() ? List.of(AcceptedVersion.FIRST) : accepts;
    }

    /**
     * Whether this part is for the type. The receiver's own types must be named explicitly: {@code *} does not include
     * them.
     */
    public boolean subscribesTo(String type) {
        for (String subscribed : types) {
            if (matches(subscribed, type) && OwnEvents.isOwnType(subscribed) == OwnEvents.isOwnType(type)) {
                return true;
            }
        }
        return false;
    }

    public boolean readsField(String name) {
        return reads.stream().anyMatch(field -> field.name().equals(name));
    }

    /**
     * A field that a consumer reads, or a member of that field.
     *
     * @param member relative to the field's value; empty for the value itself
     */
    record FieldReference(Field field, JsonPointer member) {}

    /**
     * Finds the field that a condition refers to. Its operand may be any pointer that the field has in any version, or
     * lie below one. The longest pointer wins. If two fields have the same pointer, because a version has swapped them,
     * a field's own pointers win over those of adapters.
     *
     * @return null if the consumer reads no field there, or if the condition tests an attribute
     */
    @Nullable
    FieldReference fieldOf(Condition condition) {
        if (!condition.readsData()) {
            return null;
        }
        String operand = condition.operand();
        Map<String, Field> byPointer = listFieldsByPointer();
        for (JsonPointer pointer = JsonPointer.compile(operand); pointer != null; pointer = pointer.head()) {
            Field field = byPointer.get(pointer.toString());
            String member = operand.substring(pointer.length());
            if (field != null && (member.isEmpty() || field.type().hasMembers())) {
                return new FieldReference(field, JsonPointer.compile(member));
            }
        }
        return null;
    }

    private Map<String, Field> listFieldsByPointer() {
        Map<String, Field> byPointer = new HashMap<>();
        for (Field field : reads) {
            byPointer.putIfAbsent(field.pointer().toString(), field);
        }
        for (Field field : reads) {
            field.otherPointers().forEach(pointer -> byPointer.putIfAbsent(pointer.toString(), field));
        }
        for (Field field : reads) {
            for (AcceptedVersion version : accepts) {
                version.adapter(field.name())
                        .map(Adapter::pointer)
                        .filter(pointer -> !wouldCaptureSiblings(field, pointer))
                        .ifPresent(pointer -> byPointer.putIfAbsent(pointer.toString(), field));
            }
        }
        return byPointer;
    }

    /**
     * If a version moves the object {@code /body/order} to {@code /body}, {@code /body/mode} is still no member of it.
     */
    private static boolean wouldCaptureSiblings(Field field, JsonPointer pointer) {
        return field.type().hasMembers() && field.pointer().toString().startsWith(pointer + "/");
    }

    /** @throws InvalidContractException if no event can meet the conditions */
    void checkConditions() {
        for (int i = 0; i < when.size(); i++) {
            Condition condition = when.get(i);
            for (Condition earlier : when.subList(0, i)) {
                ContractChecks.require(
                        !condition.excludes(earlier) || !haveSameOperand(earlier, condition),
                        "/when/" + i,
                        "has both %s and %s, which no event can meet, because all conditions must hold. %s"
                                .formatted(earlier, condition, Condition.ADVICE_ON_ALTERNATIVES));
            }
            FieldReference read = fieldOf(condition);
            if (read != null && !condition.isNegated()) {
                List<JsonNode> values = read.field().values();
                ContractChecks.require(
                        values.isEmpty()
                                || values.stream().anyMatch(value -> condition.holdsFor(value.at(read.member()))),
                        "/when/" + i,
                        "has %s, which matches none of the values %s of the field %s. Compare with one of them, or add the value to the field"
                                .formatted(condition, values, read.field().name()));
            }
        }
    }

    private boolean haveSameOperand(Condition one, Condition other) {
        FieldReference read = fieldOf(one);
        return read == null ? one.operand().equals(other.operand()) : read.equals(fieldOf(other));
    }

    /**
     * Finds an unread member that may be an absent value in another {@link Spelling}.
     *
     * @param absent the pointers at which the value could be
     * @return null if there is none
     */
    @Nullable
    JsonPointer otherSpellingOf(List<JsonPointer> absent, AcceptedVersion version, JsonNode data) {
        for (JsonPointer pointer : absent) {
            JsonPointer member = Spelling.variantOf(data, pointer, each -> looksAt(each, version));
            if (member != null) {
                return member;
            }
        }
        return null;
    }

    private boolean looksAt(JsonPointer member, AcceptedVersion version) {
        return when.stream().anyMatch(condition -> condition.looksAt(member))
                || reads.stream()
                        .flatMap(field -> version.pointersOf(field).stream())
                        .anyMatch(pointer -> (pointer + "/").startsWith(member + "/"));
    }

    /** Whether this part looks at an event's data: for a field, a {@code when} condition or a JSON Schema. */
    boolean readsData() {
        return !reads.isEmpty()
                || when.stream().anyMatch(Condition::readsData)
                || accepts.stream().anyMatch(version -> version.schema() != null);
    }

    /**
     * Whether the consumer may use any part of the data, because it reads the body itself or declares no fields. Equal
     * values in the declared fields then do not prove that an event is a duplicate.
     */
    boolean readsWholeData() {
        return readsBody || reads.isEmpty();
    }

    static boolean matches(String subscribed, String type) {
        return subscribed.endsWith("*")
                ? type.regionMatches(0, subscribed, 0, subscribed.length() - 1)
                : subscribed.equals(type);
    }

    ContractPart withReadsBody() {
        return new ContractPart(types, when, accepts, reads, binding, true);
    }

    /**
     * Finds a {@code when} that this part lacks, although another part has one for an older version of its type, as
     * {@code pay} is of {@code pay.v2}.
     *
     * @return the problem and its fix, to follow the word "when"; empty if there is no such condition
     */
    public Optional<String> findWhenForgottenSince(ContractPart other) {
        return when.isEmpty() && !other.when.isEmpty() && hasNewerTypeThan(other)
                ? Optional.of(describeForgottenWhen(other))
                : Optional.empty();
    }

    String describeForgottenWhen(ContractPart with) {
        return "is missing for %s, although another version has %s. Add these conditions, adapted to this version's payload, or write the condition id=* if this version wants all events"
                .formatted(describeEvents(), with.when());
    }

    boolean hasNewerTypeThan(ContractPart other) {
        return types.stream()
                .anyMatch(type -> other.types.stream().anyMatch(older -> TypeVersion.precedes(older, type)));
    }

    /** Describes the events of this part for a message, such as {@code [com.acme.counted] in versions [1, 2]}. */
    public String describeEvents() {
        return types + " in versions "
                + acceptedVersions().stream().map(AcceptedVersion::nameOrNumber).toList();
    }
}
