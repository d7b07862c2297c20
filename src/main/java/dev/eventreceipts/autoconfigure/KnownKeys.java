package dev.eventreceipts.autoconfigure;

import static dev.eventreceipts.autoconfigure.SettingSources.PREFIX;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * Finds misspelt keys, which would silently leave a default in force. It watches a trial binding, in which every key
 * that a record asks for counts as known, whatever its value is. So the message names the misspelt key, and not the
 * value that is missing because of it.
 */
final class KnownKeys implements BindHandler {

    private final BindHandler noUnboundElements = new NoUnboundElementsBindHandler(BindHandler.DEFAULT);
    private final Set<ConfigurationPropertyName> known = new LinkedHashSet<>();

    @Override
    public <T> Bindable<T> onStart(ConfigurationPropertyName key, Bindable<T> target, BindContext context) {
        known.add(key);
        noUnboundElements.onSuccess(key, target, context, key);
        return target.withBindMethod(BindMethod.VALUE_OBJECT); // Otherwise the getters of String would count as keys.
    }

    /** The real binding reports invalid values. */
    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName key, Bindable<?> target, BindContext context, Exception error) {
        return null;
    }

    /** The setting, or group of settings, that Spring takes a key for; spelt as in the manual. */
    Optional<ConfigurationPropertyName> find(ConfigurationPropertyName key) {
        return known.stream().filter(key::equals).findFirst();
    }

    /** Call this after the trial binding of all records, because several of them share the prefix. */
    void requireNoOthers(Binder binder, SettingSources sources) {
        try {
            binder.bind(PREFIX, Bindable.of(Object.class), noUnboundElements);
        } catch (BindException e) {
            if (!(e.getCause() instanceof UnboundConfigurationPropertiesException unbound)) {
                throw e;
            }
            for (ConfigurationProperty property : unbound.getUnboundProperties()) {
                // Kubernetes sets variables such as EVENT_RECEIPTS_PORT for a service of that name.
                if (!SettingSources.isVariable(property) || EntryNames.isInEntry(property.getName())) {
                    throw sources.mistake(describe(property));
                }
            }
        }
    }

    private String describe(ConfigurationProperty unknown) {
        ConfigurationPropertyName key = unknown.getName();
        while (!known.contains(key.getParent())) {
            key = key.getParent();
        }
        ConfigurationPropertyName group = find(key.getParent()).orElseThrow();
        String wrongKey = group + "." + key.getLastElement(Form.ORIGINAL);
        String allowed = known.stream()
                .filter(group::isParentOf)
                .map(name -> name.getLastElement(Form.DASHED))
                .filter(name -> !name.equals("name") || !EntryNames.isEntry(group))
                .sorted()
                .collect(Collectors.joining(", "));
        if (allowed.isEmpty()) {
            return wrongKey + " is not a setting. " + group
                    + " has no keys below it; a text that begins with { needs quotes";
        }
        String message = wrongKey + " is not a setting. Allowed below " + group + ": " + allowed;
        if (SettingSources.isVariable(unknown)) {
            return message + ". In a variable, leave the hyphens out: write SIGNINGKEYS or GITLABTOKEN";
        }
        return EntryNames.isEntry(group) ? message + ". A name with a dot needs brackets: \"[orders.v1]\"" : message;
    }
}
