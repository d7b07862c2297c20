package dev.eventreceipts.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.support.host.InvalidSetupException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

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

    @ParameterizedTest
    @CsvSource({"event-receipts.producers.shop.in-process=true, WARN", "server.port=0, INFO"})
    void missingWebServerIsAWarningOnlyIfThereAreSettings(String setting, String level, CapturedOutput log) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(StartCheck.class))
                .withPropertyValues(setting)
                .run(application -> assertThat(application).hasNotFailed());

        assertThat(log).containsPattern(level + ".*Event Receipts is off, because this is not a servlet application");
    }

    @Test
    void missingStarterOfJackson3IsExplained() {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(EventReceiptsAutoConfiguration.class, StartCheck.class))
                .withBean(DataSource.class, SimpleDriverDataSource::new)
                .withClassLoader(new FilteredClassLoader("org.springframework.boot.jackson."))
                .run(application -> assertThat(application)
                        .getFailure()
                        .isInstanceOf(InvalidSetupException.class)
                        .hasMessageContainingAll("Jackson 3", "spring-boot-starter-jackson", "preferred-json-mapper"));
    }

    @Test
    void newerMajorVersionIsRejected() {
        assertThatThrownBy(() -> StartCheck.checkVersion(BootVersion.parse("5.0.0")))
                .hasMessageContaining("needs Spring Boot 4.0 to 4.2, but this application has 5.0");
    }
}
