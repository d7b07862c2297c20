package dev.eventreceipts.autoconfigure;

import static dev.eventreceipts.autoconfigure.SettingSources.PREFIX;

import dev.eventreceipts.outbound.sender.TargetProperties;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.Set;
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

/**
 * Rejects unknown keys, because a misspelt key would silently leave the default in effect. This handler observes a
 * trial binding, in which every key that a record asks for counts as known, whatever its value is. Startup therefore
 * reports the misspelt key, and not the value that is missing because of it.
 */
final class UnknownKeyHandler implements BindHandler {

    private final BindHandler noUnboundElements = new NoUnboundElementsBindHandler(BindHandler.DEFAULT);

    @Override
    public <T> Bindable<T> onStart(ConfigurationPropertyName key, Bindable<T> target, BindContext context) {
        noUnboundElements.onSuccess(key, target, context, key);
        return target.withBindMethod(BindMethod.VALUE_OBJECT); // Otherwise the getters of String would count as keys.
    }

    /**
     * Ignores invalid values. This handler only collects the known keys; {@link SettingsBinder} binds the settings a
     * second time, and reports invalid values then.
     */
    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName key, Bindable<?> target, BindContext context, Exception error) {
        return null;
    }

    /**
     * Fails startup if a key below {@code event-receipts} is unknown. Call this after all properties records have been
     * bound with this handler, because several of them share that prefix.
     */
    void rejectUnknownKeys(Binder binder) {
        try {
            binder.bind(PREFIX, Bindable.of(Object.class), noUnboundElements);
        } catch (BindException e) {
            if (!(e.getCause() instanceof UnboundConfigurationPropertiesException unbound)) {
                throw e;
            }
            // Only the exception's message is passed on. Spring Boot's report of the exception itself would print the
            // values, which may be secrets.
            for (ConfigurationProperty property : unbound.getUnboundProperties()) {
                if (!isIgnored(property)) {
                    String problem = property.getOrigin() + ": "
                            + new UnboundConfigurationPropertiesException(Set.of(property)).getMessage();
                    throw isBatchSize(property)
                            ? new InvalidSetupException(
                                    problem,
                                    "The batch size is an attribute of a listener. Remove this key, and "
                                            + TargetProperties.USE_ATTRIBUTES)
                            : new InvalidSetupException(problem);
                }
            }
        }
    }

    private static boolean isBatchSize(ConfigurationProperty unknown) {
        return unknown.getName()
                .getLastElement(ConfigurationPropertyName.Form.UNIFORM)
                .equals("batchsize");
    }

    /**
     * Whether an unknown key is tolerated: it is an environment variable that does not configure a producer, operator,
     * target or topic. Kubernetes sets variables such as {@code EVENTRECEIPTS_PORT} for a Service of that name.
     */
    private static boolean isIgnored(ConfigurationProperty unknown) {
        return SettingSources.isVariable(unknown) && !EntryNames.isInEntry(unknown.getName());
    }
}
