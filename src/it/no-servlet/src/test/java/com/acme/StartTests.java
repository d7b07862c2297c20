package com.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class StartTests {

    private static final String SETTING = "--event-receipts.producers.shop.in-process=true";

    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    static class Application {}

    @Test
    void startupNamesTheMissingServletApi(CapturedOutput log) {
        assertThatException().isThrownBy(() -> SpringApplication.run(Application.class, SETTING));

        assertThat(log)
                .contains("lacks the servlet API", "spring-boot-starter-webmvc")
                .doesNotContain("\tat ");
    }

    @Test
    void applicationStartsIfTheReceiverIsDisabled(CapturedOutput log) {
        SpringApplication.run(Application.class, SETTING, "--event-receipts.enabled=false")
                .close();

        assertThat(log).contains("Event Receipts is off, because event-receipts.enabled is false");
    }
}
