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
        return QueueBuilder.durable("orders")
                .quorum()
                .singleActiveConsumer()
                .deliveryLimit(20) // This is the default since RabbitMQ 4.
                .deadLetterExchange("") // The default exchange routes by a queue's name.
                .deadLetterRoutingKey("orders.dead-letters")
                .build();
    }

    /** Keeps the messages that have exceeded the delivery limit, which RabbitMQ would otherwise drop. */
    @Bean
    Queue deadLetterQueue() {
        return QueueBuilder.durable("orders.dead-letters").quorum().build();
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
