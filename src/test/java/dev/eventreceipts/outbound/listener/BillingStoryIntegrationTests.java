package dev.eventreceipts.outbound.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.rejection.LaterTypePolicy;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.operations.replay.DeploymentReplay;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlButton;
import org.htmlunit.html.HtmlPage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener bills subscriptions in strict order, and their producer begins to send {@code plan.changed.v2}. */
@Tag("slow")
class BillingStoryIntegrationTests {

    private static final String TOKEN = "made-up-for-this-test";
    private static final List<String> EFFECTS = new CopyOnWriteArrayList<>();

    private final String database = PostgresServer.newDatabase();

    record Renewal(String account) {}

    record Change(String subscription, int seats) {}

    record ChangeV2(String subscription, int quantity) {}

    static class Renewals {

        @WebhookListener(
                id = "billing",
                from = "plans",
                type = "plan.renewed",
                key = "subject",
                order = EventOrder.STRICT)
        void bill(Renewal renewal) {
            EFFECTS.add(renewal.account() + " billed");
        }
    }

    static class Before extends Renewals {

        @WebhookListener(
                id = "billing",
                from = "plans",
                type = "plan.changed",
                key = "subject",
                order = EventOrder.STRICT)
        void change(Change change) {
            EFFECTS.add(change.subscription() + " has " + change.seats());
        }
    }

    static class Added extends Before {

        @WebhookListener(
                id = "billing",
                from = "plans",
                type = "plan.changed.v2",
                key = "subject",
                order = EventOrder.STRICT)
        void changeV2(ChangeV2 change) {
            EFFECTS.add(change.subscription() + " has " + change.quantity());
        }
    }

    static class Replaced extends Renewals {

        @WebhookListener(
                id = "billing",
                from = "plans",
                type = "plan.changed.v2",
                key = "subject",
                order = EventOrder.STRICT)
        void changeV2(ChangeV2 change) {
            EFFECTS.add(change.subscription() + " has " + change.quantity());
        }
    }

    static class WithEmptyMethod extends Before {

        @WebhookListener(
                id = "billing",
                from = "plans",
                type = "plan.changed.v2",
                key = "subject",
                order = EventOrder.STRICT)
        void ignoreCopy(ChangeV2 copy) {}
    }

    static class WithUnmetCondition extends Before {

        @WebhookListener(
                id = "billing",
                from = "plans",
                type = "plan.changed.v2",
                key = "subject",
                order = EventOrder.STRICT,
                when = "/subscription=never")
        void ignoreCopy(ChangeV2 copy) {
            EFFECTS.add("a copy has run");
        }
    }

    @BeforeEach
    void forgetEffects() {
        EFFECTS.clear();
    }

    @Test
    void deploymentThatAddsTheTypeReplaysItInItsPlace() {
        try (Deployment before = deploy(Before.class)) {
            send(before, "plan.changed", "a", "\"seats\": 2");
            assertThat(send(before, "plan.changed.v2", "a", "\"quantity\": 50").status())
                    .isEqualTo(422);
            send(before, "plan.renewed", "a", "\"account\": \"a\"");
            send(before, "plan.renewed", "b", "\"account\": \"b\"");

            Response incident = awaitIncident(before);
            assertThat(incident.at("/items/0/title"))
                    .isEqualTo("billing does not know the later type plan.changed.v2 from plans");
            assertThat(incident.at("/items/0/severity")).isEqualTo("critical");
            await().until(() -> EFFECTS.size() == 2);
            assertThat(EFFECTS).containsExactlyInAnyOrder("a has 2", "b billed");
        }
        try (Deployment after = deploy(Added.class)) {
            await().until(() -> EFFECTS.size() == 4
                    && after.operator().get("/incidents").items().isEmpty());
            assertThat(EFFECTS).endsWith("a has 50", "a billed");
        }
    }

    @Test
    void oneAnswerLetsAllKeysGoOnAtEachInstanceAndAfterARestart() throws IOException {
        try (Deployment first = deploy(Before.class);
                Deployment second = deploy(Before.class);
                WebClient browser = new WebClient()) {
            sendBothAndRenew(first, "a");
            sendBothAndRenew(second, "b");
            browser.getOptions().setJavaScriptEnabled(false);
            browser.getOptions().setCssEnabled(false);
            HtmlPage page =
                    first.open(browser, "/incidents/" + awaitIncident(first).at("/items/0/id"));
            assertThat(page.asNormalizedText()).contains("seats", "quantity");
            await().until(() -> EFFECTS.size() == 2);

            page.<HtmlButton>querySelector("#question button").click();
            sendBothAndRenew(second, "c");

            await().until(() -> EFFECTS.size() == 6
                    && second.operator().get("/incidents").items().isEmpty());
        }
        try (Deployment restarted = deploy(Before.class)) {
            sendBothAndRenew(restarted, "d");

            await().until(() -> EFFECTS.contains("d billed"));
            assertThat(EFFECTS).hasSize(8).doesNotHaveDuplicates();
        }
    }

    @Test
    void releaseThatReplacesTheTypeWaitsForAPerson() {
        try (Deployment before = deploy(Before.class)) {
            sendBothAndRenew(before, "a");
            await().until(() -> EFFECTS.size() == 1);
        }
        try (Deployment after = deploy(Replaced.class)) {
            after.bean(DeploymentReplay.class).run();
            send(after, "plan.renewed", "b", "\"account\": \"b\"");
            await().until(() -> EFFECTS.contains("b billed"));
            assertThat(after.operator().get("/replays").items()).isEmpty();
            assertThat(EFFECTS).containsExactly("a has 50", "b billed");

            String answer =
                    "/incidents/%s/sends-both".formatted(awaitIncident(after).at("/items/0/id"));
            assertThat(after.operator().postJson(answer, "{}").status()).isEqualTo(200);

            await().until(() -> EFFECTS.size() == 3);
            assertThat(EFFECTS).endsWith("a billed");
        }
    }

    @Test
    void answerCountsOnlyForItsProducer() {
        try (Deployment deployment = deploy(Before.class)) {
            sendBothAndRenew(deployment, "a");
            String answer = "/incidents/%s/sends-both"
                    .formatted(awaitIncident(deployment).at("/items/0/id"));
            deployment.operator().postJson(answer, "{}");

            assertThat(deployment.bean(LaterTypePolicy.class).isAnswered(causeFrom("plans")))
                    .isTrue();
            assertThat(deployment.bean(LaterTypePolicy.class).isAnswered(causeFrom("other")))
                    .isFalse();
        }
    }

    private static RejectionCause causeFrom(String producer) {
        return new RejectionCause("type-not-in-contract", "billing", producer, "1", "plan.changed.v2");
    }

    @ParameterizedTest
    @ValueSource(classes = {WithEmptyMethod.class, WithUnmetCondition.class})
    void teamCanAnswerInAdvance(Class<?> listener) {
        try (Deployment deployment = deploy(listener)) {
            sendBothAndRenew(deployment, "a");

            await().until(() -> EFFECTS.contains("a billed"));
            assertThat(EFFECTS).containsExactly("a has 50", "a billed");
            assertThat(deployment.operator().get("/rejections").items()).isEmpty();
        }
    }

    private Deployment deploy(Class<?> listener) {
        return new Deployment(
                database,
                listener,
                "event-receipts.producers.plans.tokens=" + Fingerprint.sha256(TOKEN.getBytes(UTF_8)));
    }

    private static Response awaitIncident(Deployment deployment) {
        return await().until(
                        () -> deployment.operator().get("/incidents"),
                        page -> page.text().contains("It sends both"));
    }

    private static void sendBothAndRenew(Deployment deployment, String subscription) {
        send(deployment, "plan.changed", subscription, "\"seats\": 50");
        send(deployment, "plan.changed.v2", subscription, "\"quantity\": 50");
        send(deployment, "plan.renewed", subscription, "\"account\": \"%s\"".formatted(subscription));
    }

    private static Response send(Deployment deployment, String type, String subscription, String member) {
        String event = """
                {"specversion": "1.0", "id": "%s", "source": "urn:plans", "type": "%s", "subject": "%3$s",
                    "data": {"schemaVersion": 1, "subscription": "%3$s", %4$s}}""".formatted(ReceiverClient.newId(), type, subscription, member);
        Response response = deployment
                .operator()
                .as("Bearer " + TOKEN)
                .post("/events", Map.of("Content-Type", "application/cloudevents+json"), event);
        assertThat(response.status()).as(response.text()).isIn(200, 201, 422);
        return response;
    }
}
