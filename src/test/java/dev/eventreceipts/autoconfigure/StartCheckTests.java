package dev.eventreceipts.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The applications in {@code src/it} try the other conditions, and the versions of Spring Boot that exist. */
@ExtendWith(OutputCaptureExtension.class)
class StartCheckTests {

    @Test
    void versionOfThisBuildIsTheNewestThatIsTested() {
        assertThat(BootVersion.current()).isEqualTo(BootVersion.NEWEST_TESTED);
    }

    @Test
    void newerMinorVersionStartsWithAWarning(CapturedOutput log) {
        StartCheck.checkVersion(BootVersion.parse("4.10.0-M1"));

        assertThat(log).contains("is tested with Spring Boot 4.0 to 4.2, but this application has 4.10");
    }

    @Test
    void newerMajorVersionIsRejected() {
        assertThatThrownBy(() -> StartCheck.checkVersion(BootVersion.parse("5.0.0")))
                .hasMessageContaining("needs Spring Boot 4.0 to 4.2, but this application has 5.0");
    }
}
