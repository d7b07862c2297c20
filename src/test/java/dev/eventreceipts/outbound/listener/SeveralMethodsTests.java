package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.annotation.JsonAlias;
import dev.eventreceipts.At;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.ImmutableReceipt;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import dev.eventreceipts.test.TestReceipts;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;
import tools.jackson.databind.JsonNode;

/** Methods with one id are one consumer. */
@SuppressWarnings("unused") // The listeners are found by their annotations.
@ExtendWith(OutputCaptureExtension.class)
class SeveralMethodsTests {

    record Counted(String sku, int count) {}

    record CountedV2(@JsonAlias("article") String sku, long quantity) {}

    record Removed(String sku) {}

    record Anonymous(long quantity) {}

    static class Stock {
        private final List<Object> received = new ArrayList<>();

        @WebhookListener(id = "stock", type = "counted", key = "sku", when = "/test?!=true")
        void on(Counted counted) {
            received.add(counted);
        }

        @WebhookListener(id = "stock", type = "counted", versions = "2", key = "sku", when = "/trial?!=true")
        void on(CountedV2 counted) {
            received.add(counted);
        }

        @WebhookListener(id = "stock", type = "removed", key = "sku")
        void remove(Removed removed, JsonNode body) {
            received.add(removed);
        }
    }

    @Test
    void typeAndVersionChooseTheMethod() throws Exception {
        Stock stock = new Stock();
        Listener listener = findOnly(stock);

        call(listener, event("counted", "{'sku':'a','count':1}"));
        call(listener, event("counted", "{'schemaVersion':2,'article':'a','quantity':2}"));
        call(listener, event("removed", "{'sku':'a'}"));

        assertThat(stock.received).containsExactly(new Counted("a", 1), new CountedV2("a", 2), new Removed("a"));
    }

    @Test
    void everyAttributeIsComparedUnlessItBelongsToOneMethod() {
        List<?> methods = (List<?>) ReflectionTestUtils.getField(findOnly(new Stock()), "methods");
        Map<String, Object> compared =
                ReflectionTestUtils.invokeMethod(Listener.class, "attributesOfConsumer", methods.get(0));
        List<String> known = new ArrayList<>(List.of("id", "type", "versions", "dataschema", "when"));
        known.addAll(compared.keySet());

        assertThat(WebhookListener.class.getDeclaredMethods())
                .extracting(Method::getName)
                .as("Add a new attribute to Listener.attributesOfConsumer, or here if methods may differ in it")
                .containsExactlyInAnyOrderElementsOf(known);
    }

    /** An instance of another release has only the stored revision, and must give the same verdicts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            counted | {'sku':'a','count':1,'x':1}                                | a {"sku":"a","count":1}
            counted | {'schemaVersion':2,'article':'a','quantity':2,'test':true} | a {"sku":"a","quantity":2}
            removed | {'sku':'a','x':1}                                          | a {"sku":"a","x":1}
            counted | {'test':true}                                              | filtered
            counted | {'schemaVersion':2,'trial':true}                           | filtered
            counted | {'schemaVersion':3,'test':true,'trial':true}               | stock accepts only schema versions 1, 2.
            counted | {'schemaVersion':3,'test':true}                            | stock accepts only schema versions 1, 2.
            removed | {'schemaVersion':2,'sku':'a'}                              | stock accepts only schema version 1.
            counted | {'schemaVersion':2,'sku':'a','count':1}                    | stock reads /quantity, which is absent
            """)
    void eachMethodHasItsOwnFieldsAndConditionsUnderOneKey(String type, String data, String expected) {
        Declaration declaration = findOnly(new Stock()).declaration();

        for (ConsumerContract contract :
                List.of(declaration.contract(), ContractYaml.readListener(declaration.text()))) {
            assertThat(describe(contract.verdict(event(type, data)))).startsWith(expected);
        }
    }

    private static String describe(Verdict verdict) {
        if (verdict instanceof Verdict.Accepted accepted) {
            return accepted.isFiltered()
                    ? "filtered"
                    : accepted.key().value() + " " + accepted.readValues().values();
        }
        return ((Verdict.Rejected) verdict).violations().get(0).detail();
    }

    record Checked(String sku) {
        Checked {
            throw new AssertionError("No code of a listener runs for a filtered event");
        }
    }

    record Line(@At("/currency") String currency) {}

    record Priced(List<Line> lines) {}

    static class Filtering {
        @WebhookListener(
                id = "stock",
                type = "counted",
                when = {"/test=false", "subject?!=a"})
        void on(Checked counted) {}

        @WebhookListener(id = "stock", type = "priced", when = "/test=false")
        void on(Priced priced) {}
    }

    @Test
    void filteredEventHasTheSameRawValuesWithAndWithoutTheListenersCode() {
        Declaration declaration = findOnly(new Filtering()).declaration();

        for (ConsumerContract contract :
                List.of(declaration.contract(), ContractYaml.readListener(declaration.text()))) {
            var verdict = (Verdict.Accepted) contract.verdict(event("counted", "{'sku':7,'test':true,'attempt':1}"));

            assertThat(verdict.readValues().values().propertyNames())
                    .containsExactlyInAnyOrder("/sku", "/test", "subject");
        }
    }

    @Test
    void filteredEventHasNoRawValuesIfANestedRecordReadsOutsideTheFields() {
        ConsumerContract contract = findOnly(new Filtering()).declaration().contract();

        var verdict = (Verdict.Accepted) contract.verdict(event("priced", "{'lines':[{}],'currency':'a','test':true}"));

        assertThat(verdict.readValues()).isNull();
    }

    static class WithDataschemas {
        private final List<Object> received = new ArrayList<>();

        @WebhookListener(id = "stock", type = "counted", dataschema = "urn:counted:1")
        void on(Counted counted) {
            received.add(counted);
        }

        @WebhookListener(id = "stock", type = "counted", versions = "2", dataschema = "urn:counted:2")
        void on(CountedV2 counted) {
            received.add(counted);
        }
    }

    @Test
    void dataschemaChoosesTheMethodOfAnEventWithoutAVersion() throws Exception {
        var stock = new WithDataschemas();
        Listener listener = findOnly(stock);

        call(listener, event("counted", "urn:counted:2", "{'sku':'a','count':1,'quantity':2}"));
        call(listener, event("counted", "urn:counted:1", "{'sku':'a','count':1,'quantity':2}"));

        assertThat(stock.received).containsExactly(new CountedV2("a", 2), new Counted("a", 1));
    }

    @Test
    void instanceWithoutTheCodeRejectsAnUnknownDataschema() {
        ConsumerContract stored = ContractYaml.readListener(
                findOnly(new WithDataschemas()).declaration().text());

        assertThat(describe(stored.verdict(event("counted", "urn:counted:3", "{'sku':'a','count':1}"))))
                .contains("accepts only the dataschema urn:counted:1");
    }

    @Test
    void olderReleaseDoesNotReadAnEventOfANewDataschemaAsVersion1() {
        var receipt = new ImmutableReceipt(
                UUID.randomUUID(),
                "stock",
                "urn:a",
                "1",
                "counted",
                null,
                null,
                2,
                null,
                1,
                JsonValues.parse("{}"),
                Instant.EPOCH,
                false,
                1);
        var input = new Handler.Input(receipt, event("counted", "urn:counted:2", "{}"));

        assertThatExceptionOfType(NonRetryableEventException.class)
                .isThrownBy(() -> findOnly(new OnlyBody()).prepare(List.of(input)))
                .withMessageContaining("has no method for the dataschema");
    }

    static class DataschemaOfTwoVersions {
        @WebhookListener(
                id = "stock",
                type = "counted",
                versions = {"1", "2"},
                dataschema = "urn:counted")
        void on(Counted counted) {}
    }

    static class DataschemaOfAPattern {
        @WebhookListener(id = "stock", type = "counted", versions = "*", dataschema = "urn:counted")
        void on(Counted counted) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {DataschemaOfTwoVersions.class, DataschemaOfAPattern.class})
    void dataschemaNeedsExactlyOneVersion(Class<?> listener) {
        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(BeanUtils.instantiateClass(listener)))
                .withMessageContaining("Write one method for each dataschema");
    }

    static class Renamed {
        @WebhookListener(id = "stock", type = "removed", key = "sku")
        void a(Removed removed, JsonNode body) {}

        @WebhookListener(id = "stock", type = "counted", versions = "2", key = "sku", when = "/trial?!=true")
        void b(CountedV2 counted) {}

        @WebhookListener(id = "stock", type = "counted", key = "sku", when = "/test?!=true")
        void c(Counted counted) {}
    }

    @Test
    void renamedMethodsMakeNoNewRevision() {
        Declaration renamed = findOnly(new Renamed()).declaration();

        assertThat(renamed.hash()).isEqualTo(findOnly(new Stock()).declaration().hash());
        assertThat(renamed.originOf(renamed.contract().partFor(event("counted", "{'schemaVersion':2}"))))
                .endsWith("Renamed.b");
    }

    static class OnlyBody {
        @WebhookListener(id = "stock", type = "counted")
        void on(JsonNode body) {}
    }

    static class BodyAndSecondVersion extends OnlyBody {
        @WebhookListener(id = "stock", type = "counted", versions = "2")
        void on(CountedV2 counted) {}
    }

    @Test
    void eventForAMethodOfAnotherReleaseNeverReachesAnExistingMethod() {
        assertThatExceptionOfType(NonRetryableEventException.class)
                .isThrownBy(() -> call(findOnly(new OnlyBody()), event("counted", "{'schemaVersion':2}")))
                .withMessageContaining("accepts only schema version 1");
    }

    @Test
    void methodForAnotherTypeChangesTheSubscriptionButOneForAnotherVersionDoesNot() {
        String first = findOnly(new OnlyBody()).declaration().text();
        String withTypes = findOnly(new Stock()).declaration().text();

        assertThat(ContractYaml.selectSameEvents(
                        first,
                        findOnly(new BodyAndSecondVersion()).declaration().text()))
                .isTrue();
        assertThat(ContractYaml.selectSameEvents(first, withTypes)).isFalse();
        assertThat(ContractYaml.readRejectingAll(withTypes).types()).containsExactly("counted", "removed");
    }

    static class First {
        @WebhookListener(id = "stock", type = "stock.counted", key = "sku")
        void on(Counted counted) {}
    }

    static class SameVersion extends First {
        @WebhookListener(
                id = "stock",
                type = "stock.counted",
                versions = {"1", "2"},
                key = "sku")
        void on(CountedV2 counted) {}
    }

    static class AnyVersion extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "*", key = "sku")
        void on(CountedV2 counted) {}
    }

    static class TypePrefix extends First {
        @WebhookListener(id = "stock", type = "stock.*", key = "sku")
        void on(CountedV2 counted) {}
    }

    static class OtherCondition extends First {
        @WebhookListener(id = "stock", type = "stock.counted", when = "/test=true", key = "sku")
        void on(CountedV2 counted) {}
    }

    static class OnlyOneWhen extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", when = "/test=true", key = "sku")
        void on(CountedV2 counted) {}
    }

    static class OtherProducer extends First {
        @WebhookListener(id = "stock", from = "shop", type = "stock.counted", versions = "2", key = "sku")
        void on(CountedV2 counted) {}
    }

    static class NoKey extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2")
        void on(CountedV2 counted) {}
    }

    static class OtherOrder extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", key = "sku", order = EventOrder.LATEST)
        void on(CountedV2 counted) {}
    }

    static class OtherCount extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", key = "sku", orderBy = "quantity")
        void on(CountedV2 counted) {}
    }

    static class OtherTimeout extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", key = "sku", timeout = "1m")
        void on(CountedV2 counted) {}
    }

    static class OtherBackoff extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", key = "sku", backoff = "1m")
        void on(CountedV2 counted) {}
    }

    static class OtherResultVersion extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", key = "sku", resultVersion = "2")
        void on(CountedV2 counted) {}
    }

    static class OtherConcurrency extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", key = "sku", concurrency = "2")
        void on(CountedV2 counted) {}
    }

    static class OtherExceptions extends First {
        @WebhookListener(
                id = "stock",
                type = "stock.counted",
                versions = "2",
                key = "sku",
                noRetryFor = IllegalStateException.class)
        void on(CountedV2 counted) {}
    }

    static class Batch extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", key = "sku", batchSize = "10")
        void on(List<CountedV2> counted) {}
    }

    static class KeyNotInRecord extends First {
        @WebhookListener(id = "stock", type = "stock.counted", versions = "2", key = "sku")
        void on(Anonymous counted) {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SameVersion    | [stock.counted] in versions [1, 2]
            AnyVersion     | some event matches both
            TypePrefix     | some event matches both
            OtherCondition | a different when or dataschema is not enough
            OnlyOneWhen    | when is missing for [stock.counted] in versions [1]
            OtherProducer  | but differ in from
            NoKey          | but differ in key
            OtherOrder     | but differ in order
            OtherCount     | but differ in orderBy
            OtherTimeout   | but differ in timeout
            OtherBackoff   | but differ in backoff
            OtherResultVersion | but differ in resultVersion
            OtherConcurrency | but differ in concurrency
            OtherExceptions | but differ in noRetryFor
            Batch          | but differ in batchSize
            KeyNotInRecord | only one of them has a record with the key sku
            """)
    void overlapOrDifferenceFailsStartupAndNamesBothMethods(String name, String message) throws Exception {
        Class<?> type = Class.forName(getClass().getName() + "$" + name);
        Object bean = BeanUtils.instantiateClass(type);
        String parameter = type.getDeclaredMethods()[0].getParameterTypes()[0].getSimpleName();

        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(bean))
                .withMessageContainingAll(name + ".on(Counted)", name + ".on(" + parameter + ")", message);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            *.acacia, *.basil,          false
            2025-*,   2026-*,           false
            2025-*,   *.basil,          true
            2025-*,   2025-03-*,        true
            *.basil,  2025-03-31.basil, true
            *.basil,  2,                false
            1*,       12,               true
            """)
    void patternsOverlapIfSomeVersionMatchesBoth(String one, String other, boolean overlap) {
        List<AcceptedVersion> versions = AcceptedVersion.fromNames(List.of(one, other));

        assertThat(versions.get(0).overlaps(versions.get(1))).isEqualTo(overlap);
        assertThat(versions.get(1).overlaps(versions.get(0))).isEqualTo(overlap);
    }

    static class TwoIds extends First {
        @WebhookListener(id = "stock-v2", type = "stock.counted", versions = "2")
        void on(CountedV2 counted) {}

        @WebhookListener(id = "stock", type = "stock.removed", key = "sku")
        void remove(Removed removed) {}

        @WebhookListener(id = "stock-v2", type = "stock.removed")
        void removeToo(Removed removed) {}

        @WebhookListener(id = "archive", type = "stock.counted", versions = "*")
        void archive(Removed any) {}
    }

    @Test
    void differentIdsThatSplitTheVersionsOfATypeAreLogged(CapturedOutput log) {
        find(new TwoIds());

        assertThat(log)
                .containsOnlyOnce("One consumer needs one id")
                .contains("The listeners stock and stock-v2 ", "Dismiss those before you merge");
    }

    private static void call(Listener listener, ValidEvent event) throws Exception {
        listener.prepare(List.of(new Handler.Input(TestReceipts.of("stock", Map.of()), event)))
                .run();
    }

    private static ValidEvent event(String type, String data) {
        return event(type, null, data);
    }

    private static ValidEvent event(String type, @Nullable String dataschema, String data) {
        JsonNode json = JsonValues.parse(data.replace('\'', '"'));
        return new EventBuilder()
                .type(type)
                .dataschema(dataschema)
                .json(json)
                .schemaVersion(json.get("schemaVersion"))
                .build();
    }

    private static Listener findOnly(Object bean) {
        List<Listener> listeners = find(bean);
        assertThat(listeners).hasSize(1);
        return listeners.get(0);
    }

    private static List<Listener> find(Object bean) {
        var application = new GenericApplicationContext();
        application.getBeanFactory().registerSingleton("bean", bean);
        application.refresh();
        return new ListenerRegistry(new Host(application), TestProducers.of("shop.tokens=" + "a".repeat(64)))
                .handlers();
    }
}
