package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.StrayVersion;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.Condition;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.operations.incident.Forecast;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Shows how a consumer would declare the version of a rejected event. It prints only facts about the consumer and the
 * event, and a placeholder if the event names no new version.
 *
 * @param missingFields the fields that the consumer reads, and that the event lacks
 * @param forecast the incident's examined events, to all of which the advice must apply
 */
record NewVersionAdvice(ConsumerContract contract, ValidEvent event, List<String> missingFields, Forecast forecast) {

    /** An adapter applies to all events of its version, so it would reject those that still have the field. */
    private static final int MIN_PERCENT_TO_ADAPT = 95;

    /** Is no JSON Pointer, so that a contract does not load until a person has replaced it. */
    private static final String POINTER_PLACEHOLDER = "<where it is now>";

    private static final String VERSION_PLACEHOLDER = "<new version>";
    private static final String FIELD_PLACEHOLDER = "<field>";
    private static final int MAX_LENGTH = 300;

    /** The setting that the receiver needs to find the event's version; null if it needs none. */
    public @Nullable String setting() {
        StrayVersion stray = event.strayVersion();
        return stray == null || stray.origin() == StrayVersion.Origin.TEXT ? null : stray.setting();
    }

    /** The annotation of a second method. It repeats the listener's {@code from}, in which methods must not differ. */
    public String annotation() {
        List<String> attributes = new ArrayList<>(List.of("id = " + quote(contract.id())));
        if (!contract.from().isEmpty()) {
            attributes.add("from = " + toAttribute(contract.from()));
        }
        attributes.add("type = " + quote(event.type()));
        attributes.add("versions = " + quote(versionForListener()));
        return "@WebhookListener(" + String.join(", ", attributes) + ")";
    }

    /**
     * The YAML for a contract file. If the file may have no {@code accepts}, this is the whole block, because a block
     * with only the new entry would reject the old versions. Versions that have a schema or other details are already
     * listed in {@code accepts}, so then this is only the new entry.
     */
    public String accepts() {
        List<AcceptedVersion> versions = contract.partFor(event).acceptedVersions();
        List<String> names =
                versions.stream().map(AcceptedVersion::nameOrNumber).toList();
        boolean haveDetails = !versions.equals(AcceptedVersion.fromNames(names));
        if (haveDetails) {
            return entry();
        }
        List<String> lines = new ArrayList<>(List.of("accepts:"));
        versions.forEach(version -> lines.add(toEntry(version)));
        lines.add(entry());
        return String.join("\n  ", lines);
    }

    private static String toEntry(AcceptedVersion version) {
        String name = version.name();
        return name == null
                ? "- { version: %s }".formatted(version.version())
                : "- { version: %s, name: %s }".formatted(version.version(), quote(name));
    }

    /** The entry for {@code accepts} in a contract file. */
    private String entry() {
        return "- { version: %s%s }".formatted(versionForFile(), needsAdapters() ? ", " + adapt() : "");
    }

    private String versionForFile() {
        if (namesNoNewVersion()) {
            return VERSION_PLACEHOLDER;
        }
        JsonNode version = contract.identifyVersion(event);
        return version.isNumber() || ValidEvent.isVersionNumber(version.asString())
                ? StringUtils.truncate(version.asString())
                : "<unused number>, name: " + quote(version.asString());
    }

    public boolean needsAdapters() {
        return !fieldsToAdapt().isEmpty();
    }

    /** A sentence for each field that some of the examined events lack, and others have. */
    public List<String> describePartlyMissingFields() {
        return fieldsThatAnyEventLacks()
                .filter(field -> forecast.countLacking(field) > 0 && forecast.countLacking(field) < forecast.size())
                .map(field ->
                        "%s of %s %s %s the field %s. A change for these events must keep reading the field in the others."
                                .formatted(
                                        TextFormatter.number(forecast.countLacking(field)),
                                        TextFormatter.number(forecast.size()),
                                        forecast.isSample() ? "sampled events" : "events",
                                        forecast.countLacking(field) == 1 ? "lacks" : "lack",
                                        field))
                .toList();
    }

    private Stream<String> fieldsThatAnyEventLacks() {
        Stream<String> ofOthers = forecast.predictions().stream().flatMap(each -> each.missingFields().stream());
        return Stream.concat(missingFields.stream(), ofOthers).distinct();
    }

    /** The field that the examples name: one that is missing, or else a placeholder. */
    public String exampleField() {
        return fieldsThatAnyEventLacks().findFirst().orElse(FIELD_PLACEHOLDER);
    }

    /** The fields that nearly all events lack, and the fields whose values the newest accepted version converts. */
    private List<String> fieldsToAdapt() {
        Stream<String> converted = contract.partFor(event).reads().stream()
                .map(Field::name)
                .filter(field -> !conversionOf(field).isEmpty());
        Stream<String> moved = missingFields.stream()
                .filter(field -> 100 * forecast.countLacking(field) >= (long) MIN_PERCENT_TO_ADAPT * forecast.size());
        return Stream.concat(moved, converted).distinct().toList();
    }

    /**
     * An adapter for each of those fields. It has placeholders, because only a person knows the pointer and the unit.
     */
    public String adapt() {
        List<String> fields = needsAdapters() ? fieldsToAdapt() : List.of(exampleField());
        return fields.stream()
                .map(field -> "{ field: %s, pointer: %s%s }"
                        .formatted(
                                field.matches("[a-zA-Z]\\w*") ? field : quote(field),
                                POINTER_PLACEHOLDER,
                                conversionOf(field)))
                .collect(Collectors.joining(", ", "adapt: [", "]"));
    }

    /**
     * Placeholders for how the newest accepted version converts a field's values; empty if it does not. A new entry
     * inherits no conversion, so without these it could pass euros as cents.
     */
    private String conversionOf(String field) {
        return contract.partFor(event).acceptedVersions().stream()
                .max(Comparator.comparing(AcceptedVersion::nameOrNumber, TextFormatter.VERSION_ORDER))
                .flatMap(version -> version.adapter(field))
                .map(adapter -> (adapter.multiply() == null ? "" : ", multiply: <was " + adapter.multiply() + ">")
                        + (adapter.values().isEmpty() ? "" : ", values: <as before>"))
                .orElse("");
    }

    public boolean hasConditions() {
        return !contract.partFor(event).when().isEmpty();
    }

    /** The current {@code when}, as a listener or a contract file writes it. */
    public String when(boolean isListener) {
        List<Condition> conditions = contract.partFor(event).when();
        return isListener ? "when = " + toAttribute(conditions) : "when: [" + quoteAll(conditions) + "]";
    }

    private String versionForListener() {
        return namesNoNewVersion()
                ? VERSION_PLACEHOLDER
                : contract.identifyVersion(event).asString();
    }

    private boolean namesNoNewVersion() {
        return contract.findVersion(event).isPresent()
                || contract.identifyVersion(event).asString().isBlank();
    }

    private static String toAttribute(List<?> values) {
        return values.size() == 1 ? quoteAll(values) : "{" + quoteAll(values) + "}";
    }

    private static String quoteAll(List<?> values) {
        return values.stream().map(value -> quote(value.toString())).collect(Collectors.joining(", "));
    }

    /**
     * Writes a string literal. It escapes quotes, so that a producer's text cannot become code that somebody copies.
     */
    private static String quote(String text) {
        return StringNode.valueOf(StringUtils.truncate(text, MAX_LENGTH)).toString();
    }
}
