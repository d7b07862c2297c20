package com.acme;

import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.spring.mvc.CloudEventHttpMessageConverter;
import io.swagger.v3.oas.annotations.Hidden;
import java.net.URI;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/** Sends events to the receiver in its own application. */
@Hidden
@RestController
class Checkout {

    @PostMapping("/checkout/{id}")
    int pay(@PathVariable String id, @RequestBody byte[] data, @RequestParam(defaultValue = "true") boolean buffered) {
        var requests = new SimpleClientHttpRequestFactory();
        RestClient client = RestClient.builder()
                .requestFactory(buffered ? new BufferingClientHttpRequestFactory(requests) : requests)
                .configureMessageConverters(
                        converters -> converters.addCustomConverter(new CloudEventHttpMessageConverter()))
                .build();
        CloudEvent event = CloudEventBuilder.v1()
                .withId(id)
                .withSource(URI.create("urn:checkout:shop:1"))
                .withType("com.example.order.status.changed")
                .withSubject("order-104")
                .withData("application/json", data)
                .build();
        return client.post()
                .uri(ServletUriComponentsBuilder.fromCurrentContextPath().toUriString() + "/event-receipts/events")
                .header("Authorization", "Bearer shop-token")
                .body(event)
                .exchange((request, response) -> response.getStatusCode().value());
    }
}
