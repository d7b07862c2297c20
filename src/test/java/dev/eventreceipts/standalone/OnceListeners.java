package dev.eventreceipts.standalone;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/**
 * The listeners of {@code OnceFaultTests}. Each call inserts a row for each event and then calls the test's server,
 * which can keep the transaction open until the instance is killed.
 */
@Component
@Profile("once")
class OnceListeners {

    record Change(String orderId, String status) {}

    private final JdbcTemplate jdbc;
    private final String server;

    OnceListeners(JdbcTemplate jdbc, @Value("${test-server}") String server) {
        this.jdbc = jdbc;
        this.server = server;
    }

    @WebhookListener(
            id = "listener",
            type = "change",
            key = {"orderId", "status"},
            order = EventOrder.ONCE,
            concurrency = "${test-concurrency}")
    void onChange(Change change, Receipt receipt) throws IOException {
        handle(List.of(receipt));
    }

    @WebhookListener(
            id = "list-listener",
            type = "change",
            key = {"orderId", "status"},
            order = EventOrder.ONCE,
            concurrency = "${test-concurrency}",
            batchSize = "5")
    void onChanges(List<Change> changes, List<Receipt> receipts) throws IOException {
        handle(receipts);
    }

    private void handle(List<Receipt> receipts) throws IOException {
        for (Receipt receipt : receipts) {
            jdbc.update("insert into effect values (?, ?, ?)", receipt.consumer(), receipt.eventId(), receipts.size());
        }
        URI uri = URI.create(server + "/" + receipts.get(0).consumer());
        var request = (HttpURLConnection) uri.toURL().openConnection();
        Assert.state(request.getResponseCode() == 204, "The test's server has refused the call");
    }
}
