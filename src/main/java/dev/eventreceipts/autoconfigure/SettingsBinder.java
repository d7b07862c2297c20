package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.revision.ContractProperties;
import dev.eventreceipts.inbound.delivery.DeliveryProperties;
import dev.eventreceipts.operations.incident.NotificationProperties;
import dev.eventreceipts.operations.replay.ReplayProperties;
import dev.eventreceipts.operations.retention.RetentionLimits;
import dev.eventreceipts.outbound.sender.TargetProperties;
import dev.eventreceipts.support.database.DatabaseProperties;
import dev.eventreceipts.support.host.HostProperties;
import dev.eventreceipts.support.host.InvalidSetupException;
import dev.eventreceipts.support.security.LocalAccess;
import dev.eventreceipts.support.security.SecurityProperties;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * The settings below {@code event-receipts}, bound to their records by Spring's {@link Binder}. Each record is a bean
 * of the receiver's context.
 *
 * <p>A record validates its values in its constructor, and throws an {@link IllegalArgumentException}. The message must
 * begin with the key, either in full or relative to the record, and must not quote a secret.
 */
public final class SettingsBinder {

    private static final List<Class<?>> RECORDS = List.of(
            EventRules.class,
            ContractProperties.class,
            DatabaseProperties.class,
            DeliveryProperties.class,
            HostProperties.class,
            NotificationProperties.class,
            ReplayProperties.class,
            TargetProperties.class,
            RetentionLimits.class,
            ProducerProperties.class,
            SecurityProperties.class);

    private final SettingSources sources;
    private final Map<Class<?>, Object> values = new HashMap<>();

    /** @throws InvalidSetupException if a key is unknown or a value is invalid */
    public SettingsBinder(Environment environment) {
        this(environment, SettingOverrides.NONE);
    }

    SettingsBinder(Environment environment, SettingOverrides overrides) {
        sources = new SettingSources(environment);
        EntryNames entries = new EntryNames(sources);
        List<ConfigurationPropertySource> withNames = new ArrayList<>(sources.all());
        withNames.add(entries.asSource());
        Binder binder = new Binder(withNames, new PropertySourcesPlaceholdersResolver(environment));

        UnknownKeyHandler knownKeys = new UnknownKeyHandler();
        RECORDS.forEach(type -> binder.bind(prefix(type), Bindable.of(type), knownKeys));
        knownKeys.rejectUnknownKeys(binder);

        ValueCheckHandler checks = new ValueCheckHandler(sources, entries, overrides);
        try {
            RECORDS.forEach(type -> values.put(type, binder.bindOrCreate(prefix(type), Bindable.of(type), checks)));
        } catch (BindException e) {
            throw checks.explain(e);
        }
    }

    private static String prefix(Class<?> type) {
        return type.getAnnotation(ConfigurationProperties.class).value();
    }

    /** Returns the bound settings of a properties record, such as {@code HostProperties}. */
    public <T> T get(Class<T> type) {
        return type.cast(Objects.requireNonNull(values.get(type)));
    }

    /** Whether a producer or an operator is configured. If so, every request needs credentials. */
    public boolean hasCredentials() {
        return !get(ProducerProperties.class).producers().isEmpty()
                || get(SecurityProperties.class).hasOperators();
    }

    LocalAccess localAccess() {
        return new LocalAccess(get(SecurityProperties.class).trustLocalhost() && !hasCredentials());
    }

    Collection<Object> all() {
        return values.values();
    }

    /**
     * Creates the exception for an invalid setting. It names the setting's origin, such as a line of a file.
     *
     * @param message begins with the key
     */
    public InvalidSetupException mistake(String message) {
        return sources.mistake(message);
    }
}
