package dev.eventreceipts.outbound.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.example.client.GeneratedInvoice;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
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
import dev.eventreceipts.support.host.Host;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import java.math.BigDecimal;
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
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.web.server.Http2;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** An event is rejected if a listener would get, or a condition would test, a guessed value. */
@SuppressWarnings({"unused", "NullAway"}) // Jackson and the receiver use reflection.
class GuessedValuesTests {

    @AutoClose
    private final GenericApplicationContext application = new GenericApplicationContext();

    abstract static class Reads<T> {
        @WebhookListener(id = "shop", type = "a", when = "#{'${when:type=a}'.split(',')}")
        void listen(T event) {}
    }

    record Box<T>(T value) {}

    static class Payment {
        public long amount;
        public String currency = "usd";
        public @Nullable String note;
        public Optional<String> coupon;
    }

    static class Customer {
        private String name;
        private boolean isActive = true;

        public void setName(String name) {
            this.name = name;
        }

        public void setActive(boolean active) {
            isActive = active;
        }
    }

    /** Jackson prefers the constructor with parameters, which would overwrite the initial value with null. */
    static class Overwritten {
        public String currency = "usd";

        public Overwritten() {}

        public Overwritten(String currency, @Nullable String note) {
            this.currency = currency;
        }
    }

    static class Marked {
        public @NotNull String id;
        public @NotNull long amount;
        public String note;
    }

    static class PartlyMarked {
        public @NotBlank String id;
        public long amount;
        public boolean paid;
        public Long tip;
        public Boolean gift;
        public int quantity = 1;
    }

    static class MarkedBesideAValue {
        @JsonProperty(required = true)
        public List<String> lines = List.of();

        @JsonProperty(required = true)
        public @Nullable String note;
    }

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    static class WithoutZeros {
        @JsonProperty(required = true)
        public String id;

        public long tip;
        public boolean paid;
    }

    /** As Lombok generates a class for {@code @Builder.Default} with the value false. */
    static class BuiltWithDefault {
        public long amount;
        public boolean paid = $default$paid();

        private static boolean $default$paid() {
            return false;
        }
    }

    static class OpenPayment extends Payment {
        @JsonAnySetter
        public void set(String name, Object value) {}
    }

    /** Its fields are named as with Lombok's {@code @Accessors(prefix = "m")}. */
    static class Convenient {
        private long mAmount;
        private String mCurrency = "usd";
        private List<String> mTags;
        private transient String cache;

        public void setAmount(long amount) {
            mAmount = amount;
        }

        public void setEuros(long euros) {
            mAmount = euros * 100;
        }

        public void setCurrency(String currency) {
            mCurrency = currency;
        }

        public void setTags(List<String> tags) {
            mTags = tags;
        }

        public void setCache(String cache) {
            this.cache = cache;
        }
    }

    static class OtherFieldNames {
        private long cents;
        private String theCurrency = "usd";

        public long getAmount() {
            return cents;
        }

        public void setAmount(long amount) {
            cents = amount;
        }

        public String getCurrency() {
            return theCurrency;
        }

        public void setCurrency(String currency) {
            theCurrency = currency;
        }

        public double getEuros() {
            return cents / 100.0;
        }

        public void setEuros(double euros) {
            cents = Math.round(euros * 100);
        }
    }

    /** As Lombok generates a builder for {@code @Singular}. */
    @JsonDeserialize(builder = Tagged.Builder.class)
    record Tagged(long amount, List<String> tags) {
        @JsonPOJOBuilder(withPrefix = "")
        static class Builder {
            private long amount;
            private List<String> tags;

            public Builder amount(long value) {
                amount = value;
                return this;
            }

            public Builder tag(String tag) {
                return tags(List.of(tag));
            }

            public Builder tags(List<String> values) {
                tags = values;
                return this;
            }

            public Builder clearTags() {
                return tags(null);
            }

            public Tagged build() {
                return new Tagged(amount, tags == null ? List.of() : tags);
            }
        }
    }

    /** As Avro generates a class. */
    static class TwoSetters {
        public String parcel_id;

        public void setParcelId(String id) {
            parcel_id = id;
        }
    }

    record Line(long count, BigDecimal price, String article) {}

    record Order(String id, List<Line> lines, Customer customer) {}

    record Coupon(@Nullable String couponCode) {}

    record Both(
            @Nullable String couponCode,
            @JsonAlias("coupon_code") @Nullable String legacy,
            @At("/value/CouponCode") @Nullable String oldest) {}

    record Pointed(@At("/meta/orderId") @Nullable String order) {}

    record Flat(String id, @JsonUnwrapped Coupon coupon) {}

    record Tree(@Nullable String couponCode, @Nullable Tree next) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    sealed interface Discount {}

    @JsonTypeName("coupon")
    record ByCoupon(@Nullable String couponCode, @Nullable Status status) implements Discount {}

    @JsonTypeName("none")
    record None() implements Discount {}

    static Stream<Arguments> absentValues() {
        return Stream.of(
                arguments(new Reads<Payment>() {}, "{'amount':1}", "{'total':1}", "an initial value of 0"),
                arguments(new Reads<Customer>() {}, "{'name':null}", "{'title':'a'}", "jspecify"),
                arguments(
                        new Reads<Convenient>() {},
                        "{'amount':1,'tags':[]}",
                        "{'total':1,'tags':[]}",
                        "missing-data-amount"),
                arguments(
                        new Reads<Box<Convenient>>() {},
                        "{'value':{'amount':1,'tags':null}}",
                        "{'value':{'amount':1}}",
                        "value.tags"),
                arguments(new Reads<TwoSetters>() {}, "{'parcel_id':'a'}", "{'id':'a'}", "missing-data-parcel_id"),
                arguments(
                        new Reads<Box<TwoSetters>>() {},
                        "{'value':{'parcelId':'a'}}",
                        "{'value':{}}",
                        "value.parcel_id"),
                arguments(
                        new Reads<Coupon>() {},
                        "{'_couponCode':'a','coupon_code':null}",
                        "{'couponCode':null,'coupon_code':'a'}",
                        "/coupon_code is there"),
                arguments(new Reads<OtherFieldNames>() {}, "{'amount':1}", "{'total':1}", "missing-data-amount"),
                arguments(new Reads<Tagged>() {}, "{'amount':1}", "{'total':1}", "missing-data-amount"),
                arguments(new Reads<Overwritten>() {}, "{'currency':'eur'}", "{}", "a constructor overwrites"),
                arguments(new Reads<Marked>() {}, "{'id':'a','amount':0}", "{'id':'a'}", "missing-data-amount"),
                arguments(
                        new Reads<PartlyMarked>() {},
                        "{'id':'a','amount':0,'paid':false}",
                        "{'id':'a','total':7,'paid':true}",
                        "replace a primitive type with its wrapper"),
                arguments(
                        new Reads<Box<PartlyMarked>>() {},
                        "{'value':{'id':'a','amount':0,'paid':false}}",
                        "{'value':{'id':'a','amount':7,'isPaid':true}}",
                        "missing-data-value.paid"),
                arguments(new Reads<MarkedBesideAValue>() {}, "{'lines':[]}", "{'items':[]}", "missing-data-lines"),
                arguments(new Reads<GeneratedInvoice>() {}, "{'amount':1}", "{'total':1}", "missing-data-amount"),
                arguments(new Reads<WithoutZeros>() {}, "{'id':'a'}", "{'tip':1}", "missing-data-id"),
                arguments(new Reads<BuiltWithDefault>() {}, "{'amount':1}", "{'paid':true}", "missing-data-amount"),
                arguments(new Reads<OpenPayment>() {}, "{'amount':1}", "{'total':1}", "missing-data-amount"),
                arguments(new Reads<List<Customer>>() {}, "[{'name':null}]", "[{}]", "missing-data-name"),
                arguments(new Reads<Box<Payment>>() {}, "{'value':{'amount':1}}", "{'value':{}}", "value.amount"),
                arguments(
                        new Reads<Box<List<Coupon>>>() {},
                        "{'value':[{'other':1},{'coupon_code':null},{'_couponCode':'a'}]}",
                        "{'value':[{},{'couponCode':null,'coupon_code':'a'}]}",
                        "missing-data-value.couponCode: shop reads /value/1/couponCode, which has no value, although the"
                                + " data has /value/1/coupon_code. To read that member, annotate the property with"
                                + " @JsonProperty(\"coupon_code\")"),
                arguments(
                        new Reads<Map<String, Optional<Coupon>>>() {},
                        "{'a':{}}",
                        "{'a':{'COUPON-CODE':'a'}}",
                        "/*/COUPON-CODE"),
                arguments(
                        new Reads<Box<Both>>() {},
                        "{'value':{'coupon_code':'a','CouponCode':'b'}}",
                        "{'value':{'coupon-code':'a'}}",
                        "/value/coupon-code"),
                arguments(
                        new Reads<Box<List<Pointed>>>() {},
                        "{'value':[{}],'meta':{}}",
                        "{'value':[{}],'meta':{'order_id':'a'}}",
                        "has /meta/order_id"),
                arguments(new Reads<Flat>() {}, "{'id':'a'}", "{'id':'a','coupon_code':'a'}", "has /coupon_code"),
                arguments(
                        new Reads<Tree>() {},
                        "{'next':{'next':{}}}",
                        "{'next':{'next':{'coupon_code':'a'}}}",
                        "/next/next/coupon_code"),
                arguments(
                        new Reads<Discount>() {},
                        "{'kind':'none','coupon_code':'a'}",
                        "{'kind':'coupon','coupon_code':'a'}",
                        "has /coupon_code"));
    }

    @ParameterizedTest
    @MethodSource
    void absentValues(Reads<?> listener, String valid, String invalid, String message) {
        ConsumerContract contract = declare(listener);

        assertThat(outcome(contract.verdict(event(valid)))).isEqualTo("accepted");
        assertThat(outcome(contract.verdict(event(invalid)))).contains(message);
    }

    @Test
    void otherInstancesRequireThePropertiesOfAJavaBean() {
        assertThat(outcome(stored(declare(new Reads<Payment>() {})).verdict(event("{'total':1}"))))
                .startsWith("missing-data-amount");
    }

    @Test
    void storedContractAcceptsANullInAJavaBean() {
        assertThat(outcome(stored(declare(new Reads<Customer>() {})).verdict(event("{'name':null}"))))
                .isEqualTo("accepted");
    }

    @Test
    void conditionNeedsAValueInAJavaBean() {
        assertThat(outcome(declare(new Reads<Customer>() {}, "/name=a").verdict(event("{'name':null}"))))
                .startsWith("invalid-data-name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'id':'a',"})
    void allViolationsAreReportedAtOnce(String id) {
        ValidEvent event = event("{" + id
                + "'lines':[{'count':'x','price':'19.90','article':'a'},{'count':1,'price':1}],'customer':{}}");

        var rejected = (Verdict.Rejected) declare(new Reads<Order>() {}).verdict(event);

        assertThat(rejected.violations())
                .extracting(Violation::code)
                .contains(
                        "invalid-data-lines.count",
                        "invalid-data-lines.price",
                        "missing-data-lines.article",
                        "missing-data-customer.name")
                .hasSize(id.isEmpty() ? 5 : 4);
    }

    @ParameterizedTest
    @CsvSource({"org.springframework.shop, missing-data-", "org.acme.shop, accepted"})
    void classOfTheSameOrganizationHasRequiredProperties(String applicationPackage, String outcome) {
        AutoConfigurationPackages.register(application, applicationPackage);

        assertThat(outcome(declare(new Reads<Http2>() {}).verdict(event("{}")))).startsWith(outcome);
    }

    @Test
    void classOfALibraryHasOnlyOptionalProperties() {
        assertThat(outcome(declare(new Reads<Http2>() {}).verdict(event("{}")))).isEqualTo("accepted");
    }

    @Test
    void otherCaseIsReadIfTheMapperIgnoresCase() {
        ignoreCase();
        ConsumerContract contract = declare(new Reads<Box<Payment>>() {});

        assertThat(outcome(contract.verdict(event("{'Value':{'AMOUNT':1,'Note':'a'}}"))))
                .isEqualTo("accepted");
        assertThat(outcome(contract.verdict(event("{'Value':{}}")))).startsWith("missing-data-value.amount");
    }

    @Test
    void protobufClassFailsStartupIfTheMapperIgnoresCase() {
        ignoreCase();

        assertThatThrownBy(() -> declare(new Reads<com.google.protobuf.Api>() {}))
                .hasMessageContaining("com.google.protobuf.Api is a Protobuf class");
    }

    enum Status {
        PAID,
        @JsonAlias("new")
        OPEN,
        @JsonProperty("void")
        CANCELLED
    }

    enum Tolerant {
        PAID,
        @JsonEnumDefaultValue
        OTHER
    }

    /** As openapi-generator writes an enum. */
    enum Generated {
        PAID,
        OPEN;

        @JsonValue
        String value() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        static Generated fromValue(String text) {
            return Stream.of(values())
                    .filter(each -> each.value().equals(text))
                    .findFirst()
                    .orElseThrow();
        }
    }

    enum AnyCase {
        PAID,
        OPEN;

        @JsonCreator
        static AnyCase of(String text) {
            return valueOf(text.toUpperCase(Locale.ROOT));
        }
    }

    record Moved(@JsonAlias("value") Box<Status> old) {}

    static Stream<Arguments> comparedEnums() {
        String top = "{'value':'%s'}";
        String nested = "{'value':{'value':'%s'}}";
        return Stream.of(
                arguments(
                        new Reads<Box<Status>>() {},
                        "/value=paid",
                        top,
                        true,
                        "paid",
                        "open OPEN new void",
                        "settled PAID"),
                arguments(new Reads<Box<Optional<Status>>>() {}, "/value?=paid", top, true, "paid", "open", "PAID"),
                arguments(new Reads<Box<Status>>() {}, "/value!=open", top, true, "paid PAID", "open", "OPEN new"),
                arguments(
                        new Reads<Box<Status>>() {},
                        "/value!=draft,/value!=void",
                        top,
                        true,
                        "paid",
                        "draft void",
                        "x"),
                arguments(new Reads<Box<Status>>() {}, "/value=p*", top, true, "paid", "open", "PAID settled"),
                arguments(new Reads<Box<Status>>() {}, "/value!=o*", top, false, "paid", "open other", "OPEN"),
                arguments(new Reads<Box<Generated>>() {}, "/value=paid", top, true, "paid", "open", "PAID settled"),
                arguments(new Reads<Box<AnyCase>>() {}, "/value=paid", top, false, "paid", "Open", "Paid settled"),
                arguments(
                        new Reads<Box<Box<Status>>>() {}, "/value/value=paid", nested, false, "paid", "new", "PAID x"),
                arguments(new Reads<Moved>() {}, "/old/value=paid", nested, false, "paid", "open", "PAID"),
                arguments(
                        new Reads<Discount>() {},
                        "/status=paid",
                        "{'kind':'coupon','status':'%s'}",
                        false,
                        "paid",
                        "open",
                        "PAID"));
    }

    @ParameterizedTest
    @MethodSource
    void comparedEnums(
            Reads<?> listener,
            String when,
            String data,
            boolean isStored,
            String accepted,
            String filtered,
            String rejected) {
        ConsumerContract contract = declare(listener, when);

        for (ConsumerContract each : isStored ? List.of(contract, stored(contract)) : List.of(contract)) {
            assertThat(outcomes(each, data, accepted)).containsOnly("accepted");
            assertThat(outcomes(each, data, filtered)).containsOnly("filtered");
            assertThat(outcomes(each, data, rejected)).allMatch(outcome -> outcome.startsWith("invalid-data-"));
        }
        assertThat(outcomes(contract, data, rejected))
                .allSatisfy(outcome -> assertThat(outcome).contains("@JsonEnumDefaultValue", "String"));
    }

    record Label(@JsonAlias("title") @Nullable String name) {}

    record Issue(@JsonAlias("tag") @Nullable Label label) {}

    record AsAdvised(
            Issue value,

            @At({"/value/label/name", "/value/label/title"}) @Nullable
            String labelName) {}

    @ParameterizedTest
    @ValueSource(strings = {"/value/label/name?=bug", "/value/label/name?!=bug", "/value/label/name=*"})
    void valueUnderANestedAliasIsNotTakenAsOmitted(String when) {
        ConsumerContract contract = declare(new Reads<Box<Issue>>() {}, when);
        String data = "{'value':%s}";

        assertThat(outcomes(contract, data, "{'label':{'title':'bug'}} {'tag':{'name':'bug'}} {'tag':{'title':'bug'}}"))
                .allSatisfy(outcome -> assertThat(outcome)
                        .startsWith("missing-data-value/label/name")
                        .contains("@At({\"/value/label/name\", \"/value/"));
        assertThat(outcomes(contract, data, "{} {'label':{}} {'tag':{}} {'label':{'title':null}}"))
                .containsOnly(when.contains("!=") ? "accepted" : "filtered");
    }

    @Test
    void conditionSeesANestedAliasThroughTheAdvisedComponent() {
        ConsumerContract contract = declare(new Reads<AsAdvised>() {}, "/value/label/name?=bug");

        assertThat(outcomes(contract, "{'value':{'label':{'title':'%s'}}}", "bug idea"))
                .containsExactly("accepted", "filtered");
    }

    @Test
    void enumWithADefaultLeavesTheDecisionToTheCondition() {
        assertThat(outcomes(declare(new Reads<Box<Tolerant>>() {}, "/value=paid"), "{'value':'%s'}", "settled"))
                .containsOnly("filtered");
    }

    @Test
    void jsonNodeNeedsJsonUnlessTheEventHasNoData() {
        ConsumerContract contract = declare(new Reads<JsonNode>() {});
        EventBuilder empty = new EventBuilder().type("a").json(MissingNode.getInstance());

        assertThat(outcome(contract.verdict(empty.data(null).build()))).isEqualTo("accepted");
        ValidEvent text =
                empty.datacontenttype("text/plain").data("{}".getBytes(UTF_8)).build();
        assertThat(outcome(contract.verdict(text))).contains("Content-Type: application/json");
    }

    private void ignoreCase() {
        application.registerBean(
                JsonMapper.class,
                () -> JsonMapper.builder()
                        .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
                        .build());
    }

    private static Stream<String> outcomes(ConsumerContract contract, String data, String values) {
        return Stream.of(values.split(" ", -1)).map(value -> outcome(contract.verdict(event(data.formatted(value)))));
    }

    private static String outcome(Verdict verdict) {
        if (verdict instanceof Verdict.Accepted accepted) {
            return accepted.isFiltered() ? "filtered" : "accepted";
        }
        var first = ((Verdict.Rejected) verdict).violations().get(0);
        return first.code() + ": " + first.detail();
    }

    private static ValidEvent event(String data) {
        return new EventBuilder()
                .type("a")
                .json(JsonValues.parse(data.replace('\'', '"')))
                .build();
    }

    private static ConsumerContract stored(ConsumerContract contract) {
        return ContractYaml.readListener(contract.toYaml());
    }

    private ConsumerContract declare(Reads<?> listener, String when) {
        application.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", Map.of("when", when)));
        return declare(listener);
    }

    private ConsumerContract declare(Reads<?> listener) {
        application.getBeanFactory().registerSingleton("bean", listener);
        application.registerBean(LocalValidatorFactoryBean.class);
        application.refresh();
        return new ListenerRegistry(new Host(application), TestProducers.of())
                .handlers()
                .get(0)
                .contract();
    }
}
