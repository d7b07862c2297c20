package com.acme;

import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class Outbox {

    volatile String thread = "";

    @Scheduled(fixedDelay = 100)
    void send() {
        thread = Thread.currentThread().getName();
    }
}
