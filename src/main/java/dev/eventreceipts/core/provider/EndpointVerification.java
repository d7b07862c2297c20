package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.Key;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;
import tools.jackson.databind.node.StringNode;

/**
 * The handshake with which a provider checks a webhook URL, such as Slack's {@code url_verification}. The request is
 * answered and not recorded. These are the settings below {@code verification}.
 *
 * @param method the method of the request by which the provider verifies the URL: {@code POST} or {@code GET}
 * @param when identifies verification requests: a request is one if this template can be filled from it
 * @param signed whether that request is signed; a {@code GET} never is
 * @param secret where the request has a value that must equal the producer's verify token or, if there is none, one of
 *     its secrets
 * @param content the text whose HMAC replaces <code>{hex}</code> in the answer
 * @param answer the body of the response, as text or as a JSON object
 * @param status the status of the response
 */
public record EndpointVerification(
        @DefaultValue("POST") String method,
        @DefaultValue("") Template when,
        @DefaultValue("true") boolean signed,
        @Nullable Template secret,
        @Nullable Template content,
        @DefaultValue("") Template answer,
        @DefaultValue("200") int status) {

    private static final Pattern JSON_OBJECT = Pattern.compile("\\{\\s*\"");

    public EndpointVerification {
        Assert.isTrue(method.matches("GET|POST"), "method must be GET or POST");
        signed &= method.equals("POST");
        Assert.isTrue(
                method.equals("GET") || !when.references().isEmpty(),
                "when is missing: say how to tell the request from an event");
        Assert.isTrue(
                signed || content == null,
                "content needs a signed request: otherwise anybody could have anything signed");
    }

    public boolean isJson() {
        return JSON_OBJECT.matcher(answer.toString()).lookingAt();
    }

    boolean matches(String requestMethod, IncomingWebhook request) {
        return method.equals(requestMethod) && request.text(when) != null;
    }

    /** The body of the response to a request that {@link #matches}; null if its credentials are wrong. */
    byte @Nullable [] respond(
            ProviderDefinition definition,
            IncomingWebhook request,
            List<String> secrets,
            @Nullable String verifyToken,
            Instant now) {
        String signer = secrets.stream()
                .filter(each -> definition.verifier().verify(request, List.of(each), now) == null)
                .findFirst()
                .orElse(null);
        if ((signed && signer == null) || !hasSecret(request, verifyToken == null ? secrets : List.of(verifyToken))) {
            return null;
        }
        String hmac = signer == null ? null : signContent(definition, request, signer);
        String body = answer.fill(
                reference -> hmac != null && reference.name().equals("hex") ? hmac : request.value(reference),
                isJson() ? EndpointVerification::escapeJson : UnaryOperator.identity());
        return body == null ? null : ByteStrings.toBytes(body);
    }

    private boolean hasSecret(IncomingWebhook request, List<String> accepted) {
        byte[] given = Objects.toString(request.text(secret), "").getBytes(UTF_8);
        return secret == null || accepted.stream().anyMatch(each -> MessageDigest.isEqual(given, each.getBytes(UTF_8)));
    }

    /** The HMAC of {@link #content} in hex; null if there is no content, or no shared secret. */
    private @Nullable String signContent(ProviderDefinition definition, IncomingWebhook request, String signer) {
        String text = request.text(content);
        SignatureScheme scheme = definition.signature();
        Key key = scheme == null ? null : definition.keys().parse(scheme, signer);
        return text != null && key instanceof SecretKey
                ? HexFormat.of().formatHex(SignatureScheme.hmac(key, text.getBytes(UTF_8)))
                : null;
    }

    private static String escapeJson(String text) {
        String quoted = StringNode.valueOf(text).toString();
        return quoted.substring(1, quoted.length() - 1);
    }
}
