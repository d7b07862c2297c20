package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.JpaConnectionProvider;
import dev.eventreceipts.support.database.JsonColumnMapper;
import dev.eventreceipts.support.database.RepeatingRepositoryFactoryBean;
import dev.eventreceipts.support.host.Schedulers;
import dev.eventreceipts.support.query.SearchRepositoryBase;
import jakarta.persistence.EntityManagerFactory;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.boot.model.naming.PhysicalNamingStrategySnakeCaseImpl;
import org.hibernate.cfg.Environment;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.FilterType;
import org.springframework.context.annotation.Primary;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.data.repository.config.BootstrapMode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** The receiver's own application context. A file in {@code META-INF/spring} lists its auto-configurations. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration
// Not LAZY: with Spring Framework 7.1, two threads that first use two repositories can deadlock.
@EnableJpaRepositories(
        basePackages = "dev.eventreceipts",
        bootstrapMode = BootstrapMode.DEFERRED,
        enableDefaultTransactions = false, // A transaction would add two round trips to each lookup.
        repositoryBaseClass = SearchRepositoryBase.class,
        repositoryFactoryBeanClass = RepeatingRepositoryFactoryBean.class)
@ComponentScan(
        basePackages = "dev.eventreceipts",
        excludeFilters =
                @ComponentScan.Filter(
                        type = FilterType.REGEX,
                        pattern = {".*\\.(autoconfigure|console|standalone|test)\\..*", ".*Tests\\$.*"}))
@EnableScheduling
class ReceiverConfiguration {

    @ComponentScan("dev.eventreceipts.console")
    @ConditionalOnClass(name = "org.thymeleaf.spring6.SpringTemplateEngine")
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
     * Starts Hibernate in parallel with the rest of startup. Spring Boot's auto-configuration is not used, because its
     * presence on the class path would also start JPA in an application that does not want it.
     */
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(
            DataSource dataSource, ThreadPoolTaskScheduler taskScheduler) {
        var factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(dataSource);
        var hibernate = new HibernateJpaVendorAdapter();
        factory.setJpaVendorAdapter(hibernate);
        factory.setPackagesToScan("dev.eventreceipts");
        ignoreFilesOfApplication(factory);
        factory.setJpaPropertyMap(hibernate.getJpaPropertyMap()); // restores those that were just removed
        factory.setBootstrapExecutor(taskScheduler);
        factory.setJpaPropertyMap(Map.of(
                "hibernate.connection.provider_class",
                new JpaConnectionProvider(dataSource),
                "hibernate.hbm2ddl.auto",
                "none",
                "hibernate.jdbc.time_zone",
                "UTC",
                "hibernate.physical_naming_strategy",
                PhysicalNamingStrategySnakeCaseImpl.class.getName(),
                "hibernate.query.plan_cache_max_size",
                100,
                "hibernate.type.json_format_mapper",
                JsonColumnMapper.class.getName(),
                "jakarta.persistence.validation.mode",
                "none"));
        return factory;
    }

    /**
     * Keeps the application's {@code persistence.xml}, {@code orm.xml} and {@code hibernate.properties} out of the
     * receiver's persistence unit. They describe other entities, and may name another schema.
     */
    private static void ignoreFilesOfApplication(LocalContainerEntityManagerFactoryBean factory) {
        factory.setPersistenceUnitName("event-receipts"); // A persistence.xml would replace the unit "default".
        factory.setMappingResources();
        // Hibernate's scanner would find the mapping files again in the root of the class path.
        factory.setPersistenceUnitPostProcessors(unit -> unit.setPersistenceUnitRootUrl(null));
        // Hibernate applies its file and the system properties to every unit, and removes a setting whose value is
        // null.
        Environment.getProperties()
                .stringPropertyNames()
                .forEach(name -> factory.getJpaPropertyMap().put(name, null));
    }

    /** Unlike Spring Boot's template, this one repeats a statement after a serialization failure. */
    @Bean
    JdbcTemplate jdbcTemplate(Database database) {
        return database.shared().jdbc();
    }

    @Bean
    JpaTransactionManager transactionManager(EntityManagerFactory entityManagerFactory) {
        return new JpaTransactionManager(entityManagerFactory);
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

    @Bean(Schedulers.POOL)
    ThreadPoolTaskScheduler poolScheduler(ConfigurableApplicationContext context) {
        return new ReceiverScheduler("event-receipts-pool-", 2, context::isClosed);
    }

    @Bean(Schedulers.HEARTBEAT)
    ThreadPoolTaskScheduler heartbeatScheduler(ConfigurableApplicationContext context) {
        return new ReceiverScheduler("event-receipts-heartbeat-", 1, context::isClosed);
    }
}
