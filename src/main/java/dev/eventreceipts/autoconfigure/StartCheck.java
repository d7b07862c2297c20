package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.WebApplicationContext;

/**
 * Explains why the receiver does not start, if a condition of {@link EventReceiptsAutoConfiguration} is not met. If the
 * application can do without the receiver, the reason is logged. Otherwise startup fails.
 *
 * <p>This class also runs on versions of Spring Boot that are not supported, so it uses only what all of them have.
 */
@AutoConfiguration
final class StartCheck implements BeanFactoryPostProcessor {

    private static final Logger log = LoggerFactory.getLogger(StartCheck.class);

    /** Matches if the receiver is enabled, and can run on this version of Spring Boot. */
    static final class EnabledAndSupported implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isEnabled(context.getEnvironment()) && BootVersion.current().isSupported();
        }
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        Environment environment = beans.getBean(Environment.class);
        if (!isEnabled(environment)) {
            log.info("Event Receipts is off, because event-receipts.enabled is false");
            return;
        }
        checkVersion(BootVersion.current());
        if (beans.containsBeanDefinition(EventReceiptsAutoConfiguration.class.getName())) {
            requireJackson3(beans.getBeanClassLoader());
            return;
        }
        String[] dataSources = beans.getBeanNamesForType(DataSource.class, true, false);
        if (beans.getRegisteredScope(WebApplicationContext.SCOPE_REQUEST) == null) {
            requireServletApi(environment, beans.getBeanClassLoader());
            logMissingWebServer(environment);
        } else if (dataSources.length > 1) {
            throw new InvalidSetupException(
                    "Event Receipts cannot choose between the application's DataSource beans: %s."
                            .formatted(String.join(", ", dataSources)),
                    "Add @Primary to the one that your listeners write to. The receiver creates its tables there."
                            + " Beans that need another DataSource must then name it with @Qualifier.");
        } else if (hasSettings(environment) && !Host.isTest(environment)) { // A test may leave its database out.
            throw new InvalidSetupException(
                    "The application has settings below event-receipts, but no DataSource.",
                    "Add the dependency org.postgresql:postgresql and set spring.datasource.url,"
                            + " or set event-receipts.enabled to false.");
        } else {
            log.info("Event Receipts is off, because the application has no DataSource");
        }
    }

    /**
     * An application without the servlet API is no one-off command of a web application, so its listeners would never
     * run.
     */
    private static void requireServletApi(Environment environment, @Nullable ClassLoader classLoader) {
        if (hasSettings(environment) && !ClassUtils.isPresent("jakarta.servlet.Servlet", classLoader)) {
            throw new InvalidSetupException(
                    "The application has settings below event-receipts, but lacks the servlet API, so no listener would run.",
                    "Add the dependency org.springframework.boot:spring-boot-starter-webmvc, or set event-receipts.enabled to false.");
        }
    }

    /**
     * Settings suggest that the application expects a receiver. Startup goes on, because a one-off command needs none.
     */
    private static void logMissingWebServer(Environment environment) {
        String reason = "Event Receipts is off, because this is not a servlet application";
        if (hasSettings(environment)) {
            log.warn(
                    "{}. Its listeners will not run, although it has settings below event-receipts. Run it with Spring MVC"
                            + " and a web server, or set event-receipts.enabled to false.",
                    reason);
        } else {
            log.info(reason);
        }
    }

    /**
     * An application that was upgraded from Spring Boot 3 may have replaced this starter with the one for Jackson 2.
     */
    private static void requireJackson3(@Nullable ClassLoader classLoader) {
        if (!ClassUtils.isPresent(
                "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration", classLoader)) {
            throw new InvalidSetupException(
                    "Event Receipts needs Jackson 3, but the application does not have its starter.",
                    "Add the dependency org.springframework.boot:spring-boot-starter-jackson. Your controllers then"
                            + " switch to Jackson 3, which ignores the settings and some annotations of Jackson 2. To prevent"
                            + " that, also set spring.http.converters.preferred-json-mapper to jackson2.");
        }
    }

    static void checkVersion(BootVersion boot) {
        if (!boot.isSupported()) {
            throw new InvalidSetupException(
                    "Event Receipts needs Spring Boot 4.0 to %s, but this application has %s."
                            .formatted(BootVersion.NEWEST_TESTED, boot),
                    "Change the version of Spring Boot, or set event-receipts.enabled to false.");
        }
        if (!boot.isTested()) {
            log.warn(
                    "Event Receipts is tested with Spring Boot 4.0 to {}, but this application has {}",
                    BootVersion.NEWEST_TESTED,
                    boot);
        }
    }

    private static boolean isEnabled(Environment environment) {
        return Binder.get(environment)
                .bind("event-receipts.enabled", Boolean.class)
                .orElse(true);
    }

    private static boolean hasSettings(Environment environment) {
        return Binder.get(environment)
                .bind("event-receipts", Bindable.mapOf(String.class, Object.class))
                .isBound();
    }
}
