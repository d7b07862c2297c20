package dev.eventreceipts.operations.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.At;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.PostgresServer;
import dev.eventreceipts.Receiver;
import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.JsonValues;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Positive;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;
import tools.jackson.databind.JsonNode;

/** The fix that the log and the console propose for an event that a listener rejects. */
class ListenerAdviceIntegrationTests {

    private static RunningReceiver running;

    record Counted(String sku, @Positive int count) {}

    record CountedV2(String sku, long quantity) {}

    record Moved(@At("/place/id") String place) {}

    static class Note {
        @NotNull
        public String text;
    }

    @SuppressWarnings("unused") // The listeners are found by their annotations.
    static class Stock {
        @WebhookListener(id = "stock", type = "counted", key = "sku", order = EventOrder.LATEST)
        void first(Counted counted) {}

        @WebhookListener(
                id = "stock",
                type = "counted",
                versions = "2",
                when = "/test!=true",
                key = "sku",
                order = EventOrder.LATEST)
        void second(CountedV2 counted) {}

        @WebhookListener(id = "places", type = "moved")
        void move(Moved moved) {}

        @WebhookListener(id = "months", type = "closed", versions = "2025-03-31.basil")
        void close() {}

        @WebhookListener(id = "calls", type = "called")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void call(Counted counted) {}

        @WebhookListener(
                id = "lists",
                type = "listed",
                batchSize = "${size:50}",
                noRetryFor = ArithmeticException.class)
        void list(List<Counted> all) {}

        @WebhookListener(id = "notes-v2", type = "noted", versions = "2")
        void noteV2(Note note) {}

        @WebhookListener(id = "notes", type = "noted")
        void note(Note note) {}
    }

    @BeforeAll
    static void start() {
        running = RunningReceiver.start(
                PostgresServer.newDatabase(),
                beans -> {
                    beans.registerBean(Stock.class);
                    beans.registerBean(LocalValidatorFactoryBean.class);
                },
                "--event-receipts.require-schema-version=false");
        Map<String, String> headers = Receiver.headers(Receiver.newId());
        headers.put("ce-type", "counted");
        assertThat(running.client()
                        .post("/events", headers, "{\"sku\":\"a\",\"count\":1,\"shelf\":4}")
                        .status())
                .isEqualTo(201);
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            stock  | counted | {'sku':'a','amount':1,'shelf':4}              | In Stock.first, write @JsonAlias("amount") on count.
            stock  | counted | {'article':'a','count':1}                     | In Stock.first, write @JsonAlias("article") on sku.
            stock  | counted | {'schemaVersion':2,'sku':'a','newQuantity':1} | In Stock.second, write @JsonAlias("newQuantity") on quantity.
            notes  | noted   | {'message':'a'}                               | In Stock.note, write @JsonAlias("message") on text.
            stock  | counted | {'sku':'a','stock':{'count':1}}               | In Stock.first, write @At({"/stock/count", "/count"}) on count.
            places | moved   | {'place':{'code':'a'}}                        | In Stock.move, write @At({"/place/code", "/place/id"}) on place.
            stock  | counted | {'sku':'a','shelf':4}                         | In Stock.first, write @JsonAlias on count if the field has a new name, or @Nullable (org.jspecify.annotations.Nullable) only if the field is optional.
            stock  | counted | {'sku':'a','count':-1,'oldCount':5}           | ``
            notes  | noted   | {'text':null}                                 | ``
            notes  | noted   | {'schemaVersion':2,'text':'a'}                | Beside Stock.note, write no method for this version, because the listener notes-v2 has one. Give both methods the same id, as the warning in the startup log explains.
            calls  | called  | {'schemaVersion':2,'sku':'a','units':1}       | Beside Stock.call, write a new method and record with @Transactional(propagation = Propagation.NOT_SUPPORTED) @WebhookListener(id = "calls", type = "called", versions = "2") and a component for "/units" instead of count.
            lists  | listed  | {'schemaVersion':2,'sku':'a','units':1}       | Beside Stock.list, write a new method and record with @WebhookListener(id = "lists", type = "listed", versions = "2", batchSize = "${size:50}", noRetryFor = {ArithmeticException.class}) and a component for "/units" instead of count.
            months | closed  | {'schemaVersion':-1}                          | ``
            months | closed  | {'schemaVersion':'2025-04-30.basil'}          | Beside Stock.close, write a new method and record with @WebhookListener(id = "months", type = "closed", versions = "2025-04-30.basil"). Or, if the fields mean the same in this version, write versions = {"2025-03-31.basil", "*.basil"} on the existing method.
            places | moved   | {'schemaVersion':2,'place':{'id':'a'}}        | Beside Stock.move, write a new method and record with @WebhookListener(id = "places", type = "moved", versions = "2"). Or, if the fields mean the same in this version, write versions = {"1", "2"} on the existing method.
            stock  | counted | {'schemaVersion':3,'sku':'a','units':1}       | Beside Stock.second, write a new method and record with @WebhookListener(id = "stock", type = "counted", versions = "3", when = "/test!=true", key = "sku", order = EventOrder.LATEST) and a component for "/units" instead of quantity.
            places | moved   | {'schemaVersion':2}                           | Beside Stock.move, write a new method and record with @WebhookListener(id = "places", type = "moved", versions = "2") and components for the fields of this version, which has no place.
            places | moved   | '{}'                                          | ``
            """)
    void adviceNamesTheMethodAndWhatToWrite(String consumer, String type, String data, String expected) {
        JsonNode json = JsonValues.parse(data.replace('\'', '"'));
        var event = new ValidEvent(
                "1", "urn:a", type, null, null, null, null, Map.of(), null, json, json.get("schemaVersion"), null);

        assertThat(running.bean(ProposalService.class)
                        .describe(event, null, consumer)
                        .replace(getClass().getName() + "$", ""))
                .isEqualTo(expected);
    }
}
