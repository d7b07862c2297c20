package com.acme;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.eventreceipts.EventHandler;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.CloudEventUtils;
import io.cloudevents.jackson.PojoCloudEventDataMapper;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.stereotype.Component;

@Component("invoices")
class Invoices implements EventHandler {

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Order(String orderId, String status) {}

    private final PojoCloudEventDataMapper<Order> orders =
            PojoCloudEventDataMapper.from(new ObjectMapper(), Order.class);
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final Receipts receipts;

    Invoices(Receipts receipts) {
        this.receipts = receipts;
    }

    @Override
    public void handle(dev.eventreceipts.Receipt receipt, CloudEvent event) {
        Order order = CloudEventUtils.mapData(event, orders).getValue();
        Receipt sale = new Receipt();
        sale.orderId = order.orderId();
        sale.eventId = event.getId();
        receipts.save(sale);
        if (order.status().equals("fails-once") && failed.add(event.getId())) {
            receipts.flush();
            throw new IllegalStateException("The row must be rolled back");
        }
    }
}
