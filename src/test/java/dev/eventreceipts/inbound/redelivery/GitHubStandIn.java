package dev.eventreceipts.inbound.redelivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.springframework.web.util.UriComponentsBuilder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * One webhook at GitHub. It sends signed events to a receiver, never retries, and has the REST API that lists and
 * redelivers them. {@link RedeliveryGitHubTests} validates that API, and {@link RedeliveryChecks} runs a check at once.
 */
public final class GitHubStandIn implements AutoCloseable {

    public static final String TOKEN = "made-up-token-7Hq2Lm0wZ3";
    public static final String SECRET = "made-up-secret-of-the-hook";
    public static final String REPOSITORY_HOOK = "/repos/acme/shop/hooks/7";
    public static final String ORGANIZATION_HOOK = "/orgs/acme/hooks/7";

    /** Odd and above 2^53, so that a client that reads ids as doubles asks for deliveries that do not exist. */
    static final long FIRST_ID = (1L << 61) + 1;

    public record Request(String method, URI uri) {}

    public record Response(int status, Map<String, String> headers, String body) {

        public static Response error(int status, Map<String, String> headers) {
            return new Response(status, headers, """
                    {"message":"Failed","documentation_url":"https://example.com"}""");
        }
    }

    public record Exchange(Request request, Response response) {}

    private record Event(String guid, String name, String body) {}

    private record Delivery(long id, Event event, Instant at, boolean isRedelivery, int status) {}

    private final String hook;
    private final WebServer server;
    private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
    private final List<Exchange> exchanges = new CopyOnWriteArrayList<>();

    private volatile @Nullable ReceiverClient receiver;
    private volatile String secret = SECRET;
    private volatile int maxPageSize = 100;
    private volatile Function<Request, @Nullable Response> override = request -> null;

    /** @param hook {@link #REPOSITORY_HOOK} or {@link #ORGANIZATION_HOOK} */
    public GitHubStandIn(String hook) throws IOException {
        this.hook = hook;
        this.server = new WebServer(this::handle);
    }

    /** The hook's URL in the API. */
    public String url() {
        return server.url() + hook;
    }

    /** The arguments that give a receiver the producer {@code github}, with redelivery from this hook. */
    public List<String> settings() {
        return List.of(
                "--event-receipts.producers.github.secrets=" + SECRET,
                "--event-receipts.producers.github.redelivery.url=" + url(),
                "--event-receipts.producers.github.redelivery.token=" + TOKEN);
    }

    /** @param receiver null for an outage, in which deliveries get no response */
    public void deliverTo(@Nullable ReceiverClient receiver) {
        this.receiver = receiver;
    }

    /** Changes the secret at GitHub only. It also applies to redeliveries. */
    public void signWith(String secret) {
        this.secret = secret;
    }

    public void limitPagesTo(int size) {
        maxPageSize = size;
    }

    /** Replaces the API's responses to those requests for which the function does not return null. */
    public void override(Function<Request, @Nullable Response> override) {
        this.override = override;
    }

    /** Delivers a new event, such as {@code issues}, and returns its guid. */
    public String send(String event, String body) {
        return send(event, body, Instant.now());
    }

    /** Like the other overload, but the API lists the delivery with this time. */
    public String send(String event, String body, Instant at) {
        String guid = UUID.randomUUID().toString();
        deliver(new Event(guid, event, body), at, false);
        return guid;
    }

    /** The guid of each redelivery, in their order. */
    public List<String> redelivered() {
        return deliveries.stream()
                .filter(Delivery::isRedelivery)
                .map(delivery -> delivery.event.guid)
                .toList();
    }

    /** All requests to the API, with their responses. */
    public List<Exchange> exchanges() {
        return List.copyOf(exchanges);
    }

    /** Forgets all deliveries, requests and changes of behaviour. */
    public void reset() {
        deliveries.clear();
        exchanges.clear();
        secret = SECRET;
        maxPageSize = 100;
        override = request -> null;
    }

    private void deliver(Event event, Instant at, boolean isRedelivery) {
        Map<String, String> headers = Map.of(
                "Content-Type",
                "application/json",
                "X-GitHub-Delivery",
                event.guid,
                "X-GitHub-Event",
                event.name,
                "X-Hub-Signature-256",
                "sha256=" + sign(event.body));
        ReceiverClient target = receiver;
        int status;
        try {
            status = target == null
                    ? 0
                    : target.post("/webhooks/github", headers, event.body).status();
        } catch (RuntimeException e) { // The receiver has stopped.
            status = 0;
        }
        synchronized (this) {
            deliveries.add(new Delivery(FIRST_ID + 2L * deliveries.size(), event, at, isRedelivery, status));
        }
    }

    private String sign(String body) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
            return HexFormat.of().formatHex(mac.doFinal(body.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void handle(HttpExchange http) throws IOException {
        Request request = new Request(http.getRequestMethod(), http.getRequestURI());
        Response response = ("Bearer " + TOKEN).equals(http.getRequestHeaders().getFirst("Authorization"))
                ? Objects.requireNonNullElseGet(override.apply(request), () -> respond(request))
                : Response.error(401, Map.of());
        exchanges.add(new Exchange(request, response));
        http.getResponseHeaders().set("Content-Type", "application/json");
        response.headers.forEach(http.getResponseHeaders()::set);
        byte[] body = response.body.getBytes(UTF_8);
        http.sendResponseHeaders(response.status, body.length);
        http.getResponseBody().write(body);
        http.close();
    }

    /** Unlike GitHub, it redelivers before it responds, so that tests need not wait. */
    private Response respond(Request request) {
        String route = request.method + " " + request.uri.getPath();
        if (route.equals("GET " + hook + "/deliveries")) {
            return list(UriComponentsBuilder.fromUri(request.uri)
                    .build()
                    .getQueryParams()
                    .toSingleValueMap());
        }
        Matcher attempt =
                Pattern.compile("POST " + hook + "/deliveries/(\\d+)/attempts").matcher(route);
        for (Delivery delivery : deliveries) {
            if (attempt.matches() && delivery.id == Long.parseLong(attempt.group(1))) {
                deliver(delivery.event, Instant.now(), true);
                return new Response(202, Map.of(), "{}");
            }
        }
        return Response.error(404, Map.of());
    }

    private Response list(Map<String, String> query) {
        List<Delivery> all = new ArrayList<>(deliveries);
        int size = Math.min(maxPageSize, Integer.parseInt(query.getOrDefault("per_page", "30")));
        int end = Integer.parseInt(
                query.getOrDefault("cursor", "v1_" + all.size()).substring(3));
        ArrayNode items = JsonMapper.shared().createArrayNode();
        for (int i = end - 1; i >= Math.max(0, end - size); i--) {
            Delivery delivery = all.get(i);
            JsonNode body = JsonMapper.shared().readTree(delivery.event.body);
            items.addObject()
                    .put("id", delivery.id)
                    .put("guid", delivery.event.guid)
                    .put(
                            "delivered_at",
                            delivery.at.truncatedTo(ChronoUnit.SECONDS).toString())
                    .put("redelivery", delivery.isRedelivery)
                    .put("duration", 0.03)
                    .put("status", delivery.status == 0 ? "failed to connect" : "HTTP " + delivery.status)
                    .put("status_code", delivery.status)
                    .put("event", delivery.event.name)
                    .put("action", body.path("action").stringValue(null))
                    .putNull("installation_id")
                    .put("repository_id", 123);
        }
        Map<String, String> headers = new HashMap<>();
        if (end > size) {
            String first = url() + "/deliveries?per_page=" + size;
            headers.put(
                    "Link", "<%s>; rel=\"first\", <%s&cursor=v1_%s>; rel=\"next\"".formatted(first, first, end - size));
        }
        return new Response(200, headers, items.toString());
    }

    @Override
    public void close() {
        server.close();
    }
}
