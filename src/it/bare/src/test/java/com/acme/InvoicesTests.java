package com.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@SpringBootTest({"event-receipts.contracts=classpath:contracts", "event-receipts.trust-localhost=true"})
@AutoConfigureMockMvc
class InvoicesTests {

    @Test
    void paidOrderGetsOneInvoice(@Autowired MockMvcTester mvc, @Autowired JdbcTemplate jdbc) {
        String event = """
                {"specversion": "1.0", "id": "evt-1", "source": "urn:checkout:orders",
                 "type": "com.example.order.status.changed", "subject": "order-1",
                 "data": {"schemaVersion": 1, "orderId": "order-1", "status": "paid"}}""";
        var delivery = mvc.post()
                .uri("/event-receipts/events")
                .contentType("application/cloudevents+json")
                .content(event);

        assertThat(delivery.exchange()).hasStatus(201);
        assertThat(delivery.exchange()).hasStatus(200);

        await().untilAsserted(() -> assertThat(jdbc.queryForList("select order_id from invoice", String.class))
                .containsExactly("order-1"));
    }
}
