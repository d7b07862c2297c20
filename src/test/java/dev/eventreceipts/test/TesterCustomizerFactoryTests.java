package dev.eventreceipts.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.autoconfigure.EventReceiptsAutoConfiguration;
import dev.eventreceipts.autoconfigure.SettingsBinder;
import dev.eventreceipts.operations.replay.ReplayProperties;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootContextLoader;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.MergedContextConfiguration;

class TesterCustomizerFactoryTests {

    @Test
    void replayOnDeploymentIsOffByDefault() {
        assertThat(replaysOnDeployment(Map.of())).isFalse();
    }

    @Test
    void explicitSettingTurnsReplayOnDeploymentOn() {
        assertThat(replaysOnDeployment(Map.of("event-receipts.replayOnDeployment", true)))
                .isTrue();
    }

    private boolean replaysOnDeployment(Map<String, Object> settings) {
        try (var context = new GenericApplicationContext()) {
            context.registerBean(EventReceiptsAutoConfiguration.class.getName(), Object.class);
            var config = new MergedContextConfiguration(getClass(), null, null, null, new SpringBootContextLoader());
            new TesterCustomizerFactory()
                    .createContextCustomizer(getClass(), List.of())
                    .customizeContext(context, config);
            // Like a @PropertySource, these settings are added after the customizer has run.
            context.getEnvironment().getPropertySources().addLast(new MapPropertySource("application", settings));
            context.getBeanFactoryPostProcessors()
                    .forEach(each -> each.postProcessBeanFactory(context.getBeanFactory()));
            return new SettingsBinder(context.getEnvironment())
                    .get(ReplayProperties.class)
                    .replayOnDeployment();
        }
    }
}
