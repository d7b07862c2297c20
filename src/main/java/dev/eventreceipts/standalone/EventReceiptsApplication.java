package dev.eventreceipts.standalone;

import dev.eventreceipts.autoconfigure.ReceiverContext;
import dev.eventreceipts.autoconfigure.Settings;
import dev.eventreceipts.host.HostProperties;
import dev.eventreceipts.host.VitalThreads;
import dev.eventreceipts.security.ProducerAuthentication;
import dev.eventreceipts.security.SecurityProperties;
import io.micrometer.observation.ObservationPredicate;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.springframework.beans.PropertyMatches;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.boot.tomcat.TomcatConnectorCustomizer;
import org.springframework.boot.web.server.ConfigurableWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.servlet.FilterRegistration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.http.server.observation.ServerRequestObservationContext;
import org.springframework.validation.Validator;
import org.springframework.web.HttpRequestHandler;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** The receiver as a program. This package and {@code application.yaml} are all that it has beyond the library. */
@SpringBootApplication(proxyBeanMethods = false)
public class EventReceiptsApplication implements WebMvcConfigurer {

    /** Has the one name that top-level keys are compared with. */
    private record TopLevel(String eventReceipts) {}

    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT); // some languages write numbers with other digits
        SpringApplication.run(EventReceiptsApplication.class, args);
    }

    /** The configuration file is the receiver's alone, so a key that resembles one of its settings is a mistake. */
    EventReceiptsApplication(Settings settings, Environment environment) {
        settings.keys().filter(key -> !settings.isKnown(key)).forEach(key -> {
            ConfigurationPropertyName first = key.chop(1);
            if (settings.isKnown(ConfigurationPropertyName.of("event-receipts").append(first))) {
                throw settings.mistake(first + " belongs below event-receipts. Check the indentation");
            }
            if (key.getNumberOfElements() > 2 && settings.isKnown(key.subName(1).chop(2))) {
                throw settings.mistake(key.chop(2) + " belongs at the top level. Check the indentation");
            }
            if (PropertyMatches.forField(first.toString(), TopLevel.class).getPossibleMatches().length > 0) {
                throw settings.mistake(
                        first + " is not a setting. The settings of this program begin with event-receipts");
            }
        });
        String database = environment.getProperty("spring.datasource.url", "");
        if (database.matches("(?i)jdbc:h2:(.*mem:|(?!.*;WRITE_DELAY=0(;|$))).*")) {
            throw new FailureAnalyzedException(
                    "This H2 database would lose events that were acknowledged.",
                    "Use a file with WRITE_DELAY=0 in spring.datasource.url, as in jdbc:h2:file:./data/receiver;WRITE_DELAY=0");
        }
    }

    /** Without credentials configured, the receiver listens on this machine only. */
    @Bean
    WebServerFactoryCustomizer<ConfigurableWebServerFactory> listeningAddress(
            Settings settings, ServerProperties server) {
        boolean open = !settings.get(SecurityProperties.class).hasCredentials();
        InetAddress address = server.getAddress();
        if (open && address != null && !address.isLoopbackAddress()) {
            throw settings.mistake(
                    "server.address must be 127.0.0.1 as long as no credentials are configured. To listen on other addresses, configure event-receipts.producers and event-receipts.operators");
        }
        return factory -> factory.setAddress(open && address == null ? InetAddress.getLoopbackAddress() : address);
    }

    /**
     * The actuator is for operators, and every error is a problem. By this name, the actuator finds it for a port of
     * its own.
     */
    @Bean
    @FilterRegistration(
            order = -10_000,
            dispatcherTypes = {DispatcherType.REQUEST, DispatcherType.ERROR})
    Filter springSecurityFilterChain(ObjectProvider<ReceiverContext> receiver) {
        return (request, response, chain) -> {
            request.setCharacterEncoding(StandardCharsets.UTF_8);
            if (request.getDispatcherType() == DispatcherType.ERROR) {
                receiver.getObject().answer((HttpServletRequest) request, response);
            } else {
                receiver.getObject().security().doFilter(request, response, chain);
            }
        };
    }

    /** The default would start Hibernate Validator, of which springdoc needs only the annotations. */
    @Override
    public Validator getValidator() {
        return Validator.forInstanceOf(Void.class, (value, errors) -> {});
    }

    @Bean("/")
    HttpRequestHandler home(Settings settings) {
        String console = settings.get(HostProperties.class).path() + "/console";
        return (request, response) -> response.sendRedirect(request.getContextPath() + console);
    }

    /** A sender that waits for 100 Continue is refused before it sends its body (RFC 9110 section 10.1.1). */
    @Bean
    TomcatConnectorCustomizer continueWhenBodyIsRead() {
        return connector -> connector.setProperty("continueResponseTiming", "onRead");
    }

    /** Tomcat does not replace the threads that accept and poll connections, and tells them only by their names. */
    @Bean
    ApplicationListener<ApplicationReadyEvent> watchTomcat(ObjectProvider<ReceiverContext> receiver) {
        return ready -> Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("https?-.*-(Acceptor|Poller)"))
                .forEach(receiver.getObject().context().getBean(VitalThreads.class)::watch);
    }

    /** Deliveries have metrics of their own. */
    @Bean
    static ObservationPredicate unobservedDeliveries() {
        return (name, context) -> !(context instanceof ServerRequestObservationContext server
                && server.getCarrier() != null
                && ProducerAuthentication.isDelivery(server.getCarrier()));
    }
}
