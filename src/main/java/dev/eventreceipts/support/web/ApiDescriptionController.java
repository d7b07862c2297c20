package dev.eventreceipts.support.web;

import io.swagger.v3.oas.annotations.Hidden;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.ThrowingSupplier;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.config.annotation.ResourceHandlerRegistry;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves the OpenAPI description that the tests have generated, and shows it in Swagger UI if that is present. */
@Hidden
@RestController
@Conditional(ApiDescriptionController.IsEnabled.class)
public class ApiDescriptionController implements WebMvcConfigurer {

    /** The host application chooses the version of Swagger UI. */
    private static final List<Resource> SWAGGER_UI =
            List.of(ThrowingSupplier.of(() -> new PathMatchingResourcePatternResolver()
                            .getResources("classpath*:META-INF/resources/webjars/swagger-ui/*/index.html"))
                    .get());

    private final String version;

    static class IsEnabled implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            boolean byDefault = hasPage() || ClassUtils.isPresent("org.springdoc.webmvc.api.OpenApiResource", null);
            return context.getEnvironment().getProperty("event-receipts.api-description", Boolean.class, byDefault);
        }
    }

    ApiDescriptionController(Environment settings) {
        this.version = settings.getProperty("spring.application.version", "");
    }

    public static boolean hasPage() {
        return !SWAGGER_UI.isEmpty();
    }

    @GetMapping("/openapi.json")
    ObjectNode describe() throws IOException {
        try (InputStream file =
                new ClassPathResource("openapi.json", ApiDescriptionController.class).getInputStream()) {
            ObjectNode api = (ObjectNode) JsonMapper.shared().readTree(file);
            api.withObjectProperty("info").put("version", version);
            api.putArray("servers")
                    .addObject()
                    .put(
                            "url",
                            ServletUriComponentsBuilder.fromCurrentContextPath().toUriString());
            return api;
        }
    }

    @Override
    public void addViewControllers(ViewControllerRegistry registry) {
        if (hasPage()) {
            registry.addRedirectViewController("/console/api", "/console/swagger-ui/index.html");
        }
    }

    /** Our own folder comes first, so that its script replaces the one that shows Swagger's example. */
    @Override
    public void addResourceHandlers(ResourceHandlerRegistry registry) {
        if (hasPage()) {
            registry.addResourceHandler("/console/swagger-ui/**")
                    .addResourceLocations("classpath:/dev/eventreceipts/support/web/swagger-ui/")
                    .addResourceLocations(
                            ThrowingSupplier.of(() -> SWAGGER_UI.getFirst().createRelative("./"))
                                    .get());
        }
    }
}
