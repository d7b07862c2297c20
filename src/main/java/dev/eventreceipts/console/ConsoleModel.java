package dev.eventreceipts.console;

import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.search.ExportAudit;
import dev.eventreceipts.support.security.Operators;
import dev.eventreceipts.support.web.OperatorTexts;
import dev.eventreceipts.support.web.ProblemException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.beans.PropertyEditorSupport;
import java.util.Collections;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.Order;
import org.springframework.dao.DataAccessException;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.transaction.TransactionException;
import org.springframework.ui.Model;
import org.springframework.util.StringUtils;
import org.springframework.util.function.ThrowingSupplier;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.WebDataBinder;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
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

/** What all pages have in common: assets, the signed-in operator, form binding, exports and error pages. */
@ControllerAdvice(basePackageClasses = ConsoleModel.class)
@Order(0) // before the advice that answers errors of the REST API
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
            OperatorTexts.checkParameters(request);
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
        if (format != null && page.getModel().get("listing") instanceof Listing<?> listing) {
            String name = String.valueOf(page.getViewName());
            exports.record();
            page.setView((model, in, out) -> listing.export(name, format.equals("csv"), json, out));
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
        model.addAttribute("operator", Operators.currentName())
                .addAttribute("maySignOut", Operators.maySignOut())
                .addAttribute("isAdmin", Operators.isAdmin())
                .addAttribute("version", beans.getEnvironment().getProperty("spring.application.version"))
                .addAttribute("hasApiPage", beans.containsBean("swaggerWelcome"))
                .addAttribute("contracts", contracts.current().all())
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

    @ExceptionHandler
    ModelAndView error(Exception e) throws Exception {
        if (NestedExceptionUtils.getMostSpecificCause(e) instanceof ProblemException problem) {
            return page(problem.getStatusCode(), problem.getBody().getDetail());
        }
        Throwable failure = e instanceof CompletionException ? e.getCause() : e;
        if (failure instanceof DataAccessException || failure instanceof TransactionException) {
            return page(HttpStatus.SERVICE_UNAVAILABLE, "The database is unavailable. Try again in a moment.");
        }
        if (e instanceof ErrorResponse || e instanceof TypeMismatchException) {
            return page(HttpStatus.BAD_REQUEST, "A parameter or a form field is missing or not valid.");
        }
        throw e;
    }

    private static ModelAndView page(HttpStatusCode status, @Nullable String detail) {
        return new ModelAndView("problem", Collections.singletonMap("detail", detail), status);
    }
}
