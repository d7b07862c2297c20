package dev.eventreceipts.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.util.HtmlUtils;

/**
 * Serves {@code src/docs/runbooks.md}, which the build copies into the jar, so that alerts and incidents have a URL to
 * link to. The page is a view without a controller, because it must also work while the database is unavailable.
 */
@Component
class RunbookPage implements WebMvcConfigurer {

    @Override
    public void addViewControllers(ViewControllerRegistry registry) {
        registry.addViewController("/console/runbooks").setViewName("runbooks");
    }

    /** Supports only the Markdown that the runbooks use: headings, paragraphs, lists, emphasis and code. */
    public String html() throws IOException {
        String markdown = new ClassPathResource("runbooks.md", RunbookPage.class).getContentAsString(UTF_8);
        String text = HtmlUtils.htmlEscape(markdown.replace("\r", ""), UTF_8.name())
                .replaceAll("`([^`]+)`", "<code>$1</code>")
                .replaceAll("\\*\\*([^*]+)\\*\\*", "<b>$1</b>")
                .replaceAll("\\*([^*]+)\\*", "<i>$1</i>");
        return Stream.of(text.split("\n\n"))
                .dropWhile(block -> !block.startsWith("## "))
                .map(RunbookPage::renderBlock)
                .collect(Collectors.joining("\n"));
    }

    private static String renderBlock(String block) {
        if (block.startsWith("## ")) {
            String name = block.substring(3);
            return "<h2 id=\"%s\">%s</h2>".formatted(name.toLowerCase(Locale.ROOT), name);
        }
        if (block.startsWith("1. ")) {
            return "<ol class=\"numbered\">" + block.replaceAll("(?m)^\\d+\\. ", "<li>") + "</ol>";
        }
        return block.startsWith("- ") ? "<ul>" + block.replaceAll("(?m)^- ", "<li>") + "</ul>" : "<p>" + block + "</p>";
    }
}
