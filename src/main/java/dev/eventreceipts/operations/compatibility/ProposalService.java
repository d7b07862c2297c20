package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.core.revision.DeployedListener;
import dev.eventreceipts.operations.compatibility.ContractDraft.MissingField;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.support.host.Host;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Proposes the change that would make a rejected event acceptable: annotations for a listener, or YAML for a contract
 * file. Proposals never quote values from the payload, because they are logged.
 */
@Component
public class ProposalService {

    /**
     * The text with which proposals name the {@code @Nullable} annotation. It includes the package, because JetBrains'
     * annotation of the same name is invisible at run time and would have no effect.
     */
    private static final String NULLABLE = "@Nullable (org.jspecify.annotations.Nullable)";

    private final ContractRegistry contracts;
    private final ContractDraft draft;
    private final ProducerRegistry producers;
    private final Host host;
    private final List<Handler.Source> handlers;

    ProposalService(
            ContractRegistry contracts,
            ContractDraft draft,
            ProducerRegistry producers,
            Host host,
            List<Handler.Source> handlers) {
        this.contracts = contracts;
        this.draft = draft;
        this.producers = producers;
        this.host = host;
        this.handlers = handlers;
    }

    /**
     * The lines that a developer copies into a contract file or a listener.
     *
     * @param origin the file or the method to change; null for a new consumer
     * @param warning what the receiver cannot check; null if the contract covers everything
     */
    public record Fix(
            @Nullable String origin,
            boolean isListener,
            String lines,
            @Nullable String warning) {}

    /** One proposed change to a listener, in two forms: a phrase for the log message, and a line of Java to copy. */
    private record JavaChange(String phrase, String line) {

        static JavaChange ofAnnotation(String annotation, String component) {
            return new JavaChange(annotation + " on " + component, annotation + " // on the component " + component);
        }

        /** Creates a change that is shown as a Java comment, because the developer must judge whether it applies. */
        static JavaChange ofAdvice(String advice) {
            return new JavaChange(advice, "// Write " + advice);
        }
    }

    /** Proposes a consumer for an event to which none subscribes. */
    public Fix proposeConsumer(ValidEvent event, @Nullable String producer) {
        if (!host.isStandalone()) {
            return new Fix(null, true, annotationForNewListener(event, producer), null);
        }
        List<String> lines = new ArrayList<>();
        lines.add("id: " + YamlCode.quote(ListenerCode.proposeId(event.type())));
        if (producer != null) {
            lines.add("from: [%s]".formatted(YamlCode.quote(producer)));
        }
        lines.add("types: [%s]".formatted(YamlCode.quote(event.type())));
        acceptsOfNewConsumer(event).ifPresent(lines::add);
        lines.add("# Add deliver-to with the name of a target. Without it, the events are only recorded.");
        return new Fix(null, false, String.join("\n", lines), null);
    }

    /** Proposes a change to the consumer that rejects an event; empty if no change is known to help. */
    public Optional<Fix> proposeChange(ConsumerContract contract, ValidEvent event, List<MissingField> missingFields) {
        ConsumerContract part = contract.partFor(event);
        return contracts
                .findDeclaration(contract.id())
                .filter(declared -> !hasNoFields(event))
                .map(declared -> {
                    List<String> lines = declared.isListener()
                            ? changesInJava(contract, event, missingFields).stream()
                                    .map(JavaChange::line)
                                    .toList()
                            : linesInYaml(part, event, missingFields);
                    return new Fix(
                            declared.originOf(part),
                            declared.isListener(),
                            String.join("\n", lines),
                            part.readsBody() ? Declaration.BODY_WARNING : null);
                })
                .filter(fix -> !fix.lines().isEmpty());
    }

    /**
     * Describes the fix in one sentence; empty if no change to a contract is known to help.
     *
     * @param consumer the consumer that rejects the event; null if no consumer subscribes to its type
     */
    public String describe(ValidEvent event, @Nullable String producer, @Nullable String consumer) {
        Declaration declaration = contracts.current().all().stream()
                .filter(each -> consumer == null
                        ? each.subscribesTo(event.type(), producer)
                        : each.id().equals(consumer))
                .flatMap(each -> contracts.findDeclaration(each.id()).stream())
                .findFirst()
                .orElse(null);
        if (declaration == null) {
            return consumer == null ? describeNewConsumer(event, producer) : "";
        }
        ConsumerContract contract = declaration.contract().partFor(event);
        if (contract.findIncompatibility(event) != null || hasNoFields(event)) {
            return ""; // The violation names the fix.
        }
        List<MissingField> missingFields = draft.findMissingFields(contract, List.of(event));
        List<String> changes = declaration.isListener()
                ? changesInJava(declaration.contract(), event, missingFields).stream()
                        .map(JavaChange::phrase)
                        .toList()
                : changesInYaml(contract, event, missingFields);
        if (changes.isEmpty()) {
            return "";
        }
        boolean needsMethod = declaration.isListener() && contract.findVersion(event) == null;
        String fix = "%s %s, write %s."
                .formatted(
                        needsMethod ? "Beside" : "In", declaration.originOf(contract), String.join(" and ", changes));
        return contract.readsBody() ? fix + " " + Declaration.BODY_WARNING : fix;
    }

    /** Whether the data is a single value, such as JSON that was serialized twice. No alias or default helps then. */
    private static boolean hasNoFields(ValidEvent event) {
        return event.json().isValueNode() && !event.json().isNull();
    }

    /** The {@code accepts} line of a new contract for this event; empty for version 1, which is the default. */
    private static Optional<String> acceptsOfNewConsumer(ValidEvent event) {
        JsonNode version = ContractDraft.proposeVersion(event);
        return version.equals(ValidEvent.FIRST_VERSION)
                ? Optional.empty()
                : Optional.of("accepts: [%s]".formatted(YamlCode.version(event, version, 1)));
    }

    private String describeNewConsumer(ValidEvent event, @Nullable String producer) {
        if (host.isStandalone()) {
            return "To subscribe to it, write a contract with types: [%s]%s."
                    .formatted(
                            YamlCode.quote(event.type()),
                            acceptsOfNewConsumer(event).map(" and "::concat).orElse(""));
        }
        return "To subscribe to it, write a method with %s.".formatted(annotationForNewListener(event, producer));
    }

    private String annotationForNewListener(ValidEvent event, @Nullable String producer) {
        List<String> versions = List.of(ContractDraft.proposeVersion(event).asString());
        boolean isDefault = versions.equals(List.of("1")) && !sendsApiVersion(producer);
        return ListenerCode.declareNew(event.type(), producer, isDefault ? List.of() : versions);
    }

    /**
     * Whether the producer is a provider whose webhooks carry an API version. A listener for such a provider must
     * declare its versions, even if the version is 1.
     */
    private boolean sendsApiVersion(@Nullable String producer) {
        return producers
                .findProvider(producer)
                .map(provider -> provider.definition().schemaVersion())
                .isPresent();
    }

    private static ConsumerContract propose(
            ConsumerContract contract, ValidEvent event, List<MissingField> missingFields) {
        Map<String, JsonPointer> pointers = new LinkedHashMap<>();
        for (MissingField missing : missingFields) {
            missing.likelyLocation()
                    .ifPresent(pointer -> pointers.put(missing.field().name(), pointer));
        }
        return ContractDraft.with(contract, event, pointers);
    }

    private List<JavaChange> changesInJava(
            ConsumerContract listener, ValidEvent event, List<MissingField> missingFields) {
        Optional<ConsumerContract> other = findListenerOfOtherVersion(listener, event);
        if (other.isPresent()) {
            // A method for this version, or a replay after it, would handle the events a second time.
            return List.of(JavaChange.ofAdvice(
                    "no method for this version, because the listener %s has one. Give both methods the same id, as the warning in the startup log explains"
                            .formatted(other.get().id())));
        }
        ConsumerContract contract = listener.partFor(event);
        boolean isNewVersion = contract.findVersion(event) == null;
        Map<String, JsonPointer> moved = new LinkedHashMap<>();
        List<JavaChange> changes = new ArrayList<>();
        for (MissingField missing : missingFields) {
            Field field = missing.field();
            missing.likelyLocation()
                    .or(() -> findOnlyNewSibling(contract, missing))
                    .ifPresent(pointer -> {
                        moved.put(field.name(), pointer);
                        changes.add(proposeForLocation(contract, field, pointer, isNewVersion));
                    });
        }
        ConsumerContract proposed = ContractDraft.with(contract, event, moved);
        for (Violation violation : findViolations(proposed, event)) {
            proposeForValue(violation, findValue(proposed, violation, event), isNewVersion)
                    .ifPresent(changes::add);
        }
        if (!isNewVersion) {
            return changes;
        }
        JsonNode version = event.versionOrFirst();
        if (version.isNumber() != ValidEvent.isVersionNumber(version.asString())
                || !ContractDraft.canBeListed(event.versionName())) {
            // Propose nothing, because the attribute "versions" cannot express exactly this version. Examples are -1,
            // "*" and the string "2".
            return List.of();
        }
        boolean fitsRecord = changes.isEmpty() && proposed.verdict(event) instanceof Verdict.Accepted;
        changes.add(
                0, proposeMethod(declareMethod(listener, event), fitsRecord ? ListenerCode.versions(proposed) : null));
        return changes;
    }

    /**
     * Proposes how to read a field that seems to be at another location. In a new version, another name may have
     * another meaning, as with {@code minutes} instead of {@code seconds}, so the new record takes the field as it
     * came. Only the components for ordering must keep their names in all records.
     */
    private JavaChange proposeForLocation(
            ConsumerContract contract, Field field, JsonPointer pointer, boolean isNewVersion) {
        boolean isRenamed = !pointer.last().equals(field.pointer().last());
        if (isNewVersion && isRenamed && !ordersBy(contract, field.name())) {
            return JavaChange.ofAdvice("a component for %s instead of %s"
                    .formatted(ListenerCode.literal(pointer.toString()), field.name()));
        }
        String annotation = canHaveAlias(contract, field, pointer)
                ? ListenerCode.alias(field, pointer)
                : ListenerCode.at(field, pointer);
        return JavaChange.ofAnnotation(annotation, field.name());
    }

    /**
     * Proposes a separate method and record for a new version, because the version may mean something else even if its
     * fields are the same.
     *
     * @param sharedVersions the attribute with which the existing method would accept the event too; null if that is
     *     not enough
     */
    private static JavaChange proposeMethod(String annotation, @Nullable String sharedVersions) {
        String phrase = "a new method and record with " + annotation;
        String line = annotation + " // on a new method, with a record for this version";
        if (sharedVersions == null) {
            return new JavaChange(phrase, line);
        }
        String alternative = "if the fields mean the same in this version, write %s on the existing method"
                .formatted(sharedVersions);
        return new JavaChange(phrase + ". Or, " + alternative, line + "\n// Or, " + alternative);
    }

    /** Another listener that accepts the event's version, and none of the versions that this listener accepts. */
    private Optional<ConsumerContract> findListenerOfOtherVersion(ConsumerContract listener, ValidEvent event) {
        if (listener.findVersion(event) != null) {
            return Optional.empty();
        }
        return contracts.listeners().stream()
                .map(DeployedListener::declared)
                .filter(other -> other.subscribesTo(event.type())
                        && other.findVersion(event) != null
                        && other.splitsVersionsWith(listener))
                .findFirst();
    }

    /**
     * Renders the annotation of a new method for the event's version. The method gets the types of an existing method
     * and a pattern such as {@code *.basil}. If it would then overlap another method, it gets only the event's exact
     * type and version.
     */
    private String declareMethod(ConsumerContract listener, ValidEvent event) {
        Method sibling = handlers.stream()
                .flatMap(source -> source.handlers().stream())
                .filter(handler -> handler.name().equals(listener.id()))
                .findFirst()
                .map(handler -> handler.methods().get(0).method())
                .orElse(null);
        ConsumerContract existing = listener.partFor(event);
        String version = ContractDraft.proposeVersion(event).asString();
        ConsumerContract added = existing.withAccepts(AcceptedVersion.fromNames(List.of(version)));
        return listener.partsOrSelf().stream().anyMatch(added::overlaps)
                ? ListenerCode.declareMethod(
                        existing, List.of(event.type()), event.versionOrFirst().asString(), sibling)
                : ListenerCode.declareMethod(existing, existing.types(), version, sibling);
    }

    /**
     * Finds the new location of a field that was renamed to a dissimilar name. A rename is assumed if exactly one
     * candidate is in the field's own JSON object and is not read by another field.
     */
    private static Optional<JsonPointer> findOnlyNewSibling(ConsumerContract contract, MissingField missing) {
        List<JsonPointer> siblings = missing.candidates().stream()
                .filter(pointer ->
                        pointer.head().equals(missing.field().pointer().head()))
                .filter(pointer -> contract.reads().stream()
                        .noneMatch(other -> other.pointer().equals(pointer)
                                || other.otherPointers().contains(pointer)))
                .toList();
        return siblings.size() == 1 ? Optional.of(siblings.get(0)) : Optional.empty();
    }

    /**
     * Whether {@code @JsonAlias} can be proposed for the field. That requires that the field was renamed but not moved,
     * and that it seems to have no {@code @At}, because the two annotations cannot be combined.
     */
    private boolean canHaveAlias(ConsumerContract contract, Field field, JsonPointer renamed) {
        JsonPointer object = producers.providers().stream()
                .filter(provider -> contract.from().isEmpty() || contract.from().contains(provider.name()))
                .map(provider ->
                        JsonPointer.compile(provider.definition().payload().object()))
                .findFirst()
                .orElse(JsonPointer.empty());
        boolean areAllInObject = Stream.concat(Stream.of(field.pointer(), renamed), field.otherPointers().stream())
                .allMatch(pointer -> object.equals(pointer.head()));
        return areAllInObject
                && ContractDraft.withoutStyle(field.pointer().last().getMatchingProperty())
                        .equals(ContractDraft.withoutStyle(field.name()));
    }

    /**
     * Proposes how a record component could accept a null, missing or wrongly typed value. Returns empty for a violated
     * constraint or constructor check, because the developers wrote that check to reject such a value.
     */
    private static Optional<JavaChange> proposeForValue(Violation violation, JsonNode value, boolean isNewVersion) {
        String field = violation.name();
        boolean isAboutField =
                violation.reason() == Reason.MISSING_DATA_FIELD || violation.reason() == Reason.INVALID_DATA_FIELD;
        if (!isAboutField || violation.comesFromApplication()) {
            return Optional.empty();
        }
        if (value.isNull()) {
            return Optional.of(JavaChange.ofAnnotation(NULLABLE, field));
        }
        if (value.isMissingNode() && isNewVersion) {
            return Optional.of(JavaChange.ofAdvice("components for the fields of this version, which has no " + field));
        }
        if (value.isMissingNode()) {
            // Allowing an absent value would lose the data of a field whose new name was not recognized.
            return Optional.of(JavaChange.ofAdvice(
                    "@JsonAlias on %s if the field has a new name, or %s only if the field is optional"
                            .formatted(field, NULLABLE)));
        }
        String jsonType = value.getNodeType().name().toLowerCase(Locale.ROOT);
        return Optional.of(JavaChange.ofAdvice("a type for %s that allows this %s".formatted(field, jsonType)));
    }

    /**
     * The value that a violation refers to. A listener's violation has a location; that of a contract file only names
     * the field.
     */
    private static JsonNode findValue(ConsumerContract contract, Violation violation, ValidEvent event) {
        JsonNode data = event.json();
        if (violation.location() != null) {
            return data.at(violation.location());
        }
        return contract.reads().stream()
                .filter(field -> field.name().equals(violation.name()))
                .map(field -> data.at(field.placeIn(data)))
                .findFirst()
                .orElse(data);
    }

    private static List<Violation> findViolations(ConsumerContract contract, ValidEvent event) {
        return contract.verdict(event) instanceof Verdict.Rejected rejected
                ? rejected.violations().stream()
                        .filter(violation -> !ordersBy(contract, violation.name()))
                        .toList()
                : List.of();
    }

    /**
     * Whether the contract uses the field to order events. Making such a field optional would not help, because an
     * event without it would still be rejected.
     */
    private static boolean ordersBy(ConsumerContract contract, String field) {
        Ordering order = contract.order();
        return order != null && (field.equals(order.key()) || field.equals(order.by()));
    }

    private static List<String> changesInYaml(
            ConsumerContract contract, ValidEvent event, List<MissingField> missingFields) {
        List<String> changes = new ArrayList<>();
        if (ContractDraft.findVersion(contract, event) == null) {
            long number = ContractDraft.nextNumber(contract);
            String key = number == 0 ? "accepts (the long form of versions)" : "accepts";
            changes.add(
                    YamlCode.version(event, ContractDraft.proposeVersion(contract, event), number) + " under " + key);
        }
        for (MissingField missing : missingFields) {
            String field = missing.field().name();
            JsonPointer pointer = missing.likelyLocation().orElse(null);
            if (pointer != null && hasMovedWithinVersion(contract, event, missing)) {
                changes.add(YamlCode.otherPointers(missing.field(), pointer) + " for the field " + field);
            } else if (pointer != null) {
                changes.add("adapt: [%s] for this version".formatted(YamlCode.adapter(field, pointer)));
            } else if (wouldDefaultHelp(contract, event, missing.field())) {
                changes.add("default: null for the field " + field);
            }
        }
        return changes;
    }

    /**
     * Renders the YAML to copy into the contract file, such as the new {@code accepts}. A location whose name is not
     * similar to the field's is only a guess, so it is suggested in a YAML comment.
     */
    private static List<String> linesInYaml(
            ConsumerContract contract, ValidEvent event, List<MissingField> missingFields) {
        List<String> lines = new ArrayList<>();
        List<MissingField> toAdapt = missingFields.stream()
                .filter(missing -> !hasMovedWithinVersion(contract, event, missing))
                .toList();
        ConsumerContract proposed = propose(contract, event, toAdapt);
        if (!proposed.equals(contract)) {
            lines.add("# This replaces accepts or versions.");
            lines.addAll(YamlCode.accepts(proposed));
        }
        for (MissingField missing : missingFields) {
            boolean isWithinVersion = hasMovedWithinVersion(contract, event, missing);
            String field = missing.field().name();
            JsonPointer likely = missing.likelyLocation().orElse(null);
            if (likely == null) {
                lines.addAll(isWithinVersion ? suggestOtherPointers(missing) : suggestAdapters(missing));
                if (wouldDefaultHelp(contract, event, missing.field())) {
                    lines.add("# If %s is optional, add default: null to its entry in reads.".formatted(field));
                }
            } else if (isWithinVersion) {
                lines.add("# Add this to the entry of %s in reads.".formatted(field));
                lines.add(YamlCode.otherPointers(missing.field(), likely));
            }
        }
        return lines;
    }

    private static List<String> suggestOtherPointers(MissingField missing) {
        return missing.candidates().stream()
                .map(pointer -> "# If %s has moved there, add %s to its entry in reads."
                        .formatted(missing.field().name(), YamlCode.otherPointers(missing.field(), pointer)))
                .toList();
    }

    private static List<String> suggestAdapters(MissingField missing) {
        if (missing.candidates().isEmpty()) {
            return List.of();
        }
        String field = missing.field().name();
        List<String> lines = new ArrayList<>();
        lines.add("# If %s has moved, add its location to the version of these events:".formatted(field));
        for (JsonPointer pointer : missing.candidates()) {
            lines.add("    # adapt: [%s]".formatted(YamlCode.adapter(field, pointer)));
        }
        return lines;
    }

    /**
     * Whether the field is absent from its usual location in a version that is already accepted and has no adapter for
     * it. Adding an adapter would reject the events of that version that have the field at its old location.
     */
    private static boolean hasMovedWithinVersion(ConsumerContract contract, ValidEvent event, MissingField missing) {
        AcceptedVersion version = ContractDraft.findVersion(contract, event);
        Field field = missing.field();
        return version != null
                && version.adapter(field.name()).isEmpty()
                && event.json().at(field.placeIn(event.json())).isMissingNode();
    }

    private static boolean wouldDefaultHelp(ConsumerContract contract, ValidEvent event, Field field) {
        JsonNode value = event.json().at(field.placeIn(event.json()));
        return (value.isMissingNode() || value.isNull()) && !ordersBy(contract, field.name());
    }
}
