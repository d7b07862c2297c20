package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.inbound.delivery.InProcessDeliveryService;
import dev.eventreceipts.support.host.BackgroundThread;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.HostCheck;
import dev.eventreceipts.support.host.HostProperties;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.web.context.WebApplicationContext;

/**
 * The running receiver. It has an application context and a {@link RequestRouter} of its own, as the actuator has on
 * its own port. Neither context sees the other's beans: the host keeps its Jackson, validation, error responses,
 * security, scheduler and JPA, and the receiver answers the same in every host.
 *
 * <p>Its background work starts when the host is ready, and pauses and stops with the host: the heartbeat with this
 * instance's declarations, the outbox, the Kafka consumers and all periodic tasks. A release that fails to start
 * therefore changes nothing. Requests are answered and recorded until it is closed, so also during the web server's
 * graceful shutdown.
 */
public final class ReceiverContext implements SmartLifecycle, SmartInitializingSingleton, AutoCloseable {

    static final String BEAN_NAME = "eventReceiptsContext";

    private final AnnotationConfigServletWebApplicationContext context =
            new AnnotationConfigServletWebApplicationContext();
    private final RequestRouter router;
    private final ApplicationContext application;
    private final ConfigurableListableBeanFactory hostBeans;

    private volatile boolean isRunning;

    private volatile boolean hasCompletedStartup;

    /**
     * Whether the application has ever reported that it accepts traffic. It stays true if the application refuses
     * traffic later, because an instance that only sheds load must continue its background work.
     */
    private volatile boolean hasBeenReady;

    private volatile boolean hasStarted;

    ReceiverContext(WebApplicationContext application, SettingsBinder settings, DataSource dataSource)
            throws IOException {
        this.application = application;
        Host host = new Host(application);
        hostBeans = ((ConfigurableApplicationContext) application).getBeanFactory();
        // An application that was not started by SpringApplication never reports readiness, so it counts as ready at
        // once. Only SpringApplication registers this bean.
        hasBeenReady = !hostBeans.containsSingleton("springApplicationArguments");
        MeterRegistry metrics = host.find(MeterRegistry.class).orElseGet(CompositeMeterRegistry::new);
        // Uses the library's class loader. With DevTools, the application's is a child loader, whose proxies cannot use
        // package-private types.
        context.setClassLoader(getClass().getClassLoader());
        context.setServletContext(application.getServletContext());
        useOwnSettings(application.getEnvironment());
        Stream.concat(
                        Stream.of(host, withoutTransactionProxy(dataSource), metrics, settings.localAccess()),
                        settings.all().stream())
                .forEach(bean -> context.getBeanFactory()
                        .registerSingleton(bean.getClass().getName(), bean));
        BackgroundThread.excludeFrom(host.observations(), EventSpan.PREFIX);
        context.register(ReceiverConfiguration.class);
        // Removes the mapping for a welcome page: there is none, and it logs a warning for each invalid Accept header.
        context.addBeanFactoryPostProcessor(beans -> Stream.of("welcomePageHandlerMapping")
                .filter(beans::containsBeanDefinition)
                .forEach(((BeanDefinitionRegistry) beans)::removeBeanDefinition));
        context.refresh();

        String own = settings.get(HostProperties.class).path();
        router = new RequestRouter(context, application.getEnvironment(), own);

        context.getBeansOfType(MeterBinder.class).values().forEach(binder -> binder.bindTo(metrics));
        host.find(HealthContributorRegistry.class)
                .ifPresent(registry -> context.getBeansOfType(HealthIndicator.class)
                        .forEach((name, health) -> registry.registerContributor(
                                (own.isEmpty() ? "" : "event-receipts-") + name.replace("HealthIndicator", ""),
                                health)));
    }

    /**
     * Unwraps a transaction-aware proxy. Transaction managers bind their connections to the proxy's target, so the
     * receiver must use the target to join their transactions.
     */
    private static DataSource withoutTransactionProxy(DataSource dataSource) {
        return dataSource instanceof TransactionAwareDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : dataSource;
    }

    /**
     * Replaces the property sources of the receiver's context with {@code receiver.yaml} and the application's
     * {@code event-receipts.*} settings. The application's other settings do not apply to the receiver.
     */
    private void useOwnSettings(Environment host) throws IOException {
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        sources.forEach(source -> sources.remove(source.getName()));
        sources.addLast(new PropertySource<>("host") {
            @Override
            public @Nullable Object getProperty(String name) {
                return name.startsWith("event-receipts.") ? host.getProperty(name) : null;
            }
        });
        new YamlPropertySourceLoader()
                .load("receiver", new ClassPathResource("receiver.yaml", getClass()))
                .forEach(sources::addLast);
    }

    /** The receiver's own beans. They are internal: applications use {@link dev.eventreceipts.EventReceipts}. */
    public ApplicationContext context() {
        return context;
    }

    /** Answers the requests for the receiver's URLs. */
    public RequestRouter router() {
        return router;
    }

    /**
     * Checks that the webhook paths do not clash with other URLs. This runs before the web server starts, when the
     * application's mappings can be read without a dependency cycle.
     */
    @Override
    public void afterSingletonsInstantiated() {
        router.requireNoClash();
    }

    /** Notes that the host has started. The events of child contexts arrive here too, and are ignored. */
    @EventListener
    @Order(Ordered.LOWEST_PRECEDENCE)
    void startupCompleted(ApplicationReadyEvent event) {
        if (application.equals(event.getApplicationContext())) {
            hasCompletedStartup = true;
        }
    }

    /**
     * Starts the background work when the application first accepts traffic. Spring Boot publishes this event after all
     * runners and all listeners for {@code ApplicationReadyEvent}. This listener comes first, so that the readiness
     * probe succeeds only after the contracts that this instance declares have taken effect. An earlier event, from the
     * application itself or from a child context, is ignored because startup can still fail.
     */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void readinessChanged(AvailabilityChangeEvent<ReadinessState> event) {
        if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC && hasCompletedStartup && !hasBeenReady) {
            hasBeenReady = true;
            startIfReady();
        }
    }

    boolean hasBeenReady() {
        return hasBeenReady;
    }

    /** Whether the background work has ever started, so that this instance's contracts have taken effect. */
    boolean hasStarted() {
        return hasStarted;
    }

    private synchronized void startIfReady() {
        if (isRunning && hasBeenReady) {
            context.start();
            hasStarted = true;
        }
    }

    @Override
    public void start() {
        context.getBeanProvider(HostCheck.class).forEach(HostCheck::checkHost);
        // Makes the receiver stop before all other lifecycle beans, because handlers may need any of them. Within the
        // last phase, only a dependency gives Spring that order.
        for (String other : hostBeans.getBeanNamesForType(Lifecycle.class, false, false)) {
            if (!other.equals(BEAN_NAME)) {
                hostBeans.registerDependentBean(BeanFactoryUtils.transformedBeanName(other), BEAN_NAME);
            }
        }
        context.getBean(InProcessDeliveryService.class).allowWaits();
        isRunning = true;
        startIfReady();
    }

    /**
     * Stops the background work, and waits for running handlers, outgoing requests and jobs. Then it ends the waits in
     * {@code receive}, because listener containers stop next and wait for their threads. That must come last: stopping
     * is slow without a database, and meanwhile each exception would use up one of a message's deliveries.
     */
    @Override
    public synchronized void stop() {
        isRunning = false;
        context.stop();
        context.getBean(InProcessDeliveryService.class).endWaits();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public void close() {
        context.close();
    }
}
