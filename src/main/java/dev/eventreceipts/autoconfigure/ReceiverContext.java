package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.inbound.delivery.InProcessDeliveryService;
import dev.eventreceipts.inbound.delivery.ProducerAuthentication;
import dev.eventreceipts.inbound.delivery.WebhookPaths;
import dev.eventreceipts.support.host.BackgroundThread;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.HostProperties;
import dev.eventreceipts.support.security.ApplicationLogin;
import dev.eventreceipts.support.security.SessionFilter;
import dev.eventreceipts.support.web.BodyLimit;
import dev.eventreceipts.support.web.MalformedUrlHandler;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.BeanNameAware;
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
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.HttpHeaders;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.filter.CompositeFilter;
import org.springframework.web.filter.RequestContextFilter;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.NoHandlerFoundException;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/**
 * The running receiver. It has an application context and a {@link DispatcherServlet} of its own, as the actuator has
 * on its own port. Neither context sees the other's beans: the host keeps its Jackson, validation, error responses,
 * security, scheduler and JPA, and the receiver answers the same in every host.
 *
 * <p>Its background work starts when the host is ready, and pauses and stops with the host: the heartbeat with this
 * instance's declarations, the outbox, the Kafka consumers and all periodic tasks. A release that fails to start
 * therefore changes nothing. Requests are answered and recorded until it is closed, so also during the web server's
 * graceful shutdown.
 */
public final class ReceiverContext implements SmartLifecycle, SmartInitializingSingleton, BeanNameAware, AutoCloseable {

    private final AnnotationConfigServletWebApplicationContext context =
            new AnnotationConfigServletWebApplicationContext();
    private final DispatcherServlet endpoints = new DispatcherServlet(context) {
        /**
         * Throws without logging the path as the superclass does, because anybody could fill the application's log that
         * way.
         */
        @Override
        protected void noHandlerFound(HttpServletRequest request, HttpServletResponse response)
                throws NoHandlerFoundException {
            throw new NoHandlerFoundException(request.getMethod(), request.getRequestURI(), HttpHeaders.EMPTY);
        }
    };
    private final Filter malformedUrls = new MalformedUrlHandler();
    private final CompositeFilter security = new CompositeFilter();
    private final CompositeFilter securityOfHost = new CompositeFilter();
    private final ApplicationLogin applicationLogin;
    private final WebhookPaths webhookPaths;
    private final String servletPath;
    private final String path;

    /** The URL paths that the receiver answers, each with all paths below it. They are relative to the servlet path. */
    private final List<String> roots;

    private final ApplicationContext application;
    private final ConfigurableListableBeanFactory hostBeans;
    private String beanName = "";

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

        endpoints.setPublishEvents(false);
        endpoints.onApplicationEvent(new ContextRefreshedEvent(context));
        security.setFilters(List.of(
                malformedUrls,
                new BodyLimit(),
                new RequestContextFilter(),
                context.getBean(SessionFilter.class),
                context.getBean("springSecurityFilterChain", Filter.class)));
        applicationLogin = context.getBean(ApplicationLogin.class);
        securityOfHost.setFilters(
                List.of(malformedUrls, new BodyLimit(), new RequestContextFilter(), applicationLogin));
        String own = settings.get(HostProperties.class).path();
        servletPath = application
                .getEnvironment()
                .getProperty("spring.mvc.servlet.path", "")
                .replaceFirst("/$", "");
        path = servletPath + own;
        roots = own.isEmpty() ? findRoots() : List.of(own);
        webhookPaths = context.getBean(WebhookPaths.class);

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

    private List<String> findRoots() {
        return context.getBean(RequestMappingHandlerMapping.class).getHandlerMethods().keySet().stream()
                .flatMap(mapping -> mapping.getPatternValues().stream())
                .filter(pattern -> !pattern.equals("/error"))
                .map(pattern -> pattern.replaceFirst("(?<=.)/.*", ""))
                .distinct()
                .toList();
    }

    /** The receiver's own beans. They are internal: applications use {@link dev.eventreceipts.EventReceipts}. */
    public ApplicationContext context() {
        return context;
    }

    /** The prefix of the receiver's URLs, after the application's context path. */
    public String path() {
        return path;
    }

    /**
     * Checks that the webhook paths do not clash with other URLs. This runs before the web server starts, when the
     * application's mappings can be read without a dependency cycle.
     */
    @Override
    public void afterSingletonsInstantiated() {
        webhookPaths.requireNoClash(roots);
    }

    boolean owns(HttpServletRequest request) {
        String requested = pathBelowServlet(request);
        for (String root : roots) {
            if (requested.startsWith(root)
                    && (requested.length() == root.length() || requested.charAt(root.length()) == '/')) {
                return true;
            }
        }
        return webhookPaths.resolveAlias(requested) != null;
    }

    /**
     * Returns the request's path after the context path and the servlet path, or an empty string if the request is for
     * another servlet.
     */
    private String pathBelowServlet(HttpServletRequest request) {
        String uri =
                Objects.toString(request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI), request.getRequestURI());
        int start = request.getContextPath().length();
        return uri.startsWith(servletPath, start) ? uri.substring(start + servletPath.length()) : "";
    }

    /** Whether a request, as the application's filters see it, is a delivery. */
    public boolean isDelivery(HttpServletRequest request) {
        return owns(request) && ProducerAuthentication.isDelivery(below(request));
    }

    private HttpServletRequest below(HttpServletRequest request) {
        String contextPath = request.getContextPath() + path;
        String alias = webhookPaths.resolveAlias(pathBelowServlet(request));
        return new BelowPath(request, contextPath, alias == null ? request.getRequestURI() : contextPath + alias);
    }

    /** Answers a request for one of the receiver's URLs, or the error dispatch of any request. */
    public void answer(HttpServletRequest request, ServletResponse response) throws IOException, ServletException {
        request.setCharacterEncoding(StandardCharsets.UTF_8); // Spring MVC fails on an unknown charset
        HttpServletRequest below = below(request);
        if (needsOperator(below)) {
            (applicationLogin.appliesTo(below) ? securityOfHost : security)
                    .doFilter(below, response, endpoints::service);
        } else {
            malformedUrls.doFilter(below, response, endpoints::service);
        }
    }

    /**
     * Answers a {@code POST} to the application's root as if it had been sent to the receiver's base path. The response
     * tells the sender which URL accepts events.
     */
    public void answerPostToRoot(HttpServletRequest request, ServletResponse response)
            throws IOException, ServletException {
        String contextPath = request.getContextPath() + path;
        malformedUrls.doFilter(new BelowPath(request, contextPath, contextPath + "/"), response, endpoints::service);
    }

    /** Whether a request for one of the receiver's URLs must first pass the application's security. */
    boolean needsLoginOfHost(HttpServletRequest request) {
        HttpServletRequest below = below(request);
        return needsOperator(below) && applicationLogin.appliesTo(below);
    }

    private static boolean needsOperator(HttpServletRequest below) {
        return !ProducerAuthentication.isDelivery(below) && below.getDispatcherType() != DispatcherType.ERROR;
    }

    /** The filter that admits only operators. A host may also apply it to its own URLs. */
    public Filter security() {
        return security;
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

    /** Ends the waits in {@code receive} before listener containers stop, because those wait for their threads. */
    @EventListener
    void shutdownBegan(ContextClosedEvent event) {
        if (application.equals(event.getApplicationContext()) && context.isActive()) {
            context.getBean(InProcessDeliveryService.class).beginShutdown();
        }
    }

    private synchronized void startIfReady() {
        if (isRunning && hasBeenReady) {
            context.start();
            hasStarted = true;
        }
    }

    @Override
    public void setBeanName(String name) {
        beanName = name;
    }

    @Override
    public void start() {
        // Makes the receiver stop before all other lifecycle beans, because handlers may need any of them. Within the
        // last phase, only a dependency gives Spring that order.
        for (String other : hostBeans.getBeanNamesForType(Lifecycle.class, false, false)) {
            if (!other.equals(beanName)) {
                hostBeans.registerDependentBean(BeanFactoryUtils.transformedBeanName(other), beanName);
            }
        }
        isRunning = true;
        startIfReady();
    }

    /** Stops the background work, and waits for running handlers, outgoing requests and jobs. */
    @Override
    public synchronized void stop() {
        isRunning = false;
        context.stop();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public void close() {
        context.close();
    }

    /**
     * Makes {@code event-receipts.path} a part of the context path, which all mappings, links and redirects respect.
     * Drops a trailing slash, for security and mappings alike: providers follow no redirect, and some never send a
     * webhook again.
     */
    private static final class BelowPath extends HttpServletRequestWrapper {

        private final String contextPath;
        private final String requestUri;

        BelowPath(HttpServletRequest request, String contextPath, String requestUri) {
            super(request);
            this.contextPath = contextPath;
            this.requestUri = requestUri;
        }

        @Override
        public String getContextPath() {
            return contextPath;
        }

        /**
         * Hides the original path, which may be malformed. Spring MVC would decode it while writing an error response.
         */
        @Override
        public @Nullable Object getAttribute(String name) {
            return name.equals(RequestDispatcher.FORWARD_REQUEST_URI) ? null : super.getAttribute(name);
        }

        @Override
        public String getServletPath() {
            return "";
        }

        @Override
        public String getRequestURI() {
            String uri = getDispatcherType() == DispatcherType.ERROR ? contextPath + "/error" : requestUri;
            String withoutSlash = uri.endsWith("/") && !uri.endsWith("//") ? uri.substring(0, uri.length() - 1) : uri;
            return withoutSlash.equals(contextPath) ? contextPath + "/" : withoutSlash;
        }
    }
}
