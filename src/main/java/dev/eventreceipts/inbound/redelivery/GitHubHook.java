package dev.eventreceipts.inbound.redelivery;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.core.producer.ProducerProperties.Redelivery;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Calls GitHub's REST API for the deliveries of one hook. The token is sent only to the configured host. */
final class GitHubHook {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_BODY_BYTES = 1024 * 1024;
    private static final Pattern NEXT_PAGE = Pattern.compile("<([^>]+)>\\s*;\\s*rel=\"next\"");

    private static final Pattern SECONDS = Pattern.compile("\\d{1,12}");

    /** One attempt of GitHub to deliver an event. All attempts for an event have the same guid. */
    record Item(
            long id,
            String guid,
            @JsonProperty("delivered_at") Instant deliveredAt,
            boolean redelivery,
            @JsonProperty("status_code") int statusCode,
            String event,
            @Nullable String action) {

        Item {
            List.of(guid, deliveredAt, event).forEach(Objects::requireNonNull);
        }
    }

    /**
     * One page of GitHub's list of deliveries.
     *
     * @param items the deliveries, newest first
     * @param next the URL of the next page; null on the last page
     * @param pause how long GitHub's rate limit forbids further requests
     */
    record Page(List<Item> items, @Nullable String next, Duration pause) {}

    private record Response(int status, byte[] body, String links, Duration pause) {}

    /**
     * A failed request to GitHub. The message is shown to operators, so it quotes nothing from a response. The
     * exception has no cause for the same reason.
     */
    @SuppressWarnings("serial")
    static final class RequestFailedException extends RuntimeException {

        /** How long the rate limit forbids further requests; zero if the failure has another reason. */
        final Duration pause;

        private RequestFailedException(String message, Duration pause) {
            super(message);
            this.pause = pause;
        }

        private RequestFailedException(String message) {
            this(message, Duration.ZERO);
        }
    }

    private final Redelivery settings;
    private final JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory(HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(TIMEOUT)
            .build());

    GitHubHook(Redelivery settings) {
        this.settings = settings;
        requests.setReadTimeout(TIMEOUT);
    }

    /**
     * Lists deliveries of any status, because {@code status=failure} omits those that got no response.
     *
     * @param page the {@link Page#next} of the previous page; empty for the first page
     */
    Page list(String page) {
        Response response = send(HttpMethod.GET, page.isEmpty() ? settings.url() + "/deliveries?per_page=100" : page);
        requireSuccess(response.status, "list the deliveries");
        Matcher next = NEXT_PAGE.matcher(response.links);
        try {
            Item[] items = JsonMapper.shared().readValue(response.body, Item[].class);
            return new Page(List.of(items), next.find() ? next.group(1) : null, response.pause);
        } catch (JacksonException _) {
            throw new RequestFailedException("The response is not a list of deliveries. Check redelivery.url.");
        }
    }

    /**
     * Asks GitHub to redeliver a webhook, and returns how long to wait before the next request. The statuses 400 and
     * 422 concern only this delivery, so they do not count as a failure.
     */
    Duration redeliver(long deliveryId) {
        Response response = send(HttpMethod.POST, settings.url() + "/deliveries/" + deliveryId + "/attempts");
        if (response.status != 400 && response.status != 422) {
            requireSuccess(response.status, "redeliver an event");
        }
        return response.pause;
    }

    private Response send(HttpMethod method, String url) {
        if (!url.startsWith(URI.create(settings.url()).resolve("/").toString())) {
            throw new RequestFailedException(
                    "The link to the next page leads to another host. Check the host in redelivery.url.");
        }
        try {
            ClientHttpRequest request = requests.createRequest(URI.create(url), method);
            request.getHeaders().setBearerAuth(settings.token());
            request.getHeaders().set(HttpHeaders.ACCEPT, "application/vnd.github+json");
            request.getHeaders().set(HttpHeaders.USER_AGENT, "event-receipts");
            request.getHeaders().set("X-GitHub-Api-Version", "2022-11-28");
            try (ClientHttpResponse response = request.execute()) {
                int status = response.getStatusCode().value();
                Duration pause = readPause(response.getHeaders());
                if (status >= 400 && !pause.isZero()) {
                    throw new RequestFailedException(
                            "GitHub's rate limit is exhausted. If this persists, use a token of another account.",
                            pause);
                }
                String links = String.join(",", response.getHeaders().getOrEmpty(HttpHeaders.LINK));
                return new Response(status, response.getBody().readNBytes(MAX_BODY_BYTES), links, pause);
            }
        } catch (IOException | IllegalArgumentException | CancellationException e) {
            throw new RequestFailedException(
                    "The request to GitHub failed with %s. Check redelivery.url and the network."
                            .formatted(e.getClass().getSimpleName()));
        }
    }

    /**
     * Returns how long the rate limit forbids further requests, or zero. GitHub's rate limits last at most an hour. The
     * reset time is compared with the response's {@code Date} header, not with the local clock.
     */
    private static Duration readPause(HttpHeaders headers) {
        String retryAfter = Objects.toString(headers.getFirst(HttpHeaders.RETRY_AFTER), "");
        String reset = Objects.toString(headers.getFirst("X-RateLimit-Reset"), "");
        long seconds;
        if (SECONDS.matcher(retryAfter).matches()) {
            seconds = Long.parseLong(retryAfter);
        } else if ("0".equals(headers.getFirst("X-RateLimit-Remaining"))
                && SECONDS.matcher(reset).matches()) {
            seconds = Long.parseLong(reset) - headers.getDate() / 1000;
        } else {
            return Duration.ZERO;
        }
        return Duration.ofSeconds(Math.clamp(seconds, 0, 3600) + 1);
    }

    private static void requireSuccess(int status, String request) {
        if (status / 100 != 2) {
            String advice = switch (status) {
                case 301, 302, 307, 308 -> " If the repository was renamed or moved, change redelivery.url.";
                case 401 -> " Replace redelivery.token, which is wrong or has expired.";
                case 403, 404 -> " Check redelivery.url, and that the token may read and write webhooks.";
                default -> "";
            };
            throw new RequestFailedException(
                    "GitHub answered %s to the request to %s.%s".formatted(status, request, advice));
        }
    }
}
