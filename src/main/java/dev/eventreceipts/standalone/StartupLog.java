package dev.eventreceipts.standalone;

import dev.eventreceipts.autoconfigure.EventReceipts;
import dev.eventreceipts.cloudevent.CloudEventReader;
import dev.eventreceipts.cloudevent.EventRules.Boundary;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractFiles;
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
class StartupLog {

    private static final Logger LOG = LoggerFactory.getLogger(StartupLog.class);

    private static final String SOURCES = "receiver.boundary.sources";

    private final Environment environment;
    private final SecurityProperties security;
    private final JdbcConnectionDetails database;
    private final Boundary boundary;
    private final ContractFiles contracts;
    private final ContractFiles.TargetNames targets;

    StartupLog(Environment environment, JdbcConnectionDetails database, EventReceipts receiver) {
        this.environment = environment;
        this.database = database;
        this.security = receiver.context().getBean(SecurityProperties.class);
        this.boundary = receiver.context().getBean(CloudEventReader.class).boundary();
        this.targets = receiver.context().getBean(ContractFiles.TargetNames.class);
        this.contracts = receiver.context().getBean(ContractFiles.class);
    }

    @EventListener
    void ready(ApplicationReadyEvent event) {
        if (!(event.getApplicationContext() instanceof ServletWebServerApplicationContext context
                && context.getWebServer() instanceof TomcatWebServer server)) {
            return;
        }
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
        warnAboutMistakes();
    }

    private void warnAboutMistakes() {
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
        targets.names().stream()
                .filter(name ->
                        contracts.current().all().stream().noneMatch(contract -> name.equals(contract.deliverTo())))
                .forEach(name ->
                        LOG.warn("The target {} gets no events. Add \"deliver-to: {}\" to a contract", name, name));
        if (security.hasCredentials() && security.operators().isEmpty()) {
            LOG.warn("Nobody can open the console or query receipts. Configure receiver.operators");
        }
        if (!contracts.isSample()
                && security.producers().isEmpty()
                && !Binder.get(environment)
                        .bind(SOURCES, Bindable.listOf(String.class))
                        .isBound()) {
            LOG.warn(
                    "{} is not configured. Events are refused unless their source begins with {}",
                    SOURCES,
                    String.join(" or ", boundary.sources()));
        }
    }

    private static String address(Connector connector, String path) {
        String host = connector.getProperty("address") instanceof InetAddress address ? address.getHostAddress() : "*";
        return "%s://%s:%s%s"
                .formatted(
                        connector.getScheme(),
                        host.contains(":") ? "[" + host + "]" : host,
                        connector.getLocalPort(),
                        path);
    }
}
