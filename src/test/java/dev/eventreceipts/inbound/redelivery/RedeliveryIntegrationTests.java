package dev.eventreceipts.inbound.redelivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.ledger.LedgerErasure;
import dev.eventreceipts.core.ledger.ReceiptLookup;
import dev.eventreceipts.core.traffic.Gap;
import dev.eventreceipts.core.traffic.GapCause;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.inbound.redelivery.GitHubStandIn.Response;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** GitHub's missed events come back by themselves. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RedeliveryIntegrationTests {

    private static final String SOURCE = "urn:webhook:github";
    private static final String BOBS_HASH = "$2a$04$4nXst8Xj/EoaWHN8h2Rdxuzyz53lCNWfSk7AxdhWg01V/RBf3oTpq";

    @Nested
    @Tag("h2")
    class WithH2 extends Cases {
        @Override
        String newDatabase() {
            return OnH2.Database.newDatabase();
        }
    }

    @Nested
    class WithPostgres extends Cases {
        @Override
        String newDatabase() {
            return PostgresServer.newDatabase();
        }

        @Test
        void onlyOneInstanceTakesAStepAndAnotherContinuesTheCheck() {
            List<String> missed = miss(2);
            try (RunningReceiver other = start()) {
                other.cancelTasksOf(Redeliverer.class);
                RedeliveryChecks.run(other);
                assertThat(github.redelivered()).isEqualTo(missed);
                String next = miss(1).get(0);
                var isListing = new CompletableFuture<Void>();
                var mayRespond = new CompletableFuture<Void>();
                AtomicInteger requests = new AtomicInteger();
                github.override(request -> {
                    if (requests.incrementAndGet() == 1) {
                        isListing.complete(null);
                        mayRespond.join();
                    }
                    return null;
                });

                RedeliveryChecks.makeDue(receiver);
                var step = CompletableFuture.runAsync(receiver.bean(Redeliverer.class)::takeDueSteps);
                await().until(isListing::isDone);
                other.bean(Redeliverer.class).takeDueSteps();
                mayRespond.complete(null);
                step.join();
                assertThat(requests).hasValue(1);

                other.bean(Redeliverer.class).takeDueSteps();
                assertThat(requests).hasValue(2);
                assertThat(isRecorded(next)).isTrue();
            }
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {

        GitHubStandIn github;
        RunningReceiver receiver;
        private String database;
        private Path contracts;

        abstract String newDatabase();

        @BeforeAll
        void startAll(@TempDir Path directory) throws IOException {
            contracts = directory;
            Files.writeString(contracts.resolve("issues.yaml"), """
                    id: issues
                    types: [com.github.issues.opened, com.github.push, com.github.create.tag, com.github.deployment_status.success]
                    reads: [{ field: number, type: integer }]
                    """);
            github = new GitHubStandIn(GitHubStandIn.REPOSITORY_HOOK);
            database = newDatabase();
            receiver = start();
            RedeliveryChecks.awaitFirstUse(receiver);
            receiver.cancelTasksOf(Redeliverer.class);
            check();
        }

        RunningReceiver start() {
            List<String> settings = new ArrayList<>(github.settings());
            settings.add("--event-receipts.contracts=" + contracts);
            settings.add("--event-receipts.retention.receipts=1");
            settings.add("--event-receipts.operators.bob.role=viewer");
            settings.add("--event-receipts.operators.bob.password=" + BOBS_HASH);
            return RunningReceiver.start(database, settings.toArray(String[]::new));
        }

        @AfterAll
        void stopAll() {
            receiver.close();
            github.close();
        }

        @BeforeEach
        void reset() {
            github.reset();
            github.deliverTo(receiver.client());
            activity().run();
            jdbc().update("update event_receipts_producer set failure_count = 0, gap_count = 0");
            jdbc().update("delete from event_receipts_missed_delivery");
            jdbc().update("update event_receipts_redelivery set next_page = '', failures = 0");
            pretendLastCheckAndFirstUse(ago(Duration.ofHours(2)));
        }

        @Test
        void missedEventsArriveOnceAndTheOldestFirst() {
            github.limitPagesTo(2);
            github.send("issues", opened());
            List<String> missed = miss(5);
            github.send("issues", opened());

            assertThat(check()).isGreaterThan(Duration.ofMinutes(4));
            check();

            assertThat(github.redelivered()).isEqualTo(missed);
            assertThat(missed).allMatch(this::isRecorded);
            assertThat(jdbc().queryForList("select guid from event_receipts_missed_delivery"))
                    .isEmpty();
        }

        @Test
        void rejectedAndErasedEventsAreKnown() {
            String rejected = github.send("issues", body("\"action\":\"opened\",\"number\":\"one\""));
            var tombstones = List.of(Ids.identity(SOURCE, miss(1).get(0)));
            receiver.bean(Database.class)
                    .runInWriteTransaction(
                            () -> receiver.bean(LedgerErasure.class).addTombstones(tombstones, Instant.now()));

            check();

            assertThat(isRecorded(rejected)).isFalse();
            assertThat(github.redelivered()).isEmpty();
        }

        @Test
        void onlyEventsThatMayHaveASubscriberAreRequested() {
            github.deliverTo(null);
            github.send("issues", body("\"action\":\"closed\",\"number\":1"));
            github.send("delete", body("\"ref_type\":\"tag\",\"number\":1"));
            List<String> subscribed = List.of(
                    github.send("push", body("\"number\":1")),
                    github.send("create", body("\"ref_type\":\"tag\",\"number\":1")),
                    github.send(
                            "deployment_status",
                            body("\"action\":\"created\",\"deployment_status\":{\"state\":\"success\"},\"number\":1")));
            github.deliverTo(receiver.client());

            check();

            assertThat(github.redelivered()).isEqualTo(subscribed).allMatch(this::isRecorded);
        }

        @Test
        void doesNotLookBackBeforeTheFirstUse() {
            missAt(ago(Duration.ofMinutes(121)));
            String later = missAt(ago(Duration.ofMinutes(119)));

            check();

            assertThat(github.redelivered()).containsExactly(later);
        }

        @Test
        void doesNotLookBackBeyondTheRetentionOfReceipts() {
            pretendLastCheckAndFirstUse(ago(Duration.ofDays(2)));
            missAt(ago(Duration.ofHours(25)));
            String later = missAt(ago(Duration.ofHours(23)));

            check();

            assertThat(github.redelivered()).containsExactly(later);
            assertThat(findGap()).isEmpty();
        }

        @Test
        void laterCheckSkipsOldPagesButFindsADeliveryThatIsListedLate() {
            github.limitPagesTo(1);
            Stream.of(50, 40, 30).forEach(age -> github.send("issues", opened(), ago(Duration.ofMinutes(age))));
            check();
            int before = github.exchanges().size();
            String late = missAt(ago(Duration.ofMinutes(5)));

            check();

            assertThat(github.redelivered()).containsExactly(late);
            assertThat(methods().skip(before)).containsExactly("GET", "GET", "POST");
        }

        @Test
        void givesUpAfterFiveTriesAndReportsTheEventAsMissing(CapturedOutput log) {
            String lost = miss(1).get(0);
            github.deliverTo(null);

            for (int i = 0; i < 64; i++) {
                check();
            }

            assertThat(github.redelivered()).hasSize(5).containsOnly(lost);
            assertThat(findGap().map(Gap::deliveries)).contains(1L);
            assertThat(log).containsOnlyOnce(lost + " of github is still missing");
        }

        @Test
        void wrongSecretUsesUpNoTriesAndItsGapClosesWhenAllEventsHaveArrived() {
            github.signWith("another-made-up-secret");
            List<String> missed = Stream.generate(() -> github.send("issues", opened()))
                    .limit(3)
                    .toList();
            activity().run();
            jdbc().update(
                            "update event_receipts_producer set failure_from = ?",
                            SqlValues.timestamp(ago(Duration.ofMinutes(2))));
            check();
            jdbc().update("update event_receipts_missed_delivery set checks = 60");
            for (int i = 0; i < 8; i++) {
                check();
            }
            assertThat(github.redelivered()).hasSize(9).containsAll(missed);

            github.signWith(GitHubStandIn.SECRET);
            check();
            assertThat(findGap()).isPresent();
            check();
            assertThat(findGap()).isPresent();
            check();

            assertThat(missed).allMatch(this::isRecorded);
            assertThat(findGap()).isEmpty();
        }

        /** A stranger needs a minute without a valid request to make the secret look wrong again. */
        @Test
        void strangersWrongSignaturesDoNotHoldBackRedeliveries() {
            List<String> missed = miss(3);
            missed.forEach(any -> activity().recordWrongCredentials("github"));
            activity().run();
            jdbc().update(
                            "update event_receipts_producer set failure_from = ?",
                            SqlValues.timestamp(ago(Duration.ofMinutes(2))));

            assertThat(check()).isLessThan(Duration.ofMinutes(1));
            assertThat(github.redelivered()).hasSize(1);
            check();

            assertThat(missed).allMatch(this::isRecorded);
        }

        @Test
        void gapFromBeforeTheFirstUseStaysOpen() {
            recordGap(ago(Duration.ofHours(3)));

            check();

            assertThat(findGap()).isPresent();
        }

        @Test
        void gapStaysOpenIfAKnownEventWasAnsweredWith503() {
            String partlyStored = github.send("issues", opened());
            recordGap(Instant.now());
            github.override(request -> new Response(200, Map.of(), """
                    [{"id":1,"guid":"%s","delivered_at":"%s","redelivery":false,"status_code":503,"event":"push"}]""".formatted(partlyStored, Instant.now())));

            check();

            assertThat(findIncidentsAfterTwoMoreChecks()).isEmpty();
            assertThat(findGap()).isPresent();
        }

        @Test
        void waitsForRateLimitsAndContinuesOnTheSamePage() {
            github.limitPagesTo(1);
            List<String> missed = miss(2);
            long reset = Instant.now().plus(Duration.ofMinutes(40)).getEpochSecond();
            var exhausted = Map.of("X-RateLimit-Remaining", "0", "X-RateLimit-Reset", String.valueOf(reset));

            github.override(
                    request -> request.uri().toString().contains("cursor") ? Response.error(403, exhausted) : null);
            assertThat(check()).isBetween(Duration.ofMinutes(39), Duration.ofMinutes(41));
            github.override(request ->
                    request.method().equals("POST") ? Response.error(429, Map.of("Retry-After", "1200")) : null);
            assertThat(check()).isBetween(Duration.ofMinutes(19), Duration.ofMinutes(21));
            receiver.bean(Redeliverer.class).takeDueSteps();
            assertThat(methods()).containsExactly("GET", "GET", "GET", "POST");

            github.override(request -> null);
            check();
            check();
            assertThat(missed).allMatch(this::isRecorded);
        }

        @Test
        void checkThatKeepsFailingIsAnIncidentWithoutTheToken(CapturedOutput log) {
            String missed = miss(1).get(0);
            github.override(request -> new Response(401, Map.of(), "Bad token " + GitHubStandIn.TOKEN));
            check();
            assertThat(findIncidents()).isEmpty();

            assertThat(findIncidentsAfterTwoMoreChecks()).singleElement().satisfies(incident -> {
                assertThat(incident.kind()).isEqualTo(IncidentKind.REDELIVERY_FAILING);
                assertThat(incident.subject()).isEqualTo("github");
                assertThat(incident.detail()).contains("401", "Replace redelivery.token");
            });
            assertThat(receiver.client().asOperator("bob").get("/incidents").text())
                    .contains("redelivery-failing");
            github.override(request -> new Response(200, Map.of(), "\"" + GitHubStandIn.TOKEN + "\""));
            check();
            assertThat(findIncidents().toString()).contains("not a list").doesNotContain(GitHubStandIn.TOKEN);
            assertThat(log).doesNotContain(GitHubStandIn.TOKEN);

            github.override(request -> null);
            check();
            assertThat(findIncidents()).isEmpty();
            assertThat(isRecorded(missed)).isTrue();
        }

        @Test
        void incidentClosesWhenNoInstanceHasTheSetting() {
            github.override(request -> Response.error(500, Map.of()));
            check();
            assertThat(findIncidentsAfterTwoMoreChecks()).hasSize(1);

            RedeliveryChecks.makeDue(receiver); // two hours ago

            assertThat(findIncidents()).isEmpty();
        }

        @Test
        void tokenThatMayOnlyReadIsAnIncident() {
            miss(1);
            github.override(request -> request.method().equals("POST") ? Response.error(403, Map.of()) : null);
            check();

            assertThat(findIncidentsAfterTwoMoreChecks().toString()).contains("may read and write webhooks");
        }

        @Test
        void deliveryThatGitHubCannotRedeliverDoesNotBlockOthers() {
            List<String> missed = miss(2);
            github.override(request -> request.uri().getPath().endsWith(GitHubStandIn.FIRST_ID + "/attempts")
                    ? Response.error(500, Map.of())
                    : null);

            check();
            check();

            assertThat(github.redelivered()).containsExactly(missed.get(1));
        }

        @Test
        void followsNeitherLinksNorRedirectsToAnotherHost() throws IOException {
            miss(1);
            String page = """
                    [{"id":1,"guid":"a","delivered_at":"%s","redelivery":false,"status_code":0,"event":"ping"}]""".formatted(Instant.now());
            AtomicInteger requests = new AtomicInteger();
            try (WebServer other = new WebServer(exchange -> {
                requests.incrementAndGet();
                WebServer.answer(200).handle(exchange);
            })) {
                String disguised = github.url().replace(GitHubStandIn.REPOSITORY_HOOK, "@127.0.0.1:" + other.port());
                for (String url : List.of(other.url(), disguised)) {
                    github.override(request -> new Response(200, Map.of("Link", "<" + url + "/>; rel=\"next\""), page));
                    assertThat(check()).isGreaterThan(Duration.ofMinutes(4));
                }
                assertThat(findIncidentsAfterTwoMoreChecks().toString()).contains("another host");

                github.override(request -> Response.error(307, Map.of("Location", other.url())));
                check();
                assertThat(findIncidents().toString()).contains("renamed or moved");
            }
            assertThat(requests).hasValue(0);
        }

        /** Sends events during an outage. */
        List<String> miss(int count) {
            return Stream.generate(() -> missAt(Instant.now())).limit(count).toList();
        }

        private String missAt(Instant time) {
            github.deliverTo(null);
            String guid = github.send("issues", opened(), time);
            github.deliverTo(receiver.client());
            return guid;
        }

        private void pretendLastCheckAndFirstUse(Instant time) {
            jdbc().update("update event_receipts_redelivery set first_used_at = ?", SqlValues.timestamp(time));
            jdbc().update(
                            "update event_receipts_redelivery set listed_until = first_used_at, reliable_from = first_used_at");
        }

        private Duration check() {
            return RedeliveryChecks.run(receiver);
        }

        boolean isRecorded(String guid) {
            return !receiver.bean(ReceiptLookup.class).findByEvent(SOURCE, guid).isEmpty();
        }

        private Stream<String> methods() {
            return github.exchanges().stream()
                    .map(exchange -> exchange.request().method());
        }

        private List<Finding> findIncidents() {
            return receiver.bean(RedeliveryTables.class).detect();
        }

        private List<Finding> findIncidentsAfterTwoMoreChecks() {
            check();
            check();
            return findIncidents();
        }

        private Optional<Gap> findGap() {
            return activity().findGaps("github").stream().findFirst();
        }

        private void recordGap(Instant time) {
            activity().recordGap("github", GapCause.DATABASE_UNAVAILABLE, time, time);
        }

        private ProducerActivity activity() {
            return receiver.bean(ProducerActivity.class);
        }

        private JdbcTemplate jdbc() {
            return receiver.bean(JdbcTemplate.class);
        }

        private static Instant ago(Duration age) {
            return Instant.now().minus(age);
        }

        private static String opened() {
            return body("\"action\":\"opened\",\"number\":1");
        }

        private static String body(String members) {
            return "{" + members + ",\"repository\":{\"full_name\":\"acme/shop\"}}";
        }
    }
}
