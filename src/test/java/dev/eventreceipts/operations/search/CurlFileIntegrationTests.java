package dev.eventreceipts.operations.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.RecordPosition;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RawHttp;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.inbound.delivery.DeliveryService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.crypto.bcrypt.BCrypt;
import tools.jackson.databind.JsonNode;

/** The real curl sends the files that one receiver has written to a second one. */
@Tag("slow")
class CurlFileIntegrationTests {

    private static final long SEED = Long.getLong("curl.seed", 175);
    private static final Map<String, String> STRUCTURED = Map.of("Content-Type", "application/cloudevents+json");

    /** One character for each byte. */
    private static final List<String> PIECES = List.of(
            "\"",
            "\\",
            "\\n",
            "\\\"",
            "@",
            "@/etc/hostname",
            " ",
            "\t",
            "#",
            "=",
            "&",
            "%",
            "%s",
            "{",
            "$HOME",
            ";",
            ":",
            "a",
            "\377",
            "\303\244",
            "\205",
            "\" -o x");

    private static final List<String> PIECES_OF_BODY = List.of(
            "\n",
            "\r",
            "\r\n",
            "\013",
            "\f",
            "\032",
            "\177",
            "\"\noutput = \"injected",
            "\nurl = http://localhost:8080/other\n");

    private static final ContractDirectory localContracts = new ContractDirectory();
    private static RunningReceiver production;
    private static RunningReceiver local;
    private static ReceiverClient operator;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        var contracts = new ContractDirectory();
        for (ContractDirectory each : List.of(contracts, localContracts)) {
            each.write("orders", "{ id: orders, types: [%s], versions: [1] }".formatted(ReceiverClient.TYPE));
        }
        production = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.path=/inbox",
                "--server.request.header.forwarded.strategy=framework",
                "--server.request.header.forwarded.use-prefix=true");
        local = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + localContracts.path(),
                "--event-receipts.path=/inbox");
        operator = production.client().below("/inbox").withoutValidation();
    }

    @AfterAll
    static void stop() {
        production.close();
        local.close();
    }

    @Test
    void randomRejectedInputsArriveByteForByte() throws Exception {
        Random random = new Random(SEED);
        for (int i = 0; i < 150; i++) {
            var request = new StringBuilder("POST /inbox/events HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n");
            request.append("ce-id: random-%d\r\nCookie: secret\r\n".formatted(i));
            for (String name : List.of(
                    "ce-source",
                    "ce-type",
                    "ce-subject",
                    "ce-subject",
                    "ce-a!",
                    "Content-Type",
                    "Content-Type",
                    "Content-Encoding")) {
                if (random.nextInt(3) == 0) {
                    request.append(name + ": " + randomText(random, PIECES) + "\r\n");
                }
            }
            String body = randomText(random, PIECES) + randomText(random, PIECES_OF_BODY) + randomText(random, PIECES);
            request.append("Content-Length: " + body.length() + "\r\n\r\n" + body);
            int status = RawHttp.status(RawHttp.exchange(production.port(), request.toString()));
            String rejection = findNewestRejection();

            Result result = curl(rejection);

            String description = "input %d of seed %d: %s".formatted(i, SEED, request);
            assertThat(result.exitCode).as(description).isEqualTo(22);
            assertThat(result.output)
                    .as(description)
                    .startsWith("HTTP/1.1 " + status)
                    .containsOnlyOnce("HTTP/1.1");
            assertThat(inputOf(local, rejection)).as(description).isEqualTo(inputOf(production, rejection));
            assertThat(Files.readString(directory.resolve("event.curl"), ISO_8859_1))
                    .doesNotContain("secret");
        }
        assertThat(directory.toFile().list()).containsExactly("event.curl");
    }

    @Test
    void fileFailsUntilTheContractIsRepairedAndItsCommentsWork() throws Exception {
        String id = ReceiverClient.newId();
        operator.binary(id, ReceiverClient.data(7, "paid"));
        String rejection = findNewestRejection();
        String file = operator.get(rejection + "/curl").text();
        assertThat(file).contains("--request-target /inbox/events/check", "--oauth2-bearer");

        assertThat(curl(rejection, "--request-target", "/inbox/events/check").exitCode)
                .isEqualTo(22);
        assertThat(local.client().below("/inbox").withoutValidation().items("/rejections", id))
                .isEmpty();
        assertThat(curl(rejection).output).contains("contract-update-required");

        localContracts.write("orders", "{ id: orders, types: [%s], versions: [1, 7] }".formatted(ReceiverClient.TYPE));
        ContractDirectory.reload(local.bean(ContractRegistry.class));
        assertThat(curl(rejection, "--request-target", "/inbox/events/check").exitCode)
                .isZero();
        assertThat(curl(rejection).output).startsWith("HTTP/1.1 201");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\"datacontenttype\": \"application/cloudevents+json\","})
    void recordedEventIsTheSameEventOnBothReceivers(String mediaType) throws Exception {
        String event = """
                {"specversion": "1.0", "id": "%s", "source": "urn:a", "type": "%s", "subject": "\\"50%%\\" Käse", %s
                 "count": 3, "data": {"schemaVersion": 1,
                    "note": "a\\nb\\\\"}}""".formatted(ReceiverClient.newId(), ReceiverClient.TYPE, mediaType);
        String receipt =
                "/receipts/" + operator.post("/events", STRUCTURED, event).at("/receipts/0/id");

        assertThat(curl(receipt).output).startsWith("HTTP/1.1 201");

        ReceiverClient developer = local.client().below("/inbox").withoutValidation();
        assertThat(developer.post("/events", STRUCTURED, event).status()).isEqualTo(200);
        assertThat(developer
                        .post(
                                "/events",
                                STRUCTURED,
                                operator.get(receipt + "/cloudevent").text())
                        .status())
                .isEqualTo(200);
        assertThat(operator.get("/console" + receipt).text())
                .contains("/inbox" + receipt + "/curl", "/inbox" + receipt + "/cloudevent");
    }

    @ParameterizedTest
    @CsvSource({"false,, key 1", "true,, key 1", "false, own, own", "true, own, own"})
    void keyOfAKafkaRecordBecomesThePartitionKey(boolean isStructured, String own, String expected) throws Exception {
        ValidEvent event = EventBuilder.order()
                .id(ReceiverClient.newId())
                .type("unknown")
                .extensions(own == null ? Map.of() : Map.of("partitionkey", own))
                .build();
        Delivery record =
                isStructured ? CloudEventWriter.toDelivery(event, null) : CloudEventWriter.toBinaryDelivery(event);
        store(production, record.withRecord(new RecordPosition("orders", 0, 1), "key 1".getBytes(UTF_8)));

        assertThat(curl(findNewestRejection()).output).startsWith("HTTP/1.1 422");

        ReceiverClient developer = local.client().below("/inbox").withoutValidation();
        String arrived = developer.items("/rejections", event.id()).at("/0/id").asString();
        assertThat(developer.get("/rejections/" + arrived + "/cloudevent").at("/partitionkey"))
                .isEqualTo(expected);
    }

    @Test
    void longestLineOfCurlIsSentAndALongerOneIsRefused() throws Exception {
        int longest = 100 * 1024 - 2 - "data-raw = \"\"".length();
        operator.binary(ReceiverClient.newId(), "x".repeat(longest));
        String fitting = findNewestRejection();
        assertThat(curl(fitting).exitCode).isEqualTo(22);
        assertThat(inputOf(local, fitting)).isEqualTo(inputOf(production, fitting));

        operator.binary(ReceiverClient.newId(), "x".repeat(longest + 1));
        assertThat(refusalOf(findNewestRejection())).contains("over 100 KB");
    }

    /** In Base64, the larger body would exceed the size limit. The one with an encoding is not a valid event. */
    @ParameterizedTest
    @CsvSource({"3, identity, 422", "900000, identity, 422", "3, gzip, 415"})
    void refusalOfANulNamesTwoFilesThatWork(int size, String encoding, int status) throws Exception {
        Map<String, String> headers = EventBuilder.order()
                .id(ReceiverClient.newId())
                .type("unknown")
                .datacontenttype("application/avro")
                .headers();
        headers.put("Content-Encoding", encoding);
        operator.post("/events", headers, new byte[size]);
        String rejection = findNewestRejection();

        Matcher advice = Pattern.compile("Download (\\S+) and (\\S+) with curl -OJ, and run curl -K (\\S+)\\.")
                .matcher(refusalOf(rejection));

        assertThat(advice.find()).isTrue();
        for (String path : List.of(advice.group(1), advice.group(2))) {
            run(List.of("-OJ", "http://127.0.0.1:" + production.port() + path));
        }
        assertThat(run(List.of("-K", advice.group(3), "--connect-to", "::127.0.0.1:" + local.port())).output)
                .startsWith("HTTP/1.1 " + status);
        assertThat(inputOf(local, rejection)).isEqualTo(inputOf(production, rejection));
    }

    @Test
    void headerOfAKafkaRecordCannotAddAnother() {
        store(
                production,
                new Delivery(null, List.of(new Header("content-type", "text/plain\r\nAuthorization: x")), new byte[0]));
        String rejection = findNewestRejection();

        assertThat(refusalOf(rejection)).contains("cannot be sent over HTTP");
        assertThat(operator.get(rejection + "/cloudevent").line()).isEqualTo("409  download-not-possible");
    }

    @Test
    void fileOfAWebhookHasNoUrlAndItsPageOffersIt() throws IOException {
        try (var receiver = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.producers.stripe.secrets=whsec_7c1f09b2e4d86a35",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("ada-password", BCrypt.gensalt(4)))) {
            byte[] body = "{\"id\": \"evt_1\", \"type\": \"a.b\"}".getBytes(UTF_8);
            store(receiver, new Delivery("stripe", List.of(new Header("Content-Type", "application/json")), body));
            ReceiverClient ada = receiver.client().asOperator("ada");
            String rejection = ada.get("/rejections").at("/items/0/href");

            assertThat(ada.get(rejection + "/curl").text())
                    .contains("Content-Type: application/json", "evt_1")
                    .doesNotContain("url =");
            assertThat(ada.get(rejection + "/curl?part=body").text()).isEqualTo(new String(body, UTF_8));
            assertThat(receiver.consolePage("/console" + rejection)).contains("/curl");
        }
    }

    @Test
    void idWithAPercentSignIsNoHeaderBecauseSomeProducersHeadersAreNotDecoded() throws Exception {
        String receipt =
                operator.structured("a%2Fb", ReceiverClient.data(1, "paid")).at("/receipts/0/id");

        assertThat(operator.get("/receipts/" + receipt + "/curl").text())
                .doesNotContain("ce-id")
                .contains("a%2Fb");
        assertThat(curl("/receipts/" + receipt).output).contains(receipt);
    }

    @Test
    void urlLacksThePrefixOfAProxy() {
        operator.binary(ReceiverClient.newId(), "{");

        Response file = operator.send(operator.request(findNewestRejection() + "/curl")
                .header("X-Forwarded-Prefix", "/proxy")
                .build());

        assertThat(file.text()).contains("url = \"http://localhost:8080/inbox/events\"");
    }

    private static String randomText(Random random, List<String> pieces) {
        return random.ints(random.nextInt(5), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    }

    private static void store(RunningReceiver receiver, Delivery delivery) {
        receiver.bean(DeliveryService.class).storeAll(List.of(delivery), Duration.ofSeconds(30));
    }

    private static String findNewestRejection() {
        return "/rejections/" + operator.get("/rejections?limit=1").at("/items/0/id");
    }

    private static JsonNode inputOf(RunningReceiver receiver, String rejection) {
        return receiver.client()
                .withoutValidation()
                .get("/inbox" + rejection)
                .body()
                .required("input");
    }

    private static String refusalOf(String path) {
        Response response = operator.get(path + "/curl");
        assertThat(response.line()).isEqualTo("409  download-not-possible");
        return response.at("/detail");
    }

    private record Result(int exitCode, String output) {}

    /** Downloads the file of a receipt or a rejection, and sends it to the local receiver. */
    private Result curl(String path, String... options) throws Exception {
        String url = "http://127.0.0.1:%d/inbox%s/curl".formatted(production.port(), path);
        assertThat(run(List.of("-fsS", "-o", "event.curl", url))).isEqualTo(new Result(0, ""));
        List<String> arguments =
                new ArrayList<>(List.of("-K", "event.curl", "--connect-to", "::127.0.0.1:" + local.port()));
        arguments.addAll(List.of(options));
        return run(arguments);
    }

    private Result run(List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("curl", "-q", "--noproxy", "*", "--max-time", "60"));
        command.addAll(arguments);
        Process curl = new ProcessBuilder(command).directory(directory.toFile()).start();
        String output = new String(curl.getInputStream().readAllBytes(), UTF_8);
        return new Result(
                curl.waitFor(), output + new String(curl.getErrorStream().readAllBytes(), UTF_8));
    }
}
