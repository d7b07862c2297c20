package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.OnH2;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.RunningReceiver;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.config.ScheduledTaskHolder;

class WarmUpIntegrationTests {

    @Test
    void firstPageIsRenderedWithoutARequest() {
        try (RunningReceiver running = RunningReceiver.start(OnH2.Database.newDatabase())) {
            WarmUp warmUp = running.bean(WarmUp.class);
            assertThat(running.bean(ScheduledTaskHolder.class).getScheduledTasks())
                    .extracting(Object::toString)
                    .contains(WarmUp.class.getName() + ".run");

            assertThat(warmUp.render()).contains("Waiting for the first event", "</html>");
            assertThat(running.client().get("/console").text()).contains("curl -i http://", running.port() + "/events");

            running.client().binary("accepted", Receiver.data(1, "paid"));
            running.client().binary("refused", Receiver.data(9, "paid"));

            assertThat(warmUp.render()).contains("does not accept schema version 9", "id=accepted", "</html>");
        }
    }
}
