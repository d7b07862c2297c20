package com.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.test.context.SpringBootTest.WebEnvironment.RANDOM_PORT;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;

/** The sender and the listener of the guide "Receive CloudEvents", connected over HTTP. */
@SpringBootTest(
        webEnvironment = RANDOM_PORT,
        properties = "WAREHOUSE_TOKEN_SHA256=744927abfbf44ae3861ddfda0dfd8d24cfa74bcc3f26aa75026655e0d42fb770")
class WarehouseTests {

    @LocalServerPort
    int port;

    @Autowired
    JdbcTemplate jdbc;

    @Test
    void eventWithoutSubjectAndVersionIsCountedOnce() {
        Warehouse warehouse = new Warehouse("http://localhost:" + port, "warehouse-token");

        assertThat(warehouse.reportArrival("arrival-1", "anvil", 12)).isEqualTo(HttpStatus.CREATED);
        assertThat(warehouse.reportArrival("arrival-1", "anvil", 12)).isEqualTo(HttpStatus.OK);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(countedQuantities()).containsExactly(12));
    }

    private List<Integer> countedQuantities() {
        return jdbc.queryForList("select quantity from stock_entry", Integer.class);
    }
}
