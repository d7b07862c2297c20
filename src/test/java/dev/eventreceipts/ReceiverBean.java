package dev.eventreceipts;

import dev.eventreceipts.autoconfigure.ReceiverContext;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.util.ReflectionUtils;

/**
 * Injects a bean of the receiver's own application context into a field or parameter of a test. {@code @Autowired}
 * finds only the beans of the host.
 */
@Target({ElementType.FIELD, ElementType.PARAMETER})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ReceiverBean.Injector.class)
public @interface ReceiverBean {

    class Injector implements TestInstancePostProcessor, ParameterResolver {

        @Override
        public void postProcessTestInstance(Object test, ExtensionContext context) {
            ReflectionUtils.doWithFields(
                    test.getClass(),
                    field -> {
                        ReflectionUtils.makeAccessible(field);
                        field.set(test, findBean(field.getType(), context));
                    },
                    field -> field.isAnnotationPresent(ReceiverBean.class));
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.isAnnotated(ReceiverBean.class);
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return findBean(parameter.getParameter().getType(), context);
        }

        private static Object findBean(Class<?> type, ExtensionContext context) {
            return SpringExtension.getApplicationContext(context)
                    .getBean(ReceiverContext.class)
                    .context()
                    .getBean(type);
        }
    }
}
