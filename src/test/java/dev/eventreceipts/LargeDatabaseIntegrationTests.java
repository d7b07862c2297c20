package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.LargeDatabase;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RowsRead;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.operations.replay.DismissalService;
import dev.eventreceipts.operations.retention.ManualRetention;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.query.CappedCount;
import dev.eventreceipts.support.query.Paging;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** No request and no job scans a table that grows, and the answers are still right. */
@Tag("slow")
class LargeDatabaseIntegrationTests {

    /** A receiver on a database of its own, which its tests share. */
    @TestInstance(Lifecycle.PER_CLASS)
    abstract static class OnOneDatabase {

        final String url = PostgresServer.newDatabase();
        final JdbcClient jdbc = JdbcClient.create(new DriverManagerDataSource(url, "postgres", "postgres"));
        RunningReceiver running;
        ReceiverClient receiver;
        private RowsRead before;

        /**
         * Has the sample contract, and a consumer for each of the targets billing and mail. Billing gets no request.
         */
        void start(String... settings) throws IOException {
            var contracts = new ContractDirectory();
            var sample = new ClassPathResource("orders-projection.yaml", ContractRegistry.class);
            contracts.write("orders", sample.getContentAsString(StandardCharsets.UTF_8));
            contracts.write("billing", "{ id: billing@1, types: [billing], deliver-to: billing }");
            contracts.write("mail", "{ id: mail@1, types: [mail], deliver-to: mail }");
            Stream<String> common = Stream.of(
                    "--event-receipts.contracts=" + contracts.path(),
                    "--event-receipts.targets.billing.url=http://billing.invalid",
                    "--event-receipts.targets.billing.idempotent=false");
            running = RunningReceiver.start(
                    url, Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
            receiver = running.client();
        }

        @AfterAll
        void stop() {
            running.close();
        }

        /** What was read until now does not count. */
        void beginCounting() {
            before = RowsRead.soFar(jdbc, running);
        }

        RowsRead rowsRead() {
            return RowsRead.soFar(jdbc, running).minus(before);
        }

        Response send(String request) {
            return LargeDatabase.send(receiver, request);
        }

        void runScheduledTasks() {
            running.bean(ScheduledAnnotationBeanPostProcessor.class)
                    .getScheduledTasks()
                    .forEach(scheduled -> scheduled.getTask().getRunnable().run());
        }

        /** Follows the cursors until it has found so many items, or the listing ends. */
        List<String> findEventIds(String listing, int wanted) {
            List<String> ids = new ArrayList<>();
            String cursor = "";
            do {
                Response page = receiver.get(listing + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
                page.items().forEach(item -> ids.add(item.at("/event/id").asString()));
                cursor = page.nextCursor().orElse("");
            } while (ids.size() < wanted && !cursor.isEmpty());
            return ids.subList(0, Math.min(wanted, ids.size()));
        }
    }

    /** See {@link LargeDatabase#fill}. Tests that use up what the others need come last. */
    @Nested
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    @Tag("large")
    class LongHistory extends OnOneDatabase {

        private static final int EVENTS = 200_000;

        /** The oldest events come from a partner, and as many others have a number as their currency. */
        private static final int RARE_EVENTS = 40;

        private static final String PARTNER = "urn:checkout:partner";
        private static final int AFTER_THE_OTHERS = Order.DEFAULT + 1;

        private static final String LARGEST_INCIDENT =
                "?reason=schema-version-not-accepted&consumer=orders-projection@1&producer=shop&schemaVersion=3&type="
                        + ReceiverClient.TYPE;

        private final AtomicInteger mails = new AtomicInteger();
        private WebServer mail;

        @BeforeAll
        void fill() throws IOException {
            mail = new WebServer(exchange -> {
                WebServer.answer(204).handle(exchange);
                mails.incrementAndGet();
            });
            RunningReceiver.start(url).close(); // creates the tables
            LargeDatabase.fill(jdbc, EVENTS);
            start("--event-receipts.targets.mail.url=" + mail.url(), "--event-receipts.targets.mail.idempotent=true");
        }

        @AfterAll
        void stopTarget() {
            mail.close();
        }

        @BeforeEach
        void count() {
            beginCounting();
        }

        @AfterEach
        void nothingWasScanned() {
            assertThat(rowsRead().byScanning())
                    .as("rows read by scanning a table")
                    .isZero();
        }

        @Test
        void allRequestsTogetherReadLessThanTheHistory() {
            LargeDatabase.requests(receiver).forEach(this::send);

            assertThat(rowsRead().ofHistory()).isLessThan(EVENTS);
        }

        @Test
        void deliveriesAndScheduledTasksReadLittleOfTheHistory() {
            assertThat(receiver.binary("new", ReceiverClient.data(1, "paid")).status())
                    .isEqualTo(201);
            assertThat(receiver.binary("new", ReceiverClient.data(1, "paid")).status())
                    .isEqualTo(200);
            assertThat(receiver.binary("new", ReceiverClient.data(9, "paid")).status())
                    .isEqualTo(422);
            runScheduledTasks();

            assertThat(rowsRead().ofHistory()).isLessThan(EVENTS / 10);
        }

        @Test
        void oldEventsAreOnTheFirstPageOfTheirSearch() {
            assertThat(receiver.get("/receipts?subject=old-order-77").at("/items/0/event/id"))
                    .isEqualTo("old-77");
            assertThat(receiver.get("/receipts?id=old-7").at("/items/0/event/source"))
                    .isEqualTo(PARTNER);
            assertThat(receiver.get("/receipts?source=" + PARTNER).items()).hasSize(RARE_EVENTS);
            assertThat(receiver.get("/rejections?subject=order-77").at("/items/0/event/id"))
                    .isEqualTo("rejected-77");
            assertThat(receiver.get("/messages?id=old-181000").at("/items/0/event/id"))
                    .isEqualTo("old-181000");
            assertThat(receiver.get("/events.jsonl?source=" + PARTNER).text()).hasLineCount(RARE_EVENTS);

            assertThat(rowsRead().ofHistory()).isLessThan(EVENTS / 100);
        }

        @Test
        void rareOutcomeIsFoundByAnIndex() {
            assertThat(receiver.get("/console/events?outcome=superseded").text())
                    .contains("No events match");
            assertThat(findEventIds("/receipts?outcome=uncertain", 1)).containsExactly("old-199001");

            assertThat(rowsRead().ofHistory()).isLessThan(EVENTS / 100);
        }

        @Test
        void valuesAreSearchedInSlices() {
            assertThat(findEventIds("/receipts?q=old-order-150000", 1)).containsExactly("old-150000");
            assertThat(receiver.get("/console/events?q=old-77").text())
                    .as("an id is found ahead of the search for values")
                    .contains("old-order-77");
        }

        @Test
        void checkOfAContractFindsRareShapesInItsSample() {
            JsonNode report = send(LargeDatabase.CHECK).body();

            assertThat(report.at("/newlyRejected/reasons/invalid-data-currency").intValue())
                    .isEqualTo(RARE_EVENTS);
            assertThat(report.at("/newlyRejected/reasons/missing-data-currency").intValue())
                    .isPositive();
            assertThat(report.path("known").intValue()).isGreaterThanOrEqualTo(EVENTS);
            assertThat(report.path("tried").intValue()).isLessThanOrEqualTo(5_000);
        }

        @Test
        void incidentPageThatCannotReadItsSamplesIsAnswered503() {
            jdbc.sql("alter table event_receipts_event rename column data to hidden")
                    .update();
            try {
                assertThat(receiver.get("/console/incident" + LARGEST_INCIDENT).status())
                        .isEqualTo(503);
            } finally {
                jdbc.sql("alter table event_receipts_event rename column hidden to data")
                        .update();
            }
        }

        @Test
        @Order(AFTER_THE_OTHERS)
        void replayOfAPeriodReadsOnlyThatPeriod() {
            jdbc.sql(
                            "delete from event_receipts_receipt where event in (select id from event_receipts_event where source = ?)")
                    .param(PARTNER)
                    .update();
            beginCounting();
            Instant end = Instant.now().minus(Duration.ofDays(150));
            String selection = """
                    {"events":{"consumer":"orders-projection@1","source":"%s","to":"%s"}}""".formatted(PARTNER, end);

            String replay = send("POST /replays " + selection).at("/href");

            await().until(() -> receiver.get(replay).at("/state").equals("finished"));
            assertThat(receiver.get(replay).body().path("done").intValue()).isEqualTo(RARE_EVENTS);
            assertThat(rowsRead().ofHistory()).isLessThan(EVENTS);
        }

        /** Some are due, and as many were claimed by a receiver that was killed. */
        @Test
        void dueMessagesAreFoundAmongThoseThatWait() {
            int ofEach = 200;
            String change = """
                    update event_receipts_outbox set %s where receipt in (select receipt from event_receipts_outbox
                        where consumer = 'mail@1' and state = 'pending' and due_at > now() limit ?)""";
            jdbc.sql(change.formatted("due_at = now()")).param(ofEach).update();
            jdbc.sql(change.formatted("due_at = now(), state = 'sending', retry = false, idempotent = true"))
                    .param(ofEach)
                    .update();
            beginCounting();

            await().until(() -> mails.get() >= 2 * ofEach);

            assertThat(rowsRead().ofHistory()).isLessThan(EVENTS / 10);
            assertThat(receiver.get("/actuator/health/readiness").status()).isEqualTo(200);
        }

        @Test
        @Order(AFTER_THE_OTHERS)
        void largeDecisionsOfTheConsoleFinishInTheBackground() {
            String decision =
                    "consumer=billing@1&outcome=failed&all=true&decision=DISMISS&confirmed=true&reason=old&seenAt="
                            + Instant.now();

            assertThat(submit("/console/outbox", decision))
                    .contains("applied to 1,000 events at once", "follow in the background");
            submit("/console/incident/dismiss" + LARGEST_INCIDENT, "why=old&shownAt=" + Instant.now());

            awaitEmpty("/messages?consumer=billing@1&outcome=failed");
            awaitEmpty("/rejections" + LARGEST_INCIDENT + "&resolution=open");
            Matcher step = Pattern.compile("href=\"([^\"]*)\"[^>]*>dismissed (\\d+) rejected events")
                    .matcher(send("/console/activity").text());
            assertThat(step.find()).isTrue();
            assertThat(send(step.group(1) + "&export=jsonl").text()).hasLineCount(Integer.parseInt(step.group(2)));
        }

        @Test
        @Order(AFTER_THE_OTHERS + 1)
        void anotherInstanceFinishesADecisionThatTheFirstHasBegun() throws IOException {
            int pending = jdbc.sql(
                            "select count(*) from event_receipts_outbox where consumer = 'billing@1' and state = 'pending' and failed_at is not null")
                    .query(Integer.class)
                    .single();
            beginCounting();

            Response decided =
                    send("POST /messages/dismiss?consumer=billing@1&outcome=retrying {\"reason\":\"given up\"}");
            running.close();
            assertThat(decided.status()).isEqualTo(202);
            assertThat(jdbc.sql("select state from event_receipts_job where reason = 'given up'")
                            .query(String.class)
                            .single())
                    .isEqualTo("RUNNING");

            start();

            awaitEmpty("/messages?consumer=billing@1&outcome=retrying");
            assertThat(countDismissed("given up")).isEqualTo(pending);
        }

        @Test
        @Order(AFTER_THE_OTHERS + 2)
        void oldEventsAndClosedRejectionsAreRemovedInBatches() throws IOException {
            running.close();
            start("--event-receipts.retention.data=200d", "--event-receipts.retention.receipts=200d");
            beginCounting();

            await().untilAsserted(() -> {
                ManualRetention.removeBatch(running, Instant.now().plus(Duration.ofDays(100)));
                assertThat(receiver.get("/receipts?id=old-77").items()).isEmpty();
            });

            assertThat(rowsRead().ofHistory()).isLessThan(EVENTS / 2);
            var closed = jdbc.sql("select count(*) from event_receipts_rejection where closed_at is not null")
                    .query(Long.class);
            long before = closed.single();
            await().untilAsserted(() -> {
                ManualRetention.removeBatch(running, Instant.now().plus(Duration.ofDays(201)));
                assertThat(closed.single()).isBetween(1L, before - 1);
            });
        }

        /** Adds up what the audit log says about the steps of a decision. */
        private int countDismissed(String reason) {
            return receiver.get("/audit?action=dismiss-message&limit=200")
                    .items()
                    .valueStream()
                    .filter(entry -> entry.path("reason").asString().equals(reason))
                    .mapToInt(entry ->
                            Integer.parseInt(entry.path("outcome").asString().split(" ")[0]))
                    .sum();
        }

        /** Sends a form of the console, and returns the page that follows. */
        private String submit(String action, String fields) {
            Map<String, String> redirect = send("POST " + action + " " + fields).headers();
            String session = redirect.get("set-cookie").split(";")[0]; // It has the notice for the next page.
            return receiver.send(receiver.request(redirect.get("location"))
                            .header("Cookie", session)
                            .build())
                    .text();
        }

        private void awaitEmpty(String listing) {
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(250))
                    .untilAsserted(
                            () -> assertThat(receiver.get(listing + "&limit=1").text())
                                    .isEqualTo("{\"items\":[]}"));
        }
    }

    /**
     * After five executions of a statement, PostgreSQL may switch to a generic plan, which does not know the values of
     * the parameters. This receiver's connections use that plan by default, so that the tests do not depend on its
     * estimates.
     */
    @Nested
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    class GenericPlans extends OnOneDatabase {

        private static final int EVENTS = 40_000;

        @BeforeAll
        void fill() throws IOException {
            RunningReceiver.start(url).close(); // creates the tables
            LargeDatabase.fill(jdbc, EVENTS, EVENTS / 2);
            start(
                    "--spring.datasource.hikari.connection-init-sql=set plan_cache_mode = force_generic_plan",
                    "--event-receipts.targets.mail.url=http://mail.invalid",
                    "--event-receipts.targets.mail.idempotent=true");
            // These tasks count the backlog, so the rows that are read would depend on a test's duration.
            List.of("Metrics", "IncidentWatcher").forEach(running::cancelTasksOf);
        }

        @Test
        void decisionReadsEachMessageAFewTimes() {
            var pending = jdbc.sql(
                            "select count(*) from event_receipts_outbox where consumer = 'billing@1' and state = 'pending'")
                    .query(Long.class);
            long messages = pending.single();
            beginCounting();

            send("POST /messages/dismiss?consumer=billing@1&outcome=retrying {\"reason\":\"old\"}");
            awaitJob("old");

            assertThat(rowsRead().ofMessages()).isBetween(messages, 15 * messages);
            assertThat(pending.single()).isZero();
        }

        /** These have no transaction, and therefore get the generic plan. */
        @ParameterizedTest
        @ValueSource(
                strings = {
                    "/receipts",
                    "/receipts?from=2020-01-01T00:00:00Z&to=2100-01-01T00:00:00Z",
                    "/receipts?source=urn:checkout:orders&id=old-77",
                    "/receipts?subject=old-order-77",
                    "/audit"
                })
        void lookupReadsLittleMoreThanItsPage(String lookup) {
            beginCounting();

            Response page = send(lookup);

            RowsRead read = rowsRead();
            assertThat(page.items()).isNotEmpty();
            assertThat(read.ofMessages() + read.ofHistory() + read.byScanning())
                    .as("%s", read)
                    .isLessThan(2_000);
        }

        @Test
        void searchDoesNotReadAllOpenRejections() {
            beginCounting();

            var page = running.bean(RejectionRepository.class)
                    .search()
                    .where(ofVersion3().openRejections())
                    .between(null, Instant.now())
                    .oldestFirst()
                    .read(Paging.first(Paging.MAX_LIMIT));

            assertThat(page.items()).hasSize(Paging.MAX_LIMIT);
            assertThat(rowsRead().ofRejections()).isLessThan(5_000);
        }

        @Test
        @Order(Integer.MAX_VALUE) // uses up the open rejections
        void dismissalReadsEachRejectionAFewTimes() {
            long rejections = EVENTS / 2 * 9 / 10;
            beginCounting();

            running.bean(DismissalService.class).dismissAll(ofVersion3(), "ada", "tests");
            awaitJob("tests");

            assertThat(rowsRead().ofRejections()).isBetween(rejections, 15 * rejections);
        }

        private void awaitJob(String reason) {
            var state = jdbc.sql("select state from event_receipts_job where reason = ?")
                    .param(reason)
                    .query(String.class);
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(state::single, "FINISHED"::equals);
        }

        private RejectionFilter ofVersion3() {
            return JsonMapper.shared()
                    .convertValue(Map.of("producer", "shop", "schemaVersion", "3"), RejectionFilter.class);
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "/messages?consumer=billing@1&outcome=delivered",
                    "/receipts?source=urn:checkout:orders",
                    "/receipts?outcome=failed",
                    "/rejections?subject=order-77",
                    "/rejections?id=rejected-77",
                    "/rejections?resolution=dismissed",
                    "/audit?operator=ada",
                    "/messages?id=old-39000"
                })
        void pageOfAPeriodDoesNotReadTheWholePeriod(String listing) {
            beginCounting();

            Response page = send(listing + "&limit=200&from=2020-01-01T00:00:00Z&to=2100-01-01T00:00:00Z");

            RowsRead read = rowsRead();
            assertThat(page.items()).isNotEmpty();
            assertThat(read.ofMessages() + read.ofHistory() + read.ofRejections() + read.byScanning())
                    .as("%s", read)
                    .isLessThan(10_000);
        }
    }

    /** Nothing limits the number of open rejections, so they must be counted from indexes alone. */
    @Nested
    @Tag("large")
    class ManyRejections extends OnOneDatabase {

        private static final int REJECTIONS = 400_000;

        /** Its many matches are the oldest rows. Such a search is limited by time, and continues with a cursor. */
        private static final String SEARCH_IN_SLICES = "/rejections?producer=old-shop";

        @BeforeAll
        void fill() throws IOException {
            RunningReceiver.start(url).close(); // creates the tables
            LargeDatabase.fill(jdbc, 1_000, REJECTIONS);
            start();
        }

        @Test
        void noPageOrListingLoadsAllRejections() {
            List<String> pages = LargeDatabase.requests(receiver).stream()
                    .filter(request -> !request.startsWith("POST") && !request.equals(SEARCH_IN_SLICES))
                    .toList();
            for (String request : pages) {
                beginCounting();
                send(request);

                assertThat(rowsRead().ofRejections()).as(request).isLessThan(REJECTIONS / 4);
            }
        }

        @Test
        void scheduledTasksAndRetentionLoadFewRejections() {
            beginCounting();

            runScheduledTasks();
            ManualRetention.removeBatch(running, Instant.now().plus(Duration.ofDays(8)));

            assertThat(rowsRead().ofRejections()).isLessThan(REJECTIONS / 10);
            assertThat(receiver.get("/console").text()).contains("400,000 events are");
        }
    }

    /** Each test begins with empty tables, and adds many messages, rejections or audit entries. */
    @Nested
    @Tag("large")
    class Backlogs extends OnOneDatabase {

        @BeforeAll
        void startReceiver() throws IOException {
            start();
        }

        @BeforeEach
        void empty() {
            jdbc.sql("truncate event_receipts_outbox, event_receipts_rejection, event_receipts_audit_entry")
                    .update();
        }

        @Test
        void longOutageIsCountedUpToTheLimitAndHidesNoOtherCause() {
            addMessages(2 * CappedCount.LIMIT, """
                    'billing@1', case when n <= 3 then 'uncertain' else 'pending' end,
                    case when n = 4 then 'status 500' when n in (5, 6) then 'status 504' else 'status 503' end, now()""");

            JsonNode outage = receiver.get("/backlogs").items().at("/0");
            runScheduledTasks();

            assertThat(outage.path("failures"))
                    .map(failure -> failure.path("cause"))
                    .map(cause -> cause.path("result").asString() + ": " + cause.path("events") + ", "
                            + cause.path("uncertain"))
                    .containsExactly("status 503: 100000, 3", "status 504: 2, 0", "status 500: 1, 0");
            assertThat(receiver.get("/console/consumer?id=billing@1").text())
                    .contains("100,000+ retrying", "3 uncertain");
            assertThat(receiver.get("/actuator/prometheus").text())
                    .contains("event_receipts_outbox_messages{consumer=\"billing@1\",outcome=\"retrying\"} 100000.0");
            assertThat(rowsRead().byScanning()).isZero();
        }

        @Test
        void smallBacklogOfAConsumerWithoutATargetIsFoundBesideALargeOne() {
            addMessages(100_000, "case when n <= 2 then 'small@1' else 'large@1' end, 'pending', null, null");

            assertThat(receiver.get("/backlogs").items())
                    .noneMatch(backlog -> backlog.hasNonNull("target"))
                    .map(backlog ->
                            backlog.at("/missingTarget/consumer").asString() + ": " + backlog.at("/counts/pending"))
                    .containsExactlyInAnyOrder("large@1: 99998", "small@1: 2");
            assertThat(rowsRead().byScanning()).isZero();
        }

        @Test
        void manyUncertainMessagesAreNotOfferedAsSafeToRetry() {
            addMessages(11_000, "'billing@1', 'uncertain', 'status 504', now()");
            assertThat(receiver.get("/console/consumer?id=billing@1").text())
                    .contains("11,000 uncertain")
                    .doesNotContain("Retry all", "failed event");

            jdbc.sql(
                            "update event_receipts_outbox set state = 'failed' where cast(receipt as varchar) like '%-000000000001'")
                    .update();

            assertThat(receiver.get("/console/consumer?id=billing@1").text())
                    .contains("Retry all", "Dismiss 1 failed event");
        }

        @Test
        void eventsOfManySmallIncidentsAreComparedUpToTheLimit() {
            addRejections(1, CappedCount.LIMIT - 1);
            assertThat(receiver.get("/console").text()).contains("99,999 events are");

            addRejections(CappedCount.LIMIT, CappedCount.LIMIT);
            assertThat(receiver.get("/console").text()).contains("At least", "1,000 events are");
        }

        @Test
        void searchOfRejectionsGoesOnUntilItFindsOldOnes() {
            addRejections(1, 56_000);
            jdbc.sql("update event_receipts_rejection set type = 'old' where event_id = '1' or event_id::int > 50000")
                    .update();

            assertThat(findEventIds("/rejections?type=old&limit=4", 4)).containsExactly("1", "50001", "50002", "50003");
            assertThat(findEventIds("/rejections?type=old&consumer=c1&limit=2", 4))
                    .containsExactly("1", "50001", "50101", "50201");
            assertThat(receiver.get("/rejections?type=unknown").nextCursor()).isEmpty();
        }

        @Test
        void unhandledEventsExpireWithoutReadingOlderRejections() {
            addRejections(1, 20_000);
            jdbc.sql("update event_receipts_rejection set unhandled = true where event_id::int <= 10000")
                    .update();
            jdbc.sql("vacuum analyze event_receipts_rejection").update();
            beginCounting();

            ManualRetention.removeBatch(running, Instant.now().plus(Duration.ofDays(8)));

            assertThat(rowsRead().ofRejections()).isLessThan(5_000);
            assertThat(findEventIds("/rejections?id=10000", 1)).isEmpty();
            assertThat(findEventIds("/rejections?id=10001", 1)).hasSize(1);
        }

        /** Each filter matches half of the entries, and both together only the oldest one. */
        @Test
        void oldEntryOfTheAuditLogIsOnTheFirstPageOfItsSearch() {
            jdbc.sql("""
                    insert into event_receipts_audit_entry (id, at, operator, action, target, outcome)
                    select md5(n::text)::uuid, now() - n * interval '1 second', case n % 2 when 0 then 'ada' else 'bob' end,
                        case when n % 2 = 0 and n < 20000 then 'dismiss' else 'replay' end,
                        '/rejections/' || md5(n::text)::uuid, 'done'
                    from generate_series(1, 20000) n""").update();

            Response page = receiver.get("/audit?operator=ada&action=replay");

            assertThat(page.body().findValuesAsString("target"))
                    .containsExactly("/rejections/d9798cdf-31c0-2d86-b8b8-1cc119d94836"); // of number 20,000
            assertThat(page.nextCursor()).isEmpty();
        }

        /** @param values the consumer, state, result and time of failure of message number {@code n} */
        private void addMessages(int count, String values) {
            jdbc.sql("""
                    insert into event_receipts_outbox (receipt, consumer, state, result, failed_at, due_at)
                    select cast(lpad(to_hex(n), 32, '0') as uuid), %s, now() + interval '1 day'
                    from generate_series(1, ?) n""".formatted(values)).param(count).update();
            jdbc.sql("vacuum analyze event_receipts_outbox").update();
            beginCounting();
        }

        /** Their event ids are a range of numbers, the lowest one newest. They make 100 incidents. */
        private void addRejections(int first, int last) {
            jdbc.sql("""
                    insert into event_receipts_rejection
                        (id, first_seen_at, event_id, size, cause, source_hash, state, reason, consumer, offered_to, violations, headers, body)
                    select md5(n::text)::uuid, now() - n * interval '1 second', n, 1,
                        cast(cast('x' || md5(concat_ws(chr(10), 'identity-conflict', 'c' || n % 100, '', '', '')) as bit(64)) as bigint),
                        0, 'rejected', 'identity-conflict',
                        'c' || n % 100, array['c' || n % 100], '[]', '[]', ''
                    from generate_series(?, ?) n""").params(first, last).update();
            jdbc.sql("vacuum analyze event_receipts_rejection").update();
        }
    }
}
