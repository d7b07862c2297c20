package com.acme;

import java.util.Map;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Greetings {

    @GetMapping("/greeting")
    Map<String, String> greet() {
        return Map.of("text", "Hello");
    }
}
