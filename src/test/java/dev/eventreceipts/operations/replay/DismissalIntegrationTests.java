package dev.eventreceipts.operations.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.support.job.Job;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dismissals of one or many rejections. */
@Tag("slow")
class DismissalIntegrationTests {

    @Nested
    @Tag("h2")
    @OnH2
    class OnH2Tests extends DismissedRejections {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends DismissedRejections {}

    abstract static class DismissedRejections extends AbstractReplayIntegrationTests {

        @Test
        void dismissalNeedsAReasonAndClosesTheRejection() {
            String rejection = reject(1).get(0);

            assertThat(act(rejection + "/dismiss", "{\"operator\":\"ada\"}").line())
                    .isEqualTo("400  invalid-parameter");
            Response dismissed = act(rejection + "/dismiss", """
                    {"operator":"ada","reason":"a test order"}""");

            assertThat(dismissed.status()).isEqualTo(200);
            assertThat(dismissed.at("/resolution")).isEqualTo("dismissed");
            assertThat(act(rejection + "/dismiss", "{\"reason\":\"again\"}").line())
                    .isEqualTo("409  rejection-closed");
            assertThat(act(rejection + "/replay", "").line()).isEqualTo("409  rejection-closed");
        }

        @Test
        void newRejectionOpensADismissedRejectionAgain() {
            String id = ReceiverClient.newId();
            String rejection =
                    receiver.binary(id, ReceiverClient.data(3, "paid")).at("/rejection");
            assertThat(act(rejection + "/dismiss", "{\"reason\":\"a test\"}").at("/resolution"))
                    .isEqualTo("dismissed");

            receiver.binary(id, ReceiverClient.data(3, "paid"));

            assertThat(receiver.get(rejection).at("/resolution")).isEqualTo("open");
            assertThat(receiver.get(rejection).find("/closedAt")).isEmpty();
            acceptVersions(3);
            assertThat(act(rejection + "/replay", "").line()).isEqualTo("201 effect-recorded");
        }

        @Test
        void dismissalInSeveralStepsIsOneActivityThatListsItsEvents() {
            receiver.binary(ReceiverClient.newId(), ReceiverClient.data(4, "paid"));
            deliverBatch(1_100, 3);

            Job job = dismissAll(source);

            assertThat(job.done()).isEqualTo(1_000);
            await().until(() -> openRejections().isEmpty());
            assertThat(receiver.get("/audit?target=/rejections").body().findValuesAsString("outcome"))
                    .containsOnlyOnce("1100 dismissed")
                    .doesNotContain("1000 dismissed", "100 dismissed");
            assertThat(receiver.get("/console/events?export=csv&activity=" + job.id())
                            .text()
                            .lines()
                            .skip(1))
                    .hasSize(1_100)
                    .allMatch(row -> row.contains(source));
        }
    }
}
