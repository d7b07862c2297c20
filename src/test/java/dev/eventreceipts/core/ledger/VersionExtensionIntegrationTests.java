package dev.eventreceipts.core.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two instances on one database, before and after {@code schema-version.extension} was set to {@code dataversion}. */
@Tag("slow")
class VersionExtensionIntegrationTests {

    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static RunningReceiver before;
    private static RunningReceiver after;

    private final String id = ReceiverClient.newId();

    @BeforeAll
    static void start() {
        CONTRACTS.write("first", "{ id: first, types: [first, both], versions: ['*'] }");
        CONTRACTS.write("second", "{ id: second, types: [second, both], versions: [2] }");
        String database = PostgresServer.newDatabase();
        String contracts = "--event-receipts.contracts=" + CONTRACTS.path();
        before = RunningReceiver.start(database, contracts);
        after = RunningReceiver.start(database, contracts, "--event-receipts.schema-version.extension=dataversion");
    }

    @AfterAll
    static void stop() {
        before.close();
        after.close();
    }

    @Test
    void unchangedRetryIsADuplicateWithTheRecordedVersion() {
        sendVersion2(before, "first");

        Response retry = sendVersion2(after, "first");

        assertThat(retry.status()).isEqualTo(200);
        assertThat(retry.at("/receipts/0/inputSchemaVersion")).isEqualTo("1");
    }

    @Test
    void storedEventIsReadWithItsRecordedVersionAndHash() {
        sendVersion2(after, "second");

        RecordedEvent stored = loadEventOf("second");

        assertThat(stored.toValidEvent().schemaVersion()).hasToString("2");
        assertThat(Ids.contentHash(Ids.contentId(stored.toValidEvent()))).isEqualTo(stored.contentHash());
    }

    /** The stored event's version decides which method or adapter gets the event. */
    @Test
    void eachConsumerKeepsTheVersionThatItHasAccepted() {
        sendVersion2(before, "both");
        String rejection = after.client().items("/rejections", id).at("/0/id").asString();

        after.client().postJson("/rejections/" + rejection + "/replay", "{}");

        assertThat(loadEventOf("first").view().schemaVersion()).isNull();
        assertThat(loadEventOf("second").view().schemaVersion()).isEqualTo("2");
    }

    private Response sendVersion2(RunningReceiver instance, String type) {
        Map<String, String> headers = ReceiverClient.headers(id);
        headers.putAll(Map.of("ce-type", type, "ce-dataversion", "2", "ce-dataschema", "urn:example:order"));
        return instance.client().post("/events", headers, "{}");
    }

    private RecordedEvent loadEventOf(String consumer) {
        return before.bean(ReceiptRepository.class)
                .findById(Ids.receiptId(ReceiverClient.SOURCE, id, consumer))
                .orElseThrow()
                .event();
    }
}
