package dev.eventreceipts.operations.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.operations.compatibility.CompatibilityReport.Result;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

class ComparisonTests {

    private static final String ORDERS = """
            id: orders@1
            types: [order]
            result-version: 1
            accepts: [{ version: 1 }, { version: 2 }]
            reads:
              - { field: status, type: string }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"status":"paid"}             | type: string }         | type: string }                                                     | accepted
            {"status":"paid"}             | { version: 1 },        |                                                                    | rejected
            {"status":"paid"}             | [order]                | [payment]                                                          | rejected
            {"status":"paid"}             | type: string }         | type: integer }                                                    | rejected
            {"status":"paid"}             | type: string }         | type: string }, { field: total, type: number, default: 0 }         | accepted
            {"status":"paid","total":1}   | type: string }         | type: string }, { field: total, type: number }                     | accepted
            {"status":"paid","total":1}   | status, type: string } | total, type: number }                                              | different
            {"status":"paid","state":"p"} | type: string }         | type: string, pointer: /state }                                    | different
            {"status":"p","state":"p"}    | type: string }         | type: string, pointer: /state }                                    | accepted
            {"status":"paid"}             | type: string }         | type: string, pointer: /state, default: none }                     | different
            {"status":"p","total":1}      | status, type: string } | total, type: number }, { field: status, type: string, default: p } | accepted
            """)
    void acceptedEventIsComparedByWhatBothContractsRead(
            String data, String text, @Nullable String replacement, String expected) {
        Comparison comparison = new Comparison(contract(text, replacement), contract());

        comparison.addAccepted(event("evt-1", 1, data), null, "/events");

        CompatibilityReport report = comparison.report();
        assertThat(report.newlyRejected().count()).isEqualTo(expected.equals("rejected") ? 1 : 0);
        assertThat(report.readDifferently().count()).isEqualTo(expected.equals("different") ? 1 : 0);
        assertThat(report.stillAccepted()).isEqualTo(expected.equals("accepted") ? 1 : 0);
        assertThat(report.verdict()).isEqualTo(expected.equals("accepted") ? Result.COMPATIBLE : Result.BREAKING);
    }

    @Test
    void eventsOfAProducerThatTheCandidateLeavesOutWouldBeRejected() {
        Comparison comparison = new Comparison(contract("types:", "from: [shop]\ntypes:"), contract());

        comparison.addAccepted(event("evt-1", 1, "{\"status\":\"paid\"}"), "shop", "/events");
        comparison.addAccepted(event("evt-2", 1, "{\"status\":\"paid\"}"), "till", "/events");

        assertThat(comparison.report().stillAccepted()).isOne();
        assertThat(comparison.report().newlyRejected().count()).isOne();
    }

    @Test
    void eventsThatOnlyTheCandidateFiltersWouldBeReadDifferently() {
        CompatibilityReport report = compare("", "when: [/status=sent]", "paid", "sent");

        assertThat(report.readDifferently().count()).isOne();
        assertThat(report.summary()).contains("1 would be filtered", "write result-version: 2.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                    | 2
            when: [/status!=test] | 1
            """)
    void eventsThatOnlyTheCurrentContractFiltersWouldBeReadDifferently(String wider, long gained) {
        CompatibilityReport report = compare("when: [/status=paid]", wider, "paid", "sent", "test");

        assertThat(report.verdict()).isEqualTo(Result.BREAKING);
        assertThat(report.readDifferently().count()).isEqualTo(gained);
        assertThat(report.summary())
                .contains("%d more events would reach billing: %<d are filtered today.".formatted(gained))
                .contains("only if you replay their period", "write result-version: 2.");
    }

    /** All events have the same subject, and two have the same status. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            status, mode: strict | subject, mode: once   | 0 | 3
            status, mode: once   | subject, mode: once   | 1 | 3
            subject, mode: once  | status, mode: once    | 3 | 1
            subject, mode: once  | subject, mode: latest | 3 | 0
            """)
    void copiesAreCountedUnderBothContracts(String before, String after, int now, int then) {
        CompatibilityReport report = compare(
                "order: { key: %s }".formatted(before),
                "order: { key: %s }".formatted(after),
                "paid",
                "paid",
                "sent",
                "lost");

        assertThat(report.summary())
                .contains("%d would be skipped as copies, against %d with the active".formatted(then, now));
        assertThat(report.readDifferently().count()).isEqualTo(Math.abs(then - now));
        assertThat(report.verdict()).isEqualTo(Result.BREAKING);
    }

    @Test
    void copiesAreReportedIfOnlyThePointerOfTheKeyChanges() {
        String once = ORDERS + "deliver-to: billing\norder: { key: status, mode: once }";
        Comparison comparison = new Comparison(read(once.replace("string }", "string, pointer: /shop }")), read(once));

        for (String status : List.of("paid", "sent")) {
            comparison.addAccepted(event(status, 1, """
                    {"status":"%s","shop":"a"}""".formatted(status)), null, "/events");
        }

        assertThat(comparison.report().summary()).contains("1 would be skipped as copies, against 0");
    }

    @Test
    void copyHasAnotherIdAndTheSameSourceAndType() {
        String once = "[order, refund]\ndeliver-to: billing\norder: { key: status, mode: once }";
        Comparison comparison = new Comparison(contract("[order]", once), null);
        comparison.markAsSampleOf(9_000);
        JsonNode paid = JsonMapper.shared().readTree("{\"status\":\"paid\"}");

        for (String event : List.of("1 shop order", "1 shop order", "2 till order", "3 shop refund", "4 shop order")) {
            String[] parts = event.split(" ");
            var builder = new EventBuilder().id(parts[0]).source(parts[1]).type(parts[2]);
            comparison.addAccepted(builder.json(paid).build(), null, "/events");
        }

        assertThat(comparison.report().summary()).contains("at least 1 would be skipped as copies.");
        assertThat(comparison.report().verdict()).isEqualTo(Result.NO_DIFFERENCE_IN_SAMPLE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                       | order: { key: status }               | from none to one-at-a-time by the key status.
            order: { key: status }   | order: { key: status, mode: latest } | to latest by the key status.
            order: { key: [subject]} | ''                                   | by the key subject to none.
            """)
    void otherChangeOfTheOrderIsReportedAndCompatible(String before, String after, String change) {
        CompatibilityReport report = compare(before, after, "paid", "paid");

        assertThat(report.summary()).contains("The order changes from", change).doesNotContain("copies");
        assertThat(report.verdict()).isEqualTo(Result.COMPATIBLE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [order], from: [till], deliver-to: billing | are not subscribed to today
            [refund], deliver-to: billing              | are not subscribed to today
            [order]                                    | go nowhere today
            """)
    void furtherEventsForTheTargetAreCountedAndCompatible(String before, String reason) {
        Comparison comparison = new Comparison(
                read("{ id: orders, types: [order, refund], deliver-to: billing }"),
                read("{ id: orders, types: %s }".formatted(before)));

        comparison.addAccepted(event("evt-1", 1, "{}"), "shop", "/events");

        assertThat(comparison.report().summary())
                .contains("1 more events would reach billing: 1 " + reason + ".", "replay their period");
        assertThat(comparison.report().verdict()).isEqualTo(Result.COMPATIBLE);
    }

    @Test
    void resultVersionIsAdvisedOnlyIfItWouldHelp() {
        ConsumerContract current = contract("result-version: 1", "result-version: 7");
        Comparison comparison = new Comparison(contract("type: string }", "type: string, pointer: /state }"), current);

        comparison.addAccepted(event("evt-1", 1, """
                {"status":"paid","state":"PAID"}"""), null, "/events");
        assertThat(comparison.report().summary()).contains("write result-version: 8.");

        comparison.addAccepted(event("evt-2", 1, "{\"status\":\"paid\"}"), null, "/events");
        assertThat(comparison.report().summary()).doesNotContain("result-version");
    }

    @Test
    void higherResultVersionAllowsToReadDifferently() {
        ConsumerContract candidate = read(ORDERS.replace("result-version: 1", "result-version: 2")
                .replace("type: string }", "type: string, pointer: /state }"));
        Comparison comparison = new Comparison(candidate, contract());
        String data = """
                {"status":"paid","state":"PAID"}""";
        comparison.addAccepted(event("evt-1", 1, data), null, "/events");

        assertThat(comparison.report().readDifferently().count()).isEqualTo(1);
        assertThat(comparison.report().verdict()).isEqualTo(Result.COMPATIBLE);
        assertThat(comparison.report().summary()).doesNotContain("result-version");
    }

    /** Avro's own rules accept another scale. */
    @Test
    void otherMeaningOfAvroDataIsNamed() {
        String avro = """
                {"type": "record", "name": "Order", "fields": [{"name": "total", "type":
                  {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": %s}}]}""";
        ConsumerContract candidate = new ContractYaml(
                        "",
                        ORDERS.replace(
                                "{ version: 1 }, { version: 2 }",
                                "{ version: 1, avro: 2.avsc, avro-id: 7 }, { version: 2, avro: 4.avsc, avro-id: 8 }"))
                .read(location -> avro.formatted(location.charAt(0)));

        assertThat(new Comparison(candidate, contract()).report().summary())
                .endsWith("In version 2, /total is a decimal with scale 4, not a decimal with scale 2 as before.");
    }

    /** One rejection makes the response a rejection, whoever else accepts the event. */
    @Test
    void newConsumerIsBreakingIfItRejectsWhatOthersAccept() {
        Comparison comparison = new Comparison(read(ORDERS.replace("status", "total")), null);
        comparison.addAccepted(event("evt-1", 1, "{\"status\":\"paid\"}"), null, "/events");
        comparison.addAccepted(event("evt-2", 1, "{\"total\":\"1\"}"), null, "/events");

        CompatibilityReport report = comparison.report();

        assertThat(report.verdict()).isEqualTo(Result.BREAKING);
        assertThat(report.newlyRejected().reasons()).isEqualTo(Map.of("missing-data-total", 1L));
        assertThat(report.stillAccepted()).isEqualTo(1);
    }

    @Test
    void sampleIsReportedWithItsOwnCounts() {
        Comparison comparison = new Comparison(contract(), null);
        comparison.markAsSampleOf(2_000_000);

        comparison.addAccepted(event("evt-1", 1, "{\"status\":\"paid\"}"), null, "/events");
        comparison.addAccepted(event("evt-2", 1, "{}"), null, "/events");

        assertThat(comparison.report().summary())
                .contains("Of 2 accepted events, 1 would be rejected")
                .contains("The check tried 2 of about 2,000,000 accepted events.");
    }

    @Test
    void eventsOfOtherTypesLeaveTheContractUntested() {
        Comparison comparison = new Comparison(contract("[order]", "[payment]"), contract("[order]", "[payment]"));
        comparison.addAccepted(event("evt-1", 1, "{}"), null, "/events");

        assertThat(comparison.report().verdict()).isEqualTo(Result.UNTESTED);
    }

    @Test
    void newConsumerIsNotSaidToFilterWhatItRejects() {
        Comparison comparison = new Comparison(contract(), null);
        comparison.addAccepted(event("evt-1", 1, "{}"), null, "/events");

        assertThat(comparison.report().summary())
                .contains("is a new consumer.", "would reject 1 events that are accepted today.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            status, mode: strict | status, mode: once   | true
            status, mode: once   | status, mode: strict | true
            status, mode: once   | subject, mode: once  | true
            status, mode: once   | status, mode: once   | false
            status, mode: strict | status, mode: latest | false
            """)
    void changeOfTheOrderOnceIsReported(String before, String after, boolean isReported) {
        String order = "deliver-to: billing\norder: { key: %s }\ntypes:";
        Comparison comparison =
                new Comparison(contract("types:", order.formatted(after)), contract("types:", order.formatted(before)));

        assertThat(comparison.report().summary().contains("earlier events do not count"))
                .isEqualTo(isReported);
    }

    /** Compares two contracts that differ in further keys, on one event for each status. */
    private static CompatibilityReport compare(String currentKeys, String candidateKeys, String... statuses) {
        String sending = ORDERS + "deliver-to: billing\n";
        Comparison comparison = new Comparison(read(sending + candidateKeys), read(sending + currentKeys));
        for (int i = 0; i < statuses.length; i++) {
            comparison.addAccepted(event("evt-" + i, 1, "{\"status\":\"%s\"}".formatted(statuses[i])), null, "/events");
        }
        return comparison.report();
    }

    private static ConsumerContract contract() {
        return read(ORDERS);
    }

    private static ConsumerContract contract(String text, @Nullable String replacement) {
        assertThat(ORDERS).contains(text);
        return read(
                ORDERS.replace(text, replacement == null ? "" : replacement).replace(" }, { field", " }\n  - { field"));
    }

    private static ConsumerContract read(String yaml) {
        return new ContractYaml("", yaml).read(location -> "{}");
    }

    private static ValidEvent event(String id, int schemaVersion, String data) {
        JsonNode json = JsonMapper.shared().readTree(data);
        return new EventBuilder()
                .id(id)
                .source("urn:shop")
                .type("order")
                .subject("s")
                .data(new byte[0])
                .json(json)
                .schemaVersion(JsonNodeFactory.instance.numberNode(schemaVersion))
                .build();
    }
}
