package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.support.host.Schedulers;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.jpa.autoconfigure.EntityManagerFactoryBuilderCustomizer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.FilterType;
import org.springframework.context.annotation.Primary;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** The receiver's own application context. A file in {@code META-INF/spring} lists its auto-configurations. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration
@AutoConfigurationPackage(basePackages = "dev.eventreceipts")
@ComponentScan(
        basePackages = "dev.eventreceipts",
        excludeFilters =
                @ComponentScan.Filter(
                        type = FilterType.REGEX,
                        pattern = {".*\\.(autoconfigure|console|standalone|test)\\..*", ".*Tests\\$.*"}))
@EnableScheduling
class ReceiverConfiguration {

    @ComponentScan("dev.eventreceipts.console")
    @ConditionalOnClass(name = "org.springframework.boot.thymeleaf.autoconfigure.ThymeleafAutoConfiguration")
    @ConditionalOnBooleanProperty(name = "event-receipts.console", matchIfMissing = true)
    static class Console {}

    /**
     * Pauses the schedulers on refresh instead of starting the lifecycle beans, because the host is still starting.
     * They resume when the host is ready. This also leaves {@code spring.context.exit=onRefresh} to the host.
     */
    @Bean
    DefaultLifecycleProcessor lifecycleProcessor() {
        return new DefaultLifecycleProcessor() {
            @Override
            public void onRefresh() {
                stop();
            }
        };
    }

    /**
     * A clock that ticks in microseconds, the precision of H2 and PostgreSQL, so that a response shows the same time as
     * a later query.
     */
    @Bean
    Clock clock() {
        return Clock.tick(Clock.systemUTC(), Duration.of(1, ChronoUnit.MICROS));
    }

    /**
     * Chooses the executor on which JPA starts in the background, because Spring Boot would not choose among several.
     */
    @Bean
    EntityManagerFactoryBuilderCustomizer jpaBootstrapExecutor(ThreadPoolTaskScheduler taskScheduler) {
        return builder -> builder.setBootstrapExecutor(taskScheduler);
    }

    @Bean
    @Primary
    ThreadPoolTaskScheduler taskScheduler(ConfigurableApplicationContext context) {
        return new ReceiverScheduler("event-receipts-", 3, context::isClosed);
    }

    @Bean(Schedulers.URGENT)
    ThreadPoolTaskScheduler urgentScheduler(ConfigurableApplicationContext context) {
        return new ReceiverScheduler("event-receipts-urgent-", 2, context::isClosed);
    }

    @Bean(Schedulers.HEARTBEAT)
    ThreadPoolTaskScheduler heartbeatScheduler(ConfigurableApplicationContext context) {
        return new ReceiverScheduler("event-receipts-heartbeat-", 1, context::isClosed);
    }
}
