package dev.eventreceipts.standalone;

import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.fixtures.ReceiverClient;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Two releases of a team's listeners. Each call inserts a row. {@code RolloutFaultTests} enables them. */
abstract class RolloutListeners {

    record Order(String status) {}

    private final JdbcTemplate jdbc;

    RolloutListeners(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    void insertRow(Receipt receipt) {
        jdbc.update("insert into handled values (?)", receipt.id());
    }

    @Component
    @Profile("old-release")
    static class OldRelease extends RolloutListeners {

        OldRelease(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "changed-listener", type = ReceiverClient.TYPE, versions = "1")
        void changed(Order order, Receipt receipt) {
            insertRow(receipt);
        }

        @WebhookListener(id = "removed-listener", type = ReceiverClient.TYPE, versions = "*")
        void removed(Order order, Receipt receipt) {
            insertRow(receipt);
        }
    }

    @Component
    @Profile("new-release")
    static class NewRelease extends RolloutListeners {

        NewRelease(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @WebhookListener(id = "changed-listener", type = ReceiverClient.TYPE, versions = "*")
        void changed(Order order, Receipt receipt) {
            insertRow(receipt);
        }

        @WebhookListener(id = "added-listener", type = ReceiverClient.TYPE, versions = "*")
        void added(Order order, Receipt receipt) {
            insertRow(receipt);
        }
    }
}
