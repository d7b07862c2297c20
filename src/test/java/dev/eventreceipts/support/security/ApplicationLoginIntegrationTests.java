package dev.eventreceipts.support.security;

import static dev.eventreceipts.support.security.Browser.click;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import jakarta.servlet.Filter;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.htmlunit.Page;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.validation.Validator;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

/** An application with its own form for the login, CSRF tokens, rules and Spring Session. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ApplicationLoginIntegrationTests {

    private static final String PATH = "/event-receipts";

    private static ConfigurableApplicationContext application;
    private static ReceiverClient receiver;
    private static String console;

    private final Browser browser = new Browser();

    @EnableAutoConfiguration(
            exclude = {DataJpaRepositoriesAutoConfiguration.class, HibernateJpaAutoConfiguration.class})
    @EnableWebSecurity
    static class Application implements WebMvcConfigurer {

        private final Map<String, Session> sessions = new ConcurrentHashMap<>();

        @Bean
        SecurityFilterChain rules(HttpSecurity http) {
            return http.authorizeHttpRequests(requests -> requests.requestMatchers(PATH + "/console/activity")
                            .hasRole("ADMIN")
                            .requestMatchers(PATH + "/**")
                            .permitAll()
                            .anyRequest()
                            .authenticated())
                    .formLogin(Customizer.withDefaults())
                    .build();
        }

        @Bean
        UserDetailsService users() {
            return new InMemoryUserDetailsManager(user("alice", "ADMIN"), user("sam", "SUPPORT"), user("carl", "ACT"));
        }

        private static UserDetails user(String name, String role) {
            return User.withUsername(name)
                    .password("{noop}" + name + "-password")
                    .roles(role)
                    .build();
        }

        /** Where Spring Boot's starter would put it. */
        @Bean
        FilterRegistrationBean<Filter> securityFilter(@Qualifier("springSecurityFilterChain") Filter filter) {
            var registration = new FilterRegistrationBean<>(filter);
            registration.setOrder(-100);
            return registration;
        }

        @Bean
        SessionRepositoryFilter<?> sessionFilter() {
            return new SessionRepositoryFilter<>(new MapSessionRepository(sessions));
        }

        @Bean
        RouterFunction<ServerResponse> home() {
            return RouterFunctions.route()
                    .GET("/home", request -> ServerResponse.ok().body("Acme"))
                    .build();
        }

        /** No request is validated here, and starting Hibernate Validator takes time. */
        @Override
        public Validator getValidator() {
            return Validator.forInstanceOf(Void.class, (value, errors) -> {});
        }
    }

    private static ConfigurableApplicationContext start(String... settings) {
        return new SpringApplicationBuilder(Application.class)
                .properties("spring.config.name=secured", "server.port=0", "logging.level.root=warn")
                .properties("logging.level.dev.eventreceipts=info")
                .properties("spring.datasource.url=" + OnH2.Database.newDatabase())
                .properties(settings)
                .run();
    }

    private static int port(ConfigurableApplicationContext context) {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    @BeforeAll
    static void startWithAuthorities() {
        application =
                start("event-receipts.authorities.viewer=ROLE_SUPPORT", "event-receipts.authorities.admin=ROLE_ADMIN");
        receiver = new ReceiverClient(port(application)).below(PATH);
        console = "http://localhost:" + port(application) + PATH + "/console";
    }

    @AfterEach
    void closeBrowser() {
        browser.close();
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    /** Returns the page of an event that no contract accepts. */
    private static String deliverUnknownEvent() {
        String id = ReceiverClient.newId();
        Map<String, String> headers = EventBuilder.order()
                .id(id)
                .source("urn:checkout:shop:1")
                .type("unknown")
                .headers();
        Response rejected = receiver.as("Bearer shop-token").post("/events", headers, ReceiverClient.data(1, "paid"));
        assertThat(rejected.status()).isEqualTo(422);
        return console + "/event?source=urn:checkout:shop:1&id=" + id;
    }

    @Test
    void userOfTheApplicationActsInTheConsole() throws IOException {
        String event = deliverUnknownEvent();
        assertThat(browser.open(event).getUrl()).hasPath("/login");

        HtmlPage page = browser.logIn(event, "alice");
        assertThat(page.asNormalizedText()).contains("Signed in as alice").doesNotContain("Sign out");
        assertThat(page.getWebResponse().getResponseHeaderValue("Content-Security-Policy"))
                .startsWith("default-src 'self'");
        assertThat(click(page, "Replay").getWebResponse().getStatusCode()).isEqualTo(200);

        assertThat(receiver.asOperator("bob").get("/audit").at("/items/0/operator"))
                .isEqualTo("alice");
        assertThat(browser.status(console.replace("/console", "/receipts"))).isEqualTo(200);
    }

    @Test
    void viewerAuthorityReadsAndTheApplicationsRuleApplies() throws IOException {
        HtmlPage page = browser.logIn(deliverUnknownEvent(), "sam");

        assertThat(page.asNormalizedText()).contains("Signed in as sam");
        assertThat(page.querySelectorAll("main form[method=post] button:not([disabled])"))
                .isEmpty();
        assertThat(browser.status(console + "/activity")).isEqualTo(403);
    }

    @Test
    void otherUsersAndStrangersSeeNothing() throws IOException {
        Page page = browser.logIn(console, "carl");

        assertThat(page.getWebResponse().getStatusCode()).isEqualTo(403);
        ReceiverClient stranger = receiver.withoutValidation(); // The application's own security answers.
        assertThat(stranger.get("/receipts").status()).isEqualTo(302);
        assertThat(stranger.asOperator("nobody").get("/receipts").status()).isEqualTo(401);
    }

    @Test
    void withoutAuthoritiesTheLogSaysSoAndTheSessionsStayApart(CapturedOutput log) throws IOException {
        try (var other = start()) {
            String base = "http://localhost:" + port(other);
            assertThat(log)
                    .containsPattern(
                            "(?m)INFO .*security rules do not apply to /event-receipts/\\*\\*: the receiver has a login of its own$");

            browser.logIn(base + "/home", "alice");
            String cookie = browser.cookie("SESSION");
            HtmlPage page = browser.logIn(base + PATH, "ada");
            assertThat(page.asNormalizedText()).contains("Signed in as ada");
            assertThat(other.getBean(Application.class).sessions).hasSize(1);

            click(page, "Sign out");
            assertThat(browser.open(base + PATH).getUrl()).hasPath(PATH + "/console/login");
            assertThat(browser.cookie("SESSION")).isEqualTo(cookie);
            assertThat(other.getBean(Application.class).sessions).hasSize(1);
        }
    }

    @Test
    void authoritiesNeedAnApplicationWithSpringSecurity() {
        assertThatThrownBy(() ->
                        RunningReceiver.start(OnH2.Database.newDatabase(), "--event-receipts.authorities.admin=ADMIN"))
                .hasStackTraceContaining("event-receipts.authorities needs an application with a SecurityFilterChain");
    }
}
