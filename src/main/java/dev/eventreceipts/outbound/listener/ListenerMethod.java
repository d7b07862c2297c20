package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.At;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.UnlabelledJson;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractPart;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.ImmutableReceipt;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.outbound.sender.HandlerAnnotationCheck;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import io.cloudevents.CloudEvent;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.JsonNode;

/** One {@link WebhookListener} method: its part of the {@link Listener}'s contract, and how it is called. */
final class ListenerMethod {

    /** The parameter types that a method may have in addition to the one that Jackson reads. */
    private static final Set<Class<?>> OTHER_PARAMETERS =
            Set.of(Receipt.class, CloudEvent.class, JsonNode.class, String.class);

    private static final String NEEDS_LISTS =
            "it has a batchSize, so it is called once for several events. Make each parameter a List, as in (List<Payment> payments, List<Receipt> receipts), or remove batchSize";

    private final Object bean;
    private final Method method;

    /** The corresponding method of the bean's proxy. */
    private final Method invocable;

    private final Handler.Limits limits;

    /** What the method gets of each event: the types of its parameters or, with a batch size, of their elements. */
    private final List<ResolvableType> parameters;

    private final ConsumerContract declared;

    /** An event with its receipt, and the result of validating it against the method's current contract. */
    record Accepted(Receipt receipt, ValidEvent event, Verdict.Accepted verdict) {}

    /**
     * @param bean with its proxies, so that {@code @Transactional} and other advice apply
     * @throws InvalidSetupException if the listener is misconfigured
     */
    ListenerMethod(Object bean, Method method, WebhookListener written, ProducerRegistry producers, Host host) {
        this.bean = bean;
        this.method = method;
        try {
            this.invocable = findInvocable();
            checkParameterAnnotations();
            HandlerAnnotationCheck.check(beanMethod(), host.context());
            var beans = (ConfigurableBeanFactory) host.context().getAutowireCapableBeanFactory();
            WebhookListener annotation = new PlaceholderResolver(beans).resolve(written);
            this.limits = ListenerLimitsReader.read(annotation);
            Assert.isTrue(
                    takesLists() || written.batchSize().isEmpty(),
                    "its batchSize resolves to nothing. Set the property, or give the placeholder a default such as 1");
            this.parameters = findParameters();
            ConsumerContract contract = ListenerContractFactory.declare(
                    annotation,
                    beanClass(),
                    payloadType(),
                    findStripeTypes(),
                    parameterClasses().anyMatch(JsonNode.class::equals),
                    producers,
                    host);
            this.declared = readsBody() ? contract.withReadsBody() : contract;
        } catch (IllegalArgumentException e) {
            throw misconfigured(e.getMessage());
        } catch (InvalidContractException e) {
            throw misconfigured(findAttribute(e.location()) + " " + e.problem());
        }
    }

    private InvalidSetupException misconfigured(@Nullable String problem) {
        return new InvalidSetupException("The listener %s is misconfigured: %s.".formatted(this, problem));
    }

    /** Translates a location in a contract, such as {@code /order/by}, to the annotation's attribute. */
    private static String findAttribute(String location) {
        if (location.startsWith("/when")) {
            return "when";
        }
        return switch (location.substring(location.lastIndexOf('/') + 1)) {
            case "by" -> "orderBy";
            case "key" -> "key";
            case "scope" -> "keyScope";
            case "dataschema" -> "dataschema";
            case "version", "name" -> "versions";
            default -> location.startsWith("/types") ? "type" : location;
        };
    }

    private Method findInvocable() {
        int modifiers = method.getModifiers();
        Assert.isTrue(
                !Modifier.isPrivate(modifiers) && !Modifier.isStatic(modifiers),
                "it is private or static, so it cannot be called through the bean's proxy. Remove that modifier");
        Assert.isTrue(
                !Modifier.isFinal(modifiers) || !AopUtils.isCglibProxy(bean),
                "it is final, so it cannot be called through the bean's proxy. Remove final, or in Kotlin declare it open");
        Assert.isTrue(
                !KotlinDetector.isSuspendingFunction(method), "it may return before its work is done. Remove suspend");
        Class<?> result = method.getReturnType();
        Assert.isTrue(
                !Future.class.isAssignableFrom(result)
                        && !CompletionStage.class.isAssignableFrom(result)
                        && ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) == null,
                "it returns before its work is done. Wait for the result in the method, and return nothing");
        try {
            Method found = AopUtils.selectInvocableMethod(method, bean.getClass());
            ReflectionUtils.makeAccessible(found); // Like an @EventListener, it need not be public.
            return found;
        } catch (IllegalStateException e) {
            throw new IllegalArgumentException(
                    "the bean's proxy has only the methods of its interfaces. Declare the method in one of them", e);
        }
    }

    private void checkParameterAnnotations() {
        for (MethodParameter parameter : new AnnotatedMethod(method).getMethodParameters()) {
            Assert.isTrue(
                    !parameter.hasParameterAnnotation(At.class),
                    "@At on its parameter %s is not supported. Put it on a component of a record"
                            .formatted(parameter.getParameterIndex() + 1));
        }
    }

    private List<ResolvableType> findParameters() {
        Assert.isTrue(!takesLists() || method.getParameterCount() > 0, NEEDS_LISTS);
        return Stream.of(method.getGenericParameterTypes())
                .map(type -> takesLists() ? elementOf(type) : type)
                .map(type -> ResolvableType.forType(GenericTypeResolver.resolveType(type, beanClass())))
                .toList();
    }

    private static Type elementOf(Type parameter) {
        if (!(parameter instanceof ParameterizedType list) || list.getRawType() != List.class) {
            throw new IllegalArgumentException(NEEDS_LISTS);
        }
        Type element = list.getActualTypeArguments()[0];
        // Kotlin compiles List<Payment> to List<? extends Payment>.
        return element instanceof WildcardType wildcard ? wildcard.getUpperBounds()[0] : element;
    }

    private boolean takesLists() {
        return limits.batchSize() != null;
    }

    private @Nullable Type payloadType() {
        List<Type> payloads = new ArrayList<>();
        for (ResolvableType type : parameters) {
            Class<?> raw = type.toClass();
            if (!OTHER_PARAMETERS.contains(raw) && !isOfStripe(raw)) {
                Assert.isTrue(
                        !BeanUtils.isSimpleValueType(raw) && raw != byte[].class,
                        "it has a parameter of the type %s. Use a record or another class with properties, Receipt, CloudEvent, String, Jackson 3's JsonNode or a class of stripe-java"
                                .formatted(type));
                boolean isMeantAsBatch = raw == List.class
                        && List.of(Receipt.class, CloudEvent.class)
                                .contains(type.getGeneric().toClass());
                Assert.isTrue(
                        !isMeantAsBatch,
                        "it takes a %s, but has no batchSize. Add one, as in batchSize = \"100\"".formatted(type));
                payloads.add(type.getType());
            }
        }
        Assert.isTrue(payloads.size() <= 1, "it has several parameters for Jackson to read. Nest them in one record");
        return payloads.isEmpty() ? null : payloads.getFirst();
    }

    private Stream<Class<?>> parameterClasses() {
        return parameters.stream().map(ResolvableType::toClass);
    }

    private List<Class<?>> findStripeTypes() {
        return parameterClasses().filter(ListenerMethod::isOfStripe).toList();
    }

    /** Whether the class belongs to stripe-java. Only the name is compared, because stripe-java may be absent. */
    private static boolean isOfStripe(Class<?> type) {
        return type.getName().startsWith("com.stripe.");
    }

    private boolean readsBody() {
        return parameterClasses().anyMatch(type -> type != Receipt.class && OTHER_PARAMETERS.contains(type));
    }

    /** Whether the method takes a record or a class of stripe-java, which the receiver checks. */
    boolean takesCheckedParameter() {
        return !parameterClasses().allMatch(OTHER_PARAMETERS::contains);
    }

    ConsumerContract contract() {
        return declared;
    }

    /** The only part of the {@link #contract}. */
    ContractPart part() {
        return declared.parts().getFirst();
    }

    Handler.Limits limits() {
        return limits;
    }

    private Class<?> beanClass() {
        return AopProxyUtils.ultimateTargetClass(bean);
    }

    Handler.BeanMethod beanMethod() {
        return new Handler.BeanMethod(beanClass(), method);
    }

    /** Creates the arguments for events that this method's contract has accepted. */
    Handler.Call prepare(List<Accepted> events) {
        Object[] arguments = parameterClasses()
                .map(type -> takesLists() ? argumentList(type, events) : argument(type, events.getFirst()))
                .toArray();
        return () -> {
            try {
                invocable.invoke(bean, arguments);
            } catch (InvocationTargetException e) {
                ReflectionUtils.rethrowException(e.getTargetException());
            }
        };
    }

    /** Returns one argument per event in a mutable list, because the listener may change it, for example to sort it. */
    private static List<Object> argumentList(Class<?> type, List<Accepted> events) {
        return events.stream().map(event -> argument(type, event)).collect(Collectors.toCollection(ArrayList::new));
    }

    private static Object argument(Class<?> type, Accepted accepted) {
        ValidEvent event = accepted.event();
        Verdict.Accepted verdict = accepted.verdict();
        if (type == Receipt.class) {
            return withOwnResult(accepted.receipt(), verdict);
        }
        if (type == CloudEvent.class) {
            return CloudEventWriter.toSdkEvent(event);
        }
        if (type == JsonNode.class) {
            return UnlabelledJson.read(event);
        }
        if (type == String.class) {
            return event.data() == null ? "" : new String(event.data(), StandardCharsets.UTF_8);
        }
        if (isOfStripe(type)) {
            return StripeBinding.read(type, UnlabelledJson.read(event));
        }
        return Objects.requireNonNull(verdict.value());
    }

    /** Replaces the stored projection and result version with those of the running code. */
    private static Receipt withOwnResult(Receipt stored, Verdict.Accepted verdict) {
        return new ImmutableReceipt(
                stored.id(),
                stored.consumer(),
                stored.source(),
                stored.eventId(),
                stored.type(),
                stored.subject(),
                stored.producer(),
                stored.schemaVersion(),
                stored.schemaVersionName(),
                verdict.resultVersion(),
                JsonValues.parse(verdict.projection()),
                stored.recordedAt(),
                stored.overtaken(),
                stored.attempt());
    }

    /** The class and the name of the method. */
    @Override
    public String toString() {
        return beanMethod().name();
    }
}
