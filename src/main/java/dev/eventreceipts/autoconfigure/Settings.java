package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.contract.InvalidContractException;
import dev.eventreceipts.webhook.Webhook;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanInstantiationException;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.boot.origin.Origin;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.data.util.Streamable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.unit.DataSize;
import tools.jackson.core.JsonPointer;

/**
 * The settings below {@code event-receipts}. A mistake stops the start with one sentence: where it is, its key, and
 * what is allowed. Values are not shown, since they may be secrets. Records that hold settings throw an
 * {@link IllegalArgumentException} whose message begins with the key, either whole or as it stands in the record.
 */
public final class Settings {

    private static final Map<Class<?>, String> FORMATS = Map.of(
            Integer.class, "an integer",
            Long.class, "an integer",
            Boolean.class, "true or false",
            Duration.class, "a duration, such as 10s or 30d",
            DataSize.class, "a size, such as 256KB",
            JsonPointer.class, "a JSON Pointer, such as /schemaVersion",
            List.class, "a list");

    private static final Pattern SECRET =
            Pattern.compile("event-receipts\\..*\\.(secrets|tokens|verify-?token|signing-?keys?)(\\[\\d+])?");

    private final Environment environment;
    private final Set<ConfigurationPropertyName> known = new TreeSet<>();
    private final Map<Class<?>, Object> values = new HashMap<>();

    /** Reads all records of the library that are annotated with {@link ConfigurationProperties}. */
    public Settings(Environment environment) {
        this.environment = environment;
        var scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.addIncludeFilter(new AnnotationTypeFilter(ConfigurationProperties.class, false));
        Map<Class<?>, String> prefixes = new HashMap<>();
        for (var found : scanner.findCandidateComponents("dev.eventreceipts")) {
            Class<?> type = ClassUtils.resolveClassName(String.valueOf(found.getBeanClassName()), null);
            prefixes.put(type, type.getAnnotation(ConfigurationProperties.class).value());
        }
        prefixes.forEach(this::addKeys);
        keys().filter(key -> key.getElement(0, Form.DASHED).equals("event-receipts"))
                .forEach(this::requireKnown);
        sources().forEach(this::requireSecretsAsText);
        // Spring ignores a text in place of a group if another source has keys of that group, as the program's has
        if (!environment.getProperty("event-receipts.boundary", "").isEmpty()) {
            throw mistake("event-receipts.boundary must be a group of keys");
        }
        explainingFailures(() -> prefixes.forEach(
                (type, prefix) -> values.put(type, Binder.get(environment).bindOrCreate(prefix, type))));
    }

    public <T> T get(Class<T> type) {
        return type.cast(Objects.requireNonNull(values.get(type)));
    }

    Collection<Object> all() {
        return values.values();
    }

    private void addKeys(Class<?> type, String key) {
        known.add(ConfigurationPropertyName.of(key));
        if (type.isRecord()) {
            for (RecordComponent component : type.getRecordComponents()) {
                Field field = Objects.requireNonNull(ReflectionUtils.findField(type, component.getName()));
                Name name = field.getAnnotation(Name.class);
                String child = name == null ? DataObjectPropertyName.toDashedForm(field.getName()) : name.value();
                var item = ResolvableType.forField(field).asCollection().getGeneric();
                addKeys(item.resolve(field.getType()), key + "." + child);
            }
        }
    }

    /** The application's keys, without environment variables: Kubernetes sets some for a service called receiver. */
    public Stream<ConfigurationPropertyName> keys() {
        return sources()
                .filter(new UnboundElementsSourceFilter()::apply)
                .flatMap(IterableConfigurationPropertySource::stream);
    }

    private Stream<IterableConfigurationPropertySource> sources() {
        return Streamable.of(ConfigurationPropertySources.get(environment)).stream()
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .map(IterableConfigurationPropertySource.class::cast);
    }

    /** Whether a key is a setting of the receiver, or a group of them. */
    public boolean isKnown(ConfigurationPropertyName key) {
        return known.contains(withoutIndexes(key));
    }

    /** A misspelt key would silently leave the default in force. */
    private void requireKnown(ConfigurationPropertyName key) {
        if (!isKnown(key)) {
            ConfigurationPropertyName parent = key.getParent();
            requireKnown(parent);
            String allowed = known.stream()
                    .filter(withoutIndexes(parent)::isParentOf)
                    .map(name -> name.getLastElement(Form.ORIGINAL))
                    .collect(Collectors.joining(", "));
            throw mistake(key + " is not a setting. "
                    + (allowed.isEmpty()
                            ? parent + " has no keys below it; a text that begins with { needs quotes"
                            : "Allowed below " + parent + ": " + allowed));
        }
    }

    /** YAML reads some secrets as numbers: {@code 0123456701} would become 21913025, and {@code 1e999} Infinity. */
    private void requireSecretsAsText(IterableConfigurationPropertySource source) {
        for (ConfigurationPropertyName key : source) {
            var property = SECRET.matcher(key.toString()).matches() ? source.getConfigurationProperty(key) : null;
            if (property != null && !(property.getValue() instanceof CharSequence)) {
                throw mistake(key + " was not read as a text: put the secret in quotes");
            }
        }
    }

    private static ConfigurationPropertyName withoutIndexes(ConfigurationPropertyName key) {
        return ConfigurationPropertyName.of(key.toString().replaceAll("\\[\\d+]", ""));
    }

    /** Runs a part of the start. Spring Boot prints a mistake in a setting or a contract without a stack trace. */
    public void explainingFailures(Runnable start) {
        try {
            start.run();
        } catch (RuntimeException failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                String description = describe(cause);
                if (description != null) {
                    throw mistake(description);
                }
            }
            throw failure;
        }
    }

    private static @Nullable String describe(Throwable cause) {
        if (cause instanceof InvalidConfigurationPropertyValueException invalid) {
            return invalid.getName() + " " + invalid.getReason();
        }
        if (!(cause instanceof BindException binding)) {
            return cause instanceof InvalidContractException ? cause.getMessage() : null;
        }
        String name = binding.getName().toString();
        if (binding.getCause() instanceof BeanInstantiationException instantiation
                && instantiation.getCause() instanceof IllegalArgumentException invalid) {
            String message = String.valueOf(invalid.getMessage());
            return message.startsWith("event-receipts") ? message : name + "." + message;
        }
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(
                binding.getTarget().getType().resolve(Object.class));
        if (type == Webhook.class) {
            return name + " "
                    + NestedExceptionUtils.getMostSpecificCause(binding).getMessage();
        }
        String format = type.isEnum()
                ? "one of " + Arrays.toString(type.getEnumConstants()).toLowerCase(Locale.ROOT)
                : type.isRecord() ? "a group of keys" : FORMATS.get(type);
        return format == null ? null : name + " must be " + format;
    }

    /** @param message begins with a key; gets the place of that key, or of what stands nearest to it */
    public FailureAnalyzedException mistake(String message) {
        var named = ConfigurationPropertyName.ofIfValid(message.split(" ", 2)[0]);
        String place = Stream.iterate(named, key -> key != null && !key.isEmpty(), ConfigurationPropertyName::getParent)
                .flatMap(key -> sources()
                        .flatMap(source -> source.stream()
                                .filter(name -> key.equals(name) || key.isAncestorOf(name))
                                .map(source::getConfigurationProperty)))
                .flatMap(property -> Stream.ofNullable(Origin.from(property)))
                .map(origin -> origin + ": ")
                .findFirst()
                .orElse("");
        return new FailureAnalyzedException(place + message, "Correct it, and start again.");
    }
}
