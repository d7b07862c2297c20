package com.acme;

import dev.eventreceipts.EventReceipts;
import java.util.HashMap;
import java.util.Map;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Passes each message of the queue "orders" to the receiver, without converting it. */
@Configuration
class RabbitConfiguration {

    @Bean
    Queue ordersQueue() {
        return QueueBuilder.durable("orders").singleActiveConsumer().build();
    }

    @Bean
    SimpleMessageListenerContainer ordersContainer(ConnectionFactory connections, EventReceipts receipts) {
        var container = new SimpleMessageListenerContainer(connections);
        container.setQueueNames("orders");
        container.setForceStop(true); // Otherwise, the next instance overtakes the prefetched messages at shutdown.
        container.setMessageListener(message -> {
            MessageProperties properties = message.getMessageProperties();
            Map<String, Object> headers = new HashMap<>(properties.getHeaders());
            // In AMQP, these two are properties, so getHeaders() omits them.
            headers.putIfAbsent("content-type", properties.getContentType());
            headers.putIfAbsent("message-id", properties.getMessageId());
            receipts.receive("shop", headers, message.getBody());
        });
        return container;
    }
}
