package dev.eventreceipts.inbound.delivery;

import static dev.eventreceipts.fixtures.AwaitDefaults.PROMPTLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A contract file and a listener reject what they could read only by guessing. */
class GuessedValueIntegrationTests {

    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static RunningReceiver receiver;

    private String id = ReceiverClient.newId();

    record Order(@Nullable String couponCode) {}

    record Checked(int amount) {
        Checked {
            throw new IllegalArgumentException("the limit of this customer is 500");
        }
    }

    static class Listeners {

        @WebhookListener(id = "checked-listener", type = "listener.checked")
        void readChecked(Checked checked) {}

        @WebhookListener(
                id = "order-listener",
                type = {"listener.order", "listener.order.v2.paid"})
        void read(Order order) {}

        @WebhookListener(id = "bare-listener", type = "listener.bare")
        void readNothing() {}

        @WebhookListener(
                id = "uri-listener",
                type = "listener.any-uri",
                versions = {"1", "2"},
                dataschema = "*")
        void readAnyUri() {}

        @WebhookListener(id = "version-listener", type = "listener.any-version", versions = "*")
        void readAnyVersion() {}

        @WebhookListener(id = "env-listener", type = "listener.env", when = "env=prod")
        void readProduction() {}

        @WebhookListener(id = "live-listener", type = "listener.live", when = "/isTest?!=true")
        void readLive() {}
    }

    @BeforeAll
    static void start() {
        CONTRACTS.write("order", """
                id: order
                types: [file.order, file.order.v2.paid]
                reads: [{ field: couponCode, type: string, default: none }]
                """);
        CONTRACTS.write("bare", "{ id: bare, types: [file.bare, dev.cdevents.build.started.0.2.0] }");
        CONTRACTS.write("uri", """
                { id: uri, types: [file.any-uri], accepts: [{ version: 1, dataschema: "*" }, { version: 2 }] }""");
        CONTRACTS.write("version", "{ id: version, types: [file.any-version], versions: ['*'] }");
        CONTRACTS.write("env", "{ id: env, types: [file.env], when: [env=prod] }");
        CONTRACTS.write("live", "{ id: live, types: [file.live], when: ['/isTest?!=true'] }");
        receiver = RunningReceiver.start(
                PostgresServer.newDatabase(),
                beans -> beans.registerBean(Listeners.class, Listeners::new),
                "--event-receipts.contracts=" + CONTRACTS.path());
    }

    @AfterAll
    static void stop() {
        receiver.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            order          |                      | {'coupon_code':'A'}        | missing-data-couponCode     | /coupon_code is there
            order          |                      | {'Coupon-Code':'A'}        | missing-data-couponCode     | @JsonAlias("Coupon-Code")
            live           |                      | {'isTest':null,'is_test':true} | missing-data-isTest     | /is_test is there
            live           |                      | {'is_test':true}           | missing-data-isTest         | /is_test is there
            order          | ce-dataschema=urn:2  | {}                         | dataschema-mismatch         | dataschema = "urn:2"
            any-uri        | ce-dataschema=urn:2  | {'schemaVersion':3}        | schema-version-not-accepted | To accept 3
            order          |                      | {'schema_version':2}       | schema-version-not-accepted | schema-version.pointer=/schema_version
            any-uri        |                      | {'SchemaVersion':'1.1'}    | schema-version-not-accepted | schema-version.pointer=/SchemaVersion
            order.v2.paid  |                      | {'schema_version':3}       | schema-version-not-accepted | /schema_version is 3
            bare           | ce-dataversion=2     | {}                         | schema-version-not-accepted | schema-version.extension=dataversion
            bare           | Content-Type=text/plain | {'schemaVersion':3}     | invalid-data-datacontenttype | Content-Type: application/json
            bare           | Content-Type=application/x-www-form-urlencoded | {'schema_version':3} | invalid-data-datacontenttype | Content-Type: application/json
            bare           | Content-Type=text/plain | \uFEFF{'schemaVersion':3} | invalid-data-datacontenttype | Content-Type: application/json
            """)
    void signOfAChangeIsRejected(String type, @Nullable String header, String data, String reason, String repair) {
        for (String consumer : new String[] {"file.", "listener."}) {
            Response response = sendNew(consumer + type, header, data);

            assertThat(response.status()).as(response.text()).isEqualTo(422);
            assertThat(response.reason()).isEqualTo(reason);
            assertThat(response.at("/detail")).contains(repair);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            order         |                         | {'couponCode':'A','coupon_code':'B'}
            order         |                         | {'couponCodes':[],'version':7}
            order         |                         | {'dataVersion':42,'_couponCode':'A','coupon_code':null}
            order         |                         | {'schemaVersion':'1'}
            live          |                         | {'testing':true}
            order         | ce-dataschema=urn:2     | {'schemaVersion':1}
            order.v2.paid | ce-dataschema=urn:2     | {'schema_version':2}
            any-uri       | ce-dataschema=urn:2     | {}
            any-version   | ce-dataschema=urn:2     | {'schema_version':2}
            any-version   | Content-Type=text/plain | {'schemaVersion':3}
            order         | ce-dataversion=1.0      | {'schema_version':'v1','dataVersion':''}
            order         | ce-dataversion=2        | {'schemaVersion':1}
            bare          | Content-Type=text/plain | schemaVersion is 3
            bare          | Content-Type=text/plain | {'schemaVersion':1}
            """)
    void ordinaryEventIsAccepted(String type, @Nullable String header, String data) {
        for (String consumer : new String[] {"file.", "listener."}) {
            Response response = sendNew(consumer + type, header, data);

            assertThat(response.status()).as(response.text()).isEqualTo(201);
        }
    }

    @Test
    void onlyOperatorsSeeTheMessageOfAConstructor() {
        Response response = send("listener.checked", null, "{'amount':900}");
        Response check =
                receiver.client().post("/events/check", Map.of("Content-Type", "application/cloudevents+json"), """
                {"specversion": "1.0", "id": "a", "source": "urn:a", "type": "listener.checked", "data": {"amount": 900}}""");

        assertThat(List.of(response.text(), check.text()))
                .allSatisfy(text -> assertThat(text)
                        .contains("the constructor of Checked rejects")
                        .doesNotContain("customer"));
        assertThat(receiver.client().get(response.at("/rejection")).text()).contains("customer is 500");
    }

    @Test
    void versionInTextThatContradictsTheExtensionIsNamedIfTheDataIsRead() {
        String event = """
                {"specversion": "1.0", "id": "%1$s", "source": "urn:a", "type": "%1$s", "schemaversion": "1",
                    "datacontenttype": "text/plain", "data": "{\\"schemaVersion\\": 2}"}""";
        var headers = Map.of("Content-Type", "application/cloudevents+json");

        assertThat(receiver.client()
                        .post("/events", headers, event.formatted("file.order"))
                        .at("/detail"))
                .contains("extension names 1, and its data names 2");
        assertThat(receiver.client()
                        .post("/events", headers, event.formatted("file.bare"))
                        .status())
                .isEqualTo(201);
    }

    @Test
    void incidentNamesTheVersionThatTheEventHas() {
        String rejection = send("file.bare", "ce-dataversion=7", "{}").at("/rejection");

        assertThat(receiver.client().get(rejection).text()).contains("\"7\"");
        await().untilAsserted(
                        () -> assertThat(receiver.client().get("/incidents").text())
                                .contains("bare does not accept schema version 7"));
    }

    @Test
    void semanticVersionInTheTypeIsAVersion() {
        assertThat(send("dev.cdevents.build.started.0.2.0", "ce-dataschema=urn:2", "{}")
                        .status())
                .isEqualTo(201);
    }

    @Test
    void adviceForAnotherSpellingReadsTheValue() {
        declare("nested", "reads: [{ field: name, type: string, pointer: /buyerInfo/name, default: null }]");
        assertThat(send("nested", null, "{'buyer_info':{'name':'Ann'}}").at("/detail"))
                .contains("other-pointers: [\"/buyer_info/name\"]");

        declare("nested", """
                reads: [{ field: name, type: string, pointer: /buyerInfo/name, default: null, other-pointers: ["/buyer_info/name"] }]""");

        assertThat(send("nested", null, "{'buyer_info':{'name':'Ann'}}").text()).contains("Ann");
    }

    @Test
    void memberThatAnotherFieldReadsIsNoOtherSpelling() {
        declare("both", "reads: [{ field: userId, type: string, default: null }, { field: user_id, type: integer }]");

        assertThat(send("both", null, "{'user_id':7}").status()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file.env", "listener.env"})
    void filteredIdConflictsWithAnEventThatMeetsTheCondition(String type) {
        assertThat(send(type, "ce-env=test", "{}").status()).isEqualTo(201);

        assertThat(send(type, "ce-env=prod", "{}").status()).isEqualTo(409);
        assertThat(send(type, "ce-env=test", "{}").status()).isEqualTo(200);
    }

    @Test
    void unchangedRetryOfAFilteredEventIsADuplicateAfterTheConditionHasChanged() {
        declare("stage", "when: [env=prod]");
        send("stage", "ce-env=test", "{}");

        declare("stage", "when: [env=test]");
        assertThat(send("stage", "ce-env=test", "{}").status()).isEqualTo(200);

        declare("stage", "when: [env=staging]");
        assertThat(send("stage", "ce-env=test", "{}").status()).isEqualTo(200);
        assertThat(send("stage", "ce-env=staging", "{}").status()).isEqualTo(409);
    }

    @Test
    void replayGivesANewConsumerNoGuessedVersion() {
        declare("history", "versions: ['*']");
        send("history", null, "{'schema_version':2}");
        CONTRACTS.write("late", "{ id: late, types: [history] }");
        ContractDirectory.reload(receiver.bean(ContractRegistry.class));

        receiver.client().postJson("/replays", """
                {"events":{"consumer":"late"}}""");

        await().atMost(PROMPTLY)
                .untilAsserted(() -> assertThat(
                                receiver.client().items("/rejections", id).toString())
                        .contains("schema-version-not-accepted"));
    }

    private static void declare(String name, String keys) {
        CONTRACTS.write(name, "{ id: %1$s, types: [%1$s], %2$s }".formatted(name, keys));
        ContractDirectory.reload(receiver.bean(ContractRegistry.class));
    }

    private Response sendNew(String type, @Nullable String header, String data) {
        id = ReceiverClient.newId();
        return send(type, header, data);
    }

    private Response send(String type, @Nullable String header, String data) {
        Map<String, String> headers = ReceiverClient.headers(id);
        headers.put("ce-type", type);
        if (header != null) {
            headers.put(header.split("=")[0], header.split("=")[1]);
        }
        return receiver.client().post("/events", headers, data.replace('\'', '"'));
    }
}
