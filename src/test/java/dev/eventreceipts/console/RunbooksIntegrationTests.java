package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the runbooks without a login, as somebody does who follows the link in an alert. */
@Tag("slow")
class RunbooksIntegrationTests {

    private static final String PATH = "/console/runbooks";

    private static RunningReceiver running;
    private static String page;

    @BeforeAll
    static void start() {
        running = RunningReceiver.start(
                OnH2.Database.newDatabase(), "--spring.config.additional-location=classpath:secured.yaml");
        page = running.client().get(PATH).text();
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfIncidentHasARunbook(IncidentKind kind) {
        assertThat(findRunbook(kind.toString())).contains(kind.isAlwaysCritical() ? "critical" : "warning");
    }

    @Test
    void everyAlertLinksToARunbook() throws IOException {
        Object yaml = new Yaml().load(Files.readString(Project.file("src/deploy/chart/files/alerts.yaml")));
        List<String> linked = new ArrayList<>();
        for (JsonNode rule : JsonMapper.shared().valueToTree(yaml).at("/groups/0/rules")) {
            String template = rule.at("/annotations/runbook_url").asString("");
            Stream.of(IncidentKind.values())
                    .map(kind -> URI.create(template.replace("{{ $labels.kind }}", kind.toString())))
                    .distinct()
                    .forEach(url -> {
                        assertThat(url).as(rule.toString()).hasPath(PATH);
                        linked.add(url.getFragment());
                    });
        }

        assertThat(linked).doesNotHaveDuplicates().allSatisfy(RunbooksIntegrationTests::findRunbook);
    }

    @Test
    void runbookHasTheStepsAfterAChangedId() {
        assertThat(findRunbook("target-unreachable"))
                .containsSubsequence("<ol", "<li>Pause both ids", "<li>Treat the new id as removed", "</ol>");
    }

    @Test
    void pageHasNoUnrenderedMarkdown() {
        assertThat(page).contains("<li>", "<code>").doesNotContain("`", "*", "](", "# ", "\n- ", "\n|", "\n2. ");
    }

    @Test
    void pageDoesNotReadTheSessionFromTheDatabase() {
        JdbcTemplate jdbc = running.bean(JdbcTemplate.class);
        jdbc.execute("alter table event_receipts_session rename to unavailable");
        try {
            assertThat(getWithSession("/console").status()).isEqualTo(503);
            assertThat(getWithSession(PATH).text()).isEqualTo(page);
        } finally {
            jdbc.execute("alter table unavailable rename to event_receipts_session");
        }
    }

    private static ReceiverClient.Response getWithSession(String path) {
        ReceiverClient client = running.client();
        return client.send(client.request(path)
                .header("Cookie", "EVENT-RECEIPTS-SESSION=any")
                .build());
    }

    /** Fails unless the runbook exists and has all four parts. */
    private static String findRunbook(String anchor) {
        String heading = "<h2 id=\"" + anchor + "\">";
        assertThat(page).contains(heading);
        String runbook = page.split(heading, 2)[1].split("<h2", 2)[0];
        assertThat(runbook).containsSubsequence("<b>Meaning.", "<b>Check.", "<b>Repair.", "<b>Closes");
        return runbook;
    }
}
