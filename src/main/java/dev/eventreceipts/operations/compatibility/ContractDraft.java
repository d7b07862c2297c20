package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.cloudevent.AttributeSyntax;
import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.AcceptedVersion.Adapter;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.contract.JsonSchema;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.ReceiptQueries;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.support.web.Position;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.StringNode;

/** Finds the fields that rejected events lack, and drafts a contract that reads them from their new locations. */
@Component
public class ContractDraft {

    private static final int MAX_POINTER_LENGTH = 500;
    private static final int MAX_CANDIDATES = 4;

    /**
     * The most locations in a payload that the search for a moved field examines. Of each JSON array, it examines only
     * the first {@link #MAX_ITEMS} items.
     */
    private static final int MAX_LOCATIONS = 5_000;

    private static final int MAX_ITEMS = 10;

    /** Limits the locations that are tried, because each try validates the whole event against a modified contract. */
    private static final int MAX_LOCATIONS_TRIED = 100;

    /**
     * Matches the date in a Stripe API version such as {@code 2025-03-31.basil}. Stripe's monthly versions are
     * compatible as long as they have the same name.
     */
    private static final Pattern DATE_BEFORE_NAME = Pattern.compile("^\\d{4}-\\d\\d-\\d\\d(?=\\.[a-z]+$)");

    private final CloudEventReader reader;
    private final ReceiptRepository receipts;
    private final Traffic traffic;
    private final ReceiptQueries queries;

    ContractDraft(CloudEventReader reader, ReceiptRepository receipts, Traffic traffic, ReceiptQueries queries) {
        this.reader = reader;
        this.receipts = receipts;
        this.traffic = traffic;
        this.queries = queries;
    }

    /**
     * A field that an event does not have at the location where the contract reads it.
     *
     * @param candidates other locations with values that the contract would accept, the most similar first
     * @param examples an example value for each candidate
     */
    public record MissingField(Field field, List<JsonPointer> candidates, Map<JsonPointer, String> examples) {

        /**
         * Returns the location to which the field has probably moved: the first candidate with a name similar to the
         * field's.
         */
        Optional<JsonPointer> likelyLocation() {
            return candidates.stream()
                    .filter(pointer -> isSimilar(pointer, field))
                    .findFirst();
        }
    }

    /** Converts a pointer to a camel-case name, such as {@code /customer/id} to {@code customerId}. */
    private static String name(JsonPointer pointer) {
        StringBuilder name = new StringBuilder();
        for (JsonPointer rest = pointer; rest != null && !rest.matches(); rest = rest.tail()) {
            String member = rest.getMatchingProperty();
            name.append(name.isEmpty() ? member : StringUtils.capitalize(member));
        }
        return name.toString();
    }

    /**
     * Finds the receipt of the newest event of this type that the consumer has accepted and its {@code when} condition
     * has not skipped. Rejected events are compared with that event to see what has changed.
     */
    public Optional<StoredReceipt> lastAccepted(ConsumerContract contract, String type) {
        return traffic.flushAndFind(new Traffic.Filter(contract.id(), null, null, type, null, null, null)).stream()
                .filter(row -> !row.kind().isOverflow() && !row.kind().filtered())
                .max(Comparator.comparing(Traffic.Row::last))
                .flatMap(row -> queries.findNewestOfKind(row.id(), null, Position.END, 1).stream()
                        .findFirst())
                .flatMap(newest -> receipts.findById(newest.id()));
    }

    /**
     * Finds the fields that the contract would not find in any of these events, even if it accepted their schema
     * version. A field with a default is included if it seems to have moved, because the default would hide the move.
     *
     * @param contract the contract that applies to these events; for a listener, the
     *     {@linkplain ConsumerContract#partFor part} that their method declares
     */
    public List<MissingField> findMissingFields(ConsumerContract contract, List<ValidEvent> samples) {
        JsonNode before = lastAccepted(contract, samples.get(0).type())
                .map(receipt -> receipt.event().toValidEvent().json())
                .orElse(MissingNode.getInstance());
        List<MissingField> missingFields = new ArrayList<>();
        for (Field field : contract.reads()) {
            if (isMissingInAll(contract, field, samples)) {
                missingFields.add(findCandidates(contract, field, samples, before));
            } else if (mayDefaultHideMove(contract, field, samples, before)) {
                MissingField missing = findCandidates(contract, field, samples, before);
                missing.likelyLocation().ifPresent(pointer -> missingFields.add(missing));
            }
        }
        return missingFields;
    }

    private static boolean isMissingInAll(ConsumerContract contract, Field field, List<ValidEvent> samples) {
        return samples.stream().noneMatch(event -> finds(with(contract, event, Map.of()), event, field));
    }

    /**
     * Whether a default value may hide that the field has moved: no sample has the field, and either the last accepted
     * event had it or no accepted event is known.
     */
    private static boolean mayDefaultHideMove(
            ConsumerContract contract, Field field, List<ValidEvent> samples, JsonNode before) {
        boolean wasAbsentBefore =
                !before.isMissingNode() && before.at(field.placeIn(before)).isMissingNode();
        return !wasAbsentBefore && samples.stream().allMatch(event -> isAbsent(contract, event, field));
    }

    private static boolean isAbsent(ConsumerContract contract, ValidEvent event, Field field) {
        AcceptedVersion version = contract.findVersion(event);
        return event.json().at(field.placeIn(event.json())).isMissingNode()
                && (version == null || version.adapter(field.name()).isEmpty());
    }

    /**
     * A location in a sample event to which a missing field may have moved, with its {@link FieldSimilarity} rating.
     */
    private record Candidate(JsonPointer pointer, ValidEvent event, double similarity) {

        int depth() {
            return StringUtils.countOccurrencesOf(pointer.toString(), "/");
        }

        /**
         * The pointer with {@code *} in place of each list index, so that all items of a list have the same pointer.
         */
        String pointerWithoutIndexes() {
            return pointer.toString().replaceAll("/\\d+(?=/|$)", "/*");
        }

        boolean wouldBeAccepted(ConsumerContract contract, Field field) {
            return finds(with(contract, event, Map.of(field.name(), pointer)), event, field);
        }

        String example() {
            return StringUtils.truncate(event.json().at(pointer).toString(), 60);
        }
    }

    /**
     * Searches the samples for the new location of a field.
     *
     * @param before the data of an event that the contract has accepted
     */
    private MissingField findCandidates(
            ConsumerContract contract, Field field, List<ValidEvent> samples, JsonNode before) {
        Set<String> seen = new HashSet<>();
        Map<JsonPointer, String> examples = new LinkedHashMap<>();
        rateLocations(field, samples, before).stream()
                .sorted(mostLikelyFirst(field.placeIn(before)))
                .filter(candidate -> seen.add(candidate.pointerWithoutIndexes()))
                .limit(MAX_LOCATIONS_TRIED)
                .filter(candidate -> candidate.wouldBeAccepted(contract, field))
                .limit(MAX_CANDIDATES)
                .forEach(candidate -> examples.put(candidate.pointer, candidate.example()));
        return new MissingField(field, List.copyOf(examples.keySet()), examples);
    }

    /**
     * Rates each location in the samples that has a value of the field's type. A location that the last accepted event
     * ({@code before}) also has is considered only if it held the field's value there, or if its name is similar and
     * that event already lacked the field at its old location.
     */
    private Collection<Candidate> rateLocations(Field field, List<ValidEvent> samples, JsonNode before) {
        JsonPointer oldPointer = field.placeIn(before);
        boolean hadMovedBefore = before.at(oldPointer).isMissingNode();
        FieldSimilarity similarity = new FieldSimilarity(field.name(), oldPointer, before.at(oldPointer));
        Predicate<JsonPointer> isNew = pointer -> before.at(pointer).isMissingNode();
        Predicate<JsonPointer> mayHaveHeldField = hadMovedBefore
                ? pointer -> isSimilar(pointer, field)
                : pointer -> similarity.isOldValue(before.at(pointer));
        Predicate<JsonPointer> isPossible = isNew.or(mayHaveHeldField);

        Map<JsonPointer, Candidate> found = new LinkedHashMap<>();
        for (ValidEvent event : samples) {
            values(event).forEach((pointer, value) -> {
                if (isPossible.test(pointer) && field.type().includes(value) && found.size() < MAX_LOCATIONS) {
                    found.computeIfAbsent(
                            pointer, key -> new Candidate(pointer, event, similarity.rate(pointer, value)));
                }
            });
        }
        return found.values();
    }

    /**
     * Orders the possible new locations of a field by their similarity. Among equally similar locations, those in the
     * field's old object come first, and then the less deeply nested ones. Stripe's object therefore comes before its
     * {@code previous_attributes}, and an invoice before its lines.
     */
    private static Comparator<Candidate> mostLikelyFirst(JsonPointer oldPointer) {
        String oldObject = Objects.toString(oldPointer.head(), "") + "/";
        return Comparator.comparingDouble(Candidate::similarity)
                .reversed()
                .thenComparing(candidate -> !candidate.pointer.toString().startsWith(oldObject))
                .thenComparingInt(Candidate::depth);
    }

    private static boolean isSimilar(JsonPointer pointer, Field field) {
        return pointer.last().equals(field.pointer().last())
                || withoutStyle(name(pointer)).contains(withoutStyle(field.name()));
    }

    static String withoutStyle(String name) {
        return name.replaceAll("[_-]", "").toLowerCase(Locale.ROOT);
    }

    private static boolean finds(ConsumerContract contract, ValidEvent event, Field field) {
        return !(contract.verdict(event) instanceof Verdict.Rejected rejected)
                || rejected.violations().stream().noneMatch(violation -> isAbout(field, violation, event));
    }

    /**
     * Whether a violation says that the field is missing or invalid. A value that exists but fails the application's
     * own check does not count: the field has been found, so no other location is proposed for it.
     */
    private static boolean isAbout(Field field, Violation violation, ValidEvent event) {
        String location = violation.location();
        boolean isCheckedValue = violation.comesFromApplication()
                && location != null
                && !event.json().at(location).isMissingNode();
        return !isCheckedValue
                && List.of(Reason.MISSING_DATA_FIELD.code(field.name()), Reason.INVALID_DATA_FIELD.code(field.name()))
                        .contains(violation.code());
    }

    /**
     * Returns the contract with the event's version added, and with an adapter for each new location. If the version is
     * so far accepted only by a pattern, it gets a separate entry, so that the pattern's other versions are read as
     * before.
     */
    static ConsumerContract with(ConsumerContract contract, ValidEvent event, Map<String, JsonPointer> pointers) {
        AcceptedVersion old = findVersion(contract, event);
        boolean needsNoChange = old != null && pointers.isEmpty();
        if (needsNoChange || !canBeListed(event.versionName())) {
            return contract;
        }
        List<Adapter> adapters = new ArrayList<>(old == null ? List.of() : old.adapt());
        adapters.removeIf(adapter -> pointers.containsKey(adapter.field()));
        pointers.forEach((field, pointer) -> adapters.add(new Adapter(field, pointer, List.of())));

        List<AcceptedVersion> accepts = new ArrayList<>(contract.acceptedVersions());
        AcceptedVersion added;
        if (old == null) {
            added = newVersion(contract, proposeVersion(contract, event), event, null);
        } else if (old.isPattern()) {
            added = newVersion(contract, event.versionOrFirst(), event, old.schema());
        } else {
            added = old;
            accepts.remove(old);
        }
        // If an existing entry has the number of the added version, give that entry a free number. This is safe for a
        // pattern such as *.basil, whose number is arbitrary.
        long free = Math.max(highest(contract), added.version()) + 1;
        accepts.replaceAll(
                each -> each.hasNumber() && each.version() == added.version() ? copy(each, free, each.adapt()) : each);
        accepts.add(copy(added, added.version(), adapters));
        accepts.sort(Comparator.comparing(AcceptedVersion::version));
        return contract.withAccepts(accepts);
    }

    /**
     * Whether a contract can list this version name. A producer can send a name that is invalid in a contract, or that
     * a contract would interpret as a pattern.
     */
    static boolean canBeListed(@Nullable String versionName) {
        return versionName == null
                || (!versionName.isBlank() && !versionName.contains("*") && AttributeSyntax.isText(versionName));
    }

    private static AcceptedVersion copy(AcceptedVersion old, long number, List<Adapter> adapters) {
        return new AcceptedVersion(
                number, old.name(), old.dataschema(), old.schema(), old.avro(), old.avroId(), adapters);
    }

    private static AcceptedVersion newVersion(
            ConsumerContract contract, @Nullable JsonNode named, ValidEvent event, @Nullable JsonSchema schema) {
        long number = named != null && named.canConvertToLong() ? named.longValue() : nextNumber(contract);
        String name = named == null ? null : named.stringValue(null);
        return new AcceptedVersion(
                number, name, named == null ? event.dataschema() : null, schema, null, null, List.of());
    }

    /**
     * Finds the contract's entry for the event's schema version; null if there is none. The result is also null if the
     * event names no version and its {@code dataschema} contradicts the entry. Such an event counts as version 1, but
     * the fix to propose is a new version.
     */
    static @Nullable AcceptedVersion findVersion(ConsumerContract contract, ValidEvent event) {
        AcceptedVersion version = contract.findVersion(event);
        return version != null && event.schemaVersion() == null && version.contradicts(event.dataschema())
                ? null
                : version;
    }

    /**
     * Like {@link #proposeVersion(ValidEvent)}, but null if the event's {@code dataschema} should identify its version.
     */
    static @Nullable JsonNode proposeVersion(ConsumerContract contract, ValidEvent event) {
        boolean usesDataschemas = contract.accepts().stream().anyMatch(version -> version.dataschema() != null);
        return usesDataschemas && event.schemaVersion() == null && event.dataschema() != null
                ? null
                : proposeVersion(event);
    }

    /**
     * Proposes how a contract should name the event's version. A Stripe version such as {@code 2025-03-31.basil}
     * becomes the pattern {@code *.basil}, and other versions stay as they are.
     */
    static JsonNode proposeVersion(ValidEvent event) {
        JsonNode version = event.versionOrFirst();
        return version.isString()
                ? StringNode.valueOf(
                        DATE_BEFORE_NAME.matcher(version.stringValue()).replaceFirst("*"))
                : version;
    }

    /**
     * The number for a new version. If the contract identifies its versions only by name, the new one gets no number
     * either.
     */
    static long nextNumber(ConsumerContract contract) {
        return contract.acceptedVersions().stream().anyMatch(AcceptedVersion::hasNumber)
                ? highest(contract) + 1
                : AcceptedVersion.NO_NUMBER;
    }

    private static long highest(ConsumerContract contract) {
        return contract.acceptedVersions().stream()
                .mapToLong(AcceptedVersion::version)
                .max()
                .orElse(0);
    }

    /** The values and objects in an event's data, except the schema version and values with very long pointers. */
    private Map<JsonPointer, JsonNode> values(ValidEvent event) {
        Map<JsonPointer, JsonNode> values = new LinkedHashMap<>();
        collect(event.json(), JsonPointer.empty(), values);
        values.remove(reader.schemaVersion());
        return values;
    }

    private static void collect(JsonNode node, JsonPointer pointer, Map<JsonPointer, JsonNode> values) {
        if (pointer.length() > MAX_POINTER_LENGTH || values.size() >= MAX_LOCATIONS) {
            return;
        }
        if (node.isObject() && !node.isEmpty()) {
            if (!pointer.matches()) {
                values.put(pointer, node);
            }
            node.forEachEntry((name, value) -> collect(value, pointer.appendProperty(name), values));
        } else if (!pointer.matches()) {
            values.put(pointer, node);
            for (int i = 0; i < MAX_ITEMS && node.has(i); i++) {
                collect(node.get(i), pointer.appendIndex(i), values);
            }
        }
    }
}
