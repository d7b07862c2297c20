package dev.eventreceipts.support.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialects;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.support.query.Page;
import jakarta.persistence.Entity;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.core.ResolvableType;
import org.springframework.test.context.TestPropertySource;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The description of the API and all links, under a context path and behind a proxy that has another prefix. */
@OnH2
@TestPropertySource(
        properties = {
            "server.servlet.context-path=/shop",
            "server.request.header.forwarded.strategy=framework",
            "server.request.header.forwarded.use-prefix=true"
        })
@Tag("slow")
class ApiIntegrationTests {

    /** Runs before the application starts. */
    @BeforeAll
    static void deriveDescription() {
        System.setProperty(ApiDescriptionGenerator.ENABLED, "true");
    }

    @AfterAll
    static void deriveNoMore() {
        System.clearProperty(ApiDescriptionGenerator.ENABLED);
    }

    private static final SchemaRegistry SCHEMAS = SchemaRegistry.withDialect(
            Dialects.getDraft202012(),
            registry -> registry.schemaIdResolvers(
                    ids -> ids.mapPrefix("https://spec.openapis.org/oas/", "classpath:openapi/")));

    @LocalServerPort
    private int port;

    @Test
    void descriptionIsValidAndHasEveryPath(@ReceiverBean RequestMappingHandlerMapping requestMappingHandlerMapping) {
        JsonNode description = get("/api/openapi.json").body();

        assertThat(SCHEMAS.getSchema(SchemaLocation.of("https://spec.openapis.org/oas/3.1/schema/2025-09-15"))
                        .validate(description))
                .isEmpty();
        assertThat(description.at("/servers/0/url").stringValue()).endsWith(":" + port + "/api");
        assertThat(description.findValuesAsString("operationId"))
                .doesNotHaveDuplicates()
                .noneMatch(id -> id.contains("_"));
        requestMappingHandlerMapping.getHandlerMethods().forEach((mapping, handler) -> {
            if (isForPrograms(handler)) {
                for (String path : mapping.getPatternValues()) {
                    mapping.getMethodsCondition()
                            .getMethods()
                            .forEach(method -> assertThat(description
                                            .path("paths")
                                            .path(path.replaceAll(":[^}]*}", "}"))
                                            .path(method.name().toLowerCase(Locale.ROOT))
                                            .path("summary")
                                            .asString(""))
                                    .as("%s %s", method, path)
                                    .isNotEmpty());
                }
            }
        });
    }

    private static boolean isForPrograms(HandlerMethod handler) {
        Class<?> controller = handler.getBeanType();
        return controller.getName().startsWith("dev.eventreceipts.")
                && controller != ApiDescriptionController.class
                && controller.isAnnotationPresent(RestController.class);
    }

    /** Clients rely on the API, so each change of it must show in a review. */
    @Test
    void descriptionEqualsTheCommittedOne() throws IOException {
        ObjectNode description = (ObjectNode) get("/api/derived.json").body();
        description.remove("servers");

        String actual = JsonMapper.builder()
                        .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                        .build()
                        .writerWithDefaultPrettyPrinter()
                        .writeValueAsString(description)
                        .replace("\r\n", "\n")
                + "\n";

        Project.assertGenerated("src/docs/openapi.json", actual);
    }

    /** A new column of an entity would otherwise become part of the API. */
    @Test
    void noResponseContainsAnEntity(@ReceiverBean RequestMappingHandlerMapping requestMappingHandlerMapping) {
        Set<Class<?>> types = new HashSet<>();
        requestMappingHandlerMapping.getHandlerMethods().values().stream()
                .filter(ApiIntegrationTests::isForPrograms)
                .forEach(handler -> collectTypes(ResolvableType.forMethodReturnType(handler.getMethod()), types));

        assertThat(types).contains(Page.class).noneMatch(type -> type.isAnnotationPresent(Entity.class));
    }

    private static void collectTypes(ResolvableType type, Set<Class<?>> found) {
        if (found.add(type.toClass()) && type.toClass().isRecord()) {
            for (RecordComponent component : type.toClass().getRecordComponents()) {
                collectTypes(ResolvableType.forType(component.getGenericType()), found);
            }
        }
        Stream.of(type.getGenerics()).forEach(generic -> collectTypes(generic, found));
    }

    @Test
    void descriptionHasOneSchemaOfReceipts() {
        JsonNode schemas = get("/api/openapi.json").body().at("/components/schemas");
        assertThat(schemas.propertyNames()).noneMatch(name -> name.matches(".*(StoredReceipt|ReceiptView).*"));
        assertThat(schemas.at("/Receipt/properties").propertyNames())
                .contains("key", "projection", "adaptations", "href");
    }

    /** A generated client has all types in one package, where a nested record's name lacks its context. */
    @Test
    void descriptionNamesSchemasAndOperationsForWhatTheyAre() {
        JsonNode description = get("/api/openapi.json").body();

        assertThat(description.at("/components/schemas").propertyNames())
                .noneMatch(name -> name.endsWith("View"))
                .filteredOn(name -> name.matches("[A-Z][a-z]+"))
                .containsOnly("Erasure", "Incident", "Message", "Problem", "Receipt", "Rejection", "Replay");
        assertThat(description.findValuesAsString("operationId")).noneMatch(id -> id.matches("[a-z]+"));
    }

    @Test
    void descriptionListsTheValuesOfFilters() {
        assertThat(allowedValues("/receipts", "outcome")).hasSameElementsAs(outcomes(each -> !each.isOfRejections()));
        assertThat(allowedValues("/messages", "outcome")).hasSameElementsAs(outcomes(EventOutcome::hasMessage));
        assertThat(allowedValues("/rejections", "state")).containsOnly("rejected", "contract-update-required");
        assertThat(allowedValues("/rejections", "resolution")).containsOnly("open", "resolved", "dismissed");
    }

    private static List<String> outcomes(Predicate<EventOutcome> condition) {
        return Stream.of(EventOutcome.values())
                .filter(condition)
                .map(EventOutcome::toString)
                .toList();
    }

    private List<String> allowedValues(String path, String parameter) {
        return get("/api/openapi.json")
                .body()
                .path("paths")
                .path(path)
                .at("/get/parameters")
                .valueStream()
                .filter(each -> each.path("name").stringValue().equals(parameter))
                .flatMap(each -> each.at("/schema/enum").valueStream())
                .map(JsonNode::asString)
                .toList();
    }

    /** A TypeScript client accepts the union of all bodies, so one body without a type would allow any object. */
    @Test
    void descriptionGivesEachBodyOfADeliveryAType() {
        assertThat(get("/api/openapi.json")
                        .body()
                        .at("/paths/~1events/post/requestBody")
                        .findValues("schema"))
                .isNotEmpty()
                .allMatch(schema -> schema.has("type") || schema.has("$ref"));
    }

    @Test
    void descriptionOfDeliveriesHasAllModesAndResponses() {
        JsonNode delivery = get("/api/openapi.json").body().at("/paths/~1events/post");

        assertThat(delivery.at("/requestBody/content").propertyNames())
                .containsExactly(
                        "application/cloudevents+json",
                        "application/cloudevents-batch+json",
                        "application/octet-stream");
        assertThat(delivery.path("responses").propertyNames())
                .contains("200", "201", "207", "400", "401", "403", "409", "413", "415", "422", "429", "503");
        assertThat(delivery.at("/responses/409/$ref").stringValue()).endsWith("/Problem");
    }

    /** Postman sends the examples of the headers with each body. */
    @ParameterizedTest
    @ValueSource(strings = {"application/cloudevents+json", "application/cloudevents-batch+json"})
    void sampleAcceptsTheExampleOfADelivery(String mediaType) {
        JsonNode delivery = get("/api/openapi.json").body().at("/paths/~1events/post");
        JsonNode example = delivery.at("/requestBody/content").path(mediaType).path("example");
        HttpRequest.Builder request = request("/api/events")
                .header("Content-Type", mediaType)
                .POST(HttpRequest.BodyPublishers.ofString(example.toString()));
        for (JsonNode header : delivery.path("parameters")) {
            request.header(
                    header.path("name").asString(), header.path("example").asString(""));
        }

        assertThat(new ReceiverClient(port).send(request.build()).text()).contains("effect-recorded");
    }

    /** A client that has imported the description sends credentials, although none are configured. */
    @Test
    void localAccessIgnoresCredentials() {
        var client = new ReceiverClient(port);
        var request = request("/api/receipts").header("Authorization", ReceiverClient.basic("any", "any"));

        assertThat(client.send(request.build()).status()).isEqualTo(200);
        assertThat(client.send(request.header("Via", "1.1 proxy").build()).status())
                .isEqualTo(403);
    }

    @Test
    void localAccessThroughAProxySaysHowToOpenTheConsole() {
        var request = request("/api/console").header("Accept", "text/html").header("X-Forwarded-For", "192.0.2.1");
        Response page = new ReceiverClient(port).send(request.build());

        assertThat(page.status()).isEqualTo(403);
        assertThat(page.text())
                .contains("as localhost", "event-receipts.operators")
                .doesNotContain("sign in");
    }

    @Test
    void descriptionGroupsOperationsAndBeginsWithEventsAndReceipts() {
        JsonNode description = get("/api/openapi.json").body();

        assertThat(description.at("/paths/~1events/post/tags")).containsExactly(description.at("/tags/0/name"));
        assertThat(description.at("/paths/~1receipts/get/tags")).containsExactly(description.at("/tags/1/name"));
        assertThat(description.findParents("operationId"))
                .allMatch(operation -> operation.path("tags").size() == 1);
    }

    @Test
    void offsetOfATimeNeedsNoColon() {
        assertThat(get("/api/receipts?from=2026-01-15T10:00:00.000000%2B0000").status())
                .isEqualTo(200);
    }

    @Test
    void postToRootSaysWhereEventsGo() {
        Response response = post("/api/", "{}");

        assertThat(response.status()).isEqualTo(405);
        assertThat(response.at("/detail")).startsWith("Send CloudEvents to /api/events");
        assertThat(get("/api/").headers().get("Location")).endsWith("/api/console");
    }

    @Test
    void getOfEventsSaysWhereEventsAreListed() {
        Response response = get("/api/events?subject=order-104");

        assertThat(response.status()).isEqualTo(405);
        assertThat(response.headers().get("Allow")).contains("POST", "OPTIONS");
        assertThat(response.at("/detail")).contains("/api/receipts", "/api/rejections", "/api/event-history");
    }

    @Test
    void pageShowsTheDescription() {
        String location = String.valueOf(get("/api/console/api").headers().get("Location"));
        Response page = get(location.replaceFirst("^https?://[^/]+", ""));

        assertThat(page.status()).isEqualTo(200);
        assertThat(page.text()).contains("swagger-initializer.js").doesNotContain("<script>", "<style>");
        assertThat(get("/api/console/swagger-ui/swagger-initializer.js").text())
                .contains("../../openapi.json")
                .doesNotContain("petstore");
    }

    @Test
    void everyLinkCanBeFollowed() {
        String id = ReceiverClient.newId();
        Response recorded = deliver(id, 1);
        Response rejected = deliver(id, 3);
        Response replay = post("/api/replays", "{\"rejections\": {}, \"operator\": \"ada\"}");
        post(rejected.at("/rejection") + "/dismiss", """
                {"reason": "a test", "operator": "ada"}""");
        String contract =
                "{ id: new, types: ['*'], result-version: 1, accepts: [{ version: 1 }], reads: [{ field: total, type: number }] }";
        List<Response> responses = List.of(
                recorded,
                deliver(id, 1),
                rejected,
                replay,
                post("/api/contracts/check", contract),
                get("/api/receipts"),
                get("/api/rejections"),
                get("/api/replays"),
                get("/api/audit"),
                get("/api/event-history?source=" + ReceiverClient.SOURCE + "&id=" + id));

        List<String> links = new ArrayList<>(
                List.of(recorded.headers().get("Location"), replay.headers().get("Location")));
        responses.forEach(response -> {
            assertThat(response.status()).isBetween(200, 422);
            List<String> found = links(response.body()).toList();
            assertThat(found).as(response.text()).isNotEmpty();
            links.addAll(found);
        });

        assertThat(links)
                .allSatisfy(link -> assertThat(link).startsWith("/api/"))
                .allSatisfy(link -> assertThat(get(link).status()).isEqualTo(200));
    }

    /** All texts that are paths, except JSON Pointers to data and the {@code instance} of a problem. */
    private static Stream<String> links(JsonNode json) {
        return json.isString()
                ? Stream.of(json.stringValue()).filter(text -> text.matches("/\\w+/[\\w-]+[/?].*"))
                : json.valueStream().flatMap(ApiIntegrationTests::links);
    }

    private Response deliver(String id, int schemaVersion) {
        HttpRequest.Builder request = request("/api/events")
                .POST(HttpRequest.BodyPublishers.ofString(ReceiverClient.data(schemaVersion, "paid")));
        ReceiverClient.headers(id).forEach(request::header);
        return new ReceiverClient(port).send(request.build());
    }

    private Response post(String path, String body) {
        return new ReceiverClient(port)
                .send(request(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build());
    }

    private Response get(String path) {
        return new ReceiverClient(port).send(request(path).build());
    }

    /** What the proxy makes of a request to its own prefix. */
    private HttpRequest.Builder request(String path) {
        assertThat(path).startsWith("/api/");
        return new ReceiverClient(port)
                .request(path.replaceFirst("/api", "/shop"))
                .header("X-Forwarded-Prefix", "/api");
    }
}
