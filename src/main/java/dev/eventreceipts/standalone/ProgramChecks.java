package dev.eventreceipts.standalone;

import dev.eventreceipts.autoconfigure.SettingsBinder;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.outbound.sender.TargetProperties;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Startup checks that apply only to the standalone program. They reject configurations that the library has to tolerate
 * when it runs inside a user's application.
 */
final class ProgramChecks {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.-]+}");

    private final SettingsBinder settings;
    private final Environment environment;

    ProgramChecks(SettingsBinder settings, Environment environment) {
        this.settings = settings;
        this.environment = environment;
    }

    /** @throws InvalidSetupException for the first mistake */
    void run() {
        requireResolvedDatabaseSettings();
        requirePostgresInImage();
        requireJdbcUrl();
        requireDurableH2();
        requireBrokersForTopics();
    }

    /** Spring Boot would pass an unresolved placeholder to the database as it is. */
    private void requireResolvedDatabaseSettings() {
        for (String key :
                List.of("spring.datasource.url", "spring.datasource.username", "spring.datasource.password")) {
            // Environment.getProperty would throw an exception that quotes the whole value.
            Matcher placeholder = PLACEHOLDER.matcher(
                    Binder.get(environment).bind(key, String.class).orElse(""));
            // A part of a random password may look like a placeholder.
            if (key.endsWith("password") ? placeholder.matches() : placeholder.find()) {
                throw new InvalidSetupException(
                        "%s has the placeholder %s, which is not set.".formatted(key, placeholder.group()),
                        "Set the variable, and restart the application.");
            }
        }
    }

    /** Rejects the form {@code postgres://user:password@host}, which JDBC does not support, without quoting it. */
    private void requireJdbcUrl() {
        String url = environment.getProperty("spring.datasource.url", "");
        boolean hasUserBeforeHost = url.matches("[\\w:]+//([^/]*|[^=]*)@.*");
        if (!url.startsWith("jdbc:") || hasUserBeforeHost) {
            throw new InvalidSetupException(
                    "spring.datasource.url must be a JDBC URL, without a user or a password before the host.",
                    "Use a URL such as jdbc:postgresql://db.example/receipts, and set spring.datasource.username and spring.datasource.password.");
        }
    }

    /**
     * Requires PostgreSQL in the container image. With a misspelt variable, each container would record events in its
     * own H2 database, and lose them on exit.
     */
    private void requirePostgresInImage() {
        if (environment.getProperty("standalone.image", Boolean.class, false)
                && !environment.getProperty("spring.datasource.url", "").startsWith("jdbc:postgresql:")) {
            throw new InvalidSetupException(
                    "The image needs the URL of a PostgreSQL database. Events in an embedded one would be lost with the container.",
                    "Set SPRING_DATASOURCE_URL or spring.datasource.url, as in jdbc:postgresql://db.example/receipts");
        }
    }

    private void requireDurableH2() {
        String url = environment.getProperty("spring.datasource.url", "");
        boolean isInMemory = url.matches("(?i).*mem:.*");
        boolean writesEachCommit = url.matches("(?i).*;WRITE_DELAY=0(;.*)?");
        if (url.matches("(?i)jdbc:h2:.*") && (isInMemory || !writesEachCommit)) {
            throw new InvalidSetupException(
                    "This H2 database would lose events that were acknowledged.",
                    "Use a file with WRITE_DELAY=0 in spring.datasource.url, as in jdbc:h2:file:./data/receiver;WRITE_DELAY=0");
        }
    }

    /**
     * Requires the brokers' addresses if a topic is configured. The program always contains Kafka's client, which would
     * wait for a broker on localhost.
     */
    private void requireBrokersForTopics() {
        var brokers = Binder.get(environment).bind("spring.kafka.bootstrap-servers", String[].class);
        if (usesKafka() && !brokers.isBound()) {
            throw ProducerProperties.Topic.missingKafka();
        }
    }

    boolean usesKafka() {
        return !settings.get(ProducerProperties.class).topics().isEmpty()
                || settings.get(TargetProperties.class).hasTopic();
    }
}
