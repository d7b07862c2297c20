package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.eventreceipts.At;
import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.ImmutableReceipt;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import dev.eventreceipts.test.TestReceipts;
import jakarta.validation.Constraint;
import jakarta.validation.Payload;
import jakarta.validation.Valid;
import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.beans.BeanUtils;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.json.JsonMapper;

/** Placeholders, Jackson's names and constraints are obeyed, and a misplaced {@code @At} fails startup. */
@SuppressWarnings("unused") // The listeners are found by their annotations.
class ListenerAnnotationsTests {

    @AutoClose
    private final GenericApplicationContext application = new GenericApplicationContext();

    /** A subclass chooses the record. */
    abstract static class Reads<T> {
        @WebhookListener(id = "shop", from = "github", type = "a")
        void listen(@Valid @NotNull T event) {}
    }

    static class Placeholders {
        @WebhookListener(
                id = "ship-${shop.name}",
                from = "${shop.producer:github}",
                type = {"${shop.types}", "#{'c d'.split(' ')}", "\\${e}#{'#'}{f}"},
                versions = "#{1 + 1}",
                when = "/livemode=${shop.live}",
                key = "${shop.key:subject}")
        void listen() {}
    }

    @Test
    void placeholdersAndExpressionsAreResolvedInAllAttributes() {
        Map<String, Object> settings = Map.of("shop.name", "toys", "shop.types", "a, b", "shop.live", true);
        application.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", settings));

        ConsumerContract contract = find(new Placeholders()).declaration().contract();

        assertThat(contract.id()).isEqualTo("ship-toys");
        assertThat(contract.from()).containsExactly("github");
        assertThat(contract.types()).containsExactly("a", "b", "c", "d", "${e}#{f}");
        assertThat(contract.acceptedVersions().get(0).version()).isEqualTo(2);
        assertThat(contract.parts().get(0).when()).singleElement().hasToString("/livemode=true");
        assertThat(Objects.requireNonNull(contract.order()).key()).containsExactly("subject");
    }

    @JsonNaming(PropertyNamingStrategies.KebabCaseStrategy.class)
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Order(
            @JsonAlias("ref") @Nullable String orderId,
            @Nullable Buyer theBuyer,
            @JsonProperty(value = "states", required = true) List<State> history) {

        @JsonCreator
        Order {}

        @JsonIgnore
        boolean isNew() {
            return history.isEmpty();
        }
    }

    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    record Buyer(
            @Nullable String fullName,
            @JsonAlias({"mail", "e_mail"}) @Nullable String email) {}

    enum State {
        @JsonAlias("settled")
        @JsonProperty("P")
        PAID,
        @JsonProperty("O")
        OPEN
    }

    @Test
    void jacksonsNamesAreObeyed() {
        Verdict verdict = verdict(new Reads<Order>() {}, """
                {"ref":"o1", "the-buyer":{"FullName":"Ada", "e_mail":"a@b"}, "states":["O", "P", "settled"]}""");

        assertThat(verdict)
                .isInstanceOfSatisfying(
                        Verdict.Accepted.class,
                        accepted -> assertThat(accepted.value())
                                .isEqualTo(new Order(
                                        "o1", new Buyer("Ada", "a@b"), List.of(State.OPEN, State.PAID, State.PAID))));
    }

    @Test
    void otherInstancesKnowTheAliasesOfTheFields() {
        assertThat(readByOtherInstance(find(new Reads<Order>() {})).verdict(event("{\"ref\":\"o1\",\"states\":[]}")))
                .isInstanceOfSatisfying(
                        Verdict.Accepted.class,
                        accepted -> assertThat(accepted.projection()).contains("\"orderId\":\"o1\""));
    }

    @SuppressWarnings("deprecation") // Applications that come from Spring Boot 3 still have these annotations.
    static class OldNullness {

        @Reflective
        record Event(
                @org.springframework.lang.NonNull String id,
                @org.springframework.lang.Nullable String note) {}

        @WebhookListener(id = "shop", from = "github", type = "a")
        void listen(@org.springframework.lang.NonNull Event event) {}
    }

    @Test
    void springsHintsForToolsAreAllowedEverywhere() {
        assertThat(verdict(new OldNullness(), "{\"id\":\"a\"}")).isInstanceOf(Verdict.Accepted.class);
    }

    @Size(min = 3, max = 3, message = "is no currency")
    @Constraint(validatedBy = {})
    @Retention(RetentionPolicy.RUNTIME)
    @interface Currency {
        String message() default "";

        Class<?>[] groups() default {};

        Class<? extends Payload>[] payload() default {};
    }

    record Payment(
            @Positive(message = "is too low") long amountPaid,
            @Nullable Price price,
            @Nullable Notes notes,
            @Nullable Discount discount) {

        @AssertTrue(message = "is odd")
        boolean isEven() {
            return amountPaid % 2 == 0;
        }
    }

    record Price(@Currency String currency) {}

    record Notes(List<@NotBlank(message = "is blank") String> lines) {}

    /** Kotlin, too, puts a constraint only on the constructor's parameter. */
    record Discount(int percent) {
        Discount(@Positive(message = "is too low") int percent) {
            this.percent = percent;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -4                          | amountPaid: shop reads /amount_paid, which violates @Positive: is too low.
            5                           | Payment: shop reads the whole data, which violates @AssertTrue: even is odd.
            4,"price":{"currency":"e"}  | price.currency: shop reads /price/currency, which violates @Size: is no currency.
            4,"notes":{"lines":[" "]}   | notes.lines: shop reads /notes/lines, which violates @NotBlank: is blank.
            4,"discount":{"percent":0}  | discount.percent: shop reads /discount/percent, which violates @Positive: is too low.
            """)
    void eventThatViolatesAConstraintIsRejected(String members, String violation) {
        application.registerBean(LocalValidatorFactoryBean.class);

        assertThat(verdict(new Reads<Payment>() {}, "{\"amount_paid\":" + members + "}"))
                .isInstanceOfSatisfying(
                        Verdict.Rejected.class,
                        rejected -> assertThat(rejected.violations().stream()
                                        .map(each -> each.code() + ": " + each.detail())
                                        .collect(Collectors.joining()))
                                .isEqualTo("invalid-data-" + violation));
    }

    @Test
    void eventThatMeetsTheConstraintsIsAccepted() {
        application.registerBean(LocalValidatorFactoryBean.class);

        String payment = """
                {"amount_paid":4,"price":{"currency":"eur"}}""";
        assertThat(verdict(new Reads<Payment>() {}, payment)).isInstanceOf(Verdict.Accepted.class);
    }

    record Fragile(int count) {
        @AssertTrue
        boolean isDivisor() {
            return 12 % count == 0;
        }
    }

    @Test
    void eventIsRejectedIfItsValidationThrows() {
        application.registerBean(LocalValidatorFactoryBean.class);

        assertThat(verdict(new Reads<Fragile>() {}, "{\"count\":0}")).isInstanceOf(Verdict.Rejected.class);
    }

    @Test
    void violationThatAnotherInstanceHasAcceptedNeverReachesTheListener() {
        application.registerBean(LocalValidatorFactoryBean.class);
        Listener listener = find(new Reads<Payment>() {});
        ConsumerContract stored = readByOtherInstance(listener);
        ValidEvent event = event("{\"amount_paid\":-4}");
        Receipt any = TestReceipts.of("shop", Map.of());
        var receipt = new ImmutableReceipt(
                any.id(),
                "shop",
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
                1);

        assertThat(stored.verdict(event)).isInstanceOf(Verdict.Accepted.class);
        assertThatExceptionOfType(NonRetryableEventException.class)
                .isThrownBy(() -> listener.prepare(List.of(new Handler.Input(receipt, event))))
                .withMessageContaining("violates @Positive");
    }

    @Test
    void constraintWithoutAValidatorFailsStartup() {
        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(new Reads<Notes>() {}))
                .withMessageContainingAll("Notes has constraints", "spring-boot-starter-validation");
    }

    static class UnknownPlaceholder {
        @WebhookListener(id = "a", from = "github", type = "a", when = "/livemode=${shop.live}")
        void listen() {}
    }

    static class BrokenExpression {
        @WebhookListener(id = "a", from = "github", type = "#{@nobody.types}")
        void listen() {}
    }

    static class PointedParameter {
        @WebhookListener(id = "a", from = "github", type = "a")
        void listen(@At("/id") String id) {}
    }

    static class TwoPlaces extends Reads<TwoPlaces.Event> {
        record Event(@At("/a") @JsonAlias("b") String id) {}
    }

    static class Polymorphic extends Reads<Polymorphic.Typed> {
        @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
        sealed interface Typed {}

        record Event(@At("/a") String id) implements Typed {}
    }

    static class WrongConstraint extends Reads<WrongConstraint.Event> {
        record Event(@NotBlank long amount) {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            UnknownPlaceholder  | when = "/livemode=${shop.live}" cannot be resolved
            BrokenExpression    | type = "#{@nobody.types}" cannot be resolved
            PointedParameter    | @At on its parameter 1 is not supported
            TwoPlaces           | Event.id has both @At and @JsonAlias
            Polymorphic         | @At on Event.id is inside a value that Jackson reads as a whole
            WrongConstraint     | the constraints of Event cannot be checked
            """)
    void annotationThatIsNotObeyedFailsStartup(String name, String message) throws ClassNotFoundException {
        application.registerBean(LocalValidatorFactoryBean.class);
        Class<?> type = Class.forName(getClass().getName() + "$" + name);

        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(BeanUtils.instantiateClass(type)))
                .withMessageContainingAll(type.getName() + ".listen", message);
    }

    @Test
    void protobufClassGetsTheAdviceToTakeARecord() {
        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(new Reads<com.google.protobuf.Api>() {}))
                .withMessageContainingAll("com.google.protobuf.Api is a Protobuf class", "Take a record")
                .withMessageNotContaining("constructor");
    }

    record Signed(com.google.protobuf.ByteString signature) {}

    @Test
    void protobufTypeInARecordGetsTheAdviceToTakeAPlainType() {
        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(new Reads<Signed>() {}))
                .withMessageContainingAll("ByteString is a Protobuf class", "byte[]");
    }

    record Parcel(String parcelId, @At("/Carrier/Name") String carrier) {}

    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    record NamedParcel(String parcelId, @At("/Carrier/Name") String carrier) {}

    @Test
    void atWithCaseInsensitivePropertiesGetsTheAdviceToUseANamingStrategy() {
        application.registerBean(
                JsonMapper.class,
                () -> JsonMapper.builder()
                        .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
                        .build());

        assertThatExceptionOfType(InvalidSetupException.class)
                .isThrownBy(() -> find(new Reads<Parcel>() {}))
                .withMessageContaining("@JsonNaming(UpperCamelCaseStrategy.class) instead of that setting");
    }

    static class Parcels {
        @WebhookListener(id = "parcels", type = "*", key = "parcelId")
        void on(NamedParcel parcel) {}
    }

    @Test
    void upperCamelCaseFindsTheKeyAndIgnoresUnreadFields() {
        var verdict = (Verdict.Accepted) verdict(new Parcels(), """
                {"ParcelId":"p-1","Carrier":{"Name":"post"},"Attempt":2}""");

        assertThat(verdict.key().value()).isEqualTo("p-1");
        assertThat(verdict.readValues().values()).hasToString("""
                {"parcelId":"p-1","carrier":"post"}""");
    }

    private static ConsumerContract readByOtherInstance(Listener listener) {
        return ContractYaml.readListener(listener.declaration().text());
    }

    private Verdict verdict(Object bean, String body) {
        return find(bean).declaration().contract().verdict(event(body));
    }

    private static ValidEvent event(String body) {
        var data = JsonValues.parse(body);
        return new EventBuilder()
                .json(data)
                .schemaVersion(JsonValues.parse("1"))
                .build();
    }

    private Listener find(Object bean) {
        application.getBeanFactory().registerSingleton("bean", bean);
        application.refresh();
        return new ListenerRegistry(new Host(application), TestProducers.of("github.secrets=made-up-for-this-test"))
                .handlers()
                .get(0);
    }
}
