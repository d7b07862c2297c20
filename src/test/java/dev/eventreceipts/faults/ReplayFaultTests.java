package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.ReceiverClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** An instance that is killed during a replay. */
class ReplayFaultTests {

    private static final String CONTRACT = """
            id: orders
            types: [%s]
            result-version: 1
            accepts: [{ version: %d }]
            reads: [{ field: status, type: string }]
            """;

    @TempDir
    Path directory;

    @Test
    void otherInstanceContinuesTheReplay() throws Exception {
        Path contract = Files.createDirectory(directory.resolve("contracts")).resolve("orders.yaml");
        Files.writeString(contract, CONTRACT.formatted(ReceiverClient.TYPE, 1));
        int events = Scale.of(10_000);
        try (Database database = new Database(directory.resolve("postgres"));
                TwoInstances instances = new TwoInstances(directory, Database.environment(database.port()))) {
            ReceiverClient survivor = instances.next(1);
            for (int i = 0; i < events; i++) {
                assertThat(survivor.binary("evt-" + i, ReceiverClient.data(3, "paid"))
                                .status())
                        .isEqualTo(422);
            }
            Files.writeString(contract, CONTRACT.formatted(ReceiverClient.TYPE, 3));
            for (int i = 0; i < 2; i++) {
                ReceiverClient receiver = instances.next(i);
                await().until(() -> receiver.get("/consumers").text().contains("\"version\":3"));
            }

            String replay = survivor.postJson("/replays", "{\"rejections\":{},\"rate\":1000}")
                    .at("/href");
            await().until(() -> done(survivor, replay) > events / 10);
            instances.process(0).kill();
            JsonNode finished = await().atMost(Duration.ofMinutes(3))
                    .until(
                            () -> survivor.get(replay).body(),
                            body -> body.path("state").asString("").equals("finished"));

            assertThat(finished.path("results").toString()).isEqualTo("{\"effect-recorded\":%d}".formatted(events));
            assertThat(database.jdbc()
                            .sql("select count(*) from event_receipts_receipt where duplicates = 0")
                            .query(Integer.class)
                            .single())
                    .isEqualTo(events);
        }
    }

    private static long done(ReceiverClient receiver, String replay) {
        return receiver.get(replay).body().path("done").longValue();
    }
}
