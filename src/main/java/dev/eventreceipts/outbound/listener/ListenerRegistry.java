package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.revision.ContractSource;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.outbound.sender.Handler;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.MethodIntrospector.MetadataLookup;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.stereotype.Component;

/** The {@link WebhookListener} methods of the application's beans. */
@Component
class ListenerRegistry implements ContractSource, Handler.Source {

    private static final Logger log = LoggerFactory.getLogger(ListenerRegistry.class);

    private final Map<String, Listener> byId = new TreeMap<>();

    /** @throws InvalidSetupException with all listeners that are misconfigured */
    ListenerRegistry(Host host, ProducerRegistry producers) {
        var beans = (ConfigurableListableBeanFactory) host.context().getAutowireCapableBeanFactory();
        Map<String, List<ListenerMethod>> methodsById = new TreeMap<>();
        List<InvalidSetupException> failures = new ArrayList<>();
        for (String name : beans.getBeanNamesForType(Object.class)) {
            if (hidesItsClass(beans, name)) {
                create(beans, name);
            }
            Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
            if (type != null && !ScopedProxyUtils.isScopedTarget(name)) {
                findAnnotations(type).forEach((method, annotation) -> {
                    try {
                        var found = new ListenerMethod(beans.getBean(name), method, annotation, producers, host);
                        methodsById
                                .computeIfAbsent(found.contract().id(), _ -> new ArrayList<>())
                                .add(found);
                        warnIfReadsBody(found);
                    } catch (InvalidSetupException e) {
                        failures.add(e);
                    }
                });
            }
        }
        for (List<ListenerMethod> methods : methodsById.values()) {
            try {
                add(new Listener(methods));
            } catch (InvalidSetupException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw new InvalidSetupException(
                    failures.stream().map(InvalidSetupException::problem).collect(Collectors.joining("\n")),
                    failures.stream().map(InvalidSetupException::fix).distinct().collect(Collectors.joining("\n")));
        }
        if (!byId.isEmpty()) {
            warnIfOnlyJackson2HasANamingStrategy(host);
        }
    }

    private static void warnIfOnlyJackson2HasANamingStrategy(Host host) {
        String key = "spring.jackson2.property-naming-strategy";
        boolean isSet = Binder.get(host.context().getEnvironment())
                .bind(key, String.class)
                .isBound();
        if (isSet && !PayloadMapper.hasNamingStrategy(host)) {
            log.warn(
                    "{} is set, but listeners read events with Jackson 3, which has no naming strategy. A field such as"
                            + " coupon_code may not reach couponCode. Set spring.jackson.property-naming-strategy too.",
                    key);
        }
    }

    /**
     * Whether the bean must be created to see its methods, because its {@code @Bean} method declares only an interface
     * or an abstract class. With lazy initialization, nothing else might ever create it. Spring's own beans have no
     * listeners, and a bean that is marked {@code @Lazy} may be unable to start now.
     */
    private static boolean hidesItsClass(ConfigurableListableBeanFactory beans, String name) {
        if (!beans.containsBeanDefinition(name) || beans.isCurrentlyInCreation(name)) {
            return false;
        }
        if (!(beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition definition)) {
            return false;
        }
        Class<?> declared = beans.getType(name, /* allowFactoryBeanInit= */ false);
        return isEagerBeanOfApplication(definition) && !isConcreteClass(declared);
    }

    /** Whether it is a singleton from one of the application's {@code @Bean} methods, and not marked {@code @Lazy}. */
    private static boolean isEagerBeanOfApplication(AnnotatedBeanDefinition definition) {
        MethodMetadata factory = definition.getFactoryMethodMetadata();
        if (factory == null || !definition.isSingleton()) {
            return false;
        }
        boolean belongsToSpring = factory.getDeclaringClassName().startsWith("org.springframework.");
        boolean isMarkedLazy = factory.isAnnotated(Lazy.class.getName())
                || definition.getMetadata().isAnnotated(Lazy.class.getName());
        return !belongsToSpring && !isMarkedLazy;
    }

    private static boolean isConcreteClass(@Nullable Class<?> type) {
        return type != null && type != Object.class && !Modifier.isAbstract(type.getModifiers());
    }

    private static void create(ConfigurableListableBeanFactory beans, String name) {
        try {
            beans.getBean(name);
        } catch (BeanCreationException e) {
            if (!beans.getBeanDefinition(name).isLazyInit()) {
                throw e;
            }
            throw new InvalidSetupException(
                    "The lazy bean %s was created to look for listeners, and has failed: %s."
                            .formatted(name, e.getMostSpecificCause()),
                    "If it has no listeners, add @Lazy to its @Bean method.");
        }
    }

    private static Map<Method, WebhookListener> findAnnotations(Class<?> type) {
        MetadataLookup<WebhookListener> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, WebhookListener.class);
        try {
            return MethodIntrospector.selectMethods(type, lookup);
        } catch (IllegalStateException | LinkageError e) {
            // A library's bean may have methods whose types are not on the class path.
            if (hasListenerInClassFiles(type)) {
                throw new InvalidSetupException(
                        "The listeners of %s cannot be read, because one of its methods needs a missing class: %s."
                                .formatted(type.getName(), NestedExceptionUtils.getMostSpecificCause(e)),
                        "Add that class to the class path, or move the listeners to another bean.");
            }
            return Map.of();
        }
    }

    private static boolean hasListenerInClassFiles(Class<?> type) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            if (hasListenerInClassFile(each)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasListenerInClassFile(Class<?> type) {
        try {
            return new SimpleMetadataReaderFactory(type.getClassLoader())
                    .getMetadataReader(type.getName())
                    .getAnnotationMetadata()
                    .hasAnnotatedMethods(WebhookListener.class.getName());
        } catch (IOException _) { // A generated class has no file.
            return false;
        }
    }

    private void add(Listener listener) {
        for (Listener other : byId.values()) {
            if (other.contract().splitsVersionsWith(listener.contract())) {
                log.warn(
                        "The listeners {} and {} accept different versions of the same type, so every such event is rejected by one of them."
                                + " One consumer needs one id: give their methods the same id. Each listener holds rejections of events that the other has handled."
                                + " Dismiss those before you merge the listeners, or the deployment replays them, and they are handled twice."
                                + " Stop all old instances before the merged release starts.",
                        other.name(),
                        listener.name());
            }
        }
        byId.put(listener.name(), listener);
    }

    private static void warnIfReadsBody(ListenerMethod method) {
        if (method.part().readsBody()) {
            // Log only at INFO if the method also takes a record. It then often takes the CloudEvent or the body just
            // to read an attribute or to archive the event.
            log.atLevel(method.takesCheckedParameter() ? Level.INFO : Level.WARN)
                    .log("The listener {}: {}", method, Declaration.BODY_WARNING);
        }
    }

    @Override
    public List<Listener> handlers() {
        return List.copyOf(byId.values());
    }

    @Override
    public List<Declaration> declarations() {
        return byId.values().stream().map(Listener::declaration).toList();
    }

    @Override
    public String origin() {
        return "the listeners";
    }
}
