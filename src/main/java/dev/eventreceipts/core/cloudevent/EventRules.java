package dev.eventreceipts.core.cloudevent;

import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import tools.jackson.core.JsonPointer;

/**
 * What the receiver requires of every event beyond the CloudEvents specification.
 *
 * @param boundary the sources from which this receiver accepts events
 * @param requireSubject whether an event without a subject is rejected. The sample contract turns this on
 * @param requireSchemaVersion whether an event is rejected unless its data is JSON with an integer schema version. The
 *     sample contract turns this on
 * @param schemaVersion where events name the schema version of their data
 */
@ConfigurationProperties("event-receipts")
public record EventRules(
        @DefaultValue Boundary boundary,
        @DefaultValue("false") boolean requireSubject,
        @DefaultValue("false") boolean requireSchemaVersion,
        @DefaultValue SchemaVersion schemaVersion) {

    /**
     * The sources from which this receiver accepts events. An event from any other source is rejected.
     *
     * @param name a name for the accepted sources, which appears in the reason {@code source-outside-<name>-boundary}
     * @param sources the sources that the receiver accepts. One that ends in {@code :}, {@code /} or {@code #} is a
     *     prefix. With the sample contract, only {@code urn:checkout:} is accepted
     */
    public record Boundary(
            @DefaultValue("application") String name,
            @DefaultValue("*") List<String> sources) {

        private static final Pattern NAME = Pattern.compile("[a-z0-9]+(-[a-z0-9]+)*");

        public Boundary {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "event-receipts.boundary.name must consist of lower-case letters, digits and hyphens");
            }
        }
    }

    /**
     * Where events name the schema version of their data.
     *
     * @param pointer the JSON Pointer to the schema version in an event's data
     * @param extension the extension attribute that names the schema version if the data names none, such as
     *     {@code dataversion}. It does not apply to providers, and does not satisfy {@code require-schema-version}
     */
    public record SchemaVersion(
            @DefaultValue("/schemaVersion") JsonPointer pointer,
            @DefaultValue("schemaversion") String extension) {

        public SchemaVersion {
            if (!AttributeSyntax.isExtension(extension)) {
                throw new IllegalArgumentException(
                        "event-receipts.schema-version.extension must name an extension attribute in lower-case letters and digits, such as dataversion");
            }
        }
    }

    /**
     * The rules for a provider's webhooks: any source is accepted, and neither a subject nor a schema version is
     * required.
     */
    EventRules forWebhooks() {
        return new EventRules(new Boundary(boundary.name, List.of("*")), false, false, schemaVersion);
    }

    /**
     * Whether a list of sources, as in {@link Boundary#sources}, contains a source. Sources are compared as strings and
     * never normalised.
     */
    public static boolean contains(List<String> sources, String source) {
        for (String entry : sources) {
            boolean isPrefix = entry.endsWith(":") || entry.endsWith("/") || entry.endsWith("#");
            if (entry.equals("*") || (isPrefix ? source.startsWith(entry) : source.equals(entry))) {
                return true;
            }
        }
        return false;
    }
}
