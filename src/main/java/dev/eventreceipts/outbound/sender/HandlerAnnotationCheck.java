package dev.eventreceipts.outbound.sender;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.cache.annotation.Caching;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.Assert;

/**
 * Rejects the annotations with which a handler's changes would not happen exactly once, unless its method asks for that
 * with {@code NOT_SUPPORTED}.
 */
public final class HandlerAnnotationCheck {

    static final String LEAVES_TRANSACTION =
            "its @Transactional leaves the transaction that confirms its events, so its changes could happen twice."
                    + " Remove the propagation and the transaction manager from the annotation."
                    + " To run without a transaction, and at least once, put NOT_SUPPORTED on the method itself";

    private static final Set<Integer> JOINING_PROPAGATIONS = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_SUPPORTS,
            TransactionDefinition.PROPAGATION_MANDATORY,
            TransactionDefinition.PROPAGATION_NESTED);

    private static final String RETRIED = "A failed event is already retried, each time in a new transaction";
    private static final String SKIPPED = "A cached result would confirm an event without calling the method";

    /** Why each forbidden annotation is rejected. The keys are class names, because these libraries are optional. */
    private static final Map<String, String> REASONS = Map.of(
            "org.springframework.scheduling.annotation.Async", "Handlers already run in the background",
            "org.springframework.resilience.annotation.Retryable", RETRIED,
            "org.springframework.retry.annotation.Retryable", RETRIED,
            "io.github.resilience4j.retry.annotation.Retry", RETRIED,
            "org.springframework.cache.annotation.Cacheable", SKIPPED,
            "javax.cache.annotation.CacheResult", SKIPPED);

    private HandlerAnnotationCheck() {}

    /**
     * Checks a handler's method and its class.
     *
     * @return what {@code @Transactional} declares; null without that annotation
     * @throws IllegalArgumentException if an annotation breaks exactly-once; the message explains the fix
     */
    public static @Nullable TransactionAttribute check(Handler.BeanMethod handler, ApplicationContext application) {
        checkAdvice(handler.beanClass(), "its class");
        checkAdvice(handler.method(), "its method");
        var source = new AnnotationTransactionAttributeSource(false);
        source.setEmbeddedValueResolver(
                new EmbeddedValueResolver((ConfigurableBeanFactory) application.getAutowireCapableBeanFactory()));
        TransactionAttribute declared = source.getTransactionAttribute(handler.method(), handler.beanClass());
        if (declared != null) {
            boolean optsOut = isNotSupported(declared) && isTransactional(handler.method());
            Assert.isTrue(
                    optsOut || JOINING_PROPAGATIONS.contains(declared.getPropagationBehavior()), LEAVES_TRANSACTION);
            checkTransaction(declared);
        }
        return declared;
    }

    static boolean isNotSupported(TransactionDefinition definition) {
        return definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
    }

    private static boolean isTransactional(Method method) {
        var annotations = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        return annotations.isPresent(Transactional.class) || annotations.isPresent("jakarta.transaction.Transactional");
    }

    private static void checkAdvice(AnnotatedElement element, String location) {
        String message = "@%s on %s breaks exactly-once. Remove it. %s";
        for (var annotation : MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)) {
            Class<?> type = annotation.getType();
            String reason = REASONS.get(type.getName());
            Assert.isNull(reason, () -> message.formatted(type.getSimpleName(), location, reason));
            Assert.isTrue(
                    type != Caching.class || annotation.hasDefaultValue("cacheable"),
                    () -> message.formatted("Caching(cacheable)", location, SKIPPED));
        }
    }

    private static void checkTransaction(TransactionAttribute declared) {
        Assert.isTrue(
                !declared.isReadOnly(),
                "its @Transactional is read-only, but the transaction must confirm the event. Annotate the method with"
                        + " @Transactional, without readOnly");
        Assert.isTrue(
                !(declared instanceof RuleBasedTransactionAttribute rules)
                        || rules.getRollbackRules().stream().noneMatch(NoRollbackRuleAttribute.class::isInstance),
                "its @Transactional has noRollbackFor or dontRollbackOn, but every exception rolls a handler's"
                        + " transaction back. Catch the exception in the method instead");
        Assert.isTrue(
                declared.getLabels().isEmpty(),
                "its @Transactional has a label, which would not reach the transaction manager. Remove the label");
    }
}
