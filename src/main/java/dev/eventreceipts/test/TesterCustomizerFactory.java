package dev.eventreceipts.test;

import dev.eventreceipts.autoconfigure.EventReceiptsAutoConfiguration;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.ClassUtils;

/**
 * Adds {@link TestCredentials}, a {@link WebhookTester} and default settings to each test context that has a receiver.
 * Spring's TestContext framework finds this class in {@code spring.factories}; {@code SpringApplication} never asks for
 * it.
 */
final class TesterCustomizerFactory implements ContextCustomizerFactory {

    @Override
    public ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        return new Customizer();
    }

    /** A record, so that all customizers are equal and do not affect Spring's context cache. */
    private record Customizer() implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration config) {
            context.addBeanFactoryPostProcessor(beans -> {
                if (beans.containsBeanDefinition(EventReceiptsAutoConfiguration.class.getName())) {
                    addDefaults(context);
                    addBeans(context, beans);
                }
            });
        }

        /**
         * Keeps the rejections of an earlier test run from being replayed during this one. All of the application's
         * property sources exist by now, so an explicit setting takes precedence.
         */
        private static void addDefaults(ConfigurableApplicationContext context) {
            Map<String, Object> defaults = Map.of("event-receipts.replay-on-deployment", false);
            context.getEnvironment()
                    .getPropertySources()
                    .addLast(new MapPropertySource("eventReceiptsTestDefaults", defaults));
        }

        private static void addBeans(ConfigurableApplicationContext context, ConfigurableListableBeanFactory beans) {
            TestCredentials credentials = new TestCredentials();
            TestedReceiver receiver = new TestedReceiver(context);
            beans.registerSingleton("eventReceiptsTestCredentials", credentials);
            context.addApplicationListener(event -> {
                if (event instanceof ContextRefreshedEvent && context.equals(event.getSource())) {
                    receiver.announceAttempts();
                }
            });
            if (ClassUtils.isPresent("org.assertj.core.api.Assertions", context.getClassLoader())) {
                beans.registerSingleton("eventReceiptsWebhookTester", new WebhookTester(receiver, credentials));
            }
        }
    }
}
