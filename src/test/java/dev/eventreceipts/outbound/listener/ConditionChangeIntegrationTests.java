package dev.eventreceipts.outbound.listener;

import static dev.eventreceipts.outbound.listener.StripeEvents.ACACIA;
import static dev.eventreceipts.outbound.listener.StripeEvents.BASIL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.At;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.operations.replay.DeploymentReplay;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.JdbcTemplate;

/** Stripe renames a value that only a listener's condition looks at. Of 60 orders, the first 50 are paid. */
@Tag("slow")
class ConditionChangeIntegrationTests {

    private static final String TYPE = "checkout.session.completed";
    private static final String OLD_PLACE = "/data/object/payment_status";
    private static final String NEW_PLACE = "/data/object/payment_state";
    private static final String MISSING = "missing-data-data/object/payment_status";

    record Checkout(int number) {}

    record CheckoutWithStatus(
            int number, @At({NEW_PLACE, OLD_PLACE}) String status) {}

    abstract static class Shipping {

        @Autowired
        private JdbcTemplate jdbc;

        void addParcel(int number) {
            jdbc.update("insert into parcel values (?)", number);
        }
    }

    static class Original extends Shipping {
        @WebhookListener(id = "ship", from = "stripe", type = TYPE, versions = ACACIA, when = OLD_PLACE + "=paid")
        void ship(Checkout checkout) {
            addParcel(checkout.number());
        }
    }

    static class BothPlaces extends Shipping {
        @WebhookListener(id = "ship", from = "stripe", type = TYPE, versions = ACACIA, when = OLD_PLACE + "=paid")
        void ship(CheckoutWithStatus checkout) {
            addParcel(checkout.number());
        }
    }

    static class Omitted extends Original {
        @WebhookListener(id = "ship", from = "stripe", type = TYPE, versions = BASIL)
        void shipBasil(Checkout checkout) {
            ship(checkout);
        }
    }

    static class Copied extends Original {
        @WebhookListener(id = "ship", from = "stripe", type = TYPE, versions = BASIL, when = OLD_PLACE + "=paid")
        void shipBasil(Checkout checkout) {
            ship(checkout);
        }
    }

    static class Adapted extends Original {
        @WebhookListener(id = "ship", from = "stripe", type = TYPE, versions = BASIL, when = NEW_PLACE + "=paid")
        void shipBasil(Checkout checkout) {
            ship(checkout);
        }
    }

    private final String database = PostgresServer.newDatabase();

    @Test
    void renamedValueOpensAnIncidentUntilTheListenerReadsBothPlaces() throws GeneralSecurityException, IOException {
        try (Deployment original = new Deployment(database, Original.class)) {
            sendOrders(original, ACACIA, "200 contract-update-required " + MISSING);

            awaitIncident(original, "ship cannot find the field data/object/payment_status");
            assertThat(readIncident(original, MISSING, ACACIA, ".diff .missing"))
                    .contains(OLD_PLACE, "missing");
            assertRepairShipsEachPaidOrderOnce(BothPlaces.class, ACACIA);
        }
    }

    @Test
    void newVersionIsHeldUntilItsConditionIsAdapted() throws GeneralSecurityException, IOException {
        String reason = "schema-version-not-accepted";
        try (Deployment original = new Deployment(database, Original.class)) {
            sendOrders(original, BASIL, "200 contract-update-required " + reason);

            assertThat(readIncident(original, reason, BASIL, "#fix"))
                    .containsSubsequence(
                            "(id = \"ship\", from = \"stripe\", type = \"%s\", versions = \"%s\")"
                                    .formatted(TYPE, BASIL),
                            "must be adapted",
                            "when = \"%s=paid\"".formatted(OLD_PLACE));
        }
        assertThatThrownBy(() -> new Deployment(database, Omitted.class).close())
                .hasStackTraceContaining("when is missing");
        try (Deployment copied = new Deployment(database, Copied.class)) {
            copied.bean(DeploymentReplay.class).run();

            awaitIncident(copied, "ship cannot find the field data/object/payment_status");
            assertThat(readIncident(copied, reason, BASIL, ".steps")).contains("needs a value at " + OLD_PLACE);
            assertThat(copied.operator().get("/receipts").items()).isEmpty();
        }
        assertRepairShipsEachPaidOrderOnce(Adapted.class, BASIL);
    }

    private void assertRepairShipsEachPaidOrderOnce(Class<?> listeners, String version)
            throws GeneralSecurityException {
        try (Deployment repaired = new Deployment(database, listeners)) {
            await().untilAsserted(() -> {
                repaired.bean(DeploymentReplay.class).run();
                assertThat(repaired.operator()
                                .get("/rejections?resolution=open")
                                .items())
                        .isEmpty();
            });
            sendOrders(repaired, version, "200 duplicate-or-replay-suppressed");

            await().untilAsserted(() -> assertThat(repaired.database()
                            .queryForList("select number from parcel order by number", Integer.class))
                    .isEqualTo(IntStream.range(0, 50).boxed().toList()));
        }
    }

    private static void sendOrders(Deployment to, String version, String expected) throws GeneralSecurityException {
        to.database().execute("create table if not exists parcel (number integer)");
        for (int i = 0; i < 60; i++) {
            String body = """
                    {"id": "evt_%1$s", "type": "%2$s", "api_version": "%3$s",
                     "data": {"object": {"id": "cs_%1$s", "number": %1$s, "payment_state": "%4$s"}}}""".formatted(i, TYPE, version, i < 50 ? "paid" : "unpaid");
            assertThat(to.send(body).line()).isEqualTo(expected);
        }
    }

    private static void awaitIncident(Deployment deployment, String title) {
        await().untilAsserted(() ->
                assertThat(deployment.operator().get("/incidents").text()).contains(title));
    }

    private static String readIncident(Deployment deployment, String reason, String version, String selector)
            throws IOException {
        String path = "/incident?producer=stripe&consumer=ship&reason=%s&type=%s&schemaVersion=%s"
                .formatted(reason, TYPE, version);
        try (WebClient browser = Browsers.withoutScripts()) {
            return deployment.open(browser, path).querySelector(selector).asNormalizedText();
        }
    }
}
