package dev.eventreceipts.support.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/** If Spring renames the property source by which a test is recognized, users' tests would reach real systems. */
@SpringBootTest(classes = TestRecognitionTests.Empty.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
class TestRecognitionTests {

    @Configuration(proxyBeanMethods = false)
    static class Empty {}

    @Test
    void springBootTestWithoutPropertiesIsRecognized(@Autowired Environment environment) {
        assertThat(Host.isTest(environment)).isTrue();
        assertThat(Host.isTest(new StandardEnvironment())).isFalse();
    }
}
