package dev.eventreceipts.inbound.delivery;

import java.util.List;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Decides whether the JSON of HTTP responses is indented. The shared mapper always stays compact, because it also
 * writes exports and what targets get.
 */
final class ResponseFormat implements WebMvcConfigurer {

    private final JsonMapper mapper;

    ResponseFormat(JsonMapper shared, boolean isIndented) {
        this.mapper = isIndented ? indent(shared) : shared;
    }

    private static JsonMapper indent(JsonMapper compact) {
        Separators separators = Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER);
        return compact.rebuild()
                .enable(SerializationFeature.INDENT_OUTPUT)
                .defaultPrettyPrinter(new DefaultPrettyPrinter(separators))
                .build();
    }

    @Override
    @SuppressWarnings("removal") // Spring Boot 4.0.0 does not have its successor, configureMessageConvertersList.
    public void extendMessageConverters(List<HttpMessageConverter<?>> converters) {
        if (mapper.isEnabled(SerializationFeature.INDENT_OUTPUT)) {
            converters.replaceAll(converter -> converter instanceof JacksonJsonHttpMessageConverter
                    ? new JacksonJsonHttpMessageConverter(mapper)
                    : converter);
        }
    }
}
