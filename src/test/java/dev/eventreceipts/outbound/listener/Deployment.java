package dev.eventreceipts.outbound.listener;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.autoconfigure.ReceiverContext;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.crypto.bcrypt.BCrypt;
import org.springframework.util.function.ThrowingConsumer;
import org.springframework.validation.Validator;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** A running application with some listeners for Stripe. Several may share a database, as in a rollout. */
public final class Deployment implements AutoCloseable {

    private static final String SECRET = "whsec_made-up-for-this-test";

    private final ConfigurableApplicationContext application;
    private final int port;

    @EnableAutoConfiguration(exclude = DataJpaRepositoriesAutoConfiguration.class)
    static class Application implements WebMvcConfigurer {

        /** No request is validated here, and starting Hibernate Validator takes time. */
        @Override
        public Validator getValidator() {
            return Validator.forInstanceOf(Void.class, (value, errors) -> {});
        }
    }

    /** @param database from {@link PostgresServer#newDatabase} */
    public Deployment(String database, Class<?> listeners, String... settings) {
        this(configure(database, listeners, settings).run());
    }

    private Deployment(ConfigurableApplicationContext application) {
        this.application = application;
        this.port = application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /** @param beforeReady runs as the application's last step before it is ready, and may throw to fail its startup */
    static Deployment start(String database, Class<?> listeners, ThrowingConsumer<Deployment> beforeReady) {
        ApplicationListener<ApplicationEvent> lastStep = event -> {
            if (event instanceof ApplicationReadyEvent ready
                    && ready.getApplicationContext().getParent() == null) {
                beforeReady.accept(new Deployment(ready.getApplicationContext()));
            }
        };
        return new Deployment(configure(database, listeners).listeners(lastStep).run());
    }

    private static SpringApplicationBuilder configure(String database, Class<?> listeners, String... settings) {
        return new SpringApplicationBuilder(Application.class, listeners)
                .properties(
                        "spring.config.name=none",
                        "spring.main.banner-mode=off",
                        "server.port=0",
                        "logging.level.root=warn",
                        "logging.level.dev.eventreceipts=info",
                        "spring.datasource.url=" + database,
                        "spring.jpa.open-in-view=false",
                        "spring.jpa.properties.jakarta.persistence.validation.mode=none",
                        "event-receipts.producers.stripe.secrets=" + SECRET,
                        "event-receipts.operators.ada.role=admin",
                        "event-receipts.operators.ada.password=" + BCrypt.hashpw("secret", BCrypt.gensalt(4)))
                .properties(settings);
    }

    ConfigurableApplicationContext application() {
        return application;
    }

    public ReceiverClient operator() {
        return new ReceiverClient(port).below("/event-receipts").asOperator("ada", "secret");
    }

    public ReceiverClient.Response send(String body) throws GeneralSecurityException {
        long time = Instant.now().getEpochSecond();
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        String signature = HexFormat.of().formatHex(mac.doFinal((time + "." + body).getBytes(UTF_8)));
        var headers = Map.of("Content-Type", "application/json", "Stripe-Signature", "t=" + time + ",v1=" + signature);
        return new ReceiverClient(port).post("/event-receipts/webhooks/stripe", headers, body);
    }

    /** Starts a replay of all stored events that the consumer has not processed. */
    void replay(String consumer) {
        String body = "{\"events\": {\"consumer\": \"%s\"}}".formatted(consumer);
        operator().postJson("/replays", body);
    }

    /** Logs in to the console, with a browser that has no scripts. */
    HtmlPage open(WebClient browser, String path) throws IOException {
        String console = "http://127.0.0.1:" + port + "/event-receipts/console";
        HtmlPage login = browser.getPage(console + "/login");
        login.<HtmlInput>getElementByName("username").setValue("ada");
        login.<HtmlInput>getElementByName("password").setValue("secret");
        login.<HtmlButton>querySelector("main button").click();
        return browser.getPage(console + path);
    }

    public JdbcTemplate database() {
        return application.getBean(JdbcTemplate.class);
    }

    /** A bean of the receiver's own context. */
    public <T> T bean(Class<T> type) {
        return application.getBean(ReceiverContext.class).context().getBean(type);
    }

    @Override
    public void close() {
        application.close();
    }
}
