package dev.eventreceipts.core.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.outbound.outbox.OutboxKeys;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonPointer;

/** The literal values of everything that one release stores, and that a later release computes again and compares. */
class StoredFormatTests {

    private static final String WHY = """
            Existing ledgers contain this value, so it must never change. Otherwise, duplicates \
            become conflicts or have a second effect, erased events return, ordered events overtake each other, or \
            startup fails on a migration's checksum. Undo your change instead of renewing the value""";

    private static final String DATA = """
            {"schemaVersion":1,"customer":"Zoë","revision":0,"paid":true,"pending_webhooks":2}""";
    private static final Instant TIME = Instant.parse("2027-01-02T03:04:05.678901Z");

    private static final CloudEventReader READER = new CloudEventReader(
            new EventRules(
                    new EventRules.Boundary("any", List.of("*")),
                    false,
                    false,
                    new EventRules.SchemaVersion(JsonPointer.compile("/schemaVersion"), "schemaversion")),
            Map.of(),
            Set.of());

    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void reportAllChanges() {
        softly.assertAll();
    }

    @Test
    void encodingOfValuesIsUnchanged() {
        pin(hash("[true, false, null]"), "3ee056fe7ae7a08c");
        pin(hash("[0, -0.0, 0e5, 10, 1e1, -1.50, 0.001, 12345678901234567890123, 1e400]"), "f19156598bec2179");
        pin(hash("[\"\", \"a\\u007f\\u0080ü€😀\\ud800\"]"), "249c23c3688a3f79");
        pin(hash("{\"b\": [], \"a\": {}, \"B\": [[1]], \"ä\": 1}"), "4c994434bd3783f0");
        pin(hash("\"" + "x".repeat(70_000) + "\""), "0690e3cfbfd10b9a");
        pin(
                toHex(new Fingerprint()
                        .text(null)
                        .bytes(null)
                        .bytes(new byte[] {0, -1})
                        .text("end")),
                "067d6c4f90e34146");
    }

    @Test
    void idsAndTombstonesAreUnchanged() {
        Candidate.Valid event = candidate(event(DATA), "", null);

        pin(event.receiptIds().get(0), "33c7c121-bcfc-8d16-b4e7-ab24da1799b5");
        pin(event.tombstoneIds(), "[33c7c121-bcfc-8d16-a252-745ff5dcfa77, 33c7c121-bcfc-8d16-9083-f57d2de96d96]");
        pin(Ids.eventKey(TIME, event.contentHash()), "0006640d-826b-2f35-a252-745ff5dcfa77");
    }

    @Test
    void contentHashesAreUnchanged() {
        pin(Ids.contentId(event("")), "33c7c121-bcfc-8d16-84c9-deedfb7a2532");
        pin(Ids.contentId(event("no JSON")), "33c7c121-bcfc-8d16-a02c-8606fb363502");
        pin(Ids.contentId(event(DATA, "ce-dataschema: urn:v2")), "33c7c121-bcfc-8d16-a252-745ff5dcfa77");
        pin(Ids.contentId(event("{}", "ce-dataschema: urn:v2")), "33c7c121-bcfc-8d16-8285-bb3de6473ecd");
        pin(Ids.contentId(event("{}", "ce-schemaversion: 2")), "33c7c121-bcfc-8d16-b3a8-477953b2b163");
        pin(
                Ids.contentId(event("{}", "ce-schemaversion: 2", "ce-dataschema: urn:v2")),
                "33c7c121-bcfc-8d16-8bb6-e83fb460272f");
    }

    @Test
    void fingerprintsAreUnchanged() {
        String reads = "reads: [{ field: customer, type: string }, { field: note, type: string, default: null }]";

        pin(candidate(event(DATA), reads, null).fingerprints().of("orders"), "-8545065579488375263");
        pin(candidate(event(DATA), "", null).fingerprints().of("orders"), "-6750204935979337097");
        String when = "when: [/paid=false, subject=order-*]\n";
        pin(candidate(event(DATA), when + reads, null).fingerprints().of("orders"), "-5168842945159428745");
        pin(candidate(event(DATA), when, null).fingerprints().of("orders"), "-7321828400649753669");
        pin(
                candidate(event(DATA, "ce-schemaversion: 1"), "", null)
                        .fingerprints()
                        .of("orders"),
                "-6750204935979337097");
    }

    @Test
    void hashesOfWebhooksAreUnchanged() {
        ProviderDefinition stripe =
                TestProducers.of("stripe.secrets=whsec_made-up-secret").definitionOf("stripe");
        Candidate.Valid webhook = candidate(event(DATA), "", stripe);

        pin(webhook.fingerprints().ofWebhook(), "-4912612333934069054");
        pin(UniqueIds.withUniqueId(webhook).event().id(), "evt-1~17603831b6522d18");
        pin(
                stripe.attributes("urn:shop", delivery(DATA).asWholeBatch()).get("id"),
                "5ac4a826dfbbba1dda0fa6666405bddc955ef32a3fd435c2bf73c854155ef3ad");
    }

    @Test
    void idsAndCausesOfRejectionsAreUnchanged() {
        List<Violation> violations =
                Collections.nCopies(2, new Violation(Reason.MISSING_DATA_FIELD, "total", "Any text."));
        ValidEvent event = event("{}", "ce-schemaversion: 2", "ce-dataschema: urn:v2", "ce-shop: a");

        pin(Ids.rejectionId("shop", event(DATA), "orders", violations), "33c7c121-bcfc-8d16-a890-ef799ff4d35d");
        pin(
                Ids.rejectionId(null, event, null, violations, event.json(), Stream.of("shop", "absent")),
                "33c7c121-bcfc-8d16-bde4-2f0f502d9474");
        pin(
                invalid(delivery(DATA, "ce-time: never", "ce-shop: a", "traceparent: b")
                                .withTenant("acme"))
                        .tombstoneIds(),
                "[33c7c121-bcfc-8d16-bed7-d0495495205e, 33c7c121-bcfc-8d16-9083-f57d2de96d96]");
        pin(
                invalid(new Delivery(
                                "shop",
                                List.of(new Header("Content-Type", "application/cloudevents+json")),
                                "{\"id\":\"1\",\"shop\":\"a\"}".getBytes(UTF_8)))
                        .rejectionId(),
                "6d1f1452-a3a0-8786-86b6-54633d2b4ec5");
        pin(new RejectionCause("a", "b", "c", null, "é").hash(), "-8845952843080300942");
        pin(Rejection.hash("urn:shop"), "-2310678442210167500");
    }

    @Test
    void orderingKeysAndPositionsAreUnchanged() {
        ValidEvent event = event(DATA, "ce-time: 2026-12-31T23:00:00.5+01:00");
        Delivery record = delivery(DATA, "ce-partitionkey: 7").withRecord(null, new byte[] {'7'});

        pin(order(event, "{ key: subject }"), "7bb1acda-c066-88f2-851d-d60455753e8e 1798754400500000");
        pin(
                order(event, "{ key: revision, mode: strict }"),
                "7d05b201-55cd-846f-886f-1c0bd03a06ad -9223372036854775808");
        pin(order(event, "{ key: subject, mode: latest, by: revision }"), "7bb1acda-c066-88f2-a5a5-5909ed57b2b3 0");
        pin(order(event, "{ key: [subject, revision] }"), "4e1f6773-b596-8eb9-bc18-4568f02bf841 1798754400500000");
        pin(
                order(event, "{ key: [subject, revision], mode: once }\ndeliver-to: a"),
                "4e1f6773-b596-8eb9-82ff-00c12e500d49 1");
        pin(
                order(READER.read(record).events().get(0).event(), "{ key: partitionkey, mode: strict }"),
                "721b0be1-bf97-8a22-bdce-e253d16d32e7 -9223372036854775808");
    }

    @Test
    void idempotencyKeysAreUnchanged() {
        UUID receipt = Ids.receiptId("urn:shop", "evt-1", "orders");

        pin(OutboxKeys.idempotencyKey(receipt, null), "33c7c121-bcfc-8d16-b4e7-ab24da1799b5");
        pin(OutboxKeys.idempotencyKey(receipt, 2), "66cbe0f6-32ff-33df-8668-730123f505ec");
    }

    @Test
    void hashesOfTrafficAndContractsAreUnchanged() {
        long shape = ReceiptKind.shapeOf(event("{\"a\":[1,\"b\"]}", "ce-dataschema: urn:v2"));
        ConsumerContract contract = contract("when: ['/a?!=b']\naccepts: [{ version: 1, schema: a.json }]");

        pin(
                new ReceiptKind(LocalDate.of(2027, 1, 1), "urn:shop", "paid", 1, "v1", "shop", "orders", false, shape)
                        .id(),
                "-8750503969610498509");
        pin(
                Declaration.ofListener(contract, List.of("Orders.on")).hash(),
                "e19bbfc96453fc2105335f69b2ecab4bc6eef0132c493eee788fc5fbd6de4fb5");
    }

    /** A migration that has landed never changes, not even in a comment. Append the checksum of a new one. */
    @Test
    void checksumsOfMigrationsAreUnchanged() {
        pin(checksums("migration"), "[842450043, -2015187214, -291883037, 1616235518, -295900176]");
        pin(checksums("postgresql"), "[-925131425, -539363254, 1716926714, -1774620580]");
        pin(checksums("h2"), "[-2082670334, 2038813183, 467815190, 2104782590]");
    }

    private void pin(@Nullable Object actual, String expected) {
        softly.assertThat(String.valueOf(actual)).as(WHY).isEqualTo(expected);
    }

    private static String hash(String json) {
        return toHex(new Fingerprint().json(JsonValues.parse(json)));
    }

    private static String toHex(Fingerprint fingerprint) {
        return HexFormat.of().formatHex(fingerprint.digest(), 0, 8);
    }

    private static Delivery delivery(String data, String... furtherHeaders) {
        List<String> lines = new ArrayList<>(List.of(
                "ce-specversion: 1.0", "ce-source: urn:shop", "ce-id: evt-1", "ce-type: paid", "ce-subject: order-1"));
        lines.add("Content-Type: " + (data.startsWith("{") ? "application/json" : "text/plain"));
        lines.addAll(List.of(furtherHeaders));
        List<Header> headers = lines.stream()
                .map(line -> line.split(": "))
                .map(parts -> new Header(parts[0], parts[1]))
                .toList();
        return new Delivery("shop", headers, data.getBytes(UTF_8));
    }

    private static ValidEvent event(String data, String... furtherHeaders) {
        return READER.read(delivery(data, furtherHeaders)).events().get(0).event();
    }

    private static Candidate.Invalid invalid(Delivery delivery) {
        return new Candidate.Invalid(delivery, (ReadResult.Invalid) READER.read(delivery));
    }

    private static ConsumerContract contract(String furtherKeys) {
        return new ContractYaml("", "id: orders\ntypes: [paid]\n" + furtherKeys).read(schema -> "{}");
    }

    private static Candidate.Valid candidate(ValidEvent event, String keys, @Nullable ProviderDefinition provider) {
        return new Candidate.Valid(
                event,
                Candidates.delivery(),
                List.of(contract(keys).verdict(event)),
                Candidates.NO_CONTRACTS,
                provider);
    }

    private static String order(ValidEvent event, String order) {
        var verdict = (Verdict.Accepted) contract("reads: [{ field: revision, type: integer }]\norder: " + order)
                .verdict(event);
        return OutboxKeys.describeOrder(new MessageTable.NewMessage(UUID.randomUUID(), verdict, event, TIME, 0));
    }

    private static List<Integer> checksums(String folder) {
        Flyway flyway = Flyway.configure()
                .dataSource("jdbc:h2:mem:checksums", "", "")
                .locations("dev/eventreceipts/support/database/" + folder)
                .load();
        return Stream.of(flyway.info().all()).map(MigrationInfo::getChecksum).toList();
    }
}
