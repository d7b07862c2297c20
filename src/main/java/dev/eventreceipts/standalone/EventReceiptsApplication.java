package dev.eventreceipts.standalone;

import dev.eventreceipts.autoconfigure.ReceiverContext;
import dev.eventreceipts.autoconfigure.SettingsBinder;
import dev.eventreceipts.core.trace.EventSpan;
import dev.eventreceipts.inbound.delivery.ProducerAuthentication;
import dev.eventreceipts.support.host.HostProperties;
import dev.eventreceipts.support.host.VitalThreadMonitor;
import io.micrometer.observation.ObservationPredicate;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import net.jpountz.util.Native;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementServerProperties;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.micrometer.tracing.opentelemetry.autoconfigure.SdkTracerProviderBuilderCustomizer;
import org.springframework.boot.tomcat.TomcatConnectorCustomizer;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.ConfigurableWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.servlet.FilterRegistration;
import org.springframework.boot.webmvc.error.ErrorController;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.http.server.observation.ServerRequestObservationContext;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.validation.Validator;
import org.springframework.web.HttpRequestHandler;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Runs the receiver as a standalone program. The program adds only this package and {@code application.yaml} to the
 * library.
 */
@SpringBootApplication(proxyBeanMethods = false)
public class EventReceiptsApplication implements WebMvcConfigurer {

    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT); // Some languages would write numbers with other digits.
        SpringApplication.run(EventReceiptsApplication.class, args);
    }

    EventReceiptsApplication(SettingsBinder settings, Environment environment) {
        ProgramChecks checks = new ProgramChecks(settings, environment);
        checks.run();
        try {
            if (checks.usesKafka()) {
                Native.load(); // In a nested jar, LZ4 would use sun.misc.Unsafe instead, and the JVM would warn.
            }
        } catch (LinkageError | UnsupportedOperationException _) {
            // LZ4 also works without its native code.
        }
    }

    /** Without credentials configured, the receiver and the actuator listen on this machine only. */
    @Bean
    WebServerFactoryCustomizer<ConfigurableWebServerFactory> listeningAddress(
            SettingsBinder settings, ServerProperties server, ObjectProvider<ManagementServerProperties> management) {
        if (settings.hasCredentials()) {
            return _ -> {};
        }
        InetAddress address = requireLoopback(settings, "server.address", server.getAddress());
        management.ifAvailable(actuator ->
                actuator.setAddress(requireLoopback(settings, "management.server.address", actuator.getAddress())));
        return factory -> factory.setAddress(address);
    }

    private static InetAddress requireLoopback(SettingsBinder settings, String key, @Nullable InetAddress address) {
        if (address != null && !address.isLoopbackAddress()) {
            throw settings.mistake(
                    key
                            + " must be 127.0.0.1 as long as no credentials are configured. To listen on other addresses, configure event-receipts.producers and event-receipts.operators");
        }
        return address == null ? InetAddress.getLoopbackAddress() : address;
    }

    /**
     * Lets only operators use the actuator, and lets the receiver answer all errors with problem details (RFC 9457).
     * The name of the bean matters: the actuator looks it up when it runs on a port of its own.
     */
    @Bean
    @FilterRegistration(
            order = -10_000,
            dispatcherTypes = {DispatcherType.REQUEST, DispatcherType.ERROR})
    Filter springSecurityFilterChain(ObjectProvider<ReceiverContext> receiver) {
        return (request, response, chain) -> {
            request.setCharacterEncoding(StandardCharsets.UTF_8);
            if (request.getDispatcherType() == DispatcherType.ERROR) {
                receiver.getObject().router().answer((HttpServletRequest) request, response);
            } else if (ProducerAuthentication.isPostToRoot((HttpServletRequest) request)) {
                receiver.getObject().router().answerPostToRoot((HttpServletRequest) request, response);
            } else {
                receiver.getObject().router().security().doFilter(request, response, chain);
            }
        };
    }

    /**
     * Replaces Spring Boot's error controller, which answers a direct request for {@code /error} with 500. The program
     * needs none, because {@link #springSecurityFilterChain} passes all errors to the receiver.
     */
    @Bean
    ErrorController noErrorController() {
        return new ErrorController() {};
    }

    /**
     * Keeps Spring MVC from looking for a validator, because the program has only the annotations of Bean Validation.
     */
    @Override
    public Validator getValidator() {
        return Validator.forInstanceOf(Void.class, (_, _) -> {});
    }

    @Bean("/")
    HttpRequestHandler home(SettingsBinder settings) {
        String console = settings.get(HostProperties.class).path() + "/console";
        return (request, response) -> response.sendRedirect(request.getContextPath() + console);
    }

    /**
     * Delays 100 Continue until the body is read, so that a client that waits for it can be rejected before it sends
     * its body (RFC 9110 section 10.1.1).
     */
    @Bean
    TomcatConnectorCustomizer continueWhenBodyIsRead() {
        return connector -> connector.setProperty("continueResponseTiming", "onRead");
    }

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> waitForSlowReaders() {
        return SlowReaderProtocol::install;
    }

    /**
     * Makes liveness fail if a thread that accepts or polls connections dies. Tomcat does not replace these threads,
     * and they can only be found by their names.
     */
    @Bean
    ApplicationListener<ApplicationReadyEvent> watchTomcat(ObjectProvider<ReceiverContext> receiver) {
        return _ -> Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("https?-.*-(Acceptor|Poller)"))
                .forEach(receiver.getObject().context().getBean(VitalThreadMonitor.class)::watch);
    }

    /**
     * Excludes two kinds of requests from Spring's metrics and traces: deliveries, which have their own, and polling,
     * such as probes and pages that refresh themselves.
     */
    @Bean
    static ObservationPredicate unobservedRequests(ObjectProvider<ReceiverContext> provider) {
        SingletonSupplier<ReceiverContext> receiver = SingletonSupplier.of(provider::getObject);
        return (_, context) -> !(context instanceof ServerRequestObservationContext server
                && server.getCarrier() != null
                && (receiver.obtain().router().isDelivery(server.getCarrier()) || isPolling(server.getCarrier())));
    }

    private static boolean isPolling(HttpServletRequest request) {
        return request.getRequestURI().startsWith(request.getContextPath() + "/actuator/")
                || (request.getMethod().equals("GET") && request.getHeader("HX-Request") != null);
    }

    /**
     * Turns off the spans for events if no span exporter is configured. Spans that are never exported would cost time,
     * and would show up as missing spans in the producer's trace.
     */
    @Bean
    static ObservationPredicate spansOnlyIfExported(ListableBeanFactory beans) {
        boolean isExported = exportsTraces(beans);
        return (name, _) -> isExported || !name.startsWith(EventSpan.PREFIX);
    }

    /**
     * Turns sampling off if there is no exporter. A sampled span becomes an exemplar in the metrics, and would refer to
     * a trace that was never stored.
     */
    @Bean
    static SdkTracerProviderBuilderCustomizer samplingOnlyIfExported(ListableBeanFactory beans) {
        return tracing -> {
            if (!exportsTraces(beans)) {
                tracing.setSampler(Sampler.alwaysOff());
            }
        };
    }

    private static boolean exportsTraces(ListableBeanFactory beans) {
        return beans.getBeanNamesForType(SpanExporter.class).length > 0;
    }
}
