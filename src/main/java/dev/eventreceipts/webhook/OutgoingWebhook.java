package dev.eventreceipts.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.cloudevent.StrictJson;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The request that a provider would send for a body. It is the counterpart of {@link WebhookRequest}: where that reads
 * a placeholder of a description, this writes it. Used by one thread.
 */
public final class OutgoingWebhook {

    private final Webhook description;
    private final @Nullable String url;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, String> parameters = new TreeMap<>();
    private byte[] body;

    /**
     * A request without a signature. If the provider sends the delivery's id in a header and that is missing, it gets a
     * random one.
     *
     * @param url the address that the provider was given; needed only if it signs that
     * @param body JSON or a form
     */
    public OutgoingWebhook(Webhook description, @Nullable String url, Map<String, String> headers, byte[] body) {
        this.description = description;
        this.url = url;
        this.body = body;
        this.headers.putAll(headers);
        this.headers.putIfAbsent(
                "Content-Type", WebhookRequest.isForm(body) ? "application/x-www-form-urlencoded" : "application/json");
        makeUpHeaders(description.id());
    }

    /**
     * Adds the time and the signature, or replaces them. The body changes only if one of them stands in it.
     *
     * @param anyKey one of this request's description
     * @throws IllegalArgumentException if a value is missing that the provider signs
     */
    public void sign(SigningKey anyKey, Instant now) {
        SigningKey key = description.adaptKey(anyKey, read());
        SignatureScheme scheme = key.scheme();
        WebhookRequest.headerNames(scheme.from() + scheme.timestamp()).forEach(headers::remove);
        JsonNode json = scheme.signsEachEvent() ? parseBody() : null;
        List<JsonNode> events = json == null ? List.of() : description.findEvents(json);
        if (json == null || events.isEmpty()) {
            signBody(key, now);
            return;
        }
        for (JsonNode event : events) {
            if (event instanceof ObjectNode object) {
                body = event.toString().getBytes(UTF_8);
                signBody(key, now);
                object.setAll((ObjectNode) parseBody());
            }
        }
        body = json.toString().getBytes(UTF_8);
    }

    private void signBody(SigningKey key, Instant now) {
        SignatureScheme scheme = key.scheme();
        if (scheme.timestamp() != null) {
            write(scheme.timestamp(), scheme.timestampFormat().format(now), scheme.separator());
        }
        makeUpHeaders(scheme.content());
        if (scheme.outsideEvents()) { // Mailgun signs a random token that stands beside the event.
            WebhookRequest.names(scheme.content())
                    .filter(name -> name.startsWith("/") && read().text("{" + name + "}") == null)
                    .forEach(pointer -> writeMember(pointer, UUID.randomUUID().toString()));
        }
        byte[] signed = scheme.sendsSecret() ? body : read().bytes(scheme.content(), UnaryOperator.identity());
        if (signed == null) {
            throw new IllegalArgumentException(
                    "The provider signs the %s, which is missing.".formatted(read().findMissing(scheme.content())));
        }
        write(scheme.from(), scheme.sign(key.key(), signed), scheme.separator());
    }

    /** Gives each missing header of a template a random value. The event's type is never made up. */
    private void makeUpHeaders(String template) {
        List<String> ofType = WebhookRequest.headerNames(description.type()).toList();
        WebhookRequest.PLACEHOLDER.matcher(template).results().forEach(placeholder -> {
            List<String> names = WebhookRequest.headerNames(placeholder.group()).toList();
            if (!names.isEmpty() && names.stream().noneMatch(headers::containsKey) && !ofType.containsAll(names)) {
                headers.put(names.get(0), UUID.randomUUID().toString());
            }
        });
    }

    /**
     * Puts a value where the first placeholder of a template reads it.
     *
     * @param separator precedes the value if its header has another one already
     */
    private void write(String template, String value, String separator) {
        String name = WebhookRequest.names(template).findFirst().orElseThrow();
        if (name.startsWith("/")) {
            writeMember(name, value);
        } else if (name.startsWith("?")) {
            parameters.put(name.substring(1), value);
        } else {
            String[] headerAndPart = name.split(":", 2);
            boolean hasKey = headerAndPart.length == 2 && !headerAndPart[1].equals("0");
            String part = hasKey ? headerAndPart[1] + "=" + value : value;
            headers.merge(headerAndPart[0], part, (before, added) -> before + separator + added);
        }
    }

    /** Digits become a number, unless the body has a text there. */
    private void writeMember(String path, String value) {
        JsonNode json = parseBody();
        if (!json.isObject()) {
            throw new IllegalArgumentException("The body must be a JSON object: the provider writes " + path + ".");
        }
        JsonPointer pointer = JsonPointer.compile(path);
        ObjectNode parent = json.withObject(pointer.head());
        String member = pointer.last().getMatchingProperty();
        if (value.matches("\\d{1,18}") && !parent.path(member).isString()) {
            parent.put(member, Long.parseLong(value));
        } else {
            parent.put(member, value);
        }
        body = json.toString().getBytes(UTF_8);
    }

    private JsonNode parseBody() {
        JsonNode json = StrictJson.parse(body);
        if (json == null) {
            throw new IllegalArgumentException("The body must be JSON: the provider's signature or time stands in it.");
        }
        return json;
    }

    /** The request as a receiver reads it. */
    public WebhookRequest read() {
        return new WebhookRequest(headers::get, query(), url, body);
    }

    /** By their names, in any case. */
    public Map<String, String> headers() {
        return Collections.unmodifiableMap(headers);
    }

    /** Percent-encoded; null if there is none. */
    public @Nullable String query() {
        return parameters.isEmpty()
                ? null
                : parameters.entrySet().stream()
                        .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), UTF_8))
                        .collect(Collectors.joining("&"));
    }

    public byte[] body() {
        return body;
    }
}
