package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.htmlunit.WebClient;
import org.htmlunit.html.DomNode;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlInput;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.core.JdbcTemplate;

/** What an operator decides neither loses nor repeats events. Each test has a consumer and a type of its own. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SafeDecisionIntegrationTests {

    private final ContractDirectory contracts = new ContractDirectory();
    private final WebServer target = new WebServer(WebServer.answer(200));
    private final WebClient browser = new WebClient();
    private final RunningReceiver receiver;
    private final ReceiverClient client;

    SafeDecisionIntegrationTests() throws IOException {
        declare("first", "first", "");
        receiver = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.depot.url=" + target.url(),
                "--event-receipts.targets.depot.idempotent=true");
        client = receiver.client();
        browser.getOptions().setJavaScriptEnabled(false);
        browser.getOptions().setCssEnabled(false);
    }

    @AfterAll
    void stop() {
        browser.close();
        receiver.close();
        target.close();
    }

    @Test
    void renamedContractIsRefusedUntilTheOldOneIsPaused() {
        declare("old", "renamed", "");
        reload();
        declare("beside", "renamed", "");
        reload();
        assertThat(client.get("/consumers/beside").status()).isEqualTo(200);

        contracts.delete("old");
        declare("new", "renamed", "");
        reload();
        try {
            assertThat(receiver.bean(ContractRegistry.class).problem())
                    .get()
                    .asString()
                    .contains("change its id back to old");
            assertThat(client.get("/consumers/new").status()).isEqualTo(404);
        } finally {
            client.postJson("/consumers/old/pause", "{\"reason\": \"test\"}");
            declare("new", "renamed, other", "");
            reload();
        }
        assertThat(client.get("/consumers/new").status()).isEqualTo(200);
    }

    @Test
    void dismissalLeavesOpenWhatAFileThatWasJustSavedAccepts() throws IOException {
        declare("repaired", "repaired", "reads: [{ field: total, type: integer }],");
        reload();
        send("repaired", 30, number -> number < 2 ? "\"sum\": 1" : "\"none\": 1");
        HtmlPage page = open("/incident?reason=missing-data-total&schemaVersion=1&consumer=repaired&type=repaired");
        page.<HtmlInput>getElementByName("why").setValue("test");

        declare("repaired", "repaired", "reads: [{ field: total, type: integer, other-pointers: [/sum] }],");
        HtmlPage result =
                page.<HtmlButton>querySelector("form[action*=dismiss] button").click();

        assertThat(result.asNormalizedText())
                .contains("dismissed only 28 events, because a replay would now accept 2 events");
        assertThat(client.get("/rejections?consumer=repaired&resolution=open").items())
                .hasSize(2);
    }

    @Test
    void dismissalIsRefusedWhileARepairMayBeWaitingForAValidFile() throws IOException {
        declare("stuck", "stuck", "reads: [{ field: total, type: integer }],");
        reload();
        send("stuck", 2, _ -> "\"sum\": 1");
        HtmlPage page = open("/incident?reason=missing-data-total&schemaVersion=1&consumer=stuck&type=stuck");
        page.<HtmlInput>getElementByName("why").setValue("test");

        contracts.write("stuck", "{ id: stuck, typo: 1 }");
        try {
            assertThatException()
                    .isThrownBy(() -> page.<HtmlButton>querySelector("form[action*=dismiss] button")
                            .click())
                    .withMessageContaining("409");
            assertThat(client.get("/rejections?consumer=stuck&resolution=open").items())
                    .hasSize(2);
        } finally {
            declare("stuck", "stuck", "");
            reload();
        }
    }

    @Test
    void resendCountsAndListsOnlyEventsWhoseDataIsStored() throws IOException {
        declare("many", "many", "");
        reload();
        client.postJson("/consumers/many/pause", "{\"reason\": \"test\"}");
        send("many", 1_015, _ -> "\"n\": 1");
        JdbcTemplate jdbc = receiver.bean(JdbcTemplate.class);
        jdbc.update("""
                update event_receipts_event set data_removed = true, data = null where type = 'many' and event_id like 'many-100_'""");
        jdbc.update("""
                update event_receipts_outbox m set state = 'confirmed', due_at = null, result_version = 7,
                    changed_at = now() - interval '1 hour' + interval '1 second' * (select substr(e.event_id, 6)::integer
                        from event_receipts_receipt r join event_receipts_event e on e.id = r.event where r.id = m.receipt)
                where consumer = 'many'""");

        HtmlPage page = open("/consumer?id=many");
        HtmlInput version = page.getElementByName("resultVersion");
        version.setValue("7");
        HtmlPage confirmation =
                version.getEnclosingForm().<HtmlButton>querySelector("button").click();

        assertThat(confirmation.querySelector("h1").getTextContent()).isEqualTo("Resend 1,005 events?");
        assertThat(confirmation.querySelectorAll("td.number"))
                .map(DomNode::getTextContent)
                .containsExactly("1,000", "5");
        String list = "/messages?consumer=many&outcome=delivered&limit=20&hasData=";
        assertThat(client.get(list + "false").items()).hasSize(10);
        assertThat(client.get(list + "true").text()).contains("many-999").doesNotContain("many-100");
    }

    @Test
    void periodThatBeginsAfterItsEndIsRefused() {
        Response page =
                client.get("/console/events?period=1h&to=" + Instant.now().minus(Duration.ofDays(1)));

        assertThat(page.status()).isEqualTo(400);
        assertThat(page.text()).contains("counts back from now");
    }

    @Test
    void repairedRejectionsHaveTitlesOfTheirOwnAndAskForNoRepair() throws IOException {
        declare("mended", "mended", "reads: [{ field: net, type: integer }, { field: tax, type: integer }],");
        reload();
        send("mended", 2, number -> number == 0 ? "\"net\": 1" : "\"tax\": 1");
        declare("mended", "mended", "");
        reload();

        await().untilAsserted(() -> assertThat(client.get("/incidents").body().findValuesAsString("title"))
                .contains(
                        "Events that mended has rejected wait for a replay (missing-data-net on arrival)",
                        "Events that mended has rejected wait for a replay (missing-data-tax on arrival)"));
        assertThat(open(client.get("/rejections?consumer=mended").at("/items/0/href"))
                        .asNormalizedText())
                .contains("This cause is gone")
                .doesNotContain("once the cause is fixed");
    }

    @Test
    void linkToTheTextOfAContractUnfoldsIt() throws IOException {
        assertThat(open("/consumer?id=first&yaml=true").querySelectorAll("details[open] > #yaml"))
                .hasSize(1);
    }

    @Test
    void pageIsRefreshedSoonWhileEventsArePendingBesideABlockedKey() throws IOException {
        declare(
                "blocked",
                "blocked",
                "reads: [{ field: k, type: integer }, { field: n, type: integer }], order: { key: k, mode: strict },");
        reload();
        client.postJson("/consumers/blocked/pause", "{}");
        send(
                "blocked",
                3,
                number -> List.of("\"k\": 1", "\"k\": 1, \"n\": 1", "\"k\": 2, \"n\": 1")
                        .get(number));
        receiver.bean(JdbcTemplate.class).update("""
                update event_receipts_outbox set state = 'pending', head_of = ordering_key, check_at = null, due_at = now() + interval '1 hour'
                where consumer = 'blocked' and place = 2""");

        client.postJson("/consumers/blocked/resume", "{}");

        await().until(() -> open("/consumer?id=blocked").asNormalizedText().contains("is blocked by"));
        assertThat(open("/consumer?id=blocked").getElementById("backlog").getAttribute("hx-trigger"))
                .isEqualTo("every 3s");
    }

    @Test
    void erasureSaysThatItHasFoundNothing() {
        String path = erase("anna-1 ");

        Response erasure =
                await().until(() -> client.get(path), each -> each.state().equals("finished"));

        assertThat(erasure.at("/detail")).contains("no such event exists");
        assertThat(client.get("/console/erasures").text()).contains("no such event exists");
    }

    @Test
    void previewOfAReplaySaysThatAnErasureIsRunning() {
        String erasure = erase("held");
        await().until(() -> client.get(erasure).state().equals("finished"));
        List<String> selections = List.of("{\"rejections\": {}}", "{\"events\": {\"consumer\": \"first\"}}");
        assertThat(selections)
                .noneMatch(
                        each -> client.postJson("/replays/preview", each).text().contains("erasure"));

        setState(erasure, "PAUSED");
        try {
            assertThat(selections)
                    .allMatch(each -> client.postJson("/replays/preview", each)
                            .at("/warning")
                            .contains("An erasure is running"));
        } finally {
            setState(erasure, "FINISHED");
        }
    }

    /** No runner takes a paused job, so it stays unfinished. */
    private void setState(String erasure, String state) {
        receiver.bean(JdbcTemplate.class)
                .update(
                        "update event_receipts_job set state = ?, ended_at = case when ? = 'FINISHED' then now() end where id = ?::uuid",
                        state,
                        state,
                        erasure.replaceFirst(".*/", ""));
    }

    private String erase(String id) {
        return client.postJson(
                        "/erasures", "{\"source\": \"urn:shop\", \"id\": \"%s\", \"reason\": \"test\"}".formatted(id))
                .headers()
                .get("Location");
    }

    private void declare(String id, String types, String keys) {
        contracts.write(id, "{ id: %s, types: [%s], versions: [1], %s deliver-to: depot }".formatted(id, types, keys));
    }

    private void reload() {
        ContractDirectory.reload(receiver.bean(ContractRegistry.class));
    }

    private HtmlPage open(String path) throws IOException {
        return browser.getPage("http://127.0.0.1:" + receiver.port() + "/console" + path);
    }

    private void send(String type, int count, IntFunction<String> member) {
        String batch = IntStream.range(0, count)
                .mapToObj(number -> """
                        {"specversion": "1.0", "id": "%1$s-%2$d", "source": "urn:shop", "type": "%1$s", "data": {"schemaVersion": 1, %3$s}}""".formatted(type, number, member.apply(number)))
                .collect(Collectors.joining(",", "[", "]"));
        assertThat(client.post("/events", Map.of("Content-Type", "application/cloudevents-batch+json"), batch)
                        .status())
                .isIn(200, 207, 422);
    }
}
