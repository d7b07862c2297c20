package dev.eventreceipts.outbound.sender;

import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

/**
 * Makes the application's cache managers report to {@link CacheEvictions} during a handler's transaction. Other threads
 * get the original caches. The proxy is a subclass, so that a manager can still be injected by its class.
 *
 * <p>Intercepting only the cache annotations would miss an eviction in code.
 */
public final class CacheManagerPostProcessor implements BeanPostProcessor, PriorityOrdered {

    private static final Logger log = LoggerFactory.getLogger(CacheManagerPostProcessor.class);

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof CacheManager)) {
            return bean;
        }
        if (hasFinalMethod(ClassUtils.getUserClass(bean))) {
            return withoutProxy(bean, name);
        }
        var factory = new ProxyFactory(bean);
        factory.setProxyTargetClass(true);
        factory.addAdvice((MethodInterceptor) CacheManagerPostProcessor::decorateCache);
        try {
            return factory.getProxy(bean.getClass().getClassLoader());
        } catch (AopConfigException e) {
            log.debug("The cache manager {} cannot be subclassed", name, e);
            return withoutProxy(bean, name);
        }
    }

    /** A final method would run on the proxy, whose fields are empty. */
    private static boolean hasFinalMethod(Class<?> type) {
        return !Proxy.isProxyClass(type)
                && Stream.of(type.getMethods())
                        .filter(method -> method.getDeclaringClass() != Object.class)
                        .anyMatch(method ->
                                Modifier.isFinal(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()));
    }

    private static Object withoutProxy(Object manager, String name) {
        log.warn(
                "The cache manager {} cannot be proxied, so entries that a listener changes can become stale, as in"
                        + " any other transaction. Remove 'final' from {} and its public methods, and give it a constructor"
                        + " that is not private",
                name,
                manager.getClass().getName());
        return manager;
    }

    private static @Nullable Object decorateCache(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        return result instanceof Cache cache
                        && CacheEvictions.current() != null
                        && call.getMethod().getReturnType() == Cache.class
                ? CacheEvictions.watch(cache)
                : result;
    }

    /** Is registered early, because creating another post-processor may create a cache manager. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
