package dev.eventreceipts.support.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.swagger.v3.core.converter.ModelConverter;
import io.swagger.v3.core.util.AnnotationsUtils;
import io.swagger.v3.core.util.Json;
import io.swagger.v3.core.util.Yaml31;
import io.swagger.v3.oas.annotations.OpenAPIDefinition;
import io.swagger.v3.oas.annotations.enums.SecuritySchemeType;
import io.swagger.v3.oas.annotations.info.Info;
import io.swagger.v3.oas.annotations.security.SecurityRequirement;
import io.swagger.v3.oas.annotations.security.SecurityScheme;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.media.StringSchema;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.responses.ApiResponses;
import io.swagger.v3.oas.models.tags.Tag;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.configuration.SpringDocConfiguration;
import org.springdoc.core.configuration.SpringDocJavadocConfiguration;
import org.springdoc.core.customizers.GlobalOpenApiCustomizer;
import org.springdoc.core.properties.SpringDocConfigProperties;
import org.springdoc.webmvc.core.configuration.SpringDocWebMvcConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.Nullness;
import org.springframework.util.CollectionUtils;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Lets springdoc derive the OpenAPI description from the controllers and their Javadoc, and completes it. A receiver
 * that starts while the system property {@link #ENABLED} is set serves it at {@code /derived.json}.
 */
@OpenAPIDefinition(
        info = @Info(title = "Event Receipts", version = "1"),
        security = @SecurityRequirement(name = "operator"))
@SecurityScheme(name = "operator", type = SecuritySchemeType.HTTP, scheme = "basic")
@SecurityScheme(name = "producer", type = SecuritySchemeType.HTTP, scheme = "bearer")
@Configuration(proxyBeanMethods = false)
@ConditionalOnExpression("T(Boolean).getBoolean('" + ApiDescriptionGenerator.ENABLED + "')")
@PropertySource("classpath:dev/eventreceipts/support/web/springdoc.properties")
@Import({
    SpringDocConfiguration.class,
    SpringDocConfigProperties.class,
    SpringDocJavadocConfiguration.class,
    SpringDocWebMvcConfiguration.class
})
class ApiDescriptionGenerator {

    static final String ENABLED = "derive-api-description";

    /** Keeps springdoc out of the tests' applications, because the program does not have it. */
    static class SpringdocFilter implements AutoConfigurationImportFilter {

        @Override
        public boolean[] match(@Nullable String[] configurations, AutoConfigurationMetadata metadata) {
            boolean[] matches = new boolean[configurations.length];
            for (int i = 0; i < matches.length; i++) {
                matches[i] = !String.valueOf(configurations[i]).startsWith("org.springdoc.");
            }
            return matches;
        }
    }

    /** @param operations a regular expression for the method and the path */
    private record Group(String name, String operations) {}

    /**
     * The sections of the OpenAPI description, in display order. An operation belongs to the first one that matches.
     */
    private static final List<Group> GROUPS = List.of(
            new Group("CloudEvents", "(POST|OPTIONS) /events(/check)?"),
            new Group("Receipts", ".* /receipts.*"),
            new Group("Webhooks", ".* /webhooks.*"),
            new Group("Stored events", ".* /(timeline|event-history|events|types|unhandled-types).*"),
            new Group("Rejections and replays", ".* /(rejections|replays).*"),
            new Group("Consumers and contracts", ".* /(consumers|contracts).*"),
            new Group("Messages", ".* /(messages|backlogs).*"),
            new Group("Operations", ".*"));

    /**
     * The operations for which the changelog promises compatibility, by method and path. All others are experimental.
     */
    private static final Pattern STABLE = Pattern.compile(
            "(POST|OPTIONS) /events(/check)?|POST /consumers/.*/(pause|resume)"
                    + "|\\w+ /(webhooks|receipts|rejections|messages|incidents|replays|erasures)(/.*(?<!/curl|/cloudevent))?");

    @Bean
    static GlobalOpenApiCustomizer completeDescription() {
        return api -> {
            addDeliveries(api);
            // Swagger 3 describes the unwrapped receipt's summary of the event here, although Jackson ignores it.
            Schema<?> details = api.getComponents().getSchemas().get("ReceiptDetails");
            details.addProperty("event", new JsonSchema().$ref("RecordedEvent"));
            addOutcomesOfRejections(api.getPaths().get("/timeline"));
            api.getPaths()
                    .forEach((path, item) -> item.readOperationsMap().forEach((method, operation) -> {
                        operation
                                .getResponses()
                                .addApiResponse(ApiResponses.DEFAULT, new ApiResponse().$ref("Problem"));
                        if (!STABLE.matcher(method + " " + path).matches()) {
                            operation.addExtension("x-experimental", true);
                            operation.setDescription((Objects.toString(operation.getDescription(), "")
                                            + " **Experimental:** may change in any release.")
                                    .strip());
                        }
                    }));
            groupOperations(api);
        };
    }

    private static Operation postOf(OpenAPI api, String path) {
        return Objects.requireNonNull(api.getPaths().get(path)).getPost();
    }

    private static void addDeliveries(OpenAPI api) {
        try (InputStream file = ApiDescriptionGenerator.class.getResourceAsStream("deliveries.yaml")) {
            OpenAPI deliveries = Yaml31.mapper().readValue(file, OpenAPI.class);
            Operation delivery = postOf(deliveries, "/events");
            Operation check = postOf(deliveries, "/events/check");
            check.parameters(delivery.getParameters()).requestBody(delivery.getRequestBody());
            deliveries
                    .getPaths()
                    .forEach((path, item) -> item.readOperationsMap()
                            .forEach(api.getPaths().computeIfAbsent(path, _ -> item)::operation));
            deliveries.getComponents().getSchemas().forEach(api.getComponents()::addSchemas);
            api.getComponents()
                    .responses(deliveries.getComponents().getResponses())
                    .requestBodies(deliveries.getComponents().getRequestBodies());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void groupOperations(OpenAPI api) {
        var alphabetical = new TreeMap<>(api.getPaths());
        Paths grouped = new Paths();
        for (Group group : GROUPS) {
            api.addTagsItem(new Tag().name(group.name()));
            alphabetical.forEach((path, item) -> item.readOperationsMap().forEach((method, operation) -> {
                if (CollectionUtils.isEmpty(operation.getTags()) && (method + " " + path).matches(group.operations())) {
                    operation.addTagsItem(group.name());
                    grouped.addPathItem(path, item);
                }
            }));
        }
        grouped.putAll(alphabetical); // An operation may declare a tag of its own.
        api.setPaths(grouped);
    }

    /**
     * Describes a {@code JsonNode} and a {@code @JsonRawValue} as any JSON, a {@code JsonPointer} as a string, and
     * which members of a record are required.
     */
    @Bean
    static ModelConverter describeJson() {
        return (type, context, chain) -> {
            Class<?> raw = Json.mapper().constructType(type.getType()).getRawClass();
            if (raw == JsonNode.class
                    || AnnotationsUtils.getAnnotation(JsonRawValue.class, type.getCtxAnnotations()) != null) {
                return new JsonSchema();
            } else if (raw == JsonPointer.class) {
                type.setType(String.class);
            }
            Schema<?> schema = chain.next().resolve(type, context, chain);
            if (raw.isRecord() && schema != null) {
                String reference = schema.get$ref();
                markRequired(
                        raw,
                        reference == null
                                ? schema
                                : context.getDefinedModels().get(StringUtils.getFilename(reference)));
            }
            return schema;
        };
    }

    /** A component is required unless it is nullable, or {@code @JsonInclude} omits it when it is empty. */
    private static void markRequired(Class<?> record, @Nullable Schema<?> schema) {
        if (schema != null && schema.getProperties() != null) {
            Set<String> required = new TreeSet<>(Objects.requireNonNullElse(schema.getRequired(), List.of()));
            for (Method accessor : record.getDeclaredMethods()) {
                if (Nullness.forMethodReturnType(accessor) != Nullness.NULLABLE
                        && !omitsEmpty(accessor)
                        && !omitsEmpty(record)) {
                    required.add(accessor.getName());
                }
            }
            schema.setRequired(List.copyOf(required)); // This keeps only the names of properties.
        }
    }

    private static boolean omitsEmpty(AnnotatedElement element) {
        JsonInclude include = element.getAnnotation(JsonInclude.class);
        return include != null && include.value() == JsonInclude.Include.NON_EMPTY;
    }

    /** The timeline has the filter of receipts, but also lists rejections. */
    private static void addOutcomesOfRejections(@Nullable PathItem timeline) {
        for (Parameter parameter :
                timeline == null ? List.<Parameter>of() : timeline.getGet().getParameters()) {
            if ("outcome".equals(parameter.getName())) {
                Schema<?> ofReceipts = parameter.getSchema();
                var all = Stream.concat(
                        ofReceipts.getEnum().stream().map(Object::toString), Stream.of("rejected", "unhandled"));
                parameter
                        .description("what has become of the event")
                        .schema(new StringSchema()._enum(all.distinct().toList()));
            }
        }
    }
}
