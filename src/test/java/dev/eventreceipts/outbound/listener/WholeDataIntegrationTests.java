package dev.eventreceipts.outbound.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.ledger.LedgerRetention;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.support.database.Database;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What is a duplicate for a consumer that declares no fields or takes the body. */
@Tag("slow")
class WholeDataIntegrationTests {

    private static Deployment withoutCode;
    private static Deployment withCode;

    record Order(String id) {}

    static class NoListeners {}

    static class Orders {

        @WebhookListener(id = "nothing", from = "shop", type = "nothing")
        void nothing() {}

        @WebhookListener(id = "body", from = "shop", type = "body")
        void body(String body) {}

        @WebhookListener(id = "record", from = "shop", type = "record")
        void record(Order order) {}

        @WebhookListener(id = "both", from = "shop", type = "both")
        void both(Order order, JsonNode body) {}

        @WebhookListener(id = "filtered", from = "shop", type = "filtered", when = "/id=other")
        void filtered(Order order, JsonNode body) {}
    }

    @BeforeAll
    static void start() {
        String database = PostgresServer.newDatabase();
        String[] shop = {
            "event-receipts.producers.shop.tokens=" + Fingerprint.sha256("shop-token".getBytes(UTF_8)),
            "event-receipts.producers.shop.sources=" + ReceiverClient.SOURCE
        };
        withoutCode = new Deployment(database, NoListeners.class, shop);
        withCode = new Deployment(database, Orders.class, shop);
        await().until(() -> withoutCode
                        .bean(ContractRegistry.class)
                        .freshIfAvailable()
                        .all()
                        .size()
                == 5);
    }

    @AfterAll
    static void stop() {
        withoutCode.close();
        withCode.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nothing  | application/json | {"id":"a","n":10} | {"n":10.0,"id":"a"} | {"id":"a","n":9999} | 409
            body     | application/json | {"id":"a","n":10} | {"n":10.0,"id":"a"} | {"id":"a","n":9999} | 409
            both     | application/json | {"id":"a","n":10} | {"n":10.0,"id":"a"} | {"id":"a","n":9999} | 409
            filtered | application/json | {"id":"a","n":10} | {"n":10.0,"id":"a"} | {"id":"a","n":9999} | 409
            record   | application/json | {"id":"a","n":10} | {"n":10.0,"id":"a"} | {"id":"a","n":9999} | 200
            body     | text/plain       | ten               | ten                 | eleven              | 409
            body     | text/plain       | ''                | ''                  | eleven              | 409
            """)
    void otherDataConflictOnEveryInstanceAndAfterRetentionUnlessTheyAreUnread(
            String type, String contentType, String first, String same, String other, int status) {
        for (Deployment instance : List.of(withCode, withoutCode)) {
            ReceiverClient shop = instance.operator().as("Bearer shop-token");
            Map<String, String> headers = new HashMap<>(ReceiverClient.headers(ReceiverClient.newId()));
            headers.putAll(Map.of("ce-type", type, "Content-Type", contentType));
            ReceiverClient.Response recorded = shop.post("/events", headers, first);
            assertThat(recorded.line()).isEqualTo("201 effect-recorded");
            assertThat(shop.post("/events", headers, same).status()).isEqualTo(200);
            assertThat(shop.post("/events", headers, other).status()).isEqualTo(status);

            expireData(UUID.fromString(recorded.at("/receipts/0/id")));

            assertThat(shop.post("/events", headers, same).status()).isEqualTo(200);
            assertThat(shop.post("/events", headers, other).status()).isEqualTo(status);
        }
    }

    private static void expireData(UUID receipt) {
        LedgerRetention ledgerRetention = withCode.bean(LedgerRetention.class);
        List<UUID> expired = withCode.bean(Database.class)
                .inWriteTransaction(() -> ledgerRetention.expireData(ledgerRetention.findByIds(List.of(receipt))));
        assertThat(expired).containsExactly(receipt);
    }
}
