package dev.eventreceipts.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.LargeDatabase;
import dev.eventreceipts.LargeDatabase.Form;
import dev.eventreceipts.PostgresServer;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.WebServer;
import dev.eventreceipts.outbox.TargetReports;
import dev.eventreceipts.retention.ManualRetention;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;
import tools.jackson.databind.JsonNode;

/** PostgreSQL counts the rows that it reads by scanning a table, whichever statement does it. */
@Tag("slow")
class LargeDatabaseIntegrationTests {

    /** The largest incident. */
    private static final String CAUSE =
            "?reason=schema-version-not-accepted&consumer=orders-projection@1&producer=shop&schemaVersion=3&type="
                    + Receiver.TYPE;

    /** A range of numbers, the lowest one newest, in 100 incidents. */
    private static final String ADD_REJECTIONS = """
            insert into event_receipts_rejection (id, first_seen_at, event_id, size, cause, source_hash, state, reason, consumer, violations, headers, body)
            select md5(n::text)::uuid, now() - n * interval '1 second', n, 1, n % 100, 0, 'rejected', 'identity-conflict', 'c' || n % 100, '[]', '[]', ''
            from generate_series(?, ?) n""";

    private static final String HISTORY = "^event_receipts_(event|receipt)_";

    private final String url = PostgresServer.newDatabase();
    private final DataSource database = new DriverManagerDataSource(url, "postgres", "postgres");
    private final JdbcClient jdbc = JdbcClient.create(database);

    @Test
    void noRequestAndNoJobScansATableThatGrows() throws Exception {
        RunningReceiver.start(url).close(); // creates the tables
        LargeDatabase.fill(jdbc, 200_000);
        sendMessages();
        List<String> before = scannedRows();
        long entriesBefore = indexEntriesRead(HISTORY);

        try (RunningReceiver running =
                RunningReceiver.start(url, "--event-receipts.rejections.max-size-per-producer=10MB")) {
            LargeDatabase.requests(running.client()).forEach(request -> LargeDatabase.send(running.client(), request));
        }

        assertThat(scannedRows()).isEqualTo(before);

        assertThat(indexEntriesRead(HISTORY) - entriesBefore)
                .as("no request walks a whole index")
                .isLessThan(100_000);
        assertThat(jdbc.sql("select pg_stat_get_tuples_returned('event_receipts_rejection_by_closing'::regclass)")
                        .query(Long.class)
                        .single())
                .as("a producer without space has no closed rejections, and those of others are not read")
                .isZero();

        try (RunningReceiver running = RunningReceiver.start(url)) {
            Receiver receiver = running.client();

            assertThat(receiver.binary("new", Receiver.data(1, "paid")).status())
                    .isEqualTo(201);
            assertThat(receiver.binary("new", Receiver.data(1, "paid")).status())
                    .isEqualTo(200);
            assertThat(receiver.binary("new", Receiver.data(9, "paid")).status())
                    .isEqualTo(422);
            assertThat(LargeDatabase.send(receiver, LargeDatabase.CHECK).body().at("/newlyRefused/reasons"))
                    .hasToString("{\"invalid-data-currency\":40,\"missing-data-currency\":667}");
            assertThat(receiver.get("/receipts?subject=old-order-77").at("/items/0/event/id"))
                    .isEqualTo("old-77");
            assertThat(receiver.get("/receipts?id=old-7").at("/items/0/event/source"))
                    .isEqualTo("urn:checkout:partner");
            assertThat(receiver.get("/receipts?source=urn:checkout:partner")
                            .body()
                            .path("items"))
                    .hasSize(40);
            assertThat(receiver.get("/rejections?subject=order-77").at("/items/0/event/id"))
                    .isEqualTo("refused-77");
            assertThat(receiver.get("/types/versions?type=" + Receiver.TYPE).at("/items/0/fields/~1currency/events"))
                    .isEqualTo("99334");
            LargeDatabase.send(receiver, "POST /outbox/retry?target=billing&state=pending {\"reason\":\"repaired\"}");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(
                                    receiver
                                            .get("/audit?action=outbox-retry&limit=200")
                                            .body()
                                            .findValuesAsString("outcome")
                                            .stream()
                                            .mapToInt(outcome -> Integer.parseInt(outcome.split(" ")[0]))
                                            .sum())
                            .isEqualTo(15_428));
            assertThat(receiver.get("/outbox?id=old-181000").at("/items/0/event/id"))
                    .isEqualTo("old-181000");
            assertThat(receiver.get("/events.jsonl?source=urn:checkout:partner").text())
                    .hasLineCount(40);
        }

        assertThat(scannedRows()).isEqualTo(before);
        entriesBefore = indexEntriesRead(HISTORY);
        try (RunningReceiver running = RunningReceiver.start(
                url, "--event-receipts.retention.data=200d", "--event-receipts.retention.receipts=200d")) {
            Map<String, String> newest = Receiver.headers("newest");
            newest.put("ce-source", "urn:checkout:partner");
            running.client()
                    .post(
                            "/events",
                            newest,
                            "{\"schemaVersion\":1,\"orderId\":\"o\",\"status\":\"paid\",\"currency\":\"EUR\"}");
            String start =
                    "POST /replays {\"events\":{\"to\":\"" + Instant.now().plusMillis(1)
                            + "\",\"consumer\":\"orders-projection@1\",\"source\":\"urn:checkout:partner\"}}";
            String replay = LargeDatabase.send(running.client(), start).at("/href");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> running.client().get(replay).at("/state").equals("finished"));
            assertThat(running.client().get(replay).at("/done"))
                    .as("the oldest 40, and the newest")
                    .isEqualTo("41");

            ManualRetention.removeBatch(running, Instant.now().plus(Duration.ofDays(100)));
            assertThat(running.client().get("/receipts?id=old-77").body().path("items"))
                    .isEmpty();
        }

        assertThat(scannedRows()).hasSize(4).isEqualTo(before);
        assertThat(indexEntriesRead(HISTORY) - entriesBefore)
                .as("a replay skips other sources")
                .isLessThan(150_000);

        assertThat(jdbc.sql("select pg_stat_get_numscans('event_receipts_rejection_by_subject'::regclass)")
                        .query(Long.class)
                        .single())
                .as("searches that use the index of refused subjects")
                .isGreaterThanOrEqualTo(6);

        try (RunningReceiver running = RunningReceiver.start(url, "--event-receipts.rejections.max-size=10MB")) {
            decideInSteps(running.client());
            ReflectionTestUtils.invokeMethod(
                    running.bean(Class.forName("dev.eventreceipts.ledger.RejectionMaintenance")), "makeSpace");
        }

        assertThat(jdbc.sql("select count(*) from event_receipts_rejection")
                        .query(Integer.class)
                        .single())
                .as("9 MB at 2,120 bytes each, less up to one batch")
                .isBetween(3_951, 4_451);

        checkBusyPeriod();
    }

    /** The period has too many receipts to count. First it is most of its month, then a twentieth of a larger row. */
    private void checkBusyPeriod() {
        OffsetDateTime month =
                Kind.periodOf(Instant.now()).minusMonths(2).atStartOfDay().atOffset(ZoneOffset.UTC);
        int events = jdbc.sql("select count(*) from event_receipts_receipt where recorded_at >= ? and recorded_at < ?")
                .params(month.plusDays(1), month.plusMonths(1))
                .query(Integer.class)
                .single();
        String check = LargeDatabase.CHECK.replace(
                "/check",
                "/check?from=" + month.plusDays(1).toInstant() + "&to="
                        + month.plusMonths(1).toInstant());
        try (RunningReceiver running = RunningReceiver.start(url)) {
            assertThat(LargeDatabase.send(running.client(), check)
                            .body()
                            .path("known")
                            .intValue())
                    .isCloseTo(events, withinPercentage(15));

            jdbc.sql("""
                    update event_receipts_traffic set first_at = last_at - 20 * (last_at - first_at), events = 20 * events, sample = null
                    where period = ?""").param(month.toLocalDate()).update();
            assertThat(LargeDatabase.send(running.client(), check)
                            .body()
                            .path("known")
                            .intValue())
                    .isCloseTo(events, withinPercentage(5));
        }
    }

    /** Of 80,000 messages, 200 are due, and as many were claimed by a receiver that was killed. */
    private void sendMessages() throws IOException {
        for (String change : List.of("due_at = now()", "due_at = now(), state = 'sending', retry = false")) {
            jdbc.sql("""
                    update event_receipts_outbox set %s where receipt in (select receipt from event_receipts_outbox
                        where target = 'mail' and state = 'pending' and due_at > now() limit 200)""".formatted(change)).update();
        }
        List<String> before = scannedRows();
        String indexes = HISTORY + "|outbox_(pkey|by_due)";
        long entriesBefore = indexEntriesRead(indexes);
        AtomicInteger requests = new AtomicInteger();
        try (WebServer target = new WebServer(exchange -> {
                    WebServer.answer(204).handle(exchange);
                    requests.incrementAndGet();
                });
                RunningReceiver running = RunningReceiver.start(
                        url,
                        "--event-receipts.targets.mail.url=" + target.url(),
                        "--event-receipts.targets.mail.idempotent=true")) {
            await().atMost(Duration.ofMinutes(1)).until(() -> requests.get() >= 400);
            assertThat(running.client().get("/actuator/health/readiness").status())
                    .isEqualTo(200);
        }

        assertThat(scannedRows()).isEqualTo(before);
        assertThat(indexEntriesRead(indexes) - entriesBefore)
                .as("sending walks no index")
                .isBetween(1_200L, 20_000L);
    }

    private static void decideInSteps(Receiver receiver) {
        String decision = "target=billing&all=undecided&decision=DISMISS&reason=old&seenAt=" + Instant.now();
        assertThat(submit(receiver, "/console/outbox", decision))
                .contains("applied to 1,000 events at once", "follow in the background", "goesOn=true");

        submit(receiver, "/console/incident/dismiss" + CAUSE, "why=old");

        for (String left :
                List.of("/outbox?target=billing&state=refused", "/rejections" + CAUSE + "&resolution=open")) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                            () -> assertThat(receiver.get(left).text()).isEqualTo("{\"items\":[],\"next\":null}"));
        }
    }

    @Test
    void longOutageIsCountedUpToALimitAndHidesNoOtherCause() {
        RunningReceiver.start(url).close();
        jdbc.sql("""
                insert into event_receipts_outbox (receipt, target, state, result, failed_at)
                select cast(lpad(to_hex(n), 32, '0') as uuid), 'billing', case when n <= 3 then 'uncertain' else 'pending' end,
                    case when n = 4 then 'status 500' when n in (5, 6) then 'status 504' else 'status 503' end, now()
                from generate_series(1, 200000) n""").update();
        jdbc.sql("vacuum analyze event_receipts_outbox").update();
        List<String> before = scannedRows();

        try (RunningReceiver running = RunningReceiver.start(url)) {
            assertThat(running.bean(TargetReports.class).findFailures())
                    .map(cause -> cause.result() + ": " + cause.events() + ", " + cause.uncertain())
                    .containsExactly("status 503: 100,000+, 3", "status 504: 2, 0", "status 500: 1, 0");
            assertThat(running.client().get("/console/outage?target=billing").text())
                    .contains("100,000+ events wait", "3 events may have arrived");
            assertThat(running.client().get("/outages").body().at("/items/0/trend"))
                    .map(JsonNode::intValue)
                    .containsOnly(0, 100_000);

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(
                                    running.client().get("/actuator/prometheus").text())
                            .contains("event_receipts_outbox_messages{state=\"pending\",target=\"billing\"} 100000.0"));
        }

        assertThat(scannedRows()).isEqualTo(before);
    }

    @Test
    void eventsOfManySmallIncidentsAreComparedUpToALimit() {

        try (RunningReceiver running = RunningReceiver.start(url)) {
            jdbc.sql(ADD_REJECTIONS).params(1, 20_000).update();
            assertThat(running.client().get("/console").text()).contains("20,000 events are");

            jdbc.sql(ADD_REJECTIONS).params(20_001, 20_001).update();
            assertThat(running.client().get("/console").text()).contains("At least", "201 events are");
        }
    }

    @Test
    void searchOfRejectionsFindsOldOnesOrReturnsACursor() {
        try (RunningReceiver running = RunningReceiver.start(url)) {
            jdbc.sql(ADD_REJECTIONS).params(1, 56_000).update();
            jdbc.sql("update event_receipts_rejection set type = 'old' where event_id = '1' or event_id::int > 50000")
                    .update();
            Receiver receiver = running.client();

            // many matches, in two slices
            await().untilAsserted(() -> assertThat(eventIds(receiver.get("/rejections?type=old&limit=4")))
                    .containsExactly("1", "50001", "50002", "50003"));

            String few = "/rejections?type=old&consumer=c1&limit=2";
            Receiver.Response first = receiver.get(few);
            assertThat(eventIds(first)).containsExactly("1", "50001");
            assertThat(eventIds(receiver.get(few + "&cursor=" + first.at("/next"))))
                    .containsExactly("50101", "50201");
            assertThat(receiver.get("/rejections?type=unknown").at("/next")).isEmpty();
        }
    }

    private static List<String> eventIds(Receiver.Response page) {
        return page.body()
                .path("items")
                .valueStream()
                .map(item -> item.at("/event/id").asString())
                .toList();
    }

    @Test
    void backlogOfAConsumerWithoutATargetIsFoundByIndex() {
        RunningReceiver.start(url).close();
        jdbc.sql("""
                insert into event_receipts_outbox (receipt, target, consumer)
                select cast(lpad(to_hex(n), 32, '0') as uuid), 'billing', case when n <= 2 then 'small@1' else 'large@1' end
                from generate_series(1, 100000) n""").update();
        jdbc.sql("vacuum analyze event_receipts_outbox").update();
        List<String> before = scannedRows();

        try (RunningReceiver running = RunningReceiver.start(url)) {
            assertThat(running.client().get("/outages").body().at("/items/0/causes"))
                    .map(cause -> cause.path("result").asString() + ": " + cause.path("events"))
                    .containsExactly(
                            "the consumer large@1 has no target: 99998", "the consumer small@1 has no target: 2");
        }

        assertThat(scannedRows()).isEqualTo(before);
    }

    @Test
    void manyUncertainMessagesAreNotOfferedAsSafeToSendAgain() {
        try (RunningReceiver running = RunningReceiver.start(url)) {
            jdbc.sql("""
                    insert into event_receipts_outbox (receipt, target, state, result, failed_at)
                    select cast(lpad(to_hex(n), 32, '0') as uuid), 'mail', 'uncertain', 'status 504', now()
                    from generate_series(1, 11000) n""").update();

            assertThat(running.client().get("/console/outage?target=mail").text())
                    .contains("11,000 events may have arrived")
                    .doesNotContain("Once mail is repaired");

            jdbc.sql("update event_receipts_outbox set state = 'refused' where receipt = ?")
                    .param(new UUID(0, 1))
                    .update();

            assertThat(running.client().get("/console/outage?target=mail").text())
                    .contains("Send 1 event again");
        }
    }

    @Test
    void checkThatCannotReadItsSamplesIsAnswered503() throws IOException {
        try (RunningReceiver running = RunningReceiver.start(url)) {
            LargeDatabase.fill(jdbc, 11_000);
            Form form = Form.of(running.client());
            jdbc.sql("alter table event_receipts_event rename column data to hidden")
                    .update();
            assertThat(form.send(running.client(), "/console/incident/check" + CAUSE, LargeDatabase.CONTRACT_FIELD)
                            .status())
                    .isEqualTo(503);
        }
    }

    private long indexEntriesRead(String indexes) {
        return jdbc.sql("select sum(idx_tup_read) from pg_stat_user_indexes where indexrelname ~ ?")
                .param(indexes)
                .query(Long.class)
                .single();
    }

    /** Sends a form of the console, and returns the page that follows. */
    private static String submit(Receiver receiver, String action, String fields) {
        return receiver.get(LargeDatabase.send(receiver, "POST " + action + " " + fields)
                        .headers()
                        .get("location"))
                .text();
    }

    /**
     * Leaves out the rejections, whose size has a limit. A connection reports its counts when it ends, and PostgreSQL
     * 13 shows them up to half a second later.
     */
    private List<String> scannedRows() {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(300))
                .during(Duration.ofSeconds(1))
                .until(() -> jdbc.sql(
                                "select count(*) = 1 from pg_stat_activity where datname = current_database() and backend_type = 'client backend'")
                        .query(Boolean.class)
                        .single());
        return jdbc.sql(
                        "select relname || ' ' || seq_tup_read from pg_stat_user_tables where relname ~ '^event_receipts_(event|receipt|outbox|audit_entry)$' order by 1")
                .query(String.class)
                .list();
    }
}
