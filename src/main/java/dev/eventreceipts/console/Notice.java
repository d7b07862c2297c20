package dev.eventreceipts.console;

import java.util.UUID;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/**
 * Tells an operator once what their form has done. The text is kept in their session, because an address can be
 * reloaded, edited, or copied to a colleague.
 */
enum Notice {
    DONE(""),
    NOT_DONE("warn"),
    DECIDE_AGAIN("bad");

    static final String ATTRIBUTE = "notice";

    private final String style;

    Notice(String style) {
        this.style = style;
    }

    /** The random parameter keeps the former page, which may still be refreshing itself, from taking the notice. */
    void show(RedirectAttributes next, String text) {
        next.addFlashAttribute(ATTRIBUTE, text)
                .addFlashAttribute("noticeStyle", style)
                .addAttribute("after", UUID.randomUUID().toString().substring(0, 8));
    }
}
