package dev.eventreceipts.operations.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.util.ReflectionTestUtils;

/** A producer has renamed a field in schema version 3, and a contract is to follow. */
@Tag("slow")
class CompatibilityIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends Checks {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Checks {}

    @TestPropertySource(properties = "event-receipts.contracts=${basedir:.}/http-samples/two-consumers/contracts")
    abstract static class Checks {

        private static final String CONTRACT = """
                id: orders-projection@1
                types: [com.example.order.status.changed]
                result-version: 1
                accepts:
                  - { version: 1 }
                  - { version: 2 }
                reads:
                  - { field: orderId, type: string }
                  - { field: status, type: string }
                """;

        @LocalServerPort
        private int port;

        private ReceiverClient receiver;
        private String source;

        @BeforeEach
        void deliver() {
            receiver = new ReceiverClient(port);
            source = "urn:checkout:" + ReceiverClient.newId();
            deliver(1, "status");
            deliver(2, "status");
            deliver(3, "state");
            deliver(3, "state");
        }

        private void deliver(int schemaVersion, String field) {
            Map<String, String> headers = EventBuilder.order().source(source).headers();
            String data = """
                    {"schemaVersion":%d,"orderId":"o","%s":"paid"}""".formatted(schemaVersion, field);
            assertThat(receiver.post("/events", headers, data).status()).isEqualTo(schemaVersion >= 3 ? 422 : 201);
        }

        @Test
        void contractThatOnlyAddsTheVersionStillRejectsTheEvents() {
            Response report = check("", CONTRACT.replace("{ version: 2 }", "{ version: 2 }\n  - { version: 3 }"));

            assertThat(report.at("/verdict")).isEqualTo("still-rejects");
            assertThat(report.at("/summary"))
                    .isEqualTo("Of 2 rejected events, 0 would be accepted and 2 would still be rejected"
                            + " (missing-data-status 2). Of 2 accepted events, 0 would be rejected and 0 would be read"
                            + " differently.");
        }

        @Test
        void contractThatAdaptsTheFieldAcceptsTheEvents() {
            Response report = check(
                    "",
                    CONTRACT.replace(
                            "{ version: 2 }",
                            "{ version: 2 }\n  - { version: 3, adapt: [{ field: status, pointer: /state }] }"));

            assertThat(report.at("/verdict")).isEqualTo("compatible");
            assertThat(report.at("/newlyAccepted/count")).isEqualTo("2");
            assertThat(report.at("/newlyAccepted/samples/0/then/status")).isEqualTo("paid");
            assertThat(receiver.get(report.at("/newlyAccepted/samples/0/href")).at("/reason"))
                    .isEqualTo("schema-version-not-accepted");
        }

        @Test
        void newestThousandRejectionsOfTheContractsTypesAreTried() {
            String event = """
                    {"specversion":"1.0","id":"%d","source":"%s","type":"other","subject":"s","data":{"schemaVersion":1}}""";
            String batch = IntStream.range(0, 1_000)
                    .mapToObj(n -> event.formatted(n, source))
                    .collect(Collectors.joining(",", "[", "]"));
            await().until(() ->
                    receiver.post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch)
                                    .status()
                            == 422);

            Response own = check("", CONTRACT);
            Response both = check("", CONTRACT.replace("types: [", "types: [other, "));

            assertThat(own.body().at("/stillRejected/reasons")).hasToString("{\"schema-version-not-accepted\":2}");
            assertThat(own.at("/complete")).isEqualTo("true");
            assertThat(both.body().at("/stillRejected/reasons")).hasToString("{\"missing-data-orderId\":1000}");
            assertThat(both.at("/complete")).isEqualTo("false");
        }

        @Test
        void breakingContractIsAnErrorForPipelines() {
            String contract = CONTRACT.replace("  - { version: 1 }\n", "");

            Response report = check("", contract);
            Response problem = check("&failOnBreaking=true", contract);

            assertThat(report.status()).isEqualTo(200);
            assertThat(report.at("/verdict")).isEqualTo("breaking");
            assertThat(report.at("/newlyRejected/reasons/schema-version-not-accepted"))
                    .isEqualTo("1");
            assertThat(problem.line()).isEqualTo("409  breaking-contract");
            assertThat(problem.at("/detail")).isEqualTo(report.at("/summary"));
            assertThat(problem.body().at("/report")).isEqualTo(report.body());
            assertThat(check("&failOnBreaking=true", CONTRACT).status()).isEqualTo(200);
        }

        @ParameterizedTest
        @CsvSource({
            "schemaVersion=2, 1, 0",
            "schemaVersion=3, 0, 2",
            "type=com.example.other, 0, 0",
            "from=2001-01-01T00:00:00Z, 2, 2",
            "to=2001-01-01T00:00:00Z, 0, 0"
        })
        void filterSelectsTheEvents(String filter, long accepted, long rejected) {
            Response report = check("&" + filter, CONTRACT);

            assertThat(report.body().at("/stillAccepted").longValue()).isEqualTo(accepted);
            assertThat(report.body().at("/stillRejected/count").longValue()).isEqualTo(rejected);
            assertThat(report.at("/verdict").equals("untested")).isEqualTo(accepted + rejected == 0);
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                version: 2       | version: two | line 6, column 16
                reads:           | raeds:       | line 7, column 1
                accepts:         | '\taccepts:' | line 4, column 1
                """)
        void mistakeInTheContractIsReportedWithItsLocation(String text, String mistake, String place) {
            Response problem = check("", CONTRACT.replace(text, mistake));

            assertThat(problem.line()).isEqualTo("400  invalid-contract");
            assertThat(problem.at("/detail")).startsWith(place);
        }

        @Test
        void newConsumerWithoutATargetGetsAWarning() {
            Response report = check("", "{ id: refunds, types: [com.example.refund.created] }");

            assertThat(report.at("/summary")).endsWith("its events are recorded and go nowhere.");
        }

        @Test
        void checkThatRunsOutOfTimeHasNoVerdict(@ReceiverBean CompatibilityController controller) {
            String contract = "{ id: new, types: ['*'], versions: [1, 2] }";
            ReflectionTestUtils.setField(controller, "timeLimit", Duration.ZERO);
            try {
                Response response = check("", contract);

                assertThat(response.line()).isEqualTo("413  request-too-large");
                assertThat(response.at("/detail")).contains("from and type").doesNotContain("compatible");
            } finally {
                ReflectionTestUtils.setField(controller, "timeLimit", Duration.ofMinutes(1));
            }
            assertThat(check("", contract).status()).isEqualTo(200);
        }

        /** As {@code curl --data-binary} does it. */
        private Response check(String parameters, String contract) {
            return receiver.post(
                    "/contracts/check?source=" + source + parameters,
                    Map.of("Content-Type", "application/x-www-form-urlencoded"),
                    contract);
        }
    }
}
