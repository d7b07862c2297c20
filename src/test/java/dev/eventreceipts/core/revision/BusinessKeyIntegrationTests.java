package dev.eventreceipts.core.revision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reload and the check apply one rule to contract files. */
class BusinessKeyIntegrationTests {

    private static final ContractDirectory directory = new ContractDirectory();
    private static RunningReceiver receiver;
    private static ContractRegistry contracts;

    @BeforeAll
    static void start() {
        directory.write("other", "{ id: other, types: [other] }");
        receiver = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--event-receipts.contracts=" + directory.path(),
                "--event-receipts.targets.books.url=http://localhost:1/",
                "--event-receipts.targets.books.idempotent=true");
        contracts = receiver.bean(ContractRegistry.class);
    }

    @AfterAll
    static void stop() {
        receiver.close();
    }

    @Test
    void changedKeyNeedsAHigherResultVersionAndCanBeRolledBack() {
        String first = contract("payments", "subject", 1);
        deploy("payments", first);

        String faulty = contract("payments", "tenant", 1);
        assertThat(check(faulty).at("/verdict")).isEqualTo("breaking");
        assertThat(check(faulty).at("/summary")).containsOnlyOnce("write result-version: 2.");
        deploy("payments", faulty);
        assertThat(contracts.problem().orElseThrow())
                .contains("payments.yaml", "from [subject] to [tenant]", "write result-version: 2.");
        assertThat(contracts.history("payments").revisions()).hasSize(1);

        for (String allowed : new String[] {contract("payments", "tenant", 2), first}) {
            assertThat(check(allowed).at("/verdict")).isEqualTo("untested");
            deploy("payments", allowed);
            assertThat(contracts.problem()).isEmpty();
            assertThat(contracts.findDeclaration("payments").orElseThrow().text())
                    .isEqualTo(allowed);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            moved   | invoice | /order, other-pointers: [/invoice] | 1
            renamed | order   | /order                             | 2
            """)
    void fieldThatReadsAnotherPlaceIsRefusedUntilOneOfTheFixesIsTaken(
            String id, String name, String places, int version) {
        String yaml = "{ id: %s, types: [%<s], deliver-to: books, reads: [{ field: %s, type: string, pointer: %s }],"
                + " order: { key: %2$s, mode: once }, result-version: %d }";
        deploy(id, yaml.formatted(id, "invoice", "/invoice", 1));

        deploy(id, yaml.formatted(id, "invoice", "/order", 2));
        assertThat(contracts.problem().orElseThrow())
                .contains("from another place", "other-pointers", "a new name", "result-version: 2");

        deploy(id, yaml.formatted(id, name, places, version));
        assertThat(contracts.problem()).isEmpty();
    }

    @Test
    void fieldThatReadsAnotherPlaceIsRefusedAfterADetourThroughAnotherMode() {
        String yaml =
                "{ id: detour, types: [detour], deliver-to: books, reads: [{ field: k, type: string, pointer: %s }],"
                        + " order: { key: k, mode: %s }, result-version: %d }";
        deploy("detour", yaml.formatted("/k", "once", 1));
        deploy("detour", yaml.formatted("/k", "strict", 2));

        deploy("detour", yaml.formatted("/z", "once", 3));

        assertThat(contracts.problem().orElseThrow()).contains("from another place");
    }

    @Test
    void rollbackMaySkipOtherEventsAsCopies() {
        String first = contract("awards", "subject", 1);
        deploy("awards", first);
        for (String ticket : List.of("a", "b")) {
            var headers = new HashMap<>(EventBuilder.order().type("awards").headers());
            headers.put("ce-ticket", ticket);
            assertThat(receiver.client().post("/events", headers, "{}").status())
                    .isEqualTo(201);
        }
        deploy("awards", contract("awards", "ticket", 2));

        Response report = check(first);

        assertThat(report.at("/summary")).contains("1 would be skipped as copies, against 0");
        assertThat(report.at("/verdict")).isEqualTo("compatible");
    }

    @Test
    void endedConsumerIsComparedWithItsLastContract() {
        deploy("refunds", contract("refunds", "subject", 3));
        directory.delete("refunds");
        contracts.reload();
        assertThat(contracts.history("refunds").active()).isEmpty();

        Response report = check(contract("refunds", "subject", 3).replace("once", "strict"));

        assertThat(report.at("/verdict")).isEqualTo("breaking");
        assertThat(report.at("/summary")).contains("leaves the mode once", "write result-version: 4.");
    }

    private static String contract(String id, String key, int resultVersion) {
        return "{ id: %s, types: [%<s], deliver-to: books, order: { key: %s, mode: once }, result-version: %d }"
                .formatted(id, key, resultVersion);
    }

    private static void deploy(String name, String yaml) {
        directory.write(name, yaml);
        contracts.reload();
    }

    private static Response check(String yaml) {
        return receiver.client().post("/contracts/check", Map.of(), yaml);
    }
}
