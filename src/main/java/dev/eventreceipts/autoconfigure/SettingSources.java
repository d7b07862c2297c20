package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The sources of settings, in order of precedence: the application's arguments, environment variables and files. */
final class SettingSources {

    static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("event-receipts");

    /** A placeholder whose default is absent or empty. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([\\w.-]+):?}");

    private final List<ConfigurationPropertySource> sources = new ArrayList<>();
    private final Environment environment;

    SettingSources(Environment environment) {
        this.environment = environment;
        ConfigurationPropertySources.get(environment).forEach(sources::add);
    }

    List<ConfigurationPropertySource> all() {
        return List.copyOf(sources);
    }

    /** All properties at or below a key, including those that another source overrides. */
    Stream<ConfigurationProperty> propertiesAtOrBelow(ConfigurationPropertyName key) {
        return sources.stream()
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .map(IterableConfigurationPropertySource.class::cast)
                .flatMap(source -> source.stream()
                        .filter(name -> key.equals(name) || key.isAncestorOf(name))
                        .flatMap(name -> Stream.ofNullable(source.getConfigurationProperty(name))));
    }

    static boolean isVariable(ConfigurationProperty property) {
        ConfigurationPropertySource source = property.getSource();
        return source != null && source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
    }

    /**
     * Creates the exception for an invalid setting. It names the setting's origin, such as a line of a file.
     *
     * @param message begins with a key. If that key is not set, the origin of its group is used
     */
    InvalidSetupException mistake(String message) {
        ConfigurationPropertyName key = ConfigurationPropertyName.adapt(message.split(" ", 2)[0], '.');
        String location = Stream.iterate(key, name -> !name.isEmpty(), ConfigurationPropertyName::getParent)
                .flatMap(this::propertiesAtOrBelow)
                .flatMap(property -> Stream.ofNullable(property.getOrigin()))
                .map(origin -> origin + ": ")
                .findFirst()
                .orElse("");
        // Restores the hyphen in "event-receipts", which is missing if the key comes from an environment variable.
        return new InvalidSetupException(
                location + message.replace("eventreceipts.", PREFIX + ".") + nameUnsetVariables(key));
    }

    private String nameUnsetVariables(ConfigurationPropertyName key) {
        List<String> names = propertiesAtOrBelow(key)
                .flatMap(property ->
                        PLACEHOLDER.matcher(String.valueOf(property.getValue())).results())
                .map(placeholder -> placeholder.group(1))
                .filter(name -> !environment.containsProperty(name))
                .distinct()
                .toList();
        return names.isEmpty() ? "" : " (not set: " + String.join(", ", names) + ")";
    }
}
