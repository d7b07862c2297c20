package com.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.eventreceipts.EventReceipts;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The application has H2 and no URL, so Spring Boot gives it a database in memory. */
@ExtendWith(OutputCaptureExtension.class)
class DatabaseInMemoryTests {

    private static final String WARNING = "all events are lost when the application ends";

    @Test
    void forgottenUrlStopsTheStart(CapturedOutput log) {
        assertThatException().isThrownBy(() -> SpringApplication.run(Application.class, "--server.port=0"));

        assertThat(log).contains("The database is H2 in memory", "Set spring.datasource.url");
    }

    @Test
    void settingAllowsItWithAWarning(CapturedOutput log) {
        SpringApplication.run(Application.class, "--server.port=0", "--event-receipts.database.allow-in-memory=true")
                .close();

        assertThat(log).contains(WARNING);
    }

    @Nested
    @SpringBootTest
    class InATest {

        @Test
        void receiverStartsWithoutAnySetting(@Autowired EventReceipts receipts) {
            assertThat(receipts).isNotNull();
        }
    }
}
