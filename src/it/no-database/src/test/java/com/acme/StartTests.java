package com.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

@ExtendWith(OutputCaptureExtension.class)
class StartTests {

    @ParameterizedTest
    @ValueSource(strings = {"org.h2.Driver", "org.postgresql.Driver"})
    void libraryBringsNoDriver(String driver) {
        assertThatThrownBy(() -> Class.forName(driver)).isInstanceOf(ClassNotFoundException.class);
    }

    @Test
    void applicationStartsWithoutTheReceiver(CapturedOutput log) {
        try (var application = SpringApplication.run(Application.class, "--server.port=0")) {
            assertThat(log).contains("Event Receipts is off, because the application has no DataSource");
            MockMvcTester mvc = MockMvcTester.from((WebApplicationContext) application);
            assertThat(mvc.get().uri("/actuator/health")).hasStatusOk();
            assertThat(mvc.get().uri("/greeting").header("Accept", "application/yaml"))
                    .hasStatus(406);
        }
    }

    @Test
    void settingsWithoutADatabaseStopTheStart(CapturedOutput log) {
        assertThatException()
                .isThrownBy(() -> SpringApplication.run(
                        Application.class, "--server.port=0", "--event-receipts.trust-localhost=true"));

        assertThat(log)
                .contains("but no DataSource", "set spring.datasource.url")
                .doesNotContain("\tat ");
    }

    @Test
    void applicationWithoutAWebServerStartsDespiteSettings(CapturedOutput log) {
        SpringApplication.run(
                        Application.class,
                        "--spring.main.web-application-type=none",
                        "--event-receipts.trust-localhost=true")
                .close();

        assertThat(log).contains("Event Receipts is off, because this is not a servlet application");
    }
}
