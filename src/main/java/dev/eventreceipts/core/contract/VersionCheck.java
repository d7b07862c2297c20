package dev.eventreceipts.core.contract;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.StrayVersion;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import tools.jackson.databind.JsonNode;

/**
 * Checks that a consumer knows an event's schema version.
 *
 * @param versions all versions that the consumer accepts for the event's type
 */
record VersionCheck(String consumer, ValidEvent event, List<AcceptedVersion> versions, VersionMatch match) {

    private static final int MAX_QUOTED_URI = 300;

    /** Returns null if the consumer accepts the version. */
    @Nullable
    Violation violation() {
        AcceptedVersion accepted = match.accepted();
        StrayVersion stray = match.strayVersionOf(event);
        if (stray != null) {
            return explain(stray);
        }
        if (accepted == null) {
            return explainUnknownVersion();
        }
        if (event.schemaVersion() == null && accepted.contradicts(event.dataschema())) {
            // The event counts as version 1, but its dataschema shows that it has another, unknown version.
            return accepted.dataschemaMismatch(consumer);
        }
        if (!match.overlooksDataschema(event) || accepted.acceptsAnyDataschema()) {
            return null;
        }
        if (!accepted.isPattern() && versions.stream().anyMatch(AcceptedVersion::declaresUri)) {
            return new Violation(
                    Reason.DATASCHEMA_MISMATCH,
                    consumer + " identifies the versions of this type by their dataschema, and no version declares"
                            + " that of this event. If the event is version 1, declare its URI as the dataschema of"
                            + " version 1. " + AcceptedVersion.ADVICE_ON_NEW_DATASCHEMA);
        }
        return TypeVersion.isIn(event.type()) ? null : explainUndeclaredDataschema();
    }

    private Violation explainUndeclaredDataschema() {
        String given = String.valueOf(event.dataschema());
        return new Violation(
                Reason.DATASCHEMA_MISMATCH,
                ("The event names no version, and %1$s declares no dataschema. If the event is version 1, write"
                                + " dataschema = \"%2$s\" on a listener, or accepts: [{ version: 1, dataschema: \"%2$s\" }]"
                                + " in a contract file. A URI applies to all types of its method or YAML document, so give each other"
                                + " version, and each type with another URI, its own. If the URI does not identify a version, write \"*\" instead of it.")
                        .formatted(consumer, given.length() > MAX_QUOTED_URI ? "<URI>" : given));
    }

    private Violation explain(StrayVersion stray) {
        String version = StringUtils.truncate(stray.version().toString());
        if (stray.origin() == StrayVersion.Origin.TEXT) {
            return new Violation(
                    Reason.INVALID_DATA_FIELD,
                    "datacontenttype",
                    ("%s would read the event as version 1, because its media type is not JSON, but the data is JSON"
                                    + " with the version %s. Send the header Content-Type: application/json, or that"
                                    + " datacontenttype in structured mode, with the same id.")
                            .formatted(consumer, version));
        }
        AcceptedVersion assumed = match.accepted();
        String otherwise =
                "To accept every version, write versions = \"*\" on a listener, or versions: [\"*\"] instead of accepts in a contract file";
        if (event.dataschema() != null) {
            otherwise = "If it is none, declare the event's dataschema for its version";
        } else if (assumed != null && assumed.declaresUri()) {
            otherwise = "If it is none, let the producer send the dataschema " + assumed.dataschema();
        }
        String origin = (stray.origin() == StrayVersion.Origin.DATA ? "/" : "the extension ") + stray.name();
        return new Violation(
                Reason.SCHEMA_VERSION_NOT_ACCEPTED,
                ("%s would read the event as version 1, but %s is %s. If that is its schema version, let the producer"
                                + " send it in the extension schemaversion. Or set %s, which replaces the present name for"
                                + " all producers of CloudEvents. %s.")
                        .formatted(consumer, origin, version, stray.setting(), otherwise));
    }

    private Violation explainUnknownVersion() {
        List<String> labels = versions.stream().map(AcceptedVersion::label).toList();
        String accepted = "%s accepts only schema version%s %s."
                .formatted(consumer, labels.size() == 1 ? "" : "s", String.join(", ", labels));
        return new Violation(Reason.SCHEMA_VERSION_NOT_ACCEPTED, accepted + " " + adviseOnVersion());
    }

    private String adviseOnVersion() {
        JsonNode version = match.version();
        String shown = StringUtils.truncate(version.toString());
        if (event.schemaVersion() == null) {
            return version.isNumber() ? explainMissingVersion() : "The data has " + version.asString() + ".";
        }
        if (version.isString() && version.asString().isBlank()) {
            return "This event's version is blank, so no contract can name it. Let the producer send a version.";
        }
        boolean isName = version.isString() && !ValidEvent.isVersionNumber(version.asString());
        return "To accept %s, add that version to its contract file, or a method for that version to its listener.%s"
                .formatted(shown, isName ? " In accepts, write it as the name of an unused version number." : "");
    }

    private String explainMissingVersion() {
        if (event.dataschema() == null) {
            return "An event that names no version is version 1.";
        }
        return versions.stream().anyMatch(version -> version.declares(event.dataschema()))
                ? "The event names no version, and several versions declare its dataschema."
                : "The event names no version, and no version declares its dataschema.";
    }
}
