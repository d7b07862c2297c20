package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.producer.Producers;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.operations.compatibility.ContractDraft.MissingField;
import dev.eventreceipts.support.host.Host;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Proposes the change that would make a rejected event acceptable: annotations for a listener, or YAML for a contract
 * file. Proposals never quote values from the payload, because they are logged.
 */
@Component
public class Proposals {

    /** Allowing a missing value would lose the data of a field whose new name is not similar enough to be found. */
    private static final String IF_RENAMED = ", or @JsonAlias if the field has a new name";

    private final ContractRegistry contracts;
    private final ContractDraft draft;
    private final Producers producers;
    private final Host host;

    Proposals(ContractRegistry contracts, ContractDraft draft, Producers producers, Host host) {
        this.contracts = contracts;
        this.draft = draft;
        this.producers = producers;
        this.host = host;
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

    /** One change to a listener, as a part of a sentence and as a line of Java. */
    private record JavaChange(String phrase, String line) {

        static JavaChange ofAnnotation(String annotation, String component) {
            return new JavaChange(annotation + " on " + component, annotation + " // on the component " + component);
        }

        /** Names the package, because JetBrains' annotation of the same name is invisible at run time. */
        static JavaChange ofNullable(String component) {
            return ofAnnotation("@Nullable", component + " (org.jspecify.annotations.Nullable)" + IF_RENAMED);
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
        return contracts
                .findDeclaration(contract.id())
                .map(declared -> {
                    List<String> lines = declared.isListener()
                            ? changesInJava(contract, event, missingFields).stream()
                                    .map(JavaChange::line)
                                    .toList()
                            : linesInYaml(contract, event, missingFields);
                    String warning = findWarning(declared, event).orElse(null);
                    return new Fix(declared.origin(), declared.isListener(), String.join("\n", lines), warning);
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
        ConsumerContract contract = declaration.contract();
        if (contract.findIncompatibility(event) != null) {
            return ""; // The violation names the fix.
        }
        List<MissingField> missingFields = draft.findMissingFields(contract, List.of(event));
        List<String> changes = declaration.isListener()
                ? changesInJava(contract, event, missingFields).stream()
                        .map(JavaChange::phrase)
                        .toList()
                : changesInYaml(contract, event, missingFields);
        return changes.isEmpty()
                ? ""
                : "In %s, write %s.".formatted(declaration.origin(), String.join(" and ", changes))
                        + findWarning(declaration, event).map(" "::concat).orElse("");
    }

    private static Optional<String> findWarning(Declaration declaration, ValidEvent event) {
        List<String> warnings = new ArrayList<>();
        ConsumerContract contract = declaration.contract();
        if (!contract.listsVersions() && contract.findVersion(event) == null) {
            warnings.add(
                    "Once the consumer lists versions, CloudEvents without a version are rejected. If you get such events, set event-receipts.schema-version.default=1.");
        }
        if (declaration.readsBody()) {
            warnings.add(Declaration.BODY_WARNING);
        }
        return warnings.stream().reduce((first, second) -> first + " " + second);
    }

    /** Listing version 1 would reject the events that count as version 1 because they name none. */
    private static Optional<String> acceptsOfNewConsumer(ValidEvent event) {
        JsonNode version = event.schemaVersion();
        boolean isDefault = version == null || version.toString().equals("1");
        return isDefault ? Optional.empty() : Optional.of("accepts: [%s]".formatted(YamlCode.version(event, 1)));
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
        JsonNode version = ContractDraft.proposeVersion(event);
        List<String> versions = List.of(version == null ? "1" : version.asString());
        boolean isDefault = versions.equals(List.of("1")) && !sendsApiVersion(producer);
        return ListenerCode.declareNew(event.type(), producer, isDefault ? List.of() : versions);
    }

    /** A listener for such a provider must name its versions, even if the version is 1. */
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

    private static List<JavaChange> changesInJava(
            ConsumerContract contract, ValidEvent event, List<MissingField> missingFields) {
        ConsumerContract proposed = propose(contract, event, missingFields);
        List<JavaChange> changes = new ArrayList<>();
        if (contract.findVersion(event) == null) {
            String versions = ListenerCode.versions(proposed);
            changes.add(new JavaChange(versions, versions + " // in @WebhookListener"));
        }
        for (Field field : proposed.reads()) {
            ListenerCode.at(field, proposed).ifPresent(at -> changes.add(JavaChange.ofAnnotation(at, field.name())));
        }
        List<String> nullFields = findNullFields(proposed, event);
        nullFields.forEach(field -> changes.add(JavaChange.ofNullable(field)));
        for (Violation violation : findViolations(proposed, event)) {
            String field = Reason.nameIn(violation.reason());
            if (violation.kind() == Reason.INVALID_DATA_FIELD && !nullFields.contains(field)) {
                String jsonType = findValue(proposed, violation, event)
                        .getNodeType()
                        .name()
                        .toLowerCase(Locale.ROOT);
                String value = jsonType.equals("missing") ? "a missing value" + IF_RENAMED : "this " + jsonType;
                String advice = "a type or a check for %s that allows %s".formatted(field, value);
                changes.add(new JavaChange(advice, "// Write " + advice));
            }
        }
        return changes;
    }

    /** The required components, also nested ones, whose values are absent or null. */
    private static List<String> findNullFields(ConsumerContract contract, ValidEvent event) {
        return findViolations(contract, event).stream()
                .filter(violation -> violation.kind() == Reason.MISSING_DATA_FIELD
                        || (violation.kind() == Reason.INVALID_DATA_FIELD
                                && findValue(contract, violation, event).isNull()))
                .map(violation -> Reason.nameIn(violation.reason()))
                .toList();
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
                .filter(field -> field.name().equals(Reason.nameIn(violation.reason())))
                .map(field -> data.at(field.placeIn(data)))
                .findFirst()
                .orElse(data);
    }

    private static List<Violation> findViolations(ConsumerContract contract, ValidEvent event) {
        return contract.verdict(event) instanceof Verdict.Rejected rejected
                ? rejected.violations().stream()
                        .filter(violation -> !ordersBy(contract, Reason.nameIn(violation.reason())))
                        .toList()
                : List.of();
    }

    /** Making such a field optional would not help: an event without it would still be rejected. */
    private static boolean ordersBy(ConsumerContract contract, String field) {
        Ordering order = contract.order();
        return order != null && (field.equals(order.key()) || field.equals(order.by()));
    }

    private static List<String> changesInYaml(
            ConsumerContract contract, ValidEvent event, List<MissingField> missingFields) {
        List<String> changes = new ArrayList<>();
        if (contract.findVersion(event) == null) {
            long number = ContractDraft.nextNumber(contract);
            String key = number == 0 ? "accepts (the long form of versions)" : "accepts";
            changes.add(YamlCode.version(event, number) + " under " + key);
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

    /** The new {@code accepts}. A location whose name is not similar would be a guess, so it becomes a comment. */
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

    /** In that case, an adapter would reject the events of the same version that have the field at its old location. */
    private static boolean hasMovedWithinVersion(ConsumerContract contract, ValidEvent event, MissingField missing) {
        AcceptedVersion version = contract.findVersion(event);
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
