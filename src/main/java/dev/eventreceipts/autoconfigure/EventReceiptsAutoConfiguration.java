package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.EventReceipts;
import dev.eventreceipts.outbound.sender.CacheManagerPostProcessor;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.List;
import java.util.function.BiPredicate;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.boot.web.servlet.FilterRegistration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.context.WebApplicationContext;

/**
 * Adds the receiver to a servlet application that has a single or primary {@link DataSource}, unless
 * {@code event-receipts.enabled} is false. In all other applications, {@link StartCheck} says why there is no receiver.
 */
@AutoConfiguration(afterName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // Other libraries may define the DataSource.
@Conditional(StartCheck.EnabledAndSupported.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnSingleCandidate(DataSource.class)
public final class EventReceiptsAutoConfiguration {

    @Bean
    SettingsBinder eventReceiptsSettings(Environment environment, ObjectProvider<SettingOverrides> overrides) {
        return new SettingsBinder(environment, overrides.getIfAvailable(() -> SettingOverrides.NONE));
    }

    /**
     * Creates the receiver. It starts after the application's database migrations. The unused parameters make it depend
     * on the handlers and transaction managers, so that it stops before they do.
     */
    @Bean(ReceiverContext.BEAN_NAME)
    @Lazy(false)
    @DependsOnDatabaseInitialization
    ReceiverContext eventReceiptsContext(
            WebApplicationContext host,
            SettingsBinder settings,
            DataSource dataSource,
            List<EventHandler> handlers,
            List<PlatformTransactionManager> transactionManagers)
            throws IOException {
        return new ReceiverContext(host, settings, dataSource);
    }

    /** The bean is never lazy, because it notes which thread is starting the application. */
    @Bean
    @Lazy(false)
    EventReceipts eventReceipts(ObjectProvider<ReceiverContext> receiver, ConfigurableListableBeanFactory beans) {
        return new LazyEventReceipts(receiver, () -> beans.containsSingleton(ReceiverContext.BEAN_NAME));
    }

    @Bean
    static CacheManagerPostProcessor eventReceiptsCacheManagerPostProcessor() {
        return new CacheManagerPostProcessor();
    }

    @Bean
    StartupLog eventReceiptsStartupLog(ReceiverContext receiver, SettingsBinder settings) {
        return new StartupLog(receiver, settings);
    }

    /**
     * Is a class of its own, because Spring loads the servlet API for these annotations before it tests a class's
     * conditions.
     */
    @Configuration(proxyBeanMethods = false)
    static class Filters {

        /**
         * Answers requests for the receiver's URLs, except those that need the application's login. This filter runs
         * after the filters for forwarded headers, metrics and sessions, and before those for forms and security.
         */
        @Bean
        @FilterRegistration(
                order = Ordered.HIGHEST_PRECEDENCE + 100,
                dispatcherTypes = {DispatcherType.REQUEST, DispatcherType.ERROR})
        Filter eventReceiptsFilter(ObjectProvider<ReceiverContext> provider) {
            return answerOwnRequests(provider, (router, request) -> !router.needsLoginOfHost(request));
        }

        /**
         * Handles operators' requests after the application's security filters, if they use the application's login.
         */
        @Bean
        @FilterRegistration(order = Ordered.LOWEST_PRECEDENCE, dispatcherTypes = DispatcherType.REQUEST)
        Filter eventReceiptsFilterAfterLogin(ObjectProvider<ReceiverContext> provider) {
            return answerOwnRequests(provider, RequestRouter::needsLoginOfHost);
        }
    }

    /** Hides the receiver's secrets in {@code /actuator/env}, even if the application shows values there. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SanitizingFunction.class)
    static class HiddenSecrets {

        @Bean
        SanitizingFunction eventReceiptsSanitizingFunction() {
            return SanitizingFunction.sanitizeValue()
                    .ifKeyMatches("event.?receipts[._].*(headers|secret|token|signing.?key|password).*");
        }
    }

    private static Filter answerOwnRequests(
            ObjectProvider<ReceiverContext> provider, BiPredicate<RequestRouter, HttpServletRequest> appliesTo) {
        // Resolved lazily, because filters are created before all other beans.
        SingletonSupplier<RequestRouter> router =
                SingletonSupplier.of(() -> provider.getObject().router());
        return (request, response, chain) -> {
            if (request instanceof HttpServletRequest http
                    && router.obtain().owns(http)
                    && appliesTo.test(router.obtain(), http)) {
                router.obtain().answer(http, response);
            } else {
                chain.doFilter(request, response);
            }
        };
    }
}
