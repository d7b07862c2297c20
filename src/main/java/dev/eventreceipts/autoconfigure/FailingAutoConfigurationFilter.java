package dev.eventreceipts.autoconfigure;

import java.sql.Driver;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/**
 * Skips the auto-configurations that come with the library's dependencies, if they are certain to fail. Otherwise they
 * would break the startup of an application in which the receiver is disabled.
 */
final class FailingAutoConfigurationFilter implements AutoConfigurationImportFilter, EnvironmentAware {

    private Environment environment = new StandardEnvironment();

    @Override
    public void setEnvironment(Environment environment) {
        this.environment = environment;
    }

    @Override
    public boolean[] match(@Nullable String[] classNames, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classNames.length];
        for (int i = 0; i < classNames.length; i++) {
            String name = classNames[i];
            matches[i] = name == null || !wouldFail(name);
        }
        return matches;
    }

    private boolean wouldFail(String className) {
        if (className.matches("org\\.springframework\\.boot\\..*\\.DataSourceAutoConfiguration")) {
            return !wantsDatabase(); // otherwise "Failed to configure a DataSource"
        }
        // Spring Boot 3 does not know the jar spring-boot-health, so Maven adds the one of Spring Boot 4.
        return className.startsWith("org.springframework.boot.health.")
                && BootVersion.current().major() < 4;
    }

    private boolean wantsDatabase() {
        boolean hasDriver = ServiceLoader.load(Driver.class).stream().findAny().isPresent();
        return hasDriver
                || Binder.get(environment)
                        .bind("spring.datasource", Bindable.mapOf(String.class, Object.class))
                        .isBound();
    }
}
