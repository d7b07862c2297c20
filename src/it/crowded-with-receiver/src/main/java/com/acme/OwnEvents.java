package com.acme;

import io.cloudevents.CloudEvent;
import io.cloudevents.spring.mvc.CloudEventHttpMessageConverter;
import io.swagger.v3.oas.annotations.Hidden;
import java.nio.charset.StandardCharsets;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Reads CloudEvents without the receiver, but with the version of the SDK that the library brings. */
@Hidden
@RestController
class OwnEvents {

    @Bean
    static CloudEventHttpMessageConverter cloudEventConverter() {
        return new CloudEventHttpMessageConverter();
    }

    @PostMapping("/own-events")
    String read(@RequestBody CloudEvent event) {
        return event.getId() + " " + new String(event.getData().toBytes(), StandardCharsets.UTF_8);
    }
}
