package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.ledger.ImmutableReceipt;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import dev.eventreceipts.test.TestReceipts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.OverridingClassLoader;
import org.springframework.samples.petclinic.Visits;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Transactional;
import tools.jackson.databind.JsonNode;

/** How annotated methods become contracts, and which mistakes make startup fail. */
@SuppressWarnings("unused") // The listeners are found by their annotations.
class ListenerRegistryTests {

    private static final ProducerRegistry PRODUCERS =
            TestProducers.of("stripe.secrets=whsec_made-up-for-this-test", "github.secrets=made-up-for-this-test");

    record Invoice(String id, long amountPaid, @Nullable String number) {}

    static class Books {

        private final List<Object> received = new ArrayList<>();

        @WebhookListener(
                id = "book",
                from = "stripe",
                type = "invoice.paid",
                versions = "*.clover",
                when = "/livemode=true")
        void book(Invoice invoice, Receipt receipt) {
            received.addAll(List.of(invoice, receipt.projection().toString()));
        }
    }

    @Test
    void listenerIsFoundInEveryPackage() {
        assertThat(find(new Visits()).handlers()).extracting(Listener::name).containsExactly("pay-visits");
    }

    static class Ledger implements Runnable {

        @WebhookListener(id = "ledger", from = "stripe", type = "invoice.paid", versions = "*")
        void book(Invoice invoice) {}

        @Override
        public void run() {}

        /** The class loader of {@link #listenerThatReflectionCannotSeeFailsStartup} lacks this parameter's class. */
        void print(Visits visits) {}
    }

    static class BeansByInterface {

        @Bean
        Runnable ledger() {
            return new Ledger();
        }

        @Bean
        @Lazy
        Runnable unreachable() {
            throw new IllegalStateException("A bean that is marked as lazy must not be created");
        }
    }

    @Test
    void listenerBehindAnInterfaceIsFoundWithLazyInitialization() {
        var application = new AnnotationConfigApplicationContext();
        application.register(BeansByInterface.class);
        application.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
        application.refresh();

        assertThat(new ListenerRegistry(new Host(application), PRODUCERS).handlers())
                .extracting(Listener::name)
                .containsExactly("ledger");
    }

    static class UnreachableClient {

        @Bean
        Runnable client() {
            throw new IllegalStateException("no credentials");
        }
    }

    @Test
    void lazyBeanThatCannotBeCreatedIsNamedWithTheFix() {
        var application = new AnnotationConfigApplicationContext();
        application.register(UnreachableClient.class);
        application.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
        application.refresh();

        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> new ListenerRegistry(new Host(application), PRODUCERS))
                .withMessageContainingAll("bean client", "no credentials", "@Lazy");
    }

    @Test
    void listenerThatReflectionCannotSeeFailsStartup() throws ReflectiveOperationException {
        var loader = new OverridingClassLoader(new FilteredClassLoader(Visits.class)) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.equals(Ledger.class.getName());
            }
        };
        Object bean = BeanUtils.instantiateClass(loader.loadClass(Ledger.class.getName()));

        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(bean))
                .withMessageContainingAll("ListenerRegistryTests$Ledger cannot be read", "Visits");
    }

    @Test
    void annotationAndRecordAreTheContract() {
        var declaration = find(new Books()).declarations().get(0);

        assertThat(declaration.origin()).endsWith("ListenerRegistryTests$Books.book");
        assertThat(declaration.text()).isEqualTo("""
                id: book
                from:
                  - stripe
                types:
                  - invoice.paid
                when:
                  - /livemode=true
                result-version: 1
                accepts:
                  - version: 0
                    name: '*.clover'
                reads:
                  - field: id
                    type: string
                    pointer: /data/object/id
                  - field: amountPaid
                    type: integer
                    pointer: /data/object/amount_paid
                  - field: number
                    type: string
                    pointer: /data/object/number
                    default: null
                deliver-to: book
                """);
    }

    @Test
    void eventIsProjectedByTheRecordThatIsDeployedAtItsDelivery() throws Exception {
        Books books = new Books();

        deliver(books, "2025-09-30.clover", true, "\"id\":\"in_1\",\"amount_paid\":5");

        assertThat(books.received).containsExactly(new Invoice("in_1", 5, null), """
                {"id":"in_1","amountPaid":5,"number":null}""");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2025-09-30.clover | true  | book reads /data/object/amount_paid, which is absent and has no default.
            2025-03-31.basil  | true  | book accepts only schema version *.clover. To accept "2025-03-31.basil", add that version to its contract file, or a method for that version to its listener. In accepts, write it as the name of an unused version number.
            2025-09-30.clover | false | book now handles only events with /livemode=true
            """)
    void eventThatNoLongerFitsFailsAtItsAttempt(String version, boolean isLive, String reason) {
        assertThatExceptionOfType(NonRetryableEventException.class)
                .isThrownBy(() -> deliver(new Books(), version, isLive, "\"id\":\"in_1\""))
                .withMessage(reason);
    }

    /** The receipt is from a time when the listener read another field. */
    private static void deliver(Books books, String version, boolean isLive, String members) throws Exception {
        var body = JsonValues.parse("{\"livemode\":%s,\"data\":{\"object\":{%s}}}".formatted(isLive, members));
        var named = JsonValues.parse('"' + version + '"');
        var event = new EventBuilder()
                .id("evt_1")
                .type("invoice.paid")
                .json(body)
                .schemaVersion(named)
                .build();
        Receipt old = TestReceipts.of("book", Map.of("total", 1));
        var receipt = new ImmutableReceipt(
                old.id(),
                "book",
                "urn:a",
                "evt_1",
                "a",
                null,
                "stripe",
                1,
                null,
                1,
                old.projection(),
                old.recordedAt(),
                false,
                1);
        find(books)
                .handlers()
                .get(0)
                .prepare(List.of(new Handler.Input(receipt, event)))
                .run();
    }

    record Line(String sku) {}

    abstract static class Lines<T> {
        final List<Object> received = new ArrayList<>();

        @WebhookListener(id = "batch", from = "github", type = "a", batchSize = "10")
        void batch(List<? extends T> lines, List<Receipt> receipts, List<JsonNode> bodies) {
            received.add(
                    List.of(lines, receipts.stream().map(Receipt::projection).toList(), bodies)
                            .toString());
        }

        @WebhookListener(id = "data", from = "github", type = "b")
        void data(List<T> lines) {
            received.add(lines);
        }
    }

    @Test
    void listIsABatchOnlyWithABatchSize() throws Exception {
        var bean = new Lines<Line>() {};
        List<Listener> listeners = find(bean).handlers();

        listeners
                .get(0)
                .prepare(List.of(input("a", "{\"sku\":\"x\",\"n\":1}"), input("a", "{\"sku\":\"y\"}")))
                .run();
        listeners.get(1).prepare(List.of(input("b", "[{\"sku\":\"z\"}]"))).run();

        assertThat(bean.received)
                .containsExactly(
                        "[[Line[sku=x], Line[sku=y]], [{\"sku\":\"x\"}, {\"sku\":\"y\"}], [{\"sku\":\"x\",\"n\":1}, {\"sku\":\"y\"}]]",
                        List.of(new Line("z")));
    }

    private static Handler.Input input(String type, String data) {
        Receipt any = TestReceipts.of("a", Map.of());
        return new Handler.Input(
                new ImmutableReceipt(
                        any.id(),
                        "a",
                        "urn:a",
                        "1",
                        "a",
                        null,
                        "github",
                        1,
                        null,
                        1,
                        any.projection(),
                        any.recordedAt(),
                        false,
                        1),
                new EventBuilder().type(type).json(JsonValues.parse(data)).build());
    }

    static class Twice {
        @WebhookListener(id = "a", from = "github", type = "a")
        void first() {}

        @WebhookListener(id = "a", from = "github", type = "a")
        void second() {}
    }

    static class TwoStyles {
        @WebhookListener(
                id = "a",
                from = {"stripe", "github"},
                type = "a",
                versions = "*")
        void listen(Invoice invoice) {}
    }

    static class UnknownProducer {
        @WebhookListener(id = "a", from = "strip", type = "a")
        void listen() {}
    }

    static class NoVersions {
        @WebhookListener(id = "a", from = "stripe", type = "a")
        void listen() {}
    }

    static class Private {
        @WebhookListener(id = "a", from = "github", type = "a")
        private void listen() {}
    }

    static class Later {
        @WebhookListener(id = "a", from = "github", type = "a")
        CompletableFuture<Void> listen() {
            return new CompletableFuture<>();
        }
    }

    static class OtherParameter {
        @WebhookListener(id = "a", from = "github", type = "a")
        void listen(Date date) {}
    }

    record Job(Runnable task) {}

    static class OtherComponent {
        @WebhookListener(id = "a", from = "github", type = "a")
        void listen(Job job) {}
    }

    static class AnyProducer {
        @WebhookListener(id = "a", type = "a", versions = "*")
        void listen(Invoice invoice) {}
    }

    static class Contradiction {
        @WebhookListener(
                id = "a",
                from = "github",
                type = "a",
                when = {"/action=opened", "/action=closed"})
        void on() {}
    }

    static class NoCondition {
        @WebhookListener(id = "a", from = "github", type = "a", when = "/livemode")
        void listen() {}
    }

    static class NoKey {
        @WebhookListener(id = "a", from = "github", type = "a", order = EventOrder.STRICT)
        void listen() {}
    }

    static class ScopeWithoutKey {
        @WebhookListener(id = "a", from = "github", type = "a", keyScope = "all")
        void listen() {}
    }

    static class UnknownScope {
        @WebhookListener(id = "a", from = "github", type = "a", key = "id", keyScope = "any")
        void listen() {}
    }

    static class LatestInAllSources {
        @WebhookListener(id = "a", from = "github", type = "a", key = "id", keyScope = "all", order = EventOrder.LATEST)
        void listen() {}
    }

    static class UnknownKey {
        @WebhookListener(id = "a", from = "github", type = "a", key = "customerId")
        void listen(Invoice invoice) {}
    }

    static class UnknownCount {
        @WebhookListener(id = "a", from = "github", type = "a", key = "id", orderBy = "revision")
        void listen(Invoice invoice) {}
    }

    static class BatchWithoutList {
        @WebhookListener(id = "a", from = "github", type = "a", batchSize = "10")
        void listen(Invoice invoice) {}
    }

    static class BatchWithOneReceipt {
        @WebhookListener(id = "a", from = "github", type = "a", batchSize = "10")
        void listen(List<Invoice> invoices, Receipt receipt) {}
    }

    static class BatchWithoutParameters {
        @WebhookListener(id = "a", from = "github", type = "a", batchSize = "10")
        void listen() {}
    }

    static class LargeBatch {
        @WebhookListener(id = "a", from = "github", type = "a", batchSize = "201")
        void listen(List<Invoice> invoices) {}
    }

    static class ListsWithoutBatch {
        @WebhookListener(id = "a", from = "github", type = "a", timeout = "1m")
        void listen(List<Invoice> invoices, List<Receipt> receipts) {}
    }

    static class EmptyBatch {
        @WebhookListener(id = "a", from = "github", type = "a", batchSize = "#{''}")
        void listen(List<Invoice> invoices) {}
    }

    static class LongTimeout {
        @WebhookListener(id = "a", from = "github", type = "a", timeout = "99999d")
        void listen() {}
    }

    static class ShortTimeout {
        @WebhookListener(id = "a", from = "github", type = "a", timeout = "30")
        void listen() {}
    }

    static class ShortBackoff {
        @WebhookListener(
                id = "a",
                from = "github",
                type = "a",
                backoff = {"1s", "999ms"})
        void on() {}
    }

    static class LongBackoff {
        @WebhookListener(id = "a", from = "github", type = "a", backoff = "25h")
        void on() {}
    }

    static class NoResultVersion {
        @WebhookListener(id = "a", from = "github", type = "a", resultVersion = "0")
        void on() {}
    }

    static class NoConcurrency {
        @WebhookListener(id = "a", from = "github", type = "a", concurrency = "many")
        void listen() {}
    }

    static class StrictCount {
        @WebhookListener(
                id = "a",
                from = "github",
                type = "a",
                key = "id",
                order = EventOrder.STRICT,
                orderBy = "amountPaid")
        void listen(Invoice invoice) {}
    }

    static class OncePattern {
        @WebhookListener(
                id = "a",
                from = "github",
                type = "a.*",
                key = {"id", "amountPaid"},
                order = EventOrder.ONCE)
        void listen(Invoice invoice) {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            Twice           | have the same id, a, and some event matches both
            UnknownProducer | there is no producer strip. Set event-receipts.producers.strip.secrets
            NoVersions      | as in versions = "*.<release>"
            Private         | Remove that modifier
            Later           | it returns before its work is done
            OtherParameter  | it has a parameter of the type java.util.Date. Use a record
            OtherComponent  | Jackson cannot create a java.lang.Runnable. Give it
            AnyProducer     | from is missing, and each of the producers
            TwoStyles       | write their payloads in different styles. Name only producers of one style
            Contradiction   | misconfigured: when has both /action=opened and /action=closed
            NoCondition     | when = "/livemode" must compare a JSON Pointer or an attribute with a value
            NoKey           | order and orderBy need a key
            ScopeWithoutKey | keyScope needs a key
            UnknownScope    | keyScope must be "source" or "all"
            LatestInAllSources | keyScope cannot be all in the mode latest
            UnknownKey      | must be subject, the name of an extension, or one of the fields that the consumer reads
            UnknownCount    | orderBy must be the extension sequence, or one of the fields that the consumer reads: [id, amountPaid, number]
            StrictCount     | orderBy cannot be combined with strict
            OncePattern     | must not have a pattern in the mode once
            BatchWithoutList       | Make each parameter a List
            BatchWithOneReceipt    | Make each parameter a List
            BatchWithoutParameters | Make each parameter a List
            LargeBatch             | batchSize = "201" must be a number from 1 to 200
            ListsWithoutBatch      | but has no batchSize
            ShortTimeout           | timeout = "30" must be a duration from 100ms to 1d
            LongTimeout            | timeout = "99999d" must be a duration from 100ms to 1d
            EmptyBatch             | its batchSize resolves to nothing
            ShortBackoff           | backoff = "999ms" must be a duration from 1s to 1d
            LongBackoff            | backoff = "25h" must be a duration from 1s to 1d
            NoResultVersion        | resultVersion = "0" must be a number from 1
            NoConcurrency          | concurrency = "many" must be a number from 1 to 1000
            """)
    void misconfiguredListenerFailsStartupWithItsNameAndTheFix(String name, String message) throws Exception {
        Class<?> type = Class.forName(getClass().getName() + "$" + name);
        Object bean = type.getDeclaredConstructor().newInstance();

        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(bean))
                .withMessageContainingAll(type.getName() + ".", message);
    }

    static class SeveralMistakes {
        record Change(String id, Instant changedAt) {}

        @WebhookListener(id = "a", from = "github", type = "a", key = "id", orderBy = "changedAt")
        void byTime(Change change) {}

        @Async
        @WebhookListener(id = "b", from = "github", type = "a")
        void later() {}

        @Transactional(readOnly = true)
        @WebhookListener(id = "c", from = "github", type = "a")
        void reading() {}
    }

    @Test
    void allInvalidListenersAreReportedInOneStartup() {
        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(new SeveralMistakes()))
                .withMessageContainingAll(
                        "byTime is misconfigured: orderBy must name an integer",
                        "later is misconfigured: @Async",
                        "reading is misconfigured");
    }

    static class BySubject {
        @WebhookListener(
                id = "ordered",
                from = {"github", "acme"},
                type = "a",
                key = "subject")
        void on() {}
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void startupWarnsOfOrderingByASubjectThatTheProviderLacks(CapturedOutput log) {
        find(
                new BySubject(),
                TestProducers.of(
                        "github.secrets=made-up-for-this-test",
                        "acme.tokens=" + "a".repeat(64),
                        "acme.webhook.id={/id}"));

        assertThat(log).containsOnlyOnce("ordered orders by subject").contains("the definition of acme has no subject");
    }

    static class AmbiguousSubject {
        record Ticket(long number, String subject) {}

        @WebhookListener(id = "tickets", from = "github", type = "a", key = "subject", order = EventOrder.ONCE)
        void on(Ticket ticket) {}
    }

    static class RenamedSubject {
        record Ticket(long number, @JsonProperty("subject") String title) {}

        @WebhookListener(id = "by-subject", from = "github", type = "a", key = "subject", order = EventOrder.ONCE)
        void bySubject(Ticket ticket) {}

        @WebhookListener(id = "by-title", from = "github", type = "a", key = "title")
        void byTitle(Ticket ticket) {}
    }

    @Test
    void keySubjectFailsStartupUntilTheComponentOfThatNameIsRenamed() {
        ValidEvent event = EventBuilder.order()
                .type("a")
                .subject("ticket-7")
                .json(JsonValues.parse("{\"number\": 7, \"subject\": \"Help\"}"))
                .build();

        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(new AmbiguousSubject()))
                .withMessageContainingAll(
                        "on is misconfigured: key is ambiguous", "@JsonProperty(\"subject\") String title")
                .withMessageNotContaining("pointer");

        assertThat(find(new RenamedSubject()).declarations())
                .map(declared -> declared.contract().id() + ": "
                        + declared.contract().findKey(event).orElseThrow())
                .containsExactlyInAnyOrder("by-subject: ticket-7", "by-title: Help");
    }

    private static ListenerRegistry find(Object bean) {
        return find(bean, PRODUCERS);
    }

    private static ListenerRegistry find(Object bean, ProducerRegistry producers) {
        var application = new GenericApplicationContext();
        application.getBeanFactory().registerSingleton("bean", bean);
        application.refresh();
        return new ListenerRegistry(new Host(application), producers);
    }
}
