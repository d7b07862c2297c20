package dev.eventreceipts.core.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The table of what producers send, and the answers that come from it, on both databases. */
@Tag("slow")
class TrafficIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends Counting {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Counting {}

    @TestPropertySource(properties = "event-receipts.max-event-size=2MB")
    @DirtiesContext
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    abstract static class Counting {

        @LocalServerPort
        private int port;

        @ReceiverBean
        private Traffic traffic;

        @ReceiverBean
        private TrafficCounter trafficCounter;

        @ReceiverBean
        private JdbcTemplate jdbc;

        private final String source = "urn:checkout:" + ReceiverClient.newId();
        private final Traffic.Filter ofThisTest = new Traffic.Filter(null, null, source, null, null, null, null);

        /** @param members of the n-th event's data, beside those that the contract reads */
        private void deliver(int events, IntFunction<String> sources, IntFunction<String> members) {
            for (int start = 0; start < events; start += 100) {
                String batch = IntStream.range(start, Math.min(events, start + 100))
                        .mapToObj(
                                n -> """
                                {"specversion":"1.0","id":"%s-%d","source":"%s","type":"%s","subject":"same",
                                "data":{"schemaVersion":1,"orderId":"o","status":"paid",%s}}""".formatted(source, n, sources.apply(n), ReceiverClient.TYPE, members.apply(n)))
                        .collect(Collectors.joining(",", "[", "]"));
                assertThat(new ReceiverClient(port)
                                .post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch)
                                .status())
                        .isEqualTo(200);
            }
        }

        @Test
        void countingDoesNotCommitTheCallersTransaction(@ReceiverBean PlatformTransactionManager transactions) {
            new TransactionTemplate(transactions).executeWithoutResult(status -> {
                jdbc.update("insert into event_receipts_traffic_minute (id, measure, name) values (99999999, '', '')");
                trafficCounter.add(Measure.DUPLICATE, null, 1);
                traffic.flushAndFind(ofThisTest);
                status.setRollbackOnly();
            });

            assertThat(jdbc.queryForList("select id from event_receipts_traffic_minute where id = 99999999"))
                    .isEmpty();
        }

        private Response check(String field) {
            return check(field, "");
        }

        private Response check(String field, String parameters) {
            return new ReceiverClient(port)
                    .post(
                            "/contracts/check?source=" + source + parameters,
                            Map.of(),
                            "{ id: new, types: ['*'], result-version: 1, accepts: [{ version: 1 }], reads: [{ field: %s, type: string }] }"
                                    .formatted(field));
        }

        @Test
        void namesAndTypesMakeAShapeButValuesAndOrderDoNot() {
            List<String> members = List.of(
                    "\"a\":[1],\"b\":\"x\"",
                    "\"b\":\"y\",\"a\":[2,3]",
                    "\"a\":[\"x\"],\"b\":1",
                    "\"a\":[1],\"c\":\"x\"");
            deliver(4, n -> source, members::get);
            deliver(4, n -> source, members::get);

            assertThat(traffic.flushAndFind(ofThisTest))
                    .extracting(Traffic.Row::events)
                    .containsExactly(2L, 1L, 1L);
        }

        @Test
        void sampleFindsARareShapeAndIsNoProofOfCompatibility() {
            deliver(6_000, n -> source, n -> n == 7 ? "\"currency\":978" : "\"currency\":\"EUR\"");

            assertThat(check("currency").at("/newlyRejected/reasons/invalid-data-currency"))
                    .isEqualTo("1");
            Response harmless = check("status");
            assertThat(harmless.at("/verdict")).isEqualTo("no-difference-in-sample");
            assertThat(harmless.at("/known")).isEqualTo("6000");
            assertThat(harmless.body().path("tried").intValue()).isBetween(180, 202);
            Traffic.Row frequent = traffic.flushAndFind(ofThisTest).get(0);
            assertThat(traffic.sample(frequent))
                    .isEqualTo(jdbc.queryForList(
                            "select id from event_receipts_receipt where kind = ? order by id limit 100",
                            UUID.class,
                            frequent.id()));
        }

        @Test
        void checkOfAPartOfAMonthTriesOnlyThatPart() {
            deliver(5_300, n -> source, n -> "\"a\":1");
            List<OffsetDateTime> times = jdbc.queryForList(
                    "select recorded_at from event_receipts_receipt where kind = ? order by 1",
                    OffsetDateTime.class,
                    traffic.flushAndFind(ofThisTest).get(0).id());
            String from = "&from=" + times.get(100).toInstant();

            assertThat(summarize(
                            check("status", from + "&to=" + times.get(1_500).toInstant())))
                    .isEqualTo("compatible, 1400 known, 1400 tried");
            assertThat(summarize(check("status", from)))
                    .as("a sample counts the whole month")
                    .matches("no-difference-in-sample, 5300 known, (1[5-9].|200) tried");

            String dataRemovedUntil = "update event_receipts_retention set recorded_at = ?";
            try {
                jdbc.update(dataRemovedUntil, times.get(4_300));
                assertThat(summarize(check("status"))).isEqualTo("no-difference-in-sample, 1000 known, 1000 tried");
            } finally {
                jdbc.update(dataRemovedUntil, Instant.EPOCH.atOffset(ZoneOffset.UTC));
            }
        }

        private static String summarize(Response check) {
            return "%s, %s known, %s tried".formatted(check.at("/verdict"), check.at("/known"), check.at("/tried"));
        }

        @Test
        void exportMergesKindsInTheOrderOfTime() {
            deliver(750, n -> source, n -> "\"field%d\":%d".formatted(n % 3, n));

            List<Integer> numbers = new ReceiverClient(port)
                    .get("/events.jsonl?source=" + source)
                    .text()
                    .lines()
                    .map(line -> Integer.valueOf(line.replaceFirst(".*field.\":(\\d+).*", "$1")))
                    .toList();

            assertThat(numbers).hasSize(750).doesNotHaveDuplicates();
            assertThat(numbers).as("batches").map(n -> n / 100).isSorted();
        }

        @Test
        void twoInstancesMergeTheirCountsAndSamplesIntoOneRow(
                @ReceiverBean Database database, @ReceiverBean DatabaseClock clock) {
            deliver(150, n -> source, n -> "\"a\":1");
            Traffic.Row row = traffic.flushAndFind(ofThisTest).get(0);
            List<UUID> before = traffic.sample(row);
            UUID smallest = new UUID(1, 0);

            try (TrafficCounter other = new TrafficCounter(database, jdbc.getDataSource(), clock)) {
                var kinds = other.register(database.shared(), Map.of(smallest, row.kind()), row.last());
                other.count(kinds, _ -> row.last());
            }

            assertThat(traffic.flushAndFind(ofThisTest))
                    .extracting(Traffic.Row::events)
                    .containsExactly(151L);
            assertThat(traffic.sample(row)).hasSize(100).startsWith(smallest).containsSequence(before.subList(0, 99));
        }

        @Test
        void eventsWithoutDataAreNoProofOfCompatibility() {
            deliver(2, n -> source, n -> n == 0 ? "\"currency\":978" : "\"currency\":\"EUR\"");
            jdbc.update(
                    "update event_receipts_event set data = null, data_removed = true where event_id = ?",
                    source + "-0");

            assertThat(check("currency").at("/verdict")).isEqualTo("no-difference-in-sample");
        }

        /** Until then, the table is as a kill would leave it. */
        @Test
        void shapeIsKnownBeforeTheMergeAndAFailedMergeIsRetried() {
            jdbc.execute(
                    "alter table event_receipts_traffic add constraint failing check (events = 0 or source <> '%s')"
                            .formatted(source));
            deliver(3, n -> source, n -> "\"currency\":978");
            trafficCounter.flush();
            assertThat(check("currency").at("/newlyRejected/count")).isEqualTo("3");
            assertThat(new ReceiverClient(port)
                            .get("/receipts?source=" + source)
                            .items())
                    .hasSize(3);

            jdbc.execute("alter table event_receipts_traffic drop constraint failing");

            assertThat(traffic.flushAndFind(ofThisTest))
                    .extracting(Traffic.Row::events)
                    .containsExactly(3L);
        }

        @Test
        void inventedFieldNamesAreCountedTogether() {
            deliver(KindsOfMonth.MAX_SHAPES + 30, n -> source, n -> "\"field" + n + "\":1");

            assertThat(traffic.flushAndFind(ofThisTest))
                    .hasSize(KindsOfMonth.MAX_SHAPES + 1)
                    .first()
                    .extracting(Traffic.Row::events)
                    .isEqualTo(30L);
        }

        /** Uses up the rows of this month, so it comes last. */
        @Test
        @Order(Integer.MAX_VALUE)
        void inventedSourcesAreCountedTogetherAndStillFound() {
            int events = KindsOfMonth.MAX_KINDS + 10;
            deliver(events, n -> source + ":" + n, n -> "\"a\":1");
            ReceiverClient receiver = new ReceiverClient(port);

            assertThat(jdbc.queryForObject("select count(*) from event_receipts_traffic", Integer.class))
                    .isEqualTo(KindsOfMonth.MAX_KINDS + 1);
            String contract = "{ id: new, types: ['*'], result-version: 1, accepts: [{ version: 1 }], reads: [] }";
            int recorded = jdbc.queryForObject(
                    "select count(*) from event_receipts_event where not data_removed", Integer.class);
            await().untilAsserted(() -> assertThat(receiver.post("/contracts/check", Map.of(), contract)
                            .body()
                            .path("known")
                            .intValue())
                    .as("known events, also of the kinds that are not tried")
                    .isCloseTo(recorded, Percentage.withPercentage(1)));
            assertThat(receiver.get("/receipts?id=" + source + "-" + (events - 1))
                            .items())
                    .hasSize(1);
            assertThat(receiver.get("/receipts?source=" + source + ":" + (events - 1))
                            .items())
                    .hasSize(1);
            await().until(() -> receiver.get("/types").text().contains("(other sources)"));
            assertThat(receiver.get("/types").body().findParents("source").stream()
                            .mapToInt(sender -> sender.path("events").intValue())
                            .sum())
                    .as("the events of rare sources are still counted")
                    .isGreaterThanOrEqualTo(events);
            assertThat(receiver.get("/console/types?type=" + ReceiverClient.TYPE)
                            .text())
                    .contains("(other sources)")
                    .doesNotContain("more events are not shown");
            List<String> listed = new ArrayList<>();
            String cursor = "";
            do {
                Response page = receiver.get(
                        "/receipts?limit=200&subject=same" + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
                listed.addAll(page.body().findValuesAsString("href"));
                cursor = page.nextCursor().orElse("");
            } while (!cursor.isEmpty());
            assertThat(listed)
                    .doesNotHaveDuplicates()
                    .hasSize(jdbc.queryForObject("select count(*) from event_receipts_receipt", Integer.class));
        }
    }
}
