package dev.eventreceipts.support.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.JsonNode;

@Tag("slow")
class AuditLogIntegrationTests {

    @Nested
    @OnH2
    class OnH2Tests extends AuditLogTests {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends AuditLogTests {}

    abstract static class AuditLogTests {

        @ReceiverBean
        AuditLog audit;

        @ReceiverBean
        TransactionTemplate transactions;

        @LocalServerPort
        int port;

        @ReceiverBean
        JdbcTemplate jdbc;

        /** Other test classes share the application, and even an export leaves an entry. */
        @BeforeEach
        void deleteEntries() {
            jdbc.update("delete from event_receipts_audit_entry");
        }

        @Test
        void listsWhoDidWhatNewestFirst() {
            Instant before = Instant.now().minusMillis(1);
            audit.add("ada", "replay", "/rejections/1", "a typo é", "effect-recorded");
            audit.add("ada", "dismiss", "/rejections/2", "a test", "dismissed");
            audit.add("bob", "replay", "/rejections/1", null, "malformed-event");

            JsonNode all = items("");

            assertThat(all)
                    .extracting(entry -> entry.path("operator").stringValue() + " "
                            + entry.path("action").stringValue() + " "
                            + entry.path("target").stringValue() + " "
                            + entry.path("reason").asString("-") + " "
                            + entry.path("outcome").stringValue())
                    .containsExactly(
                            "bob replay /rejections/1 - malformed-event",
                            "ada dismiss /rejections/2 a test dismissed",
                            "ada replay /rejections/1 a typo é effect-recorded");
            assertThat(all)
                    .allSatisfy(
                            entry -> assertThat(Instant.parse(entry.path("at").stringValue()))
                                    .isAfter(before));
            assertThat(items("?operator=ada")).hasSize(2);
            assertThat(items("?action=replay&operator=bob")).hasSize(1);
            assertThat(items("?target=/rejections/1")).hasSize(2);
            assertThat(items("?to=" + before)).isEmpty();
            assertThat(items("?from=" + before)).hasSize(3);
            JsonNode page = get("?limit=2").body();
            assertThat(items("?limit=2&cursor=" + page.path("next").stringValue()))
                    .singleElement()
                    .isEqualTo(all.get(2));
            for (String unclear : List.of("?who=ada", "?limit=0", "?from=yesterday", "?cursor=x")) {
                assertThat(new ReceiverClient(port).get("/audit" + unclear).line())
                        .as(unclear)
                        .isEqualTo("400  invalid-parameter");
            }
        }

        @Test
        void anActionThatIsRolledBackLeavesNoEntry() {
            assertThatThrownBy(() -> transactions.executeWithoutResult(status -> {
                        audit.add("eve", "dismiss", "/rejections/3", "too late", "dismissed");
                        throw new IllegalStateException("lost");
                    }))
                    .hasMessage("lost");

            assertThat(items("?operator=eve")).isEmpty();
        }

        private JsonNode items(String query) {
            return get(query).items();
        }

        private ReceiverClient.Response get(String query) {
            return new ReceiverClient(port).get("/audit" + query);
        }
    }
}
