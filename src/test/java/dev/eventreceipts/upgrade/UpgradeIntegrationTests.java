package dev.eventreceipts.upgrade;

import static dev.eventreceipts.fixtures.AwaitDefaults.PROMPTLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/** Starts the present code on the rows that commit 6889dead has written. {@link LedgerWriter} shows what they mean. */
class UpgradeIntegrationTests {

    @Nested
    class OnH2 extends Upgrade {

        OnH2() {
            super("h2");
        }
    }

    @Nested
    class OnPostgres extends Upgrade {

        OnPostgres() {
            super("postgresql");
        }
    }

    /** The tests that only read come first, because all tests of an engine share one receiver. */
    @TestInstance(Lifecycle.PER_CLASS)
    @TestMethodOrder(OrderAnnotation.class)
    abstract static class Upgrade {

        private static final String HISTORY =
                "select * from \"event_receipts_history\" where \"installed_rank\" <= 2 order by 1";

        private final StoredLedger ledger;
        private List<Map<String, Object>> storedHistory;
        private List<String> storedIncidents;
        private Shop shop;
        private RunningReceiver receiver;
        private ReceiverClient operator;

        Upgrade(String engine) {
            this.ledger = new StoredLedger(engine);
        }

        @BeforeAll
        void upgrade() throws IOException {
            ledger.load();
            assertThat(ledger.findEmptyTables())
                    .singleElement()
                    .asString()
                    .isEqualToIgnoringCase("event_receipts_instance");
            storedHistory = ledger.jdbc.queryForList(HISTORY);
            storedIncidents = findIds("incident");
            ledger.renewSession();
            shop = new Shop();
            receiver = shop.start(ledger.url, "--event-receipts.keep-undeclared-consumers=10m");
            operator = Shop.operatorOf(receiver);
        }

        @AfterAll
        void stop() {
            receiver.close();
            shop.close();
        }

        @Test
        @Order(1)
        void storedHistoryOfMigrationsIsUnchanged() {
            assertThat(ledger.jdbc.queryForList(HISTORY)).containsAll(storedHistory);
        }

        @Test
        @Order(1)
        void eachReceiptIsReadWithItsEvent() {
            assertThat(findIds("receipt")).hasSize(30).allSatisfy(id -> {
                JsonNode receipt = read("/receipts/" + id).body();
                boolean isErased = receipt.toString().contains("paid-erased");
                assertThat(operator.get("/receipts/" + id + "/event").status()).isEqualTo(isErased ? 410 : 200);
                assertThat(readPage("/console/receipts/" + id)).isIn(200, 302, 303);
            });
            assertThat(read("/receipts?source=urn:shop&id=paid&consumer=billing")
                            .text())
                    .contains("""
                            {"orderId":"o-1","couponCode":"none"}""");
            assertThat(list("/receipts?filtered=true", "/consumer"))
                    .containsExactlyInAnyOrder("billing", "billing", "audit", "coupons");
            assertThat(read("/events.jsonl").text().lines()).hasSize(20).anyMatch(line -> line.contains("Zoë"));
            assertThat(read("/types").text()).contains("order.paid", "goods.arrived", "contact.added");
        }

        @Test
        @Order(1)
        void eachMessageIsRead() {
            assertThat(ledger.jdbc.queryForList(
                            "select cast(receipt as varchar) from event_receipts_outbox", String.class))
                    .hasSize(16)
                    .extracting(id -> read("/messages/" + id).at("/outcome"))
                    .containsOnly("delivered", "superseded", "failed", "dismissed", "pending");
            assertThat(read("/consumers/billing").text()).contains("agreed with the shop");
        }

        @Test
        @Order(1)
        void eachRejectionIsRead() {
            assertThat(findIds("rejection"))
                    .extracting(id -> read("/rejections/" + id))
                    .extracting(rejection -> rejection.at("/resolution") + " " + rejection.at("/reason"))
                    .containsExactlyInAnyOrder(
                            "open identity-conflict",
                            "open missing-id",
                            "open schema-version-not-accepted",
                            "open type-not-in-contract",
                            "dismissed type-not-in-contract",
                            "dismissed type-not-in-contract");
            assertThat(read("/unhandled-types?producer=github").text()).contains("com.github.watch.started");
        }

        @Test
        @Order(1)
        void incidentsJobsRevisionsAndTheAuditLogAreRead() {
            assertThat(storedIncidents)
                    .extracting(id -> read("/incidents/" + id).at("/kind"))
                    .contains("events-missing", "events-failing", "events-rejected", "consumer-paused");
            assertThat(list("/erasures", "/state")).containsExactly("finished");
            assertThat(list("/replays", "/state")).contains("finished");
            assertThat(list("/audit", "/action"))
                    .contains("pause", "erase", "dismiss", "dismiss-message", "replay-start", "declare-contract");
            assertThat(list("/consumers/audit/revisions", "/number")).containsExactlyInAnyOrder("1", "2", "3");
        }

        @Test
        @Order(1)
        void sessionOpensEachPageOfTheConsole() {
            assertThat(Stream.of("", "/events", "/incidents", "/activity", "/erasures", "/producer?name=github"))
                    .allSatisfy(page -> assertThat(readPage("/console" + page)).isEqualTo(200));
        }

        @Test
        @Order(1)
        void topicRemembersThatItHasNoShard() {
            assertThatThrownBy(() -> shop.start(
                            ledger.url,
                            "--spring.kafka.bootstrap-servers=localhost:1",
                            "--event-receipts.topics.orders.producer=shop",
                            "--event-receipts.topics.orders.group=event-receipts",
                            "--event-receipts.topics.orders.ordered=false",
                            "--event-receipts.topics.orders.shard=1/2"))
                    .hasStackTraceContaining("This database has read the topic orders");
        }

        @Test
        @Order(2)
        void eachRetryIsADuplicate() {
            assertThat(Stream.concat(StoredEvent.PROCESSED.stream(), StoredEvent.WAITING.stream()))
                    .allSatisfy(this::assertIsDuplicate);
            assertIsDuplicate(StoredEvent.GOODS.withUnreadMember());
            assertIsDuplicate(StoredEvent.ERASED);

            assertThat(read("/events.jsonl").text()).doesNotContain("zoe@example.com");
            assertThat(shop.effects).isEmpty();
        }

        @Test
        @Order(3)
        void eachWaitingEventHasOneEffectOrIsUnfit() {
            Shop.PAUSED_CONSUMERS.forEach(consumer -> decide("/consumers/" + consumer + "/resume"));
            shop.refusedIds = "none";
            decide("/messages/retry?outcome=failed&consumer=billing");

            await().atMost(PROMPTLY)
                    .untilAsserted(
                            () -> assertThat(list("/receipts", "/outcome")).doesNotContain("pending"));
            assertThat(shop.effects)
                    .containsExactlyInAnyOrder(
                            "billing paid-refused",
                            "billing paid-dataschema",
                            "billing paid-other-spelling",
                            "issues issue-2: closed");
            assertThat(list("/messages?outcome=failed", "/history/0/code"))
                    .hasSize(5)
                    .containsOnly("unfit");
        }

        @Test
        @Order(5)
        void unfitEventsRunAfterTheFix() {
            receiver.close();
            shop.effects.clear();
            shop.listeners = new Shop.FixedListeners(shop.effects);
            receiver = shop.start(ledger.url);
            operator = Shop.operatorOf(receiver);

            await().until(() -> shop.effects.size() == 6);
            assertThat(shop.effects)
                    .containsExactlyInAnyOrder(
                            "stock goods-dataschema: 2 mint",
                            "stock goods-without-quantity: null sage",
                            "stock goods-other-version: 4 rice",
                            "stock goods-version-9: 1 salt", // from its rejection
                            "coupons coupon-other-spelling: B",
                            "notes note-as-text");
        }

        @Test
        @Order(4)
        void businessKeyStillSupersedesACopy() {
            StoredEvent.of("order.paid", "paid-late-copy", "{'orderId':'o-1','status':'paid'}")
                    .sendTo(receiver.client());

            await().atMost(PROMPTLY)
                    .untilAsserted(() -> assertThat(
                                    list("/receipts?source=urn:shop&id=paid-late-copy&consumer=billing", "/outcome"))
                            .containsExactly("superseded"));
        }

        @Test
        @Order(4)
        void repeatedRejectionKeepsItsRow() {
            assertThat(StoredEvent.UNKNOWN_VERSION.sendTo(receiver.client()).status())
                    .isEqualTo(422);

            assertThat(list("/rejections?id=goods-version-9", "/count")).containsExactly("2");
        }

        @Test
        @Order(4)
        void storedRevisionLoadsAlthoughItCouldNotBeDeclaredToday() {
            Response response = StoredEvent.of("parcel.sent", "parcel", "{'schemaVersion':2}")
                    .sendTo(receiver.client());

            assertThat(response.status()).as(response.text()).isEqualTo(201);
        }

        private void assertIsDuplicate(StoredEvent event) {
            Response response = event.sendTo(receiver.client());
            assertThat(response.status()).as(response.text()).isEqualTo(200);
            assertThat(response.state()).isEqualTo("duplicate-or-replay-suppressed");
        }

        private List<String> findIds(String table) {
            return ledger.jdbc.queryForList("select cast(id as varchar) from event_receipts_" + table, String.class);
        }

        private Response read(String path) {
            Response response = operator.get(path);
            assertThat(response.status()).as(response.text()).isEqualTo(200);
            return response;
        }

        private List<String> list(String path, String pointer) {
            return read(path)
                    .items()
                    .valueStream()
                    .map(item -> item.at(pointer).asString())
                    .toList();
        }

        private int readPage(String path) {
            ReceiverClient browser = receiver.client().withoutValidation();
            return browser.send(browser.request(path)
                            .header("Cookie", ledger.readCookie())
                            .build())
                    .status();
        }

        private void decide(String path) {
            Response response = operator.postJson(path, """
                    {"reason":"after the upgrade"}""");
            assertThat(response.status()).as(response.text()).isEqualTo(200);
        }
    }
}
