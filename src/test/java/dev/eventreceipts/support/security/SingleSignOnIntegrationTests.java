package dev.eventreceipts.support.security;

import static dev.eventreceipts.support.security.Browser.click;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OpenIdProvider;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.net.URLDecoder;
import java.text.ParseException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Single sign-on with identity providers that differ from {@link OpenIdProvider}, or that misbehave. */
@Tag("slow")
class SingleSignOnIntegrationTests {

    private static final String SIGNED_IN = "Signed in as grace";
    private static final String FAILED = "Single sign-on failed";
    private static final Map<String, Object> claims = new ConcurrentHashMap<>();

    private static WebServer provider;
    private static RunningReceiver receiver;
    private static volatile JWSAlgorithm algorithm;
    private static volatile JWK signingKey;
    private static volatile JWK publishedKey;
    private static volatile Answer userInfo;

    /** Whether the provider shows a page with a link, instead of redirecting at once. */
    private static volatile boolean waitsForUser;

    private final Browser browser = new Browser();

    private record Answer(int status, String type, String body) {

        static Answer json(Map<String, ?> body) {
            return new Answer(200, "application/json", JsonMapper.shared().writeValueAsString(body));
        }
    }

    @BeforeAll
    static void start() throws IOException {
        provider = new WebServer(exchange -> {
            Answer answer = answer(exchange);
            exchange.getResponseHeaders().set("Content-Type", answer.type());
            exchange.sendResponseHeaders(answer.status(), 0);
            exchange.getResponseBody().write(answer.body().getBytes(UTF_8));
            exchange.close();
        });
        receiver = RunningReceiver.start(OnH2.Database.newDatabase(), OpenIdProvider.settingsFor(provider.url()));
    }

    @BeforeEach
    void resetProvider() throws JOSEException {
        signWith("ES256");
        waitsForUser = false;
        userInfo = Answer.json(Map.of("sub", "1"));
        long now = Instant.now().getEpochSecond();
        claims.putAll(OpenIdProvider.claims("grace", "on-call"));
        claims.putAll(
                Map.of("iss", provider.url(), "sub", "1", "aud", OpenIdProvider.CLIENT, "iat", now, "exp", now + 600));
    }

    @AfterEach
    void closeBrowser() {
        browser.close();
        claims.clear();
    }

    @AfterAll
    static void stop() {
        receiver.close();
        provider.close();
    }

    private static void signWith(String name) throws JOSEException {
        algorithm = JWSAlgorithm.parse(name);
        signingKey = name.startsWith("ES")
                ? new ECKeyGenerator(Curve.forJWSAlgorithm(algorithm).iterator().next()).generate()
                : new RSAKeyGenerator(2048).generate();
        publishedKey = signingKey;
    }

    private static Answer answer(HttpExchange exchange) {
        String url = provider.url();
        return switch (exchange.getRequestURI().getPath()) {
            case "/.well-known/openid-configuration" ->
                Answer.json(Map.of(
                        "issuer", url,
                        "subject_types_supported", List.of("public"),
                        "authorization_endpoint", url + "/authorize",
                        "token_endpoint", url + "/token",
                        "userinfo_endpoint", url + "/userinfo",
                        "jwks_uri", url + "/keys",
                        "end_session_endpoint", url.replace("127.0.0.1", "localhost") + "/logout"));
            case "/authorize" -> {
                claims.putIfAbsent("nonce", parameter(exchange, "nonce"));
                String callback = parameter(exchange, "redirect_uri") + "?code=1&state=" + parameter(exchange, "state");
                yield waitsForUser
                        ? new Answer(200, "text/html", "<a href='%s'>Continue</a>".formatted(callback))
                        : redirect(exchange, callback);
            }
            case "/token" -> Answer.json(Map.of("access_token", "opaque", "token_type", "Bearer", "id_token", sign()));
            case "/keys" ->
                new Answer(
                        200, "application/jwk-set+json", new JWKSet(publishedKey).toString(/* publicKeysOnly= */ true));
            case "/userinfo" -> userInfo;
            default -> redirect(exchange, parameter(exchange, "post_logout_redirect_uri"));
        };
    }

    private static String parameter(HttpExchange exchange, String name) {
        String query = "&" + exchange.getRequestURI().getRawQuery();
        return URLDecoder.decode(query.replaceFirst(".*&" + name + "=([^&]*).*", "$1"), UTF_8);
    }

    private static Answer redirect(HttpExchange exchange, String url) {
        exchange.getResponseHeaders().set("Location", url);
        return new Answer(302, "text/plain", "");
    }

    private static String sign() {
        try {
            SignedJWT token = new SignedJWT(new JWSHeader(algorithm), JWTClaimsSet.parse(claims));
            token.sign(new DefaultJWSSignerFactory().createJWSSigner(signingKey, algorithm));
            return token.serialize();
        } catch (JOSEException | ParseException e) {
            throw new IllegalStateException(e);
        }
    }

    private HtmlPage signOn() throws IOException {
        return click(browser.open("http://127.0.0.1:" + receiver.port() + "/console"), "single sign-on");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ES256", "ES384", "ES512", "PS256", "RS256", "RS512"})
    void idTokenMayBeSignedWithAnyPublishedKey(String name) throws Exception {
        signWith(name);

        assertThat(signOn().asNormalizedText()).contains(SIGNED_IN);
    }

    @Test
    void idTokenSignedWithAnotherKeyIsRejected() throws Exception {
        signingKey = new ECKeyGenerator(Curve.P_256).generate();

        assertThat(signOn().asNormalizedText()).contains(FAILED);
    }

    @ParameterizedTest
    @CsvSource({"iss, https://other.example", "aud, another-application", "nonce, another-login"})
    void idTokenForSomethingElseIsRejected(String claim, String value) throws IOException {
        claims.put(claim, value);

        assertThat(signOn().asNormalizedText()).contains(FAILED);
    }

    @Test
    void expiredIdTokenIsRejected() throws IOException {
        claims.putAll(Map.of("iat", 1_000, "exp", 2_000));

        assertThat(signOn().asNormalizedText()).contains(FAILED);
    }

    @ParameterizedTest
    @CsvSource({"401, application/json, {}", "200, application/jwt, a.b.c", "200, application/json, {}"})
    void idTokenSufficesIfTheUserInfoCannotBeRead(int status, String type, String body) throws Exception {
        signWith("RS256");
        userInfo = new Answer(status, type, body);

        assertThat(signOn().asNormalizedText()).contains(SIGNED_IN);
    }

    @Test
    void userInfoOfAnotherUserIsRejected() throws IOException {
        userInfo = Answer.json(Map.of("sub", "2"));

        assertThat(signOn().asNormalizedText()).contains(FAILED);
    }

    @Test
    void emptyUserNameIsSkipped() throws Exception {
        signWith("RS256");
        claims.putAll(Map.of("preferred_username", "", "email", "grace@example.com"));

        assertThat(signOn().asNormalizedText()).contains("Signed in as grace@example.com");
    }

    @Test
    void signingOutLeadsThroughTheProvidersPageOnAnotherOrigin() throws IOException {
        assertThat(click(signOn(), "Sign out").asNormalizedText()).contains("You are signed out");
    }

    @Test
    void laterOfTwoTabsSignsInAfterTheEarlierOneHasFailed() throws IOException {
        waitsForUser = true;
        String earlier = signOn().getAnchorByText("Continue").getHrefAttribute();
        claims.remove("nonce");
        String later = signOn().getAnchorByText("Continue").getHrefAttribute();

        assertThat(browser.open(earlier).asNormalizedText()).contains(FAILED);
        assertThat(browser.open(later).asNormalizedText()).contains(SIGNED_IN);
    }
}
