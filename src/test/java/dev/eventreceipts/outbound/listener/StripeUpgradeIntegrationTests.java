package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.stripe.Stripe;
import com.stripe.model.checkout.Session;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.Browsers;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.operations.replay.DeploymentReplay;
import dev.eventreceipts.operations.replay.RejectionResolver;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** An upgrade of Stripe's API version, during which two endpoints get a copy of each event. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class StripeUpgradeIntegrationTests {

    private static final String OLD = "2001-01-01.old";
    private static final String CURRENT = Stripe.API_VERSION;
    private static final String NEXT = "2999-01-01.next";
    private static final String COMPLETED = "checkout.session.completed";
    private static final String EXPIRED = "checkout.session.expired";
    private static final String PAID = "invoice.paid";
    private static final String FAILED = "checkout.session.async_payment_failed";

    private static final String RECORDED = "200 effect-recorded";
    private static final String DUPLICATE = "200 duplicate-or-replay-suppressed";
    private static final String REJECTED = "200 contract-update-required schema-version-not-accepted";
    private static final String CONFLICT = "200 rejected identity-conflict";

    private static Deployment shared;

    abstract static class Rows {

        private final JdbcTemplate jdbc;

        Rows(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
            jdbc.execute("create table if not exists effect (text varchar)");
        }

        void add(Receipt receipt) {
            jdbc.update("insert into effect values (?)", receipt.eventId() + " " + receipt.schemaVersionName());
        }
    }

    static class Shop extends Rows {

        Shop(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "fulfil", from = "stripe", type = COMPLETED, versions = "*.old")
        void fulfil(String body, Receipt receipt) {
            add(receipt);
        }

        @WebhookListener(id = "old", from = "stripe", type = PAID, versions = "*.old")
        void old(Receipt receipt) {
            add(receipt);
        }

        @WebhookListener(id = "next", from = "stripe", type = PAID, versions = "*.next")
        void next(Receipt receipt) {
            add(receipt);
        }

        @WebhookListener(id = "any", from = "stripe", type = PAID, versions = "*")
        void any(Receipt receipt) {
            add(receipt);
        }

        @WebhookListener(id = "remind", from = "stripe", type = FAILED, versions = "*", when = "/api_version=*.old")
        void remind(Receipt receipt) {
            add(receipt);
        }
    }

    static class ShopWithSdk extends Rows {

        ShopWithSdk(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "fulfil", from = "stripe", type = COMPLETED)
        void fulfil(Session session, Receipt receipt) {
            add(receipt);
        }
    }

    @BeforeAll
    static void start() {
        shared = new Deployment(PostgresServer.newDatabase(), Shop.class);
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @Test
    void copyInAnotherVersionIsADuplicateWhicheverComesFirst() throws GeneralSecurityException {
        assertThat(send(shared, COMPLETED, "a", OLD)).isEqualTo(RECORDED);
        assertThat(send(shared, COMPLETED, "a", NEXT)).isEqualTo(DUPLICATE);
        assertThat(send(shared, COMPLETED, "a", "2001-02-01.old")).isEqualTo(DUPLICATE);

        assertThat(send(shared, COMPLETED, "b", NEXT)).isEqualTo(REJECTED);
        assertThat(send(shared, COMPLETED, "b", OLD)).isEqualTo(RECORDED);
        shared.bean(RejectionResolver.class).run();
        shared.bean(RejectionResolver.class).run();

        assertThat(openRejections(shared)).doesNotContain("evt_a", "evt_b");
    }

    /** Each of two simultaneous transactions can miss what the other writes. */
    @Test
    void copyThatWasRejectedWhileTheOtherWasCommittedIsResolved() throws GeneralSecurityException {
        send(shared, COMPLETED, "race", NEXT);
        shared.database().update("""
                update event_receipts_rejection set last_seen_at = last_seen_at + interval '1 hour'
                where event_id = 'evt_race'""");
        send(shared, COMPLETED, "race", OLD);

        shared.bean(RejectionResolver.class).run();
        shared.bean(RejectionResolver.class).run();

        assertThat(openRejections(shared)).doesNotContain("evt_race");
    }

    @Test
    void simultaneousCopiesReachEachListenerOnceInAVersionThatItAccepts() throws InterruptedException {
        ExecutorService senders = Executors.newFixedThreadPool(8);
        senders.invokeAll(IntStream.range(0, 40)
                .<Callable<String>>mapToObj(i -> () -> send(shared, PAID, "both" + i / 2, i % 2 == 0 ? OLD : NEXT))
                .toList());
        senders.shutdown();

        await().untilAsserted(() -> {
            shared.bean(RejectionResolver.class).run();
            assertThat(openRejections(shared)).noneMatch(id -> id.startsWith("evt_both"));
            assertThat(effects(shared))
                    .filteredOn(effect -> effect.startsWith("evt_both"))
                    .hasSize(60);
        });
        assertThat(effects(shared)).contains("evt_both0 " + OLD, "evt_both0 " + NEXT);
    }

    @Test
    void otherContentInTheSameVersionAndAnotherTypeStayConflicts() throws GeneralSecurityException {
        send(shared, COMPLETED, "c", OLD);

        assertThat(shared.send(event(COMPLETED, "c", OLD).replace("1200", "1")).line())
                .isEqualTo(CONFLICT);
        assertThat(send(shared, EXPIRED, "c", NEXT)).isNotEqualTo(DUPLICATE);
    }

    @Test
    void filteredCopyDoesNotSuppressOneThatMeetsTheConditions() throws GeneralSecurityException {
        send(shared, FAILED, "filtered", NEXT);

        assertThat(send(shared, FAILED, "filtered", CURRENT)).isEqualTo(DUPLICATE);
        assertThat(send(shared, FAILED, "filtered", OLD)).isEqualTo(CONFLICT);
    }

    @Test
    void logAndConsoleWarnThatABodyIsNotChecked(CapturedOutput log) throws GeneralSecurityException, IOException {
        String warning = "reads the body itself";
        send(shared, COMPLETED, "body", "2999-01-01.body");

        assertThat(log).containsPattern("WARN .*Shop.fulfil.* " + warning).doesNotContain("Shop.remind:");
        assertThat(awaitLine(log, "evt_body")).contains("Shop.fulfil", warning);
        try (WebClient browser = Browsers.withoutScripts()) {
            assertThat(shared.open(browser, incident("2999-01-01.body"))
                            .querySelector("#fix")
                            .asNormalizedText())
                    .contains(warning);
            assertThat(shared.open(browser, "/consumer?id=fulfil").asNormalizedText())
                    .contains(warning);
            assertThat(shared.open(browser, "/consumer?id=remind").asNormalizedText())
                    .doesNotContain(warning);
        }
    }

    @Test
    void deploymentWithTheSdkReplaysEachEventOnceAndRejectsTheNextRelease(CapturedOutput log)
            throws GeneralSecurityException, IOException {
        String database = PostgresServer.newDatabase();
        try (Deployment old = new Deployment(database, Shop.class)) {
            old.bean(RejectionResolver.class).run();
            send(old, COMPLETED, "only", CURRENT);
            send(old, COMPLETED, "twice", CURRENT);
            send(old, COMPLETED, "twice", "2001-01-01" + CURRENT.substring(CURRENT.indexOf('.')));
            send(old, COMPLETED, "unreadable", NEXT);
            send(old, COMPLETED, "unreadable", CURRENT);
            send(old, COMPLETED, "handled", CURRENT);
            send(old, COMPLETED, "handled", OLD);
            await().until(() -> effects(old).size() == 1);
        }
        try (Deployment next = new Deployment(database, ShopWithSdk.class);
                WebClient browser = Browsers.withoutScripts()) {
            await().untilAsserted(() -> {
                next.bean(DeploymentReplay.class).run();
                next.bean(RejectionResolver.class).run();
                assertThat(openRejections(next)).isEmpty();
                assertThat(effects(next))
                        .containsExactly(
                                "evt_handled " + OLD,
                                "evt_only " + CURRENT,
                                "evt_twice " + CURRENT,
                                "evt_unreadable " + CURRENT);
            });
            assertThat(send(next, COMPLETED, "only", OLD)).isEqualTo(DUPLICATE);

            assertThat(send(next, COMPLETED, "newer", "2999-02-01.next")).isEqualTo(REJECTED);
            assertThat(awaitLine(log, "evt_newer")).contains("Upgrade stripe-java");
            assertThat(next.open(browser, incident("2999-02-01.next")).asNormalizedText())
                    .contains("Upgrade stripe-java")
                    .doesNotContain("versions = ");
        }
    }

    private static String send(Deployment to, String type, String id, String version) throws GeneralSecurityException {
        return to.send(event(type, id, version)).line();
    }

    private static String event(String type, String id, String version) {
        return """
                {"id": "evt_%2$s", "object": "event", "type": "%1$s", "api_version": "%3$s", "data": {"object":
                 {"id": "cs_%2$s", "object": "checkout.session", "amount_total": 1200, "only_in_%3$s": true}}}""".formatted(type, id, version);
    }

    private static String incident(String version) {
        return "/incident?producer=stripe&reason=schema-version-not-accepted&consumer=fulfil&type=%s&schemaVersion=%s"
                .formatted(COMPLETED, version);
    }

    private static String awaitLine(CapturedOutput log, String event) {
        String rejection = "the event " + event + " (";
        await().until(() -> log.getOut().contains(rejection));
        return log.getOut()
                .lines()
                .filter(line -> line.contains(rejection))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> openRejections(Deployment deployment) {
        return deployment
                .database()
                .queryForList("select event_id from event_receipts_rejection where resolution = 'open'", String.class);
    }

    private static List<String> effects(Deployment deployment) {
        return deployment.database().queryForList("select text from effect order by text", String.class);
    }
}
