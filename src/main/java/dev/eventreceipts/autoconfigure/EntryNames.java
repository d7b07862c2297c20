package dev.eventreceipts.autoconfigure;

import static dev.eventreceipts.autoconfigure.SettingSources.PREFIX;

import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * The names of the configured producers, operators, targets and topics. Each is an entry of a map, such as
 * {@code event-receipts.producers.stripe}.
 *
 * <p>Spring ignores case and hyphens when it compares keys, and drops characters that it does not expect. Names are
 * stored and appear in URLs, so this class preserves their spelling, and rejects a name that would lose characters.
 */
final class EntryNames {

    private static final List<ConfigurationPropertyName> MAPS = Stream.of("producers", "operators", "targets", "topics")
            .map(PREFIX::append)
            .toList();

    /**
     * Matches a property key as the user wrote it, such as {@code event-receipts.producers.stripe.secrets}. Names in
     * brackets do not match.
     */
    private static final Pattern WRITTEN_KEY = Pattern.compile(
            "(?i)(?<map>event.?receipts\\.(?:producers|operators|targets|topics))\\.(?<name>[^.\\[]+).*");

    /**
     * Matches environment variables such as {@code EVENT_RECEIPTS_PRODUCERS_…}. Spring binds single values with the
     * prefix {@code EVENT_RECEIPTS_}, but silently ignores a variable that would add a map entry.
     */
    private static final Pattern IGNORED_VARIABLE =
            Pattern.compile("EVENT_RECEIPTS_((?:PRODUCERS|OPERATORS|TARGETS|TOPICS)_.+)");

    private final SettingSources sources;

    /** The name of each entry as it was written, by its key. All spellings of a key are equal. */
    private final Map<ConfigurationPropertyName, String> names = new LinkedHashMap<>();

    EntryNames(SettingSources sources) {
        this.sources = sources;
        for (ConfigurationPropertySource source : sources.all()) {
            if (source.getUnderlyingSource() instanceof EnumerablePropertySource<?> written) {
                Stream.of(written.getPropertyNames()).forEach(this::requireBindable);
            }
        }
        // The first spelling of a name wins. Environment variables are sorted last, because they preserve neither case
        // nor hyphens.
        sources.propertiesAtOrBelow(PREFIX)
                .filter(property -> isInEntry(property.getName()))
                .sorted(Comparator.comparing(SettingSources::isVariable))
                .forEach(this::add);
    }

    /** Whether a key is an entry of one of the maps, or a setting of an entry. */
    static boolean isInEntry(ConfigurationPropertyName key) {
        return MAPS.stream().anyMatch(map -> map.isAncestorOf(key));
    }

    private void requireBindable(String writtenKey) {
        Matcher variable = IGNORED_VARIABLE.matcher(writtenKey);
        if (variable.matches()) {
            throw new InvalidSetupException(
                    "Spring Boot does not bind the variable " + writtenKey + ".",
                    "Rename it to EVENTRECEIPTS_" + variable.group(1) + ".");
        }
        Matcher key = WRITTEN_KEY.matcher(writtenKey);
        if (key.matches() && !key.group("name").matches("\\w[\\w-]*")) {
            throw sources.mistake(
                    key.group("map") + " has a name with special characters. Put the whole name in brackets,"
                            + " as in \"[ann@example.com]\"");
        }
    }

    private void add(ConfigurationProperty property) {
        ConfigurationPropertyName entry = property.getName().chop(3);
        ConfigurationPropertyName map = entry.getParent();
        // Rejects an explicit "name" setting, because an entry is named by its key. Kafka topics are exempt: their
        // names often differ between environments, and a key cannot contain a placeholder.
        if (property.getName().equals(entry.append("name")) && !map.equals(PREFIX.append("topics"))) {
            throw sources.mistake(property.getName() + " is not a setting. The name is the key below " + map);
        }
        names.putIfAbsent(entry, name(entry));
    }

    /** Whether this key is an entry under another spelling, such as {@code GITLABTOKEN} for {@code gitlab-token}. */
    boolean isOtherSpelling(ConfigurationPropertyName key) {
        String name = names.get(key);
        return name != null && !name.equals(name(key));
    }

    /**
     * Returns a property source that sets each entry's {@code name} to its map key, such as
     * {@code producers.stripe.name=stripe}. The record that is bound from an entry learns its name this way.
     */
    ConfigurationPropertySource asSource() {
        MapConfigurationPropertySource source = new MapConfigurationPropertySource();
        names.forEach((entry, name) -> {
            String element = entry.isLastElementIndexed() ? "[" + name + "]" : "." + name;
            source.put(entry.getParent() + element + ".name", name);
        });
        return source;
    }

    private static String name(ConfigurationPropertyName entry) {
        return entry.getLastElement(Form.ORIGINAL);
    }
}
