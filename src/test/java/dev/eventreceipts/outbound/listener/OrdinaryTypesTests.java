package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.eventreceipts.At;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.test.TestReceipts;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.mock.http.MockHttpInputMessage;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** A listener gets what a {@code @RequestBody} parameter of the same application would. */
@SuppressWarnings("unused") // Jackson and the receiver use reflection.
class OrdinaryTypesTests {

    private static final String SECRET = "whsec_" + "made".repeat(8);

    private static final JsonMapper APPLICATION_MAPPER = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .addModule(new SimpleModule().addDeserializer(Cents.class, new ValueDeserializer<>() {
                @Override
                public Cents deserialize(JsonParser parser, DeserializationContext context) {
                    return new Cents(Long.parseLong(parser.getString().replace(".", "")));
                }
            }))
            .build();

    @AutoClose
    private final GenericApplicationContext application = new GenericApplicationContext();

    private JsonMapper mapper = APPLICATION_MAPPER;

    abstract static class Reads<T> {
        @Nullable
        T received;

        @WebhookListener(id = "shop", type = "a")
        void listen(T event) {
            received = event;
        }

        ResolvableType type() {
            return ResolvableType.forClass(Reads.class, getClass()).getGeneric();
        }
    }

    record Box<T>(T value) {}

    record Line(long unitPrice) {}

    record Cents(long amount) {}

    record Order(@JsonAlias("voucher") @Nullable String couponCode) {}

    record Sku(@JsonValue String text) {}

    enum Priority {
        LOW,
        HIGH;

        @JsonCreator
        static Priority of(int number) {
            return number > 1 ? HIGH : LOW;
        }
    }

    /** What Lombok's {@code @Data} generates. */
    static class Bean {
        private @Nullable String couponCode;
        private String currency = "usd";

        public void setCouponCode(String couponCode) {
            this.couponCode = couponCode;
        }

        public void setCurrency(String currency) {
            this.currency = currency;
        }
    }

    static class AllArguments extends Bean {
        public AllArguments() {}

        public AllArguments(String couponCode, String currency) {
            setCouponCode(couponCode);
            setCurrency(currency);
        }
    }

    static class Subclass extends Bean {
        public int count;
    }

    static class Created {
        final int number;

        @JsonCreator
        Created(@JsonProperty("n") int number) {
            this.number = number;
        }
    }

    @JsonDeserialize(builder = Built.Builder.class)
    record Built(long unitPrice) {
        @JsonPOJOBuilder(withPrefix = "")
        static class Builder {
            private long price;

            public Builder unitPrice(long unitPrice) {
                price = unitPrice;
                return this;
            }

            public Built build() {
                return new Built(price);
            }
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    sealed interface Payment {}

    @JsonTypeName("card")
    record Card(String orderId, String lastDigits) implements Payment {}

    @JsonTypeName("cash")
    record Cash(String orderId) implements Payment {}

    record Formatted(
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
            @JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal price,

            @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            List<String> tags) {}

    static class Sum extends ValueDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser parser, DeserializationContext context) {
            return context.readTree(parser)
                    .valueStream()
                    .mapToLong(JsonNode::longValue)
                    .sum();
        }
    }

    record Converted(@JsonDeserialize(using = Sum.class) long total) {}

    @JsonDeserialize(using = Total.Reader.class)
    record Total(long gross) {
        static class Reader extends ValueDeserializer<Total> {
            @Override
            public Total deserialize(JsonParser parser, DeserializationContext context) {
                return new Total(new Sum().deserialize(parser, context));
            }
        }
    }

    record Open(String id, @JsonAnySetter Map<String, Object> others) {}

    static class OpenBean {
        @JsonAnySetter
        final Map<String, Object> others = new HashMap<>();
    }

    record Flat(String id, @JsonUnwrapped Line line) {}

    @JsonIgnoreProperties("rank")
    record Ignoring(
            String id,
            @JsonIgnore String role,

            @JsonProperty(access = JsonProperty.Access.READ_ONLY)
            String secret,

            String rank) {}

    record External(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXTERNAL_PROPERTY, property = "kind")
            @JsonSubTypes(@JsonSubTypes.Type(value = Line.class, name = "line"))
            Object item) {}

    @JsonFormat(with = JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
    record AnyCase(String name) {} // Jackson uses the default locale, and in Turkish, ID is not id.

    /** Both properties have the same name in Java. */
    static class Unpacking {
        @JsonProperty("customer_id")
        public long customer = -1;

        private @Nullable String email;

        @JsonProperty("customer")
        void setCustomer(@Nullable Map<String, String> details) {
            email = details == null ? null : details.get("email");
        }
    }

    /** Each type with two events that differ in a value that it reads. */
    static Stream<Arguments> types() {
        return Stream.of(
                row(new Reads<Box<String>>() {}, "{'value':'a'}", "{'value':'b'}"),
                row(new Reads<Box<Character>>() {}, "{'value':'a'}", "{'value':'b'}"),
                row(new Reads<Box<Float>>() {}, "{'value':1}", "{'value':2.5}"),
                row(new Reads<Box<Byte>>() {}, "{'value':1}", "{'value':2}"),
                row(new Reads<Box<BigInteger>>() {}, "{'value':12345678901234567890123}", "{'value':1}"),
                row(new Reads<Box<BigDecimal>>() {}, "{'value':19.90}", "{'value':20}"),
                row(
                        new Reads<Box<LocalDateTime>>() {},
                        "{'value':'2026-01-02T03:04:05'}",
                        "{'value':'2026-01-02T03:04:06'}"),
                row(new Reads<Box<LocalTime>>() {}, "{'value':'03:04'}", "{'value':'03:05'}"),
                row(
                        new Reads<Box<OffsetDateTime>>() {},
                        "{'value':'2026-01-02T03:04:05+01:00'}",
                        "{'value':'2026-01-02T03:04:05Z'}"),
                row(
                        new Reads<Box<ZonedDateTime>>() {},
                        "{'value':'2026-01-02T03:04:05+01:00[Europe/Paris]'}",
                        "{'value':'2026-01-02T03:04:05Z'}"),
                row(new Reads<Box<Date>>() {}, "{'value':'2026-01-02T03:04:05Z'}", "{'value':'2026-01-03'}"),
                row(new Reads<Box<Duration>>() {}, "{'value':'PT5M'}", "{'value':'PT6M'}"),
                row(new Reads<Box<Period>>() {}, "{'value':'P1M'}", "{'value':'P2M'}"),
                row(new Reads<Box<YearMonth>>() {}, "{'value':'2026-01'}", "{'value':'2026-02'}"),
                row(new Reads<Box<ZoneId>>() {}, "{'value':'Europe/Paris'}", "{'value':'UTC'}"),
                row(new Reads<Box<Currency>>() {}, "{'value':'EUR'}", "{'value':'USD'}"),
                row(new Reads<Box<Locale>>() {}, "{'value':'de_DE'}", "{'value':'fr'}"),
                row(new Reads<Box<int[]>>() {}, "{'value':[1,2]}", "{'value':[2,1]}"),
                row(new Reads<Box<double[]>>() {}, "{'value':[1,2.5]}", "{'value':[]}"),
                row(new Reads<Box<byte[]>>() {}, "{'value':'AQI='}", "{'value':'AQM='}"),
                row(new Reads<Box<Line[]>>() {}, "{'value':[{'unit_price':1}]}", "{'value':[{'unit_price':2}]}"),
                row(new Reads<Box<Optional<Line>>>() {}, "{'value':{'unit_price':1}}", "{'value':null}"),
                row(
                        new Reads<Box<Map<Integer, Line>>>() {},
                        "{'value':{'1':{'unit_price':1}}}",
                        "{'value':{'2':{'unit_price':1}}}"),
                row(new Reads<Box<JsonNode>>() {}, "{'value':{'a':[1.5,null]}}", "{'value':{'a':[]}}"),
                row(new Reads<Box<Sku>>() {}, "{'value':'a'}", "{'value':'b'}"),
                row(new Reads<Box<Priority>>() {}, "{'value':1}", "{'value':2}"),
                row(new Reads<Box<Cents>>() {}, "{'value':'1.50'}", "{'value':'1.60'}"),
                row(
                        new Reads<Box<List<Payment>>>() {},
                        "{'value':[{'kind':'card','order_id':'o','last_digits':'1'}]}",
                        "{'value':[{'kind':'cash','order_id':'o'}]}"),
                row(new Reads<Order>() {}, "{'coupon_code':'1'}", "{'coupon_code':'2'}"),
                row(new Reads<Order>() {}, "{'voucher':'1'}", "{'voucher':'2'}"),
                row(new Reads<Bean>() {}, "{'coupon_code':'1'}", "{'coupon_code':'2'}"),
                row(new Reads<AllArguments>() {}, "{'currency':'eur'}", "{'currency':'chf'}"),
                row(new Reads<Subclass>() {}, "{'coupon_code':'a','count':1}", "{'coupon_code':'a','count':2}"),
                row(new Reads<Created>() {}, "{'n':1}", "{'n':2}"),
                row(new Reads<Built>() {}, "{'unit_price':1}", "{'unit_price':2}"),
                row(
                        new Reads<Payment>() {},
                        "{'kind':'card','order_id':'o','last_digits':'1'}",
                        "{'kind':'card','order_id':'o','last_digits':'2'}"),
                row(
                        new Reads<Formatted>() {},
                        "{'day':'01.02.2026','price':'19.90','tags':'a'}",
                        "{'day':'02.02.2026','price':'19.90','tags':'a'}"),
                row(new Reads<Converted>() {}, "{'total':{'net':5,'tax':1}}", "{'total':{'net':5,'tax':2}}"),
                row(new Reads<Total>() {}, "{'net':5,'tax':1}", "{'net':5,'tax':2}"),
                row(new Reads<Open>() {}, "{'id':'a','other':1}", "{'id':'a','other':2}"),
                row(new Reads<OpenBean>() {}, "{'other':1}", "{'other':2}"),
                row(new Reads<Flat>() {}, "{'id':'a','unit_price':1}", "{'id':'a','unit_price':2}"),
                row(
                        new Reads<Ignoring>() {},
                        "{'id':'1','role':'admin','secret':'a','rank':'a'}",
                        "{'id':'2','role':'admin','secret':'a','rank':'a'}"),
                row(
                        new Reads<External>() {},
                        "{'kind':'line','item':{'unit_price':1}}",
                        "{'kind':'line','item':{'unit_price':2}}"),
                row(new Reads<Unpacking>() {}, "{'customer_id':1,'customer':{'email':'a'}}", "{'customer_id':2}"),
                row(new Reads<Box<Unpacking>>() {}, "{'value':{'customer_id':1}}", "{'value':{'customer_id':2}}"),
                row(
                        new Reads<Box<Unpacking>>() {},
                        "{'value':{'customer':{'email':'a'}}}",
                        "{'value':{'customer':{}}}"),
                row(new Reads<Box<Price>>() {}, "{'value':1}", "{'value':2}"),
                row(new Reads<AnyCase>() {}, "{'NAME':'1'}", "{'NAME':'2'}"),
                row(new Reads<Map<String, Object>>() {}, "{'a':1.5,'b':null}", "{'a':2.5,'b':null}"),
                row(new Reads<List<Line>>() {}, "[{'unit_price':1}]", "[{'unit_price':2}]"));
    }

    @ParameterizedTest
    @MethodSource("types")
    void listenerGetsWhatARequestBodyWould(Reads<?> bean, String data, String otherData) throws Exception {
        Listener listener = find(bean);
        ConsumerContract contract = listener.declaration().contract();
        ConsumerContract stored = new ContractYaml("", listener.declaration().text()).read(schema -> "");

        listener.prepare(List.of(new Handler.Input(TestReceipts.of("shop", Map.of()), event(data))))
                .run();

        assertThat((Object) bean.received)
                .usingRecursiveComparison()
                .withStrictTypeChecking()
                .isEqualTo(readAsRequestBody(bean.type(), data));
        for (ConsumerContract each : List.of(contract, stored)) {
            assertThat(JsonValues.sameContent(
                            accept(each, data).projection(),
                            accept(each, otherData).projection()))
                    .as("other data count as a duplicate")
                    .isFalse();
        }
    }

    static Stream<Arguments> unreadable() {
        return Stream.of(
                row(new Reads<Payment>() {}, "{'kind':'card','order_id':'secret'}", "missing-data-lastDigits"),
                row(new Reads<Payment>() {}, "{'order_id':null,'kind':'cash'}", "invalid-data-orderId"),
                row(new Reads<Payment>() {}, "{'order_id':1,'kind':'cash'}", "invalid-data-orderId"),
                row(new Reads<Payment>() {}, "{'kind':'secret'}", "invalid-data-data"),
                row(new Reads<Flat>() {}, "{'id':'secret'}", "missing-data-unitPrice"),
                row(new Reads<Created>() {}, "{}", "missing-data-number"),
                row(new Reads<Bean>() {}, "['secret']", "needs an object, but the data is an array"),
                row(new Reads<Subclass>() {}, "{'count':null}", "invalid-data-count"),
                row(new Reads<Open>() {}, "{'id':'a','secret':1e999999999}", "invalid-data-data"),
                row(
                        new Reads<Formatted>() {},
                        "{'day':'01.02.2026','price':'1e999999999','tags':[]}",
                        "invalid-data-price"),
                row(new Reads<Box<Cents>>() {}, "{'value':'secret'}", "invalid-data-value"),
                row(new Reads<Box<Currency>>() {}, "{'value':'secret'}", "invalid-data-value"),
                row(new Reads<Box<Currency>>() {}, "{'value':' '}", "invalid-data-value"),
                row(new Reads<Box<Duration>>() {}, "{'value':''}", "invalid-data-value"),
                row(new Reads<Box<LocalDateTime>>() {}, "{'value':''}", "invalid-data-value"),
                row(new Reads<Box<Date>>() {}, "{'value':1767225600}", "invalid-data-value"),
                row(new Reads<Box<java.sql.Date>>() {}, "{'value':1767225600}", "invalid-data-value"),
                row(new Reads<Box<int[]>>() {}, "{'value':['1']}", "invalid-data-value"),
                row(new Reads<Box<List<Boolean>>>() {}, "{'value':[1]}", "invalid-data-value"),
                row(
                        new Reads<Box<Map<String, Line>>>() {},
                        "{'value':{'secret':{'unit_price':'secret'}}}",
                        "invalid-data-value.unitPrice"));
    }

    @ParameterizedTest
    @MethodSource("unreadable")
    void rejectionNamesTheFieldAndQuotesNothing(Reads<?> bean, String data, String reason) {
        Verdict verdict = find(bean).declaration().contract().verdict(event(data));

        assertThat(verdict).isInstanceOf(Verdict.Rejected.class);
        assertThat(((Verdict.Rejected) verdict)
                        .violations().stream().map(Violation::toView).toList())
                .asString()
                .contains(reason)
                .doesNotContain("secret");
    }

    @Test
    void unknownSubtypeIsNoSilentNullWithALenientMapper() {
        mapper = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                .build();

        rejectionNamesTheFieldAndQuotesNothing(
                new Reads<Box<Payment>>() {}, "{'value':{'kind':'secret'}}", "invalid-data-value");
    }

    @Test
    void nullableComponentMayBeMissingWithAStrictMapper() {
        mapper = JsonMapper.builder()
                .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .build();
        Listener listener = find(new Reads<Order>() {});

        assertThat(accept(listener.declaration().contract(), "{}").value()).isEqualTo(new Order(null));
    }

    public record Price(long cents, @At("/shop/currency") String currency) {
        public Price(long cents) {
            this(cents, "usd");
        }
    }

    @Test
    void recordWithAConvenienceConstructorKeepsItsFields() {
        ConsumerContract contract = find(new Reads<Price>() {}).declaration().contract();

        Verdict.Accepted verdict = accept(contract, "{'cents':1,'shop':{'currency':'eur'},'unread':2}");

        assertThat(verdict.value()).isEqualTo(new Price(1, "eur"));
        assertThat(JsonValues.parse(verdict.projection()).propertyNames()).containsExactly("cents", "currency");
    }

    @ParameterizedTest
    @CsvSource({"standard, coupon_code", "svix, coupon_code", "linear, couponCode"})
    void applicationsNamesApplyUnlessTheProviderHasItsOwn(String provider, String name) {
        Listener listener = find(new Reads<Order>() {}, provider + ".secrets=" + SECRET);

        assertThat(accept(listener.declaration().contract(), "{'%s':'a'}".formatted(name))
                        .value())
                .isEqualTo(new Order("a"));
    }

    @Test
    void listenerCannotMixTheApplicationsNamesWithThoseOfAProvider() {
        Object listener = new Object() {
            @WebhookListener(
                    id = "shop",
                    from = {"standard", "mollie"},
                    type = "a")
            void listen(Order order) {}
        };

        assertThatThrownBy(() -> find(listener, "standard.secrets=" + SECRET, "mollie.secrets=" + SECRET))
                .hasMessageContaining("different styles");
    }

    record Paid(Date paidAt, OffsetDateTime dueAt) {}

    @Test
    void providersUnitAppliesToEveryTypeOfTime() {
        Listener listener = find(
                new Object() {
                    @WebhookListener(id = "shop", type = "a", versions = "*")
                    void listen(Paid paid) {}
                },
                "stripe.secrets=whsec_made-up-for-this-test");
        Instant time = Instant.ofEpochSecond(60);

        assertThat(accept(listener.declaration().contract(), "{'data':{'object':{'paid_at':60,'due_at':60}}}")
                        .value())
                .isEqualTo(new Paid(Date.from(time), time.atOffset(ZoneOffset.UTC)));
    }

    @Test
    void notificationsKeepTheirNamesWhateverTheApplicationsStrategy() {
        Listener listener = find(new Object() {
            @WebhookListener(id = "shop", type = "dev.eventreceipts.incident.opened")
            void listen(Line line) {}
        });

        assertThat(listener.declaration().text()).doesNotContain("unit_price");
    }

    @Test
    void propertyOfASealedTypeCanBeTheKey() {
        Listener listener = find(new Object() {
            @WebhookListener(id = "shop", type = "a", key = "orderId")
            void listen(Payment payment) {}
        });

        assertThat(listener.declaration().contract().findKey(event("{'kind':'cash','order_id':'o1'}")))
                .contains("o1");
    }

    private static Arguments row(Reads<?> bean, String data, String other) {
        return argumentSet(bean.type().toString().replaceAll("[\\w.]+[.$]", ""), bean, data, other);
    }

    private static Object readAsRequestBody(ResolvableType type, String data) throws IOException {
        var request = new MockHttpInputMessage(data.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        return new JacksonJsonHttpMessageConverter(APPLICATION_MAPPER).read(type, request, null);
    }

    private static Verdict.Accepted accept(ConsumerContract contract, String data) {
        Verdict verdict = contract.verdict(event(data));
        assertThat(verdict).isInstanceOf(Verdict.Accepted.class);
        return (Verdict.Accepted) verdict;
    }

    private static ValidEvent event(String data) {
        JsonNode json = JsonValues.parse(data.replace('\'', '"'));
        return new EventBuilder()
                .json(json)
                .schemaVersion(JsonValues.parse("1"))
                .build();
    }

    private Listener find(Object bean, String... producers) {
        application.getBeanFactory().registerSingleton("bean", bean);
        application.getBeanFactory().registerSingleton("mapper", mapper);
        application.refresh();
        return new ListenerRegistry(new Host(application), TestProducers.of(producers))
                .handlers()
                .get(0);
    }
}
