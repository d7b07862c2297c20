package dev.eventreceipts.console;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.ui.ExtendedModelMap;
import org.thymeleaf.context.Context;
import org.thymeleaf.context.IExpressionContext;
import org.thymeleaf.linkbuilder.StandardLinkBuilder;
import org.thymeleaf.spring6.SpringTemplateEngine;
import org.thymeleaf.spring6.expression.ThymeleafEvaluationContext;

/**
 * Renders the overview once and discards it. Otherwise the first operator would wait seconds while Java loads classes.
 */
@Component
record WarmUp(OverviewPage page, Texts texts, SpringTemplateEngine templates, ApplicationContext beans) {

    /** Waits, so that the deliveries that were sent during the start go first. */
    @Scheduled(initialDelay = 5, timeUnit = TimeUnit.SECONDS)
    void run() {
        try {
            render();
        } catch (RuntimeException e) { // the database is unavailable, or the receiver is stopping
            LoggerFactory.getLogger(WarmUp.class).debug("The first page will be slow", e);
        }
    }

    String render() {
        var engine = new SpringTemplateEngine();
        engine.setTemplateResolvers(templates.getTemplateResolvers());
        engine.setLinkBuilder(new StandardLinkBuilder() {
            @Override
            protected String computeContextPath(
                    IExpressionContext context, String base, Map<String, Object> parameters) {
                return ""; // there is no request
            }
        });
        var expressions = new ThymeleafEvaluationContext(beans, null);
        expressions.setBeanResolver((context, name) -> texts); // a receiver that is stopping hands out no beans
        var model = new ExtendedModelMap();
        model.addAttribute(ThymeleafEvaluationContext.THYMELEAF_EVALUATION_CONTEXT_CONTEXT_VARIABLE_NAME, expressions);
        return engine.process(page.overview(model), new Context(Locale.ROOT, model));
    }
}
