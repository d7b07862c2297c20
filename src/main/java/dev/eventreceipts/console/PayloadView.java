package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.StrictJson;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.springframework.web.util.HtmlUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Writes a payload as the content of a {@code pre} element, coloured and folded without a script. The element's text is
 * still the JSON, so that it can be copied. Everything that a producer has sent passes through {@link #escape}.
 */
final class PayloadView {

    /** A page shows at most this many characters of a payload. */
    private static final int MAX_PAYLOAD = 100_000;

    /** Markup and indentation can multiply the size of a payload. Beyond this size, it is shown as plain text. */
    private static final int MAX_HTML = 500_000;

    /** The children of an object or array of at most this many characters are shown expanded. */
    private static final int SHORT = 600;

    private final StringBuilder html = new StringBuilder();

    private PayloadView() {}

    /** Renders a payload as HTML. Text that is not JSON is only escaped, and a very long payload is truncated. */
    static String toHtml(byte @Nullable [] data) {
        if (data == null) {
            return "";
        }
        String text = new String(data, StandardCharsets.UTF_8);
        if (text.length() > MAX_PAYLOAD) {
            return escape(text.substring(0, MAX_PAYLOAD)) + "\n… The rest is not shown. The REST API has all of it.";
        }
        JsonNode json = StrictJson.parse(data);
        PayloadView view = new PayloadView();
        if (json != null) {
            view.write("", "", json, "", 0);
        }
        return json == null || view.html.length() > MAX_HTML ? escape(text) : view.html.toString();
    }

    private void write(String indent, String label, JsonNode value, String comma, int parentLength) {
        if (value.isEmpty()) { // also true for strings, numbers, booleans and null
            String style = value.isString() ? "string" : value.isNull() || value.isContainer() ? "quiet" : "literal";
            html.append("%s%s<span class=\"%s\">%s</span>%s\n"
                    .formatted(indent, label, style, escape(value.toString()), comma));
            return;
        }
        // Expands an object that makes up most of its parent, such as Stripe's data.object: it is the main content.
        int length = value.toString().length();
        boolean isOpen = parentLength <= SHORT || (value.isObject() && length > parentLength / 2);
        String start = label + (value.isObject() ? "{" : "[");
        String end = (value.isObject() ? "}" : "]") + comma;
        html.append("<details%s><summary>%s<span data-end=\"%s\">%s</span>\n</summary>"
                .formatted(isOpen ? " open" : "", indent, end, start));
        Iterator<String> names = value.propertyNames().iterator();
        for (Iterator<JsonNode> children = value.iterator(); children.hasNext() && html.length() <= MAX_HTML; ) {
            JsonNode child = children.next();
            String name =
                    names.hasNext() ? escape(StringNode.valueOf(names.next()).toString()) + ": " : "";
            write(indent + "  ", name, child, children.hasNext() ? "," : "", length);
        }
        html.append(indent).append(end).append("\n</details>");
    }

    private static String escape(String text) {
        return HtmlUtils.htmlEscape(text, "UTF-8");
    }
}
