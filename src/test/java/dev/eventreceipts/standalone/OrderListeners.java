package dev.eventreceipts.standalone;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/**
 * A listener for each order. {@code OrderFaultTests} enables them. Each call inserts a row and asks the test's server,
 * which so sees the calls of all instances, and decides which ones fail.
 */
@Component
@Profile("order")
class OrderListeners {

    record Change(String customer) {}

    private final JdbcTemplate jdbc;
    private final String server;

    OrderListeners(JdbcTemplate jdbc, @Value("${test-server}") String server) {
        this.jdbc = jdbc;
        this.server = server;
        jdbc.execute("create table if not exists handled (receipt uuid not null)");
    }

    @WebhookListener(id = "listener-one-at-a-time", type = "change", key = "customer", timeout = "5s")
    void oneAtATime(Change change, Receipt receipt) throws IOException {
        handle(receipt);
    }

    @WebhookListener(
            id = "listener-strict",
            type = "change",
            key = "customer",
            order = EventOrder.STRICT,
            timeout = "5s")
    void strict(Change change, Receipt receipt) throws IOException {
        handle(receipt);
    }

    @WebhookListener(
            id = "listener-latest",
            type = "change",
            key = "customer",
            order = EventOrder.LATEST,
            timeout = "5s")
    void latest(Change change, Receipt receipt) throws IOException {
        handle(receipt);
    }

    private void handle(Receipt receipt) throws IOException {
        jdbc.update("insert into handled values (?)", receipt.id());
        var request = (HttpURLConnection)
                URI.create(server + "/" + receipt.consumer()).toURL().openConnection();
        request.setRequestProperty("ce-id", receipt.eventId());
        request.setRequestProperty("receipt-overtaken", String.valueOf(receipt.overtaken()));
        Assert.state(request.getResponseCode() == 204, "a random failure");
    }
}
