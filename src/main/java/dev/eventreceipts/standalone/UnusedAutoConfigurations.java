package dev.eventreceipts.standalone;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/** Shortens the start: leaves out what the receiver sets up for itself, and Kafka unless its brokers are configured. */
class UnusedAutoConfigurations implements AutoConfigurationImportFilter, EnvironmentAware {

    private String unused = "";

    @Override
    public void setEnvironment(Environment environment) {
        unused = environment.getProperty("standalone.unused", ""); // absent in the receiver's own context
        var brokers = Binder.get(environment).bind("spring.kafka.bootstrap-servers", String[].class);
        if (!brokers.isBound()) {
            unused += "|kafka";
        }
    }

    @Override
    public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            matches[i] = !String.valueOf(classes[i]).matches(".*\\.(" + unused + ")\\..*");
        }
        return matches;
    }
}
