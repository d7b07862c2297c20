package dev.eventreceipts;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialects;
import dev.eventreceipts.Receiver.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Validates the status, the media type and the body of a response against {@code src/docs/openapi.json}. A member that
 * the description lacks is an error too. The operations that have had a valid 2xx response are listed in
 * {@code target/validated-operations}, so that CI can report those that no test calls.
 */
final class ResponseValidator {

    private static final String LOCATION = "https://receipts.example/openapi.json";
    private static final JsonNode API = readWithoutAdditionalMembers();
    private static final SchemaRegistry REGISTRY = SchemaRegistry.withDialect(
            Dialects.getOpenApi31(),
            registry -> registry.schemas(Map.of(LOCATION, API.toString()))
                    .schemaRegistryConfig(SchemaRegistryConfig.builder()
                            .formatAssertionsEnabled(true)
                            .build()));

    /** In alphabetical order, so that {@code /incidents/closed} comes before <code>/incidents/{id}</code>. */
    private static final List<Operation> OPERATIONS = API.path("paths")
            .propertyStream()
            .flatMap(
                    path -> path.getValue().propertyNames().stream().map(method -> Operation.of(method, path.getKey())))
            .toList();

    private static final Map<String, Schema> schemas = new ConcurrentHashMap<>();
    private static final Set<String> validated = ConcurrentHashMap.newKeySet();

    /** @param pointer where the description has the operation */
    private record Operation(Pattern requests, String pointer) {

        static Operation of(String method, String path) {
            String paths = "(/shop)?(/event-receipts)?" + path.replaceAll("\\{\\w+}", "[^/]+");
            return new Operation(
                    Pattern.compile(method.toUpperCase(Locale.ROOT) + " " + paths),
                    child("/paths", path) + "/" + method);
        }
    }

    private ResponseValidator() {}

    /** Does nothing if the request is not for the API, such as one for a page of the console. */
    static void validate(String method, String path, Response response) throws IOException {
        String request = method + " " + path;
        for (Operation operation : OPERATIONS) {
            if (operation.requests().matcher(request).matches()) {
                assertThat(findViolations(operation, response))
                        .as(
                                "openapi.json does not describe the response %s to %s: %.2000s",
                                response.status(), request, response.text())
                        .isEmpty();
                String id = API.at(operation.pointer() + "/operationId").stringValue();
                if (response.status() < 300 && validated.add(id)) {
                    Files.writeString(Project.file("target/validated-operations"), id + "\n", CREATE, APPEND);
                }
                return;
            }
        }
    }

    private static List<?> findViolations(Operation operation, Response response) {
        int status = response.status();
        String described = findChild(operation.pointer() + "/responses", "" + status, status < 300 ? "2XX" : "default");
        if (described == null) {
            return List.of("The status is not described.");
        }
        String resolved = API.at(described + "/$ref").asString(described).replace("#", "");
        boolean needsBody =
                API.at(resolved + "/content").propertyNames().stream().anyMatch(type -> type.endsWith("json"))
                        && !resolved.matches(".*/(Recorded|Webhook)"); // Their descriptions allow an empty body.
        if (response.text().isEmpty() && !needsBody) {
            return List.of();
        }
        String mediaType = response.headers().getOrDefault("Content-Type", "").split(";")[0];
        if (mediaType.equals(
                "application/cloudevents+json")) { // If it were described, generated clients would ask for it.
            return schemaAt("/components/schemas/CloudEvent").validate(response.body());
        }

        String content = findChild(resolved + "/content", mediaType, "*/*");
        if (content == null) {
            return List.of("The media type " + mediaType + " is not described.");
        }
        return response.body().isMissingNode() && !needsBody
                ? List.of()
                : schemaAt(content + "/schema").validate(response.body());
    }

    private static Schema schemaAt(String pointer) {
        return schemas.computeIfAbsent(
                pointer, absent -> REGISTRY.getSchema(SchemaLocation.of(LOCATION + "#" + pointer)));
    }

    /** Returns the pointer to the first of these members that exists, or null. */
    private static String findChild(String parent, String... names) {
        return Stream.of(names)
                .filter(API.at(parent)::has)
                .map(name -> child(parent, name))
                .findFirst()
                .orElse(null);
    }

    private static String child(String parent, String name) {
        return parent + "/" + name.replace("/", "~1");
    }

    private static JsonNode readWithoutAdditionalMembers() {
        JsonNode api = JsonMapper.shared().readTree(Project.file("src/docs/openapi.json"));
        for (JsonNode schema : api.at("/components/schemas")) {
            ((ObjectNode) schema).put("additionalProperties", schema.has("additionalProperties"));
        }
        return api;
    }
}
