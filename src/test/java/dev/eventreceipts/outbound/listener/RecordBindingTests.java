package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.At;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractPart;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.provider.PayloadStyle;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.support.host.Host;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.Assert;

/** An event is accepted if the listener's record can be built from it without guessing. */
class RecordBindingTests {

    private static final PayloadStyle STRIPE =
            new PayloadStyle("/data/object", PayloadStyle.Names.SNAKE_CASE, PayloadStyle.Unit.SECONDS);

    record Invoice(String id, long amountPaid, @Nullable String number, Optional<Instant> paidAt) {}

    @Test
    void recordIsReadFromTheProvidersObjectByItsNamesAndUnits() {
        Verdict.Accepted accepted = accept(Invoice.class, """
                {"id":"in_1","amount_paid":1200,"number":"A-1","paid_at":1767225600,"other":1}""");

        assertThat(accepted.value())
                .isEqualTo(new Invoice("in_1", 1200, "A-1", Optional.of(Instant.parse("2026-01-01T00:00:00Z"))));
        assertThat(accepted.projection()).isEqualTo("""
                {"id":"in_1","amountPaid":1200,"number":"A-1","paidAt":1767225600}""");
    }

    @Test
    void nullableAndOptionalComponentsMayBeAbsentOrNull() {
        Invoice expected = new Invoice("in_1", 0, null, Optional.empty());

        assertThat(accept(Invoice.class, "{\"id\":\"in_1\",\"amount_paid\":0}").value())
                .isEqualTo(expected);
        String withNulls = """
                {"id":"in_1","amount_paid":0,"number":null,"paid_at":null}""";
        assertThat(accept(Invoice.class, withNulls).value()).isEqualTo(expected);
    }

    @Test
    void rejectionNamesEachFieldAndItsPlace() {
        assertThat(rejection(Invoice.class, "{\"id\":1}")).isEqualTo("""
                invalid-data-id: shop reads /data/object/id, which must be a string.
                missing-data-amountPaid: shop reads /data/object/amount_paid, which is absent and has no default.""");
    }

    record Basics(long count, Payment payment, List<Long> numbers) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"count":null,"payment":{"amount":1},"numbers":[]}    | count, which must be an integer
            {"count":1,"payment":{"amount":null},"numbers":[]}    | payment/amount, which must be a value other than null
            {"count":1,"payment":{"amount":1},"numbers":[1,null]} | numbers/1, which must be a value other than null
            """)
    void rejectedNullNamesTheAnnotation(String json, String problem) {
        assertThat(rejection(Basics.class, json))
                .endsWith(
                        problem
                                + ". To accept null, annotate its type with org.jspecify.annotations.Nullable, as in @Nullable Long (in Kotlin, Long?).");
    }

    @Test
    void annotationIsNotAdvisedForTheParameterItself() {
        assertThat(rejection(Map.class, "null")).doesNotContain("@Nullable");
    }

    enum Status {
        PAID,
        PAST_DUE,
        @JsonProperty("void")
        CANCELLED
    }

    record Values(
            @Nullable Integer count,
            @Nullable Long total,
            @Nullable Double share,
            @Nullable BigDecimal price,
            @Nullable Boolean live,
            @Nullable String text,
            @Nullable UUID key,
            @Nullable URI link,
            @Nullable LocalDate day,
            @Nullable Instant time,
            @Nullable Status status,
            @Nullable List<Integer> list,
            @Nullable Set<String> set,
            @Nullable Map<String, Long> map) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            count  | 12.0                                   | 12
            count  | -2147483648                            | -2147483648
            total  | 2147483648                             | 2147483648
            share  | 0.1                                    | 0.1
            price  | 12.10                                  | 12.10
            key    | "0B0E7F2A-0000-4000-8000-00000000000a" | 0b0e7f2a-0000-4000-8000-00000000000a
            link   | "https://a.example/b"                  | https://a.example/b
            day    | "2026-02-28"                           | 2026-02-28
            time   | "2026-01-01T01:00:00+01:00"            | 2026-01-01T00:00:00Z
            time   | "2026-01-16 05:56:22 UTC"              | 2026-01-16T05:56:22Z
            time   | "2026-01-16 07:56:22 +0200"            | 2026-01-16T05:56:22Z
            time   | "2026-01-16T06:56:22.250+0100"         | 2026-01-16T05:56:22.250Z
            time   | "2026-01-16 05:56:22.25+00"            | 2026-01-16T05:56:22.250Z
            time   | 1767225600.25                          | 2026-01-01T00:00:00.250Z
            status | "past_due"                             | PAST_DUE
            status | "PAID"                                 | PAID
            status | "void"                                 | CANCELLED
            list   | [1,2,1]                                | [1, 2, 1]
            set    | ["b","a","b"]                          | [a, b]
            map    | {"Some Key":1}                         | {Some Key=1}
            """)
    void valueIsReadExactly(String field, String json, String expected) {
        Object value =
                accept(Values.class, "{\"%s\":%s}".formatted(field, json)).value();

        assertThat(value).asString().contains(field + "=" + expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            count  | "12"                  | an integer or null. To read a number from text, annotate the property with @JsonFormat(shape = STRING)
            count  | 12.5                  | an integer or null
            count  | 2147483648            | a valid Integer
            total  | 9223372036854775808   | a valid Long
            total  | 1e999999999           | a value without numbers of more than 1,000 digits
            share  | 1e400                 | a valid Double
            price  | "12.10"               | a number or null. To read a number from text, annotate the property with @JsonFormat(shape = STRING)
            price  | 1e-999999999          | a value without numbers of more than 1,000 digits
            live   | "true"                | a boolean or null
            live   | 1                     | a boolean or null
            text   | 12                    | a string or null
            text   | "a\\u0000"            | a value without NUL and lone surrogates
            key    | "1-2-3-4-5"           | a valid UUID
            link   | "a b"                 | a valid URI
            day    | "2026-02-30"          | a valid LocalDate
            day    | 20000                 | a valid LocalDate
            day    | ""                    | a valid LocalDate
            status | 0                     | a string or null
            status | "0"                   | a valid Status
            set    | [1]                   | a valid String
            time   | "2026-01-01T00:00:00" | a valid Instant
            time   | "2026-01-01 00:00:00 CST" | a valid Instant
            time   | "1767225600"          | a valid Instant
            time   | 1767225600000         | a time up to the year 9999. If the number is in milliseconds, annotate it with @JsonFormat(shape = NUMBER, without = READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
            status | "open"                | a valid Status
            status | "Paid"                | a valid Status
            list   | 1                     | an array or null
            map    | {"a":"1"}             | a valid Long. To read a number from text, annotate the property with @JsonFormat(shape = STRING)
            """)
    void nothingIsGuessed(String field, String json, String expectation) {
        assertThat(rejection(Values.class, "{\"%s\":%s}".formatted(field, json)))
                .startsWith("invalid-data-" + field + ": ")
                .endsWith("which must be " + expectation + ".");
    }

    @Test
    void numberIsNoTimeUnlessTheProviderNamesItsUnit() {
        assertThat(verdict(Values.class, PayloadStyle.PLAIN, "{\"time\":1767225600}"))
                .isInstanceOf(Verdict.Rejected.class);
        var milliseconds = new PayloadStyle("", PayloadStyle.Names.PASCAL_CASE, PayloadStyle.Unit.MILLISECONDS);
        var accepted = (Verdict.Accepted) verdict(Values.class, milliseconds, "{\"Time\":1767225600001}");
        assertThat(accepted.value()).asString().contains("time=2026-01-01T00:00:00.001Z");
    }

    record Page<T>(List<T> data) {}

    record Line(long amount, @JsonProperty("desc") @Nullable String description) {}

    record Order(Page<Line> lines) {}

    /** Otherwise a change in what nobody reads would make a retry an identity conflict. */
    @Test
    void projectionOfNestedRecordsHasOnlyWhatTheyRead() {
        Verdict.Accepted accepted = accept(Order.class, """
                {"lines":{"url":"\\u0000","data":[{"amount":1,"desc":"a","tax":2},{"amount":3}]}}""");

        assertThat(accepted.value()).isEqualTo(new Order(new Page<>(List.of(new Line(1, "a"), new Line(3, null)))));
        assertThat(accepted.projection()).isEqualTo("""
                {"lines":{"data":[{"amount":1,"description":"a"},{"amount":3}]}}""");
    }

    record Item(
            @Nullable String description,
            Optional<Long> quantity,
            @Nullable List<Item> parts,
            @Nullable Map<String, Item> variants) {}

    @ParameterizedTest
    @ValueSource(strings = {"{\"parts\":[{},{}]}", "{\"parts\":[{\"parts\":[{}]}]}", "{\"variants\":{\"a\":{}}}"})
    void absentPropertiesOfNestedRecordsDoNotEnlargeTheProjection(String item) {
        assertThat(accept(Item.class, "{\"parts\":[" + item + "]}").projection())
                .isEqualTo("""
                        {"description":null,"quantity":null,"parts":[%s],"variants":null}""".formatted(item));
    }

    /** Otherwise a retry that omits its nulls would be an identity conflict. */
    @Test
    void nestedNullHasTheSameProjectionAsAnAbsentValue() {
        assertThat(accept(Item.class, "{\"parts\":[{\"description\":null}]}").projection())
                .isEqualTo(accept(Item.class, "{\"parts\":[{}]}").projection());
    }

    record Noted(@At("/data/object/note") String note) {}

    record Notes(@Nullable List<Noted> list, @Nullable Map<String, Noted> map) {}

    record Buyer(String id) {}

    record Bought(@At("/data/object/buyer") Buyer buyer) {}

    record Purchase(List<Bought> lines) {}

    @Test
    void onlyWhatACopySelectsCounts() {
        String data = """
                {"buyer":{"id":"b","unread":"%s"},"lines":[%s{}]}""".formatted("x".repeat(2_000), "{},".repeat(49));

        assertThat(accept(Purchase.class, data).value())
                .isEqualTo(new Purchase(Collections.nCopies(50, new Bought(new Buyer("b")))));
    }

    @Test
    void valueIsCopiedIntoItemsOnlyWhileTheCopiesAreInProportionToTheData() {
        String list = "\"list\":[" + "{},".repeat(999) + "{}]}";
        String map = IntStream.range(0, 1_000)
                .mapToObj("\"%d\":{}"::formatted)
                .collect(Collectors.joining(",", "\"map\":{", "}}"));
        String longNote = "{\"note\":\"" + "x".repeat(2_000) + "\",";

        assertThat(accept(Notes.class, "{\"note\":\"short\"," + list).value())
                .isEqualTo(new Notes(Collections.nCopies(1_000, new Noted("short")), null));
        for (String items : List.of(list, map)) {
            assertThat(verdict(Notes.class, STRIPE, body(longNote + items)).getClass())
                    .isEqualTo(Verdict.Rejected.class);
            assertThat(rejection(Notes.class, longNote + items))
                    .contains("shop reads /data/object/note, which is copied into so many items", "Move the component");
        }
    }

    @Test
    void rejectionOfANestedFieldNamesItsPathAndItsPlace() {
        assertThat(rejection(Order.class, "{\"lines\":{\"data\":[{\"amount\":1},{}]}}"))
                .isEqualTo("""
                missing-data-lines.data.amount: shop reads /data/object/lines/data/1/amount, which is absent and has no default.""");
    }

    record Envelope(@At("/livemode") boolean live) {}

    record Subscription(
            @At({"/data/object/items/0/end", "/data/object/end"})
            long end,

            Envelope envelope) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "items":[{"end":2}],"end":1    | 2
            "end":1                        | 1
            "items":[{"end":null}],"end":1 | 1
            """)
    void firstPlaceWithAValueCountsAndPointsIntoTheWholeBody(String members, long end) {
        assertThat(accept(Subscription.class, "{\"envelope\":{}," + members + "}")
                        .value())
                .isEqualTo(new Subscription(end, new Envelope(true)));
    }

    record Payment(long amount, @Nullable String note) {
        Payment {
            Assert.isTrue(amount > 0, "amount must be positive");
        }
    }

    @Test
    void constructorsChecksArePartOfTheContract() {
        assertThat(accept(Payment.class, "{\"amount\":1}").value()).isEqualTo(new Payment(1, null));
        assertThat(rejection(Payment.class, "{\"amount\":0}")).isEqualTo("""
                invalid-data-Payment: shop reads /data/object, which the constructor of Payment rejects: amount must be positive.""");
    }

    enum Kind {
        CARD,
        @JsonEnumDefaultValue
        OTHER
    }

    record Tree(
            Kind kind,
            List<@Nullable Tree> children,
            @Nullable Map<String, Object> any) {}

    @Test
    void recordMayContainItselfNullItemsAndAnyJson() {
        String json = """
                {"kind":"card","children":[null,{"kind":"new","children":[]}],"any":{"a":null,"b":["c"]}}""";

        assertThat(accept(Tree.class, json).value())
                .hasToString(
                        "Tree[kind=CARD, children=[null, Tree[kind=OTHER, children=[], any=null]], any={a=null, b=[c]}]");
    }

    record Meta(@Nullable String orderId) {}

    record NamedMeta(@JsonProperty("orderId") @Nullable String orderId) {}

    record WithMetadata(Meta metadata) {}

    record WithNamedMetadata(NamedMeta metadata) {}

    record WithMap(Map<String, String> metadata) {}

    /** The keys of Stripe's metadata are the user's own, so they need not be in snake case. */
    @Test
    void keyOfMetadataInCamelCaseIsReadWithItsJsonNameOrInAMap() {
        String object = """
                {"metadata":{"orderId":"o-2"}}""";

        assertThat(rejection(WithMetadata.class, object))
                .contains("/data/object/metadata/orderId", "@JsonProperty(\"orderId\")");
        assertThat(accept(WithNamedMetadata.class, object).value())
                .isEqualTo(new WithNamedMetadata(new NamedMeta("o-2")));
        assertThat(accept(WithMap.class, object).value()).isEqualTo(new WithMap(Map.of("orderId", "o-2")));
    }

    record WithInterface(Optional<List<Runnable>> tasks) {}

    record WithName(@At("data.id") String id) {}

    @Test
    void componentThatCannotBeReadIsNamedWithTheFix() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> verdict(WithInterface.class, STRIPE, "{}"))
                .withMessageStartingWith("Jackson cannot create a java.lang.Runnable. Give it");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> verdict(WithName.class, STRIPE, "{}"))
                .withMessageStartingWith("@At on WithName.id must have JSON Pointers");
    }

    record Basket(List<Payment> payments) {
        Basket {
            Assert.notEmpty(payments, "a basket needs a payment");
        }
    }

    @Test
    void recordWithACompactConstructorKeepsItsTypeArguments() {
        assertThat(accept(Basket.class, "{\"payments\":[{\"amount\":1}]}").value())
                .isEqualTo(new Basket(List.of(new Payment(1, null))));
    }

    record Priced(long amount) {
        static final long LIMIT = Long.parseLong("no number");
    }

    @Test
    void recordWhoseClassCannotBeInitialisedIsNamedAtTheStart() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> verdict(Priced.class, STRIPE, body("{\"amount\":1}")))
                .withMessageContainingAll("the static initialization of Priced fails", "NumberFormatException");
    }

    private static Verdict.Accepted accept(Class<?> type, String object) {
        Verdict verdict = verdict(type, STRIPE, body(object));
        assertThat(verdict).isInstanceOf(Verdict.Accepted.class);
        return (Verdict.Accepted) verdict;
    }

    private static String rejection(Class<?> type, String object) {
        return ((Verdict.Rejected) verdict(type, STRIPE, body(object)))
                .violations().stream()
                        .map(violation -> violation.code() + ": " + violation.detail())
                        .collect(Collectors.joining("\n"));
    }

    static String body(String object) {
        return "{\"livemode\":true,\"data\":{\"object\":" + object + "}}";
    }

    static Verdict verdict(Class<?> type, PayloadStyle style, String body) {
        var application = new GenericApplicationContext();
        application.refresh();
        var binding = new JacksonBinding("shop", RecordBindingTests.class, type, style, new Host(application));
        List<AcceptedVersion> versions = AcceptedVersion.fromNames(List.of("1"));
        var part = new ContractPart(
                List.of("*"), List.of(), versions, binding.fields(List.of(), List.of(), ""), binding, false);
        var contract = new ConsumerContract("shop", List.of(), 1, null, null, List.of(part));
        return contract.verdict(new EventBuilder()
                .json(JsonValues.parse(body))
                .schemaVersion(JsonValues.parse("1"))
                .build());
    }
}
