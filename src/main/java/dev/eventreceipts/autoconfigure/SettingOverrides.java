package dev.eventreceipts.autoconfigure;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Replaces the values of settings while they are bound. The test kit registers such a bean to generate secrets. It
 * exists only in Spring's test contexts: no setting and no class path entry can add it to an application.
 */
@FunctionalInterface
public interface SettingOverrides {

    SettingOverrides NONE = (_, value, _) -> value;

    /**
     * Returns the value to use. It is called for each setting that is set, and then for the record that holds it.
     *
     * @param settings reads other settings
     */
    Object override(ConfigurationPropertyName key, Object value, Binder settings);
}
