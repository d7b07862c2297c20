package dev.eventreceipts.autoconfigure;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.http.converter.autoconfigure.ServerHttpMessageConvertersCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.http.converter.yaml.JacksonYamlHttpMessageConverter;

/**
 * With the jar that reads contracts, the application's controllers would offer YAML and ignore their JSON settings. The
 * jar is there even if the receiver is off, so this does not depend on the receiver.
 */
@AutoConfiguration
@ConditionalOnClass(ServerHttpMessageConvertersCustomizer.class)
final class WithoutYamlAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(JacksonYamlHttpMessageConverter.class)
    ServerHttpMessageConvertersCustomizer eventReceiptsWithoutYaml() {
        return builder -> builder.configureMessageConvertersList(
                all -> all.removeIf(JacksonYamlHttpMessageConverter.class::isInstance));
    }
}
