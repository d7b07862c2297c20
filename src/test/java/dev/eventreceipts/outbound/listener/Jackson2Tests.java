package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.KebabCaseStrategy;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.LowerCamelCaseStrategy;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.PropertyNamingStrategy;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers.BigDecimalDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.outbound.listener.OrdinaryTypesTests.Box;
import dev.eventreceipts.outbound.listener.OrdinaryTypesTests.Reads;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.io.File;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.ProblemDetail;
import org.springframework.http.converter.json.ProblemDetailJacksonMixin;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.StdConvertingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Listeners in an application that was upgraded from Spring Boot 3, and still has annotations or modules of Jackson 2.
 * The imported annotations are those of Jackson 2, and those of Jackson 3 have their full names.
 */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("unused") // Jackson and the receiver use reflection.
class Jackson2Tests {

    private static final String ORDER = """
            {"coupon_code": "X", "amount": 1999}""";

    @AutoClose
    private final GenericApplicationContext application = new GenericApplicationContext();

    private final JsonMapper.Builder mapper = JsonMapper.builder();

    static class OldCents extends StdConverter<Long, BigDecimal> {
        @Override
        public BigDecimal convert(Long cents) {
            return BigDecimal.valueOf(cents, 2);
        }
    }

    static class NewCents extends tools.jackson.databind.util.StdConverter<Long, BigDecimal> {
        @Override
        public BigDecimal convert(Long cents) {
            return BigDecimal.valueOf(cents, 2);
        }
    }

    abstract static class OldReader extends com.fasterxml.jackson.databind.JsonDeserializer<Object> {}

    abstract static class OldKeyReader extends KeyDeserializer {}

    static class NewMoneyReader extends ValueDeserializer<Money> {
        @Override
        public Money deserialize(JsonParser parser, DeserializationContext context) {
            return new Money(parser.getLongValue());
        }
    }

    @JsonNaming(SnakeCaseStrategy.class)
    record Coupon(@Nullable String couponCode) {}

    record Price(
            @JsonDeserialize(converter = OldCents.class) BigDecimal amount) {}

    @JsonDeserialize(using = OldReader.class)
    record Money(long cents) {}

    @JsonDeserialize(using = OldReader.class)
    enum Level {
        LOW
    }

    @JsonDeserialize(keyUsing = OldKeyReader.class)
    record Sku(String text) {}

    record Prices(
            @JsonDeserialize(contentConverter = OldCents.class)
            List<BigDecimal> amounts) {}

    record Stock(
            @JsonDeserialize(keyUsing = OldKeyReader.class) Map<String, Long> counts) {}

    static class PriceBean {
        @JsonDeserialize(converter = OldCents.class)
        public void setAmount(BigDecimal amount) {}
    }

    static class OpenBean {
        @JsonAnySetter
        @JsonDeserialize(contentUsing = OldReader.class)
        public Map<String, Object> others = Map.of();
    }

    @JsonNaming(SnakeCaseStrategy.class)
    static class SnakeCaseBase {}

    static class Inheriting extends SnakeCaseBase {
        public @Nullable String couponCode;
    }

    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonDeserialize(converter = OldCents.class)
    @interface InCents {}

    record Bundled(@InCents BigDecimal amount) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Card.class))
    interface Payment {}

    record Card(Price price) implements Payment {}

    record Flat(String id, @JsonUnwrapped Coupon coupon) {}

    record Formatted(
            @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            List<Price> prices) {}

    static class Delegating {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Delegating(Price price) {}
    }

    static class ConvertingCreator {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        ConvertingCreator(@JsonDeserialize(converter = OldCents.class) BigDecimal amount) {}
    }

    /** The first component has a deserializer of Jackson 3, but the second has none. */
    record PartlyMigrated(
            @tools.jackson.databind.annotation.JsonDeserialize(using = NewMoneyReader.class)
            Money net,

            @JsonFormat(shape = JsonFormat.Shape.OBJECT) Money gross) {}

    /** Jackson adds a property for the id, which has no member. */
    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Identified extends PriceBean {}

    interface Opaque {}

    record Holder(@JsonDeserialize(using = OldReader.class) Opaque value) {}

    /** What Lombok's {@code @Value} generates. */
    public static final class Immutable {
        @JsonDeserialize(converter = OldCents.class)
        private final BigDecimal amount;

        @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
        public Immutable(BigDecimal amount) {
            this.amount = amount;
        }

        public BigDecimal getAmount() {
            return amount;
        }
    }

    record Voucher(Price price) implements Opaque {}

    record WithSubtypes(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Voucher.class))
            List<Opaque> values) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Fallback.class)
    interface WithDefault {}

    record Fallback(Price price) implements WithDefault {}

    static Stream<Arguments> ignoredAnnotations() {
        return Stream.of(
                row(new Reads<Immutable>() {}, "@JsonDeserialize on Immutable.amount"),
                row(new Reads<WithSubtypes>() {}, "@JsonDeserialize on Price.amount"),
                row(new Reads<WithDefault>() {}, "@JsonDeserialize on Price.amount"),
                row(new Reads<Identified>() {}, "@JsonDeserialize on Identified.amount"),
                row(new Reads<Holder>() {}, "@JsonDeserialize on Holder.value"),
                row(new Reads<Coupon>() {}, "@JsonNaming on Coupon"),
                row(new Reads<Inheriting>() {}, "@JsonNaming on Inheriting"),
                row(new Reads<Flat>() {}, "@JsonNaming on Coupon"),
                row(new Reads<Price>() {}, "@JsonDeserialize on Price.amount"),
                row(new Reads<PriceBean>() {}, "@JsonDeserialize on PriceBean.amount"),
                row(new Reads<OpenBean>() {}, "@JsonDeserialize on OpenBean.others"),
                row(new Reads<Bundled>() {}, "@JsonDeserialize on Bundled.amount"),
                row(new Reads<Prices>() {}, "@JsonDeserialize on Prices.amounts"),
                row(new Reads<Stock>() {}, "@JsonDeserialize on Stock.counts"),
                row(new Reads<Money>() {}, "@JsonDeserialize on Money"),
                row(new Reads<Box<Level>>() {}, "@JsonDeserialize on Level"),
                row(new Reads<Box<Map<Sku, Long>>>() {}, "@JsonDeserialize on Sku"),
                row(new Reads<Box<Map<String, List<Optional<Price>>>>>() {}, "@JsonDeserialize on Price.amount"),
                row(new Reads<Payment>() {}, "@JsonDeserialize on Price.amount"),
                row(new Reads<Formatted>() {}, "@JsonDeserialize on Price.amount"),
                row(new Reads<Delegating>() {}, "@JsonDeserialize on Price.amount"),
                row(new Reads<Box<ConvertingCreator>>() {}, "@JsonDeserialize on the creator of ConvertingCreator"),
                row(new Reads<PartlyMigrated>() {}, "@JsonDeserialize on Money"));
    }

    @ParameterizedTest
    @MethodSource("ignoredAnnotations")
    void ignoredAnnotationStopsStartup(Reads<?> bean, String annotationAndPlace) {
        assertThatThrownBy(() -> register(bean))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContaining(annotationAndPlace + " belongs to Jackson 2")
                .hasMessageContaining("Add @tools.jackson.databind.annotation.Json", "beside it");
    }

    @JsonNaming(SnakeCaseStrategy.class)
    record Order(
            @Nullable String couponCode,
            @JsonDeserialize(converter = OldCents.class) BigDecimal amount) {}

    @Test
    void messageNamesAllPlaces() {
        assertThatThrownBy(() -> register(new Reads<Order>() {}))
                .hasMessageContainingAll("@JsonNaming on Order", "@JsonDeserialize on Order.amount");
    }

    @JsonNaming(SnakeCaseStrategy.class)
    @tools.jackson.databind.annotation.JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    record MigratedOrder(
            @Nullable String couponCode,

            @JsonDeserialize(converter = OldCents.class)
            @tools.jackson.databind.annotation.JsonDeserialize(converter = NewCents.class)
            BigDecimal amount) {}

    @Test
    void bothVersionsReadTheSameAfterTheAdviceIsFollowed() throws Exception {
        var jackson2 = new ObjectMapper();

        assertThat(read(new Reads<MigratedOrder>() {}, ORDER))
                .isEqualTo(jackson2.readValue(ORDER, MigratedOrder.class))
                .isEqualTo(new MigratedOrder("X", new BigDecimal("19.99")));
    }

    @tools.jackson.databind.annotation.JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    interface OrderMixIn {
        @tools.jackson.databind.annotation.JsonDeserialize(converter = NewCents.class)
        BigDecimal amount();
    }

    @Test
    void mixInSatisfiesTheCheck() {
        mapper.addMixIn(Order.class, OrderMixIn.class);

        assertThat(read(new Reads<Order>() {}, ORDER)).isEqualTo(new Order("X", new BigDecimal("19.99")));
    }

    record Invoice(
            @JsonDeserialize(using = OldReader.class) Money total,
            @JsonDeserialize(contentUsing = OldReader.class) List<Money> lines) {}

    @Test
    void registeredDeserializerSatisfiesTheCheck() {
        mapper.addModule(new SimpleModule().addDeserializer(Money.class, new NewMoneyReader()));

        assertThat(read(new Reads<Invoice>() {}, """
                {"total": 3, "lines": [3]}""")).isEqualTo(new Invoice(new Money(3), List.of(new Money(3))));
    }

    record Migrated(
            @tools.jackson.databind.annotation.JsonDeserialize(using = NewMoneyReader.class)
            Money total,

            @tools.jackson.databind.annotation.JsonDeserialize(contentUsing = NewMoneyReader.class)
            List<Money> lines) {}

    @Test
    void deserializerOfAPropertySatisfiesTheCheckForItsType() {
        assertThat(read(new Reads<Migrated>() {}, """
                {"total": 3, "lines": [3]}""")).isEqualTo(new Migrated(new Money(3), List.of(new Money(3))));
    }

    record Harmless(
            @JsonDeserialize(using = BigDecimalDeserializer.class)
            BigDecimal amount,

            @JsonDeserialize(as = ArrayList.class) List<String> tags) {}

    @Test
    void annotationThatNamesNoCodeOfTheApplicationIsAllowed() {
        assertThat(read(new Reads<Harmless>() {}, """
                {"amount": 19.99, "tags": []}""")).isEqualTo(new Harmless(new BigDecimal("19.99"), List.of()));
    }

    @Test
    void namingStrategyOfTheApplicationSatisfiesTheCheck() {
        mapper.propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

        assertThat(read(new Reads<Coupon>() {}, ORDER)).isEqualTo(new Coupon("X"));
    }

    @Test
    void namingStrategyOfTheProviderSatisfiesTheCheck() {
        assertThat(read(new Reads<Coupon>() {}, ORDER, "github.secrets=made-up-for-this-test"))
                .isEqualTo(new Coupon("X"));
    }

    @Test
    void producerWithoutANamingStrategyDoesNotSatisfyTheCheck() {
        assertThatThrownBy(() -> register(new Reads<Coupon>() {}, "shop.in-process=true"))
                .hasMessageContaining("@JsonNaming on Coupon");
    }

    @JsonNaming(KebabCaseStrategy.class)
    record KebabCoupon(@Nullable String couponCode) {}

    @JsonNaming(LowerCamelCaseStrategy.class)
    record CamelCoupon(@Nullable String couponCode) {}

    @Test
    void strategyThatSpellsNamesDifferentlyDoesNotSatisfyTheCheck() {
        mapper.propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

        assertThatThrownBy(() -> register(new Reads<Map<String, Pair>>() {}))
                .hasMessageContainingAll("@JsonNaming on KebabCoupon", "@JsonNaming on CamelCoupon");
    }

    record Pair(KebabCoupon first, CamelCoupon second) {}

    static class OwnStrategy extends PropertyNamingStrategy {
        private static final long serialVersionUID = 1L;
    }

    @JsonNaming(OwnStrategy.class)
    record OwnNames(@Nullable String couponCode) {}

    @Test
    void strategyThatCannotBeComparedStopsStartupIfNoOtherApplies() {
        assertThatThrownBy(() -> register(new Reads<OwnNames>() {})).hasMessageContaining("@JsonNaming on OwnNames");
    }

    @Test
    void namingStrategyOfOnlyJackson2IsLogged(CapturedOutput log) {
        TestPropertyValues.of("spring.jackson2.propertyNamingStrategy=SNAKE_CASE")
                .applyTo(application);

        register(new Reads<Box<String>>() {});

        assertThat(log).containsPattern("WARN.*spring.jackson2.property-naming-strategy is set");
    }

    @Test
    void namingStrategyOfBothVersionsIsNotLogged(CapturedOutput log) {
        TestPropertyValues.of("spring.jackson2.property-naming-strategy=SNAKE_CASE")
                .applyTo(application);
        mapper.propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

        register(new Reads<Box<String>>() {});

        assertThat(log).doesNotContain("spring.jackson2");
    }

    static class OldCentsReader extends com.fasterxml.jackson.databind.JsonDeserializer<BigDecimal> {
        @Override
        public BigDecimal deserialize(
                com.fasterxml.jackson.core.JsonParser parser,
                com.fasterxml.jackson.databind.DeserializationContext context)
                throws IOException {
            return BigDecimal.valueOf(parser.getLongValue(), 2);
        }
    }

    static class NewCentsReader extends ValueDeserializer<BigDecimal> {
        @Override
        public BigDecimal deserialize(JsonParser parser, DeserializationContext context) {
            return BigDecimal.valueOf(parser.getLongValue(), 2);
        }
    }

    interface HasAmount {
        BigDecimal amount();
    }

    record Charge(BigDecimal amount) implements HasAmount {}

    static Stream<Reads<?>> readersOfAmounts() {
        return Stream.of(
                new Reads<Charge>() {},
                new Reads<Box<List<Optional<Charge>>>>() {},
                new Reads<Map<String, BigDecimal>>() {});
    }

    @Test
    void severalMappersWithoutAPrimaryOneAreNotInspected() {
        jackson2().registerModule(oldModule().addDeserializer(BigDecimal.class, new OldCentsReader()));
        application.getBeanFactory().registerSingleton("other", new ObjectMapper());

        assertThat(register(new Reads<Map<String, BigDecimal>>() {})).isNotNull();
    }

    @ParameterizedTest
    @MethodSource("readersOfAmounts")
    void deserializerOfAJackson2ModuleStopsStartup(Reads<?> bean) {
        jackson2().registerModule(oldModule().addDeserializer(BigDecimal.class, new OldCentsReader()));

        assertThatThrownBy(() -> register(bean))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContainingAll(
                        "Jackson 2 mapper reads BigDecimal with " + OldCentsReader.class.getName(),
                        "addDeserializer(BigDecimal.class, ");
    }

    @Test
    void converterOfAJackson2ModuleStopsStartup() {
        var converting = new StdDelegatingDeserializer<>(new OldCents());
        jackson2().registerModule(oldModule().addDeserializer(BigDecimal.class, converting));

        assertThatThrownBy(() -> register(new Reads<Charge>() {})).hasMessageContaining(OldCents.class.getName());
    }

    @Test
    void keyDeserializerOfAJackson2ModuleStopsStartup() {
        jackson2().registerModule(oldModule().addKeyDeserializer(Long.class, new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, com.fasterxml.jackson.databind.DeserializationContext context) {
                return Long.valueOf(key, 16);
            }
        }));

        assertThatThrownBy(() -> register(new Reads<Box<Map<Long, String>>>() {}))
                .hasMessageContaining("addKeyDeserializer(Long.class, ");
    }

    static Stream<ValueDeserializer<BigDecimal>> replacements() {
        return Stream.of(new NewCentsReader(), new StdConvertingDeserializer<>(new NewCents()));
    }

    @ParameterizedTest
    @MethodSource("replacements")
    void moduleForEachVersionReadsTheSame(ValueDeserializer<BigDecimal> replacement) throws IOException {
        ObjectMapper old =
                jackson2().registerModule(oldModule().addDeserializer(BigDecimal.class, new OldCentsReader()));
        mapper.addModule(new SimpleModule().addDeserializer(BigDecimal.class, replacement));

        assertThat(read(new Reads<Charge>() {}, ORDER))
                .isEqualTo(old.readValue(ORDER, Charge.class))
                .isEqualTo(new Charge(new BigDecimal("19.99")));
    }

    @Test
    void converterOfAPropertyReplacesTheJackson2Module() {
        jackson2().registerModule(oldModule().addDeserializer(BigDecimal.class, new OldCentsReader()));

        assertThat(read(new Reads<MigratedOrder>() {}, ORDER))
                .isEqualTo(new MigratedOrder("X", new BigDecimal("19.99")));
    }

    interface OldAmountMixIn {
        @JsonDeserialize(converter = OldCents.class)
        BigDecimal amount();
    }

    @ParameterizedTest
    @ValueSource(classes = {Charge.class, HasAmount.class})
    void mixInOfOnlyJackson2StopsStartup(Class<?> target) {
        jackson2().addMixIn(target, OldAmountMixIn.class);

        assertThatThrownBy(() -> register(new Reads<Charge>() {}))
                .hasMessageContainingAll(OldAmountMixIn.class.getName(), "addMixIn(" + target.getSimpleName());
    }

    @Test
    void mixInForEachVersionIsAllowed() {
        jackson2().addMixIn(Charge.class, OldAmountMixIn.class);
        mapper.addMixIn(Charge.class, OrderMixIn.class);

        assertThat(read(new Reads<Charge>() {}, ORDER)).isEqualTo(new Charge(new BigDecimal("19.99")));
    }

    record Ordinary(Instant time, LocalDate day, Optional<String> note, Map<Long, Object> more, ProblemDetail why) {}

    @Test
    void modulesOfSpringAndCustomizationsOfOtherClassesAreAllowed() {
        jackson2()
                .registerModule(oldModule().addDeserializer(BigDecimal.class, new OldCentsReader()))
                .addMixIn(Charge.class, OldAmountMixIn.class)
                .addMixIn(ProblemDetail.class, ProblemDetailJacksonMixin.class);

        assertThatNoException().isThrownBy(() -> register(new Reads<Ordinary>() {}));
    }

    @Test
    void applicationWithoutJackson2NeedsNoneOfItsClasses() throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.matches(".*jackson-(core|databind)-2.*")) {
                classPath.add(Path.of(entry).toUri().toURL());
            }
        }
        try (var loader = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(ClassUtils.isPresent(ObjectMapper.class.getName(), loader))
                    .isFalse();

            var startup = (Runnable) BeanUtils.instantiateClass(loader.loadClass(Startup.class.getName()));

            assertThatNoException().isThrownBy(startup::run);
        }
    }

    static class Startup implements Runnable {
        @Override
        public void run() {
            try (var application = new GenericApplicationContext()) {
                application.refresh();
                var mapper = new JsonMapper();
                var host = new Host(application);
                new ShapeFactory(mapper, host, new JavaBeanRule(host, Startup.class), new TypeIndex(mapper))
                        .forParameter(mapper.constructType(Long.class));
            }
        }
    }

    /** Gives the application a Jackson 2 mapper, with the modules that Spring registers by itself. */
    @SuppressWarnings("removal")
    private ObjectMapper jackson2() {
        ObjectMapper old = org.springframework.http.converter.json.Jackson2ObjectMapperBuilder.json()
                .build();
        application.getBeanFactory().registerSingleton("jackson2", old);
        return old;
    }

    private static com.fasterxml.jackson.databind.module.SimpleModule oldModule() {
        return new com.fasterxml.jackson.databind.module.SimpleModule();
    }

    private static Arguments row(Reads<?> bean, String expected) {
        return argumentSet(bean.type().toString().replaceAll("[\\w.]+[.$]", ""), bean, expected);
    }

    private @Nullable Object read(Reads<?> bean, String data, String... producers) {
        var event = new EventBuilder()
                .json(JsonValues.parse(data))
                .schemaVersion(JsonValues.parse("1"))
                .build();
        Verdict verdict = register(bean, producers).declaration().contract().verdict(event);
        assertThat(verdict).isInstanceOf(Verdict.Accepted.class);
        return ((Verdict.Accepted) verdict).value();
    }

    private Listener register(Object bean, String... producers) {
        application.getBeanFactory().registerSingleton("bean", bean);
        application.getBeanFactory().registerSingleton("mapper", mapper.build());
        application.refresh();
        return new ListenerRegistry(new Host(application), TestProducers.of(producers))
                .handlers()
                .get(0);
    }
}
