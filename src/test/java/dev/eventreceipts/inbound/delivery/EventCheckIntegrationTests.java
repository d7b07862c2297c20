package dev.eventreceipts.inbound.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.core.traffic.TrafficCounter;
import dev.eventreceipts.fixtures.OpenIdProvider;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.crypto.bcrypt.BCrypt;

/** {@code POST /events/check}, as the build of a producer calls it, and what the receiver counts as a delivery. */
@ExtendWith(OutputCaptureExtension.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EventCheckIntegrationTests {

    private static final String CHECK = "/events/check";
    private static final String STRUCTURED = "application/cloudevents+json";
    private static final String BATCH = "application/cloudevents-batch+json";
    private static final String UNREACHABLE_ISSUER = "http://localhost:1/issuer";
    private static final String PAID = """
            {"orderId": "o-1", "amount": 12, "status": "paid"}""";

    private static OpenIdProvider identities;
    private static RunningReceiver running;

    @BeforeAll
    static void start() {
        var contracts = new ContractDirectory();
        contracts.write(
                "billing",
                "{ id: billing, from: [shop, slow, cut-off, reachable], types: [order], reads: [{ field: amount, type: integer }] }");
        contracts.write("shipping", """
                { id: shipping, from: [shop, slow, cut-off, reachable], types: [order], when: [/status?!=test], reads: [{ field: orderId, type: string }] }""");
        identities = new OpenIdProvider();
        String producers = "--event-receipts.producers.";
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.max-event-size=64KB",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("ada-password", BCrypt.gensalt(10)),
                producers + "shop.sources=urn:shop",
                producers + "shop.tokens=" + Fingerprint.sha256("shop".getBytes(UTF_8)),
                producers + "shop.acknowledge-rejected=true",
                producers + "slow.sources=urn:slow",
                producers + "slow.tokens=" + Fingerprint.sha256("slow".getBytes(UTF_8)),
                producers + "slow.rate=1",
                producers + "cut-off.sources=urn:cut-off",
                producers + "cut-off.jwt.issuer=" + UNREACHABLE_ISSUER,
                producers + "cut-off.jwt.audience=receipts",
                producers + "cut-off.jwt.subject=robot",
                producers + "reachable.sources=urn:reachable",
                producers + "reachable.jwt.issuer=" + identities.issuer(),
                producers + "reachable.jwt.audience=receipts",
                producers + "reachable.jwt.subject=robot");
    }

    @AfterAll
    static void stop() {
        running.close();
        identities.close();
    }

    @Test
    void acceptedEventShowsWhatEachConsumerWouldDo() {
        Response response = check(STRUCTURED, event("order", PAID.replace("paid", "test")));

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.at("/effect")).isEqualTo("false");
        assertThat(response.at("/consumers/0/projection/amount")).isEqualTo("12");
        assertThat(response.at("/consumers/1/filteredBy")).isEqualTo("/status?!=test");
        assertThat(response.text()).doesNotContain("effect-recorded", "null");
    }

    @Test
    void eventInBinaryModeIsCheckedToo() {
        Map<String, String> headers = Map.of(
                "Authorization", "Bearer shop",
                "Content-Type", "application/json",
                "Accept", "text/html",
                "ce-specversion", "1.0",
                "ce-id", "binary",
                "ce-source", "urn:shop",
                "ce-type", "order");

        assertThat(running.client().post(CHECK, headers, PAID).at("/consumers/1/projection/orderId"))
                .isEqualTo("o-1");
    }

    @Test
    void rejectionListsTheViolationsOfEveryConsumerDespiteAcknowledgeRejected() {
        Response response = check(STRUCTURED, event("order", "{}"));

        assertThat(response.line()).isEqualTo("422 contract-update-required missing-data-amount");
        assertThat(response.at("/violations/1/reason")).isEqualTo("missing-data-orderId");
        assertThat(response.at("/consumers/1/consumer")).isEqualTo("shipping");
        assertThat(response.find("/rejection")).isEmpty();
    }

    @Test
    void batchPassesOnlyIfEachOfItsEventsDoes() {
        String good = event("order", PAID);

        assertThat(check(BATCH, "[%s, %s]".formatted(good, good)).items()).hasSize(2);
        Response mixed = check(BATCH, "[%s, %s]".formatted(good, event("order", "{}")));
        assertThat(mixed.line()).isEqualTo("422 contract-update-required missing-data-amount");
        assertThat(mixed.at("/items/0/consumers/0/projection/amount")).isEqualTo("12");
        assertThat(mixed.at("/items/1/violations/1/reason")).isEqualTo("missing-data-orderId");
        assertThat(check(BATCH, "[%s, %s]".formatted(good, good.replace("\"id\"", "\"key\"")))
                        .line())
                .isEqualTo("400 rejected missing-id");
    }

    @Test
    void checkLeavesNoTraceWhateverItsResult() throws JOSEException {
        String good = event("order", PAID);
        Map<String, Object> before = readTraces();
        double failures = count("event_receipts.authentication.failures");

        List<Response> responses = List.of(
                check(STRUCTURED, good),
                check(STRUCTURED, "{}"),
                post(CHECK, "wrong", STRUCTURED, good),
                check(STRUCTURED, good.replace("urn:shop", "urn:slow")),
                check(STRUCTURED, good + " ".repeat(70_000)),
                check("application/cloudevents+xml", "<event/>"),
                check(STRUCTURED, event("order", "{}")),
                check(STRUCTURED, event("unknown", PAID)),
                post(CHECK, forgeToken(UNREACHABLE_ISSUER), STRUCTURED, good));

        assertThat(responses).map(Response::status).containsExactly(200, 400, 401, 403, 413, 415, 422, 422, 503);
        assertThat(readTraces()).isEqualTo(before);
        assertThat(count("event_receipts.authentication.failures")).isEqualTo(failures + 1);
    }

    @Test
    void oversizedDeliveryIsTheLastEventOfItsProducerUnlikeAnOversizedCheck() {
        String oversized = event("order", PAID) + " ".repeat(70_000);
        ProducerActivity activity = running.bean(ProducerActivity.class);
        running.runTasksOf(ProducerActivity.class);
        Map<String, Instant> before = activity.findLastEvents();

        assertThat(check(STRUCTURED, oversized).status()).isEqualTo(413);
        assertThat(activity.findLastEvents()).isEqualTo(before);

        assertThat(post("/events", "shop", STRUCTURED, oversized).status()).isEqualTo(413);
        running.runTasksOf(ProducerActivity.class);
        assertThat(activity.findLastEvents().get("shop")).isAfter(before.getOrDefault("shop", Instant.EPOCH));
    }

    @Test
    void checksHaveARateLimitOfTheirOwn() {
        String event = event("order", PAID).replace("urn:shop", "urn:slow");
        Map<String, Object> before = readTraces();

        assertThat(post(CHECK, "slow", STRUCTURED, event).status()).isEqualTo(200);
        assertThat(post(CHECK, "slow", STRUCTURED, event).status()).isEqualTo(429);

        assertThat(readTraces()).isEqualTo(before);
        assertThat(post("/events", "slow", STRUCTURED, event).status()).isEqualTo(201);
        assertThat(readTraces()).isNotEqualTo(before);
    }

    @Test
    void loginOfAnOperatorIsNoCredential() {
        ReceiverClient ada = running.client().asOperator("ada", "ada-password");

        assertThat(ada.get("/receipts").status()).isEqualTo(200);
        assertThat(ada.post(CHECK, Map.of("Content-Type", STRUCTURED), event("order", PAID))
                        .status())
                .isEqualTo(401);
    }

    @Test
    @Order(1) // The receiver limits its attempts to load the keys, and logs only those.
    void deliveryCountsAsUnavailableIfItsIssuerIsUnreachable(CapturedOutput log) throws JOSEException {
        String token = forgeToken(UNREACHABLE_ISSUER);

        assertThat(post("/events", token, STRUCTURED, "{}").reason()).isEqualTo("issuer-unavailable");

        assertThat(countUnavailable("cut-off")).isEqualTo(1);
        assertThat(log).contains("The keys of the token issuer at " + UNREACHABLE_ISSUER, "Connection refused");
    }

    @Test
    void forgedTokensThatExhaustTheReloadsDoNotCountAsUnavailable() throws JOSEException {
        String token = forgeToken(identities.issuer());

        assertThat(IntStream.range(0, 20)
                        .map(n -> post("/events", token, STRUCTURED, "{}").status()))
                .contains(503);

        assertThat(countUnavailable("reachable")).isZero();
    }

    /** Reads every row and every meter in which a delivery would appear. */
    private static Map<String, Object> readTraces() {
        running.runTasksOf(ProducerActivity.class);
        running.runTasksOf(TrafficCounter.class);
        Map<String, Object> traces = new LinkedHashMap<>();
        for (String table :
                List.of("event", "receipt", "rejection", "outbox", "traffic", "traffic_minute", "producer")) {
            traces.put(
                    table,
                    running.bean(JdbcTemplate.class)
                            .queryForList("select t::text from event_receipts_%s t order by 1".formatted(table)));
        }
        Map<Meter.Id, Double> meters = running.bean(MeterRegistry.class).getMeters().stream()
                .filter(meter -> meter.getId().getName().matches("event_receipts\\.(deliver|responses).*"))
                .collect(Collectors.toMap(
                        Meter::getId, meter -> meter.measure().iterator().next().getValue()));
        traces.put("meters", meters);
        return traces;
    }

    private static double countUnavailable(String producer) {
        return count("event_receipts.deliveries", "producer", producer, "state", "unavailable");
    }

    private static double count(String meter, String... tags) {
        return running.bean(MeterRegistry.class).find(meter).tags(tags).counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    /** Returns a token that has the expected claims, and names a key that its issuer does not have. */
    private static String forgeToken(String issuer) throws JOSEException {
        var token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("unknown").build(),
                new JWTClaimsSet.Builder()
                        .issuer(issuer)
                        .audience("receipts")
                        .subject("robot")
                        .build());
        token.sign(new RSASSASigner(new RSAKeyGenerator(2048).generate()));
        return token.serialize();
    }

    private static String event(String type, String data) {
        return """
                {"specversion": "1.0", "id": "%s", "source": "urn:shop", "type": "%s", "data": %s}""".formatted(ReceiverClient.newId(), type, data);
    }

    private static Response check(String contentType, String body) {
        return post(CHECK, "shop", contentType, body);
    }

    private static Response post(String path, String token, String contentType, String body) {
        return running.client()
                .post(path, Map.of("Authorization", "Bearer " + token, "Content-Type", contentType), body);
    }
}
