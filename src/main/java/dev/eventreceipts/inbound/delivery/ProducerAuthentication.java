package dev.eventreceipts.inbound.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.producer.CloudEventsProducer;
import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.ProducerProperties.Jwt;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.producer.ProviderSecretResolver;
import dev.eventreceipts.core.provider.IncomingWebhook;
import dev.eventreceipts.core.provider.SignatureVerifier.Refusal;
import dev.eventreceipts.core.provider.StandardWebhooks;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.security.AccessRules;
import dev.eventreceipts.support.security.AuthenticationMetrics;
import dev.eventreceipts.support.security.JwtVerifier;
import dev.eventreceipts.support.security.LocalAccess;
import dev.eventreceipts.support.security.RequestOrigin;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.http.HttpServletRequest;
import java.net.MalformedURLException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

/**
 * Authenticates the producer of an HTTP request: by a token (RFC 6750), a signature, or both, as configured for each
 * producer. While {@link LocalAccess} is open, every program on this machine may deliver. Failures are counted in
 * {@code event_receipts.authentication.failures}, by {@code producer} and {@code reason}.
 */
@Component
public class ProducerAuthentication {

    private static final String BEARER = "Bearer ";
    private static final Pattern TOKEN_IN_QUERY = Pattern.compile("(?:^|&)access_token=([^&]*)");

    /**
     * A sender whose headers have been accepted. Its signature, if it needs one, can only be verified with the body.
     *
     * @param tokenOwner the producer whose token the request has, if any
     */
    record PendingSender(@Nullable String tokenOwner, Function<byte[], @Nullable String> verifier) {

        /**
         * @return the producer's name; null if no credentials are configured
         * @throws ProblemException with 401 if the signature is wrong
         */
        @Nullable
        String verify(byte[] body) {
            return verifier.apply(body);
        }
    }

    private final Map<String, String> producerByTokenHash = new HashMap<>();
    private final Map<String, JwtVerifier> identityTokensByProducer = new HashMap<>();
    private final ProducerRegistry producers;
    private final ProviderSecretResolver providerSecrets;
    private final LocalAccess localAccess;
    private final Host host;
    private final Clock clock;
    private final ProducerActivity activity;
    private final DeliveryMetrics deliveryMetrics;
    private final MeterRegistry metrics;

    ProducerAuthentication(
            ProducerRegistry producers,
            ProviderSecretResolver providerSecrets,
            LocalAccess localAccess,
            Host host,
            Clock clock,
            ProducerActivity activity,
            DeliveryMetrics deliveryMetrics,
            MeterRegistry metrics)
            throws MalformedURLException {
        this.producers = producers;
        this.providerSecrets = providerSecrets;
        this.localAccess = localAccess;
        this.host = host;
        this.clock = clock;
        this.activity = activity;
        this.deliveryMetrics = deliveryMetrics;
        this.metrics = metrics;
        for (Producer producer : producers.all()) {
            producer.access().tokenHashes().forEach(hash -> producerByTokenHash.put(hash, producer.name()));
            Jwt jwt = producer.access().jwt();
            if (jwt != null) {
                identityTokensByProducer.put(
                        producer.name(), new JwtVerifier(jwt.issuer(), jwt.audience(), jwt.subject()));
            }
        }
    }

    /**
     * Whether a request is a delivery or a producer's check, which this class authenticates. Deliveries bypass Spring
     * Security's filters, because some of those read the body. Every method on a producer's path counts, because these
     * paths are public, and nobody must be able to try an operator's password there.
     */
    public static boolean isDelivery(HttpServletRequest request) {
        String path = AccessRules.path(request);
        return path.equals("/events")
                || EventCheckController.isCheck(request)
                || path.equals("/webhooks")
                || path.startsWith("/webhooks/")
                || isPostToRoot(request);
    }

    /** Whether the request is {@code POST /}, which suggests that the sender's URL lacks {@code /events}. */
    public static boolean isPostToRoot(HttpServletRequest request) {
        String path = AccessRules.path(request);
        return request.getMethod().equals("POST") && (path.isEmpty() || path.equals("/"));
    }

    /**
     * The first of two steps that authenticate a sender of CloudEvents. It needs no body, so that an unknown sender is
     * rejected before its body is read.
     *
     * @throws ProblemException with 401, or with 403 if only local requests are allowed
     */
    PendingSender checkHeaders(HttpServletRequest request) {
        if (localAccess.isOpen()) {
            requireLocalSender(request);
            return new PendingSender(null, _ -> null);
        }
        if (producers.names().isEmpty()) {
            throw unauthorized(
                    request,
                    "no-credentials",
                    "This receiver has no producers. Configure event-receipts.producers. For development and tests without"
                            + " any credentials, set event-receipts.trust-localhost=true.");
        }
        List<CloudEventsProducer> candidates = producers.cloudEventsProducers();
        CloudEventsProducer tokenOwner = tokenOwnerOf(request, candidates);

        if (tokenOwner == null) {
            List<CloudEventsProducer> signers = candidates.stream()
                    .filter(ProducerAuthentication::needsOnlySignature)
                    .toList();
            return expectSignature(request, null, signers);
        }
        DeliveryMetrics.setProducer(request, tokenOwner.name());
        if (tokenOwner.signingKeys().isEmpty()) {
            return new PendingSender(tokenOwner.name(), _ -> tokenOwner.name());
        }
        return expectSignature(request, tokenOwner.name(), List.of(tokenOwner));
    }

    private static boolean needsOnlySignature(CloudEventsProducer producer) {
        return !producer.access().needsToken() && !producer.signingKeys().isEmpty();
    }

    /**
     * Rejects requests from other machines, and those that a page of another site has made a local browser send. The
     * standalone program accepts deliveries through a tunnel on this machine, so that developers can try webhooks,
     * unless they come from a browser. An application that embeds the library may be public, so it accepts no tunnel.
     */
    private void requireLocalSender(HttpServletRequest request) {
        boolean isBrowser = RequestOrigin.isBrowser(request);
        boolean allowsTunnel =
                host.isStandalone() && !isBrowser && request.getRemoteAddr().equals(request.getLocalAddr());
        ProblemType.FORBIDDEN.throwIf(
                !allowsTunnel && RequestOrigin.isOtherMachine(request),
                "Without event-receipts.producers, only programs on this machine may send events.");
        ProblemType.FORBIDDEN.throwIf(
                isBrowser && RequestOrigin.isOtherSite(request),
                "Without event-receipts.producers, web pages of other sites may not send events. Send them from a"
                        + " program, without the headers Origin and Sec-Fetch-Site.");
    }

    private PendingSender expectSignature(
            HttpServletRequest request, @Nullable String tokenOwner, List<CloudEventsProducer> signers) {
        if (signers.isEmpty() || !hasSignatureHeader(request)) {
            throw unauthorized(
                    request,
                    "no-credentials",
                    "Send the token of a producer, or sign the delivery. A token in a header other than Authorization"
                            + " needs event-receipts.producers.<name>.token-header. " + adviseOnWebhooks());
        }
        if (!CloudEventReader.isEventFormat(String.valueOf(request.getContentType()))) {
            throw unauthorized(
                    request,
                    "unsigned-attributes",
                    "A signature covers only the body: send signed events in structured or batched mode.");
        }
        return new PendingSender(tokenOwner, body -> findSigner(signers, request, body));
    }

    private static boolean hasSignatureHeader(HttpServletRequest request) {
        return request.getHeader("webhook-signature") != null || request.getHeader("svix-signature") != null;
    }

    private String findSigner(List<CloudEventsProducer> signers, HttpServletRequest request, byte[] body) {
        var signed = new IncomingWebhook(request::getHeader, null, null, body);
        List<Refusal> found = new ArrayList<>();
        for (CloudEventsProducer producer : signers) {
            Refusal failure =
                    StandardWebhooks.DEFINITION.verifier().verify(signed, producer.signingKeys(), clock.instant());
            if (failure == null) {
                return producer.name();
            }
            found.add(failure);
        }
        Refusal closest = Refusal.closest(found);
        recordWrongCredentials(request, null);
        throw unauthorized(request, closest.reason(), closest.detail());
    }

    /**
     * Finds the secrets with which a provider signs a tenant's webhooks. If the tenant is null, returns the secrets
     * that are configured for the provider itself.
     *
     * @throws ProblemException with 503 if the application's {@code TenantSecrets} bean fails
     */
    List<String> findSecrets(Provider provider, @Nullable String tenant) {
        try {
            return providerSecrets.find(provider, tenant);
        } catch (ProviderSecretResolver.UnavailableException e) {
            throw new ProblemException(ProblemType.SECRETS_UNAVAILABLE, e.getMessage() + " Send the webhook again.");
        }
    }

    /**
     * Authenticates a provider's webhook.
     *
     * @param secrets the result of {@link #findSecrets}
     * @throws ProblemException with 401 unless the request has each credential that is configured for the provider
     */
    void verifyWebhook(
            Provider provider,
            @Nullable String tenant,
            List<String> secrets,
            HttpServletRequest request,
            IncomingWebhook webhook) {
        boolean isSigned = provider.definition().signature() != null;
        boolean needsToken = provider.access().needsToken() || !isSigned;
        if (needsToken && tokenOwnerOf(request, List.of(provider)) == null) {
            throw unauthorized(request, "no-credentials", "Send the token of " + provider.name() + ".");
        }
        if (isSigned) {
            verifySignature(provider, tenant, secrets, request, webhook);
        }
    }

    private void verifySignature(
            Provider provider,
            @Nullable String tenant,
            List<String> secrets,
            HttpServletRequest request,
            IncomingWebhook webhook) {
        Refusal failure = provider.definition().verifier().verify(webhook, secrets, clock.instant());
        // Notes the failure as a sign of a wrong secret, unless the request has no signature or is for an unknown
        // tenant. Such a request does not come from the provider.
        boolean hasSignature = failure == null || !failure.reason().equals("no-credentials");
        boolean mayBeFromProvider = hasSignature && !(provider.hasTenants() && secrets.isEmpty());
        if (mayBeFromProvider && tenant != null) {
            activity.recordRequestOfTenant(provider.name(), tenant, /* isValid= */ failure == null);
        }
        if (failure == null) {
            return;
        }
        if (mayBeFromProvider) {
            recordWrongCredentials(request, provider.name());
        }
        throw unauthorized(request, failure.reason(), "Webhook of " + provider.name() + ": " + failure.detail());
    }

    /**
     * Finds the producer among {@code candidates} that owns the request's token. One valid token is enough, because
     * some platforms add an {@code Authorization} header of their own.
     *
     * @return null if the request has no token
     * @throws ProblemException with 401 if no candidate owns any of the request's tokens
     */
    private <T extends Producer> @Nullable T tokenOwnerOf(HttpServletRequest request, List<T> candidates) {
        boolean hasToken = false;
        for (T candidate : candidates) {
            String header = candidate.access().tokenHeader();
            String token = header == null ? null : request.getHeader(header);
            if (token != null && findOwner(request, token, List.of(candidate)).isPresent()) {
                return candidate;
            }
            hasToken |= token != null;
        }
        for (String token : readTokens(request)) {
            hasToken = true;
            Optional<T> owner = findOwner(request, token, candidates);
            if (owner.isPresent()) {
                return owner.get();
            }
        }
        if (hasToken) {
            rejectTokenOfOtherEndpoint(request, candidates);

            if (candidates.stream().anyMatch(Producer::hasCredentials)) {
                recordWrongCredentials(
                        request, candidates.getFirst() instanceof Provider provider ? provider.name() : null);
            }
            throw unauthorized(
                    request,
                    "wrong-token",
                    "No producer has this token. A JWT must be valid, and have the configured issuer, audience and subject. "
                            + adviseOnWebhooks());
        }
        return null;
    }

    private static String adviseOnWebhooks() {
        return "Providers send their webhooks to " + Links.to("/webhooks/<producer>") + ".";
    }

    /**
     * Throws a 401 that names the correct URL if the token belongs to a producer of another endpoint. Naming that
     * producer reveals nothing, because the sender has its token.
     */
    private void rejectTokenOfOtherEndpoint(HttpServletRequest request, List<? extends Producer> candidates) {
        List<Producer> others = producers.all().stream()
                .filter(producer -> !candidates.contains(producer))
                .toList();
        for (String token : readTokens(request)) {
            findOwner(request, token, others).ifPresent(owner -> {
                String path = owner instanceof Provider ? "/webhooks/" + owner.name() : "/events";
                recordWrongCredentials(request, owner instanceof Provider ? owner.name() : null);
                throw unauthorized(
                        request,
                        "wrong-token",
                        "This is the token of %s, which must send to %s.".formatted(owner.name(), Links.to(path)));
            });
        }
    }

    private <T extends Producer> Optional<T> findOwner(HttpServletRequest request, String token, List<T> candidates) {
        String name = producerByTokenHash.get(Fingerprint.sha256(token.getBytes(UTF_8)));
        return candidates.stream()
                .filter(producer -> producer.name().equals(name))
                .findFirst()
                .or(() -> candidates.stream()
                        .filter(producer -> isIdentityTokenOf(producer, request, token))
                        .findFirst());
    }

    /**
     * Verifies a JWT. A 503 counts as a delivery that was not recorded only if the issuer is unreachable, because a
     * stranger can also cause a 503, by exhausting the reloads of the keys with forged tokens.
     */
    private boolean isIdentityTokenOf(Producer producer, HttpServletRequest request, String token) {
        JwtVerifier identityTokens = identityTokensByProducer.get(producer.name());
        if (identityTokens == null) {
            return false;
        }
        try {
            return identityTokens.accepts(token);
        } catch (ProblemException e) {
            if (identityTokens.isIssuerUnreachable()) {
                deliveryMetrics.countUnavailable(request, producer.name(), ProblemType.ISSUER_UNAVAILABLE);
            }
            throw e;
        }
    }

    /** Notes a sign of a wrong secret, unless the request is a check, after which no event can be missing. */
    private void recordWrongCredentials(HttpServletRequest request, @Nullable String provider) {
        if (!EventCheckController.isCheck(request)) {
            activity.recordWrongCredentials(provider);
        }
    }

    /** Reads the tokens from the query (CloudEvents webhooks 1.0.2 section 3) and the {@code Authorization} header. */
    private static List<String> readTokens(HttpServletRequest request) {
        List<String> tokens = new ArrayList<>(2);
        Matcher parameter = TOKEN_IN_QUERY.matcher(Objects.toString(request.getQueryString(), ""));
        if (parameter.find()) {
            tokens.add(percentDecode(parameter.group(1)));
        }
        String authorization = request.getHeader(HttpHeaders.AUTHORIZATION);
        if (authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            tokens.add(authorization.substring(BEARER.length()).strip());
        }
        return tokens;
    }

    /**
     * Decodes a token from the query, where senders may percent-encode the {@code +}, {@code /} and {@code =}
     * characters (RFC 6750 section 2.3).
     */
    private static String percentDecode(String token) {
        try {
            return StringUtils.uriDecode(token, UTF_8);
        } catch (IllegalArgumentException _) { // The token has a percent sign that encodes nothing.
            return token;
        }
    }

    private ProblemException unauthorized(HttpServletRequest request, String reason, String detail) {
        AuthenticationMetrics.countFailure(metrics, DeliveryMetrics.producerOf(request), reason);
        ProblemException problem = new ProblemException(ProblemType.UNAUTHORIZED, detail);
        problem.getHeaders().set(HttpHeaders.WWW_AUTHENTICATE, "Bearer");
        return problem;
    }
}
