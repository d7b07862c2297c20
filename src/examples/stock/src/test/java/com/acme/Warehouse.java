package com.acme;

import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.jackson.JsonFormat;
import java.net.URI;
import java.util.Map;
import org.springframework.http.HttpStatusCode;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.json.JsonMapper;

/** Stands for another service, which sends CloudEvents to the shop. It uses no class of the library. */
class Warehouse {

    private final RestClient shop;

    Warehouse(String shopUrl, String token) {
        shop = RestClient.builder()
                .baseUrl(shopUrl)
                .defaultHeader("Authorization", "Bearer " + token)
                .build();
    }

    HttpStatusCode reportArrival(String arrivalId, String article, int quantity) {
        byte[] data = JsonMapper.shared().writeValueAsBytes(Map.of("article", article, "quantity", quantity));
        CloudEvent event = CloudEventBuilder.v1()
                .withId(arrivalId) // the same in each retry
                .withSource(URI.create("urn:acme:warehouse"))
                .withType("com.acme.goods.arrived")
                .withData("application/json", data)
                .build();
        return shop.post()
                .uri("/event-receipts/events")
                .header("Content-Type", JsonFormat.CONTENT_TYPE)
                .body(new JsonFormat().serialize(event))
                .retrieve() // throws for 4xx and 5xx
                .toBodilessEntity()
                .getStatusCode();
    }
}
