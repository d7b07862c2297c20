package dev.eventreceipts.support.web;

import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.eventreceipts.support.host.Host;
import io.swagger.v3.core.converter.ModelConverter;
import io.swagger.v3.core.util.AnnotationsUtils;
import io.swagger.v3.core.util.Json;
import io.swagger.v3.oas.annotations.OpenAPIDefinition;
import io.swagger.v3.oas.annotations.enums.SecuritySchemeType;
import io.swagger.v3.oas.annotations.info.Info;
import io.swagger.v3.oas.annotations.security.SecurityRequirement;
import io.swagger.v3.oas.annotations.security.SecurityScheme;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.responses.ApiResponses;
import io.swagger.v3.oas.models.tags.Tag;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.springdoc.core.converters.ModelConverterRegistrar;
import org.springdoc.core.customizers.GlobalOpenApiCustomizer;
import org.springdoc.core.customizers.GlobalOperationCustomizer;
import org.springdoc.core.properties.SpringDocConfigProperties;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.CollectionUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.DispatcherServlet;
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

    /** @param operations a regular expression for the method and the path */
    private record Group(String name, String operations) {}

    /**
     * The sections of the OpenAPI description, in display order. An operation belongs to the first one that matches.
     */
    private static final List<Group> GROUPS = List.of(
            new Group("CloudEvents", "(POST|OPTIONS) /events"),
            new Group("Receipts", ".* /receipts.*"),
            new Group("Webhooks", ".* /webhooks.*"),
            new Group("Stored events", ".* /(events|types|unhandled-types).*"),
            new Group("Rejections and replays", ".* /(rejections|replays).*"),
            new Group("Consumers and contracts", ".* /(consumers|contracts).*"),
            new Group("Outbox", ".* /(outbox|target-failures).*"),
            new Group("Operations", ".*"));

    @Bean
    static GlobalOpenApiCustomizer groupOperations() {
        return api -> {
            var alphabetical = new TreeMap<>(api.getPaths());
            Paths grouped = new Paths();
            for (Group group : GROUPS) {
                api.addTagsItem(new Tag().name(group.name()));
                alphabetical.forEach((path, item) -> item.readOperationsMap().forEach((method, operation) -> {
                    if (CollectionUtils.isEmpty(operation.getTags())
                            && (method + " " + path).matches(group.operations())) {
                        operation.addTagsItem(group.name());
                        grouped.addPathItem(path, item);
                    }
                }));
            }
            grouped.putAll(alphabetical); // An operation may declare a tag of its own.
            api.setPaths(grouped);
        };
    }

    /** Gives every 4xx and 5xx response the problem schema that {@link ApiErrorHandler} declares. */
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

    /** Describes a {@code JsonNode} and a {@code @JsonRawValue} as any JSON, and a {@code JsonPointer} as a string. */
    @Bean
    static ModelConverter describeJson() {
        return (type, context, chain) -> {
            if (isOwnRequest()) {
                Class<?> raw = Json.mapper().constructType(type.getType()).getRawClass();
                if (raw == JsonNode.class
                        || AnnotationsUtils.getAnnotation(JsonRawValue.class, type.getCtxAnnotations()) != null) {
                    return new JsonSchema();
                } else if (raw == JsonPointer.class) {
                    type.setType(String.class);
                }
            }
            return chain.next().resolve(type, context, chain);
        };
    }

    /**
     * Whether the current request is for the receiver. Swagger has one list of converters per JVM, so our converter is
     * also called for the host application's API.
     */
    private static boolean isOwnRequest() {
        return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
                && current.getRequest().getAttribute(DispatcherServlet.WEB_APPLICATION_CONTEXT_ATTRIBUTE)
                        instanceof BeanFactory beans
                && beans.containsBean("describeJson");
    }

    /**
     * Registers the application's {@code ModelConverter} beans with Swagger again. Swagger has one list of converters
     * per JVM, in which springdoc has replaced them with the receiver's.
     */
    @Bean
    static SmartInitializingSingleton restoreConverters(Host host) {
        var converters = host.context().getBeanProvider(ModelConverter.class);
        return () -> host.find(SpringDocConfigProperties.class)
                .ifPresent(settings ->
                        new ModelConverterRegistrar(converters.orderedStream().toList(), settings));
    }
}
