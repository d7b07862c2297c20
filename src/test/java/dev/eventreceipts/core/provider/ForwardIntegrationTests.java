package dev.eventreceipts.core.provider;

import static dev.eventreceipts.fixtures.AwaitDefaults.PROMPTLY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.core.revision.ForwardContractSource;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.operations.message.BacklogService;
import dev.eventreceipts.operations.retention.ManualRetention;
import dev.eventreceipts.outbound.attempt.Target;
import dev.eventreceipts.outbound.worker.Sender;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlElement;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;

/** A service behind {@code forward-to} gets the provider's requests. */
@Tag("slow")
class ForwardIntegrationTests {

    private static final String SECRET = "made-up-secret";
    private static final String ADYEN_KEY = "ABCDEF0123456789";
    private static final String LINE = "--event-receipts.producers.line.secrets=" + SECRET;
    private static final String FORWARD_LINE = "--event-receipts.producers.line.forward-to=${service}";
    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static final List<Request> REQUESTS = new CopyOnWriteArrayList<>();

    private static volatile int status;
    private static volatile String unavailablePath = "";
    private static WebServer service;
    private static RunningReceiver running;
    private static ReceiverClient ada;

    private final String id = ReceiverClient.newId();

    private record Request(String path, Headers headers, String body) {

        boolean isSigned(String provider, String secret) {
            var request = new IncomingWebhook(headers::getFirst, null, service.url() + path, body.getBytes(UTF_8));
            return ProviderDefinition.valueOf(provider).verifier().verify(request, List.of(secret), Instant.now())
                    == null;
        }
    }

    @BeforeAll
    static void start() throws IOException {
        service = new WebServer(exchange -> {
            int answer = status;
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            REQUESTS.add(new Request(exchange.getRequestURI().toString(), exchange.getRequestHeaders(), body));
            String credentials = exchange.getRequestHeaders().getFirst("Authorization");
            if (answer == 308) {
                exchange.getResponseHeaders()
                        .set("Location", "https://ada:pw@www.shop.example/hook/9fK2xQ7zLm?token=private");
            }
            if (answer == 422) {
                byte[] echo = ("Unknown: " + credentials.replace("/", "\\/")).getBytes(UTF_8);
                exchange.sendResponseHeaders(answer, echo.length);
                exchange.getResponseBody().write(echo);
                exchange.close();
            } else {
                WebServer.answer(exchange.getRequestURI().getPath().equals(unavailablePath) ? 503 : answer)
                        .handle(exchange);
            }
        });
        CONTRACTS.write(
                "second",
                "{ id: second, from: [github], types: [com.github.issues.*], reads: [{ field: number, type: number }] }");
        CONTRACTS.write(
                "stranger",
                "{ id: stranger, from: [stripe], types: [foreign], reads: [], deliver-to: forward-github }");
        CONTRACTS.write("all", "{ id: all, from: [gitlab], types: ['*'], versions: ['*'] }");
        CONTRACTS.write(
                "slack", "{ id: forward-slack, from: [slack], types: [/order], reads: [], deliver-to: forward-slack }");
        running = start(
                PostgresServer.newDatabase(),
                "--spring.config.additional-location=classpath:forward.yaml",
                "--spring.main.sources=" + AbstractWebhookIntegrationTests.Accounts.class.getName(),
                "--management.endpoints.web.exposure.include=health,env,configprops",
                "--management.endpoint.env.show-values=always",
                "--management.endpoint.configprops.show-values=always",
                "--event-receipts.contracts=" + CONTRACTS.path());
        ada = operator(running);
    }

    private static RunningReceiver start(String database, String... settings) {
        Stream<String> common = Stream.of(
                "--service=" + service.url(),
                "--event-receipts.producers.github.secrets[0]=" + SECRET,
                "--event-receipts.producers.github.secrets[1]=next-made-up-secret",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=$2a$04$Jfm9agZO2Rj5AD6RgO0jdueirOBvSWhavj64TJ.TC6Rd92effxSpW");
        return RunningReceiver.start(
                database, Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
    }

    private static ReceiverClient operator(RunningReceiver receiver) {
        return receiver.client().asOperator("ada");
    }

    @AfterAll
    static void stop() {
        running.close();
        service.close();
    }

    @BeforeEach
    void acceptEverything() {
        status = 204;
        unavailablePath = "";
    }

    private static Response send(
            RunningReceiver to, String path, String provider, String secret, Map<String, String> headers, String body) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(provider);
        var request =
                new OutgoingWebhook(webhook, "https://hooks.example/webhooks/" + path, headers, body.getBytes(UTF_8));
        request.sign(webhook.keys().findSigningKey(secret).orElseThrow(), Instant.now());
        return to.client().post("/webhooks/" + path, request.headers(), request.body());
    }

    private static Response send(String provider, String body) {
        return send(running, provider, provider, SECRET, Map.of(), body);
    }

    private Response sendIssue(RunningReceiver to, String secret, String body) {
        var headers = Map.of(
                "X-GitHub-Event", "issues",
                "X-GitHub-Delivery", id,
                "X-GitHub-Hook-ID", "hook-of-" + id,
                "Content-Type", "application/json; charset=utf-8",
                "Cookie", "session=private",
                "traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
        return send(to, "github", "github", secret, headers, body);
    }

    /** Waits for the requests that mention this test's id. */
    private List<Request> forwarded(int count) {
        return await().until(
                        () -> REQUESTS.stream()
                                .filter(each -> (each.body + each.headers.values()).contains(id))
                                .toList(),
                        found -> found.size() == count);
    }

    @Test
    void serviceGetsTheSameBytesAndTheProvidersHeadersSignedWithTheFirstSecret() {
        String body =
                "{ \"action\":\"opened\",\r\n\t\"number\": 12345678901234567890.10, \"title\": \"Käse \\u00e4 🧀\" }\n";

        Response first = sendIssue(running, "next-made-up-secret", body);

        assertThat(first.body().findValuesAsString("consumer")).containsExactlyInAnyOrder("forward-github", "second");
        Request request = forwarded(1).get(0);
        assertThat(request.path).isEqualTo("/github");
        assertThat(request.body).isEqualTo(body);
        assertThat(request.isSigned("github", SECRET)).isTrue();
        assertThat(request.headers.get("Content-Type")).containsExactly("application/json; charset=utf-8");
        assertThat(request.headers.getFirst("X-GitHub-Hook-ID")).isEqualTo("hook-of-" + id);
        assertThat(request.headers.getFirst("traceparent")).contains("0af7651916cd43dd8448eb211c80319c");
        assertThat(request.headers).containsKey("Idempotency-key").doesNotContainKeys("Cookie", "Ce-id");
        assertThat(sendIssue(running, SECRET, body).state()).isEqualTo("duplicate-or-replay-suppressed");
    }

    @Test
    void unknownOutcomeIsRetriedWithANewSignatureAndAnyVersionIsAccepted() {
        status = 500;
        send("stripe", """
                {"id":"%s","type":"never.seen","api_version":"2099-01-01.zinnia"}""".formatted(id));
        Request first = forwarded(1).get(0);
        status = 204;

        Request second = forwarded(2).get(1);

        assertThat(second.isSigned("stripe", SECRET)).isTrue();
        assertThat(second.headers.get("Idempotency-Key")).isEqualTo(first.headers.get("Idempotency-Key"));
        assertThat(ada.get("/rejections?id=" + id).items()).isEmpty();
    }

    private void sendStripeEvent(String path, String secret, String eventId) {
        send(running, path, "stripe", secret, Map.of(), """
                {"id":"%s","type":"a"}""".formatted(eventId));
    }

    private String awaitMessage(String outcome) {
        return await().atMost(PROMPTLY)
                .until(
                        () -> ada.get("/messages?outcome=" + outcome + "&id=" + id)
                                .text(),
                        text -> text.contains(id));
    }

    @Test
    void serviceThatIsNotIdempotentGetsNoRetryAfterAnUnknownOutcome() {
        status = 500;

        sendStripeEvent("once", SECRET, id);

        assertThat(awaitMessage("uncertain")).contains("""
                "target":"forward-once",""");
        forwarded(1);
    }

    @Test
    void headersAboutRetriesAreLeftOutUnlessTheyAreSigned() {
        var headers = Map.of("X-Slack-Retry-Num", "1", "X-Slack-Retry-Reason", "http_timeout", "X-Attempt", "2");

        send(running, "slack", "slack", SECRET, headers, "command=%2Forder&text=" + id);
        assertThat(forwarded(1).getFirst().headers)
                .doesNotContainKeys("X-slack-retry-num", "X-slack-retry-reason", "X-attempt");

        push(id);
        assertThat(forwarded(2).getLast().headers.get("X-Attempt")).containsExactly("2");
    }

    private Response push(String uuid) {
        String body = """
                {"shop": "%s"}""".formatted(id);
        String signature = AbstractWebhookIntegrationTests.hexSignature(SECRET, "2." + body)
                .replace("sha256=", "");
        return running.client()
                .post("/webhooks/pushes?uuid=" + uuid, Map.of("X-Signature", signature, "X-Attempt", "2"), body);
    }

    @Test
    void idFromTheQueryTellsEqualBodiesApartAlsoInAReplay() {
        CONTRACTS.write(
                "pushes",
                "{ id: forward-pushes, from: [pushes], types: [push], versions: [2], deliver-to: forward-pushes }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        String rejection = push(id + "-1").at("/rejection");
        CONTRACTS.delete("pushes");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        await().until(() -> ada.postJson(rejection + "/replay", "{}").status() < 300);
        assertThat(push(id + "-1").state()).isEqualTo("duplicate-or-replay-suppressed");
        assertThat(push(id + "-2").state()).isEqualTo("effect-recorded");

        assertThat(forwarded(2))
                .map(Request::path)
                .containsExactlyInAnyOrder("/pushes?uuid=" + id + "-1", "/pushes?uuid=" + id + "-2");
    }

    @Test
    void longValueOfTheQueryDoesNotCountAsMissing() {
        assertThat(push(id + "a".repeat(300)).state()).isEqualTo("effect-recorded");
    }

    @Test
    void resendReplacesTheProvidersIdempotencyKeyAndTheApiShowsWhatWasSent() {
        var headers = Map.of(
                "X-Gitlab-Event", "Push Hook", "X-Gitlab-Token", SECRET, "Idempotency-Key", id, "webhook-id", id);
        running.client().post("/webhooks/gitlab", headers, """
                {"ref": "%s"}""".formatted(id));
        awaitMessage("delivered");
        Response first = ada.get("/messages?outcome=delivered&id=" + id);

        Response resent = ada.postJson(first.at("/items/0/href") + "/resend", """
                {"reason": "test", "processAgain": true}""");

        assertThat(first.at("/items/0/idempotencyKey")).isEqualTo(id);
        assertThat(forwarded(2))
                .allMatch(request -> request.headers.get("webhook-id").equals(request.headers.get("Idempotency-Key")))
                .map(request -> request.headers.getFirst("Idempotency-Key"))
                .containsExactly(id, resent.at("/idempotencyKey"))
                .doesNotHaveDuplicates();
    }

    @Test
    void redirectShowsItsLocationWithoutSecrets() {
        status = 308;

        sendStripeEvent("stripe", SECRET, id);

        assertThat(awaitMessage("failed")).contains("Location: https://www.shop.example/hook/***?***");
    }

    @Test
    void shopifysEventIdCanBeABusinessKey() {
        CONTRACTS.write(
                "shopify",
                "{ id: once-each, from: [shopify], types: [paid], versions: ['*'], order: { key: eventid, mode: once }, deliver-to: notes }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));

        for (String subscription : List.of("-1", "-2")) {
            var headers = Map.of(
                    "X-Shopify-Webhook-Id", id + subscription, "X-Shopify-Event-Id", id, "X-Shopify-Topic", "paid");
            send(running, "shopify", "shopify", SECRET, headers, "{}");
        }

        assertThat(awaitSuperseded()).hasSize(1);
        forwarded(1);
    }

    private static JsonNode awaitSuperseded() {
        return await().until(
                        () -> ada.get("/messages?consumer=once-each&outcome=superseded")
                                .items(),
                        items -> !items.isEmpty());
    }

    @Test
    void fileForCurlSendsTheRequestWithoutItsSignature(@TempDir Path directory) throws Exception {
        String form = "command=%2Forder&text=K%c3%a4se+" + id;
        send(
                running,
                "slack?team=a%20b",
                "slack",
                SECRET,
                Map.of("X-Slack-Team", "T1", "X-Old-Signature", "sha1=00"),
                form);
        forwarded(1);
        String receipt = ada.get("/receipts?consumer=forward-slack&limit=1").at("/items/0/href");
        Path file = Files.writeString(
                directory.resolve("webhook.curl"), ada.get(receipt + "/curl").text());

        new ProcessBuilder("curl", "-q", "--noproxy", "*", "-K", file.toString(), service.url() + "/laptop")
                .start()
                .waitFor();

        Request request = forwarded(2).getLast();
        assertThat(request.path).isEqualTo("/laptop?team=a%20b");
        assertThat(request.body).isEqualTo(form);
        assertThat(request.headers)
                .containsKey("X-slack-team")
                .doesNotContainKeys("X-slack-signature", "X-old-signature");
    }

    @Test
    void entryWithoutAConcurrencyLeavesThatOfAUrl() {
        assertThat(running.bean(Sender.Source.class).byTarget().keySet())
                .extracting(Target::concurrency)
                .containsOnly(16);
    }

    @Test
    void configuredHeadersAreSentAndHiddenInAnAnswerThatQuotesThem() {
        status = 422;

        sendStripeEvent("once", SECRET, id);

        assertThat(awaitMessage("failed")).contains("Unknown: ").doesNotContain("bWFkZS11cDpw", "YXNzd29yZA");
        Headers headers = forwarded(1).get(0).headers;
        assertThat(headers.get("Authorization")).containsExactly("Basic bWFkZS11cDpw/YXNzd29yZA==");
        assertThat(headers.get("X-Forwarded-Proto")).containsExactly("https");
        assertThat(headers.get("User-Agent")).containsExactly("ours");
    }

    @ParameterizedTest
    @CsvSource({"bearer, 8HqZ3vLm0w/Xk29", "basic, ada:8HqZ3vLm0w"})
    void providersSecretIsHiddenInAnAnswerThatQuotesIt(String producer, String secret) {
        status = 422;
        String sent = producer.equals("basic")
                ? "Basic " + Base64.getEncoder().encodeToString(secret.getBytes(UTF_8))
                : "Bearer " + secret;

        running.client().post("/webhooks/" + producer, Map.of("Authorization", sent), "{\"id\":\"" + id + "\"}");

        assertThat(awaitMessage("failed")).contains("Unknown: ").doesNotContain("8HqZ3vLm0w", "Xk29", "YWRhOjhI");
        assertThat(forwarded(1).get(0).headers.get("Authorization")).containsExactly(sent);
    }

    @Test
    void actuatorHidesHeadersAndSecretsEvenIfItShowsValues() {
        assertThat(ada.get("/actuator/env").text()
                        + ada.get("/actuator/configprops").text())
                .contains("forward-once.headers.Authorization", service.url())
                .doesNotContain("bWFkZS11cDpw", SECRET, "$2a$");
    }

    @Test
    void queryIsForwardedWithoutItsTokenAndErasedWithItsEvent() {
        sendStripeEvent("stripe?mail=" + id + "%40example.com&token=private", SECRET, id);

        assertThat(forwarded(1).get(0).path).isEqualTo("/stripe?mail=" + id + "%40example.com");
        assertThat(storedRequests()).singleElement().asString().doesNotContain("private");

        Response erasure = ada.postJson("/erasures", """
                {"text":"%s@example.com","reason":"asked"}""".formatted(id));

        await().until(() -> ada.get(erasure.headers().get("Location")).state().equals("finished"));
        assertThat(storedRequests()).containsOnlyNulls();
    }

    @Test
    void unavailableTenantDoesNotOpenTheCircuitBreakerOfOthers() {
        unavailablePath = "/accounts/busy";
        for (int i = 0; i < 6; i++) {
            sendStripeEvent("accounts/busy", "secret-of-busy", ReceiverClient.newId());
        }
        String failures =
                "select count(*) from event_receipts_outbox where consumer = 'forward-accounts' and failed_at is not null";
        await().until(() -> running.bean(JdbcTemplate.class).queryForObject(failures, Integer.class) >= 5);

        assertThat(running.bean(BacklogService.class).find("forward-accounts").circuitBreakerOpen())
                .isFalse();
        await().until(() -> ada.get("/messages?consumer=forward-accounts&outcome=retrying")
                .text()
                .contains("not sent: the tenant's URL"));
        sendStripeEvent("accounts/acme", "secret-of-acme", id);
        awaitMessage("delivered");
    }

    @Test
    void formStaysAFormAlsoAfterTheReplayOfItsRejection() {
        String form = "text=K%c3%a4se+" + id + "&command=%2Fother";
        String rejection = send(running, "slack", "slack", SECRET, Map.of("Prefer", "return=representation"), form)
                .at("/rejection");
        assertThat(ada.get(rejection).text()).doesNotContain("\"request\"");

        CONTRACTS.write(
                "slack", "{ id: forward-slack, from: [slack], types: ['*'], reads: [], deliver-to: forward-slack }");
        running.bean(ContractRegistry.class).reload();
        await().until(() -> ada.postJson(rejection + "/replay", "{}").status() < 300);

        Request request = forwarded(1).get(0);
        assertThat(request.body).isEqualTo(form);
        assertThat(request.headers.get("Content-Type")).containsExactly("application/x-www-form-urlencoded");
        assertThat(request.isSigned("slack", SECRET)).isTrue();
    }

    @Test
    void replayDoesNotDoubleAnEventThatWasRecordedAsNewForAnotherConsumer() {
        send(running, "github", "github", SECRET, Map.of("X-GitHub-Event", "push", "X-GitHub-Delivery", id), "{}");
        String conflict = sendIssue(running, SECRET, "{\"action\":\"opened\",\"number\":1}")
                .at("/rejection");
        String ownId = ada.postJson(conflict + "/record-as-new", "{\"reason\":\"another event\"}")
                .at("/event/id");
        CONTRACTS.write("third", "{ id: third, from: [github], types: [com.github.issues.*], reads: [] }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        try {
            for (String consumer : List.of("second", "third")) {
                String request = """
                        {"events":{"consumer":"%s"},"reason":"again"}""";
                String replay =
                        ada.postJson("/replays", request.formatted(consumer)).at("/href");
                await().until(() -> ada.get(replay).state().equals("finished"));
            }

            assertThat(ada.get("/receipts?id=" + ownId).body().findValuesAsString("consumer"))
                    .containsExactly("forward-github");
            assertThat(ada.get("/receipts?id=" + id).body().findValuesAsString("consumer"))
                    .containsExactlyInAnyOrder("forward-github", "second", "third");
        } finally {
            CONTRACTS.write("third", "{ id: third, from: [github], types: [none], reads: [] }");
            ContractDirectory.reload(running.bean(ContractRegistry.class));
        }
    }

    @Test
    void verificationRequestIsAnsweredAndNotForwarded() {
        Response answer = send("slack", """
                {"type":"url_verification","challenge":"%s"}""".formatted(id));

        assertThat(answer.text()).isEqualTo(id);
        assertThat(ada.get("/receipts?type=url_verification").items()).isEmpty();
    }

    /** Adyen sends one item per request. Anybody who has captured items can make a list of them. */
    @Test
    void adyensItemIsForwardedOnceAndNeverInAListOfSeveral() {
        String item = """
                {"NotificationRequestItem":{"pspReference":"%s-%d","eventCode":"CAPTURE","success":"true"}}""";
        String list = "{\"live\":\"false\",\"notificationItems\":[%s]}";

        for (String items : List.of(item.formatted(id, 0), item.formatted(id, 0) + "," + item.formatted(id, 1))) {
            send(running, "adyen", "adyen", ADYEN_KEY, Map.of(), list.formatted(items));
        }

        awaitFailureWithoutRequest(ada, "forward-adyen");
        Request request = forwarded(1).get(0);
        assertThat(request.body)
                .startsWith("{\"live\":\"false\",\"notificationItems\":[{")
                .containsOnlyOnce(id);
        assertThat(request.isSigned("adyen", ADYEN_KEY)).isTrue();
    }

    private static void awaitFailureWithoutRequest(ReceiverClient operator, String consumer) {
        await().untilAsserted(() -> assertThat(operator.get("/messages?outcome=failed&consumer=" + consumer)
                        .text())
                .contains("No request is stored for this event", "dismiss the message."));
    }

    @Test
    void batchIsForwardedWholeAndItsRetryIsADuplicate() {
        String batch = """
                [ {"eventId": 1, "objectId": "%1$s", "attemptNumber": %2$d},
                  {"eventId": 2, "objectId": "%1$s", "attemptNumber": %2$d} ]""";

        assertThat(send("hubspot", batch.formatted(id, 0)).at("/event/type")).isEqualTo("batch");
        assertThat(send("hubspot", batch.formatted(id, 1)).state()).isEqualTo("duplicate-or-replay-suppressed");

        Request request = forwarded(1).get(0);
        assertThat(request.body).isEqualTo(batch.formatted(id, 0));
        assertThat(request.isSigned("hubspot", SECRET)).isTrue();
    }

    @Test
    void itemThatIsNotStrictJsonDoesNotHoldBackItsBatch() {
        String batch = """
                [{"objectId": "%s"}, {"twice": 1, "twice": 2}]""".formatted(id);

        assertThat(send("hubspot", batch).state()).isEqualTo("effect-recorded");

        assertThat(forwarded(1).get(0).body).isEqualTo(batch);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id: crm, from: [hubspot], types: [contact.creation]                  | Configure two producers
            id: crm, types: ['*']                                                | Configure two producers
            id: forward-hubspot, types: [contact.*], deliver-to: forward-hubspot | select the types at the provider
            id: crm, from: [stripe], types: ['*']                                |
            id: crm, from: [adyen], types: [CAPTURE]                             |
            id: crm, from: [hubspot], types: [batch]                             |
            """)
    void consumerIsRejectedOnlyIfWholeBatchesChangeWhatItGets(String members, @Nullable String fix) {
        String text = "{ reads: [], " + members + " }";
        var contract = new ContractYaml("crm.yaml", text).read(name -> fail("The contract has no schema."));

        Throwable failure = catchThrowable(() -> running.bean(ForwardContractSource.class)
                .checkCompatible(new Declaration(contract, text, "crm.yaml", false)));

        if (fix == null) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).hasMessageContainingAll("crm.yaml", fix);
        }
    }

    @Test
    void startupFailsIfAnotherConsumerNeedsTheSingleEventsOfABatch() {
        var contracts = new ContractDirectory();
        contracts.write("chat", "{ id: chat, from: [line], types: [message], reads: [] }");

        assertThatException()
                .isThrownBy(() -> start(
                        OnH2.Database.newDatabase(),
                        "--event-receipts.contracts=" + contracts.path(),
                        LINE,
                        FORWARD_LINE))
                .withStackTraceContaining("the consumer chat would not get the single events of line")
                .withStackTraceContaining("Configure two producers");
    }

    /** Uses a socket, because HTTP clients change such headers. */
    @Test
    void repeatedEmptyAndNonAsciiHeadersArriveAsTheyCameAndNoContentTypeIsGuessed() throws IOException {
        ProviderDefinition github = ProviderDefinition.valueOf("github");
        var signed = new OutgoingWebhook(github, "", Map.of(), "{}".getBytes(UTF_8));
        signed.sign(github.keys().findSigningKey(SECRET).orElseThrow(), Instant.now());
        String request = """
                POST /webhooks/github HTTP/1.1
                Host: localhost
                Connection: close
                Connection: X-Hop
                X-Hop: private
                X-GitHub-Event: push
                X-GitHub-Delivery: %s
                X-Hub-Signature-256: %s
                X-Tag: b
                X-Empty:
                x-tag: a, c
                X-Tag: b
                X-Price: 5 € each
                Content-Length: 2

                {}""".formatted(id, signed.headers().get("X-Hub-Signature-256"));

        try (var socket = new Socket(InetAddress.getLoopbackAddress(), running.port())) {
            socket.getOutputStream().write(request.replace("\n", "\r\n").getBytes(UTF_8));
            assertThat(socket.getInputStream()).asString(UTF_8).startsWith("HTTP/1.1 200");
        }

        Headers headers = forwarded(1).get(0).headers;
        assertThat(headers.get("X-Tag")).containsExactly("b", "a, c", "b");
        assertThat(headers.get("X-Empty")).containsExactly("");
        assertThat(headers).doesNotContainKeys("Content-type", "X-hop");
        assertThat(headers.get("X-Price")).containsExactly(ByteStrings.encode("5 € each"));
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 401, 403})
    void handlerThatRejectsTheSignatureGetsARetry(int rejection) {
        status = rejection;
        sendStripeEvent("stripe", SECRET, id);
        forwarded(1);

        status = 204;

        awaitMessage("delivered");
    }

    @Test
    void filteredEventKeepsItsRequestThroughARejectedReplay() {
        changeSquareContract("when: ['/wanted=true'], reads: []");
        String body = """
                { "event_id": "%s", "type": "filtered" }""".formatted(id);
        send(running, "square", "square", SECRET, Map.of("X-Tag", "original"), body);
        changeSquareContract("reads: [{ field: missing, type: string }]");
        String replay = ada.postJson("/replays", """
                {"events": {"consumer": "forward-square"}, "reason": "wanted"}""").at("/href");
        await().until(() -> ada.get(replay).state().equals("finished"));
        changeSquareContract("reads: []");

        ada.postJson(ada.get("/rejections?id=" + id).at("/items/0/href") + "/replay", "{}");

        Request request = forwarded(1).get(0);
        assertThat(request.body).isEqualTo(body);
        assertThat(request.headers.get("X-Tag")).containsExactly("original");
    }

    private static void changeSquareContract(String members) {
        CONTRACTS.write(
                "square",
                "{ id: forward-square, from: [square], types: ['*'], deliver-to: forward-square, " + members + " }");
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    @Test
    void signedAddressIsThatOfTheService() {
        send("square", """
                {"event_id":"%s","type":"payment.created"}""".formatted(id));

        assertThat(forwarded(1).get(0).isSigned("square", SECRET)).isTrue();
    }

    @Test
    void tenantsEventIsSignedWithItsOwnSecret() {
        send(running, "accounts/acme", "stripe", "secret-of-acme", Map.of(), """
                {"id":"%s","type":"a"}""".formatted(id));

        Request request = forwarded(1).get(0);
        assertThat(request.path).isEqualTo("/accounts/acme");
        assertThat(request.isSigned("stripe", "secret-of-acme")).isTrue();
    }

    @Test
    void eventOfAnotherProducerIsNotSigned() {
        send("stripe", """
                {"id":"%s","type":"foreign"}""".formatted(id));

        await().untilAsserted(() -> assertThat(
                        ada.get("/messages?outcome=failed&id=" + id).text())
                .contains("accepts only the events of github"));
        assertThat(forwarded(1).get(0).path).isEqualTo("/stripe");
    }

    @Test
    void rejectionOfAnotherProvidersEventNamesNoConsumerOfAllTypes() {
        Response response = send("zoom", "{\"event\":\"meeting.ended\"}");

        assertThat(response.at("/detail")).isEqualTo("No consumer accepts this event type.");
    }

    @Test
    void erasureFindsATextThatOnlyTheRequestHas() {
        sendIssue(running, SECRET, "{\"action\":\"opened\"}"); // The second consumer rejects it.
        forwarded(1);

        Response erasure = ada.postJson("/erasures", """
                {"text":"hook-of-%s","reason":"asked"}""".formatted(id));

        await().until(() -> ada.get(erasure.headers().get("Location")).state().equals("finished"));
        assertThat(storedRequests()).containsOnlyNulls();
        assertThat(ada.get("/rejections?id=" + id).items()).isEmpty();
    }

    @Test
    void retentionRemovesTheRequestWhichOnlyForwardedEventsHave() {
        send("zoom", """
                {"event":"meeting.started","topic":"%s"}""".formatted(id));
        send("stripe", """
                {"id":"%s","type":"a"}""".formatted(id));
        await().until(() -> ada.get("/receipts?id=" + id).text().contains("delivered"));
        assertThat(storedRequests()).singleElement().asString().doesNotContain(SECRET, "v1=");
        assertThat(running.bean(JdbcTemplate.class)
                        .queryForList(
                                "select coalesce(webhook_context, '') from event_receipts_rejection where type = 'meeting.started'",
                                String.class))
                .singleElement()
                .asString()
                .doesNotContain("\"request\"");

        ManualRetention.removeAll(running, false);

        assertThat(storedRequests()).containsOnlyNulls();
    }

    @Test
    void viewerCanCopyThePayloadAndSeesNoSignature() throws IOException {
        String signature = "sha1=0123456789012345678901234567890123456789";
        var headers = Map.of("X-GitHub-Event", "star", "X-GitHub-Delivery", id, "X-Hub-Signature", signature);
        send(running, "github", "github", SECRET, headers, "{\"action\":\"created\"}");
        try (WebClient browser = Browsers.withoutScripts()) {
            HtmlPage page = signIn(browser, "bob", "/console/events?q=" + id)
                    .getAnchorByText(id)
                    .click();

            // The button copies the <pre> of its section.
            HtmlElement copied = page.getFirstByXPath("//section[.//button[@data-copy and .='Copy payload']]//pre");
            assertThat(copied.getTextContent()).isEqualToIgnoringWhitespace("{\"action\":\"created\"}");
            assertThat(page.asNormalizedText()).doesNotContain(SECRET, signature);
        }
    }

    private static HtmlPage signIn(WebClient browser, String name, String path) throws IOException {
        HtmlPage login = browser.getPage("http://127.0.0.1:" + running.port() + path);
        login.<HtmlInput>getElementByName("username").setValue(name);
        login.<HtmlInput>getElementByName("password").setValue(name + "-password");
        return login.<HtmlButton>querySelector("button").click();
    }

    private List<String> storedRequests() {
        return running.bean(JdbcTemplate.class)
                .queryForList("select request from event_receipts_event where event_id = ?", String.class, id);
    }

    @Test
    void instanceWithoutForwardToStoresTheRequestDuringARollout() {
        String database = PostgresServer.newDatabase();
        var contracts = new ContractDirectory();
        contracts.write("chat", "{ id: chat, from: [github], types: [message], reads: [] }");
        try (RunningReceiver old = start(database, LINE, "--event-receipts.contracts=" + contracts.path())) {
            String push = "{\"a\":\"" + id + "\"}";
            String earlier = send(old, "github", "github", SECRET, Map.of("X-GitHub-Event", "push"), push)
                    .at("/rejection");
            try (RunningReceiver newer =
                    start(database, LINE, FORWARD_LINE, "--event-receipts.producers.github.forward-to=${service}")) {
                await().until(() -> old.bean(ContractRegistry.class)
                        .freshIfAvailable()
                        .find("forward-github")
                        .isPresent());

                sendIssue(old, SECRET, "{}");
                assertThat(forwarded(1).get(0).headers).containsKey("X-github-hook-id");

                assertThat(operator(newer).postJson(earlier + "/replay", "{}").at("/detail"))
                        .startsWith("forward-github was left out");
                send(newer, "github", "github", SECRET, Map.of("X-GitHub-Event", "push"), push);
                assertThat(forwarded(2).get(1).body).isEqualTo(push);

                String batch = "{\"events\": [{\"text\": \"" + id + "\"}, {}]}";
                send(old, "line", "line", SECRET, Map.of(), batch);
                assertThat(forwarded(3).get(2).body).isEqualTo(batch);

                contracts.write("chat", "{ id: chat, from: [line], types: [message], reads: [] }");
                ContractDirectory.reload(old.bean(ContractRegistry.class));
                Response split = send(old, "line", "line", SECRET, Map.of(), """
                        {"events": [{"webhookEventId": "1", "type": "message"}, {"webhookEventId": "2", "type": "message"}]}""");
                assertThat(split.body().findValuesAsString("consumer"))
                        .filteredOn("chat"::equals)
                        .hasSize(2);
                awaitFailureWithoutRequest(operator(newer), "forward-line");
            }
            await().untilAsserted(() -> {
                send(old, "github", "github", SECRET, Map.of("X-GitHub-Event", "push"), "{}");
                assertThat(operator(old).get("/backlogs").items())
                        .map(backlog -> backlog.at("/missingTarget/target").asString(""))
                        .contains("forward-github");
            });
        }
    }

    @Test
    void eventFromBeforeForwardToIsForwardedOnlyIfTheProviderSendsItAgain() {
        String database = OnH2.Database.newDatabase();
        var contracts = new ContractDirectory();
        contracts.write("archive", "{ id: archive, types: ['*'], reads: [] }");
        try (RunningReceiver before = start(database, "--event-receipts.contracts=" + contracts.path())) {
            sendIssue(before, SECRET, "{ \"action\": \"opened\" }");
            send(before, "github", "github", SECRET, Map.of("X-GitHub-Event", "push"), "{\"a\":\"" + id + "\"}");
        }
        try (RunningReceiver after = start(
                database,
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.producers.github.forward-to=${service}")) {
            assertThat(after.bean(ContractRegistry.class).isSample()).isFalse();
            sendIssue(after, SECRET, "{ \"action\": \"opened\" }");
            Response replay = operator(after).postJson("/replays", """
                    {"events": {"consumer": "forward-github"}, "reason": "new service"}""");

            assertThat(replay.status()).as(replay.text()).isEqualTo(202);
            assertThat(replay.at("/total")).isEqualTo("0");
            Request request = forwarded(1).get(0);
            assertThat(request.body).isEqualTo("{ \"action\": \"opened\" }");
            assertThat(request.headers.get("X-GitHub-Event")).containsExactly("issues");
            assertThat(request.isSigned("github", SECRET)).isTrue();
        }
    }

    @Test
    void replayForAnotherConsumerSaysThatItLeavesOutForwardTo() {
        String database = OnH2.Database.newDatabase();
        var contracts = new ContractDirectory();
        contracts.write("archive", "{ id: archive, types: ['*'], reads: [{ field: missing, type: string }] }");
        String rejection;
        try (RunningReceiver before = start(database, "--event-receipts.contracts=" + contracts.path())) {
            rejection = sendIssue(before, SECRET, "{}").at("/rejection");
        }
        contracts.write("archive", "{ id: archive, types: ['*'], reads: [] }");
        try (RunningReceiver after = start(
                database,
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.producers.github.forward-to=${service}")) {
            Response replay = operator(after).postJson(rejection + "/replay", "{}");

            assertThat(replay.status()).isEqualTo(201);
            assertThat(replay.body().findValuesAsString("consumer")).containsExactly("archive");
            assertThat(replay.at("/detail")).startsWith("forward-github was left out");
            sendIssue(after, SECRET, "{}");
            assertThat(forwarded(1).getFirst().body).isEqualTo("{}");
        }
    }

    @Test
    void startupFailsIfTheAddressIsNoUrl() {
        assertThatException()
                .isThrownBy(() -> start(
                        OnH2.Database.newDatabase(), "--event-receipts.producers.github.forward-to=localhost:3000"))
                .withStackTraceContaining(
                        "event-receipts.producers.github.forward-to must be a valid http:// or https:// URL");
    }
}
