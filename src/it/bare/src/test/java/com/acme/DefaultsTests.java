package com.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.autoconfigure.ReceiverContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@SpringBootTest("event-receipts.trust-localhost=true")
@AutoConfigureMockMvc
class DefaultsTests {

    @Autowired
    MockMvcTester mvc;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "org.apache.kafka.common.Uuid",
                "org.apache.avro.Schema",
                "com.networknt.schema.Schema",
                "io.cloudevents.jackson.JsonFormat",
                "org.postgresql.Driver",
                "org.thymeleaf.TemplateEngine",
                "org.springdoc.core.utils.Constants",
                "org.apache.hc.client5.http.classic.HttpClient",
                "dev.eventreceipts.standalone.EventReceiptsApplication"
            })
    void libraryDoesNotBring(String type) {
        assertThatThrownBy(() -> Class.forName(type)).isInstanceOf(ClassNotFoundException.class);
    }

    @Test
    void thereIsNoSampleContract() {
        String event = """
                {"specversion": "1.0", "id": "evt-1", "source": "urn:checkout:orders",
                 "type": "com.example.order.status.changed", "subject": "order-1",
                 "data": {"schemaVersion": 1, "orderId": "order-1", "status": "paid"}}""";
        assertThat(mvc.post()
                        .uri("/event-receipts/events")
                        .contentType("application/cloudevents+json")
                        .content(event))
                .hasStatus(422);
        assertThat(mvc.get().uri("/event-receipts/receipts").header("Accept", "application/yaml"))
                .hasStatusOk()
                .hasContentType("application/json");
        assertThat(mvc.post().uri("/event-receipts/contracts/check").content("""
                {id: other@1, types: [com.example.order.status.changed], result-version: 1,
                 accepts: [{version: 1}], reads: [{field: status, type: string}]}"""))
                .hasStatusOk();
    }

    @ParameterizedTest
    @CsvSource({
        "/event-receipts/receipts, 200",
        "/event-receipts/consumers, 200",
        "/event-receipts/incidents, 200",
        "/event-receipts/messages, 200",
        "/event-receipts/console, 404",
        "/event-receipts/openapi.json, 404",
        "/receipts, 404"
    })
    void answersBelowItsPathAndLocksNothingElse(String path, int status) {
        assertThat(mvc.get().uri(path)).hasStatus(status);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            console=true                              | event-receipts.console needs the dependency org.thymeleaf:thymeleaf-spring6
            topics.a.group=a                          | event-receipts.topics.a.name needs the dependency spring-boot-starter-kafka
            targets.a.topic=a                         | event-receipts.targets.a.topic needs the dependency spring-boot-starter-kafka
            targets.a.url=http://a                    | event-receipts.targets.a.url needs the dependency httpclient5
            contracts=classpath:avro                  | needs the dependency avro
            contracts=classpath:json-schema           | needs the dependency com.networknt:json-schema-validator, version 3
            contracts=classpath:missing               | event-receipts.contracts must be a directory on the class path
            """)
    void startupFailureNamesWhatIsMissing(String settings, String message) {
        start(settings).run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void disabledReceiverHasNoBeansAndNoTables() {
        start("enabled=false").run(context -> {
            assertThat(context).doesNotHaveBean(ReceiverContext.class).doesNotHaveBean("eventReceiptsFilter");
            assertThat(context.getBean(JdbcTemplate.class).queryForList("show tables"))
                    .extracting("TABLE_NAME")
                    .containsExactly("INVOICE");
        });
    }

    private static WebApplicationContextRunner start(String settings) {
        return new WebApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withPropertyValues("event-receipts.database.allow-in-memory=true")
                .withPropertyValues(
                        settings.replaceAll("\\S+", "event-receipts.$0").split(" "));
    }
}
