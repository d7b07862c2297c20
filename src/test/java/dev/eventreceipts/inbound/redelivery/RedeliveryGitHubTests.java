package dev.eventreceipts.inbound.redelivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialects;
import dev.eventreceipts.core.producer.ProducerProperties.Redelivery;
import dev.eventreceipts.inbound.redelivery.GitHubStandIn.Exchange;
import dev.eventreceipts.inbound.redelivery.GitHubStandIn.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.AntPathMatcher;
import org.springframework.web.util.UriComponentsBuilder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Validates the client's requests and the stand-in's responses against GitHub's OpenAPI description, from the npm
 * package {@code @octokit/openapi}. {@code .ci/run} gets the package and runs this test. For these operations, the
 * description has neither response headers nor the statuses 401, 403, 404 and 429.
 */
class RedeliveryGitHubTests {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final AntPathMatcher PATHS = new AntPathMatcher();
    private static final JsonNode DESCRIPTION = JSON.readTree(
            Path.of(Objects.requireNonNull(System.getProperty("github.description"), "Set -Dgithub.description")));
    private static final SchemaRegistry SCHEMAS = SchemaRegistry.withDialect(
            Dialects.getOpenApi30(),
            registry -> registry.schemaRegistryConfig(
                    SchemaRegistryConfig.builder().formatAssertionsEnabled(true).build()));

    @ParameterizedTest
    @ValueSource(strings = {GitHubStandIn.REPOSITORY_HOOK, GitHubStandIn.ORGANIZATION_HOOK})
    void requestsAndResponsesMatchTheDescription(String path) throws IOException {
        try (GitHubStandIn github = new GitHubStandIn(path)) {
            GitHubHook hook = new GitHubHook(new Redelivery(github.url(), GitHubStandIn.TOKEN));
            github.send("issues", "{\"action\":\"opened\"}");
            github.send("push", "{}");
            github.limitPagesTo(1);

            GitHubHook.Page second =
                    hook.list(Objects.requireNonNull(hook.list("").next()));
            long id = second.items().get(0).id();
            hook.redeliver(id);
            hook.list("");
            for (int status : List.of(400, 422)) {
                github.override(request -> Response.error(status, Map.of()));
                hook.redeliver(id);
            }

            assertThat(github.exchanges())
                    .extracting(exchange -> exchange.response().status())
                    .containsExactly(200, 200, 202, 200, 400, 422);
            github.exchanges().forEach(RedeliveryGitHubTests::validate);
        }
    }

    @Test
    void clientReadsTheExampleOfTheDescription() throws IOException {
        String example =
                DESCRIPTION.at("/components/examples/hook-delivery-items/value").toString();
        try (GitHubStandIn github = new GitHubStandIn(GitHubStandIn.REPOSITORY_HOOK)) {
            github.override(request -> new Response(200, Map.of(), example));

            assertThat(new GitHubHook(new Redelivery(github.url(), GitHubStandIn.TOKEN))
                            .list("")
                            .items())
                    .extracting(GitHubHook.Item::redelivery)
                    .containsExactly(false, true);
        }
    }

    @Test
    void validationFindsAnInvalidResponse() {
        JsonNode schema = DESCRIPTION.at("/components/schemas/hook-delivery-item");
        ObjectNode item = (ObjectNode) DESCRIPTION
                .at("/components/examples/hook-delivery-items/value/0")
                .deepCopy();

        assertThat(findViolations(schema, item)).isEmpty();
        assertThat(findViolations(schema, item.put("delivered_at", "yesterday").without("guid")))
                .hasSize(2);
    }

    private static void validate(Exchange exchange) {
        URI uri = exchange.request().uri();
        String template = DESCRIPTION.path("paths").propertyNames().stream()
                .filter(each -> PATHS.match(each, uri.getPath()))
                .findFirst()
                .orElseThrow();
        JsonNode operation = DESCRIPTION
                .path("paths")
                .path(template)
                .required(exchange.request().method().equals("GET") ? "get" : "post");
        Map<String, String> values = new HashMap<>(PATHS.extractUriTemplateVariables(template, uri.getPath()));
        values.putAll(UriComponentsBuilder.fromUri(uri).build().getQueryParams().toSingleValueMap());
        for (JsonNode reference : operation.path("parameters")) {
            JsonNode parameter = resolve(reference);
            String value = values.remove(parameter.path("name").stringValue());
            if (value == null) {
                assertThat(parameter.path("required").asBoolean(false)).isFalse();
            } else {
                JsonNode typed = value.matches("\\d+") ? JSON.readTree(value) : JSON.valueToTree(value);
                assertThat(findViolations(parameter.required("schema"), typed)).isEmpty();
            }
        }
        assertThat(values).as("unknown parameters").isEmpty();

        Response response = exchange.response();
        JsonNode described = resolve(operation.path("responses").required(String.valueOf(response.status())));
        JsonNode schema = described.requiredAt("/content/application~1json/schema");
        assertThat(findViolations(schema, JSON.readTree(response.body()))).isEmpty();
    }

    private static JsonNode resolve(JsonNode node) {
        return node.has("$ref")
                ? DESCRIPTION.requiredAt(node.path("$ref").stringValue().substring(1))
                : node;
    }

    private static List<?> findViolations(JsonNode schema, JsonNode value) {
        ObjectNode document = (ObjectNode) schema.deepCopy();
        document.set("components", DESCRIPTION.path("components"));
        return SCHEMAS.getSchema(document).validate(value);
    }
}
