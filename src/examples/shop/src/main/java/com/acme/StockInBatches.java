package com.acme;

import com.acme.Stock.Goods;
import dev.eventreceipts.WebhookListener;
import io.cloudevents.CloudEvent;
import java.util.List;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/** Replaces {@link Stock}, and inserts the rows of a whole batch with one statement. */
@Profile("batches")
@Service
class StockInBatches {

    private final JdbcTemplate jdbc;

    StockInBatches(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @WebhookListener(
            id = "count-stock",
            from = "warehouse",
            type = "com.acme.goods.arrived",
            batchSize = "${shop.batch-size:100}")
    void count(List<Goods> goods, List<CloudEvent> events) {
        jdbc.update(
                "insert into stock_entry select * from unnest(?, ?, ?)",
                events.stream().map(CloudEvent::getSubject).toArray(String[]::new),
                goods.stream().map(Goods::article).toArray(String[]::new),
                goods.stream().map(Goods::quantity).toArray(Integer[]::new));
    }
}
