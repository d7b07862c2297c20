package com.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import org.springframework.http.HttpStatusCode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;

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
                .untilAsserted(() -> assertThat(countedQuantities("arrival-1")).containsExactly(12));
    }

    @Test
    void eventOfVersion2IsCountedOnceByTheSecondMethod() {
        String event = """
                {"specversion": "1.0", "id": "arrival-2", "source": "urn:acme:warehouse",
                 "type": "com.acme.goods.arrived",
                 "data": {"schemaVersion": 2, "article": "anvil", "boxes": 3, "perBox": 5}}""";

        assertThat(send(event)).isEqualTo(HttpStatus.CREATED);
        assertThat(send(event)).isEqualTo(HttpStatus.OK);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(countedQuantities("arrival-2")).containsExactly(15));
    }

    private HttpStatusCode send(String event) {
        return RestClient.create("http://localhost:" + port)
                .post()
                .uri("/event-receipts/events")
                .header("Authorization", "Bearer warehouse-token")
                .header("Content-Type", "application/cloudevents+json")
                .body(event.getBytes(UTF_8))
                .retrieve()
                .toBodilessEntity()
                .getStatusCode();
    }

    private List<Integer> countedQuantities(String arrival) {
        return jdbc.queryForList("select quantity from stock_entry where arrival = ?", Integer.class, arrival);
    }
}
