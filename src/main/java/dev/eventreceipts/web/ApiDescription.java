package dev.eventreceipts.web;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.swagger.v3.oas.annotations.OpenAPIDefinition;
import io.swagger.v3.oas.annotations.enums.SecuritySchemeType;
import io.swagger.v3.oas.annotations.info.Info;
import io.swagger.v3.oas.annotations.security.SecurityRequirement;
import io.swagger.v3.oas.annotations.security.SecurityScheme;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.responses.ApiResponses;
import java.util.Objects;
import java.util.stream.Stream;
import org.springdoc.core.customizers.GlobalOperationCustomizer;
import org.springdoc.core.customizers.PropertyCustomizer;
import org.springdoc.core.utils.SpringDocUtils;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

@OpenAPIDefinition(
        info = @Info(title = "Event Receipts", version = "${spring.application.version:}"),
        security = @SecurityRequirement(name = "operator"))
@SecurityScheme(name = "operator", type = SecuritySchemeType.HTTP, scheme = "basic")
@SecurityScheme(name = "producer", type = SecuritySchemeType.HTTP, scheme = "bearer")
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(GlobalOperationCustomizer.class)
class ApiDescription {

    /** Every refusal is a problem, as {@link ApiErrors} describes it. */
    @Bean
    static GlobalOperationCustomizer describeProblems() {
        return (operation, method) -> {
            ApiResponses responses = operation.getResponses();
            Content problem =
                    Objects.requireNonNull(responses.get(ApiResponses.DEFAULT)).getContent();
            responses.forEach((status, response) -> {
                if (status.matches("[45].*")) {
                    response.setContent(problem);
                }
            });
            return operation;
        };
    }

    /** A {@code JsonNode} is any JSON, and so is text that is written as it is. */
    @Bean
    static PropertyCustomizer describeJson() {
        SpringDocUtils.getConfig()
                .replaceWithSchema(JsonNode.class, new JsonSchema())
                .replaceWithClass(JsonPointer.class, String.class);
        return (schema, property) -> Stream.ofNullable(property.getCtxAnnotations())
                        .flatMap(Stream::of)
                        .anyMatch(JsonRawValue.class::isInstance)
                ? new JsonSchema().description(schema.getDescription())
                : schema;
    }
}
