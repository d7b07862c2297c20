package dev.eventreceipts.inbound.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.eventreceipts.At;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.math.BigDecimal;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The advice of a rejection, taken literally, accepts that event, but neither an unknown version nor a renamed field.
 */
@SuppressWarnings({"unused", "NullAway"}) // Jackson and the receiver use reflection.
class AdviceIntegrationTests {

    private static RunningReceiver receiver;

    record Order(BigDecimal total) {}

    record OrderWithText(
            @JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal total) {}

    record OrderInEnvelope(@At("/data/total") BigDecimal total) {}

    static class Bean {
        public long total;
        public String note;
    }

    static class BeanWithOptionalNote {
        public long total;
        public @Nullable String note;
    }

    static class Listeners {

        @WebhookListener(
                id = "plain",
                from = "shop",
                type = {"plain", "plain.other"})
        void plain(Order order) {}

        @WebhookListener(id = "bean", from = "shop", type = "bean")
        void bean(Bean order) {}

        @WebhookListener(id = "declared", from = "shop", type = "declared", dataschema = "urn:a")
        void declared(Order order) {}

        @WebhookListener(id = "declared", from = "shop", type = "declared.other", dataschema = "urn:b")
        void declaredOther(Order order) {}

        @WebhookListener(id = "second", from = "shop", type = "second", versions = "2")
        void second(Order order) {}

        @WebhookListener(id = "text", from = "shop", type = "text")
        void text(OrderWithText order) {}

        @WebhookListener(id = "nullable", from = "shop", type = "nullable")
        void nullable(BeanWithOptionalNote order) {}

        @WebhookListener(id = "envelope", from = "envelope", type = "odd", versions = "1")
        void envelope(OrderInEnvelope order) {}

        @WebhookListener(id = "headers", from = "headers", type = "odd", versions = "1")
        void headers(Order order) {}
    }

    @BeforeAll
    static void start() {
        String producers = "--event-receipts.producers.";
        receiver = RunningReceiver.start(
                PostgresServer.newDatabase(),
                beans -> beans.registerBean(Listeners.class, Listeners::new),
                producers + "shop.tokens=" + Fingerprint.sha256("shop".getBytes(UTF_8)),
                producers + "shop.sources=" + ReceiverClient.SOURCE,
                producers + "envelope.tokens=" + Fingerprint.sha256("envelope".getBytes(UTF_8)),
                producers + "envelope.webhook.events=/",
                producers + "envelope.webhook.id={/source} {/id}",
                producers + "envelope.webhook.schema-version={/data/schemaVersion|'1'}",
                producers + "headers.tokens=" + Fingerprint.sha256("headers".getBytes(UTF_8)),
                producers + "headers.webhook.id={ce-source} {ce-id}",
                producers + "headers.webhook.type={ce-type}",
                producers + "headers.webhook.schema-version={/schemaVersion|'1'}");
    }

    @AfterAll
    static void stop() {
        receiver.close();
    }

    /** The first route leads to the listener before the advice, and the second to the listener after it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            plain       | ce-dataschema=urn:a | 'total':1                    | dataschema = "urn:a"              | declared
            plain.other | ce-dataschema=urn:b | 'total':1                    | each type with another URI        | declared.other
            declared    | ce-dataschema=urn:b | 'total':1                    | for each type                     | declared.other
            plain       | ce-dataschema=urn:a | 'total':1,'schema_version':2 | declare the event's dataschema    | declared
            plain       |                     | 'total':1,'schemaVersion':'2' | To accept "2", add that version  | second
            plain       |                     | 'total':'19.90'              | @JsonFormat(shape = STRING)       | text
            bean        |                     | 'total':1                    | org.jspecify.annotations.Nullable | nullable
            odd         | ce-my_name=a        | 'total':1                    | webhook definition                | /webhooks/headers
            odd         | structured          | 'total':1                    | webhook definition                | /webhooks/envelope
            """)
    void adviceWorks(String before, @Nullable String header, String members, String advice, String after) {
        assertThat(send(before, header, members).at("/detail")).contains(advice);

        assertThat(send(after, header, members).state()).isEqualTo("effect-recorded");
        assertThat(send(after, header, "'total':1,'schemaVersion':'12'").reason())
                .isEqualTo("schema-version-not-accepted");
        assertThat(send(after, header, members.replace("total", "sum")).reason())
                .isEqualTo("missing-data-total");
    }

    @Test
    void strayVersionWithoutTheDeclaredDataschemaGetsNoAdviceThatStartupRefuses() {
        assertThat(send("declared", null, "'total':1,'schema_version':2").at("/detail"))
                .contains("send the dataschema urn:a")
                .doesNotContain("*");
    }

    @Test
    void denseEventIsAccepted() {
        String lines = "'total':1,'lines':[0" + ",0".repeat(400_000) + "]";

        assertThat(send("plain", null, lines).state()).isEqualTo("effect-recorded");
        assertThat(send("plain", "structured", lines).state()).isEqualTo("effect-recorded");
    }

    /** @param route the event's type, or the path of a webhook */
    private static Response send(String route, @Nullable String header, String members) {
        boolean isWebhook = route.startsWith("/");
        String type = isWebhook ? "odd" : route;
        String body = "{" + members + "}";
        Map<String, String> headers = ReceiverClient.headers(ReceiverClient.newId());
        headers.put("ce-type", type);
        if ("structured".equals(header)) {
            body = "{'specversion':'1.0','id':'%s','source':'%s','type':'%s',%s'data':%s}"
                    .formatted(
                            ReceiverClient.newId(),
                            ReceiverClient.SOURCE,
                            type,
                            type.equals("odd") ? "'myName':'a'," : "",
                            body);
            headers = Map.of("Content-Type", "application/cloudevents+json");
        } else if (header != null) {
            headers.put(header.split("=")[0], header.split("=")[1]);
        }
        return receiver.client()
                .as("Bearer " + (isWebhook ? route.substring("/webhooks/".length()) : "shop"))
                .post(isWebhook ? route : "/events", headers, body.replace('\'', '"'));
    }
}
