package com.acme;

import jakarta.persistence.EntityManager;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotBlank;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationInfo;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.data.domain.Pageable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.ModelAndView;
import tools.jackson.databind.JsonNode;

@RestController
class ShopController {

    record Order(@NotBlank String orderId, JsonNode details) {}

    record About(
            Instant shopTime, String scheduler, String httpClient, List<String> entities, List<String> migrations) {}

    @Autowired
    Receipts receipts;

    @Autowired
    Clock clock;

    @Autowired
    Outbox outbox;

    @Autowired
    EntityManager entities;

    @Autowired(required = false)
    Flyway flyway;

    @PostMapping("/orders")
    Order order(@Valid @RequestBody Order order) {
        return order;
    }

    @GetMapping("/orders")
    String orders(Pageable page) {
        return page.toString();
    }

    @GetMapping("/sales")
    List<Receipt> sales(Pageable page) {
        return receipts.findAll(page).getContent();
    }

    @GetMapping("/")
    ModelAndView home() {
        return new ModelAndView("login", "name", "Acme");
    }

    @GetMapping("/about")
    About about() {
        return new About(
                clock.instant(),
                outbox.thread,
                new DirectFieldAccessor(RestClient.create())
                        .getPropertyValue("clientRequestFactory")
                        .getClass()
                        .getSimpleName(),
                entities.getMetamodel().getEntities().stream()
                        .map(entity -> entity.getJavaType().getName())
                        .sorted()
                        .toList(),
                Stream.of(flyway.info().applied()).map(MigrationInfo::getScript).toList());
    }
}
