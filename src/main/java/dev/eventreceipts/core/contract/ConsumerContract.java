package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.eventreceipts.core.cloudevent.AvroData;
import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.AcceptedVersion.Adapter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.StringNode;

/**
 * What one consumer accepts and reads. A YAML file, a listener and {@code forward-to} all yield this type.
 *
 * <p>A listener with several methods has one of the {@link #parts} for each method. Such a contract has the types and
 * versions of all its parts, but no conditions and fields of its own; {@link #partFor} finds those for an event.
 *
 * @param id the consumer's id, part of every receipt's key
 * @param from the producers that it subscribes to; empty for all
 * @param types the event types that it subscribes to; one that ends in {@code *} is a prefix
 * @param when the conditions that an event must meet to be read and delivered; any other event is <em>filtered</em>: it
 *     gets a receipt, but is not delivered
 * @param resultVersion the version of the projection (the values that the consumer reads), at least 1
 * @param accepts the schema versions that it lists; see {@link #acceptedVersions}
 * @param reads the fields that it reads, in the order of the projection
 * @param order how events with the same key, such as a customer's id, are ordered for delivery; absent if they may
 *     overtake each other
 * @param deliverTo the name of the target that gets each recorded event; absent if there is none
 * @param binding builds the record of a listener; null for other consumers
 * @param readsBody whether a listener reads the whole body, in addition to any fields that it declares
 * @param parts the contract of each method of a listener that has several; otherwise empty
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConsumerContract(
        String id,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> from,
        List<String> types,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Condition> when,
        int resultVersion,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AcceptedVersion> accepts,
        List<Field> reads,
        @Nullable Ordering order,
        @Nullable String deliverTo,
        @JsonIgnore @Nullable Binding binding,
        @JsonIgnore boolean readsBody,
        @JsonIgnore List<ConsumerContract> parts) {

    /** Followed by a producer's name, this is the name of the target that {@code forward-to} declares. */
    public static final String FORWARD_PREFIX = "forward-";

    private static final List<AcceptedVersion> ONLY_VERSION_1 = AcceptedVersion.fromNames(List.of("1"));

    private static final String HOW_TO_ACCEPT_ALL =
            " To accept any version, write versions: [\"*\"] in its contract, or versions = \"*\" on its listener.";
    private static final Pattern TYPE_OR_PREFIX = Pattern.compile("[^*]*+\\*?");

    /** @throws InvalidContractException if the contract contradicts itself */
    public ConsumerContract {
        ContractChecks.name("/id", id);
        from = ContractChecks.copyOf("/from", from);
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
        ContractChecks.require(resultVersion > 0, "/result-version", "must be a whole number from 1");
        ContractChecks.distinct("/types", types, "", type -> type);
        ContractChecks.distinct("/accepts", accepts, "/version", each -> each.hasNumber() ? each.version() : null);
        ContractChecks.distinct("/accepts", accepts, "/name", AcceptedVersion::name);
        ContractChecks.distinct("/reads", reads, "/field", Field::name);
        if (order != null && parts.isEmpty()) {
            order.check(reads);
        }
        for (int i = 0; i < accepts.size(); i++) {
            List<Adapter> adapters = accepts.get(i).adapt();
            for (int j = 0; j < adapters.size(); j++) {
                checkAdapter("/accepts/" + i + "/adapt/" + j, accepts.get(i), adapters.get(j), reads);
            }
        }
    }

    /**
     * Creates a contract from the keys of a YAML file. A file may leave out {@code result-version}, which is then 1,
     * and {@code accepts}.
     *
     * @param versions a short form of {@code accepts}, as a listener writes it
     */
    @JsonCreator
    static ConsumerContract withDefaults(
            String id,
            List<String> from,
            List<String> types,
            List<Condition> when,
            @Nullable Integer resultVersion,
            @Nullable List<AcceptedVersion> accepts,
            @Nullable List<String> versions,
            List<Field> reads,
            @Nullable Ordering order,
            @Nullable String deliverTo) {
        ContractChecks.require(
                accepts == null || versions == null, "/versions", "is a short form of accepts. Write only one of them");
        ContractChecks.require(
                !List.of().equals(accepts) && !List.of().equals(versions),
                "/accepts",
                "must list at least one schema version: [{ version: 1 }]");
        List<String> names = versions == null ? List.of() : ContractChecks.copyOf("/versions", versions);
        return new ConsumerContract(
                id,
                from,
                types,
                when,
                Objects.requireNonNullElse(resultVersion, 1),
                accepts == null ? AcceptedVersion.fromNames(names) : accepts,
                reads,
                order,
                deliverTo,
                null,
                false,
                List.of());
    }

    /**
     * Combines the contracts of a listener's methods into the contract of the whole listener.
     *
     * @param parts at least one. They must not {@linkplain #overlaps overlap}, and must be equal in {@code id},
     *     {@code from} and {@code order}
     */
    public static ConsumerContract ofParts(List<ConsumerContract> parts) {
        ConsumerContract first = parts.get(0);
        if (parts.size() == 1) {
            return first;
        }
        List<String> types =
                parts.stream().flatMap(part -> part.types.stream()).distinct().toList();
        return new ConsumerContract(
                first.id,
                first.from,
                types,
                List.of(),
                first.resultVersion,
                versionsOf(parts),
                List.of(),
                first.order,
                first.deliverTo,
                null,
                false,
                List.copyOf(parts));
    }

    private static List<AcceptedVersion> versionsOf(List<ConsumerContract> parts) {
        return parts.stream()
                .flatMap(part -> part.acceptedVersions().stream())
                .distinct()
                .toList();
    }

    /** The contract of each method if this is a listener with several methods; otherwise only this contract. */
    public List<ConsumerContract> partsOrSelf() {
        return parts.isEmpty() ? List.of(this) : parts;
    }

    /**
     * Finds the contract of the listener method that handles an event. If no method accepts the event's version,
     * returns the contract of the last method for its type. A contract without {@link #parts} returns itself.
     */
    public ConsumerContract partFor(ValidEvent event) {
        ConsumerContract found = this;
        for (ConsumerContract part : partsFor(event.type())) {
            found = part;
            if (part.findVersion(event) != null) {
                break;
            }
        }
        return found;
    }

    private List<ConsumerContract> partsFor(String type) {
        return partsOrSelf().stream().filter(part -> part.subscribesTo(type)).toList();
    }

    /** Whether both contracts subscribe to some event type from the same producer. */
    public boolean sharesEventsWith(ConsumerContract other) {
        boolean sharesProducer = from.isEmpty() || other.from.isEmpty() || !Collections.disjoint(from, other.from);
        return sharesProducer && sharesTypeWith(other);
    }

    private boolean sharesTypeWith(ConsumerContract other) {
        return types.stream().anyMatch(other::subscribesTo)
                || other.types.stream().anyMatch(this::subscribesTo);
    }

    /** Whether both contracts subscribe to some event type, and accept the same version of it. */
    public boolean overlaps(ConsumerContract other) {
        return sharesTypeWith(other) && haveCommonVersion(acceptedVersions(), other.acceptedVersions());
    }

    /**
     * Whether both consumers get the events of some type, but accept no common version of it, so that one of them
     * rejects each event.
     */
    public boolean splitsVersionsWith(ConsumerContract other) {
        return sharesEventsWith(other)
                && Stream.concat(types.stream(), other.types.stream())
                        .filter(type -> subscribesTo(type) && other.subscribesTo(type))
                        .anyMatch(type ->
                                !haveCommonVersion(versionsOf(partsFor(type)), versionsOf(other.partsFor(type))));
    }

    private static boolean haveCommonVersion(List<AcceptedVersion> some, List<AcceptedVersion> others) {
        return some.stream().anyMatch(version -> others.stream().anyMatch(version::overlaps));
    }

    /** The listed versions. A contract that lists none accepts version 1. */
    public List<AcceptedVersion> acceptedVersions() {
        return accepts.isEmpty() ? ONLY_VERSION_1 : accepts;
    }

    /** This contract with other accepted versions. */
    public ConsumerContract withAccepts(List<AcceptedVersion> versions) {
        return new ConsumerContract(
                id, from, types, when, resultVersion, versions, reads, order, deliverTo, binding, readsBody, parts);
    }

    /** A copy of this contract for a listener that reads the whole body. */
    public ConsumerContract withReadsBody() {
        return new ConsumerContract(
                id, from, types, when, resultVersion, accepts, reads, order, deliverTo, binding, true, parts);
    }

    private static void checkAdapter(String place, AcceptedVersion version, Adapter adapter, List<Field> reads) {
        List<String> names = reads.stream().map(Field::name).toList();
        ContractChecks.require(
                names.contains(adapter.field()),
                place + "/field",
                "must be one of the fields that the consumer reads: " + String.join(", ", names));
        Field field = reads.get(names.indexOf(adapter.field()));
        for (int i = 0; i < adapter.values().size(); i++) {
            JsonNode to = adapter.values().get(i).to();
            ContractChecks.require(
                    field.allows(to, version.version()) && JsonValues.isStorable(to),
                    place + "/values/" + i + "/to",
                    "must be %s, not %s".formatted(field.expectation(version.version()), to));
        }
    }

    /**
     * Whether this consumer subscribes to the type from this producer.
     *
     * @param producer null where no producers are configured
     */
    public boolean subscribesTo(String type, @Nullable String producer) {
        if (OwnEvents.isOwnType(type)) {
            return subscribesTo(type) && OwnEvents.PRODUCER.equals(producer);
        }
        return subscribesTo(type) && subscribesToProducer(producer);
    }

    private boolean subscribesToProducer(@Nullable String producer) {
        return from.isEmpty() || (producer != null && from.contains(producer));
    }

    /**
     * Whether this consumer subscribes to the type from any producer. The receiver's own types must be named
     * explicitly: {@code *} does not include them.
     */
    public boolean subscribesTo(String type) {
        for (String subscribed : types) {
            boolean matches = subscribed.endsWith("*")
                    ? type.regionMatches(0, subscribed, 0, subscribed.length() - 1)
                    : subscribed.equals(type);
            if (matches && OwnEvents.isOwnType(subscribed) == OwnEvents.isOwnType(type)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether this contract implements {@code forward-to} for its only producer. If so, its types say nothing about
     * other producers' events.
     */
    public boolean forwards() {
        return from.size() == 1 && (FORWARD_PREFIX + from.get(0)).equals(deliverTo);
    }

    /** Whether the contract looks at an event's data: for a field, a {@code when} condition or a JSON Schema. */
    private boolean readsData() {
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

    /**
     * Decides whether this consumer accepts or rejects an event of a type that it subscribes to. This method has no
     * side effects.
     *
     * <p>The version is checked before the {@code when} conditions, because a value may mean something else in an
     * unknown version. An event that fails either check is not validated any further. Otherwise every violation is
     * listed: {@code dataschema}, then the fields in the order of the contract, then those of the JSON Schema.
     */
    public Verdict verdict(ValidEvent event) {
        if (parts.isEmpty()) {
            return verdict(event, when);
        }
        List<ConsumerContract> ofType = partsFor(event.type());
        if (ofType.size() == 1 || findVersion(event) != null) {
            return partFor(event).verdict(event);
        }
        return rejectVersion(event, versionsOf(ofType));
    }

    /** Like {@link #verdict(ValidEvent)}, but applies the given conditions instead of the contract's {@code when}. */
    Verdict verdict(ValidEvent event, List<Condition> conditions) {
        AcceptedVersion accepted = findVersion(event);
        Violation incompatibility = findIncompatibility(event);
        if (incompatibility != null && incompatibility.reason() == Reason.SCHEMA_VERSION_NOT_ACCEPTED) {
            return rejected(incompatibility);
        }
        if (accepted == null) {
            return rejectVersion(event, acceptedVersions());
        }
        if (event.schemaVersion() == null && accepted.contradicts(event.dataschema())) {
            // The event counts as version 1, but its dataschema shows that it has another, unknown version.
            return rejected(dataschemaMismatch(accepted));
        }
        if (lacksAvroSchema(accepted, event)) {
            String detail = "%s has no Avro schema for version %s.".formatted(id, accepted.label());
            return rejected(Reason.SCHEMA_VERSION_NOT_ACCEPTED, detail);
        }
        JsonNode data = accepted.read(event);
        if (data == null) {
            String detail = "The data do not match the Avro schema of version " + accepted.label() + ".";
            return rejected(Reason.DATA_VIOLATES_SCHEMA, detail);
        }
        long version = accepted.isPattern() ? numberOf(event, accepted.version()) : accepted.version();
        Violation unreadable = null;
        for (Condition condition : conditions) {
            String need = condition.findUnmetNeed(event, data);
            if (need == null && !condition.holds(event, data)) {
                return accepted.contradicts(event.dataschema())
                        ? rejected(dataschemaMismatch(accepted))
                        : filtered(version, condition);
            }
            if (need != null && unreadable == null) {
                String detail = "%s has the condition %s, which %s.".formatted(id, condition, need);
                unreadable = new Violation(
                        Reason.MISSING_DATA_FIELD, condition.place().substring(1), detail);
            }
        }
        if (unreadable != null) {
            return rejected(unreadable);
        }
        if (incompatibility != null) {
            return rejected(incompatibility);
        }
        return new ProjectionBuilder(this, accepted, version, data).build(event);
    }

    /** Whether the contract needs values from Avro data, but has no schema to decode this version. */
    private boolean lacksAvroSchema(AcceptedVersion accepted, ValidEvent event) {
        return AvroData.isAvro(event.datacontenttype()) && accepted.avro() == null && readsData();
    }

    private Verdict rejectVersion(ValidEvent event, List<AcceptedVersion> versions) {
        List<String> labels = versions.stream().map(AcceptedVersion::label).toList();
        String accepted = "%s accepts only schema version%s %s."
                .formatted(id, labels.size() == 1 ? "" : "s", String.join(", ", labels));
        return rejected(
                Reason.SCHEMA_VERSION_NOT_ACCEPTED,
                accepted + " " + explainVersionOf(event) + (accepts.isEmpty() ? HOW_TO_ACCEPT_ALL : ""));
    }

    private String explainVersionOf(ValidEvent event) {
        JsonNode version = identifyVersion(event);
        String shown = StringUtils.truncate(version.toString());
        if (event.schemaVersion() == null) {
            return version.isNumber()
                    ? "An event that names no version is version 1."
                    : "The data has " + version.asString() + ".";
        }
        if (version.isString() && ValidEvent.isVersionNumber(version.asString())) {
            return "This event's version is the string %1$s, not a number. To accept it, write name: %1$s in a contract file, or the pattern \"%2$s*\" in a listener's versions."
                    .formatted(shown, version.asString());
        }
        return "To accept %s, add that version to its contract file, or a method for that version to its listener."
                .formatted(shown);
    }

    Violation dataschemaMismatch(AcceptedVersion version) {
        String detail = "For schema version %s, %s accepts only the dataschema %s."
                .formatted(version.label(), id, version.dataschema());
        return new Violation(Reason.DATASCHEMA_MISMATCH, detail);
    }

    /**
     * Why the listener's code cannot read an event, however this contract is changed; null if there is no such reason.
     * See {@link Binding#findIncompatibility}.
     */
    public @Nullable Violation findIncompatibility(ValidEvent event) {
        Binding ofPart = partFor(event).binding;
        return ofPart == null ? null : ofPart.findIncompatibility(event.json());
    }

    /** The value by which this contract orders an event; empty if it has no order, or does not read the event. */
    public Optional<String> findKey(ValidEvent event) {
        if (order != null && verdict(event) instanceof Verdict.Accepted accepted) {
            return Optional.ofNullable(accepted.key()).map(Ordering.Key::value);
        }
        return Optional.empty();
    }

    private Verdict rejected(Reason reason, String detail) {
        return rejected(new Violation(reason, detail));
    }

    private Verdict rejected(Violation violation) {
        return new Verdict.Rejected(id, List.of(violation));
    }

    private Verdict filtered(long version, Condition unmet) {
        return new Verdict.Accepted(id, version, resultVersion, "{}", null, null, null, unmet.toString(), null, null);
    }

    /** The event's schema version if it is a number, or else the given fallback. */
    private long numberOf(ValidEvent event, long otherwise) {
        JsonNode version = identifyVersion(event);
        return version.isNumber() && version.canConvertToLong() ? version.longValue() : otherwise;
    }

    /**
     * Finds the accepted schema version that an event has. Validation, drafts of contracts and the console all use this
     * method, so that they agree. An exact name or number takes precedence over a pattern.
     *
     * @return null if the contract does not accept the event's version
     */
    public @Nullable AcceptedVersion findVersion(ValidEvent event) {
        if (!parts.isEmpty()) {
            return partsFor(event.type()).stream()
                    .map(part -> part.findVersion(event))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
        AcceptedVersion declared = findByDataschema(event);
        return declared != null ? declared : findVersionNamed(identifyVersion(event));
    }

    private @Nullable AcceptedVersion findVersionNamed(JsonNode version) {
        return acceptedVersions().stream()
                .filter(each -> each.isNamed(version))
                .findFirst()
                .or(() -> accepts.stream().filter(each -> each.matches(version)).findFirst())
                .orElse(null);
    }

    /**
     * An event's schema version, whether or not this contract accepts it. An event that names none is version 1, unless
     * this contract identifies versions by their {@code dataschema} or their Avro id.
     *
     * @return an integer, or a name as a string
     */
    public JsonNode identifyVersion(ValidEvent event) {
        if (event.schemaVersion() != null) {
            return event.schemaVersion();
        }
        AcceptedVersion declared = findByDataschema(event);
        if (declared != null) {
            return declared.name() == null ? LongNode.valueOf(declared.version()) : StringNode.valueOf(declared.name());
        }
        boolean readsAvro = AvroData.isAvro(event.datacontenttype())
                && accepts.stream().anyMatch(version -> version.avroId() != null);
        String avroId = readsAvro ? AvroData.label(AvroData.schemaId(event.data())) : null;
        return avroId == null ? ValidEvent.FIRST_VERSION : StringNode.valueOf(avroId);
    }

    /** The only version that declares the {@code dataschema} of an event that names no version; otherwise null. */
    private @Nullable AcceptedVersion findByDataschema(ValidEvent event) {
        String dataschema = event.dataschema();
        if (dataschema == null || event.schemaVersion() != null) {
            return null;
        }
        List<AcceptedVersion> found = accepts.stream()
                .filter(version -> dataschema.equals(version.dataschema()))
                .toList();
        return found.size() == 1 ? found.get(0) : null;
    }

    /** The text of each JSON or Avro schema that this contract refers to, by its location. */
    public Map<String, String> schemas() {
        Map<String, String> texts = new TreeMap<>();
        for (AcceptedVersion version : accepts) {
            if (version.schema() != null) {
                texts.put(version.schema().location(), version.schema().text());
            }
            AvroSchema avro = version.avro();
            for (int i = 0; avro != null && i < avro.texts().size(); i++) {
                JsonNode name = avro.location().isArray() ? avro.location().get(i) : avro.location();
                texts.put(name.asString(""), avro.texts().get(i));
            }
        }
        return texts;
    }

    /** The contract as the text of a YAML file. A listener's contract has one YAML document for each method. */
    public String toYaml() {
        return ContractYaml.write(this);
    }
}
