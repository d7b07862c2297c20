package dev.eventreceipts.standalone;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.WebhookListener;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** {@code ShardFaultTests} enables this listener. Its table has no unique index, so it shows each effect. */
@Component
@Profile("shard")
class ShardListener {

    record Step(String account, int number) {}

    private final JdbcTemplate jdbc;

    ShardListener(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @WebhookListener(id = "steps", type = "step", key = "partitionkey", order = EventOrder.STRICT)
    void on(Step step) {
        jdbc.update("insert into effect (account, number) values (?, ?)", step.account(), step.number());
    }
}
