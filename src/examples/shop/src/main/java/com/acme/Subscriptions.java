package com.acme;

import dev.eventreceipts.At;
import dev.eventreceipts.WebhookListener;
import java.sql.Timestamp;
import java.time.Instant;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/** Notes the periods of subscriptions. The latest end counts, so the events may come in any order. */
@Service
class Subscriptions {

    private final JdbcTemplate jdbc;

    Subscriptions(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    record Subscription(
            String id,

            @At({"/data/object/items/data/0/current_period_end", "/data/object/current_period_end"})
            Instant currentPeriodEnd) {}

    @WebhookListener(
            id = "extend-subscriptions",
            from = "stripe",
            type = "customer.subscription.*",
            versions = "*",
            when = "/data/object/status=active")
    void extend(Subscription subscription) {
        Timestamp end = Timestamp.from(subscription.currentPeriodEnd());
        jdbc.update("insert into subscription_period values (?, ?)", subscription.id(), end);
    }
}
