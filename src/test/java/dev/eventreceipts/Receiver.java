package dev.eventreceipts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A running receiver, as a producer or an operator sees it. Every response must fit the {@linkplain ResponseValidator
 * description of the API}.
 */
public final class Receiver {

    public static final String SOURCE = "urn:checkout:orders";
    public static final String TYPE = "com.example.order.status.changed";

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10))
            .build();

    private final String base;
    private final @Nullable String authorization;
    private final boolean isValidating;

    public Receiver(int port) {
        this("http://127.0.0.1:" + port, null, true);
    }

    private Receiver(String base, @Nullable String authorization, boolean isValidating) {
        this.base = base;
        this.authorization = authorization;
        this.isValidating = isValidating;
    }

    /** The receiver below a path of this application. */
    public Receiver below(String path) {
        return new Receiver(base + path, authorization, isValidating);
    }

    /** The same receiver, with this {@code Authorization} header in each request. */
    public Receiver as(String credentials) {
        return new Receiver(base, credentials, isValidating);
    }

    /**
     * A client for responses that are not the API's, such as a proxy's 502 or an application's own {@code /receipts}.
     */
    public Receiver withoutValidation() {
        return new Receiver(base, authorization, false);
    }

    /**
     * @param headers by name, in any case
     * @param body a missing node where it is empty or not JSON
     */
    public record Response(int status, Map<String, String> headers, String text, JsonNode body) {

        public String state() {
            return at("/state");
        }

        public String reason() {
            return at("/reason");
        }

        /** The text or number at a JSON Pointer; empty where there is none. */
        public String at(String pointer) {
            return body.at(pointer).asString("");
        }

        /** Status, state and reason, for assertions in one line. */
        public String line() {
            return (status + " " + state() + " " + reason()).trim();
        }
    }

    /** An event id that no other test uses. */
    public static String newId() {
        return "evt-" + UUID.randomUUID();
    }

    public static String data(int schemaVersion, String status) {
        return "{\"schemaVersion\":%d,\"orderId\":\"order-104\",\"status\":\"%s\"}".formatted(schemaVersion, status);
    }

    /** The headers of a valid event in binary mode; may be changed. */
    public static Map<String, String> headers(String id) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", "application/json");
        headers.put("ce-specversion", "1.0");
        headers.put("ce-id", id);
        headers.put("ce-source", SOURCE);
        headers.put("ce-type", TYPE);
        headers.put("ce-subject", "order-104");
        return headers;
    }

    /** Posts an event in binary mode. */
    public Response binary(String id, String data) {
        return post("/events", headers(id), data);
    }

    /** Posts an event in structured mode. */
    public Response structured(String id, String data) {
        return post("/events", Map.of("Content-Type", "application/cloudevents+json"), """
                {"specversion":"1.0","id":%s,"source":"%s","type":"%s","subject":"order-104","data":%s}""".formatted(
                        JSON.writeValueAsString(id), SOURCE, TYPE, data));
    }

    public Response post(String path, Map<String, String> headers, String body) {
        return post(path, headers, body.getBytes(StandardCharsets.UTF_8));
    }

    public Response post(String path, Map<String, String> headers, byte[] body) {
        HttpRequest.Builder request = request(path).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        return send(request.build());
    }

    public Response get(String path) {
        return send(request(path).GET().build());
    }

    /** The items of a list about one event of {@link #SOURCE}, such as {@code /receipts}. */
    public JsonNode items(String path, String id) {
        return get(path + "?source=" + encode(SOURCE) + "&id=" + encode(id))
                .body()
                .path("items");
    }

    public static String encode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /** A request to this receiver, to be completed and sent. */
    public HttpRequest.Builder request(String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + path)).timeout(Duration.ofSeconds(60));
        return authorization == null ? request : request.header("Authorization", authorization);
    }

    public Response send(HttpRequest request) {
        try {
            HttpResponse<String> response = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            response.headers().map().forEach((name, values) -> headers.put(name, values.get(0)));
            boolean json = headers.getOrDefault("Content-Type", "").matches(".*json(;.*)?");
            var result = new Response(
                    response.statusCode(), headers, response.body(), JSON.readTree(json ? response.body() : ""));
            boolean isBrowser = request.headers().allValues("Accept").contains("text/html"); // It gets errors as pages.
            if (isValidating && !isBrowser) {
                ResponseValidator.validate(request.method(), request.uri().getRawPath(), result);
            }
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
