package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.htmlunit.WebClient;
import org.htmlunit.WebRequest;
import org.htmlunit.html.DomAttr;
import org.htmlunit.html.HtmlElement;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Runs the executable jars of {@code src/it/crowded}, with and without the library. {@code -Phosts} builds them. */
class CrowdedHostTests {

    private static final Path HOSTS = Project.file("target/hosts/it");
    private static final Path JAR = PackagedReceiver.jar(HOSTS.resolve("crowded-with-receiver/target"));
    private static final String PATH = "/event-receipts";
    private static final String ALLOW_IN_MEMORY = "EVENTRECEIPTS_DATABASE_ALLOWINMEMORY";
    private static final String PAID = ReceiverClient.data(1, "paid");

    @TempDir
    private static Path directory;

    private static PackagedReceiver without;
    private static PackagedReceiver with;
    private static ReceiverClient user;
    private static ReceiverClient operator;

    @BeforeAll
    static void start() {
        without = PackagedReceiver.launch(PackagedReceiver.jar(HOSTS.resolve("crowded/target")), directory, Map.of());
        with = PackagedReceiver.start(
                JAR,
                directory,
                Map.of(
                        "SPRING_CONFIG_IMPORT",
                        Project.file("src/test/resources/secured.yaml").toUri().toString(),
                        "EVENTRECEIPTS_CONTRACTS",
                        "classpath:secured-contracts",
                        "SPRING_DATASOURCE_URL",
                        PostgresServer.newDatabase(),
                        "SPRING_DATASOURCE_USERNAME",
                        "postgres",
                        "SPRING_DATASOURCE_HIKARI_AUTOCOMMIT",
                        "false"));
        without.awaitReadiness();
        user = with.client().asOperator("carl");
        operator = with.client().asOperator("ada").below(PATH);
    }

    @AfterAll
    static void stop() {
        Stream.of(without, with).filter(Objects::nonNull).forEach(PackagedReceiver::close);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            carl | /about                    |                        | 200 | "shop_time":"2001-01-01T00:00:00Z","scheduler":"scheduling-1"
            carl | /orders?page=2&size=3&x=1 |                        | 200 | number: 2, size 3
            carl | /orders                   | {"order_id":"1","x":1} | 200 | "order_id":"1"
            carl | /orders                   | {"order_id":""}        | 418 | MethodArgumentNotValidException
            carl | /receipts                 |                        | 418 | NoResourceFoundException
            carl | /event-receipts-2         |                        | 418 | NoResourceFoundException
            carl | /                         |                        | 200 | Acme
            carl | /v3/api-docs              |                        | 200 | of the shop
            carl | /swagger-ui/swagger-initializer.js |               | 200 | /v3/api-docs
            carl | /actuator/health          |                        | 200 | UP
            ada  | /about                    |                        | 401 | ''
            """)
    void hostAnswersTheSameWithoutTheDependency(String name, String path, String body, int status, String text) {
        List<String> answers = Stream.of(with, without)
                .map(host -> {
                    ReceiverClient client = host.client().asOperator(name).withoutValidation();
                    Response response = body == null ? client.get(path) : client.postJson(path, body);
                    assertThat(response.status()).isEqualTo(status);
                    response.headers()
                            .replaceAll((header, value) ->
                                    header.matches("(?i)date|set-cookie|last-modified") ? "" : value);
                    // springdoc lists getters in the order of reflection, which differs between two JVMs.
                    String content = path.equals("/v3/api-docs")
                            ? JsonMapper.shared()
                                    .writer()
                                    .with(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                                    .writeValueAsString(response.body())
                            : response.text();
                    return (response.headers() + content).replace(":" + host.port(), "");
                })
                .toList();

        assertThat(answers.get(0)).contains(text).isEqualTo(answers.get(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"paid", "fails-once"})
    void handlerWritesOneRowForWhatTheHostSendsTwice(String status) {
        String id = ReceiverClient.newId();

        assertThat(user.postJson("/checkout/" + id, ReceiverClient.data(1, status))
                        .text())
                .isEqualTo("201");
        assertThat(user.postJson("/checkout/" + id, ReceiverClient.data(1, status))
                        .text())
                .isEqualTo("200");

        assertOneSale(user, id);
        String receipt =
                operator.get("/receipts?source=urn:checkout:shop:1&id=" + id).at("/items/0/id");
        Response message = operator.get("/messages/" + receipt);
        assertThat(message.at("/outcome")).isEqualTo("delivered");
        assertThat(message.at("/attempts")).isEqualTo(status.equals("paid") ? "1" : "2");
    }

    @Test
    void hostReadsCloudEventsInItsOwnController() {
        ReceiverClient sender = user.withoutValidation();

        Response response = sender.post("/own-events", ReceiverClient.headers("own"), PAID);

        assertThat(response.status()).as(response.text()).isEqualTo(200);
        assertThat(response.text()).isEqualTo("own " + PAID);
        assertThat(operator.items("/receipts", "own")).isEmpty();
    }

    @Test
    void hostDoesNotBeginToReadYaml() {
        assertThat(user.post("/orders", Map.of("Content-Type", "application/yaml"), "orderId: a")
                        .text())
                .contains("HttpMediaTypeNotSupportedException");
    }

    @Test
    void converterOfTheSdkLosesItsHeadersWithoutBuffering() {
        assertThat(user.postJson("/checkout/streamed?buffered=false", PAID).text())
                .isEqualTo("400");
        assertThat(operator.get("/rejections").text()).contains("missing-id");
    }

    @Test
    void decisionsAreCommittedWithoutAutoCommit() {
        assertThat(user.postJson("/checkout/rejected", ReceiverClient.data(2, "paid"))
                        .text())
                .isEqualTo("422");
        String rejection = "/rejections/" + operator.get("/rejections").at("/items/0/id");

        operator.postJson(rejection + "/dismiss", "{\"reason\":\"a test event\"}");

        assertThat(operator.get(rejection).text()).contains("dismissed");
        await().untilAsserted(() -> assertThat(operator.get("/audit").text()).contains("a test event"));
    }

    @Test
    void receiverHasItsOwnErrorsAndDescription() {
        assertProblem(operator.get("/receipts?page=2"), 400);
        assertProblem(operator.get("/about"), 404);
        assertProblem(user.get(PATH + "/receipts"), 401);
        assertProblem(user.below(PATH).binary("stranger", PAID), 401);

        Response api = operator.get("/openapi.json");
        assertThat(api.at("/servers/0/url")).endsWith(PATH);
        assertThat(api.body().path("paths").propertyNames())
                .contains("/events", "/consumers")
                .doesNotContain("/orders");
        assertThat(api.body()
                        .at("/components/schemas/Receipt/properties/projection")
                        .propertyNames())
                .containsExactly("description");
    }

    @Test
    void loginsInOneBrowserStayApart() throws IOException {
        try (WebClient browser = browser()) {
            String base = "http://localhost:" + with.port();
            HtmlPage console = logIn(browser.getPage(base + PATH), "ada");
            assertThat(console.asNormalizedText()).contains("Signed in as ada", "API");
            assertLinksWork(console, PATH);

            assertThat(logIn(browser.getPage(base), "carl").asNormalizedText()).isEqualTo("Acme");
            console = browser.getPage(base + PATH);
            assertThat(console.asNormalizedText()).contains("Signed in as ada");
            console.<HtmlElement>querySelector("footer button").click();

            assertThat(browser.<HtmlPage>getPage(base + PATH).getUrl()).hasPath(PATH + "/console/login");
            assertThat(browser.<HtmlPage>getPage(base).asNormalizedText()).isEqualTo("Acme");
        }
    }

    @Test
    void worksWithContextPathDefaultSecurityLazyBeansAndNoSpringdoc() throws IOException {
        try (var host = PackagedReceiver.start(
                        jarWithout("springdoc-*", "swagger-*"),
                        directory,
                        Map.of(
                                ALLOW_IN_MEMORY,
                                "true",
                                "SERVER_SERVLET_CONTEXTPATH",
                                "/shop",
                                "SERVER_FORWARDHEADERSSTRATEGY",
                                "framework",
                                "SPRING_PROFILES_ACTIVE",
                                "default-security",
                                "SPRING_SECURITY_USER_NAME",
                                "carl",
                                "SPRING_SECURITY_USER_PASSWORD",
                                "carl-password",
                                "SPRING_MAIN_LAZYINITIALIZATION",
                                "true",
                                "SPRING_FLYWAY_ENABLED",
                                "false",
                                "SPRING_JPA_HIBERNATE_DDLAUTO",
                                "create-drop"));
                WebClient browser = browser()) {
            String address = "http://localhost:" + host.port() + "/shop" + PATH;
            HtmlPage console = browser.getPage(address);
            assertThat(console.asNormalizedText()).contains("curl -i " + address + "/events");
            assertLinksWork(console, "/shop" + PATH);

            assertWorksOnThisMachineOnly(host.client(), "/shop", PATH);
        }
    }

    @Test
    void worksWithEmptyPathAndPartsSwitchedOff() {
        try (var host = PackagedReceiver.start(
                JAR,
                directory,
                Map.of(
                        ALLOW_IN_MEMORY,
                        "true",
                        "EVENTRECEIPTS_PATH",
                        "",
                        "EVENTRECEIPTS_CONSOLE",
                        "false",
                        "EVENTRECEIPTS_APIDESCRIPTION",
                        "false"))) {
            assertWorksOnThisMachineOnly(host.client(), "", "");

            ReceiverClient carl = host.client().asOperator("carl");
            assertThat(carl.get("/").text()).contains("Acme");
            assertThat(carl.get("/console").status()).isEqualTo(418);
            assertThat(carl.get("/openapi.json").status()).isEqualTo(418);
            assertThat(carl.get("/v3/api-docs").text()).contains("of the shop");
        }
    }

    @Test
    void programProtectsTheActuatorOnItsOwnPort() throws IOException {
        int port = PackagedReceiver.freePort();
        try (var program = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--spring.config.import=classpath:secured.yaml",
                "--management.server.port=" + port)) {
            ReceiverClient actuator = new ReceiverClient(port).below("/actuator");

            assertThat(actuator.get("/health/readiness").status()).isEqualTo(200);
            assertThat(actuator.get("/prometheus").status()).isEqualTo(401);
            assertThat(actuator.asOperator("ada").get("/prometheus").text())
                    .contains("event_receipts_contracts_invalid");
            assertProblem(program.client().asOperator("ada").get("/actuator/prometheus"), 404);
        }
    }

    @Test
    void trainingRunOfTheProgramCreatesAllBeans() throws InterruptedException {
        try (var program = PackagedReceiver.launch(
                PackagedReceiver.jar(Project.file("target")),
                directory,
                Map.of("JDK_JAVA_OPTIONS", "-Dspring.context.exit=onRefresh -verbose:class"))) {
            assertThat(program.exitCode()).isZero();
            assertThat(program.log().lines().filter(line -> line.contains("WebMvcEndpointHandlerMapping$")))
                    .anyMatch(line -> line.contains("$OperationHandler "));
        }
    }

    private static void assertWorksOnThisMachineOnly(ReceiverClient server, String contextPath, String path) {
        ReceiverClient receiver = server.below(contextPath + path);
        String link = receiver.binary("local", PAID).headers().get("Location");
        assertThat(link).startsWith(contextPath + path + "/receipts/");
        assertThat(Instant.parse(server.get(link).at("/recordedAt"))).isAfter("2002-01-01T00:00:00Z");
        assertOneSale(server.below(contextPath).asOperator("carl"), "local");
        assertThat(server.get(contextPath + "/sales").status()).isEqualTo(401);
        assertProblem(receiver.get("/receipts/a/b"), 404);

        Map<String, String> proxied = ReceiverClient.headers("proxied");
        proxied.put("X-Forwarded-For", "127.0.0.1, 203.0.113.9"); // the sender has written the first
        assertProblem(receiver.post("/events", proxied, PAID), 403);
        assertProblem(receiver.post("/replays", proxied, "{}"), 403);
    }

    private static void assertOneSale(ReceiverClient shop, String id) {
        await().untilAsserted(() ->
                assertThat(shop.get("/sales").text()).containsOnlyOnce(id).contains("\"order_id\":\"order-104\""));
    }

    private static void assertProblem(Response response, int status) {
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.headers().get("Content-Type")).startsWith("application/problem+json");
    }

    private static void assertLinksWork(HtmlPage page, String path) {
        assertThat(page.<DomAttr>getByXPath("//@src | //@href[not(starts-with(., '#') or starts-with(., '?'))]"))
                .hasSizeGreaterThan(5)
                .allSatisfy(link -> {
                    assertThat(link.getValue()).startsWith(path + "/");
                    WebRequest request = new WebRequest(page.getFullyQualifiedUrl(link.getValue()));
                    assertThat(page.getWebClient().loadWebResponse(request).getStatusCode())
                            .isEqualTo(200);
                });
    }

    private static WebClient browser() {
        return Browsers.withoutScripts();
    }

    private static HtmlPage logIn(HtmlPage page, String name) throws IOException {
        page.<HtmlInput>getElementByName("username").setValue(name);
        page.<HtmlInput>getElementByName("password").setValue(name + "-password");
        return page.<HtmlElement>querySelector("form[action$=login] button").click();
    }

    private static Path jarWithout(String... libraries) throws IOException {
        Path copy = Files.copy(JAR, directory.resolve("smaller.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(copy);
                var files = Files.newDirectoryStream(
                        jar.getPath("BOOT-INF/lib"), "{" + String.join(",", libraries) + "}")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        return copy;
    }
}
