package dev.eventreceipts.autoconfigure;

import static dev.eventreceipts.autoconfigure.SettingSources.PREFIX;

import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanInstantiationException;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.unit.DataSize;
import tools.jackson.core.JsonPointer;

/**
 * Rejects values that Spring would misread or ignore, and describes a failed binding. Spring's own messages quote the
 * value, which may be a secret.
 */
final class ValueCheckHandler implements BindHandler {

    private static final Map<Class<?>, String> FORMATS = Map.of(
            Integer.class, "an integer",
            Long.class, "an integer",
            Boolean.class, "true or false",
            Duration.class, "a duration, such as 10s or 30d",
            DataSize.class, "a size, such as 256KB",
            JsonPointer.class, "a JSON Pointer, such as /schemaVersion",
            List.class, "a whole list, numbered from [0]");

    private static final Pattern SECRET = Pattern.compile(
            ".*\\.(secrets|tokens?|verify-token|signing-keys?)(\\[\\d+])?|.*\\.targets\\b.*\\.headers[.\\[].*");

    private final SettingSources sources;
    private final EntryNames entries;
    private final SettingOverrides overrides;

    ValueCheckHandler(SettingSources sources, EntryNames entries, SettingOverrides overrides) {
        this.sources = sources;
        this.entries = entries;
        this.overrides = overrides;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName key, Bindable<T> target, BindContext context) {
        if (entries.isOtherSpelling(key)) {
            return null; // The entry is bound once, under its real name, with the values of all spellings.
        }
        for (ConfigurationPropertySource source : context.getSources()) {
            ConfigurationProperty property = source.getConfigurationProperty(key);
            if (property != null && !ObjectUtils.isEmpty(property.getValue())) {
                check(key, target.getType().toClass(), property.getValue());
            }
            if (!takesList(target.getType().toClass()) && source.getConfigurationProperty(key.append("[0]")) != null) {
                throw sources.mistake(
                        key + " must be " + format(target.getType().toClass()) + ", not a list");
            }
        }
        return target;
    }

    @Override
    public Object onSuccess(ConfigurationPropertyName key, Bindable<?> target, BindContext context, Object value) {
        return overrides.override(key, value, context.getBinder());
    }

    private void check(ConfigurationPropertyName key, Class<?> type, Object value) {
        // Rejects a single value where nested keys are expected. Spring would silently ignore the value if another
        // property source has such nested keys.
        if (isGroup(type)) {
            throw sources.mistake(key + " must be a group of keys");
        }
        // YAML reads some secrets as numbers: 0123456701 would become 21913025, and 1e999 Infinity.
        if (SECRET.matcher(key.toString()).matches() && !(value instanceof CharSequence)) {
            throw sources.mistake(key + " was not read as a string: put the secret in quotes");
        }
    }

    /** A map gets the indexes of a list as its keys, and rejects them itself. */
    private static boolean takesList(Class<?> type) {
        return type.isArray() || Collection.class.isAssignableFrom(type) || type == Map.class || type == Object.class;
    }

    /**
     * Whether a type is bound from nested keys. A provider definition is exempt, because it may also be a string: the
     * name of a provider.
     */
    private static boolean isGroup(Class<?> type) {
        return type == Map.class || (type.isRecord() && type != ProviderDefinition.class);
    }

    /** Turns a failed binding into a startup error. The error has no cause, so that no stack trace shows the value. */
    InvalidSetupException explain(BindException failure) {
        Throwable reason = NestedExceptionUtils.getMostSpecificCause(failure);
        if (reason instanceof InvalidSetupException checked) {
            return checked;
        }
        String key = failure.getName().toString();
        String message = String.valueOf(reason.getMessage());
        if (failure.getCause() instanceof BeanInstantiationException) { // a record's constructor has rejected the value
            return sources.mistake(message.startsWith(PREFIX + ".") ? message : key + "." + message);
        }
        Class<?> type = failure.getTarget().getType().toClass();
        return sources.mistake(key + " " + (type == ProviderDefinition.class ? message : "must be " + format(type)));
    }

    private static String format(Class<?> type) {
        if (type.isEnum()) {
            return "one of " + Arrays.toString(type.getEnumConstants()).toLowerCase(Locale.ROOT);
        }
        return isGroup(type)
                ? "a group of keys"
                : FORMATS.getOrDefault(ClassUtils.resolvePrimitiveIfNecessary(type), "a string");
    }
}
