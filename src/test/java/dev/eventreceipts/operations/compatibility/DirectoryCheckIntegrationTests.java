package dev.eventreceipts.operations.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** A pipeline sends its directory of contracts as a zip file. Only the consumer {@code refunds} has no events. */
@Tag("slow")
@Tag("slowest")
class DirectoryCheckIntegrationTests {

    private static final String ORDERS = """
            id: orders
            types: [order]
            accepts: [{ version: 1, schema: schemas/order.json }]
            deliver-to: billing
            """;
    private static final String AUDIT = "{ id: audit, types: [order] }";
    private static final String REFUNDS = "{ id: refunds, types: [refund], deliver-to: billing }";
    private static final String SCHEMA = "{\"required\": [\"status\"]}";
    private static final Map<String, String> DEPLOYED =
            Map.of("orders.yaml", ORDERS, "audit.yml", AUDIT, "refunds.yaml", REFUNDS, "schemas/order.json", SCHEMA);

    private static final ContractDirectory directory = new ContractDirectory();
    private static final String database = PostgresServer.newDatabase();
    private static RunningReceiver receiver;
    private static ReceiverClient client;

    private final Map<String, String> files = new TreeMap<>(DEPLOYED);

    @BeforeAll
    static void deployAndDeliver() throws IOException {
        Files.createDirectory(Path.of(directory.path(), "schemas"));
        for (Map.Entry<String, String> file : DEPLOYED.entrySet()) {
            Files.writeString(Path.of(directory.path(), file.getKey()), file.getValue());
        }
        receiver = RunningReceiver.start(
                database,
                "--event-receipts.contracts=" + directory.path(),
                "--event-receipts.targets.billing.url=http://localhost:1/",
                "--event-receipts.targets.billing.idempotent=true");
        client = receiver.client();
        Map<String, String> headers = EventBuilder.order().type("order").headers();
        assertThat(client.post("/events", headers, "{\"status\":\"paid\"}").status())
                .isEqualTo(201);
    }

    @AfterAll
    static void stop() {
        receiver.close();
    }

    @Test
    void unchangedDirectoryFromTheJarToolIsCompatible(@TempDir Path temporary) throws IOException {
        Path archive = temporary.resolve("contracts.zip");
        ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "-cMf", archive.toString(), "-C", directory.path(), ".");

        Response report = check("", Files.readAllBytes(archive));

        assertThat(report.at("/verdict")).isEqualTo("compatible");
        assertThat(report.at("/summary")).isEqualTo("Unchanged: audit, orders, refunds.");
    }

    @Test
    void archiveIsReadLikeADirectory() {
        files.put("./orders.yaml", "\uFEFF# A comment is no change.\n" + files.remove("orders.yaml"));
        for (String ignored : new String[] {".old.yaml", ".git/a.yaml", "notes.txt", "schemas/api.yaml", "empty/"}) {
            files.put(ignored, "not: [a contract");
        }

        assertThat(check("").at("/summary")).isEqualTo("Unchanged: audit, orders, refunds.");
    }

    @Test
    void extensionsMatchInAnyCase() {
        files.put("audit.YML", files.remove("audit.yml"));
        files.put("B.YAML", "{ id: b, types: [b], accepts: [{ version: 1, schema: schemas/B.YAML }] }");
        files.put("schemas/B.YAML", "$ref: LONG.JSON");
        files.put("schemas/LONG.JSON", "{" + " ".repeat(300_000) + "}");

        assertThat(check("").at("/summary")).contains("Unchanged: audit, orders, refunds.");
    }

    /** Like cloudevents/formats/cloudevents.json in cloudevents/spec, the envelope has no {@code $id}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {properties: {specversion: {}, data: {type: object}}}                                  | schemas/e.yaml#/properties/data
            {allOf: [{$ref: 'https://spec.test/cloudevents.json'}, {properties: {data: {type: object}}}]} | schemas/e.yaml#/allOf/1/properties/data
            {$ref: '#/$defs/e', $defs: {e: {required: [specversion], properties: {data: {}}}}}     | schemas/e.yaml#/$defs/e/properties/data
            """)
    void schemaOfAWholeEventIsRefusedWithAdviceThatWorks(String schema, String advice) {
        files.put("cloudevents.json", "{\"properties\": {\"specversion\": {}, \"data\": {}}}");
        files.put("schemas/e.yaml", schema);
        files.put("orders.yaml", ORDERS.replace("schemas/order.json", "schemas/e.yaml"));
        assertRefused(400, advice);

        files.put("orders.yaml", ORDERS.replace("schemas/order.json", advice));
        assertThat(check("").at("/verdict")).isEqualTo("compatible");
    }

    @Test
    void bodyThatCurlHasChangedIsRefusedWithTheRightOption() {
        String form = "--x\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n" + AUDIT + "\r\n--x--\r\n";
        Map<String, String> multipart = Map.of("Content-Type", "multipart/form-data; boundary=x");

        assertThat(check("", ORDERS.replace("\n", "").getBytes(UTF_8)).at("/detail"))
                .contains("--data-binary");
        assertThat(client.post("/contracts/check", multipart, form).at("/detail"))
                .contains("--data-binary");
        assertThat(check("", (ORDERS + "a: b").getBytes(UTF_8)).at("/detail")).doesNotContain("--data-binary");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/contracts/check", "/replays"})
    void emptyBodyIsCalledEmpty(String path) {
        assertThat(client.postJson(path, "").at("/detail")).contains("The request body is empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/receipts", "/incidents"})
    void emptyCursorIsTheFirstPage(String path) {
        assertThat(client.withoutValidation().get(path + "?cursor=").status()).isEqualTo(200);
    }

    @Test
    void tightenedSchemaIsBreaking() {
        files.put("schemas/order.json", "{\"required\": [\"total\"]}");

        Response problem = check("?failOnBreaking=true");

        assertThat(problem.line()).isEqualTo("409  breaking-contract");
        assertThat(problem.at("/report/newlyRejected/reasons/data-violates-schema"))
                .isEqualTo("1");
        assertThat(problem.at("/detail")).startsWith("orders: ").endsWith("Unchanged: audit, refunds.");
    }

    @Test
    void newSchemaIsCheckedAndNoDeployedFileIsUsed() {
        files.put("new.json", files.remove("schemas/order.json"));
        assertThat(check("").line()).isEqualTo("400  invalid-contract");

        files.put("orders.yaml", ORDERS.replace("schemas/order.json", "new.json"));
        assertThat(check("").at("/verdict")).isEqualTo("compatible");
        assertThat(check("").at("/tried")).isEqualTo("1");
    }

    @Test
    void reportHasTheSumsAndTheWorstVerdict() {
        files.put("refunds.yaml", REFUNDS.replace("[refund]", "[refund, credit]"));
        assertThat(check("").at("/verdict")).isEqualTo("untested");

        files.put("schemas/order.json", "{}");
        assertThat(check("").at("/verdict")).isEqualTo("compatible");

        files.put("audit.yml", AUDIT.replace(" }", ", versions: ['2'] }"));
        Response report = check("");
        assertThat(report.at("/verdict")).isEqualTo("breaking");
        assertThat(report.at("/tried")).isEqualTo("2");
        assertThat(report.at("/stillAccepted")).isEqualTo("1");
        assertThat(report.at("/newlyRejected/count")).isEqualTo("1");
        assertThat(report.at("/summary")).contains("audit: Of", "orders: Of", "refunds: Of");
    }

    @Test
    void deletedContractIsBreakingWithoutEventsUnlessAllowed() {
        files.remove("refunds.yaml");

        assertThat(check("").at("/verdict")).isEqualTo("breaking");
        assertThat(check("").at("/summary")).contains("allowRemoval=refunds");
        assertThat(check("?allowRemoval=unknown").at("/verdict")).isEqualTo("breaking");
        assertThat(check("?allowRemoval=unknown,refunds").at("/verdict")).isEqualTo("compatible");
    }

    @Test
    void changedIdIsBreakingUnlessAllowed() {
        files.put("audit.yml", AUDIT.replace("audit", "archive"));

        assertThat(check("").at("/verdict")).isEqualTo("breaking");
        assertThat(check("").at("/summary")).contains("archive is a new consumer.", "audit: ");
        assertThat(check("?allowRemoval=audit").at("/verdict")).isEqualTo("compatible");
    }

    @Test
    void deletedTargetIsBreakingWithoutEventsUnlessAllowed() {
        String withoutTarget = REFUNDS.replace(", deliver-to: billing", "");
        files.put("refunds.yaml", withoutTarget);

        for (byte[] body : new byte[][] {zip(files), withoutTarget.getBytes(UTF_8)}) {
            assertThat(check("", body).at("/verdict")).isEqualTo("breaking");
            assertThat(check("?allowRemoval=refunds", body).at("/verdict")).isEqualTo("untested");
        }
    }

    @Test
    void copiedFileWithTheSameTargetGetsTheWarningOfTheLog() {
        String copy = ORDERS.replace("id: orders", "id: invoices");
        files.put("invoices.yaml", copy);

        for (byte[] body : new byte[][] {zip(files), copy.getBytes(UTF_8)}) {
            Response report = check("", body);
            assertThat(report.at("/summary"))
                    .startsWith("The consumers invoices and orders")
                    .doesNotContain("Of 0 rejected")
                    .containsOnlyOnce("invoices and orders subscribe to the same events, so their target billing");
            assertThat(report.at("/verdict")).isEqualTo("compatible");
        }

        files.remove("orders.yaml");
        assertThat(check("").at("/summary")).doesNotContain("the same events");
    }

    @Test
    void addedTypeThatNoConsumerHadIsCountedFromItsRejections() {
        client.post("/events", EventBuilder.order().type("return").headers(), "{}");
        files.put("refunds.yaml", REFUNDS.replace("[refund]", "[refund, return]"));

        assertThat(check("").at("/summary")).contains("1 more events would reach billing");
    }

    /** The check that comes first waits for the locked table. */
    @Test
    void archiveIsRefusedWhileAnotherIsBeingChecked() throws Exception {
        files.put("schemas/order.json", "{}");
        List<CompletableFuture<Response>> checks = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(database, "postgres", "postgres");
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("lock table event_receipts_receipt");
            for (int i = 0; i < 2; i++) {
                checks.add(CompletableFuture.supplyAsync(() -> check(""), new SimpleAsyncTaskExecutor()));
            }

            Response refused =
                    checks.get(0).applyToEither(checks.get(1), first -> first).get(1, TimeUnit.MINUTES);

            assertThat(refused.line()).isEqualTo("503  overloaded");
            assertThat(refused.headers().get("Retry-After")).isEqualTo("2");
        }
        assertThat(checks).map(check -> check.join().status()).containsExactlyInAnyOrder(200, 503);
        assertThat(check("").status()).isEqualTo(200);
    }

    @Test
    void sampleIsNeverRemoved() {
        try (var sample = RunningReceiver.start(PostgresServer.newDatabase())) {
            Response report = sample.client().post("/contracts/check", Map.of(), zip(Map.of("audit.yaml", AUDIT)));

            assertThat(report.at("/verdict")).isEqualTo("untested");
        }
    }

    @Test
    void listenersAndForwardingNeedNoFileAndAListenersIdIsTaken() {
        try (var other = RunningReceiver.start(
                PostgresServer.newDatabase(),
                application -> application.registerBean(AuditListener.class, AuditListener::new),
                "--event-receipts.producers.line.secrets=a-secret-of-the-provider",
                "--event-receipts.producers.line.forward-to=http://localhost:1/")) {
            ContractRegistry contracts = other.bean(ContractRegistry.class);

            assertThat(contracts.fresh().all()).hasSize(2);
            assertThat(contracts.findConsumersThatNeedFiles()).isEmpty();
            assertThatThrownBy(() -> contracts.parseArchive(zip(Map.of("audit.yaml", AUDIT))))
                    .hasMessageContaining("forward-to keeps each batch whole");
            assertThatThrownBy(() -> contracts.parseArchive(zip(Map.of("a.yaml", "{ id: audit, types: [batch] }"))))
                    .hasMessageContaining("the id audit is already used in");
        }
    }

    public static class AuditListener {

        public record Batch(String destination) {}

        @WebhookListener(id = "audit", from = "line", type = "batch")
        public void audit(Batch batch) {}
    }

    @Test
    void singleFileSaysThatTheDeployedSchemasWereUsed() {
        assertThat(check("", ORDERS.getBytes(UTF_8)).at("/summary")).contains("deployed schemas");
        assertThat(check("", AUDIT.getBytes(UTF_8)).at("/summary")).doesNotContain("deployed schemas", "new consumer");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ id: audit, types: [order] }",
                "{ id: other, types: [order], deliver-to: unknown }",
                "{ id: other, types: [order], from: [unknown] }",
                ""
            })
    void invalidContractIsReportedWithItsFile(String contract) {
        files.put("other.yaml", contract);

        assertThat(check("").line()).isEqualTo("400  invalid-contract");
        assertThat(check("").at("/detail")).startsWith("other.yaml, line 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/a.json", "C:/a.json", "../a.json", "a/../b.txt", "a\\b.json", "a\0.json", "./orders.yaml"})
    void unsafeOrRepeatedNameIsRefused(String name) {
        files.put(name, "{}");

        assertThat(check("").line()).isEqualTo("400  invalid-contract");
        assertThat(check("").at("/detail")).contains("archive");
    }

    @Test
    void enclosingDirectoryIsRefusedWithTheFix() {
        assertThat(check("", zip(Map.of("contracts/audit.yaml", AUDIT))).at("/detail"))
                .contains("jar -cM -C contracts .");
    }

    @Test
    void symbolicLinkIsRefused() {
        byte[] archive = zip(files);
        int lastHeader = new String(archive, ISO_8859_1).lastIndexOf("PK\1\2");
        archive[lastHeader + 41] = (byte) 0xA1;

        assertThat(check("", archive).at("/detail")).contains("schemas/order.json", "symbolic link");
    }

    @Test
    void truncatedArchiveIsRefused() {
        byte[] archive = zip(files);

        for (int length = 0; length < archive.length; length += 3) {
            assertThat(check("", Arrays.copyOf(archive, length)).status())
                    .as("%d bytes", length)
                    .isEqualTo(400);
        }
    }

    @Test
    void damagedArchiveIsRefusedOrUnchanged() {
        for (int position = 0; position < zip(files).length; position += 3) {
            byte[] archive = zip(files);
            archive[position] ^= (byte) 0xFF;

            assertThat(check("?failOnBreaking=true", archive).status())
                    .as("byte %d", position)
                    .isIn(200, 400);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"schema: a.json", "avro: a.avsc"})
    void hostileSchemaIsRefused(String reference) {
        files.put("audit.yml", AUDIT.replace(" }", ", accepts: [{ version: 1, " + reference + " }] }"));

        for (int depth : new int[] {0, 450, 50_000}) {
            String schema = "{\"type\":\"array\",\"items\":".repeat(depth) + "{\"type\":7}" + "}".repeat(depth);
            files.put(reference.replaceFirst(".* ", ""), schema);
            assertThat(check("").status()).as("depth %d", depth).isEqualTo(400);
        }
    }

    /** Each record refers to the next or to the previous one. */
    @ParameterizedTest
    @CsvSource({"20000, 1, 0, 413, 200 million", "20000, -1, 0, 413, 200 million", "60, -1, 400, 400, too long a chain"
    })
    void longChainOfAvroRecordsIsRefused(int records, int step, int arraysBetween, int status, String problem) {
        String record = """
                {"type":"record","name":"R%d","fields":[{"name":"next","type":%s"%s"%s}]}""";
        StringJoiner union = new StringJoiner(",", "[", "]");
        for (int i = 0; i < records; i++) {
            String next = i + step < 0 || i + step == records ? "int" : "R" + (i + step);
            String arrays = "{\"type\":\"array\",\"items\":".repeat(arraysBetween);
            union.add(record.formatted(i, arrays, next, "}".repeat(arraysBetween)));
        }
        files.put("a.avsc", union.toString());
        files.put("audit.yml", AUDIT.replace(" }", ", accepts: [{ version: 1, avro: a.avsc, avro-id: 1 }] }"));

        assertRefused(status, problem);
    }

    @Test
    void avroSchemaMayHaveThousandsOfRecords() {
        String field = """
                {"name":"f%1$d","type":{"type":"record","name":"R%1$d","fields":[]}}""";
        files.put("a.avsc", """
                {"type":"record","name":"Root","fields":[%s]}""".formatted(repeat(2_500, field)));
        declareVersions(1, "avro-id: 1%1$d, avro: a.avsc");

        assertThat(check("").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"1, 30, 100000", "30, 1, 100000", "1, 1, 3000000"})
    void avroFilesCountForEachUse(int versions, int copies, int length) {
        files.put("a.avsc", "{\"type\":\"int\",\"doc\":\"%s\"}".formatted("a".repeat(length)));
        declareVersions(versions, "avro-id: 1%1$d, avro: [" + repeat(copies, "a.avsc") + "]");

        assertRefused(413, "2 MB of Avro");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a{1000}                | 1001 | 1  | a million instructions
            a{1000}                | 100  | 11 | a million instructions
            (a{1000}\\\\Q(\\\\E){1000} | 2 | 1 | a million instructions
            ((ab){1000}c){1,600}   | 1    | 1  | a million instructions
            \\\\p{L}\\\\p{L}\\\\p{L} | 7000 | 1  | 100,000 characters
            """)
    void patternsCountForEachUse(String pattern, int properties, int versions, String limit) {
        String property = "\"p%d\": {\"pattern\": \"" + pattern + "\"}";
        files.put("a.json", "{\"properties\": {%s}}".formatted(repeat(properties, property)));
        declareVersions(versions, "schema: a.json");

        assertRefused(413, limit);
    }

    @Test
    void valuesOfAllContractsCount() {
        String contract = "{ id: c%d, types: [c], reads: [{ field: a, type: array, default: [%s] }] }";
        for (int i = 0; i < 11; i++) {
            files.put(i + ".yaml", contract.formatted(i, repeat(19_000, "0")));
        }

        assertRefused(413, "200,000 values");
    }

    @Test
    void veryLongLineOfYamlIsRefused() {
        files.put("audit.yml", AUDIT + " #" + "x".repeat(300_000));

        assertRefused(413, "256 KB");
    }

    private void declareVersions(int count, String schema) {
        String version = "{ version: 1%d, " + schema + " }";
        files.put("a.yaml", "{ id: a, types: [a], accepts: [%s] }".formatted(repeat(count, version)));
    }

    /** Joins copies of a text with commas. A {@code %d} in it stands for the index of the copy. */
    private static String repeat(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(","));
    }

    private void assertRefused(int status, String problem) {
        Response response = check("");

        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.at("/detail")).contains(problem);
    }

    /** The receiver has a small JVM of its own, because the check fills its share of the heap first. */
    @Test
    void smallSchemaThatWouldFillTheHeapIsRefused(@TempDir Path home) {
        // The index has a pointer of 4 MB for each of the objects.
        String parents = ("{\"" + "k".repeat(40_000) + "\":").repeat(100);
        files.put("schemas/order.json", parents + "[" + "{},".repeat(100_000) + "{}]" + "}".repeat(100));

        try (PackagedReceiver small = PackagedReceiver.startFromClasses(home, Map.of("JDK_JAVA_OPTIONS", "-Xmx256m"))) {
            Response response =
                    small.client().post("/contracts/check", Map.of("Content-Type", "application/zip"), zip(files));

            assertThat(response.status()).isEqualTo(413);
            assertThat(response.at("/detail")).contains("heap for JSON Schemas");
        }
    }

    @Test
    void unpackedSizeAndEntriesAreLimited() {
        files.put(".ignored", "0".repeat(15 << 20));
        assertThat(check("").status()).isEqualTo(200);
        files.put("ignored/", "0".repeat(1 << 20));
        assertThat(check("").status()).isEqualTo(413);

        files.keySet().retainAll(DEPLOYED.keySet());
        while (files.size() < 2_000) {
            files.put(files.size() + ".txt", "");
        }
        assertThat(check("").status()).isEqualTo(200);
        files.put("last.txt", "");
        assertThat(check("").status()).isEqualTo(413);
    }

    @Test
    void onlyAnArchiveMayExceedTheUsualBodyLimit() {
        files.put("noise.txt", noise(3 << 20));
        assertThat(check("").status()).isEqualTo(200);
        assertThat(checkChunked(zip(files)).status()).isEqualTo(200);

        files.put("noise.txt", noise(4 << 20));
        assertThat(checkChunked(zip(files)).status()).isEqualTo(413);
        assertThat(checkChunked((AUDIT + "\n".repeat(256 << 10)).getBytes(UTF_8))
                        .status())
                .isEqualTo(413);
    }

    private static String noise(int size) {
        byte[] bytes = new byte[size];
        new Random(1).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private Response check(String query) {
        return check(query, zip(files));
    }

    /** Labels the body as a form, as {@code curl --data-binary} does. */
    private static Response check(String query, byte[] body) {
        return client.post(
                "/contracts/check" + query, Map.of("Content-Type", "application/x-www-form-urlencoded"), body);
    }

    private static Response checkChunked(byte[] body) {
        return client.send(client.request("/contracts/check")
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)))
                .build());
    }

    private static byte[] zip(Map<String, String> files) {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
