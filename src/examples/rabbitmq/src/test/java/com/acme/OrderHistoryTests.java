package com.acme;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.test.DeliveryResult;
import dev.eventreceipts.test.WebhookTester;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** Replaces the container, so that the test neither needs a broker nor takes messages from one. */
@SpringBootTest
@MockitoBean(types = SimpleMessageListenerContainer.class)
class OrderHistoryTests {

    @Autowired
    WebhookTester webhooks;

    @Autowired
    JdbcTemplate jdbc;

    @Test
    void redeliveredMessageIsRecordedOnce() {
        DeliveryResult result = webhooks.send("shop", "com.acme.shop.OrderChanged", """
                {"eventId": "change-1", "orderId": "order-1", "status": "paid"}""");

        assertThat(result).isDeliveredTo("order-history");
        assertThat(result.redeliver()).isDuplicate();
        assertThat(jdbc.queryForList("select status from order_history", String.class))
                .containsExactly("paid");
    }
}
