package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpHeaders;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.validation.Validator;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** What is open, and what is logged at startup, when settings are missing or wrong. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ApplicationStartIntegrationTests {

    private static final String PAID = ReceiverClient.data(1, "paid");
    private static final String TRIAL = "H2, the database for trials";

    @EnableAutoConfiguration(
            exclude = {HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class})
    static class Application implements WebMvcConfigurer {

        /** No request is validated here, and starting Hibernate Validator takes time. */
        @Override
        public Validator getValidator() {
            return Validator.forInstanceOf(Void.class, (value, errors) -> {});
        }
    }

    @EnableAutoConfiguration
    static class TwoDatabases {

        @Bean
        DataSource orders() {
            return new DriverManagerDataSource("jdbc:h2:mem:");
        }

        @Bean
        DataSource reports() {
            return new DriverManagerDataSource("jdbc:h2:mem:");
        }
    }

    /** These requests look like those that a bare {@code proxy_pass} of nginx forwards. */
    @Test
    void applicationWithoutCredentialsTrustsNoLocalRequest(CapturedOutput log) {
        try (var application = startApplication()) {
            ReceiverClient stranger = client(application);

            assertThat(stranger.get("/events.jsonl").status()).isEqualTo(401);
            assertThat(stranger.post("/replays", Map.of(), "{}").status()).isEqualTo(401);
            assertThat(stranger.get("/console").headers().get("Location")).endsWith("/console/login");
            Response delivery = stranger.binary(ReceiverClient.newId(), PAID);
            assertThat(delivery.status()).isEqualTo(401);
            assertThat(delivery.at("/detail")).contains("event-receipts.producers", "event-receipts.trust-localhost");

            assertThat(stranger.as(generatedLogin(log)).get("/consumers").text())
                    .contains("\"items\":[]");
            assertThat(log)
                    .contains("/event-receipts/events. Console: http://localhost:", "Contracts: none")
                    .contains("Every delivery is rejected with 401", "There is no contract", TRIAL);
        }
    }

    @Test
    void generatedPasswordWorksOnlyOnThisMachine(CapturedOutput log) {
        try (var application = startApplication()) {
            ReceiverClient operator = client(application).as(generatedLogin(log));

            assertThat(operator.get("/consumers").status()).isEqualTo(200);
            Response remote = operator.send(operator.request("/consumers")
                    .header("X-Forwarded-For", "203.0.113.9")
                    .build());
            assertThat(remote.status()).isEqualTo(401);
            assertThat(List.of(remote.at("/detail"), log.getAll()))
                    .allSatisfy(text ->
                            assertThat(text).contains("only on localhost", "event-receipts.operators.<name>.password"));
        }
    }

    @Test
    void strangerBehindAProxyLocksOutOnlyTheirOwnAddress() {
        try (var application = startApplication(
                "event-receipts.operators.ada.password=" + BCrypt.hashpw("right", BCrypt.gensalt(4)))) {
            BiFunction<String, String, Integer> logIn = (forwardedFor, password) -> {
                ReceiverClient ada = client(application).asOperator("ada", password);
                return ada.send(ada.request("/consumers")
                                .header("X-Forwarded-For", forwardedFor)
                                .build())
                        .status();
            };

            assertThat(IntStream.range(0, 30).mapToObj(i -> logIn.apply("10.0.0." + i + ", 192.0.2.1", "guess")))
                    .containsOnly(401, 429)
                    .contains(429);
            assertThat(logIn.apply("192.0.2.2", "right")).isEqualTo(200);

            // A proxy that passes on forged addresses has a limit as a whole.
            assertThat(IntStream.range(0, 250).mapToObj(i -> logIn.apply("198.51.100." + i, "guess")))
                    .contains(429);
        }
    }

    @Test
    void applicationHasNeitherTheSampleContractNorItsBoundary(CapturedOutput log) {
        try (var application = startApplication("event-receipts.trust-localhost=true")) {
            ReceiverClient receiver = client(application);
            Map<String, String> headers = ReceiverClient.headers(ReceiverClient.newId());
            assertThat(receiver.post("/events", headers, PAID).reason()).isEqualTo("type-not-in-contract");
            headers.put("ce-source", "urn:elsewhere");
            assertThat(receiver.post("/events", headers, PAID).reason()).isEqualTo("type-not-in-contract");
            assertThat(receiver.get("/console").text()).contains("No consumer subscribes to");

            headers.put("X-Forwarded-For", "203.0.113.9");
            assertThat(receiver.post("/events", headers, PAID).status()).isEqualTo(403);
            assertThat(log).contains("event-receipts.trust-localhost lets").doesNotContain("generated password", TRIAL);
        }
    }

    @Test
    void programWithProducersGeneratesAPasswordAndWarnsOfTheTrialDatabase(CapturedOutput log) {
        try (var program = RunningReceiver.start(
                OnH2.Database.newDatabase(), "--event-receipts.producers.github.secrets=7c1e5b0d94a3f2688e41d7b6")) {
            ReceiverClient stranger = program.client();
            assertThat(stranger.get("/receipts").status()).isEqualTo(401);
            assertThat(stranger.post("/webhooks/github/", Map.of(), "{}").at("/detail"))
                    .startsWith("Webhook of github");
            assertThat(stranger.get("/console/login").text()).contains(TRIAL);
            assertThat(log).contains(TRIAL, "Only the sample contract", ":" + program.port() + "/webhooks/github");

            Response replay = stranger.as(generatedLogin(log)).postJson("/replays", "{\"rejections\": {}}");
            assertThat(replay.status()).isEqualTo(202);
        }
    }

    @Test
    void twoDataSourcesNeedAPrimaryOne() {
        var application = new SpringApplicationBuilder(TwoDatabases.class)
                .properties("spring.config.name=none", "server.port=0", "logging.level.root=warn")
                .properties("logging.level.dev.eventreceipts=info");

        assertThatThrownBy(application::run).hasMessageContainingAll("orders, reports", "@Primary", "@Qualifier");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://127.0.0.1:1/db?password=s3cret       | jdbc:postgresql://127.0.0.1:1/db | refused
            jdbc:postgresql://db.invalid/db?password=s3cret        | The host is unknown              | host and the port
            jdbc:postgresql://localhost?sslpassword=s3cret         | jdbc:postgresql://localhost      | spring.datasource.url
            jdbc:postgresql://ada:s3cret@localhost:1/db            | must be a JDBC URL               | spring.datasource.password
            postgres://ada:s3cret@localhost/db                     | must be a JDBC URL               | jdbc:postgresql://
            jdbc:postgresql://${UNSET_HOST}/db?password=s3cret     | spring.datasource.url            | ${UNSET_HOST}
            """)
    void programExplainsAnUnusableDatabaseUrl(String url, String problem, String detail, CapturedOutput log) {
        assertThat(failToStart(log, url)).contains(problem, detail);
    }

    /** After a semicolon, the parameter is part of the database's name, which PostgreSQL quotes. */
    @ParameterizedTest
    @CsvSource({"missing?sslpassword=s3cret, does not exist", "missing;password=s3cret, /missing"})
    void programExplainsAMissingDatabase(String name, String problem, CapturedOutput log) {
        String url = PostgresServer.newDatabase().replaceFirst("(//[^/]+/).*", "$1") + name;

        assertThat(failToStart(log, url)).contains(problem, "Create the database");
    }

    @Test
    void programExplainsAWrongDatabasePassword(@TempDir Path directory, CapturedOutput log) throws SQLException {
        String url = h2UrlIn(directory);
        DriverManager.getConnection(url, "receiver", "another").close();

        assertThat(failToStart(log, url, "--spring.datasource.password=s3cret"))
                .contains("Wrong user name or password", "spring.datasource.password");
    }

    @Test
    void programExplainsALockedH2File(@TempDir Path directory, CapturedOutput log) throws IOException {
        try (var file = FileChannel.open(
                directory.resolve("receiver.mv.db"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.lock();

            assertThat(failToStart(log, h2UrlIn(directory))).contains("already in use", "Stop the other");
        }
    }

    @Test
    void programExplainsAnUnresolvedDatabasePassword(@TempDir Path directory, CapturedOutput log) {
        assertThat(failToStart(log, h2UrlIn(directory), "--spring.datasource.password=${UNSET_PASSWORD}"))
                .contains("spring.datasource.password", "${UNSET_PASSWORD}");
    }

    private static String h2UrlIn(Path directory) {
        return "jdbc:h2:file:" + directory.resolve("receiver") + ";MODE=PostgreSQL;WRITE_DELAY=0";
    }

    /** Returns the program's log, which must be one failure analysis without a stack trace or the secret. */
    private static String failToStart(CapturedOutput log, String url, String... settings) {
        assertThatThrownBy(() -> RunningReceiver.start(url, settings).close());
        assertThat(log).containsOnlyOnce("APPLICATION FAILED TO START").doesNotContain("\tat ", "hibernate", "s3cret");
        return log.getAll();
    }

    /** Without {@code application.yaml}, which belongs to the program. */
    private static ConfigurableApplicationContext startApplication(String... settings) {
        return new SpringApplicationBuilder(Application.class)
                .properties("spring.config.name=none", "server.port=0")
                .properties("logging.level.root=warn", "logging.level.dev.eventreceipts=info")
                .properties("spring.datasource.url=" + OnH2.Database.newDatabase())
                .properties(settings)
                .run();
    }

    private static ReceiverClient client(ConfigurableApplicationContext application) {
        int port = application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        return new ReceiverClient(port).below("/event-receipts");
    }

    private static String generatedLogin(CapturedOutput log) {
        Matcher line =
                Pattern.compile("as (\\S+) with the generated password (\\S+)").matcher(log);
        assertThat(line.find()).isTrue();
        return "Basic " + HttpHeaders.encodeBasicAuth(line.group(1), line.group(2), null);
    }
}
