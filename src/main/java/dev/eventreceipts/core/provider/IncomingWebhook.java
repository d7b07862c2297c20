package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.cloudevent.AttributeSyntax;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.StrictJson;
import dev.eventreceipts.core.cloudevent.WebhookContext;
import dev.eventreceipts.core.provider.Template.Placeholder;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.CollectionUtils;
import org.springframework.util.MultiValueMap;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** A webhook request as received, or one of its events. It supplies the values for templates. Not thread-safe. */
public final class IncomingWebhook {

    /**
     * The maximum length of a <code>{../pointer}</code> value; a longer value counts as missing. It is limited because
     * each event of a list gets a copy.
     */
    private static final int MAX_OUTER_LENGTH = 256;

    private static final Pattern HEADER_PART_SEPARATOR = Pattern.compile("[,; ]");
    private static final Pattern EPOCH_TIME = Pattern.compile("\\d{1,13}");
    private static final Pattern SECONDS_WITH_FRACTION = Pattern.compile("\\d{1,10}\\.\\d{1,12}");

    /** A template such as <code>{/at}Z</code> appends an offset, which counts only for times without their own. */
    private static final Pattern APPENDED_OFFSET =
            Pattern.compile("(Z|UTC|[+-]\\d\\d:?\\d\\d)(?:Z|[+-]\\d\\d:\\d\\d)$");

    /** Matches a URL up to its path. The first group is what precedes the port, and the second is the port. */
    private static final Pattern ORIGIN = Pattern.compile("^(\\w+://[^/?#]*?)(:\\d+)?(?=[/?#]|$)");

    private final Function<String, @Nullable String> headers;
    private final @Nullable String query;
    private final @Nullable String url;
    private final byte[] body;

    /**
     * The values for attributes that are in neither the event's data nor a header, by the name of their placeholder.
     * See {@link WebhookContext#outerValues}.
     */
    private final Map<String, String> outerValues;

    /**
     * The parsed body. It is null until it is needed, because most signatures are verified without parsing the body.
     */
    private @Nullable JsonNode json;

    /** The body as received or, once {@link #json()} has converted a form, that JSON. */
    private byte[] data;

    /**
     * @param headers finds a header by its case-insensitive name
     * @param query as received
     * @param url the URL that is configured at the provider
     */
    public IncomingWebhook(
            Function<String, @Nullable String> headers, @Nullable String query, @Nullable String url, byte[] body) {
        this(headers, query, url, body, Map.of());
    }

    private IncomingWebhook(
            Function<String, @Nullable String> headers,
            @Nullable String query,
            @Nullable String url,
            byte[] body,
            Map<String, String> outerValues) {
        this.headers = headers;
        this.query = query;
        this.url = url;
        this.body = body;
        this.data = body;
        this.outerValues = outerValues;
    }

    /** Rebuilds a webhook from a delivery, so that templates can read it. The reverse of {@link #toDelivery}. */
    static IncomingWebhook fromDelivery(Delivery delivery) {
        var request = new IncomingWebhook(
                name -> CollectionUtils.firstElement(delivery.headers(name)),
                null,
                null,
                delivery.body(),
                delivery.webhook().outerValues());
        request.json = delivery.json();
        return request;
    }

    /**
     * Creates a delivery with the body as JSON, the {@link #outerValues}, and those of the named headers that the
     * request has.
     */
    Delivery toDelivery(String producer, Stream<String> headerNames) {
        JsonNode parsed = json();
        Stream<Header> contentType = Stream.of(new Header("Content-Type", "application/json"));
        Stream<Header> named = headerNames
                .distinct()
                .filter(name -> !name.equalsIgnoreCase("Content-Type"))
                .flatMap(name -> Stream.ofNullable(headers.apply(name)).map(value -> new Header(name, value)));
        return new Delivery(
                producer,
                Stream.concat(contentType, named).toList(),
                data,
                parsed.isMissingNode() ? null : parsed,
                WebhookContext.of(outerValues));
    }

    byte[] body() {
        return body;
    }

    @Nullable
    String query() {
        return query;
    }

    /**
     * The body as JSON; a missing node if it is neither JSON nor a form. Only the body decides which of the two it is,
     * because no provider signs the {@code Content-Type}.
     */
    JsonNode json() {
        if (json == null) {
            JsonNode parsed = StrictJson.parse(body);
            if (parsed == null && FormConverter.isForm(body)) {
                data = FormConverter.toJson(body);
                parsed = StrictJson.parse(data);
            }
            json = parsed == null ? MissingNode.getInstance() : parsed;
        }
        return json;
    }

    /**
     * Like {@link #json()}, but tolerates items that are not strict JSON in this list, and in the lists nested in its
     * items. See {@link LenientListReader}.
     */
    JsonNode jsonWithList(JsonPointer list, List<String> nested) {
        if (json().isMissingNode()) {
            json = Objects.requireNonNullElse(LenientListReader.parse(body, list, nested), json());
        }
        return json();
    }

    /**
     * Returns a copy that holds the {@linkplain WebhookContext#outerValues outer values} of these references, so that
     * they are still known after the request is split.
     */
    IncomingWebhook withOuterValues(List<Reference> references) {
        Map<String, String> values = new HashMap<>();
        references.stream()
                .filter(Reference::isOuterValue)
                .forEach(reference ->
                        values.put(reference.name(), readOuterValue(reference).strip()));
        values.values().removeIf(String::isEmpty);
        var request = new IncomingWebhook(headers, query, url, body, values);
        request.json = json();
        request.data = data;
        return request;
    }

    private String readOuterValue(Reference reference) {
        if (reference.kind() == Reference.Kind.SIGNED_QUERY) {
            return QueryStrings.withoutCredentials(QueryStrings.of(signedUrl()), List.of());
        }
        if (reference.kind() == Reference.Kind.PARAMETER) {
            return parameter(reference.key()); // The web server limits its length.
        }
        String value = member(reference.pointer());
        return value.length() > MAX_OUTER_LENGTH ? "" : value;
    }

    /** The same request, whose URL lacks its port or, if it had none, has the default port of its scheme. */
    IncomingWebhook withPortToggled() {
        String configured = Objects.toString(url, "");
        String defaultPort = configured.startsWith("https:") ? ":443" : ":80";
        String other =
                ORIGIN.matcher(configured).replaceFirst(found -> found.group(2) == null ? "$1" + defaultPort : "$1");
        return new IncomingWebhook(headers, query, other, body, outerValues);
    }

    /** The same request with one of its events as the body. */
    IncomingWebhook withBody(JsonNode event) {
        // UTF-8 has no bytes for a lone surrogate, so it stays an escape sequence.
        String text = ByteStrings.LONE_SURROGATE
                .matcher(event.toString())
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\u%04X".formatted((int) found.group().charAt(0))));
        return new IncomingWebhook(
                headers, query, url, LenientListReader.restore(event, text.getBytes(UTF_8)), outerValues);
    }

    /**
     * Returns a copy whose body is the form as JSON, without repetitions of the same value in a field. A signature over
     * {@code {fields}} covers such a value only once, so the repetitions are not authenticated.
     */
    IncomingWebhook withSignedFields() {
        MultiValueMap<String, String> fields = FormConverter.fields(ByteStrings.of(body));
        fields.replaceAll((_, values) -> values.stream().distinct().toList());
        return new IncomingWebhook(headers, query, url, FormConverter.toJson(fields), outerValues);
    }

    /** The same request without these members of the body. */
    IncomingWebhook withoutMembers(Stream<JsonPointer> members) {
        List<JsonPointer> present =
                members.filter(member -> !json().at(member).isMissingNode()).toList();
        return present.isEmpty() ? this : withBody(withoutMembers(json(), present.stream()));
    }

    /** A copy of the JSON without these members. */
    static JsonNode withoutMembers(JsonNode json, Stream<JsonPointer> members) {
        JsonNode rest = json.deepCopy();
        members.forEach(member -> {
            if (rest.at(member.head()) instanceof ObjectNode parent) {
                parent.remove(member.last().getMatchingProperty());
            }
        });
        return rest;
    }

    /** Fills a template; null if a value is missing. */
    byte @Nullable [] bytes(Template template) {
        String filled = template.fill(this::value, UnaryOperator.identity());
        return filled == null ? null : ByteStrings.toBytes(filled);
    }

    /** Fills a template; null if there is no template, or a value is missing. */
    @Nullable
    String text(@Nullable Template template) {
        String filled = template == null ? null : template.fill(this::value, UnaryOperator.identity());
        return filled == null ? null : ByteStrings.decode(filled);
    }

    /**
     * Fills a template and returns the result as an RFC 3339 time; null if it is missing or not a time. A number counts
     * seconds or milliseconds since 1970.
     */
    @Nullable
    String time(@Nullable Template template) {
        return toTime(text(template));
    }

    private static @Nullable String toTime(@Nullable String text) {
        if (text != null && EPOCH_TIME.matcher(text).matches()) {
            return Instant.ofEpochMilli(Long.parseLong(text) * (text.length() <= 10 ? 1000 : 1))
                    .toString();
        }
        return text != null && AttributeSyntax.isTimestamp(text) ? text : null;
    }

    /**
     * Like {@link #time}, but also reads seconds with a fraction, and the formats that {@link ProviderTimeParser}
     * converts. These forms are allowed for an event's time, but not for a signature's timestamp, because a dot or a
     * space could be mistaken for a separator in the signed text.
     */
    @Nullable
    String eventTime(@Nullable Template template) {
        String text =
                APPENDED_OFFSET.matcher(Objects.toString(text(template), "")).replaceFirst("$1");
        return SECONDS_WITH_FRACTION.matcher(text).matches()
                ? Instant.EPOCH
                        .plus(new BigDecimal(text).movePointRight(6).longValue(), ChronoUnit.MICROS)
                        .toString()
                : toTime(ProviderTimeParser.toRfc3339(text));
    }

    boolean lacks(Placeholder placeholder) {
        return placeholder.firstValue(this::value).isEmpty();
    }

    /** Describes the first required placeholder of these templates that has no value; null if all have one. */
    @Nullable
    String firstMissing(@Nullable Template... templates) {
        return Stream.of(templates)
                .flatMap(Stream::ofNullable)
                .flatMap(Template::requiredPlaceholders)
                .filter(this::lacks)
                .map(Placeholder::describe)
                .findFirst()
                .orElse(null);
    }

    /**
     * Reads the value that a template refers to, such as a header or a member of the body. Returns a
     * {@linkplain ByteStrings byte string}, which is empty if the request has no such value.
     */
    String value(Reference reference) {
        return switch (reference.kind()) {
            case HEADER -> headerOrPart(reference);
            case POINTER -> member(reference.pointer());
            case OUTER_POINTER, SIGNED_QUERY -> outerValues.getOrDefault(reference.name(), "");
            case PARAMETER -> outerValues.getOrDefault(reference.name(), parameter(reference.key()));
            case CONSTANT -> ByteStrings.encode(reference.key());
            case BODY -> ByteStrings.of(body);
            case HASH -> Fingerprint.sha256(body);
            case URL -> ByteStrings.encode(signedUrl());
            case FIELDS -> sortedFields();
        };
    }

    private String headerOrPart(Reference reference) {
        String header = Objects.toString(headers.apply(reference.key()), "");
        if (reference.part() == null) {
            return header;
        }
        String prefix = reference.partPrefix();
        return Stream.of(HEADER_PART_SEPARATOR.split(header))
                .filter(part -> part.startsWith(prefix))
                .map(part -> part.substring(prefix.length()))
                .findFirst()
                .orElse("");
    }

    private String member(JsonPointer pointer) {
        return ByteStrings.encode(json().at(pointer).asString(""));
    }

    private String parameter(String name) {
        MultiValueMap<String, String> parameters =
                FormConverter.fields(ByteStrings.encode(Objects.toString(query, "")));
        return Objects.toString(parameters.getFirst(ByteStrings.encode(name)), "");
    }

    private String sortedFields() {
        return FormConverter.fields(ByteStrings.of(body)).entrySet().stream()
                .flatMap(field -> field.getValue().stream().distinct().sorted().map(field.getKey()::concat))
                .collect(Collectors.joining());
    }

    /**
     * The URL that the provider has signed: the configured URL with the request's query. If both queries have the same
     * fields, the configured spelling is used, because HubSpot signs some characters decoded.
     */
    private String signedUrl() {
        String configured = Objects.toString(url, "");
        return url == null
                        || query == null
                        || FormConverter.fields(query).equals(FormConverter.fields(QueryStrings.of(configured)))
                ? configured
                : configured.split("\\?")[0] + "?" + query;
    }
}
