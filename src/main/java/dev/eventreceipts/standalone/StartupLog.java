package dev.eventreceipts.standalone;

import dev.eventreceipts.autoconfigure.EventReceipts;
import dev.eventreceipts.cloudevent.CloudEventReader;
import dev.eventreceipts.cloudevent.EventRules.Boundary;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.ContractFiles.TargetNames;
import dev.eventreceipts.security.SecurityProperties;
import java.net.InetAddress;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.catalina.connector.Connector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.servlet.context.ServletWebServerApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Logs one line when the receiver is ready: where it listens, to whom, and what it accepts and records. */
@Component
record StartupLog(Environment environment, JdbcConnectionDetails database, EventReceipts receiver) {

    private static final Logger LOG = LoggerFactory.getLogger(StartupLog.class);

    private static final String SOURCES = "receiver.boundary.sources";

    @EventListener
    void ready(ApplicationReadyEvent event) {
        if (!(event.getApplicationContext() instanceof ServletWebServerApplicationContext context
                && context.getWebServer() instanceof TomcatWebServer server)) {
            return;
        }
        SecurityProperties security = receiver.context().getBean(SecurityProperties.class);
        Boundary boundary = receiver.context().getBean(CloudEventReader.class).boundary();
        ContractFiles contracts = receiver.context().getBean(ContractFiles.class);
        LOG.info(
                "Event Receipts {} listens on {} {}. Database: {}. Boundary {}: {}. Contracts: {} from {}",
                environment.getProperty("spring.application.version", "(development)"),
                address(server.getTomcat().getConnector(), environment.getProperty("server.servlet.context-path", "")),
                security.hasCredentials()
                        ? "with credentials"
                        : "for this machine only, because no credentials are configured",
                database.getJdbcUrl().replaceFirst("[;?].*", ""), // parameters may be secrets
                boundary.name(),
                String.join(", ", boundary.sources()),
                contracts.current().all().stream().map(ConsumerContract::id).collect(Collectors.joining(", ")),
                contracts.origin());
        warnAboutMistakes(security, boundary, contracts);
    }

    private void warnAboutMistakes(SecurityProperties security, Boundary boundary, ContractFiles contracts) {
        Set<String> sources = new TreeSet<>(boundary.sources());
        for (SecurityProperties.Producer producer : security.producers()) {
            if (producer.webhook() == null) {
                sources.addAll(producer.sources());
            } else {
                sources.removeAll(producer.sources());
            }
        }
        sources.stream()
                .filter(source -> source.matches("urn:[^:]+|\\w+://[^/#]+|.+\\*"))
                .forEach(source -> LOG.warn(
                        "The source \"{}\" matches only itself. To accept all sources below it, write \"{}{}\"",
                        source,
                        source.replaceFirst("[:/]?\\*$", ""),
                        source.startsWith("urn:") ? ":" : "/"));
        for (String name : receiver.context().getBean(TargetNames.class).names()) {
            if (contracts.current().all().stream().noneMatch(contract -> name.equals(contract.deliverTo()))) {
                LOG.warn("The target {} gets no events. Add \"deliver-to: {}\" to a contract", name, name);
            }
        }
        if (security.hasCredentials() && security.operators().isEmpty()) {
            LOG.warn("Nobody can open the console or query receipts. Configure receiver.operators");
        }
        var configured = Binder.get(environment).bind(SOURCES, Bindable.listOf(String.class));
        if (!contracts.isSample() && security.producers().isEmpty() && !configured.isBound()) {
            String allowed = String.join(" or ", boundary.sources());
            LOG.warn("{} is not configured. Events are refused unless their source begins with {}", SOURCES, allowed);
        }
    }

    private static String address(Connector connector, String path) {
        String host = connector.getProperty("address") instanceof InetAddress address ? address.getHostAddress() : "*";
        String authority = (host.contains(":") ? "[" + host + "]" : host) + ":" + connector.getLocalPort();
        return connector.getScheme() + "://" + authority + path;
    }
}
