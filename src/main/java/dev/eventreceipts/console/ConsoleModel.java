package dev.eventreceipts.console;

import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.search.ExportAudit;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.ApiDescriptionController;
import dev.eventreceipts.support.web.OperatorTextValidator;
import dev.eventreceipts.support.web.ProblemType;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.beans.PropertyEditorSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpStatus;
import org.springframework.ui.Model;
import org.springframework.util.StringUtils;
import org.springframework.util.function.ThrowingSupplier;
import org.springframework.web.bind.WebDataBinder;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.InitBinder;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.ResourceHandlerRegistry;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistration;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.databind.json.JsonMapper;

/** What all pages have in common: assets, the signed-in operator, form binding and exports. */
@ControllerAdvice(basePackageClasses = ConsoleModel.class)
class ConsoleModel implements WebMvcConfigurer, HandlerInterceptor {

    private final ContractRegistry contracts;
    private final ApplicationContext beans;
    private final JsonMapper json;
    private final ExportAudit exports;

    ConsoleModel(ContractRegistry contracts, ApplicationContext beans, JsonMapper json, ExportAudit exports) {
        this.contracts = contracts;
        this.beans = beans;
        this.json = json;
        this.exports = exports;
    }

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(this).addPathPatterns("/console/**");
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        if (handler instanceof HandlerMethod) {
            // Spring would bind type[0] as an element of a list, and fail because the parameter is not a list.
            ProblemType.INVALID_PARAMETER.throwIf(
                    OperatorTextValidator.checkParameters(request).keySet().stream()
                            .anyMatch(name -> name.contains("[") || name.contains(".")),
                    "The name of a parameter must not contain a bracket or a dot.");
        }
        return true;
    }

    @Override
    public void postHandle(
            HttpServletRequest request, HttpServletResponse response, Object handler, @Nullable ModelAndView page) {
        if (page == null) {
            return; // An asset has been sent already, so a malformed parameter could not be answered with 400.
        }
        String format = request.getParameter("export");
        // HEAD would read the whole list, and never notice that its client has gone.
        if (format != null
                && request.getMethod().equals("GET")
                && page.getModel().get("listing") instanceof Listing<?> listing) {
            String name = String.valueOf(page.getViewName());
            ExportAudit.Export export = exports.record();
            page.setView((_, _, out) -> export.send(() -> listing.export(name, format.equals("csv"), json, out)));
        }
    }

    @Override
    public void addViewControllers(ViewControllerRegistry registry) {
        registry.addRedirectViewController("/", "/console");
        ViewControllerRegistration unknownPage = registry.addViewController("/console/{unknown}");
        unknownPage.setViewName("problem");
        unknownPage.setStatusCode(HttpStatus.NOT_FOUND);
    }

    @Override
    public void addResourceHandlers(ResourceHandlerRegistry registry) {
        // The host application chooses the version of htmx.
        String anyVersion = "classpath*:META-INF/resources/webjars/htmx.org/*/dist/htmx.min.js";
        var htmx = ThrowingSupplier.of(() -> beans.getResources(anyVersion)[0].createRelative("./"));
        registry.addResourceHandler("/console/assets/**")
                .addResourceLocations("classpath:/dev/eventreceipts/console/assets/")
                .addResourceLocations(htmx.get())
                .setCacheControl(CacheControl.noCache().cachePrivate());
    }

    @ModelAttribute
    void addAttributes(Model model) {
        model.addAttribute("operator", CurrentOperator.currentName())
                .addAttribute("isAdmin", CurrentOperator.isAdmin())
                .addAttribute("version", beans.getEnvironment().getProperty("spring.application.version"))
                .addAttribute(
                        "hasApiPage",
                        ApiDescriptionController.hasPage() && beans.containsBean("apiDescriptionController"))
                .addAttribute("contracts", contracts.freshIfAvailable().all())
                .addAttribute("contractProblem", contracts.problem().orElse(null));
    }

    /** Reads empty fields as null, so that they do not filter. Nothing is trimmed: ids and types may end in a space. */
    @InitBinder
    void readForms(WebDataBinder binder) {
        binder.registerCustomEditor(String.class, new PropertyEditorSupport() {
            @Override
            public void setAsText(@Nullable String text) {
                setValue(StringUtils.hasLength(text) ? text : null);
            }
        });
    }
}
