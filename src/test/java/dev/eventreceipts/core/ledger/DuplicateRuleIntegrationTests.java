package dev.eventreceipts.core.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a second delivery of an id gets, also after the contract or the settings have changed. */
class DuplicateRuleIntegrationTests {

    private static final String FIRST = "{'sku':'a','amount':10,'attempt':1}";
    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static final String DATABASE = PostgresServer.newDatabase();
    private static RunningReceiver running;

    private final String id = ReceiverClient.newId();

    @BeforeAll
    static void start() {
        writeContract("");
        running = RunningReceiver.start(DATABASE, "--event-receipts.contracts=" + CONTRACTS.path());
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    /** A field is written as its name, or as {@code name=pointer}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            sku amount | sku amount        | {'sku':'a','amount':10.0,'attempt':2}  | 200
            sku amount | amount sku        | {'sku':'a','amount':1e1}               | 200
            sku amount | sku amount        | {'sku':'a','amount':9999,'attempt':1}  | 409
            sku        | sku amount        | {'attempt':1,'amount':10.0,'sku':'a'}  | 200
            sku        | sku amount        | {'sku':'a','amount':9999,'attempt':1}  | 409
            sku amount | sku total=/amount | {'sku':'a','amount':9999,'attempt':1}  | 409
            sku amount | sku               | {'sku':'a','amount':9999,'attempt':1}  | 409
            sku amount | sku total         | {'sku':'a','amount':10,'attempt':1}    | 200
            sku amount | sku total         | {'sku':'a','amount':9999,'attempt':1}  | 422
            ``         | ``                | {'sku':'a','amount':10,'attempt':2}    | 409
            sku        | ``                | {'sku':'a'}                            | 409
            """)
    void secondDeliveryIsADuplicateOrIsStored(String fields, String laterFields, String data, int status) {
        read(fields);
        assertThat(send(FIRST, "urn:first").status()).isEqualTo(201);
        read(laterFields);

        assertThat(send(data, "urn:first").status()).isEqualTo(status);
        assertThat(running.client().items("/rejections", id)).hasSize(status == 200 ? 0 : 1);
        assertThat(running.client().items("/receipts", id)).hasSize(1);
    }

    @Test
    void sameWholeDataIsADuplicateWhateverItsDataschema() {
        read("");
        running.client().binary(id, FIRST.replace('\'', '"'));

        assertThat(send(FIRST, "urn:second").status()).isEqualTo(200);
    }

    @Test
    void unchangedRetryIsADuplicateAlthoughASettingNowGivesItAnotherVersion() {
        read("sku");
        String data = "{\"sku\":\"a\",\"revision\":7}";
        assertThat(running.client().binary(id, data).status()).isEqualTo(201);

        try (RunningReceiver other = RunningReceiver.start(
                DATABASE,
                "--event-receipts.contracts=" + CONTRACTS.path(),
                "--event-receipts.schema-version.pointer=/revision")) {
            assertThat(other.client().binary(ReceiverClient.newId(), data).status())
                    .isEqualTo(422);
            assertThat(other.client().binary(id, data).status()).isEqualTo(200);
        }
    }

    private ReceiverClient.Response send(String data, String dataschema) {
        Map<String, String> headers =
                EventBuilder.order().id(id).dataschema(dataschema).headers();
        return running.client().post("/events", headers, data.replace('\'', '"'));
    }

    private static void read(String fields) {
        writeContract(fields);
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    private static void writeContract(String fields) {
        String reads = fields.replaceAll("(\\S+)", "{field:$1,type:any},")
                .replace("=", ",pointer:")
                .replace(":", ": ");
        CONTRACTS.write("orders", "{ id: orders, types: ['*'], reads: [%s] }".formatted(reads));
    }
}
